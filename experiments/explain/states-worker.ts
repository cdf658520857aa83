/** The worker side of state inspection. */

import { ExplanationError } from "../../scenarios/tracing/explanation.ts";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";
import type { ReplicationProgress } from "../replication/spec.ts";
import { onThread } from "../runner/on-thread.ts";
import { type States, type StatesSpec, statesOf } from "./states.ts";

/** Returns an `ExplanationError` as its message, because errors lose their class when they cross threads. */
export default onThread<StatesSpec, States | string, ReplicationProgress>((spec, report) => {
  try {
    return statesOf(spec, BOKISIM_VERSION, report);
  } catch (error) {
    if (error instanceof ExplanationError) return error.message;
    throw error;
  }
});
