/**
 * Shares a host's cores equally among the threads that compute, as a fluid (docs/reference/kernel.md). They get the
 * cores that no step occupies.
 *
 * Progress is calculated only on demand. Between two calls of `advance`, the rates change only where a step ends,
 * and the stations know those times. Call `advance` before any other change to the host's cores, threads or lanes.
 */

import { FOREVER, type Nanos } from "../../units.ts";
import { meanSpeed } from "../hyperthreads.ts";
import type { Station } from "../station.ts";
import type { CpuQuota } from "./cpu-quota.ts";
import { type ComputingTimer, type Lane, remainingNanos } from "./lane.ts";

/** The parts of a process that limit its computations. */
interface Limits {
  readonly threads: readonly Station[];
  readonly quota: CpuQuota | undefined;
}

/** A time at which all running steps have ended, while held threads are still held. */
const AFTER_STEPS: Nanos = FOREVER - 1;

/** A computation whose step has not ended yet, or that is set to begin later. */
export interface Start {
  readonly address: number;
  readonly thread: number;
  readonly timer: ComputingTimer;
  readonly atNanos: Nanos;
  /** Whether it continues on the thread of its step. Otherwise it queues for one. */
  readonly hasThread: boolean;
}

/** The part of a host's scheduler that a snapshot copies. */
export interface SharingState {
  lanes: Lane[];
  starts: Start[];
  /** The processes whose work waits for their quota. */
  throttled: number[];
  advancedNanos: Nanos;
  /** Reading the stations' counters moves only this time, so that it cannot change the rounding of a run. */
  countedNanos: Nanos;
  /** The time of the host's pending `COMPUTE` event, or FOREVER. */
  wakeAtNanos: Nanos;
}

/** @internal */
export class CoreSharing {
  readonly state: SharingState;
  /** The ticket of the pending event. */
  ticket = 0;
  /** The CPU time that computations have added to the cores' counter. It is never reset. */
  busyNanos = 0;
  private readonly cores: Station;
  private readonly siblingSlowdown: number | undefined;
  private readonly processes: readonly Limits[];
  /** The results of `share`: the competing threads, the fraction of a core that each gets, and a core's speed. */
  private threads = 0;
  private coreShare = 0;
  private coreSpeed = 1;

  constructor(
    cores: Station,
    siblingSlowdown: number | undefined,
    processes: readonly Limits[],
    state?: SharingState,
  ) {
    this.state = state ?? {
      lanes: [],
      starts: [],
      throttled: [],
      advancedNanos: 0,
      countedNanos: 0,
      wakeAtNanos: FOREVER,
    };
    this.cores = cores;
    this.siblingSlowdown = siblingSlowdown;
    this.processes = processes;
  }

  /** Applies the progress up to now. */
  advance(nowNanos: Nanos): void {
    const { state } = this;
    if (state.lanes.length > 0) {
      const isCounted = state.countedNanos > state.advancedNanos;
      if (isCounted) this.count(nowNanos);
      this.integrate(state.advancedNanos, nowNanos, true, !isCounted);
    }
    state.advancedNanos = nowNanos;
    state.countedNanos = nowNanos;
  }

  /** Brings the counters of the host's stations up to date. */
  count(nowNanos: Nanos): void {
    const { state } = this;
    if (state.lanes.length === 0) return;
    this.integrate(state.countedNanos, nowNanos, false, true);
    state.countedNanos = nowNanos;
  }

  /** Returns the number of computing threads that compete for the cores. */
  runnableThreads(nowNanos: Nanos): number {
    this.share(nowNanos);
    return this.threads;
  }

  /** Whether long computations alone would keep all cores busy. */
  isTakenByLong(nowNanos: Nanos): boolean {
    this.share(nowNanos);
    let long = 0;
    for (const lane of this.state.lanes) long += Math.min(lane.threads, lane.long);
    return long >= this.cores.servers;
  }

  /**
   * Returns when the next computation ends or the next quota is used up, or an earlier time if a running step
   * ends before that. Later steps can only postpone both, so they need no new prediction.
   */
  nextChangeNanos(nowNanos: Nanos): number {
    this.share(nowNanos);
    const atTheseRates = this.firstChange(nowNanos);
    const stepEnd = this.nextStepEnd(nowNanos);
    if (atTheseRates <= stepEnd || stepEnd === FOREVER) return atTheseRates;
    // No lane can be faster than with all its threads, and competing only with the threads that run now.
    const { threads } = this;
    this.share(AFTER_STEPS);
    this.divideCores(Math.max(1, threads), 0);
    return Math.max(stepEnd, this.firstChange(nowNanos));
  }

  private firstChange(nowNanos: Nanos): number {
    const { lanes } = this.state;
    let first = Number.POSITIVE_INFINITY;
    for (const lane of lanes) {
      const rate = this.rateOf(lane);
      if (rate === 0) continue;
      first = Math.min(first, nowNanos + remainingNanos(lane) / rate);
      const { quota } = this.processes[lane.address]!;
      if (quota === undefined) continue;
      let threads = 0;
      for (const each of lanes) if (each.address === lane.address) threads += each.threads;
      first = Math.min(first, quota.usedUpAtNanos(threads * this.coreShare, nowNanos));
    }
    return first;
  }

  private poolOf({ address, thread }: Lane): Station {
    return this.processes[address]!.threads[thread]!;
  }

  /** Calculates the shares that apply at a time. */
  private share(atNanos: Nanos): void {
    let threads = 0;
    for (const lane of this.state.lanes) {
      lane.threads = lane.state === "running" ? lane.timers.length : 0;
      if (lane.isPreempted) lane.threads = Math.min(lane.threads, this.poolOf(lane).freeServers(atNanos));
      threads += lane.threads;
    }
    this.divideCores(threads, this.cores.busyServers(atNanos));
  }

  private divideCores(threads: number, steps: number): void {
    const { cores, siblingSlowdown } = this;
    const used = Math.min(threads, cores.servers - steps);
    this.threads = threads;
    this.coreShare = threads === 0 ? 0 : used / threads;
    this.coreSpeed =
      siblingSlowdown === undefined ? 1 : meanSpeed(cores.servers, steps + used, siblingSlowdown);
  }

  /** Returns the work that each computation of a lane does per unit of time. */
  private rateOf({ threads, timers, speed }: Lane): number {
    return (threads / timers.length) * this.coreShare * this.coreSpeed * speed;
  }

  private nextStepEnd(afterNanos: Nanos): Nanos {
    let end = this.cores.nextEndNanos(afterNanos);
    for (const lane of this.state.lanes)
      if (lane.isPreempted) end = Math.min(end, this.poolOf(lane).nextEndNanos(afterNanos));
    return end;
  }

  private integrate(fromNanos: Nanos, untilNanos: Nanos, progresses: boolean, counts: boolean): void {
    for (let from = fromNanos; from < untilNanos;) {
      const until = Math.min(untilNanos, this.nextStepEnd(from));
      this.share(from);
      if (progresses) for (const lane of this.state.lanes) this.progress(lane, from, until);
      if (counts) this.countInterval(until - from, until);
      from = until;
    }
  }

  private progress(lane: Lane, fromNanos: Nanos, untilNanos: Nanos): void {
    const { times, threads, timers, state } = lane;
    const nanos = untilNanos - fromNanos;
    if (state === "paused") times.pausedNanos += nanos;
    else if (state === "throttled") times.throttledNanos += nanos;
    else {
      const onThreadNanos = (nanos * threads) / timers.length;
      lane.progressNanos += nanos * this.rateOf(lane);
      times.cpuNanos += onThreadNanos * this.coreShare;
      times.threadWaitNanos += nanos - onThreadNanos;
      this.processes[lane.address]!.quota?.chargeInterval(threads * this.coreShare, fromNanos, untilNanos);
    }
  }

  private countInterval(nanos: Nanos, untilNanos: Nanos): void {
    const { threads, coreShare } = this;
    const used = Math.round(threads * coreShare);
    this.cores.countShare(used, threads - used, nanos, untilNanos);
    this.busyNanos += used * nanos;
    for (const lane of this.state.lanes) {
      if (lane.state === "paused") continue;
      const busy = lane.threads * coreShare;
      this.poolOf(lane).countShare(busy, lane.timers.length - lane.threads, nanos, untilNanos);
      this.processes[lane.address]!.quota?.count(busy * nanos, untilNanos - nanos);
    }
  }
}
