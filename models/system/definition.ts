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
import type { LowLevelDeployment } from "./low-level.ts";
import type { PhaseTable } from "./phases.ts";
import type { OperationResult, Step } from "./requests.ts";
import type { Settings, ValuesOf } from "./settings.ts";

/** The argument of `defineSystem`. The public variant of this type is in models/deprecated.ts. */
export interface SystemDefinition<S extends Settings = Settings, Topology = unknown> {
  /** As scenarios say it in `system:`; lower case, digits and hyphens. */
  readonly name: string;
  /** What it is, in a line. */
  readonly summary: string;
  readonly settings: S;
  /** Settings that contradict each other, each with a sentence that says how. */
  conflicts?(settings: ValuesOf<S>): readonly Conflict<S>[];
  /** Adds the processes. What it returns, plain data such as addresses, is what clients and checks are told of them. */
  build(deployment: Deployment<ValuesOf<S>>): Topology;
  /** How long the processes need to come up. Loads, faults and the warm-up begin afterwards. Default: 0. */
  startUpNanos?(settings: ValuesOf<S>): Nanos;
  /** What clients can do, by the names that `mix` has for it. */
  readonly operations: Readonly<Record<string, Operation<Topology>>>;
  /** What must hold: a sentence each, by the name that a failure has. */
  readonly invariants?: Readonly<Record<string, string>>;
  /** Watches a run and says what it breaks. */
  check?(run: WatchedRun<ValuesOf<S>, Topology>): Checks;
  /** Whether what goes on without a client has come to its end, too; a campaign waits for that. Default: nothing does. */
  hasSettled?(run: Omit<WatchedRun<ValuesOf<S>, Topology>, "reportViolation">): boolean;
  /** Bugs that can be switched on to see a check fire (`mutation:`): what each does, or that and the promises that it breaks. */
  readonly mutations?: Readonly<Record<string, string | Bug>>;
  /**
   * By role, how many processes may lose their memory in a run without a promise being broken; default: none. Any number of any role may be
   * slow, paused or cut off.
   */
  mayCrash?(settings: ValuesOf<S>): Readonly<Record<string, number>>;
  /** What pieces of an operation's time are called, by kinds of messages and names of timers; default: these names. */
  readonly phases?: PhaseTable;
}

/** A setting that cannot be as it is, because of others. */
export interface Conflict<S extends Settings = Settings> {
  readonly field: keyof S & string;
  /** Other settings that it follows from. */
  readonly related?: readonly (keyof S & string)[];
  readonly message: string;
}

// biome-ignore lint/suspicious/noExplicitAny: lists hold definitions with different settings.
export type AnyDefinition = SystemDefinition<any, any>;

/** Something that clients can do, and how they do it. */
export interface Operation<Topology> {
  readonly description: string;
  /** What the history has as its input; drawn when it begins. Default: its `id`. */
  input?(draw: InputContext & { readonly topology: Topology }): unknown;
  run(client: ClientArgs<Topology>): Step<OperationResult>;
}

/** What the input of an operation is drawn with. */
export interface InputContext {
  /** Unlike that of any other operation of a run. */
  readonly id: number;
  /** An integer in [0, options). */
  choose(options: number): number;
}

/** What an operation is started with. */
export interface ClientArgs<Topology> {
  readonly topology: Topology;
  /** Unlike that of any other operation of a run. */
  readonly id: number;
  readonly input: unknown;
}

/** Takes the processes of a deployment. */
export interface Deployment<Values> {
  readonly settings: Values;
  /** The bug that is switched on. */
  readonly mutation: string | undefined;
  /** Adds a process, on a machine of its own unless it is beside another. Addresses are those that `Effects.send` takes. */
  add<Config, State, Message extends Tagged>(
    role: string,
    options: ProcessSpec<Config, State, Message>,
  ): Address;
  /** @internal */
  readonly lowLevel: LowLevelDeployment;
}

/** A process: what it runs, and on what. */
export interface ProcessSpec<Config, State, Message extends Tagged> {
  // biome-ignore lint/suspicious/noExplicitAny: timers have names of every kind.
  readonly machine: Machine<Config, State, Message, any>;
  /** What `start` is given. What it refers to may be filled in until `build` returns: `const peers: Address[] = []`. */
  readonly config: NoInfer<Config>;
  /** Default: the role and a number from 1, as in `storage-2`. */
  readonly name?: string;
  /** On the machine of this process. */
  readonly colocateWith?: Address;
  /** Its machine has a disk, for `Effects.put`, `get` and `sync`. */
  readonly hasDisk?: boolean;
  /** What is on that disk before the process first starts: a crash that comes before its first sync leaves it. */
  readonly onDisk?: readonly (readonly [table: string, key: number, value: unknown])[];
  /** Threads that take its messages, each with its connections. Default: 1. */
  readonly threads?: number;
  /** Processes of the role have one connection to each other, so that messages arrive in order. Default: several, and one may overtake another. */
  readonly inOrder?: boolean;
  /** What its work costs where that is more than taking and sending messages (`models/system/costs.ts`). */
  readonly costs?: Partial<CostModel<Message>>;
}

/** A run as checks see it. */
export interface WatchedRun<Values, Topology> {
  readonly settings: Values;
  readonly topology: Topology;
  /** The state of a process now, to be read only; undefined while it is down. */
  stateOf(address: Address): unknown;
  /** Says that a promise is broken. */
  reportViolation(promise: string, message: string): void;
}

/** What watches a run. */
export interface Checks {
  /** Something that a machine has let observe (`Effects.observe`). */
  observe?(at: Address, observation: Observed, nowNanos: Nanos): void;
  /** At the end, when operations have had time to end: with all that clients asked for and were given. */
  finish?(history: readonly HistoryEvent[], nowNanos: Nanos): void;
}

/** A system as it is, with the types of its settings. */
export const defineSystem = <S extends Settings, Topology>(
  system: SystemDefinition<S, Topology>,
): SystemDefinition<S, Topology> => system;
