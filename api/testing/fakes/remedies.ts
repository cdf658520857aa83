/**
 * Lets a function wait for a fake's stored promises and events. Both remedies add requests or change what the fake holds, so a
 * test gets one only after a run in which a function could not continue without it.
 */

import type { TestDeployment } from "../deployment.ts";

/** The entries of `learnt`. */
export const PROMISES = "functions await stored promises";
export const LISTENERS = "functions await events";
type Remedy = typeof PROMISES | typeof LISTENERS;

export class Remedies {
  /** Whether a function was stuck, or a fake has resumed it on the wrong event loop. */
  areNeeded = false;
  /** Whether a relay has passed an event to a function. */
  hasEvents = false;
  /** The promises that relays have returned. Their listeners run as functions, and so get faults. */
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
export async function withRemedies<Run extends { readonly remedies: Remedies }>(
  attempt: () => Promise<Run>,
  learnt: TestDeployment["learnt"],
): Promise<Run> {
  const run = await attempt();
  const { untried } = run.remedies;
  if (untried === undefined) return run;
  learnt.set(untried, []);
  const repeated = await withRemedies(attempt, learnt);
  if (untried !== LISTENERS || repeated.remedies.hasEvents) return repeated;
  // Polling for events that never come would only hide why the function is stuck.
  learnt.delete(untried);
  return attempt();
}
