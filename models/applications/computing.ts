/**
 * Long work of application code. A kernel step is atomic and keeps its core, so the code hands long work to the
 * host's scheduler as a computation, and continues in a later step (docs/models/services.md).
 */

import { MICROSECOND, type Nanos } from "../../sim/units.ts";
import type { ExecutionHost } from "./execution-host.ts";
import type { CodeEffects, Execution } from "./tasks.ts";

/** Returns the CPU time of the work that the step has reported. It is 0 without a cost model. */
export const workOf = (out: CodeEffects): Nanos => out.workNanos ?? 0;

/**
 * Work up to these lengths stays in its step, where it costs no events. Linux would rarely preempt it. The costs of
 * `work` were fitted with up to half a millisecond of it in one step.
 */
const STEP_NANOS_MAX = { cpu: 250 * MICROSECOND, work: 500 * MICROSECOND } as const;

/** Work counts as `cpu` if any part of it comes from a `cpu` step. */
export type WorkSource = keyof typeof STEP_NANOS_MAX;

/** Whether this much work is too long for a step. */
export const isLong = (nanos: Nanos, source: WorkSource, out: CodeEffects): boolean =>
  nanos > STEP_NANOS_MAX[source] && !out.runsAhead!(nanos);

/** Turns work that the step has reported into a computation, and resumes the task when that has ended. */
export function compute<Context>(
  execution: Execution,
  task: number,
  nanos: Nanos,
  host: ExecutionHost<Context>,
  context: Context,
  out: CodeEffects,
): void {
  let waitNanos = 0;
  if (host.hasOneCorePerCall(context)) {
    waitNanos = Math.max(0, (execution.computesUntilNanos ?? 0) - out.now);
    execution.computesUntilNanos = out.now + waitNanos + nanos * (out.slowdown ?? 1);
  }
  host.sleep(context, execution, task, waitNanos, out);
  out.computeBeforeTimer!(nanos);
}
