/** The impact of a fault on one operation, as `result.json` stores it (docs/reference/results.md). */

import { sum } from "../../sim/metrics/sum.ts";
import type { Nanos } from "../../sim/units.ts";

/** The smallest relative changes that count as an effect: for the median and the throughput, and for the p99. */
export const CHANGE_MIN = 0.1;
export const TAIL_CHANGE_MIN = 0.25;
/** Fewer unserved operations do not show a period in which service was down. */
export const UNSERVED_MIN = 3;

/** Statistics of the operations that completed in a period. */
export interface Stretch {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
  readonly completed: number;
  readonly throughputPerSecond: number;
  /** Null if nothing completed. */
  readonly p50Nanos: Nanos | null;
  readonly p99Nanos: Nanos | null;
  readonly maxNanos: Nanos | null;
}

/** Latency statistics. All are null if there were no operations. */
export interface Latencies {
  readonly p50Nanos: Nanos | null;
  readonly p99Nanos: Nanos | null;
  readonly maxNanos: Nanos | null;
}

/**
 * Latencies grouped by when operations were in flight, because an operation delayed by a fault completes only
 * after it.
 */
export interface ImpactLatencies {
  /** Operations that were in flight at some time in `during`, and completed in `during` or `after`. */
  readonly during: Latencies;
  /** Operations that began and completed in `after`. Null if that period is empty. */
  readonly after: Latencies | null;
}

export interface Impact {
  readonly operation: string;
  /** Up to one second before the fault, excluding the warm-up. Null if that period is empty. */
  readonly before: Stretch | null;
  /**
   * The same operation without the faults, over `during` and at least a second. Absent in results before
   * 0.12.0, whose baseline is `before`.
   */
  readonly baseline?: Stretch;
  /**
   * From the start of the fault to its end. Extends to the recovery if that is later or the fault is
   * permanent.
   */
  readonly during: Stretch;
  /**
   * The end of `during`, in which the backlog drained after the fault and its outages. Absent if there was none,
   * and in results before 0.17.0.
   */
  readonly catchUp?: Stretch;
  /** From the end of `during` to the next fault or the end of the run. Null if that period is empty. */
  readonly after: Stretch | null;
  /**
   * The latencies that reports show for during and after the fault. Absent in results of earlier versions.
   */
  readonly latencies?: ImpactLatencies;
  /** The recovery of throughput. The metric `recovery` also waits for `slow` and `unserved` to end. */
  readonly recovery: Recovery;
  /** Set if the outage lasted to the end of the run. */
  readonly stopped?: true;
  /**
   * The longest outage, or 0 if there was none. Like `slow`, absent in
   * results of earlier versions.
   */
  readonly outageNanos?: Nanos;
  /** The start of that outage. Absent if there was none, and in results before 0.12.0. */
  readonly outageFromNanos?: Nanos;
  /** The periods in which demand went unserved, in time order. Absent if there were none, and before 0.17.0. */
  readonly losses?: readonly Loss[];
  /**
   * If no effect was found, whether the samples exclude a 10% change in the median and the throughput, and a 25%
   * change in the p99. Absent in results before 0.17.0.
   */
  readonly unchanged?: boolean;
  /** The increase in latency. Null if there was none. */
  readonly slow?: Slowness | null;
  /**
   * Absent if no more operations than usual failed or went unanswered, and in results of earlier versions.
   */
  readonly unserved?: Unserved;
  /**
   * Only in results before 0.12.0. The load changed between `before` and the fault, so a difference from
   * `before` may not be caused by the fault.
   */
  readonly loadChanged?: true;
}

/** A period in which a fraction of the demand was not served. */
export interface Loss {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
  /**
   * In an `outage`, nothing succeeded. Otherwise most of the unserved operations `failed` or got no response, were
   * `blocked` until the period ended, or are missing from a `reduced` throughput.
   */
  readonly kind: "outage" | "failed" | "blocked" | "reduced";
  /** The fraction of the demand that was not served, and the same as a number of operations. */
  readonly share: number;
  readonly count: number;
}

/** The periods in which only a part of the demand was served, taken together. */
export interface PartialOutage {
  readonly kind: Exclude<Loss["kind"], "outage">;
  /** The mean fraction of the demand that was not served. */
  readonly share: number;
  /** How many occurrences of faults caused one, and their total duration. */
  readonly count: number;
  readonly totalNanos: Nanos;
}

/** Operations that did not succeed because of a fault. Throughput and latency may not show them. */
export interface Unserved {
  readonly failed: number;
  readonly unknown: number;
  /** Operations that were long overdue and still had no response when the run ended. */
  readonly unanswered: number;
  /**
   * The unanswered operations whose calling function was killed by a fault. Absent if zero, and in results of
   * earlier versions.
   */
  readonly killed?: number;
  /** The number of unsuccessful operations expected in the same period without the fault. */
  readonly usual: number;
  /**
   * The time from the start of the fault to the start of the last unserved operation. 0 if all were already
   * in flight.
   */
  readonly nanos: Nanos;
  /** Whether operations were still going unserved when the run ended. */
  readonly goesOn: boolean;
}

/** The effect of a fault on latency, independent of throughput. */
export interface Slowness {
  /** The time from the start of the fault to the completion of the last unusually slow operation. */
  readonly nanos: Nanos;
  /** The fraction of completions in that time that took over 1.5 times the baseline p99. */
  readonly share: number;
  readonly p50Nanos: Nanos;
  readonly p99Nanos: Nanos;
  readonly maxNanos: Nanos;
  /** The baseline p99. Absent in results of earlier versions. */
  readonly usualP99Nanos?: Nanos;
  /** The baseline's median in the same time. Absent in results before 0.17.0. */
  readonly usualP50Nanos?: Nanos;
  /** Set if operations were still slow when the run ended. */
  readonly goesOn?: true;
}

export type Recovery =
  /** `nanos` counts from the start of the fault. It is 0 if throughput never dropped. */
  | { readonly kind: "recovered"; readonly nanos: Nanos }
  /** Throughput was still below the baseline when the run ended. */
  | { readonly kind: "notRecovered" }
  /** Undetermined: no operation followed the fault, or the end of the run cut a temporary fault short. */
  | { readonly kind: "untold" };

/** Whether the operation was still worse than its baseline when the run ended. */
export const hasNotRecovered = ({ recovery, unserved, slow }: Impact): boolean =>
  recovery.kind === "notRecovered" ||
  (recovery.kind === "recovered" && (unserved?.goesOn === true || slow?.goesOn === true));

/** Returns how long after its start the fault affected throughput, latency or success, as far as the run saw. */
export function affectedNanos(impact: Impact): Nanos {
  const { recovery, slow, unserved, during, after } = impact;
  if (hasNotRecovered(impact)) return (after ?? during).untilNanos - during.fromNanos;
  return Math.max(recovery.kind === "recovered" ? recovery.nanos : 0, slow?.nanos ?? 0, unserved?.nanos ?? 0);
}

export const isAffected = (impact: Impact): boolean =>
  affectedNanos(impact) > 0 || (impact.outageNanos ?? 0) > 0 || impact.unserved !== undefined;

/** Returns the time for which the operation would have had to stop completely to lose the same demand. */
export const lostNanosOf = (losses: readonly Loss[]): Nanos =>
  sum(losses.map(({ share, fromNanos, untilNanos }) => share * (untilNanos - fromNanos)));

/** Returns the number and the total duration of the outages. Results before 0.17.0 store only the longest. */
export function outagesIn(impacts: readonly Impact[]): {
  readonly count: number;
  readonly totalNanos: Nanos;
} {
  const lengths = impacts.flatMap(
    ({ losses, outageNanos }) =>
      losses?.filter(({ kind }) => kind === "outage").map((each) => each.untilNanos - each.fromNanos) ??
      (outageNanos || []),
  );
  return { count: lengths.length, totalNanos: sum(lengths) };
}

/**
 * Returns the partial losses from the fault's start on, without those that amount to a few operations or to the ones in
 * flight. A stored loss begins with its first operation, which can be long before the fault.
 */
export const partialLossesOf = ({ losses = [], during, baseline }: Impact): Loss[] =>
  losses
    .map((loss) => ({ ...loss, fromNanos: Math.max(loss.fromNanos, during.fromNanos) }))
    .filter(
      ({ kind, count, fromNanos, untilNanos }) =>
        kind !== "outage" && count >= UNSERVED_MIN && untilNanos - fromNanos > 2 * (baseline?.p99Nanos ?? 0),
    );

export function partialOutageIn(impacts: readonly Impact[]): PartialOutage | undefined {
  const each = impacts.map(partialLossesOf).filter(({ length }) => length > 0);
  const losses = each.flat();
  const worst = [...Map.groupBy(losses, ({ kind }) => kind).values()].sort(
    (a, b) => lostNanosOf(b) - lostNanosOf(a),
  )[0]?.[0];
  if (worst === undefined || worst.kind === "outage") return undefined;
  const totalNanos = sum(losses.map(({ fromNanos, untilNanos }) => untilNanos - fromNanos));
  return { kind: worst.kind, share: lostNanosOf(losses) / totalNanos, count: each.length, totalNanos };
}

/** Returns the operation's behaviour without the fault. */
export const baselineOf = ({ baseline, before }: Impact): Stretch | null => baseline ?? before;

/** Returns the p99 of the operations that the fault affected. */
export const degradedP99Of = ({ slow, latencies, during }: Impact): Nanos | null =>
  slow?.p99Nanos ?? (latencies?.during ?? during).p99Nanos;

/** Returns the number of unsuccessful operations beyond those of the baseline. */
export const unservedIn = ({ unserved }: Impact): number =>
  unserved === undefined
    ? 0
    : Math.max(0, unserved.failed + unserved.unknown + unserved.unanswered - unserved.usual);
