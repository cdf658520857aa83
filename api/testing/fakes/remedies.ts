/**
 * Lets a function wait for a fake's stored promises and events. Both remedies add requests or change what the fake holds, so a
 * test gets one only after a run in which a function could not continue without it.
 */

import type { Scope } from "../../../models/async/scope.ts";
import type { Outcome } from "../../../models/system/operations/trace.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import type { TestDeployment } from "../deployment.ts";

/** The entries of `learnt`. */
export const PROMISES = "functions await stored promises";
export const LISTENERS = "functions await events";
/** A further entry: the test passes when its functions return late, and fails with a remedy. */
export const KEEPS_DELAYS = "functions keep their delays";
type Remedy = typeof PROMISES | typeof LISTENERS;

/** A function with an open operation notices its own end within this time, which is too short to count as a delay. */
const PROMPT_NANOS: Nanos = 10 * MILLISECOND;

/** Whether a function has ended on the fakes' loop but has replied only much later, for example at its deadline for an event. */
export const wasDelayed = ({ handovers }: Scope, fakes: Scope, nowNanos: Nanos): boolean =>
  handovers.some(
    ({ from, atNanos, noticedNanos = nowNanos }) => from === fakes && noticedNanos - atNanos > PROMPT_NANOS,
  );

export class Remedies {
  /** Whether a function was stuck, or a fake has resumed it on the wrong event loop. */
  areNeeded = false;
  /** Whether a relay has passed an event to a function. */
  hasEvents = false;
  /** The promises that relays have returned. Their listeners run inside a function and get faults, so they need no warning. */
  readonly deliveries: WeakSet<object> = new WeakSet();
  private readonly learnt: TestDeployment["learnt"];
  private readonly applicable = new Set<Remedy>();

  constructor(learnt: Remedies["learnt"]) {
    this.learnt = learnt;
  }

  /** Whether the run has a remedy. Call it only where that matters. */
  uses(remedy: Remedy): boolean {
    this.applicable.add(remedy);
    return this.learnt.has(remedy);
  }

  get untried(): Remedy | undefined {
    const order: readonly Remedy[] = this.areNeeded ? [PROMISES, LISTENERS] : [];
    return order.find((each) => this.applicable.has(each) && !this.learnt.has(each));
  }
}

/** Repeats a run with each remedy that may help it. */
export async function withRemedies<Run extends { readonly remedies: Remedies; readonly outcome: Outcome }>(
  attempt: () => Promise<Run>,
  learnt: TestDeployment["learnt"],
  hasFaults: boolean,
): Promise<Run> {
  const run = await attempt();
  const { untried } = run.remedies;
  if (untried === undefined) return run;
  learnt.set(untried, []);
  const repeated = await withRemedies(attempt, learnt, hasFaults);
  // For example, the test compares a stored listener, and now finds its relay.
  const breaksTest = !hasFaults && "value" in run.outcome && "error" in repeated.outcome;
  // Polling for events that never come would only hide why the function is stuck.
  const isUseless = untried === LISTENERS && !repeated.remedies.hasEvents;
  if (!breaksTest && !isUseless) return repeated;
  if (breaksTest) learnt.set(KEEPS_DELAYS, []);
  learnt.delete(untried);
  return attempt();
}
