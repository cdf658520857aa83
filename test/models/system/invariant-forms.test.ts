import { describe, expect, test } from "vitest";
import { always, ask, defineSystem, eventually, history, ok, replyTo, unknown } from "../../../api/system.ts";
import { standardSystem } from "../../../models/deprecated.ts";
import { fuzzTargetOf, useSystem } from "../../../models/registry.ts";
import { createSystem } from "../../../models/system/deployment.ts";
import { DISK_DEFAULTS, HOST_NETWORK_DEFAULTS } from "../../../models/system/hardware.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";

/** Acknowledges each `add` immediately, and applies it 50 ms later unless `forgets` is set. */
const server = {
  start: (forgets) => ({ forgets, received: 0, applied: 0 }),
  receive(state, from, message, out) {
    state.received++;
    if (!state.forgets) out.setTimer(state.received, 50 * MILLISECOND);
    out.send(from, replyTo(message, { kind: "added" }));
  },
  timeout(state) {
    state.applied++;
  },
};
const idle = { start: () => ({}), receive() {}, timeout() {} };

const define = (members) =>
  standardSystem(
    defineSystem({
      name: "lazy",
      summary: "Applies requests late",
      settings: {},
      mutations: { forgets: "Never applies a request." },
      build: ({ add, mutation }) => ({
        server: add("server", { machine: server, config: mutation === "forgets" }),
        idle: add("idle", { machine: idle, config: undefined }),
      }),
      operations: {
        add: {
          description: "Adds one.",
          *run({ topology }) {
            return (yield* ask(topology.server, { kind: "add" }, SECOND)) === undefined ? unknown() : ok();
          },
        },
      },
      ...members,
    }),
  );

/** Runs a fuzz case of five requests, one per millisecond. */
function runFive(members, mutation = "none") {
  useSystem(define(members));
  const system = fuzzTargetOf({ system: "lazy" });
  const requests = [0, 1, 2, 3, 4].map((at) => ({ client: 1, atNanos: at * MILLISECOND, operation: "add" }));
  return runCase(system, { ...system.fuzz.empty, mutation, requests });
}

const deploy = (invariants, check = true, mode = "fast") =>
  createSystem(define({ invariants }), {
    seed: 1,
    mode,
    settings: {},
    mutation: undefined,
    check,
    disk: DISK_DEFAULTS,
    network: { ...HOST_NETWORK_DEFAULTS, coresPerHost: 1 },
    clients: [
      {
        name: "1",
        arrival: { kind: "constantRate", perSecond: 1_000 },
        mix: { add: 1 },
        startNanos: 0,
        stopNanos: 5 * MILLISECOND,
      },
    ],
  });

const backlogOf = ({ state }) => state.received - state.applied;
const applied = eventually("every request is applied", { server }, ({ server }) =>
  server.every((each) => backlogOf(each) === 0),
);

describe("always", () => {
  const small = always(
    "the backlog is small",
    { server },
    ({ server: [one] }) => backlogOf(one) < 3 || `${one.name} lags`,
  );

  test("reports a transient violation once, at the step that causes it", () => {
    const { failures, counts } = runFive({ invariants: { small, applied } });
    expect(counts).toEqual({ small: 1 });
    expect(failures[0].message).toContain("server-1 lags");
    expect(Math.floor(failures[0].atNanos / MILLISECOND)).toBe(2);
  });

  test("sees starts and crashes, and reports a violation again if it recurs", () => {
    const { simulation, invariants, topology } = deploy({
      up: always("", { server }, ({ server }) => server.length === 1),
    });
    simulation.start();
    expect(invariants.violations).toEqual([]);
    simulation.crash(topology.server);
    simulation.boot(topology.server);
    simulation.crash(topology.server, { wholeHost: true });
    expect(invariants.counts.get("up")).toBe(2);
  });

  test.each(["fast", "checked"])("is evaluated only for its roles, and not without checks (%s)", (mode) => {
    const run = (check) => {
      const calls = { server: 0, idle: 0 };
      const { simulation } = deploy(
        {
          a: always("", { server }, () => ++calls.server > 0),
          b: always("", { idle }, () => ++calls.idle > 0),
        },
        check,
        mode,
      );
      simulation.start();
      simulation.run(SECOND);
      return { calls, digest: String(simulation.digest) };
    };
    const [on, off] = [run(true), run(false)];
    // One start, five messages and five timers.
    expect(on.calls).toEqual({ server: 11, idle: 1 });
    expect(off).toEqual({ calls: { server: 0, idle: 0 }, digest: on.digest });
  });

  test.each([() => {}, async () => true])("rejects a predicate that returns no verdict", (holds) => {
    expect(() => deploy({ odd: always("", { server }, holds) }).simulation.start()).toThrow(/odd/);
  });
});

describe("eventually", () => {
  test("makes the fuzzer wait", () => {
    const { failures, settledNanos } = runFive({ invariants: { applied } });
    expect(failures).toEqual([]);
    expect(settledNanos).toBeGreaterThan(50 * MILLISECOND);
  });

  test("fails if it never holds", () => {
    expect(runFive({ invariants: { applied } }, "forgets").counts.applied).toBe(1);
  });
});

test("history receives the complete history and the names of processes", () => {
  const atMost = (max) => history("", (events, nameOf) => events.length <= max || nameOf(events[0].process));
  const { failures } = runFive({ invariants: { ten: atMost(10), nine: atMost(9) } });
  expect(failures).toMatchObject([{ name: "nine", message: "client-1" }]);
});

test("check can name processes and read states by role", () => {
  const { failures } = runFive({
    invariants: { old: "a description" },
    check: ({ topology, nameOf, processesOf, reportViolation }) => ({
      finish: () =>
        reportViolation(
          "old",
          `${nameOf(topology.idle)} ${processesOf({ server }).server[0].state.received}`,
        ),
    }),
  });
  expect(failures).toMatchObject([{ name: "old", message: "idle-1 5" }]);
});
