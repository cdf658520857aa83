/** The timer of a progress report or a cut, if a design decides its time. */

import type { Untimed } from "../../../sim/explore/abstraction.ts";
import type { Effects } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { PendingBatch } from "../../system/design/decisions.ts";
import type { BokiMessage } from "./messages.ts";

export interface BatchTimer {
  /** The time of the periodic timer's first tick. It is independent of other nodes' timers. */
  readonly cutPhaseNanos: Nanos;
  /** The time that a design has chosen, until the timer expires. */
  due?: { readonly nanos: Nanos; readonly isTick: boolean } | undefined;
}

interface Batch {
  readonly timer: string;
  readonly intervalNanos: Nanos;
  readonly records: number;
}

/** Sets the timer unless it is already due sooner. Otherwise a steady stream of records would postpone it forever. */
export function armBatch(
  state: BatchTimer,
  { timer, intervalNanos, records }: Batch,
  delayOf: (batch: PendingBatch) => Nanos,
  out: Effects<BokiMessage>,
): void {
  const { cutPhaseNanos, due } = state;
  // The explorer already lets the timer expire at every possible moment.
  if ((out as Untimed).isUntimed === true)
    return void out.setTimerAtTick(timer, intervalNanos, cutPhaseNanos);
  const ticks = Math.max(0, Math.floor((out.now - cutPhaseNanos) / intervalNanos) + 1);
  const untilTickNanos = Math.max(1, Math.round(cutPhaseNanos + ticks * intervalNanos - out.now));
  const delayNanos = delayOf({ records, untilTickNanos, choose: (options) => out.choose(options) });
  const nanos = out.now + delayNanos;
  const isTick = delayNanos === untilTickNanos;
  // The kernel merges two ticks by itself, and also follows a clock that has jumped.
  if (due !== undefined && due.nanos <= nanos && !(isTick && due.isTick)) return;
  state.due = { nanos, isTick };
  if (isTick) out.setTimerAtTick(timer, intervalNanos, cutPhaseNanos);
  else out.setTimer(timer, delayNanos);
}

/** Notes that the timer has expired or was cancelled. Returns whether it was set for a tick. */
export function endBatch(state: BatchTimer): boolean {
  const { due } = state;
  if (due !== undefined) state.due = undefined;
  return due?.isTick ?? true;
}
