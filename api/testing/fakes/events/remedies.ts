/**
 * Lets a function wait for a fake's stored promises, events and streams. Each remedy adds requests or changes what the fake holds, so a
 * test gets one only after a run in which a function could not continue without it.
 */

import type { Outcome } from "../../../../models/system/operations/trace.ts";
import type { TestDeployment } from "../../deployment.ts";
import { CallbackResults } from "./callback-results.ts";
import { ObjectRemedies } from "./object-remedies.ts";

/** The entries of `learnt`. */
export const PROMISES = "functions await stored promises";
export const LISTENERS = "functions await events";
export const STREAMS = "functions await streams";
/** Lets `LISTENERS` apply to the callbacks of constructors. */
export const CONSTRUCTORS = "functions await the callbacks of constructors";
/** Lets `LISTENERS` apply to a fake's list to which a function adds listeners directly, or to the maps and sets that a fake gets. */
export const listRemedy = (name: string): ListRemedy => `${name} lists listeners`;
type ListRemedy = `${string} lists listeners`;
/** Stops further trials for late or lost events: the test passes without a remedy, and one has failed it or had no effect. */
export const KEEPS_DELAYS = "functions keep their delays";
/** A listener that gets its events in its function, even if that function's own call invokes it. */
export type WakingListener = `${string} wakes its function`;
type Remedy =
  typeof PROMISES | typeof STREAMS | typeof LISTENERS | typeof CONSTRUCTORS | ListRemedy | WakingListener;

/** A test gets these only if no other remedy helps, so that released replays keep their operations. */
const isLastResort = (remedy: Remedy): boolean =>
  remedy === CONSTRUCTORS || remedy.endsWith(" lists listeners");

export class Remedies {
  /** Whether a function was stuck, or may have continued on the wrong event loop. */
  areNeeded = false;
  isStuck = false;
  /** Whether a relay has passed an event to a function. */
  hasEvents = false;
  /** The promises that relays have returned. Their listeners run inside a function and get faults, so they need no warning. */
  readonly deliveries: WeakSet<object> = new WeakSet();
  readonly objects: ObjectRemedies;
  readonly results: CallbackResults;
  private readonly learnt: TestDeployment["learnt"];
  private readonly applicable = new Set<Remedy>();

  constructor(learnt: Remedies["learnt"]) {
    this.learnt = learnt;
    this.objects = new ObjectRemedies(learnt);
    this.results = new CallbackResults(learnt);
  }

  /** Whether the run has a remedy. Call it only where that matters. */
  uses(remedy: Remedy): boolean {
    this.applicable.add(remedy);
    return this.learnt.has(remedy);
  }

  /** Whether the run has a remedy. Unlike `uses`, this does not propose the remedy for a repetition. */
  has(remedy: Remedy): boolean {
    return this.learnt.has(remedy);
  }

  /** Whether a function may wait for an event, a stream or a stored promise. */
  get mayApply(): boolean {
    return this.applicable.size > 0 || this.objects.areInUse;
  }

  get untried(): Remedy | undefined {
    if (!this.areNeeded) return undefined;
    const rest = [...this.applicable].sort((a, b) => Number(isLastResort(a)) - Number(isLastResort(b)));
    const order: readonly Remedy[] = [PROMISES, LISTENERS, STREAMS, ...rest];
    return order.find((each) => this.applicable.has(each) && !this.learnt.has(each));
  }
}

function helps(remedy: Remedy, before: Remedies, after: Remedies): boolean {
  // Waiting for events that never come would only hide why the function is stuck.
  if (remedy === LISTENERS) return after.hasEvents;
  if (isLastResort(remedy)) return after.hasEvents && (before.isStuck || !after.areNeeded);
  return remedy !== STREAMS || !after.areNeeded;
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
  const hasPassed = !hasFaults && "value" in run.outcome;
  const breaksTest = hasPassed && "error" in repeated.outcome;
  if (!breaksTest && helps(untried, run.remedies, repeated.remedies)) return repeated;
  if (hasPassed) learnt.set(KEEPS_DELAYS, []);
  learnt.delete(untried);
  return attempt();
}
