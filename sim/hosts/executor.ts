/**
 * Executes the steps of processes that have a cost model. A job acquires its thread, then a core of the host,
 * and then runs (docs/reference/kernel.md). The host model's effects on CPU time are in hyperthreads.ts,
 * cpu-caches.ts, wake-ups.ts, time-slices.ts and neighbours.ts. Work that is too long for a step is a computation
 * (computing/), from which steps take the cores that they need.
 *
 * A step is atomic: a crash happens before or after it. Its messages leave when its CPU time ends, even if
 * the process crashes in between. A crash discards the jobs that wait for a thread or a core, and the
 * contents of outboxes.
 *
 * Hot code, guarded by `npm run bench -- --only boki`. A job that finds its thread and a core free runs
 * directly from the event that delivered it. Queued jobs share one pending wake-up event per station.
 */

import { WAKE_UPS } from "../cpu-kinds.ts";
import type { EventQueue } from "../events/event-queue.ts";
import { metaOf, READ, THREADS_MAX, WAKE_CORES, WAKE_THREAD } from "../events/events.ts";
import type { TimerEntry } from "../events/timer-entry.ts";
import { timerOf } from "../events/timer-key.ts";
import type { Timers } from "../events/timers.ts";
import type { Address, Tagged } from "../machine.ts";
import type { HandOff, Transport } from "../network/transport.ts";
import type { StepEffects } from "../processes/effects.ts";
import type { OutOfBandSteps } from "../processes/out-of-band.ts";
import type { Host, Process } from "../processes/process.ts";
import type { InputId } from "../trace/records.ts";
import type { Tracer } from "../trace/tracer.ts";
import { FOREVER, type Nanos, toNanos } from "../units.ts";
import { Computations, type Threads } from "./computing/computations.ts";
import { cacheRefillNanos, preemptionNanos } from "./cpu-caches.ts";
import { hyperthreadFactor, idleHyperthread } from "./hyperthreads.ts";
import {
  JOB_HAND_OFF,
  JOB_IO,
  JOB_MESSAGE,
  JOB_TIMER,
  jobOf,
  kindOfJob,
  nameOfInput,
  TRACED_AS,
  traceOfJob,
} from "./jobs.ts";
import type { Outbox } from "./outbox.ts";
import type { Station } from "./station.ts";
import { computingBeside, preemptionWait, SLICE_NANOS } from "./time-slices.ts";
import {
  runtimeWakeNanos,
  spinNanos,
  takeOwnSpinningCore,
  takeSharedSpinningCore,
  wakeLatencyNanos,
} from "./wake-ups.ts";

/** Passed instead of a core if the job has none yet. */
const ANY_CORE = -1;

/**
 * A message that a reader thread reads, and its destination thread. The tracer follows the message, not the
 * reader's job.
 */
interface Reading {
  readonly message: Tagged;
  readonly thread: number;
  readonly trace: InputId;
}

export class Executor implements Threads {
  readonly computations: Computations;
  /** The time at which each process last used CPU time under a `slowCpu` fault. */
  private readonly slowedAtNanos = new Map<Address, Nanos>();
  private readonly clock: { readonly nowNanos: Nanos };
  private readonly queue: EventQueue;
  private readonly processes: readonly Process[];
  private readonly incarnations: readonly number[];
  private readonly transport: Transport;
  private readonly timers: Timers;
  private readonly step: StepEffects;
  private readonly outOfBand: OutOfBandSteps;
  /**
   * The running job's CPU time factor, and the times at which it gets its core, begins its own work and ends. V8
   * would allocate these numbers on the heap for every job if they were arguments or results.
   */
  private factor = 1;
  private startsNanos: Nanos = 0;
  private worksNanos: Nanos = 0;
  private endsNanos: Nanos = 0;
  tracer: Tracer | undefined = undefined;

  constructor(
    clock: { readonly nowNanos: Nanos },
    queue: EventQueue,
    processes: readonly Process[],
    incarnations: readonly number[],
    transport: Transport,
    timers: Timers,
    step: StepEffects,
    outOfBand: OutOfBandSteps,
  ) {
    this.clock = clock;
    this.queue = queue;
    this.processes = processes;
    this.incarnations = incarnations;
    this.transport = transport;
    this.timers = timers;
    this.step = step;
    this.outOfBand = outOfBand;
    this.computations = new Computations(clock, queue, processes, incarnations, this);
  }

  /** Delivers a message to a thread, through a reader thread if the process has any. */
  deliver(process: Process, thread: number, job: number, source: Address, message: unknown): void {
    if (process.outOfBand?.has((message as Tagged).kind)) {
      this.outOfBand.receive(process, source, message as Tagged, traceOfJob(job));
      return;
    }
    const hasReader = process.readers > 0 && thread < process.ioThreadCount;
    if (hasReader && process.costs!.skipsReader?.(message as Tagged) !== true)
      this.read(process, thread, job, source, message as Tagged);
    else this.arrive(process, thread, job, source, message);
  }

  /** Queues a message for a reader. Each connection has a fixed reader, so its messages stay in order. */
  private read(process: Process, thread: number, job: number, source: Address, message: Tagged): void {
    const { tracer } = this;
    const trace = tracer === undefined ? 0 : traceOfJob(this.traced(tracer, process, job, source, message));
    tracer?.toRead(trace, this.clock.nowNanos);
    const reader = process.firstReader + (spread(source + thread) % process.readers);
    this.arrive(process, reader, JOB_IO, source, { message, thread, trace } satisfies Reading);
  }

  /** Passes a message from its reader to its destination thread, when the reader's CPU time ends. */
  private passOn(process: Process, source: Address, reading: Reading, atNanos: Nanos): void {
    const { message, thread, trace } = reading;
    const meta = metaOf(READ, thread, this.incarnations[process.address]!, 0);
    const event = this.queue.push(atNanos, process.address, source, meta, message);
    this.tracer?.mark(event, trace);
  }

  /** Runs a job on its thread, or queues it if the thread is busy. */
  arrive(process: Process, thread: number, job: number, source: Address, payload: unknown): void {
    const station = process.threads[thread]!;
    const now = this.clock.nowNanos;
    const its = this.tracer === undefined ? job : this.traced(this.tracer, process, job, source, payload);
    const server = station.freeServer(now);
    const waitNanos =
      server >= 0 && station.preempted > 0 ? preemptionWait(process, station, server, now) : 0;
    if (server >= 0 && waitNanos === 0) {
      this.execute(process, thread, server, ANY_CORE, its, source, payload);
      return;
    }
    station.enqueue(its, source, 0, now, payload);
    this.ensureThreadWake(process, thread, station, now + waitNanos);
  }

  queueTimer(process: Process, thread: number, timer: TimerEntry): void {
    this.arrive(process, thread, jobOf(JOB_TIMER, timer.trace), 0, timer);
  }

  continueWith(process: Process, thread: number, timer: TimerEntry): void {
    const station = process.threads[thread]!;
    const now = this.clock.nowNanos;
    let job = jobOf(JOB_TIMER, timer.trace);
    if (this.tracer !== undefined) job = this.traced(this.tracer, process, job, 0, timer);
    const server = station.idleServer(now);
    if (server < 0) {
      station.enqueue(job, 0, 0, now, timer);
      return;
    }
    // The thread has computed until now, so it needs no wake-up.
    station.release(server, now);
    this.execute(process, thread, server, ANY_CORE, job, 0, timer);
  }

  /** Handles an expired timer. Successive timers run on the threads of their pool round-robin. */
  expire(process: Process, entry: TimerEntry): void {
    if (process.outOfBand?.has(entry.name)) {
      this.outOfBand.expire(process, entry);
      return;
    }
    const pool = process.costs!.pool?.(undefined, entry.name) ?? 0;
    const size = process.poolStations[pool]!;
    const thread = process.poolStart[pool]! + (size === 1 ? 0 : process.timerTurn++ % size);
    entry.waits = true;
    this.queueTimer(process, thread, entry);
  }

  /** Records the job's arrival with the tracer, and returns the job with its possibly new trace ID. */
  private traced(tracer: Tracer, process: Process, job: number, source: Address, payload: unknown): number {
    const kind = kindOfJob(job);
    if (kind === JOB_IO) return job;
    const name = nameOfInput(kind, payload);
    const from = kind === JOB_MESSAGE ? source : process.address;
    const { nowNanos } = this.clock;
    const trace = tracer.reaches(traceOfJob(job), TRACED_AS[kind]!, name, process.address, from, nowNanos);
    return jobOf(kind, trace);
  }

  wakeThread(process: Process, thread: number): void {
    const station = process.threads[thread]!;
    const now = this.clock.nowNanos;
    if (!station.wakePending || station.wakeAtNanos !== now) return;
    station.wakePending = false;
    if (station.waiting === 0) return;
    const queue = station.queues[0]!;
    const job = queue.headKind;
    const source = queue.headSource;
    const payload = queue.headPayload;
    const server = station.idleServer(now);
    // A shared pool's parallelism may have dropped since this wake-up was scheduled.
    if (server >= 0) {
      station.dequeue(queue, 0, now);
      this.execute(process, thread, server, ANY_CORE, job, source, payload);
    }
    this.ensureThreadWake(process, thread, station);
  }

  wakeCores(host: Host): void {
    const cores = host.cores;
    const now = this.clock.nowNanos;
    if (!cores.wakePending || cores.wakeAtNanos !== now) return;
    cores.wakePending = false;
    for (let index = 0; index < cores.queues.length; index++) {
      for (let queue = cores.nextQueue(index); queue.length > 0; queue = cores.nextQueue(index)) {
        const core = cores.serverFor(index, now);
        if (core < 0) break;
        this.runNext(cores, index, core);
      }
    }
    while (cores.queueEach) {
      const overdue = cores.serverAwaitedSince(now - SLICE_NANOS);
      const core = overdue < 0 ? -1 : cores.idleServer(now);
      if (core < 0) break;
      this.runNext(cores, overdue, core);
    }
    this.ensureCoresWake(host);
  }

  /** Runs the next job of a run queue on a free core. */
  private runNext(cores: Station, index: number, core: number): void {
    const queue = cores.nextQueue(index);
    const job = queue.headKind;
    const source = queue.headSource;
    const payload = queue.headPayload;
    const process = this.processes[ownerAddress(queue.headOwner)]!;
    const thread = queue.headOwner % THREADS_MAX;
    cores.dequeue(queue, index, this.clock.nowNanos);
    this.execute(process, thread, process.threads[thread]!.heldServer(), core, job, source, payload);
    this.ensureThreadWake(process, thread, process.threads[thread]!);
  }

  /** Handles a crash: discards the process's computations, and its jobs that wait for a thread or a core. */
  abandon(process: Process): void {
    const now = this.clock.nowNanos;
    this.computations.abandon(process);
    for (const thread of process.threads) thread.clear(now);
    process.cores.drop(now, (owner) => ownerAddress(owner) === process.address);
    process.suspended.length = 0;
    for (const outbox of process.outboxes ?? []) outbox.length = 0;
    this.computations.plan(process.host);
  }

  /**
   * Handles a pause. Jobs that wait for a core are set aside and keep their threads. Jobs that wait for a
   * thread stay queued, and computations stop.
   */
  suspend(process: Process): void {
    const dropped = process.cores.drop(
      this.clock.nowNanos,
      (owner) => ownerAddress(owner) === process.address,
    );
    process.suspended.push(...dropped);
    this.computations.plan(process.host);
  }

  resume(process: Process): void {
    this.computations.plan(process.host);
    this.runSuspended(process);
  }

  /** The jobs that were set aside look for a core again, and threads continue with their queues. */
  runSuspended(process: Process): void {
    for (const { kind, source, owner, payload } of process.suspended.splice(0)) {
      const thread = owner % THREADS_MAX;
      this.execute(process, thread, process.threads[thread]!.heldServer(), ANY_CORE, kind, source, payload);
    }
    for (const [thread, station] of process.threads.entries()) {
      this.ensureThreadWake(process, thread, station);
    }
  }

  /** Returns a core on which the thread can run now, or -1. */
  private freeCore(process: Process, station: Station, server: number, now: Nanos): number {
    const own = takeOwnSpinningCore(process, station, server, now);
    if (own >= 0) return own;
    const { cores } = process;
    if (!cores.queueEach) return cores.freeServer(now);
    const lastCore = station.lastCore(server);
    if (process.host.siblingSlowdown === undefined) return cores.unclaimedServer(lastCore, now);
    return idleHyperthread(cores, lastCore, now);
  }

  /** Queues a job for a core. The job keeps its thread meanwhile. */
  private awaitCore(
    process: Process,
    thread: number,
    server: number,
    job: number,
    source: Address,
    payload: unknown,
  ): void {
    const station = process.threads[thread]!;
    station.hold(server);
    const wanted = process.cores.queueEach ? station.lastCore(server) : 0;
    const owner = process.address * THREADS_MAX + thread;
    const now = this.clock.nowNanos;
    process.cores.enqueue(job, source, owner, now, payload, process.urgent, wanted);
    this.ensureCoresWake(process.host);
  }

  /** Sets a job aside until its process's quota is refilled. The job keeps its thread meanwhile. */
  private awaitQuota(
    process: Process,
    thread: number,
    server: number,
    job: number,
    source: Address,
    payload: unknown,
  ): void {
    const now = this.clock.nowNanos;
    process.threads[thread]!.hold(server);
    const owner = process.address * THREADS_MAX + thread;
    process.suspended.push({ kind: job, source, owner, arrivalNanos: now, payload });
    this.tracer?.throttles(traceOfJob(job), process.quota!.refillNanos - now);
    this.computations.awaitRefill(process);
    this.computations.plan(process.host);
  }

  /** Frees the thread of a job that has become obsolete. */
  private release(process: Process, station: Station, server: number): void {
    station.release(server, this.clock.nowNanos);
    if (station.preempted > 0) this.computations.plan(process.host);
  }

  /**
   * Defers the write of an outbox that already had `earlier` messages. The write is queued behind the jobs
   * that were waiting when the first message was added, so a turn ends even if jobs keep arriving.
   */
  private awaitWrite(process: Process, thread: number, outbox: Outbox, earlier: number, ends: Nanos): void {
    if (earlier === 0) process.threads[thread]!.enqueue(JOB_IO, 0, 0, this.clock.nowNanos, undefined);
    if (this.tracer !== undefined) outbox.traceWaits(this.tracer, process.address, earlier, ends);
  }

  /** Sets how many threads of a shared pool may run concurrently. */
  setParallelism(process: Process, thread: number, threads: number): void {
    const station = process.threads[thread]!;
    station.limitTo(threads, this.clock.nowNanos);
    this.reconsider(process, thread);
  }

  setSpeed(process: Process, speed: number): void {
    if (process.speed !== 1 && this.computations.isComputing(process))
      this.slowedAtNanos.set(process.address, this.clock.nowNanos);
    process.speed = speed;
    this.computations.plan(process.host);
  }

  wasSlowedSince(process: Process, nanos: Nanos): boolean {
    if (process.speed !== 1 && this.computations.isComputing(process)) return true;
    return (this.slowedAtNanos.get(process.address) ?? -1) >= nanos;
  }

  /** A thread may have become free before the pending wake-up, which is then superseded. */
  reconsider(process: Process, thread: number): void {
    const station = process.threads[thread]!;
    if (station.wakePending && station.nextFreeNanos() < station.wakeAtNanos) station.wakePending = false;
    this.ensureThreadWake(process, thread, station);
  }

  /** Schedules a wake-up for the time when the thread becomes free, if jobs are queued for it. */
  private ensureThreadWake(
    process: Process,
    thread: number,
    station: Station,
    notBeforeNanos: Nanos = 0,
  ): void {
    if (station.wakePending || station.waiting === 0) return;
    const freeAt = station.nextFreeNanos();
    // The thread is held by a computation or waits for a core. The end of either will restart it.
    if (freeAt === FOREVER) return;
    const at = Math.max(this.clock.nowNanos, freeAt, notBeforeNanos);
    station.wakePending = true;
    station.wakeAtNanos = at;
    const meta = metaOf(WAKE_THREAD, thread, this.incarnations[process.address]!, 0);
    this.queue.push(at, process.address, 0, meta, undefined);
  }

  private ensureCoresWake(host: Host): void {
    const cores = host.cores;
    if (cores.waiting === 0) return;
    // With one run queue, the pending wake-up is always the earliest. With several, another core may be free
    // sooner.
    if (cores.wakePending && !cores.queueEach) return;
    const now = this.clock.nowNanos;
    let at = Math.max(now, cores.nextFreeNanos());
    const overdue = cores.queueEach ? cores.serverAwaitedSince(at - SLICE_NANOS) : -1;
    if (overdue >= 0) {
      const anyFreeAt = cores.idleServer(now) >= 0 ? now : cores.nextEndNanos(now);
      at = Math.min(at, Math.max(anyFreeAt, cores.awaitedSinceNanos(overdue) + SLICE_NANOS));
    }
    if (cores.wakePending && cores.wakeAtNanos <= at) return;
    cores.wakePending = true;
    cores.wakeAtNanos = at;
    this.queue.push(at, host.index, 0, metaOf(WAKE_CORES, 0, 0, 0), undefined);
  }

  /**
   * Runs a job on a thread that is free, or that the job has held while it waited for a core. The job runs on
   * the given core or on any free core, and otherwise waits for one. Its effects apply when its CPU time
   * ends.
   */
  private execute(
    process: Process,
    thread: number,
    server: number,
    given: number,
    job: number,
    source: Address,
    payload: unknown,
  ): void {
    const now = this.clock.nowNanos;
    const station = process.threads[thread]!;
    const kind = kindOfJob(job);
    const waitedForCore = station.freeAtNanos(server) === FOREVER;
    process.host.sharing?.advance(now);
    if (kind === JOB_TIMER && !this.admitTimer(process, thread, server, payload as TimerEntry, waitedForCore))
      return;
    if (!waitedForCore) this.tracer?.getsThread(traceOfJob(job), now);
    if (process.quota?.isUsedUp(now) === true) {
      this.awaitQuota(process, thread, server, job, source, payload);
      return;
    }

    const spinning = given === ANY_CORE ? takeSharedSpinningCore(process, now) : -1;
    let core = spinning < 0 ? given : spinning;
    if (core === ANY_CORE) core = this.freeCore(process, station, server, now);
    if (core < 0) {
      this.awaitCore(process, thread, server, job, source, payload);
      return;
    }
    if (kind === JOB_HAND_OFF && this.transport.isStale(process, payload as HandOff)) {
      this.release(process, station, server);
      return;
    }

    // A job that takes over a spinning thread needs no wake-up and finds warm caches.
    const slept = spinning < 0 && now - station.idleSinceNanos(server) > spinNanos(process);
    this.startsNanos = slept && !waitedForCore ? now + wakeLatencyNanos(process) : now;
    const computing =
      process.host.sharing === undefined ? 0 : computingBeside(process, station, waitedForCore, now);
    this.sampleFactor(process, core, computing);
    // A reader touches little besides the message, so cold caches do not slow it.
    const reads = kind === JOB_IO && payload !== undefined;
    const refills = spinning < 0 && !reads;
    const preempts = given !== ANY_CORE && !reads;
    this.chargeResumption(process, station, server, core, slept, refills, preempts);

    this.tracer?.begins(traceOfJob(job), thread, server, now, this.startsNanos);
    if (!reads) this.transport.stepNumber++;
    const isStep = kind === JOB_MESSAGE || kind === JOB_TIMER;
    if (computing > 0 && isStep && !process.urgent) this.shareCore(process.cores, computing);
    this.endsNanos = isStep
      ? this.runStep(process, thread, kind, source, payload)
      : this.runIo(process, thread, kind, source, payload);
    this.occupy(process, thread, server, core, isStep);
  }

  /** Returns true if the timer needs a step. Otherwise discards the timer, or begins its computation. */
  private admitTimer(
    process: Process,
    thread: number,
    server: number,
    timer: TimerEntry,
    holdsThread: boolean,
  ): boolean {
    if (!timer.live) {
      // The timer was cancelled or set again while the job waited.
      if (holdsThread) this.release(process, process.threads[thread]!, server);
      return false;
    }
    if (timer.computation?.hasBegun !== false) return true;
    process.threads[thread]!.hold(server);
    this.computations.begin(process, thread, timer);
    this.computations.plan(process.host);
    return false;
  }

  /** Sets `factor` from the jitter, a slow CPU, noisy neighbours and a busy sibling hyperthread. */
  private sampleFactor(process: Process, core: number, computing: number): void {
    const now = this.clock.nowNanos;
    const { neighbours, siblingSlowdown } = process.host;
    this.factor = cpuFactor(process);
    if (neighbours !== undefined) this.factor *= neighbours.factorAt(now);
    if (siblingSlowdown !== undefined)
      this.factor *= hyperthreadFactor(process.cores, core, computing, siblingSlowdown, now);
  }

  /** Sets `worksNanos`, which follows the CPU time of the runtime's wake-up, cold caches and a preemption. */
  private chargeResumption(
    process: Process,
    station: Station,
    server: number,
    core: number,
    slept: boolean,
    refills: boolean,
    preempts: boolean,
  ): void {
    const now = this.clock.nowNanos;
    const { host } = process;
    let resumeNanos = slept ? runtimeWakeNanos(process) : 0;
    if (refills && host.coldCachesNanos > 0) {
      const idleNanos = Math.max(0, now - station.idleSinceNanos(server));
      resumeNanos += cacheRefillNanos(host, core, station.lastCore(server), idleNanos, now);
    }
    if (preempts) resumeNanos += preemptionNanos(host);
    const account = host.cpuAccount;
    if (account !== undefined) {
      account.factor = this.factor;
      account.job[WAKE_UPS] = resumeNanos;
    }
    this.step.split = account?.job;
    this.worksNanos = this.startsNanos + toNanos(resumeNanos * this.factor);
  }

  /** Makes the coming step share its core with the threads that compute (time-slices.ts). */
  private shareCore(cores: Station, computing: number): void {
    this.step.rivals = Math.max(
      0,
      (computing + cores.busyServers(this.clock.nowNanos) + 1) / cores.servers - 1,
    );
    this.step.cpuBeforeNanos = this.worksNanos - this.startsNanos;
  }

  /** Charges a job that has run to its thread, core and quota, and schedules the computations that it began. */
  private occupy(process: Process, thread: number, server: number, core: number, isStep: boolean): void {
    const now = this.clock.nowNanos;
    const { step, startsNanos, endsNanos } = this;
    const { cores, host } = process;
    const station = process.threads[thread]!;
    if (process.speed !== 1 && endsNanos > startsNanos) this.slowedAtNanos.set(process.address, now);
    // A thread that waits for the disk stays occupied, but releases its core.
    const blocked = isStep ? step.blockedNanos : 0;
    const descheduled = isStep ? step.descheduledNanos : 0;
    const cpuNanos = endsNanos - startsNanos - blocked - descheduled;
    const computes = step.computations.length > 0;
    const spin = computes ? 0 : spinNanos(process);
    station.occupy(server, endsNanos, cpuNanos + blocked);
    station.ranOn(server, core);
    cores.occupy(core, startsNanos + cpuNanos + spin, cpuNanos + spin);
    host.cpuAccount?.endJob(core, process.cpuKind, cpuNanos, spin);
    if (process.idle?.shared === true && !computes) cores.markSpinning(core);
    process.quota?.chargeStep(cpuNanos, now);
    if (computes) this.computations.schedule(process, thread, server, step.computations.splice(0));
    else if (host.sharing !== undefined && this.computations.isComputing(process))
      this.computations.plan(host);
  }

  /** Gives a message or timer to the state machine. Returns when the job ends. */
  private runStep(process: Process, thread: number, kind: number, source: Address, payload: unknown): Nanos {
    const { step, factor } = this;
    const { split } = step;
    const costs = process.costs!;
    step.thread = thread < process.ioThreadCount ? thread : 0;
    step.factor = factor;
    let taken = this.worksNanos;
    if (kind === JOB_TIMER) {
      const entry = payload as TimerEntry;
      if (entry.computation !== undefined) this.tracer?.computed(entry.computation.times);
      this.timers.take(process, entry);
      taken += toNanos(costs.timerNanos(entry.name, split) * factor);
      step.enter(process, taken);
      process.bound.timeout(process.cell, timerOf(entry), step);
    } else {
      taken += toNanos(costs.receiveNanos(payload as Tagged, split) * factor);
      step.enter(process, taken);
      process.bound.receive(process.cell, source, payload as Tagged, step);
    }
    if (step.rivals > 0) step.cpuBeforeNanos += taken - this.worksNanos;
    const { outboxes } = process;
    const outbox = outboxes !== undefined && thread < outboxes.length ? outboxes[thread] : undefined;
    const unwritten = outbox === undefined ? 0 : outbox.length;
    let ends = step.flush(thread, outbox);
    if (outbox !== undefined && outbox.length > unwritten) {
      if (outbox.isFull || (unwritten === 0 && process.threads[thread]!.waiting === 0)) {
        ends = outbox.write(this.transport, process, thread, factor, this.clock.nowNanos, ends, split);
      } else this.awaitWrite(process, thread, outbox, unwritten, ends);
    }
    this.tracer?.descheduled(step.descheduledNanos);
    this.tracer?.ends(taken + step.descheduledNanos, ends - step.blockedNanos, ends);
    return ends;
  }

  /** Sends a handed-off message, reads a message or writes the outbox. Returns when the job ends. */
  private runIo(process: Process, thread: number, kind: number, source: Address, payload: unknown): Nanos {
    const { transport, factor, worksNanos: works } = this;
    const { split } = this.step;
    const costs = process.costs!;
    const now = this.clock.nowNanos;
    if (kind === JOB_HAND_OFF) {
      const { to, message, connection } = payload as HandOff;
      const ends = works + toNanos(costs.sendNanos(message, split) * factor);
      transport.transmit(transport.linkTo(process, to), process, thread, to, message, connection, now, ends);
      this.tracer?.ends(ends, ends, ends);
      return ends;
    }
    if (payload === undefined)
      return process.outboxes![thread]!.write(transport, process, thread, factor, now, works, split);
    const reading = payload as Reading;
    const ends = works + toNanos((costs.readNanos?.(reading.message, split) ?? 0) * factor);
    this.passOn(process, source, reading, ends);
    return ends;
  }
}

/**
 * Hashes an address. Similar processes have evenly spaced addresses, which would otherwise all map to the
 * same reader.
 */
function spread(address: Address): number {
  return Math.imul(address, 0x9e3779b1) >>> 16;
}

/**
 * Extracts the address from `owner`, which packs the address and the thread of a job that waits for a core.
 */
function ownerAddress(owner: number): Address {
  return Math.floor(owner / THREADS_MAX);
}

/** Samples the factor on a step's nominal CPU time. One sample applies to the whole step. */
export function cpuFactor(process: Process): number {
  const { jitterSampler, speed } = process;
  return jitterSampler === undefined ? 1 / speed : jitterSampler.draw(process.cpu) / speed;
}
