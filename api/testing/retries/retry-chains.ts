/**
 * Loses the reply to one attempt of a request after another, for as long as the code retries it. A pair of timeouts never exhausts the
 * retries of an SDK, and during an outage only the first attempt takes effect. Both therefore miss a retry loop around the SDK's own.
 */

import {
  type IssuedRequest,
  isSamePoint,
  type OperationFault,
} from "../../../models/system/operations/faults.ts";
import { isBug } from "../../../models/system/user-code/error-details.ts";
import { type Nanos, SECOND } from "../../../sim/units.ts";
import { isCatchable } from "../fault-space.ts";
import type { TriedFault } from "../further-runs.ts";
import type { Run } from "../run.ts";
import { hasFailed } from "../shrink.ts";

/** The longest chain of timeouts. It exceeds the number of attempts that common SDKs make by default. */
const TIMEOUTS_MAX = 8;

/** A call of this length still ends before the gateway's timeout of 30 s. */
const DURATION_NANOS_MAX: Nanos = 25 * SECOND;

/** Runs the test with these faults. Returns undefined if the budget has no run left. */
type Attempt = (faults: readonly OperationFault[]) => Promise<Run | undefined>;

/**
 * Whether the retrying execution was still running when the body ended, or has taken long. Exponential backoff soon outlasts `settle` and
 * the test's own deadlines, so a failure then proves nothing.
 */
export function hasBackedOffTooLong({ monitor, schedule, isAborted, outcome }: Run): boolean {
  // A failed assertion in a function or a fake ends the run while the call is running.
  const hasBug = isAborted && "error" in outcome && isBug(outcome.error);
  const call = monitor.trace!.callOf(schedule.faults[0]!);
  const times = monitor.trace!.entries.flatMap((entry) => (entry.call === call ? entry.atNanos : []));
  return (call?.status === "running" && !hasBug) || times.at(-1)! - times[0]! > DURATION_NANOS_MAX;
}

/** Whether the body has failed although a long chain had ended. That may be a bug, or the effect of the body's own deadline. */
export const hasFailedAfterBackoff = (run: Run): boolean =>
  hasFailed(run) &&
  hasBackedOffTooLong(run) &&
  run.monitor.trace!.callOf(run.schedule.faults[0]!)?.status !== "running";

/**
 * Returns the request with which the code has retried a lost one. `before` and `after` are the requests of the runs without and with
 * that loss. A loop that only continues with its next item makes no additional request, and so has no retry.
 */
export function retryOf(
  lost: IssuedRequest,
  before: readonly IssuedRequest[],
  after: readonly IssuedRequest[],
): IssuedRequest | undefined {
  const isLater = ({ method, call, operation, service }: IssuedRequest): boolean =>
    method === lost.method && call === lost.call && operation > lost.operation && service === lost.service;
  const countOf = (within: string | undefined, requests: readonly IssuedRequest[]): number =>
    requests.filter((each) => isLater(each) && each.within === within).length;
  const additional = [...new Set(after.filter(isLater).map(({ within }) => within))].filter(
    (within) => countOf(within, after) > countOf(within, before),
  );
  // Code may fail over to another method of the service. It logs the failure first, so the last additional method is the attempt.
  const retried = additional.includes(lost.within) ? lost.within : additional.at(-1);
  return after.find((each) => isLater(each) && each.within === retried && isCatchable(each));
}

/** Extends each single timeout that the code has retried into a chain. `requests` are those of the run without faults. */
export async function followRetries(
  requests: readonly IssuedRequest[],
  tried: readonly TriedFault[],
  attempt: Attempt,
): Promise<void> {
  for (const { fault, later } of tried) {
    if (fault.kind !== "timeout" || fault.when !== "after") continue;
    let lost = requests.find((each) => isSamePoint(each, fault) && each.hasEffect && isCatchable(each));
    // The log and other functions have no outage, so a test may still assume that a third attempt reaches them.
    if (lost?.service === undefined) continue;
    let [faults, before, after] = [[fault], requests, later];
    while (faults.length < TIMEOUTS_MAX) {
      lost = retryOf(lost, before, after);
      if (lost === undefined) break;
      faults = [...faults, { ...fault, operation: lost.operation }];
      const run = await attempt(faults);
      if (run === undefined) return;
      if (hasBackedOffTooLong(run)) break;
      [before, after] = [after, run.monitor.requests];
    }
  }
}
