/**
 * Whether processes are up: booting, crashing, pausing (docs/guides/kernel.md, "Faults").
 *
 * An event belongs to one incarnation of its process. A crash changes the process's incarnation, and all events for the
 * old one are void. A pause marks it, so that events for it are noticed to miss and are held, in order, until it goes on.
 */

import {
  DELIVER,
  DOWN,
  HAND_OFF,
  INCARNATIONS,
  incarnationOf,
  PAUSED,
  threadOf,
  typeOf,
  WAKE_THREAD,
} from "../events/events.ts";
import type { TimerEntry } from "../events/timer-entry.ts";
import type { Timers } from "../events/timers.ts";
import {
  cpuFactor,
  type Executor,
  JOB_HAND_OFF,
  JOB_MESSAGE,
  JOB_TIMER,
  jobOf,
  kindOfJob,
  traceOfJob,
} from "../hosts/executor.ts";
import type { Address, Tagged } from "../machine.ts";
import type { Network } from "../network/network.ts";
import type { Transport } from "../network/transport.ts";
import type { Watches } from "../network/watches.ts";
import { settled } from "../structures/settled.ts";
import type { InputId } from "../trace/records.ts";
import type { Tracer } from "../trace/tracer.ts";
import type { Nanos } from "../units.ts";
import type { InstantEffects, StepEffects } from "./effects.ts";
import type { HeldInput, Process } from "./process.ts";

/** What a crash takes beside the process. */
export interface CrashOptions {
  /** With every process of its host, and with the writes that were not durable. Else the operating system keeps those. */
  readonly wholeHost?: boolean;
  /** `lost`: the host's disk comes back empty; implies `wholeHost`. */
  readonly disk?: "kept" | "lost";
}

/** What lives need of the simulation. */
interface World {
  readonly nowNanos: Nanos;
  readonly checked: boolean;
  readonly processes: readonly Process[];
  readonly watches: Watches;
  readonly network: Network;
  readonly transport: Transport;
  readonly timers: Timers;
  readonly tracer: Tracer | undefined;
  wake(address: Address): Process;
}

/** @internal */
export class Lives {
  private readonly world: World;
  private readonly incarnations: number[];
  private readonly executor: Executor;
  private readonly instant: InstantEffects;
  private readonly step: StepEffects;
  /** For processes that start in the middle of another one's step. */
  private readonly late: { readonly instant: InstantEffects; readonly step: StepEffects };

  /** `incarnations`: by address, the number of the process's current life, or DOWN. */
  constructor(
    world: World,
    incarnations: number[],
    executor: Executor,
    instant: InstantEffects,
    step: StepEffects,
    late: { readonly instant: InstantEffects; readonly step: StepEffects },
  ) {
    this.world = world;
    this.incarnations = incarnations;
    this.executor = executor;
    this.instant = instant;
    this.step = step;
    this.late = late;
  }

  boot(processes: readonly Process[]): void {
    for (const process of processes) {
      if (process.up) throw new Error(`${process.name} is already up`);
    }
    // All of them are there before the first one speaks, or what it sends to a later one would be lost.
    for (const process of processes) {
      process.up = true;
      this.incarnations[process.address] = process.boots++ % INCARNATIONS;
    }
    for (const process of processes) {
      const { nowNanos, tracer, transport } = this.world;
      if (process.asleep) {
        // As the start of the others is: what messages of one step share depends on it.
        if (process.costs === undefined) transport.stepNumber++;
        continue;
      }
      tracer?.instant(0, "start", "start", process.address, process.address, nowNanos);
      const ends = this.runStart(process, this.instant, this.step);
      tracer?.ends(nowNanos, ends, ends);
    }
  }

  /**
   * In the middle of the step that needs it, of which what it does is a part to a tracer. Lives that it has slept through drew how long their
   * start takes, like those of others.
   */
  startLate(process: Process): void {
    const { transport } = this.world;
    const slept = process.up ? process.boots - 1 : process.boots;
    if (process.costs !== undefined) for (let life = 0; life < slept; life++) cpuFactor(process);
    if (!process.up) return;
    const { stepNumber } = transport;
    this.runStart(process, this.late.instant, this.late.step);
    transport.stepNumber = stepNumber;
  }

  /**
   * Booting occupies no thread; what a machine with costs sends from `start` leaves when it has been paid for. Returns when that is.
   */
  private runStart(process: Process, instant: InstantEffects, step: StepEffects): Nanos {
    const { machine, config } = process.options;
    const { nowNanos, checked } = this.world;
    const out = process.costs === undefined ? instant : step;
    out.enter(process, nowNanos);
    if (out === step) {
      step.thread = 0;
      step.factor = cpuFactor(process);
    }
    const state = machine.start(config, out);
    process.cell[0] = checked ? settled(state) : state;
    return out === step ? step.flush(0, undefined) : nowNanos;
  }

  crash(process: Process, { wholeHost = false, disk = "kept" }: CrashOptions): void {
    if (!wholeHost && disk === "kept") {
      this.stop(this.world.wake(process.address), false);
      return;
    }
    const { host } = process;
    for (const each of this.world.processes) {
      if (each.host !== host) continue;
      if (each.asleep && !this.isMissed(each)) this.stopAsleep(each);
      else this.stop(this.world.wake(each.address), true);
    }
    host.disk?.crash(this.world.nowNanos, disk === "kept");
  }

  /** Whether a process that loses power is one that others find gone. */
  private isMissed(process: Process): boolean {
    const { processes, watches, network } = this.world;
    return watches
      .of(process.address)
      .some((watcher) => network.keepAliveNanos(process, processes[watcher]!) !== undefined);
  }

  /** It need not start to end: it has nothing that could be lost. */
  private stopAsleep(process: Process): void {
    if (!process.up) return;
    process.up = false;
    this.incarnations[process.address] = DOWN;
    this.world.watches.end(process.address);
  }

  private stop(process: Process, withHost: boolean): void {
    if (!process.up) return;
    const { timers, network } = this.world;
    process.up = false;
    const told = this.tellWatchers(process, withHost);
    this.incarnations[process.address] = DOWN;
    timers.cancelAll(process);
    this.executor.abandon(process);
    network.disconnect(process);
    for (const [watcher, atNanos] of told) network.holdBack(network.link(process, watcher), atNanos);
    process.generators.clear();
    process.cell[0] = undefined;
    this.world.transport.lostMessages += process.held.filter(
      ({ job }) => kindOfJob(job) !== JOB_TIMER,
    ).length;
    process.held.length = 0;
  }

  /**
   * The operating system closes the connections of a process that ends. One that has lost power tells nobody: a peer finds
   * out when its keep-alive remains without an answer. Returns who hears when of an end by a system that is still there: what a
   * next life sends comes behind that.
   */
  private tellWatchers(process: Process, withHost: boolean): [Process, Nanos][] {
    const { processes, watches, nowNanos, transport, network } = this.world;
    const told: [Process, Nanos][] = [];
    for (const address of watches.of(process.address)) {
      const watcher = processes[address]!;
      const afterNanos = withHost ? network.link(process, watcher).keepAliveNanos : 0;
      if (afterNanos === undefined) continue;
      const atNanos = transport.close(process, watcher, nowNanos, afterNanos);
      if (!withHost) told.push([watcher, atNanos]);
    }
    watches.end(process.address);
    return told;
  }

  watch(watcher: Process, peer: Address): void {
    const { processes, watches, nowNanos, transport, network } = this.world;
    const watched = processes[peer];
    if (watched === undefined) {
      throw new RangeError(`${watcher.name} watches address ${peer}, which nobody has`);
    }
    if (watched.up) {
      watches.add(watcher.address, peer);
      return;
    }
    const gone = this.world.wake(peer);
    // LOST is earlier than any moment, and holds nothing back.
    network.holdBack(network.link(gone, watcher), transport.close(gone, watcher, nowNanos, 0));
  }

  pause(process: Process): void {
    if (!process.up || this.isPaused(process)) return;
    this.incarnations[process.address]! += PAUSED;
    this.executor.suspend(process);
  }

  resume(process: Process): void {
    if (!this.isPaused(process)) return;
    this.incarnations[process.address]! -= PAUSED;
    this.executor.resume(process);
    for (const held of process.held.splice(0)) {
      if (kindOfJob(held.job) === JOB_TIMER) this.expire(process, held.payload as TimerEntry);
      else this.deliver(process, held);
    }
  }

  private isPaused({ address }: Process): boolean {
    return this.incarnations[address]! >= PAUSED;
  }

  /** An event is not for the process as it is now: held if that is only paused, else lost. */
  miss(meta: number, target: Address, source: Address, payload: unknown, trace: InputId): void {
    const life = this.incarnations[target]!;
    const process = this.world.processes[target]!;
    const type = typeOf(meta);
    const thread = threadOf(meta);
    if (life >= PAUSED && (life & INCARNATIONS) === incarnationOf(meta)) {
      if (type === WAKE_THREAD) process.threads[thread]!.wakePending = false;
      else {
        const job = jobOf(type === HAND_OFF ? JOB_HAND_OFF : JOB_MESSAGE, trace);
        process.held.push({ job, isUnread: type === DELIVER, thread, source, payload });
      }
    } else if (type !== WAKE_THREAD) {
      this.world.transport.lostMessages++;
    }
  }

  /** A timer of a paused process expires. */
  holdTimer(process: Process, entry: TimerEntry): void {
    entry.waits = true;
    process.held.push({ job: JOB_TIMER, isUnread: false, thread: 0, source: 0, payload: entry });
  }

  private deliver(process: Process, { job, isUnread, thread, source, payload }: HeldInput): void {
    if (process.costs === undefined) {
      const { nowNanos, tracer } = this.world;
      const { kind } = payload as Tagged;
      tracer?.instant(traceOfJob(job), "message", kind, process.address, source, nowNanos);
      this.instant.enter(process, nowNanos);
      process.bound.receive(process.cell, source, payload as Tagged, this.instant);
    } else if (isUnread) {
      this.executor.deliver(process, thread, job, source, payload);
    } else {
      this.executor.arrive(process, thread, job, source, payload);
    }
  }

  private expire(process: Process, entry: TimerEntry): void {
    // What was held before it may have cancelled it or set it again.
    if (!entry.live) return;
    if (process.costs === undefined) {
      const { nowNanos, timers, tracer } = this.world;
      timers.take(process, entry);
      tracer?.instant(entry.trace, "timer", entry.name, process.address, process.address, nowNanos);
      this.instant.enter(process, nowNanos);
      process.bound.timeout(process.cell, entry.name, this.instant);
    } else {
      this.executor.expire(process, entry);
    }
  }
}
