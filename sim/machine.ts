/**
 * The contract of a machine. Each role of a protocol is written once against this contract, and the same code
 * is timed, fuzzed and replayed (docs/guides/kernel.md).
 *
 * A step (`start`, `receive` or `timeout`) is a pure function of the state, the input and the values that
 * `out` returns. It is written as an Immer-style recipe that assigns to the state. Fast mode mutates the
 * state in place. Checked mode runs the same code on a draft of a frozen state. A step must not read a clock,
 * generate random numbers, touch a file or keep data outside the state.
 *
 * Everything that a step emits (messages, disk writes, operation results, observations) is immutable from
 * then on, for both the receiver and later steps. Copy any part of the state that will still change before
 * you emit it. Fast mode passes references and checked mode passes frozen copies, so comparing the two modes
 * reveals a violation.
 *
 * The state is plain data: objects, arrays, maps, sets, numbers, strings, and the collections of
 * `sim/structures/`, which stay cheap to append to in both modes.
 */

import type { CpuKind, CpuSplit } from "./cpu-kinds.ts";
import type { Distribution } from "./random/distribution.ts";
import type { Bytes, Nanos } from "./units.ts";

/** The address of a process. Addresses count from 0 in the order in which processes were added. */
export type Address = number;

/** A message. Costs, message counts and digests distinguish messages by their `kind`. */
export interface Tagged {
  readonly kind: string;
}

/**
 * An event inside a protocol, reported to the observers of a run. Each model defines its own union of
 * observations.
 */
export interface Observed extends Tagged {
  readonly [field: string]: unknown;
}

/** The message that a process receives from a watched peer (`Effects.watch`) when their connection closes. */
export interface Closed {
  readonly kind: "closed";
}
/** The `closed` message, which tests can pass to a machine. */
export const CLOSED: Closed = Object.freeze({ kind: "closed" });

/** Names a timer within its process. Setting a timer that is already pending replaces it. */
export type TimerName = string | number;

/**
 * A timer: a name, or an object with a `kind` and JSON data, such as `{ kind: "votes", tx: 17 }`. Objects with
 * equal contents are the same timer, and `timeout` receives a copy. Traces and cost models see only the `kind`.
 */
export type TimerValue = TimerName | Tagged;

/**
 * The outcome of a client operation. `unknown` means that the client stopped waiting, and the operation may
 * still take effect.
 */
export type Outcome = "ok" | "failed" | "unknown";

/** The ID of a client operation, from `Effects.begin`. */
export type OperationId = number;

/**
 * One role of a protocol, as a state machine with three kinds of step. Each step updates the state and has
 * effects only through `out`. `Config` is the argument of `start`, `Message` the union of the messages that
 * the role sends and receives, and `Timer` the union of its timers (`TimerValue`).
 *
 *     const echo: Machine<undefined, { heard: number }, { readonly kind: "hello" }> = {
 *       start: () => ({ heard: 0 }),
 *       receive(state, from, message, out) {
 *         state.heard++;
 *         out.send(from, message);
 *       },
 *       timeout() {},
 *     };
 */
export interface Machine<Config, State, Message extends Tagged, Timer extends TimerValue = TimerName> {
  /**
   * Returns the initial state, at the first boot and after each crash. `out.get` reads what survived on the
   * disk.
   */
  start(config: Config, out: Effects<Message, Timer>): State;
  /** Handles a message. */
  receive(state: State, from: Address, message: Message, out: Effects<Message, Timer>): void;
  /** Handles an expired timer or a completed `sync`. */
  timeout(state: State, timer: Timer, out: Effects<Message, Timer>): void;
}

/**
 * A step's only interface to the outside world. If a step starts at `now` and costs c, its messages leave and
 * its timers start at now + c. Operations begin and complete after the step has received its input, and
 * before it pays for sending. The process's other threads see the new state from `now`.
 */
export interface Effects<Message extends Tagged = Tagged, Timer extends TimerValue = TimerName> {
  /**
   * The time at which the step began, on this process's clock. It is the virtual time unless a fault skews
   * the clock.
   */
  readonly now: Nanos;
  /**
   * The time that the step has used so far: its thread's wake-up, receiving the input, and reported `work`,
   * but not sending. Reading the clock again would give `now + spentNanos`. It is 0 without a cost model.
   */
  readonly spentNanos: Nanos;
  /** The factor by which `slowCpu` faults slow this process, for a model whose timers stand for work. @internal */
  readonly slowdown?: number;
  /** The address of this process. */
  readonly self: Address;
  /**
   * The index of the executing thread in the process's first pool, by which an event loop knows which
   * connections it owns. It is 0 without a cost model, in other pools, in a shared pool and in `start`.
   */
  readonly thread: number;

  /**
   * Sends a message. The network decides its delay, its order and whether it arrives, also for a message to
   * this process itself. `connection` selects one of several pinned connections (`LinkProfile.pinned`), and
   * defaults to 0. Throws `RangeError` if the link is not pinned or has no such connection.
   */
  send(to: Address, message: Message, connection?: number): void;
  /**
   * Watches the connection to `peer`. This process receives one `closed` message when the peer crashes or the
   * connection is reset, or immediately if the peer is down. If the peer's host loses power, the message
   * comes after `LinkProfile.keepAliveNanos`, or never. It arrives after the peer's earlier messages, and a
   * partition or lossy link can drop it; it is not retransmitted. The watch ends when the message is sent, or
   * when this process crashes.
   */
  watch(peer: Address): void;
  /**
   * Crashes this process at the end of the step, as a fatal error would. It restarts after `restartNanos`.
   * The step's messages are still sent, but the state and the timers are lost.
   */
  crash(restartNanos: Nanos): void;
  /**
   * Limits how many threads of a shared pool run concurrently, from 1 to the pool's size. The default, also
   * after a restart, is the pool's size. Raising the limit starts queued jobs immediately, and lowering it
   * does not interrupt running jobs. Throws `RangeError` for any other number, or if the pool is not shared.
   */
  setParallelism(pool: number, threads: number): void;

  /**
   * Sets or resets a timer to expire `afterNanos` after the end of this step. The step's last call for a
   * timer wins.
   */
  setTimer(timer: Timer, afterNanos: Nanos): void;
  /**
   * Sets or resets a timer to the first tick after now, where ticks occur at phase + n * period for n >= 0.
   * To model a periodic timer that often has nothing to do, arm it only when there is work: the behaviour is
   * the same, and an idle process causes no events. Ticks that a busy thread misses are coalesced, as with a
   * timerfd.
   */
  setTimerAtTick(timer: Timer, periodNanos: Nanos, phaseNanos: Nanos): void;
  cancelTimer(timer: Timer): void;

  /**
   * Writes to the host's disk cache. The value is readable immediately, but a power loss undoes the write
   * until it is synced or written back. Returns false, and leaves the old value, if a disk fault rejects the
   * write.
   */
  put(table: string, key: number, value: unknown, sizeBytes: Bytes): boolean;
  /**
   * Reads from the host's disk, including unsynced writes. Returns undefined if the key has no value, and a
   * marker that `damageOf` recognises if a fault has damaged it. The read is instantaneous; report its cost
   * with `work`.
   */
  get(table: string, key: number): unknown;
  /** Makes all writes so far durable, and sets `timer` to expire when that is done. */
  sync(timer: Timer): void;

  /**
   * Reports work that no message accounts for, such as ("records flushed", 17). The cost model converts it to
   * CPU time.
   */
  work(kind: string, amount: number): void;
  /** The nominal CPU time of the work that this step has reported so far. Absent without a cost model. @internal */
  readonly workNanos?: Nanos;
  /** Whether the host would run this much work ahead of its computations, as a part of this step. @internal */
  runsAhead?(nanos: Nanos): boolean;
  /**
   * Moves `nanos` of the reported work out of this step and into a computation, which the host can preempt. The
   * computation begins when the timer that this step set last would expire, and the timer expires when the
   * computation ends. Absent without a cost model. @internal
   */
  computeBeforeTimer?(nanos: Nanos): void;

  /** Returns a random integer in [0, options). Use it for every nondeterministic choice. */
  choose(options: number): number;
  /**
   * Returns a sample of a distribution, for sizes or think times. Without a distribution it is uniform in [0,
   * 1).
   */
  sample(distribution?: Distribution): number;

  /**
   * Begins a client operation: starts its latency measurement and records the invocation in the history. If
   * the client is late, pass the time at which the operation was due as `dueNanos`. The latency then counts
   * from there, which avoids coordinated omission.
   */
  begin(operation: string, input?: unknown, dueNanos?: Nanos): OperationId;
  /** Completes a client operation. */
  complete(operation: OperationId, outcome: Outcome, output?: unknown): void;
  /** Adds to a named counter, such as "cacheHit". Results report each counter summed over all processes. */
  count(counter: string, amount?: number): void;

  /**
   * Reports an internal event to the run's observers, such as invariant checkers. It is undefined if the run
   * has no observer, so `out.observe?.({ ... })` then does not even build its argument.
   */
  readonly observe: ((observation: Observed) => void) | undefined;

  /** `Simulation.interceptor`, which a model may ask for the faults to inject within a step. @internal */
  readonly interceptor?: object | undefined;

  /** The cache of running generators. Pass it to `startProgram` and `resumeProgram` (sim/program.ts). */
  readonly programs: ProgramCache;
}

/** Generator functions by name (sim/program.ts), for a machine that runs code supplied with its process. */
// biome-ignore lint/suspicious/noExplicitAny: the programs have different argument and request types.
export type Programs = Readonly<Record<string, (args: any) => Generator<any, any, any>>>;

/**
 * Keeps live generators between steps. It is only a cache, because a generator can be rebuilt from its
 * recorded results (sim/program.ts).
 */
export interface ProgramCache {
  /** The programs of this process (`ProcessOptions.programs`). */
  readonly known?: Programs | undefined;
  /** Defined if replay must give a program copies of its recorded results, because it may change them. @internal */
  readonly copyResult?: (<T>(result: T) => T) | undefined;
  get(run: number): Generator | undefined;
  set(run: number, generator: Generator): void;
  delete(run: number): void;
}

/**
 * The costs of a machine's steps, kept separate from its protocol logic. Times are CPU time on the executing
 * thread, in nanoseconds. Sizes are bytes on the wire, including headers.
 *
 * The built-in models use `split` to label their costs with kinds of work. Other models can ignore it.
 */
export interface CostModel<Message extends Tagged = Tagged> {
  receiveNanos(message: Message, split?: CpuSplit): Nanos;
  sendNanos(message: Message, split?: CpuSplit): Nanos;
  timerNanos(timer: TimerName, split?: CpuSplit): Nanos;
  workNanos(kind: string, amount: number, split?: CpuSplit): Nanos;
  sizeBytes(message: Message): Bytes;
  /** The cost of putting a thread to sleep and waking it. Default: none. */
  readonly idle?: IdleCosts;
  /** The process's CPU limit in cores, which is enforced as a quota per period. @internal */
  readonly quotaCores?: number | undefined;
  /** The kind of all CPU time that the functions do not add to their `split`. Default: other. @internal */
  readonly cpuKind?: CpuKind;
  /**
   * The time that a reader thread (`Pool.reads`) spends on a message before the destination thread gets it.
   * Without readers, the destination thread pays it in addition to `receiveNanos`.
   */
  readNanos?(message: Message, split?: CpuSplit): Nanos;
  /** Whether a message bypasses the reader threads, and so can overtake other messages. Default: false. */
  skipsReader?(message: Message): boolean;
  /**
   * Makes the threads of the first pool event loops. Returns the part of `sendNanos` that is the write, which
   * is deferred to the end of the loop's turn and paid once per peer. A message leaves with its step if this
   * is 0 or its connection is pinned.
   */
  writeNanos?(message: Message): Nanos;
  /**
   * The time that a Linux kernel thread needs to write a message to a pinned connection, in addition to
   * `sendNanos`. It delays the message by this plus a wake-up (`ProcessOptions.wakeLatency`), but occupies no
   * core. With 0, the sender writes the message itself.
   */
  writerNanos?(message: Message): Nanos;
  /** Returns the index of the thread pool that handles an input. Default: 0. */
  pool?(input: Message | undefined, timer: TimerName | undefined): number;
}

/** The CPU time that a language runtime's scheduler spends on a thread that has run out of work. */
export interface IdleCosts {
  /**
   * How long the thread spins on its core before it sleeps. It takes work that arrives in that time
   * immediately.
   */
  readonly leaveNanos: Nanos;
  /** The cost of waking the thread after it has gone to sleep. */
  readonly wakeNanos: Nanos;
  /**
   * Processes of a host that set this are tasks of one runtime, like goroutines. A spinning thread takes the
   * work of any of them, on its own core and with warm caches.
   */
  readonly shared?: boolean;
  /** The runtime takes the thread away from a computation after this much work. Default: never. @internal */
  readonly preemptNanos?: Nanos;
}
