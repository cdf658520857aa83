/** The worker side of `bokisim explain`. */

import { type Explanation, ExplanationError } from "../../scenarios/tracing/explanation.ts";
import type { ReplicationProgress } from "../replication/spec.ts";
import { onThread } from "../runner/on-thread.ts";
import { type ExplainSpec, explain } from "./explain.ts";

/** Returns an `ExplanationError` as its message, because errors lose their class when they cross threads. */
export default onThread<ExplainSpec, Explanation | string, ReplicationProgress>((spec, report) => {
  try {
    return explain(spec, report);
  } catch (error) {
    if (error instanceof ExplanationError) return error.message;
    throw error;
  }
});
