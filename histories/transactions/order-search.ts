/**
 * Searches for an order of snapshots and commits that explains every read. A dependency graph cannot decide
 * this when the order of two writes is unknown, as it is for registers and for appends that no read shows.
 *
 * The search is depth-first and builds the order from its beginning. A
 * transaction may commit once every read of the versions that it replaces has happened. Whether an order can
 * be completed then depends only on the set of events so far, so each dead end is remembered by that set.
 * The problem is NP-complete, so the search gives up when it stops making progress.
 */

import type { Footprint } from "./footprints.ts";
import { constraintsOf, type Event, type Requirement } from "./order-constraints.ts";

export interface OrderResult {
  readonly outcome: "found" | "none" | "undecided";
  /** Position of the first transaction that no attempt got past. */
  readonly stuckAt: number;
}

/** The number of events that the search may look at without getting further, and in total per event. */
const STALL_MAX = 2_000_000;
const WORK_PER_EVENT_MAX = 2_000;
/** How far ahead the search looks for an eager event before it makes a choice. */
const LOOKAHEAD = 64;
const NONE = -1;

export function findOrder(footprints: readonly Footprint[], requirement: Requirement): OrderResult {
  const { events, initialReads, isComplete } = constraintsOf(footprints, requirement);
  const schedule = new Schedule(
    events,
    initialReads,
    requirement.time === "-realtime" ? footprints : undefined,
  );
  const deadEnds = new Set<number>();
  const path: number[] = [];
  const workMax = STALL_MAX + WORK_PER_EVENT_MAX * events.length;
  let furthest = 0;
  let stallsAt = STALL_MAX;
  let event = schedule.firstChoice();
  while (path.length < events.length) {
    if (schedule.work > Math.min(stallsAt, workMax)) {
      return { outcome: "undecided", stuckAt: events[furthest]!.position };
    }
    if (event !== NONE) {
      schedule.run(event);
      path.push(event);
      if (schedule.head > furthest) {
        furthest = schedule.head;
        stallsAt = schedule.work + STALL_MAX;
      }
      event = deadEnds.has(schedule.fingerprint) ? NONE : schedule.firstChoice();
      continue;
    }
    deadEnds.add(schedule.fingerprint);
    const last = path.pop();
    if (last === undefined) return { outcome: "none", stuckAt: events[furthest]!.position };
    schedule.undo(last);
    event = events[last]!.isEager ? NONE : schedule.choiceAfter(last);
  }
  return { outcome: isComplete ? "found" : "undecided", stuckAt: 0 };
}

/** The events that have not run yet, as a linked list in invocation order, and what blocks each of them. */
class Schedule {
  work = 0;
  private readonly events: readonly Event[];
  /** Given only if real-time order applies. */
  private readonly spans: readonly Footprint[] | undefined;
  /** The list is circular, and `events.length` is its sentinel. */
  private readonly next: Int32Array;
  private readonly previous: Int32Array;
  /** For each event, the number of its predecessors that have not run. */
  private readonly waiting: Int32Array;
  /** For each key, the number of outstanding reads of its current version. */
  private readonly unread: Map<number, number>;
  /** For each key, the number of running transactions that will write it: 0 or 1. */
  private readonly locked = new Map<number, number>();
  private low = 0;
  private high = 0;

  constructor(
    events: readonly Event[],
    initialReads: ReadonlyMap<number, number>,
    spans: readonly Footprint[] | undefined,
  ) {
    const size = events.length + 1;
    this.events = events;
    this.spans = spans;
    this.next = new Int32Array(size).map((_, event) => (event + 1) % size);
    this.previous = new Int32Array(size).map((_, event) => (event + size - 1) % size);
    this.waiting = new Int32Array(size);
    for (const { successors } of events) for (const successor of successors) this.waiting[successor]!++;
    this.unread = new Map(initialReads);
  }

  /** The earliest event that has not run. */
  get head(): number {
    return this.next[this.events.length]!;
  }

  /** A 53-bit hash of the set of events that have run. */
  get fingerprint(): number {
    return (this.high >>> 11) * 2 ** 32 + (this.low >>> 0);
  }

  firstChoice(): number {
    const eager = this.find(NONE, true);
    return eager === NONE ? this.find(NONE, false) : eager;
  }

  choiceAfter(event: number): number {
    return this.find(event, false);
  }

  run(event: number): void {
    this.next[this.previous[event]!] = this.next[event]!;
    this.previous[this.next[event]!] = this.previous[event]!;
    this.apply(event, 1);
  }

  undo(event: number): void {
    this.next[this.previous[event]!] = event;
    this.previous[this.next[event]!] = event;
    this.apply(event, -1);
  }

  private apply(event: number, sign: 1 | -1): void {
    const { reads, writes, locks, commits, successors } = this.events[event]!;
    for (const key of reads) add(this.unread, key, -sign);
    for (const [key, readers] of writes) add(this.unread, key, sign * readers);
    for (const successor of successors) this.waiting[successor]! -= sign;
    const before = this.events[event - 1];
    if (!commits) for (const key of locks) add(this.locked, key, sign);
    else if (before?.commits === false) for (const key of before.locks) add(this.locked, key, -sign);
    this.low ^= mix(2 * event + 1);
    this.high ^= mix(2 * event + 2);
  }

  /** Returns the first event after `after` that can run now. */
  private find(after: number, isEagerOnly: boolean): number {
    const { events, spans } = this;
    let firstReturn = Number.POSITIVE_INFINITY;
    let left = isEagerOnly ? LOOKAHEAD : events.length;
    for (let event = this.head; event < events.length && left-- > 0; event = this.next[event]!) {
      this.work++;
      const { position, isEager } = events[event]!;
      if (spans !== undefined) {
        if (spans[position]!.invoked > firstReturn) break;
        firstReturn = Math.min(firstReturn, spans[position]!.returned);
      }
      if (event > after && (isEager || !isEagerOnly) && this.canRun(event)) return event;
    }
    return NONE;
  }

  private canRun(event: number): boolean {
    if (this.waiting[event]! > 0) return false;
    const { reads, writes, locks } = this.events[event]!;
    for (const key of locks) if ((this.locked.get(key) ?? 0) > 0) return false;
    for (const key of writes.keys()) {
      let unread = this.unread.get(key) ?? 0;
      if (unread > 0) for (const read of reads) if (read === key) unread--;
      if (unread > 0) return false;
    }
    return true;
  }
}

function add(counts: Map<number, number>, key: number, amount: number): void {
  if (amount !== 0) counts.set(key, (counts.get(key) ?? 0) + amount);
}

/** The finalizer of MurmurHash3. */
function mix(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}
