/**
 * Decides whether the functions of one run see the changes that libraries make to their arguments. A library such as tRPC passes
 * an argument on to hand-written code, whose changes look the same but must stay in the fake. Changes therefore come back only
 * after a run has failed without them.
 */

import { isDeepStrictEqual } from "node:util";
import type { ExternalTarget } from "../../../models/functions/test-requests.ts";
import type { TestDeployment } from "../deployment.ts";
import type { FilledArguments } from "./filled-arguments.ts";
import { MissingIds } from "./missing-ids.ts";
import { partsIn } from "./shapes.ts";

/** The entry of `learnt` with which functions see the changes. */
const FILLS = "libraries fill their arguments";

const changedBy = (method: string): string => `${method}(...) has changed a copy of its argument`;

/** A change that a function has not seen. */
interface Unseen extends Pick<ExternalTarget, "name" | "service"> {
  readonly original: object;
  readonly effects: unknown[];
}

export class Fills {
  /** The latest unseen change of each object. */
  private readonly stale = new Map<unknown, Unseen>();
  /** For each call, the changes that its arguments lacked when it was sent. */
  private readonly lacked = new WeakMap<FilledArguments, Unseen[]>();
  private readonly reuses = new Set<string>();
  private readonly missingIds = new MissingIds();
  private readonly learnt: TestDeployment["learnt"];

  constructor(learnt: Fills["learnt"]) {
    this.learnt = learnt;
  }

  noteArguments(
    call: FilledArguments,
    given: readonly unknown[],
    objects: readonly unknown[],
    { name, service }: ExternalTarget,
  ): void {
    if (this.stale.size === 0) return;
    this.missingIds.noteCall(name, given, objects);
    // An ORM that gets one object twice would update the first row instead of inserting another.
    const unseen = objects.flatMap((each) => this.stale.get(each) ?? []);
    this.lacked.set(
      call,
      unseen.filter((each) => each.service === service),
    );
  }

  /** Runs when the reply of a call arrives. */
  deliver(call: FilledArguments, { name, service }: ExternalTarget): void {
    // A library that makes the same change again, such as a default for an option, has not missed it.
    for (const earlier of this.lacked.get(call) ?? [])
      if (!isDeepStrictEqual(earlier.effects, call.effectsOn(earlier.original)))
        this.reuses.add(
          `${changedBy(earlier.name)}, and ${name}(...) has then got that argument without the change. If the change matters, check it in the body.`,
        );
    if (this.learnt.has(FILLS)) {
      call.apply();
      return;
    }
    this.missingIds.noteUnseen(name, call.fillings);
    for (const original of call.changed)
      this.stale.set(original, { name, service, original, effects: call.effectsOn(original) });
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
    return [...new Set([...this.reuses, ...this.missingIds.warnings, ...unseen])];
  }
}
