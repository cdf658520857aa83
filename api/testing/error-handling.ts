/**
 * Code often handles only its real client's form of a timeout, such as the `TypeError` of `fetch`. Without the option `onTimeout`, a
 * fake's timeout has another form, so a search would pass without ever running that code.
 */

import { type IssuedRequest, isSamePoint, isUsersEffect } from "../../models/system/operations/faults.ts";
import { placesOfUser } from "../../models/system/user-code/source-line.ts";
import { AXIOS, type ErrorClass, type ErrorForm, FETCH, instanceOf } from "./fakes/timeouts/error-forms.ts";
import type { ClassTest } from "./fakes/timeouts/expected-errors.ts";
import { isCatchable } from "./fault-space.ts";
import type { Run } from "./run.ts";
import type { Schedule } from "./schedule.ts";
import { hasFailed } from "./shrink.ts";

/** A run whose last fault was a timeout of a fake's method. */
interface TimedOut {
  readonly schedule: Schedule;
  readonly method: string;
  readonly service: string;
  readonly hasLostReply: boolean;
  /** See `countsAfterFault`. */
  readonly counts: ReadonlyMap<string, number>;
}

/** Counts the requests of each of the user's operations that follow the run's last fault and reach a service or have an effect. */
function countsAfterFault({ monitor: { requests, injected } }: Run): Map<string, number> {
  const matters = (each: IssuedRequest): boolean =>
    each.within !== undefined && (each.service !== undefined || isUsersEffect(each));
  const later = requests.slice(injected.at(-1)?.requestsBefore ?? Infinity).filter(matters);
  return new Map([...Map.groupBy(later, ({ within }) => within!)].map(([name, all]) => [name, all.length]));
}

/** Identifies the code that made the request of the run's last fault. Digits are omitted, because times and counters vary between runs. */
function originOf({ monitor }: Run): string {
  const event = monitor.trace!.entries.findLast((each) => each.event.kind === "fault")?.event;
  const within = event?.kind === "fault" ? event.within : undefined;
  return [within?.name, within?.given.replaceAll(/\d+/g, ""), within && placesOfUser(within.site)].join();
}

const unchecked = (method: string, { behaviour }: ErrorForm): string =>
  `The search has not checked what happens if ${method}(...) times out and ${behaviour}.`;

/** Describes how the run with the real client's form has differed from the one with bokisim's own error. */
function findingOf(
  { method, hasLostReply, counts }: TimedOut,
  form: ErrorForm,
  converted: Run,
): string | undefined {
  if (hasFailed(converted))
    return form.lacksMembers && (converted.outcome as { readonly error?: Error }).error?.name === "TypeError"
      ? unchecked(method, form)
      : `The test fails if ${method}(...) loses its ${hasLostReply ? "reply" : "request"} and ${form.behaviour}. It has passed only with bokisim's own timeout error.`;
  return [...countsAfterFault(converted)].some(([name, count]) => count > (counts.get(name) ?? 0))
    ? `The code makes a further request if ${method}(...) ${form.behaviour}. It does not after bokisim's own timeout error, so the search has not checked that path.`
    : undefined;
}

export class ErrorHandling {
  private readonly formsOfResults = new Map<string, readonly ErrorForm[]>();
  private readonly missedTests = new Map<string, ClassTest>();
  private readonly passedTests = new Set<string>();
  private readonly readLikeAxios = new Set<string>();
  private readonly timeouts: TimedOut[] = [];
  private readonly origins = new Set<string>();

  /** Takes each run of the search that has passed. */
  note(run: Run): void {
    const { forms, missedTests, passedTests, readLikeAxios } = run.expectedErrors;
    for (const [method, each] of forms) this.formsOfResults.set(method, each);
    for (const each of missedTests) this.missedTests.set(`${each.method} ${each.place}`, each);
    for (const place of passedTests) this.passedTests.add(place);
    for (const method of readLikeAxios) this.readLikeAxios.add(method);
    const { schedule, monitor } = run;
    const last = monitor.injected[schedule.faults.length - 1]?.fault;
    if (last?.kind !== "timeout" || schedule.hasDelays || schedule.faults.length > 2) return;
    const lost = monitor.requests.find((each) => isSamePoint(each, last) && isCatchable(each));
    if (lost?.service === undefined || this.formsOf(lost.within!).length === 0) return;
    // The second fault of a pair matters only if it hits code that no single fault has reached, such as a fallback.
    const origin = `${last.when} ${originOf(run)}`;
    if (schedule.faults.length > 1 && this.origins.has(origin)) return;
    this.origins.add(origin);
    this.timeouts.push({
      schedule,
      method: lost.within!,
      service: lost.service,
      hasLostReply: last.when === "after",
      counts: countsAfterFault(run),
    });
  }

  /** Repeats the timeouts in the real clients' forms. Warns if the test then fails, or if the code then makes a further request. */
  async warnAfterRepeating(run: (schedule: Schedule) => Promise<Run>): Promise<void> {
    const warned = new Set<string>();
    for (const timedOut of this.timeouts) {
      const { schedule, method, service, hasLostReply } = timedOut;
      for (const form of this.formsOf(method)) {
        if (warned.has(service) || !(hasLostReply || form.isReturned)) continue;
        const finding = findingOf(timedOut, form, await run({ ...schedule, realTimeout: { method, form } }));
        if (finding === undefined) continue;
        warned.add(service);
        console.warn(`${finding} ${form.remedy(service)}`);
      }
    }
  }

  /** Warns if the code has looked for another form of a timeout, or if the real client probably never rejects. */
  warnWithoutRepeating(): void {
    const warned = new Set<string>();
    for (const { method, service } of this.timeouts) {
      const form = this.expectedFormOf(method);
      if (form === undefined || warned.has(service)) continue;
      warned.add(service);
      console.warn(
        `${unchecked(method, form)} ${form.remedy(service)} With faults: "all", this warning appears only if that error makes a difference.`,
      );
    }
  }

  /** The classes for which the code tests a timeout of this method, at a place that no error of the search has passed. */
  private classesOf(method: string): ErrorClass[] {
    const tests = [...this.missedTests.values()].filter(
      (each) => each.method === method && !this.passedTests.has(each.place),
    );
    return [...new Map(tests.map(({ type }) => [type.name, type])).values()];
  }

  /** Code tests for `TypeError` to tell its own bugs from failures, unless the client is `fetch`. */
  private formsOfClasses(method: string): ErrorForm[] {
    const known = this.formsOfResults.get(method);
    return this.classesOf(method).flatMap((type) => {
      if (type.name === "TypeError") return known?.includes(FETCH) ? [FETCH] : [];
      return known === AXIOS ? known.map((base) => instanceOf(type, base)) : [instanceOf(type)];
    });
  }

  private formsOf(method: string): ErrorForm[] {
    return [...new Set([...(this.formsOfResults.get(method) ?? []), ...this.formsOfClasses(method)])];
  }

  private expectedFormOf(method: string): ErrorForm | undefined {
    const [known] = this.formsOfResults.get(method) ?? [];
    return known?.isReturned || this.readLikeAxios.has(method) ? known : this.formsOfClasses(method)[0];
  }
}
