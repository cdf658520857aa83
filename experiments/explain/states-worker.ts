/** Looks into a run on a thread. */

import { ExplanationError } from "../../scenarios/tracing/explanation.ts";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";
import type { ReplicationProgress } from "../run/replication.ts";
import { onThread } from "../runner/on-thread.ts";
import { type States, type StatesSpec, statesOf } from "./states.ts";

/** A string says why there is nothing to see: errors lose their class on the way between threads. */
export default onThread<StatesSpec, States | string, ReplicationProgress>((spec, report) => {
  try {
    return statesOf(spec, BOKISIM_VERSION, report);
  } catch (error) {
    if (error instanceof ExplanationError) return error.message;
    throw error;
  }
});
