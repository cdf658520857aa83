/** Finds the decisions of a design that a run never calls, and therefore does not test. */

import { type Warning, warning } from "../run/warning.ts";
import { type Designed, type DesignTarget, designOf } from "./designs.ts";
import { callsOf, decisionsIn } from "./guard.ts";

/** Returns a function that lists the decisions that have been called since now. */
export function watchDecisions(subject: Designed): () => string[] {
  const design = designOf(subject);
  const names = decisionsIn(design);
  const before = names.map((name) => callsOf(design[name]!));
  return () => names.filter((name, i) => callsOf(design[name]!) > before[i]!);
}

export const uncalledDecisionWarnings = (
  subject: Designed,
  { decisions = [] }: DesignTarget,
  called: readonly string[],
): Warning[] =>
  decisionsIn(designOf(subject))
    .filter((name) => decisions.includes(name) && !called.includes(name))
    .map((name) =>
      warning(
        "uncalledDecision",
        name,
        `The decision ${name} of the design "${subject.design}" was never called, so this result does not test it.`,
      ),
    );
