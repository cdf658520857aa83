import { describe, expect, test } from "vitest";
import { Abridger } from "../../../scenarios/tracing/abridger.ts";
import { abridgedPlainOf, patchesBetween, plainOf } from "../../../scenarios/tracing/plain-state.ts";
import { recordSteps } from "../../../scenarios/tracing/record-steps.ts";
import { Simulation } from "../../../sim/simulation.ts";
import { add, createInFlight } from "../../../sim/structures/in-flight.ts";
import { append, list } from "../../../sim/structures/list.ts";
import { finalStates } from "./apply-patches.ts";

const constant = (value) => ({ kind: "constant", value });
const DISK = { readLatency: constant(0), syncLatency: constant(25), bytesPerSecond: 1e12 };
const PING = { kind: "ping", note: "same object" };

/** Sends a ping every 100 ns. */
const client = {
  start(_, out) {
    out.setTimer({ kind: "tick", n: 1 }, 100);
    return {};
  },
  receive() {},
  timeout(_, { n }, out) {
    out.send(1, PING);
    out.setTimer({ kind: "tick", n: n + 1 }, 100);
  },
};

/** Logs the steps of a client and a server that writes and syncs a counter for each ping. */
function logOf({
  request,
  crashes = [],
  violatedAt,
  failsAtEnd,
  throwsAt,
  mode = "fast",
  lazy,
  extraState,
  end = 450,
} = {}) {
  const run = (attach) => {
    const failures = [];
    const server = {
      start: (_, out) => ({ pings: out.get("counter", 0) ?? 0, ...extraState }),
      receive(state, _from, _message, out) {
        if (++state.pings === throwsAt) throw new Error("broken");
        if (state.pings === violatedAt)
          failures.push({ name: "small", atNanos: out.now, message: "ask client" });
        out.put("counter", 0, state.pings, 8);
        out.sync("stored");
      },
      timeout() {},
    };
    const simulation = new Simulation({
      seed: 1,
      mode,
      routing: () => ({ name: "lan", latency: constant(10), connections: 1 }),
    });
    const host = simulation.addHost({ name: "host", cores: 1, disk: DISK });
    simulation.addProcess({ name: "client", role: "client", machine: client });
    simulation.addProcess({ name: "server", role: "server", machine: server, host, startsLate: lazy });
    attach({ simulation, startUpNanos: 0, quietNanos: 10_000, failures: () => failures });
    simulation.start();
    try {
      for (const [atNanos, options] of crashes) {
        simulation.run(atNanos);
        simulation.crash(1, options);
      }
      if (crashes.length > 0) simulation.boot(1);
      simulation.run(end);
    } catch {
      failures.push({ name: "exception", atNanos: simulation.nowNanos, message: "broken" });
    }
    if (failsAtEnd) failures.push({ name: "live", atNanos: end, message: "" });
    return { failures, periods: [] };
  };
  return recordSteps({ title: "t", system: "s", seed: 1, rules: { small: "stays small" }, run }, request);
}

const crashesOf = ({ steps }) => steps.map(({ input }) => input).filter(({ kind }) => kind === "crash");

describe("a step log", () => {
  test.each(["fast", "checked"])("links messages, timers and syncs to their causes in %s mode", (mode) => {
    const { steps, truncated } = logOf({ mode });
    expect(truncated).toBeUndefined();
    expect(steps.slice(2, 5)).toMatchObject([
      {
        number: 3,
        input: { kind: "timer", name: "tick(n: 1)", data: { n: 1 }, cause: 1 },
        sent: [{ to: 1, name: "ping", payload: { note: "same object" } }],
        timers: [{ name: "tick(n: 2)", op: "set", afterNanos: 100 }],
      },
      {
        atNanos: 110,
        input: { kind: "message", from: 0, cause: 3 },
        writes: [{ table: "counter", key: 0, value: 1 }],
        syncs: ["stored"],
        patches: [{ op: "replace", path: ["pings"], was: 0, value: 1 }],
      },
      { input: { kind: "sync", name: "stored", cause: 4 } },
    ]);
  });

  test("tells apart the transmissions of one message object when one is lost", () => {
    const { steps } = logOf({ crashes: [[205, {}]] });
    const received = steps.filter(({ input }) => input.kind === "message");
    expect(received.map(({ input }) => steps[input.cause - 1].atNanos)).toEqual([100, 300, 400]);
  });

  test("lists the writes and syncs that a power loss undoes", () => {
    const log = logOf({ crashes: [[220, { wholeHost: true }]] });
    const lostWrites = [{ table: "counter", key: 0, value: 2, cause: 7 }];
    expect(crashesOf(log)).toEqual([{ kind: "crash", lostWrites, lostSyncs: ["stored"], lostTimers: [] }]);
    expect(finalStates(log)[1]).toEqual({ pings: 3 });
  });

  test("lists no lost write if it was synced, or if only the process crashed", () => {
    expect(crashesOf(logOf({ crashes: [[250, { wholeHost: true }]] }))).toMatchObject([{ lostWrites: [] }]);
    const twice = logOf({
      crashes: [
        [220, {}],
        [221, { wholeHost: true }],
      ],
    });
    expect(crashesOf(twice)).toMatchObject([{ lostWrites: [] }, { lostWrites: [{ value: 2 }] }]);
  });

  test("shows the start of a lazy process after the step that needs it", () => {
    const { steps } = logOf({ lazy: true });
    const kinds = steps.slice(0, 4).map(({ process, input }) => `${process} ${input.kind}`);
    expect(kinds).toEqual(["0 start", "0 timer", "1 start", "1 message"]);
  });

  test("of a time window keeps the step numbers, and knows the syncs and writes in progress", () => {
    const log = logOf({ request: { fromNanos: 215, untilNanos: 300 } });
    expect(log.initialStates[1]).toEqual({ pings: 2 });
    expect(log.steps).toMatchObject([{ number: 8, input: { kind: "sync", cause: null } }, { atNanos: 300 }]);
    expect(log.truncated).toBeUndefined();
    const crashed = logOf({ request: { fromNanos: 215 }, crashes: [[220, { wholeHost: true }]] });
    expect(crashesOf(crashed)).toMatchObject([{ lostWrites: [{ value: 2, cause: null }] }]);
  });

  test("names the step that violated an invariant or threw", () => {
    expect(logOf({ violatedAt: 2 }).violations).toMatchObject([
      { invariant: "small", description: "stays small", step: 7, processes: [1, 0] },
    ]);
    const thrown = logOf({ throwsAt: 2 });
    expect(thrown.violations).toMatchObject([{ invariant: "exception", step: 7 }]);
    expect(thrown.steps.at(-1).number).toBe(7);
  });

  test.each([{ steps: 40 }, { comparedSize: 60 }, { loggedSize: 1_000 }])(
    "keeps the steps before the violation when it exceeds %o",
    (limits) => {
      const log = logOf({ violatedAt: 500, end: 100_000, request: { limits } });
      expect(log.steps.length).toBeLessThan(60);
      expect(log.steps.findIndex(({ number }) => number === log.violations[0].step)).toBeGreaterThan(20);
      expect(log.truncated.stepsBefore).toBe(log.steps[0].number - 1);
      expect(log.truncated.stepsAfter).toBeGreaterThan(1_000);
      expect(log.initialStates[1].pings).toBeGreaterThan(480);
    },
  );

  test("keeps the steps around the last fault for a violation that is found at the end", () => {
    const log = logOf({ failsAtEnd: true, end: 100_000, request: { limits: { steps: 40 } } });
    expect(log.violations).toMatchObject([{ step: null }]);
    expect(log.steps[0].atNanos).toBeLessThan(10_000);
    expect(log.steps.at(-1).atNanos).toBeGreaterThan(10_000);
  });

  test("abridges a large state and says so", () => {
    const log = logOf({ extraState: { big: new Array(6_000).fill(7) }, request: { fromNanos: 50 } });
    expect(log.initialStates[1].big["(omitted)"]).toBe(5_992);
    expect(finalStates(log)[1].pings).toBe(4);
    expect(log.truncated).toMatchObject({ stepsBefore: 0, stepsAfter: 0 });
  });

  test("keeps the first steps if there is no violation", () => {
    const log = logOf({ end: 10_000, request: { limits: { steps: 40 } } });
    expect(log.steps).toHaveLength(40);
    expect(log.truncated).toMatchObject({ stepsBefore: 0 });
  });
});

test("plain data represents cycles, bigints and a key named __proto__", () => {
  const state = { big: 5n, map: new Map([["__proto__", 1]]) };
  state.self = state;
  expect(JSON.stringify(plainOf(state))).toBe('{"big":"5n","map":{"__proto__":1},"self":"(circular)"}');
});

test("plain data shows an in-flight table by its contents, and leaves a similar object alone", () => {
  const table = createInFlight();
  add(table, 12, "call");
  const similar = { numbers: [1, 2], items: ["a", "b"], count: 1 };
  expect(plainOf({ table, similar })).toEqual({ table: { 12: "call" }, similar });
});

test("an abridged state shows recent entries, and entries that are added or replaced later", () => {
  const numbers = Array.from({ length: 100 }, (_, i) => i);
  const state = { log: list(numbers), map: new Map(numbers.entries()), short: [1, 2] };
  const abridger = new Abridger();
  const before = abridgedPlainOf(state, abridger);
  expect(before).toMatchObject({ log: { "(omitted)": 92, 92: 92 }, map: { "(omitted)": 92 }, short: [1, 2] });
  append(state.log, 100);
  state.map.set(3, "new");
  expect(patchesBetween(before, abridgedPlainOf(state, abridger))).toEqual([
    { op: "add", path: ["log", "100"], value: 100 },
    { op: "replace", path: ["map", "(omitted)"], was: 92, value: 91 },
    { op: "add", path: ["map", "3"], value: "new" },
  ]);
});
