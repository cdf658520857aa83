/** Hosts and the processes on them: how they are described, and what the kernel keeps for each. */

import { THREADS_MAX } from "../events/events.ts";
import type { TimerEntry } from "../events/timer-entry.ts";
import type { Clock } from "../faults/clock.ts";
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
import { type Nanos, toNanos } from "../units.ts";
import { type BoundMachine, bind, type Mode } from "./interpreter.ts";

/** A machine that processes run on: its processor, its network interface and perhaps a disk. */
export interface HostOptions {
  readonly name: string;
  readonly cores: number;
  /**
   * The cores are hyperthreads, two of which share a physical core: a step takes so many times as long while both are busy. 1 or
   * undefined: they are cores of their own. Work is spread over physical cores as far as they go.
   */
  readonly siblingSlowdown?: number;
  /**
   * Each core has a queue of its own, as Linux has run queues: a thread that is to run goes to the core that it last ran on if that is
   * idle, else to the next idle one; if none is, it waits for the core it last ran on, also when another becomes idle first. Default:
   * one queue for all cores.
   */
  readonly runQueues?: boolean;
  /**
   * CPU time that a thread takes more when it goes on with another core, where each has a queue of its own. On the same core it takes an eighth of the
   * time since it last worked, times the share of cores that are busy now, and this at most. Default: none.
   */
  readonly coldCachesNanos?: Nanos;
  /**
   * Other virtual machines make all steps of the host slower or faster, for 20 ms at a time on average: the sigma of a log-normal factor on CPU time,
   * whose mean is 1. Default: 0.
   */
  readonly neighbourNoise?: number;
  /** Line rate of the network interface, each way; 0: unlimited. */
  readonly bitsPerSecond?: number;
  readonly disk?: DiskProfile;
}

/** Threads of a process that share its work of one kind. */
export interface Pool {
  readonly name: string;
  readonly threads: number;
  /**
   * Any idle thread takes the next job, as with Go's scheduler or a pool of handlers: one station with several servers.
   * Connections belong to the pool as a whole. Otherwise each thread has its connections, and a queue of its own.
   */
  readonly shared?: boolean;
  /**
   * These threads read the messages for the first pool, each those of its connections (`CostModel.readNanos`), and pass them on: as a kernel's workers do
   * where reads are asynchronous. A message so wakes two threads. They do nothing else.
   */
  readonly reads?: boolean;
}

/** A process: a machine, what its `start` is given, where it runs and what its steps cost. */
// biome-ignore lint/suspicious/noExplicitAny: the kernel holds machines of every kind side by side.
export interface ProcessOptions<Config = any> {
  readonly name: string;
  /** What the process is, to group results by. */
  readonly role: string;
  // biome-ignore lint/suspicious/noExplicitAny: as above.
  readonly machine: Machine<Config, any, any, any>;
  /** What `start` is given, at every boot. */
  readonly config: NoInfer<Config>;
  /** Programs that its machine may run by their names (`out.programs.known`): code, and so no part of its state. */
  readonly programs?: Programs | undefined;
  readonly host?: Host;
  /** Without a cost model a step takes no time and needs no thread. */
  readonly costs?: CostModel;
  /** Thread pools, the first of which takes what the cost model does not place. Default: one thread named `main`. */
  readonly pools?: readonly Pool[];
  /**
   * From a message or timer reaching an idle thread until it runs: the kernel's wake-up. The thread and its core are taken
   * meanwhile, but do no work. A thread that had to wait for a core is awake when it gets one.
   */
  readonly wakeLatency?: Distribution;
  /** Multiplies each step's CPU time: caches, interrupts, clock changes. Mean should be 1. */
  readonly cpuJitter?: Distribution;
  /**
   * Where its jobs and others wait for a core of the host, its jobs go first: a raised share of the processor. What runs is
   * not interrupted.
   */
  readonly urgent?: boolean;
  /** Handing a message to another thread of the process: CPU time on the giver; the taker pays the send. */
  readonly handOffNanos?: Nanos;
  /** Sends everything through this profile without state per destination; for very many peers. */
  readonly datagrams?: LinkProfile;
  /**
   * Starts when somebody first sends something to it, and until then costs next to nothing: for processes of which most will never be
   * needed. Those that are given the same `config` object are alike in all but their names.
   */
  readonly startsLate?: boolean;
}

/** A host of a simulation, as `Simulation.addHost` returns it: to be given to processes (`ProcessOptions.host`). */
export interface Host {
  readonly name: string;
  readonly index: number;
  /** @internal */
  readonly cores: Station;
  /** Undefined: steps take as long however many cores are busy. @internal */
  readonly siblingSlowdown: number | undefined;
  /** @internal */
  readonly coldCachesNanos: Nanos;
  /** Undefined: the host is always as fast. @internal */
  readonly neighbours: Neighbours | undefined;
  /** @internal */
  readonly nic: Nic;
  readonly disk: Disk | undefined;
}

/** A process of a simulation (`Simulation.processes`, by address), to be read only. */
export interface Process extends Endpoint {
  readonly role: string;
  readonly options: ProcessOptions;
  readonly host: Host;
  /** Those of the host. @internal */
  readonly cores: Station;
  /** @internal */
  readonly costs: CostModel | undefined;
  /** @internal */
  readonly handOffNanos: Nanos;
  readonly pools: readonly Pool[];
  /** How many threads read for the others, and the first of them in `threads`. @internal */
  readonly readers: number;
  /** @internal */
  readonly firstReader: number;
  /** First station of each pool in `threads`. @internal */
  readonly poolStart: readonly number[];
  /** How many stations each pool is: one for each thread, or one for all where they are shared. @internal */
  readonly poolStations: readonly number[];
  /** @internal */
  readonly threads: readonly Station[];
  /** Of the first threads, where they are event loops. @internal */
  readonly outboxes: readonly Outbox[] | undefined;
  /** As the interpreter binds them; or what somebody put around them (`Simulation.followSteps`). @internal */
  bound: BoundMachine;
  /** Index 0: the state. @internal */
  readonly cell: unknown[];
  /** @internal */
  readonly timers: Map<TimerName, TimerEntry>;
  /** @internal */
  readonly generators: Generators;
  /** @internal */
  readonly urgent: boolean;
  /** @internal */
  readonly choices: RandomStream;
  /** @internal */
  readonly cpu: RandomStream;
  /** Those of its cost model. @internal */
  readonly idle: IdleCosts | undefined;
  /** @internal */
  readonly wakeSampler: Sampler | undefined;
  /** @internal */
  readonly jitterSampler: Sampler | undefined;
  up: boolean;
  /** How often it was started. */
  boots: number;
  /** Share of its normal speed; a slow CPU fault lowers it. */
  speed: number;
  /** Undefined: the true time. @internal */
  clock: Clock | undefined;
  /** Of a paused process: what has come for it since, in order. @internal */
  readonly held: HeldInput[];
  /** Of a paused process: jobs that have their thread and wait for the pause to end to get a core. @internal */
  readonly suspended: WaitingJob[];
  /** The thread of a pool that takes the next timer. @internal */
  timerTurn: number;
}

/** A message, timer or hand-off that has come for a paused process. @internal */
export interface HeldInput {
  readonly job: number;
  /** A message that a reader of the process, if it has any, is still to take in. */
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
    // The other hyperthread of a single processor is somebody else's.
    siblingSlowdown: siblingSlowdown === 1 || options.cores === 1 ? undefined : siblingSlowdown,
    coldCachesNanos: options.coldCachesNanos ?? 0,
    neighbours:
      neighbourNoise === 0
        ? undefined
        : new Neighbours(neighbourNoise, streamFor(seed, `neighbours ${options.name}`)),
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
  if (reading === 0) throw new RangeError(`the first threads of ${name} cannot read for themselves`);
  const loops = costs?.writeNanos !== undefined;
  if (loops && pools[0]!.shared === true) {
    throw new RangeError(`the first threads of ${name} are shared, and so cannot be event loops`);
  }
  // What every event reads comes first and so lies together.
  return {
    address,
    costs,
    bound: bind(options.machine, mode),
    cell: [undefined],
    threads,
    outboxes: loops ? Array.from({ length: poolStations[0]! }, () => new Outbox()) : undefined,
    poolStart,
    poolStations,
    pools,
    readers: reading < 0 ? 0 : poolStations[reading]!,
    firstReader: reading < 0 ? 0 : poolStart[reading]!,
    cores: host.cores,
    timers: new Map(),
    generators: new Generators(options.programs, mode),
    urgent,
    choices: streamFor(seed, `choices ${name}`),
    datagrams: datagrams && datagramLink(datagrams, seed, name, threadCount),
    links: new Map<Address, Link>(),
    nic: host.nic,
    cpu: streamFor(seed, `cpu ${name}`),
    idle: costs?.idle && { ...costs.idle, leaveNanos: toNanos(costs.idle.leaveNanos) },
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
    asleep: false,
  };
}

/** Of a process whose threads read for themselves. */
function withReading(costs: CostModel | undefined): CostModel | undefined {
  if (costs?.readNanos === undefined) return costs;
  return { ...costs, receiveNanos: (message) => costs.receiveNanos(message) + costs.readNanos!(message) };
}

/** Where the stations of each pool are among a process's threads. Processes with alike pools share one, and so its memory. */
function layoutOf(
  pools: readonly Pool[],
  hasThreads: boolean,
): { readonly poolStart: readonly number[]; readonly poolStations: readonly number[] } {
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
const LAYOUTS = new Map<string, ReturnType<typeof layoutOf>>();

function stationsOf({ threads, shared = false }: Pool): Station[] {
  return shared ? [new Station(threads)] : Array.from({ length: threads }, () => new Station(1));
}

/**
 * Where threads have run before they ever ran: one beside the other, and the first of each block of processes beside that of the block
 * before. Pools of as many workers as there are cores would otherwise all begin on the same one.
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
