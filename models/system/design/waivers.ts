/** Finds the invariants that a design waives in a system, and says so in reports. */

import { type Designed, type DesignTarget, designOf, unusedDecisions } from "./designs.ts";

/**
 * Returns the names as the system spells them. A runtime with a shared log calls the log's A3 "log A3". A name such
 * as "D1.every" is a part of an invariant.
 */
export function waivedIn(subject: Designed, invariants: object = {}): string[] {
  const isKnown = (name: string): boolean => Object.hasOwn(invariants, name.split(".")[0]!);
  return (designOf(subject).waives ?? []).flatMap((name) => [name, `log ${name}`].find(isKnown) ?? []);
}

/** Returns a sentence on the waived invariants, and one on the decisions that the system lacks, if there are any. */
export function designCaveats(subject: Designed, target: DesignTarget): string[] {
  const waived = waivedIn(subject, target.invariants);
  const unused = unusedDecisions(designOf(subject), target);
  const design = `The design "${subject.design}"`;
  return [
    ...(waived.length === 0
      ? []
      : [`${design} waives these invariants, so they are never checked: ${waived.join(", ")}.`]),
    ...(unused.length === 0
      ? []
      : [`${design} has decisions that ${target.name} does not use: ${unused.join(", ")}.`]),
  ];
}
