/** The public types of property tests for any system (docs/guides/fuzzing.md). */

import type { History } from "../../histories/history.ts";
import type { Settings, ValuesOf } from "../../models/public/settings.ts";
import type { CaseOperation } from "../../models/system/defined/fuzz-case.ts";
import type { Case, CaseRequest } from "../../models/system/fuzz/case.ts";
import type { CampaignFault, OptionalFault } from "../../models/system/fuzz/fault-kinds.ts";
import type { CaseVerdict } from "../../models/system/fuzz/verdict.ts";

/** A value that `defineSystem` or `defineStateMachine` returned, or the name of a built-in or loaded system. */
export type TestedSystem =
  string | { readonly name: string; readonly settings: Settings; build(deployment: never): unknown };

type SettingsOf<S> = S extends { readonly settings: infer Declared extends Settings }
  ? Partial<ValuesOf<Declared>>
  : Readonly<Record<string, unknown>>;

type LiteralKeys<T> = keyof { [Key in keyof T as string extends Key ? never : Key]: true } & string;

/**
 * The names that a failure of a system's case can have. Editors suggest the declared invariants. Other strings
 * are allowed, because a system that extends another one inherits names that the compiler does not know.
 */
export type FailureNameOf<S> =
  | (S extends { readonly invariants?: infer Declared } ? LiteralKeys<NonNullable<Declared>> : never)
  | "exception"
  | "determinism"
  | (string & {});

declare const SYSTEM: unique symbol;

/**
 * A fuzz case of any system, as plain data with the fields of a case file. Omitted settings have their
 * defaults.
 */
export interface SystemCase<S extends TestedSystem = TestedSystem> extends Case {
  readonly settings: SettingsOf<S>;
  readonly requests: readonly (S extends string ? CaseRequest : CaseOperation)[];
  /** Never set. It lets the compiler infer the system from a case. */
  readonly [SYSTEM]?: S;
}

/** The outcome of running a case of any system. */
export type SystemVerdict<S extends TestedSystem = TestedSystem> = CaseVerdict<FailureNameOf<S>>;

/** Names the system of a case. */
export interface SystemOption<S extends TestedSystem = TestedSystem> {
  /** A system definition, or the name of a built-in or loaded system. */
  readonly system: S;
}

/** The options of `simulate` for a case. */
export interface CaseRunOptions {
  /** Runs the case on another version of its system, such as a fixed one. */
  readonly system?: TestedSystem;
  /** Adds the client history to the verdict. Default: false. */
  readonly history?: boolean;
}

/** The part of a verdict that `simulate(case, { history: true })` adds. */
export interface WithHistory {
  /** The clients' operations and their results, as `bokisim/histories` takes them. */
  readonly history: History;
}

/** The options that `cases({ system })` and `fuzz` share. */
export interface PropertyOptions<S extends TestedSystem = TestedSystem> {
  /** Settings that are fixed instead of generated. Times are in nanoseconds. */
  readonly settings?: SettingsOf<S>;
  /** The name of a bug to inject, from the system's `mutations`. */
  readonly mutation?: string;
  /** Kinds of fault to inject in addition to the system's fault model, or `false` for no faults at all. */
  readonly faults?: readonly OptionalFault[] | false;
  /** The directory for the case file of a failure, or `false` to write no file. Default: `out/fuzz`. */
  readonly out?: string | false;
  /** The module that the printed command passes to `--load`. Default: the one that defined the system. */
  readonly program?: string;
}

/** The options of `cases` for any system. */
export interface SystemCaseOptions<S extends TestedSystem = TestedSystem>
  extends PropertyOptions<S>,
    SystemOption<S> {}

/** The options of `fuzz`. The defaults are those of `bokisim fuzz`. */
export interface FuzzOptions<S extends TestedSystem = TestedSystem> extends PropertyOptions<S> {
  /** Default: 1000. */
  readonly runs?: number;
  /** The campaign's seed. Default: 1. */
  readonly seed?: number;
  /** The maximum number of runs spent on shrinking a failing case. Default: 4000. */
  readonly shrink?: number;
}

/** The summary of a campaign that found no failure. */
export interface FuzzSummary {
  readonly runs: number;
  /** The number of client operations that succeeded, in all runs. */
  readonly succeeded: number;
  readonly faults: {
    /** The number of runs in which each kind of fault occurred. */
    readonly injected: Readonly<Partial<Record<CampaignFault, number>>>;
    /** The kinds that the campaign did not enable. */
    readonly leftOut: readonly CampaignFault[];
  };
  /** The number of runs that reached each coverage mark, including marks that none reached. */
  readonly marks: Readonly<Record<string, number>>;
}

/** The options of `explore`. The system's `explore.defaults` take precedence over the defaults given here. */
export interface ExploreOptions<S extends TestedSystem = TestedSystem>
  extends Pick<PropertyOptions<S>, "mutation" | "program"> {
  /** Settings that differ from their defaults. Times are in nanoseconds. */
  readonly settings?: SettingsOf<S>;
  /** Default: 2. */
  readonly clients?: number;
  /** The number of operations of each client. Default: 1, or the length of `script`. */
  readonly operations?: number;
  /** The operations among which a client chooses each time. Default: all. */
  readonly mix?: readonly string[];
  /** Replaces `mix`: each client performs these operations in order. */
  readonly script?: readonly string[];
  /** The number of crashes in one execution. Default: 0, or 1 with `crashRoles`. */
  readonly crashes?: number;
  /** The roles that can crash. Default: those in the system's `mayCrash`. */
  readonly crashRoles?: readonly string[];
  /** The number of lost messages in one execution. Default: 0. */
  readonly losses?: number;
  /** The number of duplicated messages in one execution. Default: 0. */
  readonly duplicates?: number;
  /** The number of connection resets in one execution. Default: 0. */
  readonly resets?: number;
  /** The number of messages in one execution that survive a crash of their receiver. Default: 0. */
  readonly lateMessages?: number;
  /** The number of timeouts that fire in one execution. Default: 1. */
  readonly timeouts?: number;
  /** The number of steps in one execution. Default: unlimited. */
  readonly depth?: number;
  /** A `choose` with more options than this is explored with its first and last option only. Default: 16. */
  readonly choices?: number;
  /** Enables symmetry reduction. Default: true. */
  readonly symmetry?: boolean;
  /** Enables partial-order reduction. Default: true. */
  readonly partialOrder?: boolean;
  /** The limit on wall-clock time. Default: 60,000. */
  readonly timeMillis?: number;
  /** The limit on the resident memory of the whole process. Default: 4 GiB. */
  readonly memoryBytes?: number;
  /** The directory for the case file of a counterexample, or `false` to write none. Default: `out/explore`. */
  readonly out?: string | false;
}
