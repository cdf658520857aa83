/**
 * Decides whether the functions of one run see the changes that libraries make to their arguments. A library such as tRPC passes
 * an argument on to hand-written code, whose changes look the same but must stay in the fake. Changes therefore come back only
 * after a run has failed without them.
 */

import type { ExternalTarget } from "../../../models/functions/test-requests.ts";
import type { TestDeployment } from "../deployment.ts";
import type { FilledArguments } from "./filled-arguments.ts";
import { isObject, partsIn } from "./shapes.ts";

/** The entry of `learnt` with which functions see the changes. */
const FILLS = "libraries fill their arguments";

const changedBy = (method: string): string => `${method}(...) has changed a copy of its argument`;

export class Fills {
  /** The objects whose changes their functions have not seen, each with the method that made them. */
  private readonly stale = new Map<object, ExternalTarget>();
  private readonly reuses = new Set<string>();
  private readonly learnt: TestDeployment["learnt"];

  constructor(learnt: Fills["learnt"]) {
    this.learnt = learnt;
  }

  /** Runs when the reply of a method that has changed its arguments arrives. */
  deliver(filled: FilledArguments, method: ExternalTarget): void {
    if (this.learnt.has(FILLS)) filled.apply();
    else for (const original of filled.changed) this.stale.set(original, method);
  }

  /** Notices a function that uses one object twice. An ORM would then update the first row instead of inserting another. */
  noteArguments(objects: Iterable<unknown>, { name, service }: ExternalTarget): void {
    if (this.stale.size === 0) return;
    for (const each of objects) {
      const earlier = isObject(each) ? this.stale.get(each) : undefined;
      if (earlier?.service === service)
        this.reuses.add(
          `${changedBy(earlier.name)}, and ${name}(...) has then got that argument without the change. If the change matters, check it in the body.`,
        );
    }
  }

  /** Repeats a failed run with the changes that it lacked. */
  noteFailure(): void {
    if (this.stale.size > 0) this.learnt.set(FILLS, []);
  }

  /** `result` is the value that `runOnce` returns. An assertion on it comes too late to repeat the run. */
  warningsFor(result: unknown): string[] {
    // A value with methods is only a matcher.
    const mayLackChange = this.stale.size > 0 && result !== undefined && partsIn(result).length === 0;
    const unseen = (mayLackChange ? [...this.stale.values()] : []).map(
      ({ name }) =>
        `${changedBy(name)}, and the function has not seen that change. If it needs the change, check its result in the body.`,
    );
    return [...new Set([...this.reuses, ...unseen])];
  }
}
