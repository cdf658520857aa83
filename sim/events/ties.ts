/**
 * Executes simultaneous events in random order instead of the order in which they were scheduled
 * (docs/reference/kernel.md). Messages from one process to another keep their order, and so do control
 * events.
 *
 * The events of the current time are moved from the queue into FIFO lanes, and the next event comes from a
 * random lane. That event is pushed to the queue and popped again, so that the simulation loop finds it in a
 * slot as usual. Most events have no tie and need no lane.
 */

import type { RandomStream } from "../random/streams.ts";
import type { Tracer } from "../trace/tracer.ts";
import type { EventQueue } from "./event-queue.ts";
import { CONTROL, DELIVER, HAND_OFF, READ, TIMER, typeOf } from "./events.ts";
import type { TimerEntry } from "./timer-entry.ts";

interface Drained {
  readonly target: number;
  readonly source: number;
  readonly meta: number;
  readonly payload: unknown;
  /** For a timer: its ticket, which shows whether it has been cancelled or reset since. */
  readonly ticket: number;
  /** The tracer's ID of a message. */
  readonly trace: number;
}

interface Lane {
  readonly key: number;
  readonly events: Drained[];
  /** The index of the first event that has not been executed. */
  from: number;
}

/**
 * Lane keys: messages use `source * ADDRESSES + target`, and hand-offs and reads add a multiple of
 * `HAND_OFFS`. All other lanes have negative keys.
 */
const ADDRESSES = 2 ** 24;
const HAND_OFFS = ADDRESSES * ADDRESSES;
const CONTROLS = -1;

export class TieShuffler {
  private readonly queue: EventQueue;
  readonly stream: RandomStream;
  tracer: Tracer | undefined = undefined;
  /** The time of the last event before the current time. */
  previousNanos = -1;
  private readonly lanes: Lane[] = [];
  private readonly byKey = new Map<number, Lane>();
  private lastOwnLane = CONTROLS;

  constructor(queue: EventQueue, stream: RandomStream) {
    this.queue = queue;
    this.stream = stream;
  }

  /** Like `EventQueue.pop`. The lanes are empty whenever `Simulation.run` has returned. */
  pop(limitNanos: number): number {
    const { queue, lanes } = this;
    if (lanes.length === 0) {
      const beforeNanos = queue.now;
      const slot = queue.pop(limitNanos);
      if (queue.now > beforeNanos) this.previousNanos = beforeNanos;
      if (slot < 0 || !queue.hasTie) return slot;
      const [target, source, meta] = [queue.targets[slot]!, queue.sources[slot]!, queue.metas[slot]!];
      const payload = queue.payloads[slot];
      const trace = this.tracer?.takeFrom(slot) ?? 0;
      const second = queue.pop(queue.now);
      if (second < 0) return this.throughQueue(target, source, meta, payload, trace);
      this.drain(target, source, meta, payload, trace);
      this.drainSlot(second);
    }
    for (let slot = queue.pop(queue.now); slot >= 0; slot = queue.pop(queue.now)) this.drainSlot(slot);
    while (lanes.length > 0) {
      const { target, source, meta, payload, ticket, trace } = this.draw();
      const gone = typeOf(meta) === TIMER && !isSet(payload as TimerEntry, ticket);
      if (!gone) return this.throughQueue(target, source, meta, payload, trace);
    }
    return this.pop(limitNanos);
  }

  private throughQueue(
    target: number,
    source: number,
    meta: number,
    payload: unknown,
    trace: number,
  ): number {
    const slot = this.queue.push(this.queue.now, target, source, meta, payload);
    this.tracer?.mark(slot, trace);
    return this.queue.pop(this.queue.now);
  }

  private drainSlot(slot: number): void {
    const { targets, sources, metas, payloads } = this.queue;
    const trace = this.tracer?.takeFrom(slot) ?? 0;
    this.drain(targets[slot]!, sources[slot]!, metas[slot]!, payloads[slot], trace);
  }

  private drain(target: number, source: number, meta: number, payload: unknown, trace: number): void {
    const ticket = typeOf(meta) === TIMER ? (payload as TimerEntry).ticket : 0;
    const key = this.laneOf(meta, target, source);
    let lane = this.byKey.get(key);
    if (lane === undefined) {
      lane = { key, events: [], from: 0 };
      this.byKey.set(key, lane);
      this.lanes.push(lane);
    }
    lane.events.push({ target, source, meta, payload, ticket, trace });
  }

  private laneOf(meta: number, target: number, source: number): number {
    switch (typeOf(meta)) {
      case DELIVER:
        return source * ADDRESSES + target;
      case HAND_OFF:
        return HAND_OFFS + source * ADDRESSES + target;
      case READ:
        return 2 * HAND_OFFS + source * ADDRESSES + target;
      case CONTROL:
        return CONTROLS;
      default:
        return --this.lastOwnLane;
    }
  }

  private draw(): Drained {
    const { lanes } = this;
    const at = lanes.length === 1 ? 0 : this.stream.below(lanes.length);
    const lane = lanes[at]!;
    const event = lane.events[lane.from++]!;
    if (lane.from === lane.events.length) {
      this.byKey.delete(lane.key);
      const last = lanes.pop()!;
      if (last !== lane) lanes[at] = last;
    }
    return event;
  }
}

/** Whether a timer that has left the queue has been neither cancelled nor reset since. */
function isSet(entry: TimerEntry, ticket: number): boolean {
  return entry.live && entry.ticket === ticket;
}
