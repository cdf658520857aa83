/**
 * The two implementations of `Effects`. Without a cost model, effects happen immediately. With one, they are
 * collected, add to the step's CPU time, and take effect when that time ends.
 *
 * Hot code, guarded by `npm run bench -- --only phold` (immediate) and `--only boki` (collected). One
 * instance of each class serves all processes.
 */

import { isDraft, original } from "immer";
import { APPLICATION, type CpuSplit, charge, TCP } from "../cpu-kinds.ts";
import { timerKey, timerName } from "../events/timer-key.ts";
import type { Timers } from "../events/timers.ts";
import { momentOf, readingAt, trueLength } from "../faults/clock.ts";
import type { Requested } from "../hosts/computing/computations.ts";
import type { Disk } from "../hosts/disk.ts";
import type { Outbox } from "../hosts/outbox.ts";
import { descheduledNanos, runsAhead } from "../hosts/time-slices.ts";
import type {
  Address,
  Effects,
  Observed,
  OperationId,
  Outcome,
  ProgramCache,
  Tagged,
  TimerName,
  TimerValue,
} from "../machine.ts";
import type { Digest } from "../metrics/digest.ts";
import type { Recorder } from "../metrics/recorder.ts";
import type { Link } from "../network/link.ts";
import { connectionOwner } from "../network/network.ts";
import type { Transport } from "../network/transport.ts";
import type { Distribution } from "../random/distribution.ts";
import { compile, type Sampler } from "../random/sampling.ts";
import { frozenValue } from "../structures/settled.ts";
import type { Tracer } from "../trace/tracer.ts";
import { type Bytes, FOREVER, type Nanos, toNanos } from "../units.ts";
import type { Process } from "./process.ts";

/** The parts of the simulation that effects use. */
export interface World {
  readonly nowNanos: Nanos;
  readonly checked: boolean;
  readonly timers: Timers;
  readonly transport: Transport;
  readonly recorder: Recorder;
  readonly digest: Digest;
  readonly observer: ((at: Address, observation: Observed, nowNanos: Nanos) => void) | undefined;
  readonly tracer: Tracer | undefined;
  readonly interceptor?: object | undefined;
  watch(watcher: Process, peer: Address): void;
  crashItself(process: Process, restartNanos: Nanos): void;
  setParallelism(process: Process, pool: number, threads: number): void;
}

/** The kind of `work` that blocks on the host's disk. Its amount is the number of bytes to read. */
export const DISK_READ = "diskRead";

function samplerOf(distribution: Distribution): Sampler {
  return compile(isDraft(distribution) ? (original(distribution as object) as Distribution) : distribution);
}

abstract class BaseEffects implements Effects<Tagged, TimerValue> {
  protected readonly world: World;
  protected readonly checked: boolean;
  protected process!: Process;
  observe: ((observation: Observed) => void) | undefined;
  self: Address = 0;
  thread = 0;
  programs!: ProgramCache;
  /** The time at which the step has received its input but not yet paid for sending. */
  protected momentNanos: Nanos = 0;

  constructor(world: World) {
    this.world = world;
    this.checked = world.checked;
    this.renewObserve();
  }

  /**
   * Sets `observe` to a new, equivalent closure. V8 specializes a call site that has seen only one closure, so
   * a thread's second simulation would discard the compiled code of every step that reports an observation.
   */
  renewObserve(): void {
    const { world } = this;
    const { observer } = world;
    if (observer === undefined) return;
    // `call` keeps V8 from specializing the closure for this observer.
    this.observe = world.checked
      ? (observation) => observer(this.self, frozenValue(observation), world.nowNanos)
      : (observation) => observer.call(undefined, this.self, observation, world.nowNanos);
  }

  enter(process: Process, momentNanos: Nanos): void {
    this.process = process;
    this.self = process.address;
    this.momentNanos = momentNanos;
    this.programs = process.generators;
  }

  get now(): Nanos {
    const { clock } = this.process;
    return clock === undefined ? this.world.nowNanos : readingAt(clock, this.world.nowNanos);
  }

  get spentNanos(): Nanos {
    return 0;
  }

  get slowdown(): number {
    return 1 / this.process.speed;
  }

  get interceptor(): object | undefined {
    return this.world.interceptor;
  }

  abstract send(to: Address, message: Tagged, connection?: number): void;

  watch(peer: Address): void {
    this.world.watch(this.process, peer);
  }

  crash(restartNanos: Nanos): void {
    this.world.crashItself(this.process, restartNanos);
  }

  setParallelism(pool: number, threads: number): void {
    this.world.setParallelism(this.process, pool, threads);
  }

  abstract setTimer(timer: TimerValue, afterNanos: Nanos): void;
  abstract sync(timer: TimerValue): void;
  abstract work(kind: string, amount: number): void;

  setTimerAtTick(timer: TimerValue, periodNanos: Nanos, phaseNanos: Nanos): void {
    const now = this.world.nowNanos;
    const { clock } = this.process;
    const ticks = Math.max(0, Math.floor((this.now - phaseNanos) / periodNanos) + 1);
    const tick = toNanos(phaseNanos + ticks * periodNanos);
    const at = clock === undefined ? tick : momentOf(clock, now, tick);
    const key = timerKey(timer);
    const known = this.world.timers.find(this.process, key);
    // The timer is already set for this tick, or an earlier tick is queued for its thread and absorbs this
    // one.
    if (known !== undefined && (known.atNanos === at || known.atNanos <= now)) return;
    this.world.timers.arm(this.process, key, at);
  }

  cancelTimer(timer: TimerValue): void {
    this.world.timers.cancel(this.process, timerKey(timer));
  }

  put(table: string, key: number, value: unknown, sizeBytes: Bytes): boolean {
    const kept = this.checked ? frozenValue(value) : value;
    return this.disk().put(table, key, kept, sizeBytes, this.world.nowNanos);
  }

  get(table: string, key: number): unknown {
    return this.disk().get(table, key, this.world.nowNanos);
  }

  choose(options: number): number {
    return this.process.choices.below(options);
  }

  sample(distribution?: Distribution): number {
    if (distribution === undefined) return this.process.choices.uniform();
    return samplerOf(distribution).draw(this.process.choices);
  }

  begin(operation: string, input?: unknown, dueNanos?: Nanos): OperationId {
    const kept = this.checked ? frozenValue(input) : input;
    const { nowNanos } = this.world;
    const present = this.presentNanos;
    // `dueNanos` is on the process's clock, but the recorder uses the true time.
    const started = dueNanos === undefined ? present : Math.min(present, nowNanos - (this.now - dueNanos));
    const id = this.world.recorder.begin(operation, this.self, started, kept, nowNanos);
    this.world.tracer?.begun(id, operation, this.self, started, this.momentNanos);
    return id;
  }

  complete(operation: OperationId, outcome: Outcome, output?: unknown): void {
    const { recorder, digest } = this.world;
    const present = this.presentNanos;
    digest.number(present);
    recorder.complete(operation, present, outcome, this.checked ? frozenValue(output) : output);
    this.world.tracer?.completed(operation, present, outcome);
  }

  /** The time at which an operation begins or completes: after the work that the step has reported so far. */
  private get presentNanos(): Nanos {
    return Math.max(this.momentNanos, this.world.nowNanos + this.spentNanos);
  }

  count(counter: string, amount = 1): void {
    this.world.recorder.count(counter, amount);
  }

  protected disk(): Disk {
    const disk = this.process.host.disk;
    if (disk === undefined) throw new Error(`${this.process.name} uses a disk, but its host has none`);
    return disk;
  }
}

/** The effects of a process without a cost model, which all happen at the time of the step. */
export class InstantEffects extends BaseEffects {
  override enter(process: Process, momentNanos: Nanos): void {
    super.enter(process, momentNanos);
    this.world.transport.stepNumber++;
  }

  send(to: Address, message: Tagged, connection?: number): void {
    const { transport, nowNanos } = this.world;
    const link = transport.linkTo(this.process, to);
    if (connection !== undefined) transport.checkConnection(link, this.process, to, connection);
    transport.transmit(
      link,
      this.process,
      0,
      to,
      this.checked ? frozenValue(message) : message,
      connection ?? 0,
      nowNanos,
      nowNanos,
    );
  }

  setTimer(timer: TimerValue, afterNanos: Nanos): void {
    const after = delayOf(this.process, timer, afterNanos);
    this.world.timers.arm(this.process, timerKey(timer), Math.min(FOREVER, this.world.nowNanos + after));
  }

  sync(timer: TimerValue): void {
    const { nowNanos, timers } = this.world;
    timers.arm(this.process, timerKey(timer), this.disk().syncDoneNanos(nowNanos, nowNanos), true);
  }

  work(): void {}
}

/**
 * Special values of a timer's delay: the timer fires when the disk has synced, or it was cancelled but the
 * sync still runs.
 */
const WHEN_SYNCED = -1;
const SYNC_ONLY = -2;

/**
 * The effects of a step on a thread. Sends, timers and syncs are collected until the step's cost is known.
 */
export class StepEffects extends BaseEffects {
  /** The time that the last flushed step spent blocked on the disk. */
  blockedNanos: Nanos = 0;
  /** The factor on the step's CPU time. */
  factor = 1;
  /** Receives the step's costs by kind of work, if its host has an account. */
  split: CpuSplit | undefined = undefined;
  /** The other runnable threads for each core, if computations take all cores, and otherwise 0. */
  rivals = 0;
  /** With rivals: the CPU time that the step used to receive its input. */
  cpuBeforeNanos: Nanos = 0;
  /** The time for which those threads kept the last flushed step off its core. */
  descheduledNanos: Nanos = 0;
  /** The computations of the last flushed step. The caller of `flush` removes them. */
  readonly computations: Requested[] = [];
  /**
   * The number of messages that this step has sent. Array entries beyond it are left over from earlier steps.
   */
  private sends = 0;
  private readonly sendTo: Address[] = [];
  private readonly sendMessage: Tagged[] = [];
  private readonly sendLink: Link[] = [];
  private readonly sendConnection: number[] = [];
  private readonly isUnwritten: boolean[] = [];
  /** The number of timers that this step has set. */
  private timersSet = 0;
  private readonly timerKeys: TimerName[] = [];
  private readonly timerAfterNanos: Nanos[] = [];
  /** The work that each of those timers waits for, or 0. */
  private readonly timerWorkNanos: Nanos[] = [];
  workNanos = 0;
  private readBytes: Bytes = 0;
  private readCount = 0;

  override get spentNanos(): Nanos {
    return this.momentNanos + toNanos(this.workNanos * this.factor) - this.world.nowNanos;
  }

  send(to: Address, message: Tagged, connection?: number): void {
    const { transport } = this.world;
    const link = transport.linkTo(this.process, to);
    if (connection !== undefined) transport.checkConnection(link, this.process, to, connection);
    const i = this.sends++;
    this.sendTo[i] = to;
    this.sendMessage[i] = this.checked ? frozenValue(message) : message;
    this.sendLink[i] = link;
    this.sendConnection[i] = connection ?? 0;
  }

  setTimer(timer: TimerValue, afterNanos: Nanos): void {
    this.noteTimer(timer, delayOf(this.process, timer, afterNanos));
  }

  override setTimerAtTick(timer: TimerValue, periodNanos: Nanos, phaseNanos: Nanos): void {
    this.forget(timerKey(timer));
    super.setTimerAtTick(timer, periodNanos, phaseNanos);
  }

  override cancelTimer(timer: TimerValue): void {
    const key = timerKey(timer);
    this.forget(key);
    super.cancelTimer(key);
  }

  sync(timer: TimerValue): void {
    this.noteTimer(timer, WHEN_SYNCED);
  }

  private noteTimer(timer: TimerValue, afterNanos: Nanos): void {
    const key = timerKey(timer);
    const i = this.timersSet++;
    this.timerKeys[i] = key;
    this.timerAfterNanos[i] = afterNanos;
    this.timerWorkNanos[i] = 0;
  }

  runsAhead(nanos: Nanos): boolean {
    return runsAhead(this.process, nanos, this.world.nowNanos);
  }

  computeBeforeTimer(nanos: Nanos): void {
    this.workNanos += charge(this.split, APPLICATION, -nanos);
    this.timerWorkNanos[this.timersSet - 1] = nanos;
  }

  work(kind: string, amount: number): void {
    if (kind === DISK_READ) {
      this.readBytes += amount;
      this.readCount++;
    } else {
      this.workNanos += this.process.costs!.workNanos(kind, amount, this.split);
    }
  }

  /**
   * Ends the step: adds the cost of its effects and applies them, except for messages that go to the thread's
   * `outbox`. Returns when the thread is free again.
   */
  flush(thread: number, outbox: Outbox | undefined): Nanos {
    const { process, world, factor, sends, sendTo, sendMessage, sendLink, sendConnection, isUnwritten } =
      this;
    const { transport, nowNanos } = world;
    const costs = process.costs!;
    let cpuNanos = this.workNanos;
    for (let i = 0; i < sends; i++) {
      const link = sendLink[i]!;
      const message = sendMessage[i]!;
      const writeNanos = outbox === undefined || link.pinned ? 0 : costs.writeNanos!(message);
      if (writeNanos > 0) {
        outbox!.add(sendTo[i]!, message, writeNanos);
        // `sendNanos` includes the write, which the outbox pays for later.
        charge(this.split, TCP, -writeNanos);
      }
      isUnwritten[i] = writeNanos > 0;
      const foreign = isForeign(link, sendConnection[i]!, thread);
      cpuNanos += foreign
        ? process.handOffNanos
        : Math.max(0, costs.sendNanos(message, this.split) - writeNanos);
    }
    let end = this.momentNanos + toNanos(cpuNanos * factor);
    this.workNanos = 0;
    this.blockedNanos = 0;
    this.descheduledNanos = 0;
    if (this.rivals > 0) {
      this.descheduledNanos = descheduledNanos(
        this.cpuBeforeNanos + cpuNanos * factor,
        this.rivals,
        process.cpu,
      );
      end += this.descheduledNanos;
      this.rivals = 0;
    }
    if (this.readCount > 0) end = this.readDisk(end);
    if (world.tracer !== undefined) world.tracer.effectNanos = end;
    for (let i = 0; i < sends; i++) {
      if (isUnwritten[i]) continue;
      const link = sendLink[i]!;
      const named = sendConnection[i]!;
      if (isForeign(link, named, thread)) {
        transport.handOff(link, process, sendTo[i]!, sendMessage[i]!, named, end);
      } else transport.transmit(link, process, thread, sendTo[i]!, sendMessage[i]!, named, nowNanos, end);
    }
    this.sends = 0;
    if (this.timersSet > 0) this.armTimers(end);
    return end;
  }

  /** Performs the step's disk reads sequentially, blocking the thread. */
  private readDisk(fromNanos: Nanos): Nanos {
    const disk = this.disk();
    const sizeBytes = this.readBytes / this.readCount;
    let end = fromNanos;
    for (; this.readCount > 0; this.readCount--) end += disk.readNanos(this.world.nowNanos, end, sizeBytes);
    this.readBytes = 0;
    this.blockedNanos = end - fromNanos;
    return end;
  }

  /** Arms the timers in call order, so that the last call for a timer wins. */
  private armTimers(endNanos: Nanos): void {
    const { process, world, timersSet, timerKeys, timerAfterNanos } = this;
    for (let i = 0; i < timersSet; i++) {
      const key = timerKeys[i]!;
      const after = timerAfterNanos[i]!;
      const workNanos = this.timerWorkNanos[i]!;
      if (workNanos > 0) {
        world.timers.arm(process, key, endNanos);
        this.computations.push({ timer: world.timers.detach(process, key), workNanos, afterNanos: after });
        continue;
      }
      let at = Math.min(FOREVER, endNanos + after);
      if (after < 0) at = this.disk().syncDoneNanos(world.nowNanos, endNanos);
      if (after !== SYNC_ONLY) world.timers.arm(process, key, at, after === WHEN_SYNCED);
    }
    this.timersSet = 0;
  }

  /** Discards this step's earlier calls for a timer. */
  private forget(key: TimerName): void {
    for (let i = this.timersSet - 1; i >= 0; i--) {
      if (this.timerKeys[i] !== key) continue;
      if (this.timerAfterNanos[i]! < 0) {
        this.timerAfterNanos[i] = SYNC_ONLY;
      } else {
        // The work was reported, so it is still done.
        this.workNanos += charge(this.split, APPLICATION, this.timerWorkNanos[i]!);
        this.timerWorkNanos.copyWithin(i, i + 1, this.timersSet);
        this.timerKeys.copyWithin(i, i + 1, this.timersSet);
        this.timerAfterNanos.copyWithin(i, i + 1, this.timersSet);
        this.timersSet--;
      }
    }
  }
}

/** Whether another thread than the one that runs this step owns the connection. */
function isForeign(link: Link, connection: number, thread: number): boolean {
  return link.handsOver && connectionOwner(link, connection) !== thread;
}

function delayOf(process: Process, timer: TimerValue, afterNanos: Nanos): Nanos {
  if (!(afterNanos >= 0)) {
    throw new RangeError(`${process.name} sets timer ${timerName(timer)} to expire after ${afterNanos} ns`);
  }
  return process.clock === undefined ? toNanos(afterNanos) : trueLength(process.clock, afterNanos);
}
