import { describe, expect, test } from "vitest";
import type { CORFU_PROMISES } from "../../../../models/logs/corfu/checks.ts";
import { corfu } from "../../../../models/logs/corfu/corfu.ts";
import type { Mutation } from "../../../../models/logs/corfu/mutations.ts";
import { fuzzTargetOf } from "../../../../models/registry.ts";
import type { DefinedCase } from "../../../../models/system/defined/fuzz-case.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import type { Fault, TimedFault } from "../../../../sim/faults/fault.ts";
import { MICROSECOND, MILLISECOND } from "../../../../sim/units.ts";
import { runLog } from "../log-run.ts";
import { QUICK, randomRun } from "./runs.ts";

test("every promise holds while sequencers, storage units, managers and clients fail", () => {
  let [operations, epochs] = [0, 0];
  for (let seed = 0; seed < 300; seed++) {
    const { simulation, topology, invariants } = randomRun(seed);
    expect([seed, invariants!.violations]).toEqual([seed, []]);
    for (const { count } of simulation.recorder.results()) operations += count;
    epochs += (simulation.stateOf(topology.auxiliary) as { projections: unknown[] }).projections.length - 1;
  }
  // Not for want of anything to break.
  expect(operations).toBeGreaterThan(30_000);
  expect(epochs).toBeGreaterThan(300);
});

test("checked mode does the same", () => {
  for (let seed = 0; seed < 8; seed++) {
    expect(randomRun(seed, undefined, "checked").digest).toBe(randomRun(seed).digest);
  }
});

/** What each slip breaks, and nothing else is needed to break it than a few random runs. */
const FOUND: readonly (readonly [keyof typeof CORFU_PROMISES, Mutation])[] = [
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

describe("a promise is seen to be broken", () => {
  test.each(FOUND)("%s, by %s", (promise, mutation) => {
    let seed = 0;
    while (seed < 200 && !randomRun(seed, mutation).violated.includes(promise)) seed++;
    expect(seed).toBeLessThan(200);
  });
});

function violated(
  mix: Record<string, Record<string, number>>,
  timed: readonly TimedFault[],
  mutation?: Mutation,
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

test("whoever comes to its position when that is filled and trimmed does not take its record for written", () => {
  // The writer has just been given a position.
  const timed = [during(4.41, 30, cut("storage", "client-writer"))];
  expect(violated({ writer: { append: 1 }, other: { append: 2, read: 8, trim: 1 } }, timed)).toEqual([]);
});

describe("what campaigns have found:", () => {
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

  test("a record that is not on its whole chain is not read, also while it is being trimmed", () => {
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

  test("a trim that waits for a new epoch does not lose its patience with units", () => {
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

describe("where few random runs find it, a schedule shows it:", () => {
  test("writtenOnce and agreed, by replacesJunk", () => {
    // What the writer sends takes longer than a reader waits.
    const rule = { extraLatency: { kind: "constant", value: 2.5 * MILLISECOND } } as const;
    const slow: Fault = { kind: "link", of: { names: ["client-writer"] }, to: { role: "storage" }, rule };
    const run = (mutation?: Mutation) =>
      violated({ writer: { append: 1 }, reader: { read: 1 } }, [during(5, 30, slow)], mutation);
    expect(run()).toEqual([]);
    expect(run("replacesJunk")).toEqual(expect.arrayContaining(["writtenOnce", "agreed"]));
  });

  test("tail, by tailUnconfirmed", () => {
    // The manager takes the sequencer for dead, and who only asks for tails never meets a sealed unit.
    const unseen = during(5, 100, cut("manager", "sequencer-1"));
    const run = (mutation?: Mutation) =>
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
    // A client has a position that it cannot write before the unit was sealed and has restarted. The next epoch is still being agreed on.
    const timed = [
      during(5, 14, cut("client", "storage-1")),
      during(6, 100, { kind: "crash", of: { names: ["sequencer-1"] } }),
      during(13, 13.001, { kind: "crash", of: { names: ["storage-1"] } }),
    ];
    expect(violated({ writer: { append: 1 } }, timed)).toEqual([]);
    expect(violated({ writer: { append: 1 } }, timed, "sealInMemory")).toContain("sealed");
  });
});
