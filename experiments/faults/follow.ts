/** Continues a run beyond its end, to learn what becomes of the operations that were pending then. */

import type { Running } from "../../models/system/run/running.ts";
import type { FaultLog } from "../../sim/faults/injector.ts";
import type { OperationId } from "../../sim/machine.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../sim/units.ts";
import type { Pending } from "./pending-operations.ts";

/** A run that has reached the end of its measurement. */
export interface EndedRun {
  readonly running: Running;
  readonly faultLog: FaultLog;
  /** Returns the pending operations whose caller a fault has killed. */
  readonly killed: () => ReadonlySet<OperationId>;
}

/**
 * Loops and heartbeats can make the wait expensive. After `nanosMin`, it may take only as many events as the run
 * itself, or `events` if that is more.
 */
export interface FollowEffort {
  readonly nanosMin: Nanos;
  readonly events: number;
}

/** An operation that still waits this long after the end has no timeout of any usual length. */
const FOLLOW_NANOS_MAX: Nanos = 120 * SECOND;
/**
 * The load continues at first, because some protocols notice a lost message only when a later one arrives. It
 * then stops, because a blocked system would build up an ever longer backlog.
 */
const LOAD_NANOS: Nanos = 500 * MILLISECOND;
const STEP_NANOS_MAX: Nanos = 5 * SECOND;

/** Continues a run until these operations have ended, within limits. Returns those that still wait. */
export function follow({ running, killed }: EndedRun, pending: Pending, effort: FollowEffort): Pending {
  const { simulation, loopingSince } = running;
  const fromNanos = simulation.nowNanos;
  const eventsMax = simulation.events + Math.max(effort.events, simulation.events);
  simulation.periods.endSeries();
  let waiting = pending;
  for (let stepNanos = MILLISECOND; waiting.length > 0; stepNanos = Math.min(STEP_NANOS_MAX, 2 * stepNanos)) {
    const followedNanos = simulation.nowNanos - fromNanos;
    if (followedNanos >= (simulation.events < eventsMax ? FOLLOW_NANOS_MAX : effort.nanosMin)) break;
    if (followedNanos >= LOAD_NANOS) running.stopLoad?.();
    try {
      simulation.run(Math.min(fromNanos + FOLLOW_NANOS_MAX, simulation.nowNanos + stepNanos));
    } catch {
      // User code that throws after the end of the run must not fail a run that has already succeeded.
      return [];
    }
    const open = new Set(simulation.recorder.pending().map(({ operation }) => operation));
    // A call that loops by design has no end, but it is not waiting if it has begun another round.
    const excused = new Set([...killed(), ...(loopingSince?.(fromNanos) ?? [])]);
    waiting = waiting.filter(({ operation }) => open.has(operation) && !excused.has(operation));
  }
  return waiting;
}
