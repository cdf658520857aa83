/**
 * The lifecycle of processes: booting, crashing and pausing (docs/reference/kernel.md).
 *
 * An event belongs to one incarnation of its process. A crash changes the incarnation, which invalidates all
 * events for the old one. A pause flags the incarnation, so that events do not match it and are held in order
 * until the process resumes.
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
import { timerOf } from "../events/timer-key.ts";
import type { Timers } from "../events/timers.ts";
import { cpuFactor, type Executor } from "../hosts/executor.ts";
import { JOB_HAND_OFF, JOB_MESSAGE, JOB_TIMER, jobOf, kindOfJob, traceOfJob } from "../hosts/jobs.ts";
import type { Address, Effects, Tagged } from "../machine.ts";
import type { Network } from "../network/network.ts";
import type { Transport } from "../network/transport.ts";
import type { Watches } from "../network/watches.ts";
import { frozenValue } from "../structures/settled.ts";
import type { InputId } from "../trace/records.ts";
import type { Tracer } from "../trace/tracer.ts";
import type { Nanos } from "../units.ts";
import type { InstantEffects, StepEffects } from "./effects.ts";
import type { Hooks } from "./hooks.ts";
import type { HeldInput, Process } from "./process.ts";
import { expectFinished, withStep } from "./step-errors.ts";

/** The scope of a crash. */
export interface CrashOptions {
  /**
   * Crashes every process of the host and loses unsynced writes. Otherwise the operating system keeps those
   * writes.
   */
  readonly wholeHost?: boolean;
  /** With `lost`, the host restarts with an empty disk. This implies `wholeHost`. */
  readonly disk?: "kept" | "lost";
}

/** The parts of the simulation that the lifecycle uses. */
interface World {
  readonly nowNanos: Nanos;
  readonly checked: boolean;
  readonly processes: readonly Process[];
  readonly watches: Watches;
  readonly network: Network;
  readonly transport: Transport;
  readonly timers: Timers;
  readonly tracer: Tracer | undefined;
  readonly hooks: Hooks;
  wake(address: Address): Process;
}

/** @internal */
export class Lifecycle {
  private readonly world: World;
  private readonly incarnations: number[];
  private readonly executor: Executor;
  /** The effects of `start` and of held inputs, for processes without a cost model. */
  instant: InstantEffects;
  private readonly step: StepEffects;
  /** Separate effects for a lazy process that starts in the middle of another process's step. */
  private readonly late: { readonly instant: InstantEffects; readonly step: StepEffects };

  /** `incarnations` holds each process's current incarnation, or `DOWN`, by address. */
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
    // Mark all processes as up before any starts, or its messages to the others would be lost.
    for (const process of processes) {
      process.up = true;
      this.incarnations[process.address] = process.boots++ % INCARNATIONS;
    }
    for (const process of processes) {
      const { nowNanos, tracer, transport } = this.world;
      if (process.isLazy) {
        // Count the step as an eager start would, because step numbers determine the choice of connections.
        if (process.costs === undefined) transport.stepNumber++;
        continue;
      }
      tracer?.instant(0, "start", "start", process.address, process.address, nowNanos);
      const ends = this.runStart(process, this.instant, this.step);
      tracer?.ends(nowNanos, ends, ends);
    }
    for (const process of processes) for (const late of process.held.splice(0)) this.deliver(process, late);
  }

  /**
   * Starts a lazy process during the step that needs it; a tracer attributes its effects to that step. Each
   * incarnation in which it stayed lazy consumes the random number that its start would have used.
   */
  startLate(process: Process): void {
    const { transport } = this.world;
    const skipped = process.up ? process.boots - 1 : process.boots;
    if (process.costs !== undefined)
      for (let incarnation = 0; incarnation < skipped; incarnation++) cpuFactor(process);
    if (!process.up) return;
    const { stepNumber } = transport;
    this.runStart(process, this.late.instant, this.late.step);
    transport.stepNumber = stepNumber;
  }

  /**
   * Runs `start`, which occupies no thread. With a cost model, its messages leave after its CPU time. Returns
   * that time.
   */
  private runStart(process: Process, instant: InstantEffects, step: StepEffects): Nanos {
    const { machine, config } = process.options;
    const { nowNanos, checked, hooks } = this.world;
    const { stepHook } = hooks;
    const out = process.costs === undefined ? instant : step;
    out.enter(process, nowNanos);
    if (out === step) {
      step.thread = 0;
      step.split = undefined;
      step.factor = cpuFactor(process);
      for (const thread of process.threads)
        if (thread.parallelism !== thread.servers) thread.limitTo(thread.servers, nowNanos);
    }
    const start = (effects: Effects): void => {
      let state: unknown;
      try {
        state = machine.start(config, effects);
      } catch (error) {
        throw withStep(error, `${process.name}, starting`);
      }
      expectFinished(state, "start", process.name);
      process.cell[0] = checked ? frozenValue(state) : state;
    };
    if (stepHook === undefined) start(out);
    else stepHook.step(process, { kind: "start" }, out, start);
    return out === step ? step.flush(0, undefined) : nowNanos;
  }

  crash(process: Process, { wholeHost = false, disk = "kept" }: CrashOptions): void {
    const { hooks, processes } = this.world;
    if (!wholeHost && disk === "kept") {
      hooks.aroundCrash(process, [process], () => this.stop(this.world.wake(process.address), false));
      return;
    }
    const { host } = process;
    const victims = processes.filter((each) => each.host === host);
    hooks.aroundCrash(process, victims, () => {
      this.stopWithHost(victims);
      host.disk?.crash(this.world.nowNanos, disk === "kept");
    });
  }

  private stopWithHost(victims: readonly Process[]): void {
    for (const { address } of victims) {
      // Stopping an earlier victim can replace a lazy process with a full one.
      const each = this.world.processes[address]!;
      if (each.isLazy && !this.isMissed(each)) this.stopLazy(each);
      else this.stop(this.world.wake(each.address), true);
    }
  }

  /** Whether any watcher would detect this process's power loss. */
  private isMissed(process: Process): boolean {
    const { processes, watches, network } = this.world;
    return watches
      .of(process.address)
      .some((watcher) => network.keepAliveNanos(process, processes[watcher]!) !== undefined);
  }

  /** Crashes a lazy process without starting it, since it has no state to lose. */
  private stopLazy(process: Process): void {
    if (!process.up) return;
    process.up = false;
    this.incarnations[process.address] = DOWN;
    this.world.watches.end(process.address);
  }

  private stop(process: Process, withHost: boolean): void {
    if (!process.up) return;
    const { timers, network } = this.world;
    process.up = false;
    const notified = this.notifyWatchers(process, withHost);
    this.incarnations[process.address] = DOWN;
    timers.cancelAll(process);
    this.executor.abandon(process);
    network.disconnect(process);
    this.world.transport.retransmissions.disconnect(
      ({ from, to }) => from === process.address || to === process.address,
    );
    for (const [watcher, atNanos] of notified) network.holdBack(network.link(process, watcher), atNanos);
    process.generators.clear();
    process.cell[0] = undefined;
    this.world.transport.lostMessages += process.held.filter(
      ({ job }) => kindOfJob(job) !== JOB_TIMER,
    ).length;
    process.held.length = 0;
  }

  /**
   * Notifies the watchers of a crashed process. The operating system closes its connections immediately, but
   * after a power loss a peer notices only when its keep-alive times out. Returns the arrival times of the
   * immediate notifications, which messages of the next incarnation must not overtake.
   */
  private notifyWatchers(process: Process, withHost: boolean): [Process, Nanos][] {
    const { processes, watches, nowNanos, transport, network } = this.world;
    const notified: [Process, Nanos][] = [];
    for (const address of watches.of(process.address)) {
      const watcher = processes[address]!;
      const afterNanos = withHost ? network.link(process, watcher).keepAliveNanos : 0;
      if (afterNanos === undefined) continue;
      const atNanos = transport.close(process, watcher, nowNanos, afterNanos);
      if (!withHost) notified.push([watcher, atNanos]);
    }
    watches.end(process.address);
    return notified;
  }

  watch(watcher: Process, peer: Address): void {
    const { processes, watches, nowNanos, transport, network } = this.world;
    const watched = processes[peer];
    if (watched === undefined) {
      throw new RangeError(`${watcher.name} watches address ${peer}, but no process has that address`);
    }
    if (watched.up) {
      watches.add(watcher.address, peer);
      return;
    }
    const gone = this.world.wake(peer);
    // LOST is negative, so a lost notification delays nothing.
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

  /**
   * Handles an event that does not match its process's incarnation. It is held if the process is paused, and
   * otherwise lost, unless a link rule lets it outlive the restart.
   */
  miss(meta: number, target: Address, source: Address, payload: unknown, trace: InputId): void {
    const incarnation = this.incarnations[target]!;
    const process = this.world.processes[target]!;
    const type = typeOf(meta);
    const thread = threadOf(meta);
    if (incarnation >= PAUSED && (incarnation & INCARNATIONS) === incarnationOf(meta)) {
      if (type === WAKE_THREAD) process.threads[thread]!.wakePending = false;
      else {
        const job = jobOf(type === HAND_OFF ? JOB_HAND_OFF : JOB_MESSAGE, trace);
        process.held.push({ job, isUnread: type === DELIVER, thread, source, payload });
      }
    } else if (
      type === DELIVER &&
      this.world.network.outlivesRestart(this.world.processes[source]!, process)
    ) {
      const late = { job: jobOf(JOB_MESSAGE, trace), isUnread: true, thread, source, payload };
      if (process.up && incarnation < PAUSED) this.deliver(process, late);
      else process.held.push(late);
    } else if (type !== WAKE_THREAD) {
      this.world.transport.lostMessages++;
    }
  }

  /** Holds an expired timer of a paused process. */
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
    // An earlier held input may have cancelled or reset the timer.
    if (!entry.live) return;
    if (process.costs === undefined) {
      const { nowNanos, timers, tracer } = this.world;
      timers.take(process, entry);
      tracer?.instant(entry.trace, "timer", entry.name, process.address, process.address, nowNanos);
      this.instant.enter(process, nowNanos);
      process.bound.timeout(process.cell, timerOf(entry), this.instant);
    } else {
      this.executor.expire(process, entry);
    }
  }
}
