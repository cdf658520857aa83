/**
 * A host's disk: tables of values in a write-back cache over a device (docs/reference/kernel.md).
 *
 * A write is readable immediately. It becomes durable with the next sync, or when the cache writes it back
 * because of its age. Either way, the transfer occupies the device. A power loss undoes the writes that are
 * not durable. Values are stored by reference, so they must not be modified.
 *
 * Write-back needs no events: it is accounted for retroactively, the next time the disk is used.
 */

import { DAMAGED } from "../faults/damage.ts";
import { DiskRules } from "../faults/disk-rules.ts";
import type { DiskRule } from "../faults/fault.ts";
import { type QueueCounts, QueueMeter } from "../metrics/queue-meter.ts";
import type { Distribution } from "../random/distribution.ts";
import { compile, type Sampler } from "../random/sampling.ts";
import type { RandomStream } from "../random/streams.ts";
import { type Bytes, FOREVER, type Nanos, SECOND, toNanos } from "../units.ts";
import { DiskTables } from "./disk-tables.ts";

/** The timing of a disk. Latencies are in nanoseconds and exclude the transfer. */
export interface DiskProfile {
  readonly readLatency: Distribution;
  readonly syncLatency: Distribution;
  readonly bytesPerSecond: number;
  /** The age at which the cache writes data back without a sync. */
  readonly writeBackNanos?: Nanos;
}

/**
 * Linux wakes its flusher every 5 s (vm.dirty_writeback_centisecs), and a busy log exceeds the background
 * threshold by then.
 */
const WRITE_BACK_NANOS: Nanos = 5 * SECOND;
/** Wraps a written value that the next power loss undoes, even if it was reported as synced. */
interface LostAtCrash {
  readonly table: string;
  readonly key: number;
  readonly value: unknown;
  /** The previous value, which may itself be a `LostAtCrash`. */
  readonly previous: unknown;
}

/** A run of unsynced writes to one table at one instant, such as a flush of many records. */
interface Unsynced {
  /** The number of the run's first write. A disk numbers its writes consecutively from 0. */
  readonly firstWrite: number;
  readonly table: string;
  readonly keys: number[];
  /** The overwritten value of each key. Undefined while nothing was overwritten, which is usual for a log. */
  previous: unknown[] | undefined;
  sizeBytes: Bytes;
  readonly writtenAtNanos: Nanos;
}

/**
 * The disk of a host (`Host.disk`): its counters, its contents, and manual fault injection. Machines use
 * `Effects.put` and `get` instead.
 */
export class Disk {
  private readonly profile: DiskProfile;
  private readonly stream: RandomStream;
  private readonly readSampler: Sampler;
  private readonly syncSampler: Sampler;
  private readonly tables = new DiskTables();
  /** Oldest first; `unsyncedFrom` is the first that may still be lost. */
  private unsynced: Unsynced[] = [];
  private unsyncedFrom = 0;
  private unsyncedBytes: Bytes = 0;
  private writesEver = 0;
  /** The syncs in progress: when each completes, and which writes it makes durable. */
  private syncsInProgress: { readonly doneNanos: Nanos; readonly beforeWrite: number }[] = [];
  /** Writes before this number have been transferred, or are covered by a sync in progress. */
  private transferredBefore = 0;
  /** The device's current or next period of uninterrupted work. */
  private deviceBusyFromNanos = 0;
  private deviceFreeAtNanos = 0;
  private bookedNanos = 0;
  /** The work that was still to be done when the counters were reset. */
  private carriedOverNanos = 0;
  /** Reads and syncs that wait for the device. Write-back delays them, but is not counted as a job. */
  private readonly queue = new QueueMeter();
  /** The end of the current stall. */
  private stalledUntilNanos = 0;
  private readonly rules: DiskRules;
  /** The `LostAtCrash` wrappers in the tables, recognised by identity. */
  private readonly lostAtCrash = new Set<unknown>();
  writtenBytes: Bytes = 0;
  writes = 0;
  reads = 0;
  syncs = 0;

  /** `faultStream` returns this disk's random stream for a fault, given the prefix of its name. @internal */
  constructor(profile: DiskProfile, stream: RandomStream, faultStream: (prefix: string) => RandomStream) {
    this.profile = profile;
    this.stream = stream;
    this.rules = new DiskRules(faultStream);
    this.readSampler = compile(profile.readLatency);
    this.syncSampler = compile(profile.syncLatency);
  }

  /** @internal */
  get(table: string, key: number, nowNanos: Nanos): unknown {
    const cell = this.tables.get(table, key);
    const faulty = this.rules.count > 0 || this.lostAtCrash.size > 0;
    return faulty ? this.getFaulty(table, key, cell, nowNanos) : cell;
  }

  /** Reads a value for an observer. It applies no read fault and consumes no randomness. */
  peek(table: string, key: number): unknown {
    const cell = this.tables.get(table, key);
    return this.lostAtCrash.has(cell) ? (cell as LostAtCrash).value : cell;
  }

  /** Returns the keys whose latest write may not be durable yet. It has no effect on the disk. @internal */
  unsyncedKeys(): { readonly table: string; readonly key: number }[] {
    return this.unsynced
      .slice(this.unsyncedFrom)
      .flatMap(({ table, keys }) => keys.map((key) => ({ table, key })));
  }

  /** Returns false if a fault rejected the write. @internal */
  put(table: string, key: number, value: unknown, sizeBytes: Bytes, nowNanos: Nanos): boolean {
    if (!(key >= 0 && Number.isInteger(key))) {
      throw new RangeError(`disk keys must be non-negative integers, but table ${table} got ${key}`);
    }
    if (this.rules.count > 0) return this.putFaulty(table, key, value, sizeBytes, nowNanos);
    this.write(table, key, value, sizeBytes, nowNanos);
    return true;
  }

  private write(table: string, key: number, value: unknown, sizeBytes: Bytes, nowNanos: Nanos): void {
    this.remember(table, key, this.tables.get(table, key), sizeBytes, nowNanos);
    this.tables.set(table, key, value);
    this.unsyncedBytes += sizeBytes;
    this.writtenBytes += sizeBytes;
    this.writes++;
    this.settle(nowNanos);
  }

  /** Sets the disk's initial contents. This is instantaneous and durable. */
  setUp(table: string, key: number, value: unknown): void {
    this.tables.set(table, key, value);
  }

  /** Returns the disk's contents, including writes that are not durable yet. @internal */
  entries(): [table: string, key: number, value: unknown][] {
    return this.tables.entries();
  }

  /**
   * Starts a sync at `startNanos`, now or later, and returns when all writes so far are durable. @internal
   */
  syncDoneNanos(nowNanos: Nanos, startNanos: Nanos): Nanos {
    this.settle(nowNanos);
    this.rules.noteUse();
    const latencyNanos = this.syncSampler.draw(this.stream) * this.rules.slowdown;
    const done = toNanos(
      this.serve(nowNanos, startNanos, this.transferNanos(this.unsyncedBytes) + latencyNanos),
    );
    this.unsyncedBytes = 0;
    this.transferredBefore = this.writesEver;
    this.syncs++;
    this.syncsInProgress.push({ doneNanos: done, beforeWrite: this.writesEver });
    return done;
  }

  /**
   * Returns the duration of a read that starts at `startNanos`, including its wait for the device. @internal
   */
  readNanos(nowNanos: Nanos, startNanos: Nanos, sizeBytes: Bytes): Nanos {
    this.settle(nowNanos);
    this.rules.noteUse();
    // The device serves reads concurrently, so only the transfer occupies it, not the latency.
    const latencyNanos = this.readSampler.draw(this.stream) * this.rules.slowdown;
    const done = this.serve(nowNanos, startNanos, this.transferNanos(sizeBytes)) + latencyNanos;
    this.reads++;
    return toNanos(done - startNanos);
  }

  /** A power loss: undoes the writes that are not durable. Without `keep`, it erases the disk. @internal */
  crash(nowNanos: Nanos, keep: boolean): void {
    this.settle(nowNanos);
    for (let i = this.unsynced.length - 1; i >= this.unsyncedFrom; i--) {
      const { table, keys, previous } = this.unsynced[i]!;
      for (let k = keys.length - 1; k >= 0; k--) this.tables.set(table, keys[k]!, previous?.[k]);
    }
    for (const lost of this.lostAtCrash) this.undo(lost as LostAtCrash);
    this.lostAtCrash.clear();
    if (this.rules.count > 0) this.tear();
    this.unsynced = [];
    this.unsyncedFrom = 0;
    this.syncsInProgress = [];
    this.unsyncedBytes = 0;
    this.transferredBefore = this.writesEver;
    this.bookedNanos -= this.aheadNanos(nowNanos);
    this.deviceBusyFromNanos = nowNanos;
    this.deviceFreeAtNanos = nowNanos;
    this.queue.clear(nowNanos);
    if (!keep) this.tables.clear();
  }

  /**
   * Returns the device's busy time since the counters were reset, excluding work that lies in the future.
   * @internal
   */
  busyNanos(nowNanos: Nanos): number {
    this.settle(nowNanos);
    return this.bookedNanos - this.aheadNanos(nowNanos);
  }

  /**
   * The device time that the writes, reads and syncs since the last reset need. Unlike the busy time, it
   * includes writes that are still in the cache. @internal
   */
  get demandNanos(): number {
    return this.bookedNanos + this.transferNanos(this.unsyncedBytes) - this.carriedOverNanos;
  }

  /** The current bandwidth, which a fault may have lowered. @internal */
  get bytesPerSecond(): number {
    return this.profile.bytesPerSecond / this.rules.slowdown;
  }

  /** @internal */
  isStalled(nowNanos: Nanos): boolean {
    return nowNanos < this.stalledUntilNanos;
  }

  /** @internal */
  queueCounts(nowNanos: Nanos): QueueCounts {
    return this.queue.counts(nowNanos);
  }

  /** See `QueueMeter.backlogNanos`. @internal */
  backlogNanos(nowNanos: Nanos): number {
    return this.queue.backlogNanos(nowNanos);
  }

  /** @internal */
  resetCounts(nowNanos: Nanos): void {
    this.queue.resetCounts(nowNanos);
    this.settle(nowNanos);
    this.bookedNanos = this.aheadNanos(nowNanos);
    this.carriedOverNanos = this.bookedNanos + this.transferNanos(this.unsyncedBytes);
    this.writtenBytes = 0;
    this.writes = 0;
    this.reads = 0;
    this.syncs = 0;
  }

  // ---- Faults, see sim/faults/ ----------------------------------------------------------------------------

  /** Activates a fault rule. `streams` is the prefix of the name of its random stream. */
  addRule(name: string, streams: string, rule: DiskRule, nowNanos: Nanos): void {
    this.settle(nowNanos);
    this.rules.add(name, streams, rule);
    if (this.syncsInProgress.length > 0 || this.unsyncedBytes > 0) this.rules.noteUse();
  }

  /** Whether the disk was used while a rule was active. @internal */
  hasAffected(name: string): boolean {
    return this.rules.effective.has(name);
  }

  removeRule(name: string, nowNanos: Nanos): void {
    this.settle(nowNanos);
    this.rules.remove(name);
  }

  /**
   * Stalls the device until `untilNanos`. Returns the delay that this adds to the syncs in progress.
   * @internal
   */
  stall(nowNanos: Nanos, untilNanos: Nanos): Nanos {
    this.settle(nowNanos);
    const [fromNanos, resumesNanos] = [Math.max(nowNanos, this.stalledUntilNanos), untilNanos];
    if (resumesNanos <= fromNanos) return 0;
    const later = resumesNanos - fromNanos;
    this.stalledUntilNanos = resumesNanos;
    this.queue.postpone(nowNanos, later);
    const ahead = this.aheadNanos(nowNanos);
    if (this.deviceFreeAtNanos > nowNanos) {
      this.deviceBusyFromNanos = Math.max(this.deviceBusyFromNanos, resumesNanos);
      this.deviceFreeAtNanos = this.deviceBusyFromNanos + ahead;
    }
    this.syncsInProgress = this.syncsInProgress.map(({ doneNanos, beforeWrite }) => ({
      doneNanos: Math.min(FOREVER, doneNanos + later),
      beforeWrite,
    }));
    return later;
  }

  private getFaulty(table: string, key: number, cell: unknown, nowNanos: Nanos): unknown {
    this.settle(nowNanos);
    const fails = this.rules.readFails();
    if (fails && cell !== undefined && !this.isUnsynced(table, key)) return DAMAGED.unreadable;
    return this.lostAtCrash.has(cell) ? (cell as LostAtCrash).value : cell;
  }

  private putFaulty(table: string, key: number, value: unknown, sizeBytes: Bytes, nowNanos: Nanos): boolean {
    const { refused, lostAtCrash, corrupt, misdirectedBy } = this.rules.fateOfWrite();
    const lands = misdirectedBy === undefined ? key : this.tables.otherKey(table, key, misdirectedBy);
    if (refused) return false;
    // A misdirected write with no other key to hit is simply lost.
    if (lands === undefined) return true;
    let cell = corrupt ? DAMAGED.corrupt : value;
    if (lostAtCrash) {
      cell = {
        table,
        key: lands,
        value: cell,
        previous: this.tables.get(table, lands),
      } satisfies LostAtCrash;
      this.lostAtCrash.add(cell);
    }
    this.write(table, lands, cell, sizeBytes, nowNanos);
    return true;
  }

  /** Whether the latest write to a key may still be only in the cache, from where it would be read. */
  private isUnsynced(table: string, key: number): boolean {
    for (let i = this.unsynced.length - 1; i >= this.unsyncedFrom; i--) {
      const run = this.unsynced[i]!;
      if (run.table === table && run.keys.includes(key)) return true;
    }
    return false;
  }

  /** Undoes a write that the device falsely reported as synced, unless it has been overwritten. */
  private undo(lost: LostAtCrash): void {
    if (this.tables.get(lost.table, lost.key) !== lost) return;
    let previous = lost.previous;
    while (this.lostAtCrash.has(previous)) previous = (previous as LostAtCrash).previous;
    this.tables.set(lost.table, lost.key, previous);
  }

  /** Marks some of the unsynced writes as torn. */
  private tear(): void {
    for (let i = this.unsyncedFrom; i < this.unsynced.length; i++) {
      const { table, keys } = this.unsynced[i]!;
      for (const key of keys) if (this.rules.tears()) this.tables.set(table, key, DAMAGED.torn);
    }
  }

  // ---- The device -----------------------------------------------------------------------------------------

  private transferNanos(sizeBytes: Bytes): number {
    return (sizeBytes * SECOND * this.rules.slowdown) / this.profile.bytesPerSecond;
  }

  /**
   * Postpones a time to the end of the stall. Work that was due before the stall was settled when the stall
   * began.
   */
  private unstalled(nanos: Nanos): Nanos {
    return Math.max(nanos, this.stalledUntilNanos);
  }

  /**
   * Occupies the device for `lengthNanos`, from `wantedNanos` or as soon as it is free. Returns the end time.
   */
  private occupy(wantedNanos: Nanos, lengthNanos: number): number {
    const fromNanos = this.unstalled(wantedNanos);
    if (fromNanos > this.deviceFreeAtNanos) {
      this.deviceBusyFromNanos = fromNanos;
      this.deviceFreeAtNanos = fromNanos;
    }
    this.deviceFreeAtNanos += lengthNanos;
    this.bookedNanos += lengthNanos;
    return this.deviceFreeAtNanos;
  }

  /** Occupies the device for a read or a sync, and records its wait. Returns the end time. */
  private serve(nowNanos: Nanos, wantedNanos: Nanos, lengthNanos: number): number {
    const endNanos = this.occupy(wantedNanos, lengthNanos);
    this.queue.add(nowNanos, wantedNanos, endNanos - lengthNanos);
    return endNanos;
  }

  private aheadNanos(nowNanos: Nanos): number {
    return Math.max(0, this.deviceFreeAtNanos - Math.max(nowNanos, this.deviceBusyFromNanos));
  }

  /**
   * Records a write in the undo log. A sync covers whole runs, so a write after the start of a sync begins a
   * new run.
   */
  private remember(table: string, key: number, previous: unknown, sizeBytes: Bytes, nowNanos: Nanos): void {
    let run = this.unsynced[this.unsynced.length - 1];
    if (
      run === undefined ||
      this.unsyncedFrom === this.unsynced.length ||
      run.table !== table ||
      run.writtenAtNanos !== nowNanos ||
      run.firstWrite < this.transferredBefore
    ) {
      run = {
        firstWrite: this.writesEver,
        table,
        keys: [],
        previous: undefined,
        sizeBytes: 0,
        writtenAtNanos: nowNanos,
      };
      this.unsynced.push(run);
    }
    if (previous !== undefined || run.previous !== undefined) {
      run.previous ??= run.keys.map(() => undefined);
      run.previous.push(previous);
    }
    run.keys.push(key);
    run.sizeBytes += sizeBytes;
    this.writesEver++;
  }

  /** Removes the writes that have become durable from the undo log, and accounts for write-back. */
  private settle(nowNanos: Nanos): void {
    let durableBefore = 0;
    while (this.syncsInProgress.length > 0 && this.syncsInProgress[0]!.doneNanos <= nowNanos) {
      durableBefore = this.syncsInProgress.shift()!.beforeWrite;
    }
    const ageNanos = this.profile.writeBackNanos ?? WRITE_BACK_NANOS;
    for (; this.unsyncedFrom < this.unsynced.length; this.unsyncedFrom++) {
      const { firstWrite, keys, writtenAtNanos, sizeBytes } = this.unsynced[this.unsyncedFrom]!;
      if (firstWrite < durableBefore) continue;
      const dueNanos = this.unstalled(writtenAtNanos + ageNanos);
      if (dueNanos > nowNanos) break;
      if (firstWrite < this.transferredBefore) continue;
      this.occupy(dueNanos, this.transferNanos(sizeBytes));
      this.unsyncedBytes -= sizeBytes;
      this.transferredBefore = firstWrite + keys.length;
    }
    // Compact the log when most of it is durable, to bound its memory. One run can hold thousands of writes.
    if (this.unsyncedFrom > 32 && this.unsyncedFrom * 2 > this.unsynced.length) {
      this.unsynced = this.unsynced.slice(this.unsyncedFrom);
      this.unsyncedFrom = 0;
    }
  }

  /** @internal */
  save(): object {
    const { unsyncedFrom, unsyncedBytes, writesEver, transferredBefore } = this;
    const { deviceBusyFromNanos, deviceFreeAtNanos, bookedNanos, carriedOverNanos, stalledUntilNanos } = this;
    const { writtenBytes, writes, reads, syncs } = this;
    return {
      tables: this.tables.save(),
      unsynced: this.unsynced.map(copyOf),
      lostAtCrash: [...this.lostAtCrash],
      rules: this.rules.save(),
      queue: this.queue.save(),
      stream: this.stream.save(),
      syncsInProgress: [...this.syncsInProgress],
      numbers: {
        unsyncedFrom,
        unsyncedBytes,
        writesEver,
        transferredBefore,
        deviceBusyFromNanos,
        deviceFreeAtNanos,
        bookedNanos,
        carriedOverNanos,
        stalledUntilNanos,
        writtenBytes,
        writes,
        reads,
        syncs,
      },
    };
  }

  /** @internal */
  restore(saved: object): void {
    const state = saved as {
      tables: [string, [number, unknown[]][]][];
      unsynced: Unsynced[];
      syncsInProgress: { doneNanos: Nanos; beforeWrite: number }[];
      lostAtCrash: unknown[];
      rules: object;
      queue: object;
      stream: never;
      numbers: object;
    };
    this.tables.restore(state.tables);
    this.unsynced = state.unsynced.map(copyOf);
    this.syncsInProgress = [...state.syncsInProgress];
    this.lostAtCrash.clear();
    for (const lost of state.lostAtCrash) this.lostAtCrash.add(lost);
    this.rules.restore(state.rules);
    this.queue.restore(state.queue);
    this.stream.restore(state.stream);
    Object.assign(this, state.numbers);
  }
}

function copyOf(run: Unsynced): Unsynced {
  return { ...run, keys: [...run.keys], previous: run.previous && [...run.previous] };
}
