/**
 * The life cycle of computations: work that is too long to be part of a step (`Effects.computeBeforeTimer`). A
 * computation takes a thread, shares the cores with the others (core-sharing.ts), and ends with the step of its
 * timer (docs/reference/kernel.md).
 *
 * A host has at most one pending event for all of this, at the next time when a computation begins, is preempted or
 * ends, or when a quota is used up or refilled.
 */

import type { EventQueue } from "../../events/event-queue.ts";
import { COMPUTE, metaOf, PAUSED } from "../../events/events.ts";
import type { TimerEntry } from "../../events/timer-entry.ts";
import type { Host, Process } from "../../processes/process.ts";
import { meanOf } from "../../random/sampling.ts";
import { FOREVER, type Nanos } from "../../units.ts";
import { SLICE_NANOS } from "../time-slices.ts";
import { CoreSharing } from "./core-sharing.ts";
import { ROUNDING_NANOS } from "./cpu-quota.ts";
import { type ComputingTimer, createLane, joinLane, leaveLane, noTimes, remainingNanos } from "./lane.ts";

/** The operations of the executor, which owns the threads. */
export interface Threads {
  /** Queues a timer for a thread. */
  queueTimer(process: Process, thread: number, timer: TimerEntry): void;
  /** Runs the step of a timer ahead of the queued jobs, if a thread is free. */
  continueWith(process: Process, thread: number, timer: TimerEntry): void;
  /** Lets the queued jobs use a thread that has become free earlier than expected. */
  reconsider(process: Process, thread: number): void;
  /** Runs the jobs that were set aside. */
  runSuspended(process: Process): void;
}

/** A computation that a step has requested. */
export interface Requested {
  readonly timer: TimerEntry;
  readonly workNanos: Nanos;
  readonly afterNanos: Nanos;
}

/** @internal */
export class Computations {
  private readonly clock: { readonly nowNanos: Nanos };
  private readonly queue: EventQueue;
  private readonly processes: readonly Process[];
  private readonly incarnations: readonly number[];
  private readonly threads: Threads;

  constructor(
    clock: { readonly nowNanos: Nanos },
    queue: EventQueue,
    processes: readonly Process[],
    incarnations: readonly number[],
    threads: Threads,
  ) {
    this.clock = clock;
    this.queue = queue;
    this.processes = processes;
    this.incarnations = incarnations;
    this.threads = threads;
  }

  /** Returns the host's scheduler, advanced to the present. */
  private sharingOf(host: Host): CoreSharing {
    host.sharing ??= new CoreSharing(host.cores, host.siblingSlowdown, this.processes);
    host.sharing.advance(this.clock.nowNanos);
    return host.sharing;
  }

  /** Schedules the computations of the running step. The first keeps the step's thread, unless it begins later. */
  schedule(process: Process, thread: number, server: number, requested: readonly Requested[]): void {
    const { starts } = this.sharingOf(process.host).state;
    for (const [i, { timer, workNanos, afterNanos }] of requested.entries()) {
      const hasThread = i === 0 && afterNanos === 0;
      if (hasThread) process.threads[thread]!.hold(server);
      const noisyNanos = workNanos * noiseOver(process, workNanos, this.clock.nowNanos);
      timer.computation = {
        workNanos: noisyNanos,
        isLong: noisyNanos > SLICE_NANOS,
        hasBegun: false,
        doneAtProgress: 0,
        times: noTimes(),
      };
      const atNanos = Math.min(FOREVER, timer.atNanos + afterNanos);
      starts.push({ address: process.address, thread, timer: timer as ComputingTimer, atNanos, hasThread });
    }
    this.plan(process.host);
  }

  /** Begins a computation that holds a thread. A runtime that preempts takes that thread away after one slice. */
  begin(process: Process, thread: number, timer: TimerEntry): void {
    const computation = timer.computation!;
    computation.hasBegun = true;
    computation.times.threadWaitNanos = this.clock.nowNanos - timer.atNanos;
    const station = process.threads[thread]!;
    const { workNanos } = computation;
    const sliceNanos = process.idle?.preemptNanos ?? Number.POSITIVE_INFINITY;
    if (station.preempted === 0) {
      this.join(process, thread, false, timer as ComputingTimer, Math.min(workNanos, sliceNanos));
      return;
    }
    // Round-robin gives new work no priority, so it shares the threads with preempted computations immediately.
    station.release(station.heldServer(), this.clock.nowNanos);
    this.join(process, thread, true, timer as ComputingTimer, workNanos);
    this.threads.reconsider(process, thread);
  }

  private join(
    process: Process,
    thread: number,
    isPreempted: boolean,
    timer: ComputingTimer,
    nanos: number,
  ): void {
    const { address, host } = process;
    const { lanes } = this.sharingOf(host).state;
    let lane = lanes.find(
      (each) => each.address === address && each.thread === thread && each.isPreempted === isPreempted,
    );
    if (lane === undefined) {
      lane = createLane(address, thread, isPreempted);
      lanes.push(lane);
    }
    joinLane(lane, timer, nanos);
    if (isPreempted) process.threads[thread]!.preempted++;
  }

  /** Notes that a process has work that waits for its quota. */
  awaitRefill(process: Process): void {
    if (process.quota!.isAwaited) return;
    process.quota!.setAwaited(true, this.clock.nowNanos);
    this.sharingOf(process.host).state.throttled.push(process.address);
  }

  /** Handles the host's event. */
  wake(host: Host): void {
    const now = this.clock.nowNanos;
    const { state } = this.sharingOf(host);
    state.wakeAtNanos = FOREVER;
    while (this.endOne(host));
    for (const { address, thread, timer, hasThread } of takeAll(
      state.starts,
      (each) => each.atNanos <= now,
    )) {
      if (hasThread) this.begin(this.processes[address]!, thread, timer);
      else this.threads.queueTimer(this.processes[address]!, thread, timer);
    }
    for (const address of takeAll(state.throttled, (each) => !this.processes[each]!.quota!.isUsedUp(now))) {
      const process = this.processes[address]!;
      process.quota!.setAwaited(false, now);
      if (this.incarnations[address]! < PAUSED) this.threads.runSuspended(process);
    }
    this.plan(host);
  }

  /** Ends or preempts a computation that has done its work or used its slice. Returns false if none has. */
  private endOne(host: Host): boolean {
    const { lanes } = host.sharing!.state;
    const lane = lanes.find((each) => each.state !== "paused" && remainingNanos(each) < ROUNDING_NANOS);
    if (lane === undefined) return false;
    const timer = leaveLane(lane);
    if (lane.timers.length === 0) lanes.splice(lanes.indexOf(lane), 1);
    const { address, thread, isPreempted } = lane;
    const process = this.processes[address]!;
    const station = process.threads[thread]!;
    if (isPreempted) station.preempted--;
    else station.release(station.heldServer(), this.clock.nowNanos);
    const { workNanos } = timer.computation;
    if (workNanos > 0) this.join(process, thread, true, timer, workNanos);
    else this.threads.continueWith(process, thread, timer);
    this.threads.reconsider(process, thread);
    return true;
  }

  /** Handles a crash: discards the process's computations. */
  abandon(process: Process): void {
    if (process.host.sharing === undefined) return;
    const { lanes, starts } = this.sharingOf(process.host).state;
    takeAll(lanes, ({ address }) => address === process.address);
    takeAll(starts, ({ address }) => address === process.address);
    for (const station of process.threads) station.preempted = 0;
  }

  /** Whether the process has a computation that has begun. */
  isComputing({ host, address }: Process): boolean {
    return host.sharing?.state.lanes.some((lane) => lane.address === address) === true;
  }

  /** Applies the present condition of the host's processes to their lanes, and moves the host's event. */
  plan(host: Host): void {
    if (host.sharing === undefined) return;
    const now = this.clock.nowNanos;
    const sharing = this.sharingOf(host);
    const { state } = sharing;
    let at = FOREVER;
    for (const lane of state.lanes) {
      const process = this.processes[lane.address]!;
      lane.speed = process.speed;
      if (this.incarnations[lane.address]! >= PAUSED) lane.state = "paused";
      else {
        lane.state = process.quota?.isUsedUp(now) === true ? "throttled" : "running";
        if (lane.state === "throttled") this.awaitRefill(process);
        if (remainingNanos(lane) < ROUNDING_NANOS) at = now;
      }
    }
    if (state.lanes.length > 0) at = Math.min(at, Math.max(now + 1, Math.ceil(sharing.nextChangeNanos(now))));
    for (const { atNanos } of state.starts) at = Math.min(at, atNanos);
    for (const address of state.throttled) {
      const quota = this.processes[address]!.quota!;
      at = Math.min(at, quota.isUsedUp(now) ? quota.refillNanos : now);
    }
    if (at === state.wakeAtNanos) return;
    if (state.wakeAtNanos !== FOREVER) this.queue.cancel(sharing.ticket);
    state.wakeAtNanos = at;
    if (at === FOREVER) return;
    sharing.ticket = this.queue.ticket(
      this.queue.push(at, host.index, 0, metaOf(COMPUTE, 0, 0, 0), undefined),
    );
  }
}

/** Samples the factor on a computation's CPU time. Noise averages out over the slices of a long one. */
function noiseOver(
  { jitterSampler, options, cpu, host }: Process,
  workNanos: Nanos,
  nowNanos: Nanos,
): number {
  const neighbours = host.neighbours?.factorOver(workNanos, nowNanos) ?? 1;
  if (jitterSampler === undefined) return neighbours;
  const mean = meanOf(options.cpuJitter!);
  return (
    neighbours * (mean + (jitterSampler.draw(cpu) - mean) * Math.sqrt(Math.min(1, SLICE_NANOS / workNanos)))
  );
}

/** Removes the matching elements from an array, and returns them in order. */
function takeAll<Element>(array: Element[], matches: (element: Element) => boolean): Element[] {
  const taken: Element[] = [];
  let kept = 0;
  for (const element of array) {
    if (matches(element)) taken.push(element);
    else array[kept++] = element;
  }
  // Setting the length is slow even if it does not change.
  if (kept < array.length) array.length = kept;
  return taken;
}
