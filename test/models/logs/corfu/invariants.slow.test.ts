import { describe, expect, test } from "vitest";
import type { CORFU_INVARIANTS } from "../../../../models/logs/corfu/checks.ts";
import { corfu } from "../../../../models/logs/corfu/corfu.ts";
import type { CorfuMutation } from "../../../../models/logs/corfu/mutations.ts";
import { fuzzTargetOf } from "../../../../models/registry.ts";
import type { DefinedCase } from "../../../../models/system/defined/fuzz-case.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import type { Fault, TimedFault } from "../../../../sim/faults/fault.ts";
import { MICROSECOND, MILLISECOND } from "../../../../sim/units.ts";
import { runLog } from "../log-run.ts";
import { QUICK, randomRun } from "./runs.ts";

test("all invariants hold while sequencers, storage units, managers and clients fail", () => {
  let [operations, epochs] = [0, 0];
  for (let seed = 0; seed < 300; seed++) {
    const { simulation, topology, invariants } = randomRun(seed);
    expect([seed, invariants!.violations]).toEqual([seed, []]);
    for (const { count } of simulation.recorder.results()) operations += count;
    epochs += (simulation.stateOf(topology.auxiliary) as { projections: unknown[] }).projections.length - 1;
  }
  // Make sure that the runs did enough to test something.
  expect(operations).toBeGreaterThan(30_000);
  expect(epochs).toBeGreaterThan(300);
});

test("checked mode behaves identically", () => {
  for (let seed = 0; seed < 8; seed++) {
    expect(randomRun(seed, undefined, "checked").digest).toBe(randomRun(seed).digest);
  }
});

/** The injected bugs that a few random runs are enough to find, with the invariants that they violate. */
const FOUND: readonly (readonly [keyof typeof CORFU_INVARIANTS, CorfuMutation])[] = [
  ["readable", "answersBeforeSync"],
  ["ordered", "keepsToken"],
  ["appended", "fillsWithRecord"],
  ["once", "retriesAnew"],
  ["inOrder", "writesInParallel"],
  ["acknowledgedWhole", "acknowledgesFirst"],
  ["readWhole", "readsFirst"],
  ["oneProjection", "projectionReplaced"],
  ["kept", "joinsEarly"],
  ["above", "tailOfOneChain"],
  ["decided", "fillsOnlyJunk"],
];

describe("the checker reports a violation of", () => {
  test.each(FOUND)("%s, by %s", (invariant, mutation) => {
    let seed = 0;
    while (seed < 200 && !randomRun(seed, mutation).violated.includes(invariant)) seed++;
    expect(seed).toBeLessThan(200);
  });
});

function violated(
  mix: Record<string, Record<string, number>>,
  timed: readonly TimedFault[],
  mutation?: CorfuMutation,
) {
  const think = { kind: "constant", value: 100 * MICROSECOND } as const;
  return runLog(corfu, {
    mutation,
    free: true,
    faults: { timed },
    untilNanos: 200 * MILLISECOND,
    settings: { ...QUICK, chains: 1, replicas: 2, agreement: 10 * MILLISECOND },
    clients: Object.entries(mix).map(([name, mix]) => ({
      name,
      mix,
      startNanos: 0,
      stopNanos: 40 * MILLISECOND,
      arrival: { kind: "closedLoop", clients: 1, think },
    })),
  }).violated;
}
const during = (from: number, to: number, fault: Fault): TimedFault => ({
  atNanos: from * MILLISECOND,
  forNanos: (to - from) * MILLISECOND,
  fault,
});
const cut = (role: string, name: string): Fault => ({
  kind: "partition",
  shape: "symmetric",
  of: { role },
  from: { names: [name] },
});

test("a writer whose position was filled and trimmed does not report its record as written", () => {
  // The writer has just received its token.
  const timed = [during(4.41, 30, cut("storage", "client-writer"))];
  expect(violated({ writer: { append: 1 }, other: { append: 2, read: 8, trim: 1 } }, timed)).toEqual([]);
});

describe("regressions found by fuzzing:", () => {
  const failures = (subject: Partial<DefinedCase>) =>
    runCase(fuzzTargetOf({ system: "corfu" }), {
      system: "corfu",
      seed: 2,
      mutation: "none",
      costs: false,
      shuffleTies: false,
      population: {},
      network: {},
      faults: { timed: [] },
      healNanos: 0,
      staysDown: [],
      settings: {},
      ...subject,
    } as DefinedCase).failures;
  const ask = (operation: string, ...atMillis: number[]) =>
    atMillis.map((at) => ({ client: 1, atNanos: at * MILLISECOND, operation }));

  test("a partly written record is not read, even while it is being trimmed", () => {
    const latency = { kind: "exponential", mean: 1_765_000, floor: 441_250 } as const;
    const settings = { durable: false, requestTimeout: 10 * MILLISECOND, detection: 10 * MILLISECOND };
    const requests = [
      ...ask("append", 0, 1),
      ...ask("latest", 3),
      ...ask("trim", 20),
      ...ask("read", 20, 22, 24, 26, 28, 30),
      ...ask("trim", 22),
    ];
    expect(failures({ seed: 52, network: { latency }, settings, requests })).toEqual([]);
  });

  test("a trim does not increase its timeout while it waits for a new epoch", () => {
    const crash = (name: string, atMillis: number): TimedFault => ({
      atNanos: atMillis * MILLISECOND,
      forNanos: 0,
      fault: { kind: "crash", of: { names: [name] }, wholeHost: true },
    });
    const timed = [crash("sequencer-1", 20), crash("storage-5", 49)].map((each, number) => ({
      ...each,
      number,
    }));
    const settings = { probeEvery: 5 * MILLISECOND };
    const requests = ask("trim", 34);
    expect(failures({ settings, requests, faults: { timed }, healNanos: 60 * MILLISECOND })).toEqual([]);
  });
});

describe("a hand-written schedule exposes a rare violation:", () => {
  test("writtenOnce and agreed, by replacesJunk", () => {
    // The writer's messages take longer than the reader waits before it fills.
    const rule = { extraLatency: { kind: "constant", value: 2.5 * MILLISECOND } } as const;
    const slow: Fault = { kind: "link", of: { names: ["client-writer"] }, to: { role: "storage" }, rule };
    const run = (mutation?: CorfuMutation) =>
      violated({ writer: { append: 1 }, reader: { read: 1 } }, [during(5, 30, slow)], mutation);
    expect(run()).toEqual([]);
    expect(run("replacesJunk")).toEqual(expect.arrayContaining(["writtenOnce", "agreed"]));
  });

  test("tail, by tailUnconfirmed", () => {
    // The manager declares the sequencer failed. A client that only requests tails never contacts a sealed
    // unit.
    const unseen = during(5, 100, cut("manager", "sequencer-1"));
    const run = (mutation?: CorfuMutation) =>
      violated({ writer: { append: 1 }, reader: { tail: 1 } }, [unseen], mutation);
    expect(run()).toEqual([]);
    expect(run("tailUnconfirmed")).toEqual(["tail"]);
  });

  test("gone, by trimsInMemory", () => {
    const restart = during(20, 20.001, { kind: "crash", of: { role: "storage" } });
    const mix = { client: { append: 2, read: 4, trim: 1 } };
    expect(violated(mix, [restart])).toEqual([]);
    expect(violated(mix, [restart], "trimsInMemory")).toEqual(["gone"]);
  });

  test("sealed, by sealInMemory", () => {
    // A client's write reaches the unit only after it was sealed and has restarted, while the next epoch is
    // still being agreed on.
    const timed = [
      during(5, 14, cut("client", "storage-1")),
      during(6, 100, { kind: "crash", of: { names: ["sequencer-1"] } }),
      during(13, 13.001, { kind: "crash", of: { names: ["storage-1"] } }),
    ];
    expect(violated({ writer: { append: 1 } }, timed)).toEqual([]);
    expect(violated({ writer: { append: 1 } }, timed, "sealInMemory")).toContain("sealed");
  });
});
