/** Aggregates the cold starts and memory cost of a variant's replications. */

import { sum } from "../../sim/metrics/sum.ts";
import { SECOND } from "../../sim/units.ts";
import type { InstanceTotals } from "../replication/watch-instances.ts";
import type { InstanceFigures, InstancesResult } from "../result/result.ts";
import { measuredOver } from "./aggregate.ts";

type RunTotals = Omit<InstanceTotals, "name" | "memoryBytes" | "startingSeconds">;

/** Returns undefined if no function has instances. @internal */
export function instancesResult(
  replications: readonly { readonly instances?: readonly InstanceTotals[] }[],
): InstancesResult | undefined {
  const runs = replications.flatMap(({ instances }) => (instances === undefined ? [] : [instances]));
  if (runs.length === 0) return undefined;
  const started = sum(runs.flat().map((each) => each.started));
  const startingSeconds = sum(runs.flat().map((each) => each.startingSeconds));
  return {
    total: figuresOf(runs),
    startMeanNanos: started === 0 ? null : Math.round((startingSeconds * SECOND) / started),
    functions: runs[0]!.map(({ name, memoryBytes }, fn) => ({
      name,
      memoryBytes,
      ...figuresOf(runs.map((run) => [run[fn]!])),
    })),
  };
}

/** Sums the functions of each replication, and estimates the mean of those sums. @internal */
export function figuresOf(runs: readonly (readonly RunTotals[])[]): InstanceFigures {
  const sums = (of: (totals: RunTotals) => number): number[] => runs.map((run) => sum(run.map(of)));
  const calls = sums((each) => each.calls);
  const coldCalls = sums((each) => each.coldCalls);
  // A call that arrives in the warm-up may be counted as cold only after it.
  const shares = calls.flatMap((count, i) => (count === 0 ? [] : [Math.min(1, coldCalls[i]! / count)]));
  return {
    calls: measuredOver(calls),
    coldCalls: measuredOver(coldCalls),
    coldShare: shares.length === 0 ? null : measuredOver(shares),
    rejected: measuredOver(sums((each) => each.rejected)),
    started: measuredOver(sums((each) => each.started)),
    evicted: measuredOver(sums((each) => each.evicted)),
    memoryGibSeconds: measuredOver(sums((each) => each.busyGibSeconds + each.idleGibSeconds)),
    busyGibSeconds: measuredOver(sums((each) => each.busyGibSeconds)),
    idleGibSeconds: measuredOver(sums((each) => each.idleGibSeconds)),
  };
}

/** Returns the totals of a result that has a single replication, as plain numbers. @internal */
export const runTotalsOf = ({ total }: InstancesResult): RunTotals => ({
  calls: total.calls.mean,
  coldCalls: total.coldCalls.mean,
  rejected: total.rejected.mean,
  started: total.started.mean,
  evicted: total.evicted.mean,
  busyGibSeconds: total.busyGibSeconds.mean,
  idleGibSeconds: total.idleGibSeconds.mean,
});
