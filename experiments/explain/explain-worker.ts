/** Explains on a thread. */

import { type Explanation, ExplanationError } from "../../scenarios/tracing/explanation.ts";
import type { ReplicationProgress } from "../run/replication.ts";
import { onThread } from "../runner/on-thread.ts";
import { type ExplainSpec, explain } from "./explain.ts";

/** A string says why it cannot be explained: errors lose their class on the way between threads. */
export default onThread<ExplainSpec, Explanation | string, ReplicationProgress>((spec, report) => {
  try {
    return explain(spec, report);
  } catch (error) {
    if (error instanceof ExplanationError) return error.message;
    throw error;
  }
});
