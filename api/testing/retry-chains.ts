/**
 * Loses the reply to one attempt of a request after another, for as long as the code retries it. A pair of timeouts never exhausts the
 * retries of an SDK, and during an outage only the first attempt takes effect. Both therefore miss a retry loop around the SDK's own.
 */

import {
  type IssuedRequest,
  isSamePoint,
  type OperationFault,
} from "../../models/system/operations/faults.ts";
import { isCatchable } from "./fault-space.ts";
import type { TriedFault } from "./further-runs.ts";

/** Exceeds the attempts that common SDKs make by default. */
const TIMEOUTS_MAX = 8;

/** Runs the test with these faults, and returns its requests. Returns undefined if the budget has no run left. */
type Attempt = (faults: readonly OperationFault[]) => Promise<readonly IssuedRequest[] | undefined>;

/** Returns the later requests of the same execution to the same method. */
const repetitionsOf = (request: IssuedRequest, all: readonly IssuedRequest[]): IssuedRequest[] =>
  all.filter(
    ({ method, call, operation, within }) =>
      method === request.method &&
      call === request.call &&
      operation > request.operation &&
      within === request.within,
  );

/** `requests` are those of the run without faults. */
export async function followRetries(
  requests: readonly IssuedRequest[],
  tried: readonly TriedFault[],
  attempt: Attempt,
): Promise<void> {
  for (const { fault, later } of tried) {
    if (fault.kind !== "timeout" || fault.when !== "after") continue;
    let lost = requests.find((each) => isSamePoint(each, fault) && each.hasEffect && isCatchable(each));
    let [faults, before, after] = [[fault], requests, later];
    while (lost !== undefined && faults.length < TIMEOUTS_MAX) {
      const repetitions = repetitionsOf(lost, after);
      // A loop that only continues with its next item makes no additional request.
      if (repetitions.length <= repetitionsOf(lost, before).length) break;
      lost = repetitions[0]!;
      faults = [...faults, { ...fault, operation: lost.operation }];
      const made = await attempt(faults);
      if (made === undefined) return;
      [before, after] = [after, made];
    }
  }
}
