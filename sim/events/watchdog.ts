/**
 * Stops a run that exceeds `eventsMax`, or in which events cause each other without delay, so that simulated
 * time never advances.
 */

import type { Tagged } from "../machine.ts";
import { handling, StallError } from "../processes/step-errors.ts";
import type { Nanos } from "../units.ts";
import type { EventQueue } from "./event-queue.ts";
import { DELIVER, TIMER, typeOf } from "./events.ts";
import type { TimerEntry } from "./timer-entry.ts";

/** The simulation calls `checkProgress` whenever its number of ties has these bits clear. */
export const SAMPLE_MASK = 0x3ff;
const EVENTS_AT_ONE_TIME_MAX = 1_000_000;
/** A large deployment may legitimately handle several events per process or pending event at one time. */
const EVENTS_PER_PENDING = 16;

/** The parts of the simulation that the watchdog reads. */
interface World {
  readonly nowNanos: Nanos;
  readonly events: number;
  readonly queue: EventQueue;
  readonly processes: readonly { readonly name: string }[];
}

/** @internal */
export class Watchdog {
  /** The number of events at which the run must stop. */
  eventsMax: number;
  private readonly world: World;
  private readonly eventsAllowed: number;
  /** The time of the latest sample, the event count at its first sample, and the events that it may have. */
  private atNanos: Nanos = -1;
  private firstEvent = 0;
  private allowedAtOneTime = 0;

  constructor(world: World, eventsMax: number) {
    this.world = world;
    this.eventsAllowed = eventsMax;
    this.eventsMax = eventsMax;
  }

  /** Makes the option `eventsMax` count from now. */
  renewEventLimit(): void {
    this.eventsMax = this.world.events + this.eventsAllowed;
  }

  /** Whether `run` has thrown because of `eventsMax`. */
  get isOutOfEvents(): boolean {
    return this.world.events > this.eventsMax;
  }

  /** Throws if time has stopped advancing. With `eventsMax`, that limit decides instead. */
  checkProgress(slot: number): void {
    const { nowNanos, events, queue, processes } = this.world;
    if (nowNanos !== this.atNanos) {
      this.atNanos = nowNanos;
      this.firstEvent = events;
      this.allowedAtOneTime = EVENTS_AT_ONE_TIME_MAX + EVENTS_PER_PENDING * (queue.size + processes.length);
    } else if (this.eventsNow() > this.allowedAtOneTime && this.eventsMax === Number.POSITIVE_INFINITY) {
      throw this.stallError(slot);
    }
  }

  /** Returns the error for a run that has reached `eventsMax`. It blames a stall that used most of them. */
  tooManyEvents(slot: number): RangeError {
    return this.eventsNow() > this.eventsMax / 2
      ? this.stallError(slot)
      : new RangeError(`the run has more than ${this.eventsMax} events`);
  }

  /** Returns a lower bound on the number of events at the current time. */
  private eventsNow(): number {
    return this.world.nowNanos === this.atNanos ? this.world.events - this.firstEvent : 0;
  }

  /** Describes a stall by the event in `slot`, which is almost certainly part of the loop. */
  private stallError(slot: number): StallError {
    const { queue, nowNanos, processes } = this.world;
    const type = typeOf(queue.metas[slot]!);
    const payload = queue.payloads[slot];
    const process = processes[queue.targets[slot]!]?.name;
    let latest = "";
    if (type === DELIVER)
      latest = ` The latest is in ${handling(process, "message", (payload as Tagged).kind)}.`;
    if (type === TIMER)
      latest = ` The latest is in ${handling(process, "timer", (payload as TimerEntry).name)}.`;
    return new StallError(
      `simulated time is not advancing: more than ${this.eventsNow() - 1} events happen at ${nowNanos / 1e6} ms.${latest} Look for a loop of timers, messages or restarts with no delay.`,
    );
  }
}
