/**
 * The real `fetch` reports a lost reply as a `TypeError`, and code often retries only that class of error. Without the option
 * `onTimeout`, a fake's timeout has another class, so a search would pass without ever running that retry.
 */

import { isSamePoint } from "../../models/system/operations/faults.ts";
import type { TriedFault } from "./further-runs.ts";
import { retryOf } from "./retry-chains.ts";
import type { Run } from "./run.ts";
import type { Schedule } from "./schedule.ts";
import { hasFailed } from "./shrink.ts";

/** Repeats the timeouts of each fake `fetch` with the real error. Warns if the test then fails, or if the code then retries more often. */
export async function warnOfFetchRetries(
  { schedule, monitor: { requests }, fetchMethods }: Run,
  tried: readonly TriedFault[],
  run: (schedule: Schedule) => Promise<Run>,
): Promise<void> {
  const warned = new Set<string | undefined>();
  for (const { fault, later } of tried) {
    if (fault.kind !== "timeout" || fault.when !== "after") continue;
    const lost = requests.find((each) => isSamePoint(each, fault));
    if (lost?.within === undefined || !fetchMethods.has(lost.within) || warned.has(lost.service)) continue;
    const converted = await run({ ...schedule, faults: [fault], failsLikeFetch: lost.within });
    if (!hasFailed(converted) && retryOf(lost, later, converted.monitor.requests) === undefined) continue;
    warned.add(lost.service);
    const finding = hasFailed(converted)
      ? `The test fails if ${lost.within}(...) loses its reply and throws a TypeError, as the real fetch does. It has passed only with bokisim's own timeout error.`
      : `The code makes a further request if ${lost.within}(...) throws a TypeError, as the real fetch does. It does not after bokisim's own timeout error, so the search has not checked that path.`;
    console.warn(
      `${finding} Give external("${lost.service}", ...) the option onTimeout(cause) { throw new TypeError("fetch failed", { cause }); }. If the real client has other errors, throw one of those there.`,
    );
  }
}
