/** Reports the messages that a queue may have lost under faults. No operation fails for them, so no other finding does. */

import type { VariantResult } from "../../../experiments/result/result.ts";
import { SECOND } from "../../../sim/units.ts";
import { formatCount } from "../../render/format.ts";

/** The queue counts as drained if nothing was pushed or done in this fraction of the run at its end. */
const IDLE_FRACTION = 0.1;

/** Compares the `push` and `done` operations of the first replication, including its warm-up. */
export function lostMessages({ faults, series, replications }: VariantResult, where: string): string[] {
  const [pushed, done, delivered = []] = ["push", "done", "delivery"].map(
    (name) => series.operations.find(({ operation }) => operation === name)?.completedPerSecond,
  );
  if (faults === undefined || pushed === undefined || done === undefined) return [];
  const idleFrom = Math.floor((1 - IDLE_FRACTION) * done.length);
  const isDrained = [pushed, done].every((rates) => rates.slice(idleFrom).every((rate) => rate === 0));
  // Consumers that stopped leave their messages in the queue.
  const isStopped = faults.service?.some(({ notRecovered }) => notRecovered === "stopped");
  const countOf = (rates: readonly number[]): number =>
    Math.round((rates.reduce((sum, rate) => sum + rate, 0) * series.intervalNanos) / SECOND);
  const unfinished = countOf(pushed) - countOf(done);
  // A queue that redelivers loses nothing. `done` is then missing only if a consumer crashed while confirming.
  const redelivers = countOf(delivered) > countOf(pushed);
  if (!isDrained || isStopped || redelivers || unfinished <= 0) return [];
  const which = replications > 1 ? " of the first replication" : "";
  // The counts cannot tell a loss from a shard without a consumer, or from a crash after a lease's confirmation.
  return [
    `No consumer finished ${formatCount(unfinished)} of ${formatCount(countOf(pushed))} messages${which}${where}. They were lost, unless they had leases or are still in the queue.`,
  ];
}
