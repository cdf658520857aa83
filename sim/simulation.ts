/**
 * The simulation: processes on hosts, exchanging messages over a network on a virtual clock (docs/guides/kernel.md).
 *
 * Hot code, guarded by `npm run bench -- --only phold` (the contract alone) and `--only boki` (with hosts and costs). One
 * event is a few integers in the queue's arrays and at most one reference. The loop switches on the event's type; a step of
 * a process without a cost model runs straight from it, one with costs goes through sim/hosts/executor.ts.
 */

import { EventQueue } from "./events/event-queue.ts";
import {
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
import { LookAhead, PROCESSES_MIN } from "./events/prefetch.ts";
import { TieShuffler } from "./events/ties.ts";
import type { TimerEntry } from "./events/timer-entry.ts";
import { Timers } from "./events/timers.ts";
import { Executor, JOB_HAND_OFF, JOB_MESSAGE, jobOf } from "./hosts/executor.ts";
import { type SeriesOfStation, StationReport, type StationRow } from "./hosts/station-report.ts";
import { Keepers, type Snapshottable } from "./keepers.ts";
import type { Address, Tagged, TimerName } from "./machine.ts";
import { Digest } from "./metrics/digest.ts";
import { Recorder } from "./metrics/recorder.ts";
import { Network } from "./network/network.ts";
import { type Corrupt, type MessageCount, Transport } from "./network/transport.ts";
import { Watches } from "./network/watches.ts";
import { InstantEffects, StepEffects } from "./processes/effects.ts";
import type { Mode } from "./processes/interpreter.ts";
import { Sleepers, standInFor } from "./processes/lazy-processes.ts";
import { type CrashOptions, Lives } from "./processes/lifecycle.ts";
import { Names } from "./processes/names.ts";
import {
  createHost,
  createProcess,
  type Host,
  type HostOptions,
  type Process,
  type ProcessOptions,
} from "./processes/process.ts";
import { type RandomState, streamFor } from "./random/streams.ts";
import type { SimulationOptions } from "./simulation-options.ts";
import { settled } from "./structures/settled.ts";
import type { TraceOptions } from "./trace/records.ts";
import { Tracer } from "./trace/tracer.ts";
import type { Nanos } from "./units.ts";

export { stationMeans } from "./hosts/station-report.ts";
export type { Host } from "./processes/process.ts";

/**
 * A thing to do at a moment of the run that is not a message: a fault, a probe. Registered by name under every simulation
 * that is to restore a snapshot in which one is pending.
 */
export type Control = (simulation: Simulation, argument: unknown) => void;

/** Controls of processes that end by themselves. */
const CRASH_ITSELF = "crash itself";
const RESTART = "restart";

/** A process that has ended in its n-th life. */
interface EndedProcess {
  readonly address: Address;
  readonly boots: number;
  readonly restartNanos: Nanos;
}

/** Who wants to see every step of a process. `name`: of the message or the timer; `from`: the sender of a message. */
export interface StepFollower {
  readonly before: () => void;
  readonly after: (kind: "message" | "timer", name: TimerName, from: Address | undefined) => void;
}

/**
 * Processes on hosts that exchange messages over a network, on a virtual clock of nanoseconds. The same build with the same seed is the same
 * run, event by event.
 *
 *     const simulation = new Simulation({ seed: 1, mode: "fast", routing: () => lan });
 *     const server = simulation.addProcess({ name: "server", role: "server", machine, config: undefined });
 *     simulation.start();
 *     simulation.run(2 * SECOND);
 *     console.log(simulation.recorder.results(), simulation.stateOf(server), String(simulation.digest));
 *
 * What is wrong with the build (two processes of one name, an address that nobody has) is an `Error` at the call that does it. What a machine
 * throws comes out of `run`.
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
  readonly observer: SimulationOptions["observer"];
  /** @internal */
  readonly transport: Transport;
  /** @internal */
  readonly timers: Timers;
  /** @internal */
  readonly watches: Watches = new Watches();
  nowNanos: Nanos = 0;
  /** Events executed. */
  events = 0;
  /** Events that shared their moment with the one before: where the order of simultaneous events could matter. */
  ties = 0;
  /** Follows what causes what; see `trace`. */
  tracer: Tracer | undefined = undefined;

  private readonly instant: InstantEffects;
  private readonly step: StepEffects;
  private readonly executor: Executor;
  private readonly lives: Lives;
  private readonly lookAhead: LookAhead;
  private readonly sleepers: Sleepers;
  private readonly shuffler: TieShuffler | undefined;
  private readonly eventsMax: number;
  private readonly names = new Names();
  private readonly hostNames = new Set<string>();
  private readonly keepers = new Keepers();
  /** @internal */
  readonly stationReport: StationReport = new StationReport(this.processes);
  private readonly controls = new Map<string, Control>();
  private readonly seriesIntervalNanos: Nanos;
  private readonly seriesFromNanos: Nanos;
  /** So many times `seriesIntervalNanos` is an interval of the series. @internal */
  seriesSteps = 1;
  /** By address: the number of the process's current life, or DOWN. */
  private readonly incarnations: number[] = [];

  constructor(options: SimulationOptions) {
    const { seriesIntervalNanos = 0, warmupNanos = 0 } = options;
    const { queue, processes, incarnations } = this;
    this.seed = String(options.seed);
    this.mode = options.mode;
    this.checked = options.mode === "checked";
    this.observer = options.observer;
    this.seriesIntervalNanos = seriesIntervalNanos;
    this.seriesFromNanos = options.seriesFromNanos ?? 0;
    this.recorder = new Recorder({
      history: options.history ?? false,
      completions: options.completions ?? false,
      seriesIntervalNanos,
      warmupNanos,
    });
    this.network = new Network(this.seed, options.routing, (sleeper) => this.wake(sleeper));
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
    );
    this.sleepers = new Sleepers(this.seed, this.mode);
    this.lookAhead = new LookAhead(queue, processes);
    this.lives = new Lives(this, incarnations, this.executor, this.instant, this.step, {
      instant: new InstantEffects(this),
      step: new StepEffects(this),
    });
    this.eventsMax = options.eventsMax ?? Number.POSITIVE_INFINITY;
    this.shuffler =
      options.shuffleTies === true ? new TieShuffler(queue, streamFor(this.seed, "ties")) : undefined;
    this.registerControl("interval", () => this.closeInterval());
    this.registerControl("warm", () => this.resetCounts());
    this.registerControl(CRASH_ITSELF, (_, ended) => this.endItself(ended as EndedProcess));
    this.registerControl(RESTART, (_, ended) => {
      const { address, boots } = ended as EndedProcess;
      if (!this.isUp(address) && this.processes[address]!.boots === boots) this.boot(address);
    });
    if (warmupNanos > 0) this.at(warmupNanos, "warm", undefined);
    if (seriesIntervalNanos > 0)
      this.at(options.seriesFromNanos ?? seriesIntervalNanos, "interval", undefined);
  }

  // ---- Building ----------------------------------------------------------------------------------------------------

  addHost(options: HostOptions): Host {
    if (this.hostNames.has(options.name)) throw new Error(`two hosts are named ${options.name}`);
    this.hostNames.add(options.name);
    const host = createHost(options, this.hosts.length, this.seed);
    this.hosts.push(host);
    if (host.nic.out.nanosPerByte > 0) this.network.limitLines();
    return host;
  }

  /**
   * Adds a process; it starts when `start` is called. Addresses are dense, in the order of these calls. Random streams go
   * by name, so a name is given once.
   */
  addProcess<Config>(options: ProcessOptions<Config>): Address {
    const { name } = options;
    const address = this.processes.length;
    this.names.add(name, address);
    const host = options.host ?? this.addHost({ name, cores: 1 });
    this.processes.push(
      options.startsLate === true
        ? this.sleepers.create(options, address, host)
        : createProcess(options, address, host, this.seed, this.mode),
    );
    this.incarnations.push(DOWN);
    return address;
  }

  /** Adds so many processes that start late, whose names are that of the options followed by 1, 2, …. Returns the first. @internal */
  addSleepers(options: ProcessOptions & { readonly host: Host }, count: number): Address {
    const first = this.processes.length;
    this.names.addRow(options.name, count, first);
    for (let i = 0; i < count; i++) {
      this.processes.push(this.sleepers.create(options, first + i, options.host, i + 1));
      this.incarnations.push(DOWN);
    }
    return first;
  }

  /** What happens to a process that starts late happens to it awake: it starts, if it would be up. @internal */
  wake(address: Address): Process {
    const process = this.processes[address]!;
    if (!process.asleep) return process;
    const awake = this.prepare(process);
    this.lives.startLate(awake);
    return awake;
  }

  /** Gives a sleeper all that it needs to start. @internal */
  prepare(sleeper: Process): Process {
    const process = this.sleepers.awaken(sleeper);
    this.stationReport.awaken(process);
    this.processes[process.address] = process;
    return process;
  }

  addressOf(name: string): Address {
    const address = this.names.addressOf(name);
    if (address === undefined) throw new Error(`no process is named ${name}`);
    return address;
  }

  /** Starts every process that is not up, in the order of addresses. */
  start(): void {
    this.lives.boot(this.processes.filter((process) => !process.up));
  }

  // ---- Running -----------------------------------------------------------------------------------------------------

  /** Executes every event up to and including `untilNanos`; the clock then stands there. */
  run(untilNanos: Nanos): void {
    const { queue, digest, processes, incarnations, instant, executor, shuffler, eventsMax, tracer } = this;
    const looksAhead = processes.length >= PROCESSES_MIN;
    let untilLook = 1;
    for (;;) {
      if (looksAhead && --untilLook === 0) untilLook = this.lookAhead.look();
      const before = queue.now;
      const slot = shuffler === undefined ? queue.pop(untilNanos) : shuffler.pop(untilNanos);
      if (slot < 0) break;
      const time = queue.times[slot]!;
      const target = queue.targets[slot]!;
      const source = queue.sources[slot]!;
      const meta = queue.metas[slot]!;
      const payload = queue.payloads[slot];
      if (time === before) this.ties++;
      this.nowNanos = time;
      if (this.events++ >= eventsMax) throw new RangeError(`the run has more than ${eventsMax} events`);
      digest.event(time, meta, target, source);
      const trace = tracer === undefined ? 0 : tracer.comes(slot, time);
      switch (typeOf(meta)) {
        case DELIVER: {
          if (incarnationOf(meta) !== incarnations[target]) {
            this.lives.miss(meta, target, source, payload, trace);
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
          // Crashes and cancellations take a timer out of the queue: one that comes is wanted.
          const process = processes[target]!;
          const entry = payload as TimerEntry;
          if (incarnations[target]! >= PAUSED) {
            this.lives.holdTimer(process, entry);
            break;
          }
          if (process.costs === undefined) {
            this.timers.take(process, entry);
            tracer?.instant(entry.trace, "timer", entry.name, target, target, time);
            instant.enter(process, time);
            process.bound.timeout(process.cell, entry.name, instant);
          } else {
            executor.expire(process, entry);
          }
          break;
        }
        case WAKE_THREAD:
          if (incarnationOf(meta) === incarnations[target]) {
            executor.wakeThread(processes[target]!, threadOf(meta));
          } else {
            this.lives.miss(meta, target, source, payload, 0);
          }
          break;
        case WAKE_CORES:
          executor.wakeCores(this.hosts[target]!);
          break;
        case HAND_OFF:
          if (incarnationOf(meta) === incarnations[target]) {
            executor.arrive(processes[target]!, threadOf(meta), jobOf(JOB_HAND_OFF, trace), source, payload);
          } else {
            this.lives.miss(meta, target, source, payload, trace);
          }
          break;
        case READ:
          if (incarnationOf(meta) === incarnations[target]) {
            executor.arrive(processes[target]!, threadOf(meta), jobOf(JOB_MESSAGE, trace), source, payload);
          } else {
            this.lives.miss(meta, target, source, payload, trace);
          }
          break;
        default: {
          const [name, argument] = payload as [string, unknown];
          this.controlOf(name)(this, argument);
        }
      }
    }
    this.nowNanos = untilNanos;
  }

  /**
   * From now on a tracer records what causes what, and where the time of every step goes; to be called between runs, once.
   * Nothing the run does depends on it.
   */
  trace(options: TraceOptions = {}): Tracer {
    if (this.tracer !== undefined) throw new Error("the simulation is traced already");
    const tracer = new Tracer(options);
    this.tracer = tracer;
    this.transport.tracer = tracer;
    this.timers.tracer = tracer;
    this.executor.tracer = tracer;
    this.network.moments = tracer.link;
    if (this.shuffler !== undefined) this.shuffler.tracer = tracer;
    return tracer;
  }

  /**
   * Calls before and after every step of a process from now on. For looking only: nothing the run does depends on it, and whoever is
   * called must change nothing.
   */
  followSteps(address: Address, { before, after }: StepFollower): void {
    const process = this.wake(address);
    const { bound } = process;
    process.bound = {
      receive(cell, from, message, out) {
        before();
        bound.receive(cell, from, message, out);
        after("message", message.kind, from);
      },
      timeout(cell, timer, out) {
        before();
        bound.timeout(cell, timer, out);
        after("timer", timer, undefined);
      },
    };
  }

  registerControl(name: string, control: Control): void {
    this.controls.set(name, control);
  }

  /** Schedules a registered control. */
  at(timeNanos: Nanos, control: string, argument: unknown): void {
    this.controlOf(control);
    this.queue.push(timeNanos, 0, 0, metaOf(CONTROL, 0, 0, 0), [control, argument]);
  }

  private controlOf(name: string): Control {
    const control = this.controls.get(name);
    if (control === undefined) throw new Error(`no control is named ${name}`);
    return control;
  }

  // ---- Who is up, and what goes wrong: docs/guides/kernel.md, "Faults" --------------------------------------------------------

  /** Whether the process runs; one that is paused does. */
  isUp(address: Address): boolean {
    return this.processes[address]!.up;
  }

  /** The process is gone with all its volatile state. Messages under way to it are lost, those it has sent are not. */
  crash(address: Address, options: CrashOptions = {}): void {
    this.lives.crash(this.processes[address]!, options);
  }

  /** Boots processes that are down; their machines find on their disks what is left. */
  boot(...addresses: readonly Address[]): void {
    this.bootAll(addresses);
  }

  /** More than a call may have arguments. @internal */
  bootAll(addresses: readonly Address[]): void {
    this.lives.boot(addresses.map((address) => this.processes[address]!));
  }

  /** The process does nothing until `resume`; what comes for it waits. Nothing happens to one that is down. */
  pause(address: Address): void {
    this.lives.pause(this.wake(address));
  }

  resume(address: Address): void {
    this.lives.resume(this.processes[address]!);
  }

  /**
   * The connections between processes of one group and of another break: what is under way on them, in both directions, is
   * lost. Pipes and datagrams have no connection that could break.
   */
  reset(group: readonly Address[], other: readonly Address[]): void {
    this.transport.reset(new Set(group), new Set(other), this.nowNanos);
  }

  /** For effects. @internal */
  watch(watcher: Process, peer: Address): void {
    this.lives.watch(watcher, peer);
  }

  /** For effects. The step that asks for it ends first. @internal */
  crashItself({ address, boots }: Process, restartNanos: Nanos): void {
    this.at(this.nowNanos, CRASH_ITSELF, { address, boots, restartNanos } satisfies EndedProcess);
  }

  private endItself({ address, boots, restartNanos }: EndedProcess): void {
    if (!this.isUp(address) || this.processes[address]!.boots !== boots) return;
    this.crash(address);
    this.at(this.nowNanos + restartNanos, RESTART, { address, boots });
  }

  /** For effects. @internal */
  setParallelism(process: Process, pool: number, threads: number): void {
    const { pools, poolStart, costs } = process;
    const { shared = false, threads: all = 0, name = "" } = pools[pool] ?? {};
    if (!shared || !(Number.isInteger(threads) && threads >= 1 && threads <= all)) {
      throw new RangeError(
        `${process.name} cannot let ${threads} threads work of pool ${pool} (${name}, ${shared ? `shared, ${all} threads` : "not shared"})`,
      );
    }
    if (costs !== undefined) this.executor.setParallelism(process, poolStart[pool]!, threads);
  }

  /** The disk of a host serves nobody until then; syncs that are under way take so much longer. */
  stallDisk(host: Host, untilNanos: Nanos): void {
    const { disk } = host;
    if (disk === undefined) throw new Error(`host ${host.name} has no disk to stall`);
    const byNanos = disk.stall(this.nowNanos, untilNanos);
    if (byNanos === 0) return;
    for (const process of this.processes) {
      if (process.host === host) this.timers.postponeSyncs(process, this.nowNanos, byNanos);
    }
  }

  // ---- Results -----------------------------------------------------------------------------------------------------

  /** Messages that found their receiver crashed or restarted, or that a fault swallowed. */
  get lostMessages(): number {
    return this.transport.lostMessages;
  }

  /** Messages sent since the end of the warm-up, by kind in the order of first use. */
  messageCounts(): MessageCount[] {
    return this.transport.messageCounts();
  }

  /** Every station with what it did since the end of the warm-up. Pools are summed over their threads. */
  stations(): StationRow[] {
    return Array.from(this.stationReport.rows(this.nowNanos), ([row]) => row);
  }

  /** How busy each station was, interval by interval. */
  get stationSeries(): readonly SeriesOfStation[] {
    return Array.from(this.stationReport.series(), ([series]) => series);
  }

  /** The state of a process; in fast mode the live object, to be read only. */
  stateOf(address: Address): unknown {
    return this.processes[address]!.cell[0];
  }

  private resetCounts(): void {
    const now = this.nowNanos;
    this.stationReport.beforeReset(now);
    let before: Process | undefined;
    for (const each of this.processes) {
      const process = standInFor(each);
      if (process !== before) for (const thread of process.threads) thread.resetCounts(now);
      before = process;
    }
    for (const { cores, nic, disk } of this.hosts) {
      cores.resetCounts(now);
      nic.out.resetCounts(now);
      nic.in.resetCounts(now);
      disk?.resetCounts(now);
    }
    this.transport.resetCounts();
    this.recorder.resetCounters();
  }

  private closeInterval(): void {
    const interval = this.seriesIntervalNanos;
    if ((this.nowNanos - this.seriesFromNanos) % (interval * this.seriesSteps) === 0) {
      this.recorder.closeInterval();
      this.stationReport.closeInterval(this.nowNanos);
    }
    this.at(this.nowNanos + interval, "interval", undefined);
  }

  /** Puts the state of something that belongs to this run into its snapshots. To be done before a restore as well. */
  keep(name: string, keeper: Snapshottable): void {
    this.keepers.add(name, keeper);
  }

  // ---- Snapshots, see sim/snapshot.ts --------------------------------------------------------------------------------

  /** @internal */
  saveOwn(): object {
    if (this.tracer !== undefined) {
      throw new Error(
        "what is under way in a traced simulation has numbers that mean nothing in another: it is not saved",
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
      kept: this.keepers.save(),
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
    this.keepers.restore(kept!);
  }
}

/** In checked mode an altered message is frozen like any other. */
function corruptOf({ corrupt, mode }: SimulationOptions): Corrupt {
  if (corrupt === undefined) return () => undefined;
  return mode === "checked" ? (message, below) => settled(corrupt(message, below)) : corrupt;
}
