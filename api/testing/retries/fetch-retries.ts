/**
 * The real `fetch` reports a lost reply as a `TypeError`, and code often retries only that class of error. Without the option
 * `onTimeout`, a fake's timeout has another class, so a search would pass without ever running that retry.
 */

import { type IssuedRequest, isSamePoint } from "../../../models/system/operations/faults.ts";
import { placesOfUser } from "../../../models/system/user-code/source-line.ts";
import type { Run } from "../run.ts";
import type { Schedule } from "../schedule.ts";
import { hasFailed } from "../shrink.ts";
import { fetchRemedy } from "./error-handling.ts";

/** A run whose last fault has lost the reply to a fake `fetch`. */
interface LostReply {
  readonly schedule: Schedule;
  readonly lost: IssuedRequest;
  readonly later: readonly IssuedRequest[];
}

/** Returns the user's later requests in the same execution that reach a service or have an effect. */
const requestsAfter = (lost: IssuedRequest, { monitor }: Run): IssuedRequest[] =>
  monitor.requests.filter(
    (each) =>
      each.method === lost.method &&
      each.call === lost.call &&
      each.operation > lost.operation &&
      !each.isBookkeeping &&
      (each.service !== undefined || each.hasEffect),
  );

function hasFurtherRequest({ lost, later }: LostReply, converted: Run): boolean {
  const before = Map.groupBy(later, ({ within }) => within);
  const after = Map.groupBy(requestsAfter(lost, converted), ({ within }) => within);
  return [...after].some(([within, { length }]) => length > (before.get(within)?.length ?? 0));
}

/** Identifies the code that made the request of the run's last fault. Digits are omitted, because times and counters vary between runs. */
function originOf({ monitor }: Run): string {
  const event = monitor.trace!.entries.findLast((each) => each.event.kind === "fault")?.event;
  const within = event?.kind === "fault" ? event.within : undefined;
  return [within?.name, within?.given.replaceAll(/\d+/g, ""), within && placesOfUser(within.site)].join();
}

export class FetchRetries {
  private readonly methods = new Set<string | undefined>();
  private readonly lostReplies: LostReply[] = [];
  private readonly origins = new Set<string>();

  /** Takes each run of the search. */
  note(run: Run): void {
    const { schedule, monitor, expectedErrors, outcome } = run;
    for (const [method, kind] of expectedErrors.kinds) if (kind === "fetch") this.methods.add(method);
    const last = monitor.injected[schedule.faults.length - 1]?.fault;
    if (last?.kind !== "timeout" || last.when !== "after" || schedule.hasDelays || "error" in outcome) return;
    const lost = monitor.requests.find((each) => isSamePoint(each, last));
    if (lost === undefined || !this.methods.has(lost.within)) return;
    // A later fault matters only if it hits code that no single fault has reached, such as a fallback.
    const origin = originOf(run);
    if (schedule.faults.length > 1 && this.origins.has(origin)) return;
    this.origins.add(origin);
    this.lostReplies.push({ schedule, lost, later: requestsAfter(lost, run) });
  }

  /** Repeats the lost replies with the real error. Warns if the test then fails, or if the code then makes a further request. Returns the services with a warning. */
  async warn(run: (schedule: Schedule) => Promise<Run>): Promise<Set<string>> {
    const warned = new Set<string>();
    for (const each of this.lostReplies) {
      const { within: method, service } = each.lost;
      if (warned.has(service!)) continue;
      const converted = await run({ ...each.schedule, failsLikeFetch: method! });
      if (!hasFailed(converted) && !hasFurtherRequest(each, converted)) continue;
      warned.add(service!);
      const finding = hasFailed(converted)
        ? `The test fails if ${method}(...) loses its reply and throws a TypeError, as the real fetch does. It has passed only with bokisim's own timeout error.`
        : `The code makes a further request if ${method}(...) throws a TypeError, as the real fetch does. It does not after bokisim's own timeout error, so the search has not checked that path.`;
      console.warn(`${finding} ${fetchRemedy(service!)}`);
    }
    return warned;
  }
}
