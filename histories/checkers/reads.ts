/** Selects the reads that a checker can rely on. */

import type { Operation } from "../history.ts";
import type { Ignored } from "../ignored.ts";

/** Maelstrom and some Jepsen tests let the system settle and then mark their last reads with `final?`. */
export const isFinal = ({ fields }: Operation): boolean => fields?.["final?"] === true;

/**
 * Whether final reads were attempted and none of the successful `reads` is one. Such a test only expects
 * eventual consistency, so its other reads may be stale and cannot stand in for the final ones.
 */
export const lacksFinalRead = (operations: readonly Operation[], reads: readonly Operation[]): boolean =>
  operations.some((operation) => operation.name === "read" && isFinal(operation)) && !reads.some(isFinal);

export const NO_FINAL_READ = "No final read succeeded, and the other reads may be stale.";

/** Counts the successful reads that are not among `usable`, because they returned the wrong kind of value. */
export const unusableReads = (operations: readonly Operation[], usable: readonly Operation[]): Ignored => ({
  "read(s) with an unusable value":
    operations.filter(({ name, outcome }) => name === "read" && outcome === "ok").length - usable.length,
});
