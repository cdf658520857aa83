/** The worker side of recording a run's step log. */

import { ExplanationError } from "../../scenarios/tracing/explanation.ts";
import type { StepLog } from "../../scenarios/tracing/step-log.ts";
import type { ReplicationProgress } from "../replication/spec.ts";
import { onThread } from "../runner/on-thread.ts";
import { runSteps, type StepsSpec } from "./steps.ts";

/** Returns an `ExplanationError` as its message, because errors lose their class when they cross threads. */
export default onThread<StepsSpec, StepLog | string, ReplicationProgress>((spec, report) => {
  try {
    return runSteps(spec, report);
  } catch (error) {
    if (error instanceof ExplanationError) return error.message;
    throw error;
  }
});
