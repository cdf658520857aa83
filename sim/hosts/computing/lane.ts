/**
 * A lane is a processor-sharing queue: computations of one thread pool that all progress at the same rate. They share
 * one virtual clock (`progressNanos`), so advancing a lane takes constant time.
 */

import type { Computation, ComputationTimes, TimerEntry } from "../../events/timer-entry.ts";
import type { Address } from "../../machine.ts";

/** A timer that waits for its computation. */
export type ComputingTimer = TimerEntry & { readonly computation: Computation };

/** Plain data, so that a snapshot can copy it. @internal */
export interface Lane {
  readonly address: Address;
  /** The index of the pool's station in `Process.threads`. */
  readonly thread: number;
  /** Whether the computations take turns on the pool's free threads. Otherwise each one holds a thread. */
  readonly isPreempted: boolean;
  /** A binary heap, ordered by `Computation.doneAtProgress`. */
  readonly timers: ComputingTimer[];
  /** How many of them are long. */
  long: number;
  /** The work that a computation would have done if it had been in the lane from the beginning. */
  progressNanos: number;
  /** Where such a computation would have spent its time. */
  readonly times: ComputationTimes;
  /** The condition of the process since the last change. */
  state: "running" | "throttled" | "paused";
  speed: number;
  /** The number of threads that compete for a core. */
  threads: number;
}

export const noTimes = (): ComputationTimes => ({
  cpuNanos: 0,
  threadWaitNanos: 0,
  throttledNanos: 0,
  pausedNanos: 0,
});

export function createLane(address: Address, thread: number, isPreempted: boolean): Lane {
  const times = noTimes();
  return {
    address,
    thread,
    isPreempted,
    timers: [],
    long: 0,
    progressNanos: 0,
    times,
    state: "running",
    speed: 1,
    threads: 0,
  };
}

/** The work that remains until the lane's next computation ends. */
export const remainingNanos = ({ timers, progressNanos }: Lane): number => doneAt(timers[0]!) - progressNanos;

const doneAt = ({ computation }: ComputingTimer): number => computation.doneAtProgress;

/** Adds a computation that stays until it has done `workNanos` of its work. */
export function joinLane(lane: Lane, timer: ComputingTimer, workNanos: number): void {
  const { timers } = lane;
  const { computation } = timer;
  computation.workNanos -= workNanos;
  computation.doneAtProgress = lane.progressNanos + workNanos;
  addTimes(computation.times, lane.times, -1);
  if (computation.isLong) lane.long++;
  let at = timers.length;
  for (
    let parent = (at - 1) >> 1;
    at > 0 && doneAt(timers[parent]!) > doneAt(timer);
    parent = (at - 1) >> 1
  ) {
    timers[at] = timers[parent]!;
    at = parent;
  }
  timers[at] = timer;
}

/** Removes the computation that ends first. */
export function leaveLane(lane: Lane): ComputingTimer {
  const { timers } = lane;
  const first = timers[0]!;
  addTimes(first.computation.times, lane.times, 1);
  if (first.computation.isLong) lane.long--;
  const last = timers.pop()!;
  if (timers.length === 0) return first;
  let at = 0;
  for (let child = 1; child < timers.length; child = 2 * at + 1) {
    if (child + 1 < timers.length && doneAt(timers[child + 1]!) < doneAt(timers[child]!)) child++;
    if (doneAt(timers[child]!) >= doneAt(last)) break;
    timers[at] = timers[child]!;
    at = child;
  }
  timers[at] = last;
  return first;
}

function addTimes(sum: ComputationTimes, times: ComputationTimes, sign: 1 | -1): void {
  sum.cpuNanos += sign * times.cpuNanos;
  sum.threadWaitNanos += sign * times.threadWaitNanos;
  sum.throttledNanos += sign * times.throttledNanos;
  sum.pausedNanos += sign * times.pausedNanos;
}
