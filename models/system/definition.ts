/**
 * The convenient way to write a system: its processes, client operations and checks in one value
 * (docs/guides/custom-protocol.md). `fromDefinition` (defined/system.ts) turns that value into a `System`.
 *
 * Only `name`, `summary`, `settings`, `build` and `operations` are required.
 */

import type { Address, CostModel, Machine, Observed, Tagged } from "../../sim/machine.ts";
import type { HistoryEvent } from "../../sim/metrics/recorder.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Bug } from "./bugs.ts";
import type { LowLevelDeployment } from "./defined/low-level.ts";
import type { ExploreDeclaration } from "./explore/declaration.ts";
import type { OptionalFault } from "./fuzz/fault-kinds.ts";
import type { Goal, Probe } from "./fuzz/recovery.ts";
import type { Invariants, LiveProcesses, Roles } from "./invariant-forms.ts";
import type { PhaseTable } from "./phases.ts";
import type { Presentation } from "./presentation.ts";
import type { OperationResult, Step } from "./requests.ts";
import type { BackgroundWork } from "./run/background-work.ts";
import type { Settings, ValuesOf } from "./settings.ts";

/** The argument of `defineSystem`. The public variant of this type is in models/public/define-system.ts. */
export interface SystemDefinition<S extends Settings = Settings, Topology = unknown> {
  /** The value of `system:` in a scenario: lower-case letters, digits and hyphens. */
  readonly name: string;
  /** A description in one line. */
  readonly summary: string;
  readonly settings: S;
  /** Returns the constraints between settings that these values violate. */
  conflicts?(settings: ValuesOf<S>): readonly Conflict<S>[];
  /** Adds the processes and returns the topology: plain data, such as addresses, for clients and checks. */
  build(deployment: Deployment<ValuesOf<S>>): Topology;
  /** How long the processes need to come up. Loads, faults and the warm-up begin afterwards. Default: 0. */
  startUpNanos?(settings: ValuesOf<S>): Nanos;
  /** The client operations, by the names that a workload's `mix` uses. */
  readonly operations: Readonly<Record<string, Operation<Topology>>>;
  /** The invariants by name: `always`, `eventually`, `history`, `sometimes`, or a description of one that `check` reports. */
  readonly invariants?: Invariants;
  /** Observes a run and reports violations of `invariants`. */
  check?(run: WatchedRun<ValuesOf<S>, Topology>): ChecksWithMemory;
  /** Whether background work has finished. The fuzzer waits for this before it ends a run. Default: true. */
  hasSettled?(run: RunView<ValuesOf<S>, Topology>): boolean;
  /**
   * Bugs that can be injected to test the checks. Each is a description, or a `Bug` that also lists the
   * invariants it violates.
   */
  readonly mutations?: Readonly<Record<string, string | Bug>>;
  /**
   * Returns, by role, how many processes may crash in one run without violating an invariant. Default: none.
   * The fuzzer may slow, pause or partition any number of processes of any role.
   */
  mayCrash?(settings: ValuesOf<S>): Readonly<Record<string, number>>;
  /**
   * Returns, by role, how many processes may be down at one time, as in `{ replica: 1 }`. Any number of them may
   * crash in turn, unless `mayCrash` also names the role.
   */
  mayBeDown?(settings: ValuesOf<S>): Readonly<Record<string, number>>;
  /**
   * Further kinds of fault that the system tolerates and the fuzzer should inject, such as
   * `{ duplicate: true, clock: ["leader"] }`. Default: none.
   */
  readonly faults?: FaultDeclaration;
  /**
   * Makes the fuzzer require that new operations succeed once the faults of a case have ended. Without it, a system
   * passes even if all its later operations fail or time out.
   */
  readonly mustRecover?: RecoveryDeclaration;
  /** Returns further goals of the recovery check. @internal */
  recoveryGoals?(run: SettledRun<ValuesOf<S>, Topology>): readonly Goal[];
  /** Whether the system is designed to recover from its current state. Default: true. @internal */
  canRecover?(run: RunView<unknown, unknown>, meanLatencyNanos: Nanos): boolean;
  /** Returns, by role, how many crashed processes may never restart. Default: none. @internal */
  mayStayDown?(settings: ValuesOf<S>): Readonly<Record<string, number>>;
  /**
   * Names for the phases of an operation's latency, by message kind and timer. Default: the kinds and timer
   * names.
   */
  readonly phases?: PhaseTable;
  /** Hints for `bokisim explore`: default bounds, timers that are not timeouts, and symmetric roles. */
  readonly explore?: ExploreDeclaration<ValuesOf<S>>;
  /** Hints for `bokisim play`: the order of the roles in the picture, and the settings that get sliders. */
  readonly presentation?: Presentation;
  /** Returns the queues in which work can pile up although no client waits for it. @internal */
  backgroundWork?(run: RunView<ValuesOf<S>, Topology>): readonly BackgroundWork[];
  /** Enables checks for mistakes, which built-in systems do not pay for. @internal */
  readonly isUserDefined?: boolean;
}

/** For each optional kind of fault, true to inject it into every role, or the roles to inject it into. */
export type FaultDeclaration = { readonly [Kind in OptionalFault]?: boolean | readonly string[] };

/** The operations that must succeed after faults. One client repeats each of them until it succeeds. */
export interface RecoveryDeclaration {
  /** The time limit for each operation. Default: 30 s, or six times the longest time setting if that is more. */
  readonly withinNanos?: Nanos;
  /** The operations, in the order in which they are tried. Default: all. */
  readonly operations?: readonly string[];
}

/** A run whose own operations have ended. @internal */
export interface SettledRun<Values, Topology> extends RunView<Values, Topology> {
  /** It grows as probes are sent. */
  readonly history: readonly HistoryEvent[];
  probeOf(operation: string): Probe;
}

/** A violated constraint between settings. */
export interface Conflict<S extends Settings = Settings> {
  readonly field: keyof S & string;
  /** The other settings that the constraint involves. */
  readonly related?: readonly (keyof S & string)[];
  readonly message: string;
}

// biome-ignore lint/suspicious/noExplicitAny: lists hold definitions with different settings.
export type AnyDefinition = SystemDefinition<any, any>;

/** An operation that clients can perform. */
export interface Operation<Topology> {
  readonly description: string;
  /** Generates the input that the history records for the operation. Default: `{ id }`. */
  input?(draw: InputContext & { readonly topology: Topology }): unknown;
  run(client: ClientArgs<Topology>): Step<OperationResult>;
}

/** The argument of an operation's `input`: a unique ID and a source of randomness. */
export interface InputContext {
  /** Unique among the operations of a run. */
  readonly id: number;
  /** Returns a random integer in [0, options). */
  choose(options: number): number;
}

/** The argument of an operation's `run`. */
export interface ClientArgs<Topology> {
  readonly topology: Topology;
  /** Unique among the operations of a run. */
  readonly id: number;
  readonly input: unknown;
}

/** The argument of a system's `build`, which adds the processes to it. */
export interface Deployment<Values> {
  readonly settings: Values;
  /** The name of the injected bug, if any. */
  readonly mutation: string | undefined;
  /** Adds a process and returns its address. The process gets its own host unless `colocateWith` is set. */
  add<Config, State, Message extends Tagged>(
    role: string,
    options: ProcessSpec<Config, State, Message>,
  ): Address;
  /**
   * Declares a role that moves between processes, such as `leader`, so that faults can target it. `holders`
   * is called when a fault begins. It reads states with the same two functions as a system's `check`.
   */
  addDynamicRole(
    role: string,
    holders: (
      stateOf: (address: Address) => unknown,
      processesOf: <R extends Roles>(roles: R) => LiveProcesses<R>,
    ) => readonly Address[],
  ): void;
  /** @internal */
  readonly lowLevel: LowLevelDeployment;
}

/** A process to add to a deployment: its state machine, its configuration and its host. */
export interface ProcessSpec<Config, State, Message extends Tagged> {
  // biome-ignore lint/suspicious/noExplicitAny: timers have names of every kind.
  readonly machine: Machine<Config, State, Message, any>;
  /**
   * The argument of the machine's `start`. It is not copied, so `build` can fill in a shared list of peers
   * later.
   */
  readonly config: NoInfer<Config>;
  /** Default: the role and a number from 1, as in `storage-2`. */
  readonly name?: string;
  /** Places the process on the same host as the process with this address. */
  readonly colocateWith?: Address;
  /** Gives the host a disk, for `Effects.put`, `get` and `sync`. */
  readonly hasDisk?: boolean;
  /** The initial contents of the disk. They are durable, so they survive a crash before the first sync. */
  readonly onDisk?: readonly (readonly [table: string, key: number, value: unknown])[];
  /** The number of I/O threads, among which the connections are divided. Default: 1. */
  readonly threads?: number;
  /**
   * Connects processes of this role to each other with a single FIFO connection. By default there are several
   * connections, so messages can be reordered.
   */
  readonly inOrder?: boolean;
  /** Overrides of the default CPU costs, which cover only receiving and sending messages. */
  readonly costs?: Partial<CostModel<Message>>;
}

/** Read access to a run. */
export interface RunView<Values, Topology> {
  readonly settings: Values;
  readonly topology: Topology;
  /** Returns the current state of a process, or undefined while it is down. Do not modify it. */
  stateOf(address: Address): unknown;
  /** Returns the live processes of the given roles with typed states, as `always` passes them. */
  processesOf<R extends Roles>(roles: R): LiveProcesses<R>;
  /** Returns the name that reports use for a process, such as `participant-2`. */
  nameOf(address: Address): string;
}

/** The argument of a system's `check`: read access to a run, and a way to report violations. */
export interface WatchedRun<Values, Topology> extends RunView<Values, Topology> {
  /** Reports a violation of one of the system's `invariants`. */
  reportViolation(invariant: string, message: string): void;
  /** Reports that a check has given up. @internal */
  reportUndecided?(): void;
}

/** The callbacks that check a run. `Observation` is the union of the observations that the machines emit. */
export interface Checks<Observation extends Tagged = Observed> {
  /** Receives each observation that a machine emits with `Effects.observe`. */
  observe?(at: Address, observation: Observation, nowNanos: Nanos): void;
  /** Called at the end of the run with the complete client history. */
  finish?(history: readonly HistoryEvent[], nowNanos: Nanos): void;
}

/** `Checks` that exploration can compare. */
export interface ChecksWithMemory<Observation extends Tagged = Observed> extends Checks<Observation> {
  /**
   * Returns all that these callbacks remember, as plain data. With it, exploration merges executions whose
   * observations differ only in ways that the callbacks have forgotten, such as their order.
   */
  memory?(): unknown;
}

/** Declares a system. Returns its argument, with the types of the settings and the topology inferred. */
export const defineSystem = <S extends Settings, Topology>(
  system: SystemDefinition<S, Topology>,
): SystemDefinition<S, Topology> => system;
