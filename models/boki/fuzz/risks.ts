/**
 * The faults that the fuzzer injects into Boki's log. They usually stay within the fault budget, and
 * occasionally exceed it by one node.
 */

import type { DiskRule, Fault, FaultPlan, Selector } from "../../../sim/faults/fault.ts";
import { MICROSECOND, MILLISECOND } from "../../../sim/units.ts";
import type { Draw } from "../../system/fuzz/draw.ts";
import { type FaultGenerator, linkRisks, one, several } from "../../system/fuzz/draw-faults.ts";
import { CASE_BOKI, CASE_CLUSTER, type LogCase } from "./case.ts";
import { budgetOf, leavesEnough } from "./fault-budget.ts";

/** The fraction of cases in which one node more per role than the budget allows may lose its state. */
const OVER_BUDGET_PROBABILITY = 0.1;
/** The probability that a crashed node never restarts. */
const STAYS_DOWN_PROBABILITY = 0.3;

/**
 * All engines, storage nodes and sequencers. The gateway is excluded because the fuzzer tests the log, and
 * Boki does not guarantee that function calls are delivered.
 */
const ALL_NODES: Selector = { part: "nodes" };
const ZOOKEEPER: Selector = { names: ["zookeeper"] };

export const risksOf = (draw: Draw, subject: LogCase): Readonly<Record<string, FaultGenerator>> =>
  // Some cases exceed the budget, to check that the log then fails visibly instead of returning wrong results.
  logRisks(draw, subject, draw.chance(OVER_BUDGET_PROBABILITY) ? 1 : 0);

/** `beyond` is the number of nodes per role that may lose their state in addition to those of the budget. */
export function logRisks(
  draw: Draw,
  subject: LogCase,
  beyond: number,
): Readonly<Record<string, FaultGenerator>> {
  const cluster = { ...CASE_CLUSTER, ...subject.population };
  const journal = subject.settings.journal ?? CASE_BOKI.journal;
  const named = (role: string, count: number): string[] =>
    Array.from({ length: count }, (_, i) => `${role}-${i + 1}`);
  const sequencers = named("sequencer", cluster.sequencers + cluster.spareSequencers);
  const storages = named("storage", cluster.storages + cluster.spareStorages);
  const engines = named("engine", cluster.engines + cluster.spareEngines);
  const nodes = [...sequencers, ...storages, ...engines];
  const watched = [...nodes, "controller"];

  const budget = budgetOf(subject);
  /** The storage nodes whose disks may corrupt or lose writes. */
  const unreliableDisks = draw.some(storages, budget.storages + beyond);
  const crashableSequencers = draw.some(sequencers, budget.sequencers + beyond);
  // With the journal, a crash loses no reported record, so any storage node may crash.
  const crashableStorages = journal ? storages : unreliableDisks;
  const crashableEngines = draw.some(engines, budget.engines + beyond);

  const crash = (names: readonly string[], how: (of: Selector) => object): Fault | undefined => {
    if (names.length === 0) return undefined;
    const of = one(draw, names);
    return { kind: "crash", of, ...how(of) };
  };
  const disk = (names: readonly string[], rule: () => DiskRule): Fault | undefined =>
    names.length === 0 ? undefined : { kind: "disk", of: one(draw, names), rule: rule() };
  const share = (): number => draw.pick([0.1, 0.5, 1]);
  const others = (): Selector => (draw.chance(0.5) ? ALL_NODES : several(draw, nodes));
  const { loss, duplication, delay, reordering, corruption, slowLine } = linkRisks(draw, () => {
    const to = others();
    return { of: several(draw, nodes), to };
  });
  /** Slow CPUs and links have no effect in a case without costs, so their weight is then 0. */
  const costed = (weight: number): number => (subject.costs ? weight : 0);

  return {
    crashSequencer: { weight: 3, fault: () => crash(crashableSequencers, () => ({ wholeHost: true })) },
    crashStorage: {
      weight: 3,
      fault: () =>
        crash(crashableStorages, (of) => {
          const mayLoseDisk = !journal || of.names!.every((target) => unreliableDisks.includes(target));
          const disk = mayLoseDisk ? draw.pick(["kept", "kept", "lost"] as const) : "kept";
          return { wholeHost: draw.chance(0.7), disk };
        }),
    },
    // The engine's workers either crash with the host, or keep running calls that the engine has forgotten.
    crashEngine: { weight: 2, fault: () => crash(crashableEngines, () => ({ wholeHost: draw.chance(0.7) })) },
    crashController: { weight: 1, fault: () => ({ kind: "crash", of: { names: ["controller"] } }) },
    pauseNode: { weight: 2, fault: () => ({ kind: "pause", of: several(draw, watched) }) },
    pauseZooKeeper: { weight: 1, fault: () => ({ kind: "pause", of: ZOOKEEPER }) },
    partition: {
      weight: 2,
      fault() {
        const shape = draw.pick(["symmetric", "oneWay", "partial", "ring"] as const);
        return shape === "ring"
          ? { kind: "partition", shape, of: ALL_NODES }
          : { kind: "partition", shape, of: several(draw, nodes), from: ALL_NODES };
      },
    },
    partitionFromZooKeeper: {
      weight: 2,
      fault: () => ({
        kind: "partition",
        shape: draw.pick(["symmetric", "oneWay"] as const),
        of: several(draw, watched),
        from: ZOOKEEPER,
      }),
    },
    reset: { weight: 1, fault: () => ({ kind: "reset", of: several(draw, nodes), and: others() }) },
    loss: { weight: 2, fault: loss },
    duplication: { weight: 2, fault: duplication },
    delay: { weight: 2, fault: delay },
    delayToZooKeeper: {
      weight: 2,
      fault: () => ({
        kind: "link",
        of: several(draw, watched),
        to: ZOOKEEPER,
        bothWays: draw.chance(0.5),
        rule: { extraLatency: { kind: "constant", value: draw.spread(500 * MICROSECOND, 20 * MILLISECOND) } },
      }),
    },
    reordering: { weight: 1, fault: reordering },
    // The connection's checksum detects a corrupted message, so corruption acts as message loss.
    corruption: { weight: 1, fault: corruption },
    slowDisk: {
      weight: 1,
      once: true,
      fault: () => disk(storages, () => ({ slowdown: draw.pick([10, 100]) })),
    },
    stalledDisk: { weight: 1, fault: () => disk(storages, () => ({ stalled: true })) },
    refusedWrites: {
      weight: 1,
      fault: () => disk(storages, () => (draw.chance(0.5) ? { full: true } : { writeErrorShare: share() })),
    },
    failedReads: { weight: 1, fault: () => disk(storages, () => ({ readErrorShare: share() })) },
    corruptedWrites: { weight: 2, fault: () => disk(unreliableDisks, () => ({ corruptShare: share() })) },
    forgottenWrites: {
      weight: 1,
      losesPower: true,
      fault: () => disk(unreliableDisks, () => ({ unsyncedLossShare: share() })),
    },
    tornWrites: {
      weight: 1,
      losesPower: true,
      fault: () => disk(crashableStorages, () => ({ tornShare: share() })),
    },
    clock: {
      weight: 1,
      fault: () => ({
        kind: "clock",
        of: several(draw, watched),
        offsetNanos: draw.pick([-1, 1]) * draw.spread(10 * MICROSECOND, 50 * MILLISECOND),
        driftPpm: draw.pick([0, -100_000, 100_000, 400_000]),
      }),
    },
    slowCpu: {
      weight: costed(2),
      once: true,
      fault: () => ({ kind: "slowCpu", of: several(draw, watched), factor: draw.pick([10, 100, 1_000]) }),
    },
    slowLine: { weight: costed(1), once: true, fault: slowLine },
  };
}

/**
 * Chooses crashed nodes that never restart, leaving enough nodes to form a view. A plan with recurring faults
 * has none, because it ends with a heal that restarts every node.
 */
export function drawLost(draw: Draw, subject: LogCase, { timed, repeated }: FaultPlan): string[] {
  if (repeated !== undefined) return [];
  const staysDown: string[] = [];
  for (const { fault } of timed) {
    const name = fault.kind === "crash" ? fault.of.names?.[0] : undefined;
    if (
      name === undefined ||
      name === "controller" ||
      staysDown.includes(name) ||
      !draw.chance(STAYS_DOWN_PROBABILITY)
    )
      continue;
    // A journalled storage node is exempt from the crash budget only because it restarts.
    if (subject.settings.journal === true && name.startsWith("storage-")) continue;
    if (leavesEnough({ ...subject, staysDown: [...staysDown, name] })) staysDown.push(name);
  }
  return staysDown;
}
