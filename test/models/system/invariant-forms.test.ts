import { describe, expect, test } from "vitest";
import {
  always,
  ask,
  count,
  defineSystem,
  eventually,
  history,
  ok,
  replyTo,
  unknown,
} from "../../../api/system.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { standardSystem } from "../../../models/public/standardize.ts";
import { fuzzTargetOf, useSystem } from "../../../models/registry.ts";
import { DISK_DEFAULTS, HOST_NETWORK_DEFAULTS } from "../../../models/system/constants/hardware.ts";
import { createSystem } from "../../../models/system/defined/deployment.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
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

const deploy = (invariants, check = true, mode = "fast", members = {}) =>
  createSystem(define({ invariants, ...members }), {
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
    expect(runFive({ invariants: { applied } }, "forgets").counts).toEqual({ applied: 1 });
  });

  test("is named, as is hasSettled, if the system retries forever", () => {
    const ticker = { ...idle, start: (_, out) => tick(out), timeout: (_, __, out) => void tick(out) };
    const tick = (out) => out.setTimer("tick", MILLISECOND) ?? {};
    const build = ({ add }) => {
      add("ticker", { machine: ticker, config: undefined });
      return { server: add("server", { machine: server, config: true }) };
    };
    expect(runFive({ invariants: { applied }, build }).counts).toEqual({ applied: 1 });
    expect(runFive({ ...callbacks, build }).failures[0].message).toContain("hasSettled");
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

/** The same liveness property as `applied`, written with callbacks. */
const callbacks = {
  invariants: { applied: "every request is applied" },
  hasSettled: ({ topology, stateOf }) => backlogOf({ state: stateOf(topology.server) }) === 0,
  check: ({ topology, stateOf, reportViolation }) => ({
    finish() {
      if (backlogOf({ state: stateOf(topology.server) }) > 0) reportViolation("applied", "a backlog remains");
    },
  }),
};

test("a stuck case names its false conditions and the time that it waited", () => {
  const { failures, settledNanos } = runFive(callbacks, "forgets");
  const { message, atNanos } = failures.find(({ name }) => name === "stuck");
  expect(settledNanos).toBeUndefined();
  for (const part of ["hasSettled", "applied", `${Math.round(atNanos / SECOND)} s`])
    expect(message).toContain(part);
});

describe("run", () => {
  function run(members, fields = "check: on") {
    useSystem(define(members));
    const text = `name: t\nsystem: lazy\nwarmup: 0s\nduration: 100ms\nworkload: [{ name: u, arrival: { poisson: { rate: 1k/s } } }]\n${fields}`;
    return runReplication({ scenario: loadAny(text, "t.yaml"), seed: 1, replication: 0, mode: "fast" });
  }

  test.each([{ invariants: { applied } }, callbacks])("settles without changing the results", (members) => {
    expect(run(members)).toEqual(run(members, ""));
    expect(run(members, "check: on\nmutation: forgets").violationCounts).toEqual({ applied: 1 });
  });

  test("checks always and history", () => {
    const invariants = {
      none: always("", { server }, ({ server }) => server[0].state.applied === 0),
      empty: history("", (events) => events.length === 0),
      complete: history(
        "",
        (events) => events.filter(({ type }) => type === "ok").length * 2 === events.length,
      ),
    };
    expect(run({ invariants }).violationCounts).toEqual({ none: 1, empty: 1 });
  });

  test("waits for a fault that outlasts the run, and only warns if the fault never ends", () => {
    const paused = (length) =>
      run({ invariants: { applied } }, `check: on\nfaults: [{ at: 80ms, ${length} pause: server-1 }]`);
    expect(paused("for: 5s,")).toMatchObject({ violations: [], warnings: [] });
    expect(paused("")).toMatchObject({
      violations: [],
      warnings: [{ kind: "undecidedLiveness", text: expect.stringContaining("applied") }],
    });
  });
});

test("a dynamic role can read states by role", () => {
  const build = ({ add, addDynamicRole }) => {
    addDynamicRole("first", (_, processesOf) => processesOf({ server }).server.map(({ address }) => address));
    return {
      idle: add("idle", { machine: idle }),
      server: add("server", { machine: server, config: false }),
    };
  };
  const { simulation, dynamicRoles, topology } = deploy({}, false, "fast", { build });
  simulation.start();
  expect(dynamicRoles.get("first")()).toEqual([topology.server]);
  simulation.crash(topology.server);
  expect(dynamicRoles.get("first")()).toEqual([]);
});

describe("names", () => {
  const holds = () => true;
  test.each([
    [{ invariants: { a: always("", { sevrer: server }, holds) } }, /sevrer.*server/],
    [{ invariants: { a: eventually("", {}, holds) } }, /no role/],
    [{ invariants: { a: always("", holds) } }, /invariants\.a\.roles/],
  ])("are validated when a system is loaded (%#)", (members, message) => {
    expect(() => useSystem(define(members))).toThrow(message);
  });

  test("may include a role that only some settings deploy", () => {
    const optional = define({
      settings: { spares: count(0, "") },
      build: ({ settings, add }) => settings.spares > 0 && add("spare", { machine: idle, config: undefined }),
      invariants: { a: always("", { spare: idle }, holds) },
    });
    expect(() => useSystem(optional)).not.toThrow();
  });

  test("are validated in reportViolation", () => {
    const check = ({ reportViolation }) => ({ finish: () => reportViolation("aplied", "") });
    expect(runFive({ invariants: { applied }, check }).failures[0].message).toMatch(/aplied.*applied/);
  });
});
