/** Hosts and processes: their options, and the kernel's data for each. */

import { type CpuKind, OTHER_WORK } from "../cpu-kinds.ts";
import { THREADS_MAX } from "../events/events.ts";
import { TimerTable } from "../events/timer-table.ts";
import type { Clock } from "../faults/clock.ts";
import type { CoreSharing } from "../hosts/computing/core-sharing.ts";
import { CpuQuota } from "../hosts/computing/cpu-quota.ts";
import type { CpuAccount } from "../hosts/cpu-account.ts";
import { Disk, type DiskProfile } from "../hosts/disk.ts";
import type { WaitingJob } from "../hosts/job-queue.ts";
import { Neighbours } from "../hosts/neighbours.ts";
import { Outbox } from "../hosts/outbox.ts";
import { Station } from "../hosts/station.ts";
import type { Address, CostModel, IdleCosts, Machine, Programs, TimerName } from "../machine.ts";
import type { Endpoint, Link } from "../network/link.ts";
import { createLink, type LinkProfile } from "../network/network.ts";
import { createNic, type Nic } from "../network/nic.ts";
import { Generators } from "../program.ts";
import type { Distribution } from "../random/distribution.ts";
import { compile, type Sampler } from "../random/sampling.ts";
import { type RandomStream, streamFor } from "../random/streams.ts";
import { tabulate } from "../structures/short-arrays.ts";
import { type Nanos, toNanos } from "../units.ts";
import { type BoundMachine, bind, type Mode } from "./interpreter.ts";

/** A simulated host: its CPU, its network interface and an optional disk. */
export interface HostOptions {
  readonly name: string;
  readonly cores: number;
  /**
   * Makes the cores hyperthreads, in pairs that share a physical core. A step takes this many times as long
   * while both are busy. Threads spread over the physical cores first. Default: 1, for independent cores.
   */
  readonly siblingSlowdown?: number;
  /**
   * Gives each core its own run queue, as in Linux. A runnable thread takes the core that it last ran on if
   * that is idle, or else the next idle one. If none is idle, it waits for its last core, and moves to
   * another idle one only after 3 ms. Default: one queue for all cores.
   */
  readonly runQueues?: boolean;
  /**
   * The extra CPU time of a thread that resumes on another core, with `runQueues`. On the same core the cost
   * is 1/8 of the thread's idle time, times the fraction of busy cores, up to this value. Default: 0.
   */
  readonly coldCachesNanos?: Nanos;
  /**
   * Interference from other virtual machines: the sigma of a log-normal factor, with mean 1, on all CPU time
   * of the host. The factor changes every 20 ms on average. Default: 0.
   */
  readonly neighbourNoise?: number;
  /** The line rate of the network interface in each direction. 0 means unlimited. */
  readonly bitsPerSecond?: number;
  readonly disk?: DiskProfile;
}

/** A thread pool of a process. */
export interface Pool {
  readonly name: string;
  readonly threads: number;
  /**
   * Any idle thread takes the next job, as with Go's scheduler, so the pool is one station with several
   * servers and owns the connections as a whole. Otherwise each thread has its own connections and queue.
   */
  readonly shared?: boolean;
  /**
   * Makes these threads readers. Each reads the messages of its connections (`CostModel.readNanos`) and
   * passes them to the first pool, as Linux kernel threads do for asynchronous reads. A message then wakes
   * two threads.
   */
  readonly reads?: boolean;
}

/** The options of a process: its machine, its configuration, its host and its costs. */
// biome-ignore lint/suspicious/noExplicitAny: the kernel holds machines of different types.
export interface ProcessOptions<Config = any> {
  readonly name: string;
  /** The role, by which results group processes and faults select them. */
  readonly role: string;
  // biome-ignore lint/suspicious/noExplicitAny: as above.
  readonly machine: Machine<Config, any, any, any>;
  /** The argument of `start`, at every boot. */
  readonly config: NoInfer<Config>;
  /**
   * The programs that the machine can run by name (`out.programs.known`). They are code, so they are not part
   * of the state.
   */
  readonly programs?: Programs | undefined;
  /** Default: a new host with one core. */
  readonly host?: Host;
  /** Without a cost model, steps are instantaneous and need no thread. */
  readonly costs?: CostModel;
  /**
   * The thread pools. The first handles every input that `CostModel.pool` does not assign. Default: one
   * thread named `main`.
   */
  readonly pools?: readonly Pool[];
  /**
   * The delay from an input reaching an idle thread until the thread runs. The thread and its core are
   * occupied meanwhile, but not counted as busy. A thread that had to wait for a core needs no wake-up.
   */
  readonly wakeLatency?: Distribution;
  /** A factor on each step's CPU time, for caches, interrupts and frequency changes. Its mean should be 1. */
  readonly cpuJitter?: Distribution;
  /** Gives this process's jobs priority when they wait for a core. It does not preempt running jobs. */
  readonly urgent?: boolean;
  /**
   * The CPU time that a thread spends handing a message off to another thread, which then pays for the send.
   */
  readonly handOffNanos?: Nanos;
  /**
   * Sends all messages as datagrams with this profile. It needs no state per destination, which suits very
   * many peers.
   */
  readonly datagrams?: LinkProfile;
  /**
   * Makes the process lazy: it starts when the first message is sent to it, and costs almost nothing before.
   * Use it if most processes will never be needed. Lazy processes with the same `config` object must differ
   * only in their names.
   */
  readonly startsLate?: boolean;
  /** The kinds of message and the timers that cost nothing, in a process with `costs` (out-of-band.ts). @internal */
  readonly outOfBand?: ReadonlySet<TimerName> | undefined;
}

/** A host, as returned by `Simulation.addHost`. Pass it as `ProcessOptions.host`. */
export interface Host {
  readonly name: string;
  readonly index: number;
  /** @internal */
  readonly cores: Station;
  /** Undefined if the cores are independent. @internal */
  readonly siblingSlowdown: number | undefined;
  /** @internal */
  readonly coldCachesNanos: Nanos;
  /** Undefined if the host has no noisy neighbours. @internal */
  readonly neighbours: Neighbours | undefined;
  /** Undefined until the host has a computation or a throttled process. @internal */
  sharing: CoreSharing | undefined;
  /** Undefined unless the CPU time is split by kind of work. @internal */
  cpuAccount: CpuAccount | undefined;
  /** @internal */
  readonly nic: Nic;
  readonly disk: Disk | undefined;
}

/** A process of a simulation (`Simulation.processes`, by address). Do not modify it. */
export interface Process extends Endpoint {
  readonly role: string;
  readonly options: ProcessOptions;
  readonly host: Host;
  /** The host's cores. @internal */
  readonly cores: Station;
  /** @internal */
  readonly costs: CostModel | undefined;
  /** @internal */
  readonly outOfBand: ReadonlySet<TimerName> | undefined;
  /** @internal */
  readonly handOffNanos: Nanos;
  readonly pools: readonly Pool[];
  /** The number of reader threads. `firstReader` is the index of the first in `threads`. @internal */
  readonly readers: number;
  /** @internal */
  readonly firstReader: number;
  /** First station of each pool in `threads`. @internal */
  readonly poolStart: readonly number[];
  /** The number of stations of each pool: one per thread, or one for a shared pool. @internal */
  readonly poolStations: readonly number[];
  /** @internal */
  readonly threads: readonly Station[];
  /** The outbox of each thread of the first pool, if they are event loops. @internal */
  readonly outboxes: readonly Outbox[] | undefined;
  /** The machine bound to its interpreter, possibly wrapped by a hook (step-hooks.ts). @internal */
  bound: BoundMachine;
  /** Index 0: the state. Index 1: the process's name, for error messages. @internal */
  readonly cell: unknown[];
  /** @internal */
  readonly timers: TimerTable;
  /** @internal */
  readonly generators: Generators;
  /** @internal */
  readonly urgent: boolean;
  /** @internal */
  readonly choices: RandomStream;
  /** @internal */
  readonly cpu: RandomStream;
  /** The cost model's `idle`. @internal */
  readonly idle: IdleCosts | undefined;
  /** The cost model's `cpuKind`. @internal */
  readonly cpuKind: CpuKind;
  /** Undefined if the process has no CPU limit. @internal */
  readonly quota: CpuQuota | undefined;
  /** @internal */
  readonly wakeSampler: Sampler | undefined;
  /** @internal */
  readonly jitterSampler: Sampler | undefined;
  up: boolean;
  /** The number of times that the process has booted. */
  boots: number;
  /** The CPU speed as a fraction of normal. A `slowCpu` fault lowers it. */
  speed: number;
  /** Undefined unless a fault skews the clock. @internal */
  clock: Clock | undefined;
  /** The inputs that have arrived during a pause, in order. @internal */
  readonly held: HeldInput[];
  /** While the process is paused or throttled: the jobs that hold a thread and need a core. @internal */
  readonly suspended: WaitingJob[];
  /** A counter that assigns timers to a pool's threads round-robin. @internal */
  timerTurn: number;
}

/** A message, timer or hand-off that arrived while its process was paused. @internal */
export interface HeldInput {
  readonly job: number;
  /** Whether the message still has to pass through a reader thread, if the process has any. */
  readonly isUnread: boolean;
  readonly thread: number;
  readonly source: Address;
  readonly payload: unknown;
}

/** @internal */
export function createHost(options: HostOptions, index: number, seed: string): Host {
  const { siblingSlowdown = 1, neighbourNoise = 0 } = options;
  if (!(siblingSlowdown >= 1)) {
    throw new RangeError(`host ${options.name} cannot have a sibling slowdown of ${siblingSlowdown}`);
  }
  if (!(neighbourNoise >= 0 && neighbourNoise < Infinity)) {
    throw new RangeError(`host ${options.name} cannot have a neighbour noise of ${neighbourNoise}`);
  }
  return {
    name: options.name,
    index,
    cores: new Station(options.cores, options.runQueues),
    // With a single hyperthread, the sibling belongs to another virtual machine.
    siblingSlowdown: siblingSlowdown === 1 || options.cores === 1 ? undefined : siblingSlowdown,
    coldCachesNanos: options.coldCachesNanos ?? 0,
    neighbours:
      neighbourNoise === 0
        ? undefined
        : new Neighbours(neighbourNoise, streamFor(seed, `neighbours ${options.name}`)),
    sharing: undefined,
    cpuAccount: undefined,
    nic: createNic(options.bitsPerSecond ?? 0),
    disk:
      options.disk &&
      new Disk(options.disk, streamFor(seed, `disk ${options.name}`), (prefix) =>
        streamFor(seed, `${prefix} disk ${options.name}`),
      ),
  };
}

const MAIN_POOL: readonly Pool[] = [{ name: "main", threads: 1 }];

/** @internal */
export function createProcess(
  options: ProcessOptions,
  address: Address,
  host: Host,
  seed: string,
  mode: Mode,
): Process {
  const { name, datagrams, pools = MAIN_POOL } = options;
  const reading = options.costs === undefined ? -1 : pools.findIndex(({ reads }) => reads);
  const costs = reading < 0 ? withReading(options.costs) : options.costs;
  const { poolStart, poolStations } = layoutOf(pools, costs !== undefined);
  const threads = costs === undefined ? [] : pools.flatMap(stationsOf);
  const { urgent = false } = options;
  if (urgent) host.cores.takeUrgent();
  if (host.cores.queueEach) spreadOver(host.cores, threads, address);
  if (threads.length > THREADS_MAX) {
    throw new RangeError(`${name} has ${threads.length} threads, more than ${THREADS_MAX}`);
  }
  const threadCount = costs === undefined ? 1 : threads.length;
  if (reading === 0) throw new RangeError(`the first pool of ${name} cannot be a pool of readers`);
  const loops = costs?.writeNanos !== undefined;
  if (loops && pools[0]!.shared === true) {
    throw new RangeError(`the first pool of ${name} is shared, so its threads cannot be event loops`);
  }
  // The fields that every event reads come first, so that they are adjacent in memory.
  return {
    address,
    costs,
    outOfBand: options.outOfBand,
    bound: bind(options.machine, mode),
    cell: [undefined, name],
    threads,
    outboxes: loops ? Array.from({ length: poolStations[0]! }, () => new Outbox()) : undefined,
    poolStart,
    poolStations,
    pools,
    readers: reading < 0 ? 0 : poolStations[reading]!,
    firstReader: reading < 0 ? 0 : poolStart[reading]!,
    cores: host.cores,
    timers: new TimerTable(),
    generators: new Generators(options.programs, mode),
    urgent,
    choices: streamFor(seed, `choices ${name}`),
    datagrams: datagrams && datagramLink(datagrams, seed, name, threadCount),
    links: new Map<Address, Link>(),
    nic: host.nic,
    cpu: streamFor(seed, `cpu ${name}`),
    idle: costs?.idle && { ...costs.idle, leaveNanos: toNanos(costs.idle.leaveNanos) },
    cpuKind: costs?.cpuKind ?? OTHER_WORK,
    quota:
      costs?.quotaCores === undefined
        ? undefined
        : new CpuQuota(costs.quotaCores, streamFor(seed, `quota ${name}`).uniform()),
    wakeSampler: options.wakeLatency && compile(options.wakeLatency),
    jitterSampler: options.cpuJitter && compile(options.cpuJitter),
    handOffNanos: options.handOffNanos ?? 0,
    speed: 1,
    clock: undefined,
    held: [],
    suspended: [],
    ioThreadCount: costs === undefined ? 1 : poolStations[0]!,
    sharedIo: pools[0]?.shared === true,
    threadCount,
    timerTurn: 0,
    up: false,
    boots: 0,
    host,
    name,
    role: options.role,
    options,
    isLazy: false,
  };
}

/** Adds `readNanos` to `receiveNanos`, for a process without reader threads. */
function withReading(costs: CostModel | undefined): CostModel | undefined {
  if (costs?.readNanos === undefined) return costs;
  return {
    ...costs,
    receiveNanos: (message, split) => costs.receiveNanos(message, split) + costs.readNanos!(message, split),
  };
}

/**
 * Returns the position of each pool's stations among a process's threads. Processes with the same pools share
 * the result.
 */
function layoutOf(
  pools: readonly Pool[],
  hasThreads: boolean,
): { readonly poolStart: readonly number[]; readonly poolStations: readonly number[] } {
  if (pools === MAIN_POOL) return MAIN_LAYOUT;
  const stations = pools.map(({ threads, shared = false }) => (shared ? 1 : threads));
  const key = `${hasThreads} ${stations}`;
  let layout = LAYOUTS.get(key);
  if (layout === undefined) {
    const poolStart: number[] = [];
    let start = 0;
    for (const count of stations) {
      poolStart.push(start);
      if (hasThreads) start += count;
    }
    layout = { poolStart, poolStations: stations };
    LAYOUTS.set(key, layout);
  }
  return layout;
}
const MAIN_LAYOUT = { poolStart: [0], poolStations: [1] };
const LAYOUTS = new Map<string, ReturnType<typeof layoutOf>>();

function stationsOf({ threads, shared = false }: Pool): Station[] {
  return shared ? [new Station(threads)] : tabulate(threads, () => new Station(1));
}

/**
 * Assigns each thread an initial core, round-robin. The offset shifts with each block of addresses; otherwise
 * pools with as many workers as cores would all start on the same core.
 */
function spreadOver({ servers }: Station, threads: readonly Station[], address: Address): void {
  let next = address + Math.floor(address / servers);
  for (const thread of threads) {
    for (let server = 0; server < thread.servers; server++) thread.ranOn(server, next++ % servers);
  }
}

function datagramLink(profile: LinkProfile, seed: string, name: string, threadCount: number): Link {
  const alone = { ...profile, connections: 0, pinned: false };
  const stream = streamFor(seed, `datagrams ${name}`);
  return createLink(alone, stream, { threadCount, ioThreadCount: 1, sharedIo: false }, 0);
}
