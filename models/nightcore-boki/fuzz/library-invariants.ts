/** The invariants of the libraries, under the names that they have in a case of the combined system. */

import { WORKFLOW_INVARIANTS } from "../../functions/workflow-mutations.ts";
import { OBJECT_INVARIANTS } from "../../libraries/objects/checks.ts";
import { QUEUE_INVARIANTS } from "../../libraries/queue/checks.ts";

const RULES = { workflow: WORKFLOW_INVARIANTS, objects: OBJECT_INVARIANTS, queue: QUEUE_INVARIANTS };
export type Library = keyof typeof RULES;

/** The libraries' invariants get a prefix, because their names overlap. */
export const ofLibrary = (library: Library, invariant: string): string => `${library} ${invariant}`;

export const LIBRARY_INVARIANTS: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(RULES).flatMap(([library, rules]) =>
    Object.entries(rules).map(([name, rule]) => [ofLibrary(library as Library, name), rule]),
  ),
);
