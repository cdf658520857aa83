/**
 * The timers that `create` has set when a function was the first to use a fake. That function may be waiting for one, so its event
 * loop fires them while it can. The fakes' loop takes over when the function has ended, crashed or paused.
 */

import type { Scope } from "../../../../models/async/scope.ts";
import { Timers } from "../../../../models/async/timers.ts";
import { tracedCall } from "../../../../models/system/operations/trace.ts";
import { OwnStorage } from "../../../../scenarios/sandbox/async-context.ts";
import type { Heir } from "../../../../scenarios/sandbox/simulated-timers.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../../../sim/units.ts";

/** A function that has not ended is taken to be paused if its timer is this late. */
const PAUSED_NANOS: Nanos = SECOND;
/** After this many turns without a request, the timers fire late, so that an interval does not use up the events of a long fault. */
const IDLE_TURNS_MAX = 5_000;
/** Such a timer is late by this fraction of the time since the latest request. */
const LATENESS = 1 / 64;

interface Host {
  schedule(): void;
  usesV3(): boolean;
}

export class InheritedTimers implements Heir {
  readonly scope: Scope;
  /** Whether a timer has fired late, because no request had arrived for a long time. */
  hasSlowedDown = false;
  /** It has a value in `create`, and in the code that continues from there. */
  private readonly inCreate = new OwnStorage<true>();
  private readonly timers = new Timers();
  private readonly clock: { readonly nowNanos: Nanos };
  private readonly host: Host;
  private idleTurns = 0;
  private requestNanos: Nanos = 0;
  private turnNanos: Nanos = 0;

  constructor(scope: Scope, clock: InheritedTimers["clock"], host: Host) {
    this.scope = scope;
    this.clock = clock;
    this.host = host;
  }

  get inherits(): boolean {
    return this.inCreate.getStore() === true;
  }

  get isIdle(): boolean {
    return this.idleTurns >= IDLE_TURNS_MAX;
  }

  get nextNanos(): Nanos | undefined {
    const { turnNanos, timers } = this;
    if (timers.nextNanos === undefined || !this.isIdle) return timers.nextNanos;
    return Math.max(timers.nextNanos, turnNanos + Math.floor((turnNanos - this.requestNanos) * LATENESS));
  }

  inheritFrom(create: () => unknown): unknown {
    return this.inCreate.run(true, create);
  }

  add(setNanos: Nanos, nanos: Nanos, isBackup: boolean, callback: () => void): () => void {
    const { timers, clock } = this;
    // A function's clock can be ahead of the simulation's, and stops when the function ends.
    const dueNanos = Math.max(setNanos, clock.nowNanos) + nanos;
    const owner = isBackup ? tracedCall() : undefined;
    const fire = (): void => {
      const lateNanos = clock.nowNanos - dueNanos;
      if (owner?.status === "running" && lateNanos < PAUSED_NANOS)
        timer = timers.add(clock.nowNanos + lateNanos + MILLISECOND, fire);
      else if (this.host.usesV3()) callback();
    };
    let timer = timers.add(dueNanos, fire);
    this.host.schedule();
    return () => timers.remove(timer);
  }

  noteRequest(): void {
    this.idleTurns = 0;
    this.requestNanos = this.clock.nowNanos;
  }

  /** Fires the due timers, one at a time, because each may clear the next. */
  run(): void {
    const { timers, scope } = this;
    for (let due = timers.takeDue(scope.nowNanos); due; due = timers.takeDue(scope.nowNanos)) {
      this.hasSlowedDown ||= this.isIdle && due.dueNanos < scope.nowNanos;
      if (this.turnNanos !== scope.nowNanos) this.idleTurns++;
      this.turnNanos = scope.nowNanos;
      scope.post(due.callback);
      scope.run();
    }
  }

  end(): void {
    this.inCreate.disable();
  }
}
