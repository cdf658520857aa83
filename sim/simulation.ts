/**
 * The simulation: processes on hosts that exchange messages over a network, on a virtual clock
 * (docs/guides/kernel.md).
 *
 * Hot code, guarded by `npm run bench -- --only phold` (no cost model) and `--only boki` (with hosts and
 * costs). An event is a few integers and at most one reference. The event loop runs steps without a cost
 * model directly, and passes the others to sim/hosts/executor.ts.
 *
 * This file has the clock and the event loop. Most other methods delegate: crashes and pauses to
 * processes/lifecycle.ts, callbacks for debuggers to processes/hooks.ts, the warm-up and the time series to
 * metrics/periods.ts, and the detection of endless runs to events/watchdog.ts.
 */

import { EventQueue } from "./events/event-queue.ts";
import {
  COMPUTE,
  CONTROL,
  DELIVER,
  DOWN,
  HAND_OFF,
  incarnationOf,
  metaOf,
  PAUSED,
  READ,
  TIMER,
  threadOf,
  typeOf,
  WAKE_CORES,
  WAKE_THREAD,
} from "./events/events.ts";
import { PROCESSES_MIN, Prefetcher } from "./events/prefetch.ts";
import { TieShuffler } from "./events/ties.ts";
import type { TimerEntry } from "./events/timer-entry.ts";
import { timerOf } from "./events/timer-key.ts";
import { Timers } from "./events/timers.ts";
import { SAMPLE_MASK, Watchdog } from "./events/watchdog.ts";
import { readingAt } from "./faults/clock.ts";
import { Executor } from "./hosts/executor.ts";
import { JOB_HAND_OFF, JOB_MESSAGE, jobOf } from "./hosts/jobs.ts";
import { type SeriesOfStation, StationReport, type StationRow } from "./hosts/station-report.ts";
import { SnapshotRegistry, type Snapshottable } from "./keepers.ts";
import type { Address, Tagged } from "./machine.ts";
import { Digest } from "./metrics/digest.ts";
import { Periods } from "./metrics/periods.ts";
import { Recorder } from "./metrics/recorder.ts";
import { Network } from "./network/network.ts";
import { RESEND, type Resend } from "./network/resends.ts";
import { type Connection, RETRANSMIT } from "./network/retransmissions.ts";
import { type Corrupt, type MessageCount, Transport } from "./network/transport.ts";
import { Watches } from "./network/watches.ts";
import { InstantEffects, StepEffects } from "./processes/effects.ts";
import { Hooks, type LifecycleFollower, type StepFollower } from "./processes/hooks.ts";
import type { Mode } from "./processes/interpreter.ts";
import { LazyProcesses } from "./processes/lazy-processes.ts";
import { type CrashOptions, Lifecycle } from "./processes/lifecycle.ts";
import { Names } from "./processes/names.ts";
import { OutOfBandSteps } from "./processes/out-of-band.ts";
import {
  createHost,
  createProcess,
  type Host,
  type HostOptions,
  type Process,
  type ProcessOptions,
} from "./processes/process.ts";
import { registerSelfCrashes, scheduleSelfCrash } from "./processes/self-crashes.ts";
import type { StepHook } from "./processes/step-hooks.ts";
import { type RandomState, streamFor } from "./random/streams.ts";
import type { SimulationOptions } from "./simulation-options.ts";
import { frozenValue } from "./structures/settled.ts";
import type { TraceOptions } from "./trace/records.ts";
import { Tracer } from "./trace/tracer.ts";
import type { Nanos } from "./units.ts";

export { stationMeans } from "./hosts/station-report.ts";
export type { Host } from "./processes/process.ts";

/**
 * A scheduled action from outside the processes, such as a fault or a probe. Controls are registered by name.
 * Register them before restoring a snapshot in which they are pending.
 */
export type Control = (simulation: Simulation, argument: unknown) => void;

/** The control behind `interrupt`. */
const INTERRUPT = "interrupt";

/**
 * A discrete-event simulation of processes on hosts that exchange messages, on a virtual clock in
 * nanoseconds. The same deployment and seed always produce the same events.
 *
 *     const simulation = new Simulation({ seed: 1, mode: "fast", routing: () => lan });
 *     const server = simulation.addProcess({ name: "server", role: "server", machine, config: undefined });
 *     simulation.start();
 *     simulation.run(2 * SECOND);
 *     console.log(simulation.recorder.results(), simulation.stateOf(server), String(simulation.digest));
 *
 * An invalid call, such as a duplicate name or an unknown address, throws immediately. Errors that a machine
 * throws propagate out of `run`.
 */
export class Simulation {
  readonly seed: string;
  readonly mode: Mode;
  /** @internal */
  readonly checked: boolean;
  /** @internal */
  readonly queue: EventQueue = new EventQueue();
  readonly network: Network;
  readonly recorder: Recorder;
  readonly digest: Digest = new Digest();
  readonly processes: Process[] = [];
  readonly hosts: Host[] = [];
  /** @internal */
  observer: SimulationOptions["observer"];
  /** @internal */
  readonly transport: Transport;
  /** @internal */
  readonly timers: Timers;
  /** @internal */
  readonly shuffler: TieShuffler | undefined;
  /** @internal */
  readonly watches: Watches = new Watches();
  nowNanos: Nanos = 0;
  /** The number of events executed. */
  events = 0;
  /** The number of events with the same time as their predecessor, for which tie-breaking could matter. */
  ties = 0;
  /** The attached tracer, if `trace` was called. */
  tracer: Tracer | undefined = undefined;
  /** @internal */
  readonly hooks: Hooks = new Hooks(this.processes);
  /** @internal */
  readonly periods: Periods;
  /** @internal */
  readonly watchdog: Watchdog;
  /** Steps see this object as `Effects.interceptor`. The kernel does not use it. @internal */
  interceptor: object | undefined = undefined;

  private readonly instant: InstantEffects;
  private readonly step: StepEffects;
  private readonly late: { readonly instant: InstantEffects; readonly step: StepEffects };
  private readonly executor: Executor;
  private readonly lifecycle: Lifecycle;
  private readonly prefetcher: Prefetcher;
  private readonly lazyProcesses: LazyProcesses;
  private readonly names = new Names();
  private readonly hostNames = new Set<string>();
  private readonly snapshotRegistry = new SnapshotRegistry();
  /** @internal */
  readonly stationReport: StationReport = new StationReport(this.processes);
  private readonly controls = new Map<string, Control>();
  /** Each process's current incarnation, or `DOWN`, by address. */
  private readonly incarnations: number[] = [];

  constructor(options: SimulationOptions) {
    const { seriesIntervalNanos = 0, warmupNanos = 0 } = options;
    const { queue, processes, incarnations } = this;
    this.seed = String(options.seed);
    this.mode = options.mode;
    this.checked = options.mode === "checked";
    this.observer = options.observer;
    this.recorder = new Recorder({
      history: options.history ?? false,
      completions: options.completions ?? false,
      seriesIntervalNanos,
      warmupNanos,
    });
    this.network = new Network(this.seed, options.routing, (address) => this.wake(address));
    this.transport = new Transport(
      queue,
      this.network,
      processes,
      incarnations,
      this.watches,
      corruptOf(options),
      (address) => this.wake(address),
    );
    this.timers = new Timers(queue, incarnations);
    this.instant = new InstantEffects(this);
    this.step = new StepEffects(this);
    this.executor = new Executor(
      this,
      queue,
      processes,
      incarnations,
      this.transport,
      this.timers,
      this.step,
      new OutOfBandSteps(this),
    );
    this.lazyProcesses = new LazyProcesses(this.seed, this.mode);
    this.prefetcher = new Prefetcher(queue, processes);
    this.late = { instant: new InstantEffects(this), step: new StepEffects(this) };
    this.lifecycle = new Lifecycle(this, incarnations, this.executor, this.instant, this.step, this.late);
    this.watchdog = new Watchdog(this, options.eventsMax ?? Number.POSITIVE_INFINITY);
    this.shuffler =
      options.shuffleTies === true ? new TieShuffler(queue, streamFor(this.seed, "ties")) : undefined;
    this.registerControl(RESEND, (_, each) => this.transport.resend(each as Resend, this.nowNanos));
    this.registerControl(RETRANSMIT, (_, each) => this.transport.retransmissions.expire(each as Connection));
    registerSelfCrashes(this);
    this.periods = new Periods(this, options);
  }

  // ---- Running --------------------------------------------------------------------------------------------

  /** Executes every event up to and including `untilNanos`, and advances the clock to that time. */
  run(untilNanos: Nanos): void {
    const { queue, digest, processes, incarnations, instant, executor, shuffler, watchdog, tracer } = this;
    const { eventsMax } = watchdog;
    const prefetches = processes.length >= PROCESSES_MIN;
    let untilPrefetch = 1;
    this.step.renewObserve();
    for (;;) {
      if (prefetches && --untilPrefetch === 0) untilPrefetch = this.prefetcher.prefetch();
      const before = queue.now;
      const slot = shuffler === undefined ? queue.pop(untilNanos) : shuffler.pop(untilNanos);
      if (slot < 0) break;
      const time = queue.times[slot]!;
      const target = queue.targets[slot]!;
      const source = queue.sources[slot]!;
      const meta = queue.metas[slot]!;
      const payload = queue.payloads[slot];
      this.nowNanos = time;
      if (time === before && (++this.ties & SAMPLE_MASK) === 0) watchdog.checkProgress(slot);
      if (this.events++ >= eventsMax) throw watchdog.tooManyEvents(slot);
      digest.event(time, meta, target, source);
      const trace = tracer === undefined ? 0 : tracer.comes(slot, time);
      switch (typeOf(meta)) {
        case DELIVER: {
          if (incarnationOf(meta) !== incarnations[target]) {
            this.lifecycle.miss(meta, target, source, payload, trace);
            break;
          }
          const process = processes[target]!;
          if (process.costs === undefined) {
            tracer?.instant(trace, "message", (payload as Tagged).kind, target, source, time);
            instant.enter(process, time);
            process.bound.receive(process.cell, source, payload as Tagged, instant);
          } else {
            executor.deliver(process, threadOf(meta), jobOf(JOB_MESSAGE, trace), source, payload);
          }
          break;
        }
        case TIMER: {
          // Crashes and cancellations remove timers from the queue, so this one is live.
          const process = processes[target]!;
          const entry = payload as TimerEntry;
          if (incarnations[target]! >= PAUSED) {
            this.lifecycle.holdTimer(process, entry);
            break;
          }
          if (process.costs === undefined) {
            this.timers.take(process, entry);
            tracer?.instant(entry.trace, "timer", entry.name, target, target, time);
            instant.enter(process, time);
            process.bound.timeout(process.cell, timerOf(entry), instant);
          } else {
            executor.expire(process, entry);
          }
          break;
        }
        case WAKE_THREAD:
          if (incarnationOf(meta) === incarnations[target]) {
            executor.wakeThread(processes[target]!, threadOf(meta));
          } else {
            this.lifecycle.miss(meta, target, source, payload, 0);
          }
          break;
        case WAKE_CORES:
          executor.wakeCores(this.hosts[target]!);
          break;
        case COMPUTE:
          executor.computations.wake(this.hosts[target]!);
          break;
        case HAND_OFF:
          if (incarnationOf(meta) === incarnations[target]) {
            executor.arrive(processes[target]!, threadOf(meta), jobOf(JOB_HAND_OFF, trace), source, payload);
          } else {
            this.lifecycle.miss(meta, target, source, payload, trace);
          }
          break;
        case READ:
          if (incarnationOf(meta) === incarnations[target]) {
            executor.arrive(processes[target]!, threadOf(meta), jobOf(JOB_MESSAGE, trace), source, payload);
          } else {
            this.lifecycle.miss(meta, target, source, payload, trace);
          }
          break;
        default: {
          const [name, argument] = payload as [string, unknown];
          if (name === INTERRUPT) return;
          this.controlOf(name)(this, argument);
        }
      }
    }
    this.nowNanos = untilNanos;
  }

  /** Makes `run` return at the current time, after the events that are already due. A step may call it. @internal */
  interrupt(): void {
    this.queue.push(this.nowNanos, 0, 0, metaOf(CONTROL, 0, 0, 0), [INTERRUPT, undefined]);
  }

  registerControl(name: string, control: Control): void {
    this.controls.set(name, control);
  }

  /** Schedules a registered control. */
  at(timeNanos: Nanos, control: string, argument: unknown): void {
    this.controlOf(control);
    this.queue.push(timeNanos, 0, 0, metaOf(CONTROL, 0, 0, 0), [control, argument]);
  }

  /** Cancels a control that is scheduled for a later time. @internal */
  cancelControl(control: string, argument: unknown): void {
    const { queue } = this;
    const slot = queue.payloads.findIndex(
      (each) => Array.isArray(each) && each[0] === control && each[1] === argument,
    );
    if (slot >= 0) queue.cancel(queue.ticket(slot));
  }

  private controlOf(name: string): Control {
    const control = this.controls.get(name);
    if (control === undefined) throw new Error(`no control is named ${name}`);
    return control;
  }

  // ---- Building -------------------------------------------------------------------------------------------

  addHost(options: HostOptions): Host {
    if (this.hostNames.has(options.name)) throw new Error(`two hosts are named ${options.name}`);
    this.hostNames.add(options.name);
    const host = createHost(options, this.hosts.length, this.seed);
    this.hosts.push(host);
    if (host.nic.out.nanosPerByte > 0) this.network.limitLines();
    return host;
  }

  /**
   * Adds a process and returns its address. It boots when `start` is called. Addresses count from 0 in the
   * order of these calls. Names must be unique, because they select the random streams.
   */
  addProcess<Config>(options: ProcessOptions<Config>): Address {
    const { name } = options;
    const address = this.processes.length;
    this.names.add(name, address);
    const host = options.host ?? this.addHost({ name, cores: 1 });
    this.processes.push(
      options.startsLate === true
        ? this.lazyProcesses.create(options, address, host)
        : createProcess(options, address, host, this.seed, this.mode),
    );
    this.incarnations.push(DOWN);
    return address;
  }

  /**
   * Adds `count` lazy processes, named `options.name` followed by 1, 2 and so on. Returns the first address.
   * @internal
   */
  addLazyProcesses(options: ProcessOptions & { readonly host: Host }, count: number): Address {
    const first = this.processes.length;
    this.names.addRow(options.name, count, first);
    for (let i = 0; i < count; i++) {
      this.processes.push(this.lazyProcesses.create(options, first + i, options.host, i + 1));
      this.incarnations.push(DOWN);
    }
    return first;
  }

  /**
   * Returns a process, first creating it in full if it is lazy. A lazy process that is up runs its `start`
   * now. @internal
   */
  wake(address: Address): Process {
    const process = this.processes[address]!;
    if (!process.isLazy) return process;
    const full = this.prepare(process);
    this.lifecycle.startLate(full);
    return full;
  }

  /** Replaces a lazy process with a full one, without starting it. @internal */
  prepare(lazy: Process): Process {
    const process = this.lazyProcesses.materialize(lazy);
    this.hooks.attach(process);
    this.stationReport.addStarting(process);
    this.processes[process.address] = process;
    return process;
  }

  addressOf(name: string): Address {
    const address = this.names.addressOf(name);
    if (address === undefined) throw new Error(`no process is named ${name}`);
    return address;
  }

  /** @internal */
  findAddress(name: string): Address | undefined {
    return this.names.addressOf(name);
  }

  /** @internal */
  hasHost(name: string): boolean {
    return this.hostNames.has(name);
  }

  /** Boots every process that is down, in address order. */
  start(): void {
    this.bootAll(this.processes.filter((process) => !process.up).map(({ address }) => address));
  }

  // ---- Lifecycle and faults (docs/reference/kernel.md) ----------------------------------------------------

  /** Whether the process is up. A paused process is up. */
  isUp(address: Address): boolean {
    return this.processes[address]!.up;
  }

  /**
   * Crashes a process, which loses its volatile state. Messages in flight to it are lost; those that it has
   * sent are not.
   */
  crash(address: Address, options: CrashOptions = {}): void {
    this.lifecycle.crash(this.processes[address]!, options);
  }

  /** Boots processes that are down. Their disks keep whatever survived the crash. */
  boot(...addresses: readonly Address[]): void {
    this.bootAll(addresses);
  }

  /** Returns the time on a process's clock, which a fault may skew. @internal */
  clockOf(address: Address): Nanos {
    const { clock } = this.processes[address]!;
    return clock === undefined ? this.nowNanos : readingAt(clock, this.nowNanos);
  }

  /** Gives other effects to every later `start`, for a caller that drives the steps instead of `run`. @internal */
  bootWith(effects: InstantEffects): void {
    this.lifecycle.instant = effects;
  }

  /** Like `boot`, for more addresses than fit in an argument list. @internal */
  bootAll(addresses: readonly Address[]): void {
    this.lifecycle.boot(addresses.map((address) => this.processes[address]!));
    this.hooks.afterStart(addresses);
  }

  /** Pauses a process until `resume`, and holds its inputs. It has no effect on a process that is down. */
  pause(address: Address): void {
    this.lifecycle.pause(this.wake(address));
  }

  resume(address: Address): void {
    this.lifecycle.resume(this.processes[address]!);
  }

  /**
   * Resets the connections between two groups of processes. Messages in flight in both directions are lost.
   * Pipes and datagrams are not affected.
   */
  reset(group: readonly Address[], other: readonly Address[]): void {
    this.transport.reset(new Set(group), new Set(other), this.nowNanos);
  }

  /** Implements `Effects.watch`. @internal */
  watch(watcher: Process, peer: Address): void {
    this.lifecycle.watch(watcher, peer);
  }

  /** Implements `Effects.crash`. The current step completes first. @internal */
  crashItself(process: Process, restartNanos: Nanos): void {
    scheduleSelfCrash(this, process, restartNanos);
  }

  /** Implements `Effects.setParallelism`. @internal */
  setParallelism(process: Process, pool: number, threads: number): void {
    const { pools, poolStart, costs } = process;
    const { shared = false, threads: all = 0, name = "" } = pools[pool] ?? {};
    if (!shared || !(Number.isInteger(threads) && threads >= 1 && threads <= all)) {
      throw new RangeError(
        `${process.name} cannot set a parallelism of ${threads} for pool ${pool} (${name}, ${shared ? `shared, ${all} threads` : "not shared"})`,
      );
    }
    if (costs !== undefined) this.executor.setParallelism(process, poolStart[pool]!, threads);
  }

  /** Sets a process's CPU speed, as a fraction of normal. It also applies to running computations. @internal */
  setSpeed(address: Address, speed: number): void {
    this.executor.setSpeed(this.processes[address]!, speed);
  }

  /** Stalls a host's disk until `untilNanos`, which also delays the syncs in progress. */
  stallDisk(host: Host, untilNanos: Nanos): void {
    const { disk } = host;
    if (disk === undefined) throw new Error(`host ${host.name} has no disk to stall`);
    const byNanos = disk.stall(this.nowNanos, untilNanos);
    if (byNanos === 0) return;
    for (const process of this.processes) {
      if (process.host === host) this.timers.postponeSyncs(process, this.nowNanos, byNanos);
    }
  }

  // ---- Observing ------------------------------------------------------------------------------------------

  /**
   * Attaches a tracer, which records the cause and the timing of every later step. Call it at most once,
   * outside `run`. Tracing does not affect the run.
   */
  trace(options: TraceOptions = {}): Tracer {
    if (this.tracer !== undefined) throw new Error("the simulation already has a tracer");
    const tracer = new Tracer(options);
    this.tracer = tracer;
    this.transport.tracer = tracer;
    this.timers.tracer = tracer;
    this.executor.tracer = tracer;
    this.transport.retransmissions.tracer = tracer;
    this.network.moments = tracer.link;
    if (this.shuffler !== undefined) this.shuffler.tracer = tracer;
    return tracer;
  }

  /**
   * Calls the follower before and after every later step of a process. The callbacks must not change
   * anything.
   */
  followSteps(address: Address, follower: StepFollower): void {
    this.hooks.followSteps(this.wake(address), follower);
  }

  /**
   * Like `followSteps`, for all processes, and including their starts and crashes. Call it at most once, after
   * adding the processes. Lazy processes stay lazy. @internal
   */
  followAllSteps(hook: StepHook): void {
    this.hooks.followAllSteps(hook);
  }

  /** Calls the follower after every later start or crash. It must not change anything. @internal */
  followLifecycle(follower: LifecycleFollower): void {
    this.hooks.followLifecycle(follower);
  }

  /** Adds an observer to the one in the options. @internal */
  addObserver(added: NonNullable<SimulationOptions["observer"]>): void {
    const { observer } = this;
    this.observer = (at, observation, nowNanos) => {
      observer?.(at, observation, nowNanos);
      added(at, observation, nowNanos);
    };
    for (const effects of [this.instant, this.step, this.late.instant, this.late.step])
      effects.renewObserve();
  }

  // ---- Results --------------------------------------------------------------------------------------------

  /** The number of messages that a fault dropped, or whose receiver had crashed or restarted. */
  get lostMessages(): number {
    return this.transport.lostMessages;
  }

  /** Messages sent since the end of the warm-up, by kind in the order of first use. */
  messageCounts(): MessageCount[] {
    return this.transport.messageCounts();
  }

  /**
   * Returns the counters of every station since the end of the warm-up. A pool is summed over its threads.
   */
  stations(): StationRow[] {
    return Array.from(this.stationReport.rows(this.nowNanos), ([row]) => row);
  }

  /** The utilisation of each station in each interval. */
  get stationSeries(): readonly SeriesOfStation[] {
    return Array.from(this.stationReport.series(), ([series]) => series);
  }

  /** Returns the state of a process. In fast mode this is the live object, so do not modify it. */
  stateOf(address: Address): unknown {
    return this.processes[address]!.cell[0];
  }

  /** Whether a `slowCpu` fault has lengthened a step of the process since a time. @internal */
  wasSlowedSince(address: Address, nanos: Nanos): boolean {
    return this.executor.wasSlowedSince(this.processes[address]!, nanos);
  }

  // ---- Snapshots, see sim/snapshot.ts ---------------------------------------------------------------------

  /** Includes an object's state in this simulation's snapshots. Call it before restoring one, too. */
  keep(name: string, keeper: Snapshottable): void {
    this.snapshotRegistry.add(name, keeper);
  }

  /** @internal */
  saveOwn(): object {
    if (this.tracer !== undefined) {
      throw new Error(
        "a traced simulation cannot be saved, because its trace IDs would be invalid after a restore",
      );
    }
    const { nowNanos, events, ties } = this;
    return {
      numbers: { nowNanos, events, ties },
      incarnations: [...this.incarnations],
      watches: this.watches.save(),
      transport: this.transport.save(),
      series: this.stationReport.save(),
      ties: this.shuffler?.stream.save(),
      kept: this.snapshotRegistry.save(),
    };
  }

  /** @internal */
  restoreOwn(saved: object): void {
    const { numbers, incarnations, watches, transport, series, ties, kept } = saved as Record<string, object>;
    Object.assign(this, numbers);
    this.tracer?.forgetEvents();
    this.incarnations.splice(0, this.incarnations.length, ...(incarnations as number[]));
    this.watches.restore(watches!);
    this.transport.restore(transport!);
    this.stationReport.restore(series!);
    if (ties !== undefined) this.shuffler?.stream.restore(ties as RandomState);
    this.snapshotRegistry.restore(kept!);
  }
}

/** In checked mode, a corrupted message is frozen like any other. */
function corruptOf({ corrupt, mode }: SimulationOptions): Corrupt {
  if (corrupt === undefined) return () => undefined;
  return mode === "checked" ? (message, below) => frozenValue(corrupt(message, below)) : corrupt;
}
