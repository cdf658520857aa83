/**
 * The liveness checks report the calls that are lost, and no others. The oracle is the future of the run: a call
 * is lost if its client still waits long after every sleep and timeout has passed.
 */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { buildReplication } from "../../../experiments/replication/build.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { SECOND } from "../../../sim/units.ts";

interface Setup {
  readonly functions: object;
  readonly requests?: object;
  readonly [field: string]: unknown;
}

/** Returns a run whose checks can be evaluated at any number of times. */
function start({ functions, requests = { front: { call: "Front.Run" } }, ...fields }: Setup) {
  const mixes = Object.fromEntries(Object.keys(requests).map((name) => [name, { [name]: "100%" }]));
  const applications = { "app.yaml": JSON.stringify({ name: "app", functions, requests, mixes }) };
  const common = {
    name: "liveness",
    system: "nightcore",
    application: "app.yaml",
    warmup: "0s",
    check: "on",
  };
  const text = JSON.stringify({ ...common, duration: "60s", ...fields });
  const scenario = loadAny(text, "liveness.yaml", { set: [], applications });
  const { running } = buildReplication({ scenario, seed: 1, replication: 0, mode: "fast" });
  const { simulation, startUpNanos, invariants } = running;
  simulation.start();
  return {
    simulation,
    /** Returns the invariants that have been violated up to this time. */
    violatedAt(seconds: number): string[] {
      simulation.run(startUpNanos + seconds * SECOND);
      invariants!.finish(simulation.nowNanos);
      return [...invariants!.counts.keys()].sort();
    },
    messages: () => invariants!.violations.map(({ message }) => message),
    clientWaits: () => simulation.recorder.pending().some(({ name }) => name === "request"),
  };
}

const running = (steps: readonly object[], fields: object = {}) => ({
  language: "go",
  ...fields,
  methods: { Run: { steps } },
});

const steady = (rate: string, requests: number, mix = "front") => ({
  name: mix,
  arrival: { constantRate: { rate } },
  requests,
  mix,
});

// ---- Generated applications -------------------------------------------------------------------------------

const pool = fc.record(
  {
    language: fc.constantFrom("go", "node", "cpp"),
    maxWorkers: fc.constantFrom(1, 2, 4),
    minWorkers: fc.constant(1),
    coldStart: fc.constantFrom("100ms", "15s"),
  },
  { requiredKeys: ["language", "maxWorkers", "minWorkers"] },
);
const wait = fc.oneof(
  fc.constantFrom("1ms", "3s", "14s").map((sleep) => ({ sleep })),
  fc.constantFrom("1ms", "4s").map((cpu) => ({ cpu })),
);
const size = fc.constantFrom("64B", "4KiB");
const call = fc.oneof(
  size.map((input) => ({ call: { to: "Back.Run", input } })),
  size.map((input) => ({ call: { to: "Back.Run", input, timeout: "5s" } })),
  size.map((input) => ({ callAsync: { to: "Back.Run", input } })),
);
const functionOf = (steps: fc.Arbitrary<object[]>) =>
  fc
    .tuple(pool, size, steps)
    .map(([fields, output, steps]) => ({ ...fields, methods: { Run: { output, steps } } }));

/** Faults that lose no call, and those that lose the calls in flight. */
const HARMLESS = [
  { crash: "any running worker" },
  { crash: "any launcher" },
  { crash: "engine-1" },
  { crash: "gateway" },
  { pause: "engine-1" },
];
const LOSSY = [{ partition: "engine-1" }, { loss: { of: "engine-1", share: "50%" } }];

const setups = (faults: readonly object[], callTimeouts: readonly string[]): fc.Arbitrary<Setup> =>
  fc.record({
    functions: fc.record({
      Front: functionOf(fc.array(fc.oneof(wait, call), { minLength: 1, maxLength: 3 })),
      Back: functionOf(fc.tuple(wait)),
    }),
    cluster: fc.record({ nodes: fc.constantFrom(1, 2) }),
    nightcore: fc.record({
      callTimeout: fc.constantFrom(...callTimeouts),
      maxRunningPerNode: fc.constantFrom(0, 1),
      restart: fc.constantFrom("1s", "15s"),
    }),
    workload: fc
      .tuple(fc.constantFrom("1/s", "10/s"), fc.integer({ min: 1, max: 8 }))
      .map((load) => [steady(...load)]),
    faults: fc.array(
      fc
        .tuple(
          fc.constantFrom("0ms", "500ms", "3s"),
          fc.constantFrom("50ms", "2s"),
          fc.constantFrom(...faults),
        )
        .map(([at, time, fault]) => ({ at, for: time, ...fault })),
      { maxLength: 2 },
    ),
  });

/** The ends of runs. The last is after every generated call and timeout. */
const ENDS_SECONDS = [3, 6, 9, 13, 17, 22, 28, 35, 45, 60, 100, 200, 1_000];

describe("in a generated application", () => {
  test("no invariant is violated at any time if no call is lost, or if a timeout ends those that are", () => {
    const arbitrary = fc.oneof(
      setups(HARMLESS, ["0s"]),
      setups([...HARMLESS, ...LOSSY], ["4s", "30s", "90s"]),
    );
    fc.assert(
      fc.property(arbitrary, (setup) => {
        const run = start(setup);
        for (const seconds of ENDS_SECONDS) run.violatedAt(seconds);
        expect(run.messages()).toEqual([]);
      }),
      { numRuns: 40 },
    );
  });

  test("without a timeout, I1 is violated exactly if a client waits forever", () => {
    const dropping = setups(HARMLESS.slice(0, 1), ["0s"]).map((setup) => ({
      ...setup,
      mutation: "dropSilent",
      nightcore: { callTimeout: "0s", queueingLimit: 0.5, averageSamplesMin: 1 },
    }));
    const lost = new Set<unknown>();
    fc.assert(
      fc.property(fc.oneof(setups(LOSSY, ["0s"]), dropping), (setup) => {
        const run = start(setup);
        const violated = ENDS_SECONDS.map(run.violatedAt).at(-1)!;
        expect(violated.includes("I1")).toBe(run.clientWaits());
        if (run.clientWaits()) lost.add(setup.mutation ?? "network");
      }),
      { numRuns: 40 },
    );
    expect([...lost].sort()).toEqual(["dropSilent", "network"]);
  });
});

// ---- Examples ---------------------------------------------------------------------------------------------

describe("a call that a partition has dropped", () => {
  const dropped = (callTimeout: string) =>
    start({
      functions: { Front: running([{ sleep: "20ms" }]), Slow: running([{ sleep: "100s" }]) },
      requests: { front: { call: "Front.Run" }, slow: { call: "Slow.Run" } },
      nightcore: { callTimeout },
      workload: [steady("10/s", 1_000), steady("10/s", 1, "slow")],
      faults: [{ at: "500ms", for: "200ms", partition: "engine-1" }],
    });

  test("violates nothing while its timeout is not due, nor afterwards", () => {
    expect([12, 29, 45].flatMap(dropped("30s").violatedAt)).toEqual([]);
  });

  test("violates I1 without a timeout, although other calls are running", () => {
    const run = dropped("0s");
    expect(run.violatedAt(10)).toEqual([]);
    expect(run.violatedAt(11)).toEqual(["I1"]);
    expect(run.messages()[0]).toContain("callTimeout");
  });
});

test("a lost internal call violates I2 before the gateway's timeout is due", () => {
  const run = start({
    functions: {
      Front: running([{ call: "Back.Run" }]),
      Back: running([{ sleep: "1s" }], { maxWorkers: 1, minWorkers: 1 }),
    },
    mutation: "dropSilent",
    nightcore: { queueingLimit: 0.5, averageSamplesMin: 1 },
    workload: [steady("10/s", 4)],
  });
  expect(run.violatedAt(8)).toEqual(["I2"]);
});

test("a consumer that loops forever violates nothing", () => {
  const run = start({
    system: "nightcore-boki",
    functions: { Front: running([{ run: { program: "queue.consume", with: { interval: "500ms" } } }]) },
    nightcore: { callTimeout: "0s" },
    workload: [{ name: "consumers", arrival: { closedLoop: { clients: 1 } }, mix: "front" }],
  });
  expect([3, 12].flatMap(run.violatedAt)).toEqual([]);
});

test("a gateway whose clock is set back may answer that much later", () => {
  const run = start({
    functions: { Front: running([{ sleep: "200s" }]) },
    nightcore: { callTimeout: "5s" },
    workload: [steady("1/s", 2)],
    faults: [{ at: "0ms", for: "3s", clock: { of: "gateway", offset: "60s" } }],
  });
  expect(ENDS_SECONDS.flatMap(run.violatedAt)).toEqual([]);
});

describe("the log's deadlines follow its settings", () => {
  const appending = (fields: object) =>
    start({
      system: "nightcore-boki",
      functions: { Front: running([{ log: { operation: "append" } }], { maxWorkers: 64 }) },
      workload: [steady("2/s", 1_000)],
      ...fields,
    });
  const EVERY_SECOND = Array.from({ length: 40 }, (_, i) => i + 1);

  test("an append may wait for a rare cut", () => {
    expect(EVERY_SECOND.flatMap(appending({ boki: { globalCut: "3s" } }).violatedAt)).toEqual([]);
  });

  const faults = [{ at: "900ms", for: "200ms", partition: { of: "engine-1", from: "storages" } }];

  test("appends after a fault may wait for the repair of an earlier one", () => {
    const run = appending({ boki: { repairInterval: "4s" }, faults });
    expect(EVERY_SECOND.flatMap(run.violatedAt)).toEqual([]);
  });

  test("an append that is never retransmitted may wait for its timeout", () => {
    const run = appending({ boki: { operationTimeout: "25s" }, profile: "published", faults });
    expect(run.violatedAt(12)).not.toContain("log L1");
  });

  test("a log that stops after it has recovered violates L1 before its operations time out", () => {
    const run = appending({ faults: [{ at: "1s", for: "100ms", pause: "primary" }] });
    expect(run.violatedAt(9)).toEqual([]);
    for (const { role, address } of run.simulation.processes)
      if (role === "storage") run.simulation.pause(address);
    expect(run.violatedAt(11)).toEqual(["log L1"]);
  });
});

describe("a call that waits for an overloaded device violates nothing", () => {
  const TIMES = Array.from({ length: 60 }, (_, i) => 3 * (i + 1));
  const burst = { name: "burst", stop: "1s", arrival: { constantRate: { rate: "40/s" } } };

  test.each([
    ["nightcore", []],
    ["nightcore-boki", [{ log: { operation: "append" } }]],
  ])("on %s, with a slow network interface", (system, steps) => {
    const run = start({
      system,
      duration: "180s",
      functions: { Front: running([{ work: { compute: 1 } }, ...steps]) },
      requests: { front: { call: { to: "Front.Run", input: "1MiB" } } },
      network: { bandwidth: "10Mbps" },
      nightcore: { callTimeout: "0s" },
      workload: [burst],
    });
    expect(TIMES.slice(0, 8).flatMap(run.violatedAt)).toEqual([]);
    expect(run.clientWaits()).toBe(true);
    expect(TIMES.slice(8).flatMap(run.violatedAt)).toEqual([]);
    expect(run.clientWaits()).toBe(false);
  });
});
