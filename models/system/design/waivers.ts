/** Finds the invariants that a design waives in a system, and says so in reports. */

import { type Designed, type DesignTarget, designOf, NO_DESIGN, unusedDecisions } from "./designs.ts";
import { decisionsIn } from "./guard.ts";

/**
 * Returns the names as the system spells them. A runtime with a shared log calls the log's A3 "log A3". A name such
 * as "D1.every" is a part of an invariant.
 */
export function waivedIn(subject: Designed, invariants: object = {}): string[] {
  const isKnown = (name: string): boolean => Object.hasOwn(invariants, name.split(".")[0]!);
  return (designOf(subject).waives ?? []).flatMap((name) => [name, `log ${name}`].find(isKnown) ?? []);
}

/** Returns a sentence for each of: waived invariants, decisions that the system lacks, and a design that is empty. */
export function designCaveats(subject: Designed, target: DesignTarget): string[] {
  const waived = waivedIn(subject, target.invariants);
  const unused = unusedDecisions(designOf(subject), target);
  const design = `The design "${subject.design}"`;
  const loaded = designOf(subject);
  if (loaded.name !== NO_DESIGN && decisionsIn(loaded).length === 0 && !loaded.waives?.length)
    return [`${design} has neither a decision nor a waiver, so it runs the built-in rules.`];
  return [
    ...(waived.length === 0
      ? []
      : [`${design} waives these invariants, so they are never checked: ${waived.join(", ")}.`]),
    ...(unused.length === 0
      ? []
      : [`${design} has decisions that ${target.name} does not use: ${unused.join(", ")}.`]),
  ];
}
