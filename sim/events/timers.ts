/**
 * The timers of processes. A timer is an event plus an entry in its process's table. The entry stays there
 * while the timer is queued for a busy thread, so the timer can still be cancelled or reset; the queued job
 * is then skipped.
 *
 * Hot code, guarded by `npm run bench -- --only boki`. Most processes set the same few timers repeatedly, so
 * entries are reused.
 */

import type { TimerName } from "../machine.ts";
import type { Process } from "../processes/process.ts";
import type { Tracer } from "../trace/tracer.ts";
import { FOREVER, type Nanos } from "../units.ts";
import type { EventQueue } from "./event-queue.ts";
import { metaOf, TIMER } from "./events.ts";
import type { TimerEntry } from "./timer-entry.ts";
import { nameOfKey } from "./timer-key.ts";

/** A table up to this size keeps the entries of inactive timers for reuse. */
const TABLE_KEPT = 8;
/**
 * A larger table keeps the timer that fired last, in case its step sets it again. V8 leaves deleted keys in
 * their hash chain until it rehashes the map, so deleting and adding one key repeatedly takes quadratic time.
 */
const TABLE_LARGE = 1_024;

export class Timers {
  tracer: Tracer | undefined = undefined;
  private readonly queue: EventQueue;
  private readonly incarnations: readonly number[];
  private lastFired: { readonly process: Process; readonly entry: TimerEntry } | undefined = undefined;

  constructor(queue: EventQueue, incarnations: readonly number[]) {
    this.queue = queue;
    this.incarnations = incarnations;
  }

  arm(process: Process, key: TimerName, atNanos: Nanos, sync = false): void {
    const known = process.timers.get(key);
    let entry = known;
    if (entry?.live) this.disarm(entry);
    if (entry === undefined || entry.waits) {
      const name = nameOfKey(key);
      entry = {
        key,
        name,
        live: true,
        waits: false,
        atNanos,
        sync,
        ticket: 0,
        trace: 0,
        computation: undefined,
      };
      if (known === undefined) process.timers.add(entry);
      else process.timers.replace(entry);
    } else {
      entry.live = true;
      entry.atNanos = atNanos;
      entry.sync = sync;
      entry.computation = undefined;
    }
    this.tracer?.timerSet(entry, process);
    this.schedule(process, entry);
  }

  /** Removes the event of a timer that was just set, because a computation decides when it expires. */
  detach(process: Process, key: TimerName): TimerEntry {
    const entry = process.timers.get(key)!;
    this.queue.cancel(entry.ticket);
    entry.waits = true;
    return entry;
  }

  private schedule(process: Process, entry: TimerEntry): void {
    const meta = metaOf(TIMER, 0, this.incarnations[process.address]!, 0);
    entry.ticket = this.queue.ticket(this.queue.push(entry.atNanos, process.address, 0, meta, entry));
  }

  /** Delays the process's unfinished disk syncs by `byNanos`. */
  postponeSyncs(process: Process, nowNanos: Nanos, byNanos: Nanos): void {
    for (const entry of process.timers.values()) {
      if (!entry.live || entry.waits || !entry.sync || entry.atNanos <= nowNanos) continue;
      this.queue.cancel(entry.ticket);
      entry.atNanos = Math.min(FOREVER, entry.atNanos + byNanos);
      this.tracer?.timerPostponed(entry);
      this.schedule(process, entry);
    }
  }

  /** Returns the entry of a timer that is pending or queued for its thread. */
  find(process: Process, key: TimerName): TimerEntry | undefined {
    const entry = process.timers.get(key);
    return entry?.live ? entry : undefined;
  }

  cancel(process: Process, key: TimerName): void {
    const entry = this.find(process, key);
    if (entry === undefined) return;
    this.disarm(entry);
    this.forget(process, entry);
  }

  cancelAll(process: Process): void {
    for (const entry of process.timers.values()) if (entry.live) this.disarm(entry);
    process.timers.clear();
  }

  /** Deactivates a timer whose step is about to run. */
  take(process: Process, entry: TimerEntry): void {
    entry.live = false;
    entry.waits = false;
    if (process.timers.size > TABLE_LARGE) this.forgetLater(process, entry);
    else this.forget(process, entry);
  }

  private forgetLater(process: Process, entry: TimerEntry): void {
    const last = this.lastFired;
    if (last?.entry === entry) return;
    if (last !== undefined && !last.entry.live && last.process.timers.get(last.entry.key) === last.entry) {
      this.forget(last.process, last.entry);
    }
    this.lastFired = { process, entry };
  }

  private disarm(entry: TimerEntry): void {
    entry.live = false;
    if (!entry.waits) this.queue.cancel(entry.ticket);
  }

  private forget(process: Process, entry: TimerEntry): void {
    if (entry.waits || process.timers.size > TABLE_KEPT) process.timers.delete(entry.key);
  }
}
