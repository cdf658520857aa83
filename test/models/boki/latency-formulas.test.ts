/**
 * Compares simulated latencies with closed-form formulas. Without queueing, CPU time and jitter, an
 * operation's latency consists of network hops, pipe crossings and timer waits. Given constant delays and the
 * timers' phases, the simulator must match each latency to the nanosecond, and the mean must match the
 * formula's expected value.
 */

import { describe, expect, test } from "vitest";
import {
  append,
  choose,
  type LogProgram,
  type LogRequest,
  readPrev,
  sleep,
} from "../../../models/boki/client/log-api.ts";
import type { SequencerState } from "../../../models/boki/sequencer/sequencer.ts";
import type { StorageState } from "../../../models/boki/storage/state.ts";
import { estimate } from "../../../sim/metrics/statistics.ts";
import { MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { type Run, run, type Setup } from "./deployment.ts";

const HOP: Nanos = 70 * MICROSECOND;
const PIPE: Nanos = 3 * MICROSECOND;
const LOCAL_CUT: Nanos = 200 * MICROSECOND;
const GLOBAL_CUT: Nanos = 300 * MICROSECOND;
/**
 * A multiple of both cut intervals, so a uniform pause of up to this length gives the next append a uniform
 * phase in each.
 */
const THINK: Nanos = 600 * MICROSECOND;

const NETWORK = {
  latency: { kind: "constant", value: HOP },
  pipeLatency: { kind: "constant", value: PIPE },
  bitsPerSecond: 0,
} as const satisfies Setup["network"];

type Program = LogProgram<never>;

function* appendAndThink({ rounds, thinkNanos }: { rounds: number; thinkNanos: Nanos }) {
  for (let i = 0; i < rounds; i++) {
    yield* sleep(yield* choose(thinkNanos));
    yield* append([1], 100);
  }
  return { output: null };
}

function* appendAndReadBack() {
  const seqnum = yield* append([1], 100);
  yield* readPrev(1, seqnum);
  return { output: null };
}

const programs: Record<string, Program> = { appendAndThink, appendAndReadBack };

function quiet(setup: Setup): Run {
  return run({ check: false, ...setup, network: { ...NETWORK, ...setup.network }, programs });
}

/** A single client that pauses for a random time between appends. */
function loneClient(seed: number, rounds: number, nanos: Nanos): Run {
  return quiet({
    seed,
    nanos,
    boki: { localCutNanos: LOCAL_CUT, globalCutNanos: GLOBAL_CUT },
    calls: [{ atNanos: 0, logBook: 1, program: "appendAndThink", args: { rounds, thinkNanos: THINK } }],
  });
}

interface Operation {
  readonly beginNanos: Nanos;
  readonly endNanos: Nanos;
}

/** Returns the completed operations in order of completion. */
function operationsOf({ deployment }: Run, name: LogRequest["op"]): Operation[] {
  const begun = new Map<number, Nanos>();
  const operations: Operation[] = [];
  for (const event of deployment.simulation.recorder.history) {
    if (event.name !== name) continue;
    if (event.type === "invoke") {
      begun.set(event.operation, event.timeNanos);
      continue;
    }
    expect(event.type).toBe("ok");
    operations.push({ beginNanos: begun.get(event.operation)!, endNanos: event.timeNanos });
  }
  return operations;
}

function latencies(ofRun: Run, name: LogRequest["op"]): Nanos[] {
  return operationsOf(ofRun, name).map(({ beginNanos, endNanos }) => endNanos - beginNanos);
}

/** Returns the first tick strictly after a given time. */
function tickAfter(nanos: Nanos, period: Nanos, phase: Nanos): Nanos {
  return phase + (Math.floor((nanos - phase) / period) + 1) * period;
}

/**
 * Predicts when an append that begins at `nanos` completes, from the timer phases of the storage nodes and
 * the primary.
 */
function predictedEnd({ deployment }: Run, nanos: Nanos): Nanos {
  const { simulation, storages, sequencers } = deployment;
  const storagePhases = storages.map((at) => (simulation.stateOf(at) as StorageState).cutPhaseNanos);
  const primary = sequencers
    .map((at) => simulation.stateOf(at) as SequencerState)
    .find((state) => state.primaries.size > 0)!;
  const storedNanos = nanos + PIPE + HOP;
  const reportedNanos = Math.max(
    ...storagePhases.map((phase) => tickAfter(storedNanos, LOCAL_CUT, phase) + HOP),
  );
  const cutNanos = tickAfter(reportedNanos, GLOBAL_CUT, primary.cutPhaseNanos);
  const quorumNanos = 2 * HOP;
  return cutNanos + quorumNanos + HOP + PIPE;
}

describe("an append from a single client", () => {
  test("completes exactly when the timer phases predict", () => {
    for (let seed = 1; seed <= 20; seed++) {
      const each = loneClient(seed, 1_000, 50 * MILLISECOND);
      const appends = operationsOf(each, "append");
      expect(appends.length).toBeGreaterThan(40);
      expect(appends.map(({ endNanos }) => endNanos)).toEqual(
        appends.map(({ beginNanos }) => predictedEnd(each, beginNanos)),
      );
    }
  });

  test("takes 5 hops, 2 pipes, 3/4 of the local and 1/2 of the global cut interval on average", () => {
    const means: number[] = [];
    for (let seed = 1; seed <= 100; seed++) {
      const all = latencies(loneClient(seed, 100, 150 * MILLISECOND), "append");
      expect(all).toHaveLength(100);
      means.push(estimate(all).mean);
    }
    const expected = 5 * HOP + 2 * PIPE + (3 / 4) * LOCAL_CUT + (1 / 2) * GLOBAL_CUT;
    const { low, high } = estimate(means);
    expect(low!).toBeLessThan(expected);
    expect(high!).toBeGreaterThan(expected);
    expect(high! - low!).toBeLessThan(0.05 * expected);
  });
});

describe("the metalog's quorum", () => {
  test.each([
    { replicas: 2, backup: 1 },
    { replicas: 3, backup: 1 },
    { replicas: 4, backup: 2 },
    { replicas: 5, backup: 2 },
  ])(
    "of $replicas replicas takes the round trip to backup number $backup, ordered by distance",
    ({ replicas, backup }) => {
      // Each backup is a different multiple of this delay further away. The nearest one is not first in the
      // list.
      const EXTRA: Nanos = 13 * MICROSECOND;
      const distances = [3, 1, 4, 2].slice(0, replicas - 1);
      const further = (i: number) => distances[i]! * EXTRA;
      const each = quiet({
        nanos: 40 * MILLISECOND,
        cluster: { sequencers: replicas },
        boki: { metalogReplicas: replicas, localCutNanos: LOCAL_CUT, globalCutNanos: GLOBAL_CUT },
        calls: [
          { atNanos: 0, logBook: 1, program: "appendAndThink", args: { rounds: 20, thinkNanos: THINK } },
        ],
        prepare({ simulation, sequencers }) {
          const [primary, ...backups] = sequencers.map((at) => simulation.processes[at]!);
          backups.forEach((each, i) => {
            const extraLatency = { kind: "constant", value: further(i) } as const;
            simulation.network.setFault(primary!, each, { extraLatency });
          });
        },
      });
      const ascending = distances.map((_, i) => further(i)).sort((a, b) => a - b);
      const appends = operationsOf(each, "append");
      expect(appends).toHaveLength(20);
      expect(appends.map(({ endNanos }) => endNanos)).toEqual(
        appends.map(({ beginNanos }) => predictedEnd(each, beginNanos) + ascending[backup - 1]!),
      );
    },
  );
});

test("an append to an unreplicated metalog does not wait for a quorum", () => {
  const each = quiet({
    nanos: 40 * MILLISECOND,
    cluster: { sequencers: 1 },
    boki: { metalogReplicas: 1, localCutNanos: LOCAL_CUT, globalCutNanos: GLOBAL_CUT },
    calls: [{ atNanos: 0, logBook: 1, program: "appendAndThink", args: { rounds: 20, thinkNanos: THINK } }],
  });
  const appends = operationsOf(each, "append");
  expect(appends).toHaveLength(20);
  expect(appends.map(({ endNanos }) => endNanos)).toEqual(
    appends.map(({ beginNanos }) => predictedEnd(each, beginNanos) - 2 * HOP),
  );
});

describe("cuts under load", () => {
  /**
   * Returns the times of the primary's cuts, up to a constant offset: each cut completes an append after the
   * same delay.
   */
  function gapsOfCuts(hopNanos: Nanos): Nanos[] {
    const loaded = quiet({
      nanos: 60 * MILLISECOND,
      network: { latency: { kind: "constant", value: hopNanos } },
      boki: { localCutNanos: 50 * MICROSECOND, globalCutNanos: GLOBAL_CUT },
      calls: Array.from({ length: 24 }, (_, i) => ({
        atNanos: i * 17 * MICROSECOND,
        logBook: 1,
        program: "appendAndThink",
        args: { rounds: 1_000, thinkNanos: THINK },
      })),
    });
    const moments = [...new Set(operationsOf(loaded, "append").map(({ endNanos }) => endNanos))];
    return moments.slice(1).map((moment, i) => moment - moments[i]!);
  }

  test.each([
    { hopNanos: 70 * MICROSECOND, intervals: 1 },
    { hopNanos: 149 * MICROSECOND, intervals: 1 },
    { hopNanos: 151 * MICROSECOND, intervals: 2 },
    { hopNanos: 250 * MICROSECOND, intervals: 2 },
    { hopNanos: 350 * MICROSECOND, intervals: 3 },
  ])(
    "with hops of $hopNanos ns occur every $intervals intervals, the time that a quorum takes",
    ({ hopNanos, intervals }) => {
      const gaps = gapsOfCuts(hopNanos);
      expect(gaps.length).toBeGreaterThan(30);
      for (const gap of gaps) expect(gap % GLOBAL_CUT).toBe(0);
      expect(Math.min(...gaps)).toBe(intervals * GLOBAL_CUT);
      const sorted = [...gaps].sort((a, b) => a - b);
      expect(sorted[sorted.length >> 1]).toBe(intervals * GLOBAL_CUT);
    },
  );
});

describe("a read takes 2 pipes and", () => {
  /** The first engine appends. After 10 ms, either that engine or the other one reads the tail. */
  function tailRead(by: "appender" | "other", boki: Setup["boki"]): Nanos[] {
    const calls = [
      { atNanos: 0, logBook: 1, program: "appendOnly", args: { rounds: 1, width: 1, tag: 1 } },
      { atNanos: 10 * MILLISECOND, logBook: 1, program: "tail", args: { tag: 1 } },
      // The gateway dispatches round-robin, so a call to another LogBook is used to skip an engine.
      { atNanos: 5 * MILLISECOND, logBook: 2, program: "appendOnly", args: { rounds: 0, width: 0, tag: 1 } },
    ];
    return latencies(
      quiet({
        cluster: { engines: 2 },
        boki: { indexReplicas: 2, ...boki },
        calls: by === "appender" ? calls : calls.slice(0, 2),
      }),
      "checkTail",
    );
  }

  test("no hop from the engine's own cache", () => {
    expect(tailRead("appender", {})).toEqual([2 * PIPE]);
  });

  test("2 hops from a storage node through the local index", () => {
    expect(tailRead("appender", { engineCache: false })).toEqual([2 * PIPE + 2 * HOP]);
    expect(tailRead("other", {})).toEqual([2 * PIPE + 2 * HOP]);
  });

  test("2 hops from the cache of a remote index", () => {
    expect(tailRead("other", { remoteIndexShare: 1 })).toEqual([2 * PIPE + 2 * HOP]);
  });

  test("3 hops from a storage node through a remote index", () => {
    expect(tailRead("appender", { remoteIndexShare: 1 })).toEqual([2 * PIPE + 3 * HOP]);
    expect(tailRead("other", { remoteIndexShare: 1, engineCache: false })).toEqual([2 * PIPE + 3 * HOP]);
  });
});

describe("a read immediately after the call's own append", () => {
  // The entry reaches the storage node and the engine at the same time. The index data takes one more hop.
  const call = { atNanos: 0, logBook: 1, program: "appendAndReadBack", args: null };

  test("waits for the index, and completes one hop after the engine received the entry", () => {
    expect(latencies(quiet({ calls: [call] }), "readPrev")).toEqual([HOP]);
  });

  test("takes an additional round trip to a storage node if the cache is disabled", () => {
    const read = latencies(quiet({ calls: [call], boki: { engineCache: false } }), "readPrev");
    expect(read).toEqual([HOP + 2 * HOP]);
  });
});

describe("a blocking read", () => {
  test("without a match takes its limit plus the pipe crossings", () => {
    const blockingReadLimitNanos = 7 * MILLISECOND;
    const blocked = quiet({
      boki: { blockingReadLimitNanos },
      calls: [{ atNanos: 0, logBook: 1, program: "wait", args: { tag: 1, rounds: 2 } }],
    });
    const expected = blockingReadLimitNanos + 2 * PIPE;
    expect(latencies(blocked, "readNextBlock")).toEqual([expected, expected]);
  });
});
