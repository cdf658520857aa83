/**
 * Lets a function await an event that a fake passes to the function's own object, such as a handler or an emitter. Such an object looks
 * like an SDK's command or an ORM's entity, which must be copied. So a failing test tries relays for one class at a time.
 */

import type { Scope } from "../../../../models/async/scope.ts";
import { handles } from "../../../../models/system/operations/show-value.ts";
import type { Outcome } from "../../../../models/system/operations/trace.ts";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import type { TestDeployment } from "../../deployment.ts";
import {
  childrenOf,
  fieldsOf,
  isBuiltIn,
  isCollection,
  isFunction,
  isObject,
  isRecord,
  mayHideListeners,
  OPTIONS_DEPTH,
} from "../shapes.ts";

type Learnt = TestDeployment["learnt"];

/** An entry of `learnt`. It names a class that functions give to a service, or a fake's list to which they add objects. */
export type ObjectRemedy = `${string} has relays for its methods`;

export const hasObjectRemedies = (learnt: Learnt): boolean =>
  [...learnt.keys()].some((key) => key.endsWith(" has relays for its methods"));

/** Each trial is a further run. The latest candidates come first, because a function waits soon after it has subscribed. */
const TRIALS_MAX = 16;

/** A fake's call of a method that has run in its function. */
export interface Delivery {
  readonly remedy: ObjectRemedy;
  readonly scope: Scope;
  /** Whether an open operation of the same function has made the call. */
  readonly isInOwnCall: boolean;
  /** Whether the method has at once settled a promise that existed before. */
  hasSettled: boolean;
}

/** Whether a value may have a function's code. Typed options that hold only data and stand-ins have none. */
function mayHoldCode(value: unknown, seen: Set<object>, depth: number = OPTIONS_DEPTH): boolean {
  if (!isObject(value) || handles.has(value) || seen.has(value)) return false;
  seen.add(value);
  if (depth === 0 || isFunction(value) || isProxy(value)) return true;
  if (mayHideListeners(value) && !isRecord(value)) return true;
  const members = isCollection(value) ? childrenOf(value) : isBuiltIn(value) ? [] : fieldsOf(value);
  return members.some((each) => mayHoldCode(each, seen, depth - 1));
}

export class ObjectRemedies {
  readonly deliveries: Delivery[] = [];
  /** Whether a function has given a fake an object with relays. */
  areInUse = false;
  private hasReadLists = false;
  /** The objects without relays that functions have given to fakes. */
  private readonly given = new Set<object>();
  private readonly candidates = new Set<ObjectRemedy>();
  private readonly learnt: Learnt;

  constructor(learnt: Learnt) {
    this.learnt = learnt;
  }

  /** Returns the remedy for a class or a list if the run has it, and otherwise proposes it. For a class, `given` is its object. */
  remedyFor(subject: string, given?: object): ObjectRemedy | undefined {
    const remedy: ObjectRemedy = `${subject} has relays for its methods`;
    if (this.learnt.has(remedy)) return remedy;
    if (given === undefined) this.hasReadLists = true;
    else this.given.add(given);
    this.candidates.delete(remedy);
    this.candidates.add(remedy);
    return undefined;
  }

  /** Whether a function has given a fake an object with code, or has read a list to which it may have added one. */
  get mayBeInFakes(): boolean {
    const seen = new Set<object>();
    return this.areInUse || this.hasReadLists || [...this.given].some((each) => mayHoldCode(each, seen));
  }

  get untried(): ObjectRemedy[] {
    return [...this.candidates].slice(-TRIALS_MAX).reverse();
  }
}

interface Run {
  readonly remedies: {
    readonly objects: ObjectRemedies;
    readonly isStuck: boolean;
    readonly areNeeded: boolean;
  };
  readonly outcome: Outcome;
  readonly inconclusive: string | undefined;
}

/**
 * Whether a remedy has passed on an event that a function awaited. A fake also calls hooks and loggers, and relays for those would
 * only hide why a function is stuck.
 */
function helps(remedy: ObjectRemedy, before: Run, after: Run): boolean {
  if ("value" in before.outcome && "error" in after.outcome) return false;
  const hasCured = !before.remedies.isStuck && !after.remedies.areNeeded;
  return after.remedies.objects.deliveries.some(
    (each) =>
      each.remedy === remedy && (hasCured || !each.isInOwnCall) && (each.hasSettled || each.scope.isOver),
  );
}

/**
 * Repeats a failing run with the relays that let its functions get their events. In a run with faults or delays, only a stuck
 * function is a reason, because the failure is otherwise probably the bug that the search is looking for.
 */
export async function withObjectRemedies<Each extends Run>(
  attempt: () => Promise<Each>,
  learnt: Learnt,
  isDisturbed: boolean,
): Promise<Each> {
  async function improved(run: Each): Promise<Each> {
    const { objects, isStuck, areNeeded } = run.remedies;
    const untried = isStuck || (areNeeded && !isDisturbed) ? objects.untried : [];
    for (const remedy of untried) {
      const known = new Set(learnt.keys());
      learnt.set(remedy, []);
      const trial = await attempt();
      if (helps(remedy, run, trial)) return improved(trial);
      for (const entry of learnt.keys()) if (!known.has(entry)) learnt.delete(entry);
    }
    if (untried.length === 0) return run;
    // The stand-ins must show the fakes of the reported run.
    const repeated = await attempt();
    return "error" in repeated.outcome === "error" in run.outcome ? repeated : run;
  }
  const run = await attempt();
  return "error" in run.outcome && run.inconclusive === undefined ? improved(run) : run;
}
