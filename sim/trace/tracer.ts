/**
 * The tracer records the cause and the timing of every step (docs/reference/kernel.md).
 *
 * An *input* is what a step handles: a message, a timer, a completed sync, a hand-off between threads, or a
 * start. It is recorded when it is sent or set, together with the step that caused it, and its timestamps are
 * filled in as it progresses. The timestamps are contiguous, so they split any interval exactly.
 *
 * Records are stored in a ring of typed arrays, and the oldest are overwritten. Without a tracer, a run pays
 * one check per step and per effect. The digest is the same with and without it.
 */

import type { ComputationTimes, TimerEntry } from "../events/timer-entry.ts";
import type { Address, OperationId, Outcome, Tagged, TimerName } from "../machine.ts";
import { FOREVER, type Nanos, toNanos } from "../units.ts";
import {
  INPUT_KINDS,
  type InputId,
  type InputKind,
  MOMENTS,
  type Moment,
  type TracedInput,
  type TracedOperation,
  type TraceOptions,
} from "./records.ts";

const M = MOMENTS.length;
const indexOf = (moment: Moment): number => MOMENTS.indexOf(moment);
const SENT = indexOf("sent");
const LINE_FREE = indexOf("lineFree");
const DELAYED = indexOf("delayed");
const RECEIVED = indexOf("received");
const ARRIVED = indexOf("arrived");
const TO_READ = indexOf("toRead");
const REACHED = indexOf("reached");
const ON_THREAD = indexOf("onThread");
const ON_CORE = indexOf("onCore");
const STARTED = indexOf("started");
const TAKEN = indexOf("taken");
const CPU_OVER = indexOf("cpuOver");
const ENDED = indexOf("ended");
const INSTANT = [ON_THREAD, TAKEN, CPU_OVER, ENDED];

/** Offsets of a record's integer fields. */
const CAUSE = 0;
const KIND = 1;
const NAME = 2;
const PROCESS = 3;
const FROM = 4;
const THREAD = 5;
const SERVER = 6;
const BEFORE = 7;
const INTEGERS = 8;

/** An ID must fit in one integer together with the kind of a job (sim/hosts/jobs.ts). */
const IDS_MAX = 2 ** 29;
const RECORDS_DEFAULT = 2 ** 18;

type Begun = Pick<TracedOperation, "name" | "process" | "startNanos" | "begunNanos" | "begunBy">;

/**
 * A causal trace (`Simulation.trace`): a record of every message, timer and sync, with its cause and
 * timestamps.
 */
export class Tracer {
  readonly options: TraceOptions;
  /** The number of inputs recorded so far, which is also the newest ID. */
  count = 0;
  /** The input of the running step, or 0. @internal */
  current: InputId = 0;
  /** When the effects of the running step happen. @internal */
  effectNanos: Nanos = 0;
  /**
   * The network writes the unrounded timestamps of a message here, from `lineFree` to `received`. @internal
   */
  readonly link = new Float64Array(ARRIVED - LINE_FREE);

  private readonly capacity: number;
  private readonly moments: Float64Array;
  private readonly integers: Int32Array;
  /** The correlation key of each message (`TraceOptions.keyOf`), or NaN. */
  private readonly keys: Float64Array;
  /** When each step changed its process's state. That is `onCore`, unless the step was preempted. */
  private readonly stepTimes: Float64Array;
  /** The part of each input's time between `onThread` and `onCore` in which its process was throttled. */
  private readonly throttledTimes: Float64Array;
  private recording: boolean;
  /** The ID of each message, by its slot in the event queue. */
  private bySlot = new Int32Array(1_024);
  /** The latest step of each process. */
  private readonly latest: InputId[] = [];
  private readonly names: TimerName[] = [];
  private readonly nameIndex = new Map<TimerName, number>();
  private readonly running = new Map<OperationId, Begun>();

  /** @internal */
  constructor(options: TraceOptions = {}) {
    const { recordsMax = RECORDS_DEFAULT, fromNanos = 0 } = options;
    if (!(recordsMax >= 1)) throw new RangeError(`a trace cannot have ${recordsMax} records`);
    this.options = options;
    this.capacity = 2 ** Math.ceil(Math.log2(recordsMax));
    this.moments = new Float64Array(this.capacity * M);
    this.integers = new Int32Array(this.capacity * INTEGERS);
    this.keys = new Float64Array(this.capacity);
    this.stepTimes = new Float64Array(this.capacity);
    this.throttledTimes = new Float64Array(this.capacity);
    this.recording = fromNanos <= 0;
  }

  // ---- Reading --------------------------------------------------------------------------------------------

  /** Whether the record of an input exists and has not been overwritten. */
  has(id: InputId): boolean {
    return id > 0 && id <= this.count && id > this.count - this.capacity;
  }

  /** Whether the ring is full; see `TraceOptions.untilFull`. */
  get isFull(): boolean {
    return this.count >= this.capacity - 1;
  }

  /** The ID of the oldest record that has not been overwritten. */
  get oldest(): InputId {
    return Math.max(1, this.count - this.capacity + 1);
  }

  /**
   * Returns a timestamp of a recorded input, by its index in `MOMENTS`, or NaN if the input did not reach it.
   */
  momentAt(id: InputId, moment: number): number {
    return this.moments[this.at(id) * M + moment]!;
  }
  causeOf(id: InputId): InputId {
    return this.integers[this.at(id) * INTEGERS + CAUSE]!;
  }
  processOf(id: InputId): Address {
    return this.integers[this.at(id) * INTEGERS + PROCESS]!;
  }
  fromOf(id: InputId): Address {
    return this.integers[this.at(id) * INTEGERS + FROM]!;
  }
  kindOf(id: InputId): InputKind {
    return INPUT_KINDS[this.integers[this.at(id) * INTEGERS + KIND]!]!;
  }
  nameOf(id: InputId): TimerName {
    return this.names[this.integers[this.at(id) * INTEGERS + NAME]!]!;
  }
  /** Returns the correlation key of an input, or NaN. */
  keyOf(id: InputId): number {
    return this.keys[this.at(id)]!;
  }
  /** Returns when an input's step ran, or NaN. It never decreases from one step to the next. @internal */
  stepNanosOf(id: InputId): number {
    return this.stepTimes[this.at(id)]!;
  }
  /** @internal */
  throttledNanosOf(id: InputId): Nanos {
    return this.throttledTimes[this.at(id)]!;
  }
  /** Returns the previous step of the same process, or 0 if none is recorded. */
  stepBefore(id: InputId): InputId {
    return this.integers[this.at(id) * INTEGERS + BEFORE]!;
  }

  input(id: InputId): TracedInput {
    const at = this.at(id) * INTEGERS;
    const { integers } = this;
    const nanos = {} as Record<Moment, Nanos | undefined>;
    MOMENTS.forEach((moment, i) => {
      const value = this.momentAt(id, i);
      nanos[moment] = Number.isNaN(value) ? undefined : value;
    });
    return {
      id,
      cause: integers[at + CAUSE]!,
      kind: this.kindOf(id),
      name: this.nameOf(id),
      from: integers[at + FROM]!,
      process: integers[at + PROCESS]!,
      thread: integers[at + THREAD]!,
      server: integers[at + SERVER]!,
      nanos,
    };
  }

  /** Iterates over the records, oldest first. */
  *inputs(): Generator<TracedInput> {
    for (let id = this.oldest; id <= this.count; id++) yield this.input(id);
  }

  // ---- For the kernel -------------------------------------------------------------------------------------

  /** Called for each event. Returns the ID of the message in its slot, or 0. @internal */
  comes(slot: number, nowNanos: Nanos): InputId {
    const { fromNanos = 0, untilNanos = FOREVER, untilFull = false } = this.options;
    this.current = 0;
    this.effectNanos = nowNanos;
    this.recording = nowNanos >= fromNanos && nowNanos <= untilNanos && !(untilFull && this.isFull);
    return slot < this.bySlot.length ? this.bySlot[slot]! : 0;
  }

  /** Records a message that is in flight in a slot of the queue. `link` holds its timestamps. @internal */
  sent(
    slot: number,
    message: Tagged,
    from: Address,
    to: Address,
    sentNanos: Nanos,
    arrivedNanos: Nanos,
  ): void {
    const id = this.add("message", message.kind, to, from, sentNanos, arrivedNanos, true);
    this.mark(slot, id);
    this.describe(id, message, from, to);
  }

  /** Records a message that may wait for a retransmission. It counts as lost until `released`. @internal */
  held(message: Tagged, from: Address, to: Address, sentNanos: Nanos): InputId {
    const id = this.add("message", message.kind, to, from, sentNanos, Number.NaN, true);
    this.describe(id, message, from, to);
    return id;
  }

  /** Records that a held message is now in a slot of the queue, and that a fault delayed it. @internal */
  released(slot: number, id: InputId, delayNanos: Nanos, arrivedNanos: Nanos): void {
    this.mark(slot, id);
    if (!this.has(id)) return;
    for (const moment of [DELAYED, RECEIVED]) this.set(id, moment, this.momentAt(id, moment) + delayNanos);
    this.set(id, ARRIVED, arrivedNanos);
  }

  private describe(id: InputId, message: Tagged, from: Address, to: Address): void {
    if (id === 0) return;
    this.keys[this.at(id)] = this.options.keyOf?.(message) ?? Number.NaN;
    this.options.onMessage?.(id, message, from, to);
  }

  /** Records a message that was dropped when it was sent. @internal */
  lost(name: string, from: Address, to: Address, sentNanos: Nanos): void {
    this.add("message", name, to, from, sentNanos, Number.NaN, true);
  }

  /** Marks the message in a slot of the queue as lost in flight. @internal */
  lostOnTheWay(slot: number): void {
    const id = slot < this.bySlot.length ? this.bySlot[slot]! : 0;
    if (this.has(id)) this.set(id, ARRIVED, Number.NaN);
  }

  /** @internal */
  handedOver(slot: number, name: string, process: Address, sentNanos: Nanos): void {
    this.mark(slot, this.add("handOff", name, process, process, sentNanos, sentNanos, false));
  }

  /**
   * Records that a message of the running step waits in an outbox, as a hand-off to the end of the turn.
   * @internal
   */
  unwritten(name: string, process: Address, sentNanos: Nanos): InputId {
    const id = this.add("handOff", name, process, process, sentNanos, sentNanos, false);
    if (id !== 0) this.set(id, REACHED, sentNanos);
    return id;
  }

  /**
   * Records the write of a message from an outbox. Its cause is its wait, or `step` if it did not wait.
   * @internal
   */
  written(wait: InputId, step: InputId, thread: number, fromNanos: Nanos, endsNanos: Nanos): void {
    this.current = step;
    if (!this.has(wait)) return;
    this.getsThread(wait, fromNanos);
    const process = this.processOf(wait);
    const latest = this.latest[process] ?? 0;
    this.begins(wait, thread, 0, fromNanos, fromNanos);
    // A write is not an input that a later step could consume.
    this.latest[process] = latest;
    this.ends(endsNanos, endsNanos, endsNanos);
    this.current = wait;
  }

  /** @internal */
  timerSet(entry: TimerEntry, { address }: { readonly address: Address }): void {
    const kind = entry.sync ? "sync" : "timer";
    entry.trace = this.add(kind, entry.name, address, address, this.effectNanos, entry.atNanos, false);
  }

  /** Records that a sync in progress was delayed. @internal */
  timerPostponed({ trace, atNanos }: TimerEntry): void {
    if (this.has(trace)) this.set(trace, ARRIVED, atNanos);
  }

  /**
   * Records that an input is queued for its thread. An input that was sent before the window, or whose record
   * has been overwritten, gets a new record without a cause. @internal
   */
  reaches(
    id: InputId,
    kind: InputKind,
    name: TimerName,
    process: Address,
    from: Address,
    nowNanos: Nanos,
  ): InputId {
    if (!this.recording) return 0;
    const known = this.has(id) ? id : this.addUnknown(kind, name, process, from, nowNanos);
    if (known !== 0) this.set(known, REACHED, nowNanos);
    return known;
  }

  /** Records that an input is queued for a reader thread. @internal */
  toRead(id: InputId, nowNanos: Nanos): void {
    if (this.has(id)) this.set(id, TO_READ, nowNanos);
  }

  /** @internal */
  getsThread(id: InputId, nowNanos: Nanos): void {
    if (this.has(id)) this.set(id, ON_THREAD, nowNanos);
  }

  /** Records the start of an input's step. @internal */
  begins(id: InputId, thread: number, server: number, nowNanos: Nanos, startsNanos: Nanos): void {
    this.effectNanos = nowNanos;
    this.current = this.has(id) ? id : 0;
    if (this.current === 0) return;
    this.stepTimes[this.at(id)] = nowNanos;
    this.set(id, ON_CORE, nowNanos);
    this.set(id, STARTED, startsNanos);
    const at = this.at(id) * INTEGERS;
    const process = this.integers[at + PROCESS]!;
    this.integers[at + THREAD] = thread;
    this.integers[at + SERVER] = server;
    this.integers[at + BEFORE] = this.latest[process] ?? 0;
    this.latest[process] = id;
  }

  /** Records that an input has its thread, but waits this long for its process's quota. @internal */
  throttles(id: InputId, nanos: Nanos): void {
    if (this.has(id)) this.throttledTimes[this.at(id)]! += nanos;
  }

  /**
   * Records the computation that the running step's timer waited for. Its waits and its CPU time were
   * interleaved, and are recorded as if all waits had come first. @internal
   */
  computed({ cpuNanos, threadWaitNanos, throttledNanos, pausedNanos }: ComputationTimes): void {
    const id = this.current;
    if (id === 0) return;
    const arrived = this.momentAt(id, ARRIVED);
    // A timer that was set before the trace began has a record only from the end of its computation.
    const onCore = Math.max(arrived, this.momentAt(id, ON_CORE) - toNanos(cpuNanos));
    const reached = Math.min(onCore, arrived + toNanos(pausedNanos));
    this.set(id, REACHED, reached);
    this.set(id, ON_THREAD, Math.min(onCore, reached + toNanos(threadWaitNanos)));
    this.set(id, STARTED, onCore + this.momentAt(id, STARTED) - this.momentAt(id, ON_CORE));
    this.set(id, ON_CORE, onCore);
    this.throttles(id, toNanos(throttledNanos));
  }

  /** Records that the running step lost its core for this long, as if that had happened before it began. @internal */
  descheduled(nanos: Nanos): void {
    const id = this.current;
    if (id === 0 || nanos === 0) return;
    for (const moment of [ON_CORE, STARTED]) this.set(id, moment, this.momentAt(id, moment) + nanos);
  }

  /** Records the end of the running step. @internal */
  ends(takenNanos: Nanos, cpuOverNanos: Nanos, endedNanos: Nanos): void {
    const id = this.current;
    this.current = 0;
    if (!this.has(id)) return;
    this.set(id, TAKEN, takenNanos);
    this.set(id, CPU_OVER, cpuOverNanos);
    this.set(id, ENDED, endedNanos);
  }

  /** Records an instantaneous step: a start, or a step of a process without a cost model. @internal */
  instant(
    id: InputId,
    kind: InputKind,
    name: TimerName,
    process: Address,
    from: Address,
    nowNanos: Nanos,
  ): void {
    const known = this.reaches(id, kind, name, process, from, nowNanos);
    this.begins(known, 0, 0, nowNanos, nowNanos);
    if (known === 0) return;
    for (const moment of INSTANT) this.set(known, moment, nowNanos);
  }

  /** @internal */
  begun(operation: OperationId, name: string, process: Address, startNanos: Nanos, begunNanos: Nanos): void {
    if (!this.recording) return;
    this.running.set(operation, { name, process, startNanos, begunNanos, begunBy: this.current });
  }

  /** @internal */
  completed(operation: OperationId, endNanos: Nanos, outcome: Outcome): void {
    const begun = this.running.get(operation);
    if (begun === undefined) return;
    this.running.delete(operation);
    this.options.onOperation?.({ operation, ...begun, endNanos, completedBy: this.current, outcome });
  }

  /** Forgets the messages in the queue, after a restore has replaced them. @internal */
  forgetEvents(): void {
    this.bySlot.fill(0);
  }

  /** Returns the ID of the message in a slot, before that event leaves the queue temporarily. @internal */
  takeFrom(slot: number): InputId {
    return slot < this.bySlot.length ? this.bySlot[slot]! : 0;
  }

  /** @internal */
  mark(slot: number, id: InputId): void {
    if (slot >= this.bySlot.length) {
      if (id === 0) return;
      const wider = new Int32Array(2 ** Math.ceil(Math.log2(slot + 1)));
      wider.set(this.bySlot);
      this.bySlot = wider;
    }
    this.bySlot[slot] = id;
  }

  // ---- Writing --------------------------------------------------------------------------------------------

  private add(
    kind: InputKind,
    name: TimerName,
    process: Address,
    from: Address,
    sentNanos: Nanos,
    arrivedNanos: number,
    overLink: boolean,
  ): InputId {
    if (!this.recording || (this.options.untilFull === true && this.isFull)) return 0;
    if (this.count + 1 >= IDS_MAX)
      throw new RangeError(`the trace has more than ${IDS_MAX} inputs; restrict it to a time window`);
    const id = ++this.count;
    const at = this.at(id) * INTEGERS;
    const { integers, moments } = this;
    integers[at + CAUSE] = this.current;
    integers[at + KIND] = INPUT_KINDS.indexOf(kind);
    integers[at + NAME] = this.nameIndexOf(name);
    integers[at + PROCESS] = process;
    integers[at + FROM] = from;
    integers[at + THREAD] = -1;
    integers[at + SERVER] = -1;
    integers[at + BEFORE] = 0;
    this.keys[this.at(id)] = Number.NaN;
    this.stepTimes[this.at(id)] = Number.NaN;
    this.throttledTimes[this.at(id)] = 0;
    const first = this.at(id) * M;
    moments.fill(Number.NaN, first, first + M);
    moments[first + SENT] = sentNanos;
    for (let i = LINE_FREE; i <= RECEIVED; i++) {
      moments[first + i] = overLink ? toNanos(this.link[i - LINE_FREE]!) : sentNanos;
    }
    moments[first + ARRIVED] = arrivedNanos;
    return id;
  }

  private addUnknown(
    kind: InputKind,
    name: TimerName,
    process: Address,
    from: Address,
    nowNanos: Nanos,
  ): InputId {
    const { current } = this;
    this.current = 0;
    const id = this.add(kind, name, process, from, nowNanos, nowNanos, false);
    this.current = current;
    return id;
  }

  private nameIndexOf(name: TimerName): number {
    let index = this.nameIndex.get(name);
    if (index === undefined) {
      index = this.names.length;
      this.nameIndex.set(name, index);
      this.names.push(name);
    }
    return index;
  }

  private at(id: InputId): number {
    return id & (this.capacity - 1);
  }

  private set(id: InputId, moment: number, nanos: number): void {
    this.moments[this.at(id) * M + moment] = nanos;
  }
}
