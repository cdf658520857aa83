/**
 * The public `defineSystem` and its types (docs/guides/custom-protocol.md). They differ from the internal ones in
 * models/system/definition.ts by also accepting deprecated names, which standardize.ts translates.
 */

import type { Address, Observed, Tagged } from "../../sim/machine.ts";
import type { Omittable } from "../../sim/omittable.ts";
import type * as bugs from "../system/bugs.ts";
import type * as standard from "../system/definition.ts";
import type { ExploreDeclaration } from "../system/explore/declaration.ts";
import type { Invariants } from "../system/invariant-forms.ts";
import type { OperationResult, Step } from "../system/requests.ts";
import type { Described, HasPlaces, Redescribed } from "./deprecated.ts";
import type { Conflict, Settings, ValuesOf } from "./settings.ts";
import type { Table } from "./table.ts";

/** Lets a hand-built value leave out members that were added after its type became public. */
type Added<Whole, Names extends keyof Whole> = Omit<Whole, Names> & Omittable<Pick<Whole, Names>>;

/** The argument of an operation's `run`. */
export interface ClientArgs<Topology, Input = unknown>
  extends Added<WholeClientArgs<Topology, Input>, "topology"> {}

interface WholeClientArgs<Topology, Input> extends standard.ClientArgs<Topology>, HasPlaces<Topology> {
  /** The value that the operation's `input` returned. */
  readonly input: Input;
}

/** An operation that clients can perform. Write `satisfies Operation<Topology, Input>` to type its input. */
export interface Operation<Topology, Input = unknown> extends Described {
  /** Generates the input that the history records for the operation. Default: `{ id }`. */
  input?(context: Added<WholeInputContext<Topology>, "topology">): Input;
  /** The client's code. It returns `ok()`, `failed()` or `unknown()`. */
  run(client: ClientArgs<Topology, Input>): Step<OperationResult>;
}

interface WholeInputContext<Topology> extends standard.InputContext, HasPlaces<Topology> {
  readonly topology: Topology;
}

/** An `Operation` whose callbacks may require every member of their arguments. */
interface WholeOperation<Topology> extends Described {
  /** Generates the input that the history records for the operation. Default: `{ id }`. */
  input?(context: WholeInputContext<Topology>): unknown;
  /** The client's code. It returns `ok()`, `failed()` or `unknown()`. */
  // biome-ignore lint/suspicious/noExplicitAny: `unknown` would reject an `Operation` with a typed input.
  run(client: WholeClientArgs<Topology, any>): Step<OperationResult>;
}

/** A process to add to a deployment: its state machine, its configuration and its host. */
export interface ProcessSpec<Config, State, Message extends Tagged>
  extends standard.ProcessSpec<Config, State, Message> {
  /** @deprecated Use `colocateWith`. */
  readonly beside?: Address;
}

/** The argument of a system's `build`, which adds the processes to it. */
export interface Deployment<Values> extends Added<WholeDeployment<Values>, "addDynamicRole"> {}

interface WholeDeployment<Values> extends Omit<standard.Deployment<Values>, "add" | "lowLevel"> {
  /** Adds a process and returns its address. The process gets its own host unless `colocateWith` is set. */
  add<Config, State, Message extends Tagged>(
    role: string,
    options: ProcessSpec<Config, State, Message>,
  ): Address;
}

/** Rejects a literal that is not one of `Name`. A computed `string` is accepted, and checked at run time. */
type Declared<Given extends string, Name extends string> = string extends Given
  ? Given
  : Given extends Name
    ? Given
    : Name;

declare const incomplete: unique symbol;

/** Marks a table whose names the compiler does not know. Unlike an index signature, it survives a spread. */
export interface Incomplete {
  readonly [incomplete]?: never;
}

type NamesIn<I> = typeof incomplete extends keyof I ? string : keyof I & string;

/** The argument of a system's `check`: read access to a run, and a way to report violations. */
export interface WatchedRun<Values, Topology>
  extends Added<WholeRun<Values, Topology>, "topology" | "processesOf" | "nameOf" | "reportViolation"> {}

interface WholeRun<Values, Topology> extends standard.WatchedRun<Values, Topology>, HasPlaces<Topology> {
  /** @deprecated Use `reportViolation`. */
  broken(invariant: string, message: string): void;
}

/** A `WatchedRun` that knows the names of the system's invariants. */
interface NamedRun<Values, Topology, Name extends string>
  extends Omit<WholeRun<Values, Topology>, "reportViolation"> {
  /** Reports a violation of one of the system's `invariants`. */
  reportViolation<Given extends string>(invariant: Declared<Given, Name>, message: string): void;
}

export type Bug<Name extends string = string> = Redescribed<bugs.Bug<Name>>;

/**
 * The argument of `defineSystem`. Only `name`, `summary`, `settings`, `build` and `operations` are required.
 */
export interface System<
  S extends Settings = Settings,
  Topology = unknown,
  I extends Invariants = Invariants & Incomplete,
> extends Pick<standard.SystemDefinition, "name" | "summary" | "phases" | "presentation"> {
  /** The settings that scenarios can change. */
  readonly settings: S;
  /** Returns the constraints between settings that these values violate. */
  conflicts?(settings: ValuesOf<S>): readonly Conflict<S>[];
  /** Adds the processes and returns the topology: plain data, such as addresses, for clients and checks. */
  build(deployment: Deployment<ValuesOf<S>>): Topology;
  /** How long the processes need to start. Workloads, faults and the warm-up begin afterwards. Default: 0. */
  startUpNanos?(settings: ValuesOf<S>): number;
  /** The client operations, by the names that a workload's `mix` uses. */
  readonly operations: Table<Operation<Topology>>;
  /** The invariants by name: `always`, `eventually`, `history`, `sometimes`, or a description of one that `check` reports. */
  readonly invariants?: I;
  /** @deprecated Use `invariants`. */
  readonly promises?: Table<string>;
  /** Observes a run and reports violations of `invariants`. */
  check?(run: WatchedRun<ValuesOf<S>, Topology>): standard.ChecksWithMemory;
  /** Whether background work has finished. The fuzzer waits for this before it ends a run. Default: true. */
  hasSettled?(run: Omit<WatchedRun<ValuesOf<S>, Topology>, "reportViolation" | "broken">): boolean;
  /** Bugs that `--mutation` can inject to test the checks, each with a description. */
  readonly mutations?: Table<string | Bug>;
  /**
   * Returns, by role, how many processes may crash in one run without violating an invariant. Default: none.
   * The fuzzer may slow, pause or partition any number of processes of any role.
   */
  mayCrash?(settings: ValuesOf<S>): Table<number>;
  /**
   * Returns, by role, how many processes may be down at one time, as in `{ replica: 1 }`. Any number of them may
   * crash in turn, unless `mayCrash` also names the role.
   */
  mayBeDown?(settings: ValuesOf<S>): Table<number>;
  /**
   * Further kinds of fault that the system tolerates and the fuzzer should inject, such as
   * `{ duplicate: true, clock: ["leader"] }`. Default: none.
   */
  readonly faults?: standard.FaultDeclaration;
  /**
   * Makes the fuzzer require that new operations succeed once the faults of a case have ended. Without it, a system
   * passes even if all its later operations fail or time out.
   */
  readonly mustRecover?: standard.RecoveryDeclaration;
  /** Hints for `bokisim explore`: default bounds, timers that are not timeouts, and symmetric roles. */
  readonly explore?: ExploreDeclaration<ValuesOf<S>>;
}

/** The failures that the fuzzer detects in every system. */
type BuiltInFailure = "stuck" | "recovery" | "exception" | "determinism";

/** A `System` in which the compiler checks the names of invariants and the type of observations. */
interface TypedSystem<
  S extends Settings,
  Topology,
  I extends Invariants,
  Former extends string,
  Breaks extends string,
  Observation extends Tagged,
> extends Omit<
    System<S, Topology, I>,
    "build" | "operations" | "check" | "hasSettled" | "mutations" | "promises"
  > {
  /** Adds the processes and returns the topology: plain data, such as addresses, for clients and checks. */
  build(deployment: WholeDeployment<ValuesOf<S>>): Topology;
  /** The client operations, by the names that a workload's `mix` uses. */
  readonly operations: Table<WholeOperation<Topology>>;
  /** Whether background work has finished. The fuzzer waits for this before it ends a run. Default: true. */
  hasSettled?(run: Omit<WholeRun<ValuesOf<S>, Topology>, "reportViolation" | "broken">): boolean;
  /** @deprecated Use `invariants`. */
  readonly promises?: Readonly<Record<Former, string>>;
  /** Observes a run and reports violations of `invariants`. */
  check?(
    run: NamedRun<ValuesOf<S>, Topology, NoInfer<Names<I, Former>>>,
  ): standard.ChecksWithMemory<Observation>;
  /** Bugs that `--mutation` can inject to test the checks, each with a description. */
  readonly mutations?: Table<string | Bug<Declared<Breaks, NoInfer<Names<I, Former>> | BuiltInFailure>>>;
}

/** Programs that use `promises` keep untyped names. */
type Names<I, Former> = [Former] extends [never] ? NamesIn<I> : string;

/** Declares a system. Returns its argument, with the types of the settings and the topology inferred. */
export const defineSystem = <
  S extends Settings,
  Topology,
  I extends Invariants = Table<string> & Incomplete,
  Former extends string = never,
  Breaks extends string = string,
  Observation extends Tagged = Observed,
>(
  system: TypedSystem<S, Topology, I, Former, Breaks, Observation>,
): System<S, Topology, (I extends Table<string> ? Table<string> : Invariants) & Incomplete> =>
  system as never;
