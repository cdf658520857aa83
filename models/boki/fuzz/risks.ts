/** What may go wrong in a case of the log: victims within the fault budget, and now and then one more. */

import type { DiskRule, Fault, FaultPlan, Selector } from "../../../sim/faults/fault.ts";
import { MICROSECOND, MILLISECOND } from "../../../sim/units.ts";
import type { Draw } from "../../system/fuzz/draw.ts";
import { linkRisks, one, type Risk, several } from "../../system/fuzz/draw-faults.ts";
import { CASE_BOKI, CASE_CLUSTER, type LogCase } from "./case.ts";
import { budgetOf, leavesEnough } from "./fault-budget.ts";

/** Share of the runs in which one node more of each role may lose its memory than the budget has. */
const BEYOND = 0.1;
/** Share of the nodes that crash and never come back. */
const LOST = 0.3;

/**
 * Every engine, storage node and sequencer. The gateway is not among them: a call that is lost on its way to an engine is lost, as
 * nobody promises anything of calls, and what is asked here is whether the log keeps its promises.
 */
const EVERYONE: Selector = { part: "nodes" };
const ZOOKEEPER: Selector = { names: ["zookeeper"] };

export function risksOf(draw: Draw, subject: LogCase): Readonly<Record<string, Risk>> {
  const cluster = { ...CASE_CLUSTER, ...subject.population };
  const journal = subject.settings.journal ?? CASE_BOKI.journal;
  const named = (role: string, count: number): string[] =>
    Array.from({ length: count }, (_, i) => `${role}-${i + 1}`);
  const sequencers = named("sequencer", cluster.sequencers + cluster.spareSequencers);
  const storages = named("storage", cluster.storages + cluster.spareStorages);
  const engines = named("engine", cluster.engines + cluster.spareEngines);
  const nodes = [...sequencers, ...storages, ...engines];
  const watched = [...nodes, "controller"];

  // Now and then more is lost than the protocol promises to survive: then it must say so.
  const beyond = draw.chance(BEYOND) ? 1 : 0;
  const budget = budgetOf(subject);
  /** Storage nodes whose disks may spoil what was written to them. */
  const spoilt = draw.some(storages, budget.storages + beyond);
  const mortalSequencers = draw.some(sequencers, budget.sequencers + beyond);
  // With a journal a storage node forgets nothing that counts.
  const mortalStorages = journal ? storages : spoilt;
  const mortalEngines = draw.some(engines, budget.engines + beyond);

  const crash = (names: readonly string[], how: (of: Selector) => object): Fault | undefined => {
    if (names.length === 0) return undefined;
    const of = one(draw, names);
    return { kind: "crash", of, ...how(of) };
  };
  const disk = (names: readonly string[], rule: () => DiskRule): Fault | undefined =>
    names.length === 0 ? undefined : { kind: "disk", of: one(draw, names), rule: rule() };
  const share = (): number => draw.pick([0.1, 0.5, 1]);
  const others = (): Selector => (draw.chance(0.5) ? EVERYONE : several(draw, nodes));
  const { loss, duplication, delay, reordering, corruption, slowLine } = linkRisks(draw, () => {
    const to = others();
    return { of: several(draw, nodes), to };
  });
  /** Nobody notices these where steps take no time and messages have no size. */
  const costed = (weight: number): number => (subject.costs ? weight : 0);

  return {
    crashSequencer: { weight: 3, fault: () => crash(mortalSequencers, () => ({ wholeHost: true })) },
    crashStorage: {
      weight: 3,
      fault: () =>
        crash(mortalStorages, (of) => {
          const mayLoseDisk = !journal || of.names!.every((struck) => spoilt.includes(struck));
          const disk = mayLoseDisk ? draw.pick(["kept", "kept", "lost"] as const) : "kept";
          return { wholeHost: draw.chance(0.7), disk };
        }),
    },
    // The workers of an engine go with it, or are left with calls that nobody knows of.
    crashEngine: { weight: 2, fault: () => crash(mortalEngines, () => ({ wholeHost: draw.chance(0.7) })) },
    crashController: { weight: 1, fault: () => ({ kind: "crash", of: { names: ["controller"] } }) },
    pauseNode: { weight: 2, fault: () => ({ kind: "pause", of: several(draw, watched) }) },
    pauseZooKeeper: { weight: 1, fault: () => ({ kind: "pause", of: ZOOKEEPER }) },
    partition: {
      weight: 2,
      fault() {
        const shape = draw.pick(["symmetric", "oneWay", "partial", "ring"] as const);
        return shape === "ring"
          ? { kind: "partition", shape, of: EVERYONE }
          : { kind: "partition", shape, of: several(draw, nodes), from: EVERYONE };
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
    // Altered messages: the checksum of the connection finds them, and they are lost.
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
    corruptedWrites: { weight: 2, fault: () => disk(spoilt, () => ({ corruptShare: share() })) },
    forgottenWrites: {
      weight: 1,
      losesPower: true,
      fault: () => disk(spoilt, () => ({ unsyncedLossShare: share() })),
    },
    tornWrites: {
      weight: 1,
      losesPower: true,
      fault: () => disk(mortalStorages, () => ({ tornShare: share() })),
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
 * Of those that crash, some that never come back, as long as nodes enough are left. What comes again and again is ended by a
 * healing of the whole plan, which brings everybody back.
 */
export function drawLost(draw: Draw, subject: LogCase, { timed, repeated }: FaultPlan): string[] {
  if (repeated !== undefined) return [];
  const staysDown: string[] = [];
  for (const { fault } of timed) {
    const name = fault.kind === "crash" ? fault.of.names?.[0] : undefined;
    if (name === undefined || name === "controller" || staysDown.includes(name) || !draw.chance(LOST))
      continue;
    // A storage node with a journal may crash beyond the budget because it comes back.
    if (subject.settings.journal === true && name.startsWith("storage-")) continue;
    if (leavesEnough({ ...subject, staysDown: [...staysDown, name] })) staysDown.push(name);
  }
  return staysDown;
}
