/** What pieces of an operation's time are called in a system that is described in one value. */

import { createPhases, type Phases } from "../../../models/system/phases.ts";
import type { Tagged } from "../../../sim/machine.ts";
import type { AnySystem } from "./known.ts";

/** A question and its answer have the client's number of it in common. */
const keyOf = (message: Tagged): number | undefined =>
  (message as Tagged & { readonly request?: number }).request;

export const phasesOf = ({ phases = {} }: AnySystem): Phases => createPhases(phases, keyOf);
