/**
 * Injects faults into a running trial, and records them as the timed faults of a case that repeats the trial.
 *
 * A case schedules its faults before it starts, and a trial only when it decides on them. The two runs would
 * therefore order a fault differently among other events of the same nanosecond. To prevent that, a fault begins
 * and ends at times that no other event has. To affect the step that is running, a fault is dated back by 1 ns.
 * That is allowed only if the fault would have changed nothing that has happened since.
 */

import { endsOf } from "../../../models/system/fuzz/faults.ts";
import type { Deployed } from "../../../models/system/fuzz/fuzzing.ts";
import type { Fault, FaultPlan, TimedFault } from "../../../sim/faults/fault.ts";
import { installLiveFaults, type LiveFaults } from "../../../sim/faults/injector.ts";
import type { Address } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";

/** The case before the trial adds to it. Times count from the end of the start-up, except in `faults`. */
export interface Planned {
  readonly startUpNanos: Nanos;
  readonly healNanos: Nanos;
  readonly faults: FaultPlan;
  readonly requestNanos: readonly Nanos[];
}

export interface Recorded {
  readonly faults: readonly TimedFault[];
  /** The times of the requests, of which the trial may have moved some. */
  readonly requestNanos: readonly Nanos[];
  /** Earlier than the planned end if the trial stopped the run. */
  readonly endNanos: Nanos;
  readonly events: number;
  /** Whether the run threw an exception, or was checked and violated a safety property. */
  readonly hasFailed: boolean;
}

export class Recording {
  readonly faults: TimedFault[] = [];
  private readonly requestNanos: Nanos[];
  private readonly deployed: Deployed;
  private readonly planned: Planned;
  private readonly live: LiveFaults;
  /** The index of the first recorded fault in the injector's plan, and its number. */
  private readonly firstIndex: number;
  private readonly firstNumber: number;
  /** The latest time at which a message was sent, and the one before that. */
  private sentNanos: Nanos = Number.NEGATIVE_INFINITY;
  private sentBeforeNanos: Nanos = Number.NEGATIVE_INFINITY;
  /** The senders and receivers of the messages of `sentNanos`. */
  private readonly senders: Address[] = [];
  private readonly receivers: Address[] = [];

  constructor(deployed: Deployed, planned: Planned) {
    const { timed, repeated = [] } = planned.faults;
    this.deployed = deployed;
    this.planned = planned;
    this.live = installLiveFaults(deployed.simulation, planned.faults, { resolve: deployed.resolve });
    this.firstIndex = timed.length + repeated.length;
    this.firstNumber =
      Math.max(-1, ...[...timed, ...repeated].map(({ number }, index) => number ?? index)) + 1;
    this.requestNanos = [...planned.requestNanos];
  }

  get nowNanos(): Nanos {
    return this.deployed.simulation.nowNanos - this.planned.startUpNanos;
  }

  result(endNanos: Nanos, hasThrown: boolean): Recorded {
    const { faults, requestNanos } = this;
    const { simulation, invariants } = this.deployed;
    const hasFailed = hasThrown || invariants.counts.size > 0;
    return { faults, requestNanos, endNanos, events: simulation.events, hasFailed };
  }

  /** Call it for every message, after injecting any fault that is meant for that message. */
  noteSend(from: Address, to: Address): void {
    const { nowNanos, senders, receivers } = this;
    if (nowNanos !== this.sentNanos) {
      this.sentBeforeNanos = this.sentNanos;
      this.sentNanos = nowNanos;
      senders.length = receivers.length = 0;
    }
    senders.push(from);
    receivers.push(to);
  }

  /** Begins a fault at least `delayNanos` from now. Returns its index, or undefined if the case ends by then. */
  beginAfter(delayNanos: Nanos, fault: Fault, forNanos: Nanos, number?: number): number | undefined {
    const atNanos = this.freeFrom(this.nowNanos + delayNanos);
    return this.add(fault, atNanos, atNanos + forNanos, number);
  }

  /**
   * Begins a network fault just before the current step, and ends it `forNanos` after the step. Returns its
   * index, or undefined if it cannot be dated back.
   */
  beginBeforeStep(fault: Fault, forNanos: Nanos, number?: number): number | undefined {
    if (!this.canDateBack(fault)) return undefined;
    const { nowNanos } = this;
    return this.add(fault, nowNanos - 1, this.freeFrom(nowNanos + forNanos), number);
  }

  /** Ends a network fault early: before the current step if possible, and otherwise just after it. */
  end(index: number, isBeforeStep: boolean): void {
    const { nowNanos, faults, planned } = this;
    const timed = faults[index]!;
    const untilNanos =
      isBeforeStep && timed.atNanos < nowNanos - 1 && this.canDateBack(timed.fault)
        ? nowNanos - 1
        : this.freeFrom(nowNanos + 1);
    // The injector can move only the end of an active fault, and only if that end is still in the queue.
    if (timed.atNanos >= nowNanos || timed.atNanos + timed.forNanos! <= Math.max(nowNanos, untilNanos))
      return;
    this.live.endAt(this.firstIndex + index, planned.startUpNanos + untilNanos);
    faults[index] = { ...timed, forNanos: untilNanos - timed.atNanos };
  }

  /** Moves the next request to `afterNanos` from now, unless it comes earlier anyway. */
  hastenRequest(afterNanos: Nanos): void {
    const index = this.requestNanos.findIndex((each) => each > this.nowNanos + afterNanos);
    if (index >= 0) this.moveRequest(index, afterNanos);
  }

  /** Moves a request that has not begun to `afterNanos` from now, if the system allows that. */
  moveRequest(index: number, afterNanos: Nanos): void {
    const { deployed, planned } = this;
    const atNanos = this.freeFrom(this.nowNanos + afterNanos);
    if (deployed.moveRequest?.(index, planned.startUpNanos + atNanos)) this.requestNanos[index] = atNanos;
  }

  private add(
    fault: Fault,
    atNanos: Nanos,
    untilNanos: Nanos,
    number = this.firstNumber + this.faults.length,
  ): number | undefined {
    const { faults } = this;
    const forNanos = Math.min(untilNanos, this.planned.healNanos) - atNanos;
    if (forNanos <= 0) return undefined;
    const timed = { number, atNanos, ...(fault.kind !== "reset" && { forNanos }), fault };
    this.live.add({ ...timed, atNanos: this.planned.startUpNanos + atNanos });
    return faults.push(timed) - 1;
  }

  /** Returns the first time from `nanos` that has no event. Used slots of the queue only make it later. */
  private freeFrom(nanos: Nanos): Nanos {
    const { times } = this.deployed.simulation.queue;
    let freeNanos = nanos;
    while (times.includes(this.planned.startUpNanos + freeNanos)) freeNanos++;
    return freeNanos;
  }

  /** Whether the run so far would be the same if this network fault had begun or ended 1 ns ago. */
  private canDateBack(fault: Fault): boolean {
    const { nowNanos, sentNanos, sentBeforeNanos, senders, receivers } = this;
    const { simulation } = this.deployed;
    if (sentNanos === nowNanos - 1 || sentBeforeNanos === nowNanos - 1) return false;
    if (simulation.shuffler?.previousNanos === simulation.nowNanos - 1) return false;
    if (sentNanos < nowNanos) return true;
    const { from, to, isTwoWay } = endsOf(fault);
    const covers = (sender: Address, receiver: Address): boolean =>
      from.includes(simulation.processes[sender]!.name) && to.includes(simulation.processes[receiver]!.name);
    return !senders.some(
      (sender, i) => covers(sender, receivers[i]!) || (isTwoWay && covers(receivers[i]!, sender)),
    );
  }
}
