/** The deadlines that the liveness checks (I1, I2 and I12) share (docs/models/nightcore.md, "Liveness"). */

import { type Nanos, SECOND } from "../../../sim/units.ts";
import type { Activity } from "./node-calls.ts";

/** While load continues, the messages of a call that is no longer active get this long to arrive. */
const LOADED_NANOS: Nanos = 10 * SECOND;
/** A system without events for this long is quiet, and its messages get only this long to arrive. */
export const QUIET_NANOS: Nanos = 2 * SECOND;

/** The situation at the end of a run. */
export interface RunEnd {
  readonly nowNanos: Nanos;
  readonly healedFromNanos: Nanos;
  /** How long the oldest input that waits for a thread has waited. */
  readonly backlogNanos: Nanos;
  readonly activity: Activity;
}

export const isQuiet = ({ nowNanos, healedFromNanos }: RunEnd, lastEventNanos: Nanos): boolean =>
  nowNanos - Math.max(lastEventNanos, healedFromNanos) > QUIET_NANOS;

/** Whether something that has had no reason to wait since `dueNanos` must have happened by the end of the run. */
export function isOverdue(end: RunEnd, dueNanos: Nanos, lastEventNanos: Nanos): boolean {
  // Between two observations, a message can wait for the sender's thread and then for the receiver's.
  const marginNanos = (isQuiet(end, lastEventNanos) ? QUIET_NANOS : LOADED_NANOS) + 2 * end.backlogNanos;
  return end.nowNanos - Math.max(dueNanos, end.healedFromNanos) > marginNanos;
}
