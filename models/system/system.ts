/**
 * The System interface. Every command works on every system through it, and models/built-in.ts lists the
 * systems that ship. Generic code never asks which system it has: if it needs to know something, this
 * interface gains an optional member.
 *
 * A system knows nothing about files. scenarios/systems/ derives its YAML syntax from `settings`,
 * `operations` and `processes`, unless the system has a syntax of its own there.
 */

import type { FaultPeriod } from "../../sim/faults/fault.ts";
import type { Observed } from "../../sim/machine.ts";
import type { HistoryEvent } from "../../sim/metrics/recorder.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Bug } from "./bugs.ts";
import type { AnyDefinition, Conflict } from "./definition.ts";
import type { DecisionName } from "./design/decisions.ts";
import type { FaultRoles } from "./fault-roles.ts";
import type { Case } from "./fuzz/case.ts";
import type { Fuzzing } from "./fuzz/fuzzing.ts";
import type { Phases } from "./phases.ts";
import type { Presentation } from "./presentation.ts";
import type { PoolTraits } from "./resource-pools.ts";
import type { BrokenAssumption } from "./run/fault-budget.ts";
import type { OfferedLoad } from "./run/offered-load.ts";
import type { Running, RunOptions } from "./run/running.ts";
import type { Warning } from "./run/warning.ts";
import type { Scenario, SettingValues } from "./scenario.ts";
import type { Settings } from "./settings.ts";

/** `S` is the type of the system's scenarios, and `C` the type of its fuzz cases. */
export interface System<S extends Scenario = Scenario, C extends Case = Case> {
  /** The value of `system:` in a scenario: lower-case letters, digits and hyphens. */
  readonly name: string;
  /** A description in one line. */
  readonly summary: string;

  /** The protocol's settings, each with its unit, default, range and description. */
  readonly settings: Settings;
  /** Returns the constraints between settings that `values` violates. */
  conflicts?(values: SettingValues): readonly Conflict[];
  /**
   * Returns the names of the processes by role, without clients. The standard syntax checks fault targets
   * with it.
   */
  processes?(values: SettingValues): ReadonlyMap<string, readonly string[]>;
  /** Returns what faults in the standard syntax can target besides `processes`. */
  faultTargets?(values: SettingValues): FaultTargets;
  /** The operations that a workload can ask for. */
  readonly operations: Readonly<Record<string, { readonly description: string }>>;
  /** Names the phases of an operation's latency, for `explain` and traces. */
  readonly phases: Phases;

  /** The decisions that a design can replace. @internal */
  readonly decisions?: readonly DecisionName[];
  /** The decisions of the explored model, each with default settings that give it several options. @internal */
  readonly exploredDecisions?: Readonly<Partial<Record<DecisionName, SettingValues>>>;

  /** A sentence for each invariant, by name. Undefined if the system has nothing to check. */
  readonly invariants?: Readonly<Record<string, string>> | undefined;
  /** Bugs that can be injected to show that the checks can fail. Without a `number`, the first is bug 1. */
  readonly mutations: Readonly<Record<string, Bug & { readonly number?: number }>>;
  /** Defects of the released code that can be enabled one by one, by ID. */
  readonly defects?: Readonly<Record<string, Bug & { readonly name: string }>>;

  /** Builds the deployment for one run of a scenario. The simulation has not started yet. */
  start(scenario: S, options: RunOptions): Running;
  /** Returns the operations that a run measures, or undefined if only the run can tell. */
  measuredOperations(scenario: S): readonly string[] | undefined;
  /** Returns the operations that function code says it measures, in the order in which results list them. */
  declaredMeasures?(scenario: S): readonly string[];
  /** Returns the names of the scenario's workloads. The process `client-NAME` generates each. */
  workloadNames(scenario: S): readonly string[];
  /** Returns the workloads that contribute to an operation. */
  offeredLoad(scenario: S, operation: string): readonly OfferedLoad[];
  /** Returns the operations that together count each offered request once. */
  countedOperations(scenario: S): readonly string[];
  /** Returns the calibrated constants that a sensitivity analysis varies. */
  constants(scenario: S): Constants;
  /** The scenario fields that `capacity` raises to remove a bottleneck. */
  readonly scaling?: Scaling;
  /** Returns the changes to try before those of `scaling`. `station` is undefined if none is saturated. */
  scalingSteps?(scenario: S, station: string | undefined): readonly ScalingStep[];
  /** Returns the reconfigurations that an operator requests. Results treat them like faults. */
  reconfigurations?(scenario: S): readonly { readonly atNanos: Nanos }[];
  /** Returns warnings about a variant, given its counters summed over all replications. @internal */
  warnings?(counters: ReadonlyMap<string, number>): readonly Warning[];
  /** Names a limit that rejected calls, given the same counters. Rejected calls saturate no station or pool. */
  rejectingLimit?(counters: ReadonlyMap<string, number>): string | undefined;
  /** Names a store's limit that made calls back off, given the counters of one replication. */
  throttlingLimit?(
    counters: Readonly<Record<string, number>>,
    scenario: Scenario,
  ): ThrottlingLimit | undefined;
  /**
   * Returns a warning if the measurements behind the scenario do not cover this many requests per second. The
   * text continues the words "The load".
   */
  extrapolation?(scenario: S, perSecond: number): string | undefined;
  /** Formats a run's history as lines for `bokisim check`. Times count from `startNanos`. */
  historyLines?(
    events: readonly HistoryEvent[],
    startNanos: Nanos,
    nameOf: (process: number) => string,
    observations?: readonly HistoryObservation[],
  ): Iterable<string>;
  /** The kinds of observation that `historyLines` needs in addition to the clients' events. */
  readonly historyObservations?: readonly string[];
  /**
   * Records the clients' calls of functions in a simulation that has not started yet. Returns a function that
   * formats the calls as lines for `bokisim check`, with times that count from `startNanos`.
   */
  recordCalls?(scenario: S, simulation: Simulation): (startNanos: Nanos) => string[];

  /** Describes the rows of `sweep --faults`. Default: one row for each role of a process. @internal */
  faultRoles?(scenario: S): FaultRoles;

  /** The fault model and case generator behind `fuzz --system`. */
  readonly fuzz?: Fuzzing<C>;
  /**
   * Returns the faults, without times, that `fuzz SCENARIO` injects if the scenario lists none. If a system
   * has this member, that command runs the scenario itself under random faults instead of generating cases.
   */
  scenarioFaults?(scenario: S): readonly UntimedFault[];
  /**
   * Returns the assumptions of the system's fault budget that these faults break, the earliest first. `fuzz SCENARIO`
   * stays within the budget, and a violated invariant is reported with them. @internal
   */
  brokenAssumptions?(scenario: S, periods: readonly FaultPeriod[]): readonly BrokenAssumption[];
  /**
   * Returns the methods whose code a fault would crash in mid-call. `fuzz SCENARIO` places faults at their
   * operations. @internal
   */
  methodsCrashedBy?(scenario: S, fault: UntimedFault): readonly string[];
  /** The `progressNanos` that `fuzz SCENARIO` uses if the scenario has none. @internal */
  progressDefault?(scenario: S): Nanos;

  /**
   * The model behind `bokisim explore`. A system that is too large to exhaust gives a core that is built from
   * its own roles and has its own settings.
   */
  readonly explored?: AnyDefinition;

  /** Hints for `bokisim play`. */
  readonly presentation?: Presentation;

  /** Whether a run can depend on programs loaded with `--load`. Default: false. */
  runsUserCode?(scenario: S): boolean;
  /** Whether a run has async functions, which need Node.js. Default: false. @internal */
  runsAsyncCode?(scenario: S): boolean;
  /** Whether operations wait for times that the user gave, which may be long at any load. Default: false. */
  hasTimedWaits?(scenario: S): boolean;
  /** Returns the hash of the user's program that defines the system. Built-in systems have none. */
  programHash?(): string | undefined;
}

/** A system for which cases can be generated. */
export interface FuzzTarget<C extends Case = Case, S extends Scenario = Scenario> extends System<S, C> {
  readonly fuzz: Fuzzing<C>;
}

export interface FaultTargets {
  /** The names of the processes on each host, by the host's name. */
  readonly hosts: ReadonlyMap<string, readonly string[]>;
  /** The roles that move between processes, such as `leader`. `Running.holdersOf` resolves them. */
  readonly dynamicRoles: readonly string[];
  /** The processes that stand for a fault-tolerant service, whose crash the model does not cover. */
  readonly faultTolerant: readonly string[];
  /** The processes that the system assumes never crash, such as a perfect log under a library. */
  readonly neverFailing?: readonly string[];
}

export interface Constants {
  /** Defaults of the `costs` section: nanoseconds, or factors where the name starts with `factor`. */
  readonly costs: Readonly<Record<string, number>>;
  /** Other sections of the scenario that hold hardware constants, such as `network`. */
  readonly sections: Readonly<Record<string, Settings>>;
}

export type StationKind = "threads" | "cores" | "disk" | "nic";

/** Paths of scenario fields, as `--set` takes them. Each list has the most direct remedy first. */
export interface Scaling {
  /** By the kind of the saturated station, then by its role. */
  readonly stations: Readonly<Partial<Record<StationKind, Readonly<Record<string, readonly string[]>>>>>;
  /** For overload with no saturated station, as when calls wait for function workers that are blocked. */
  readonly otherwise: readonly string[];
}

/** A scenario field, as `--set` takes it, with its current and its doubled value. */
export interface ScalingStep {
  readonly path: string;
  readonly from: number;
  readonly to: number;
}

/** A fault in the words of a scenario file, without its times: `{ crash: "any running worker" }`. */
export type UntimedFault = Readonly<Record<string, unknown>>;

/** An observation, and its place among the events of the run's history. */
export interface HistoryObservation {
  readonly observed: Observed;
  readonly eventsBefore: number;
}

/** A limit at which calls back off and retry. They keep their workers meanwhile, and queue at no station. */
export interface ThrottlingLimit {
  /** The subject of a sentence. */
  readonly name: string;
  /** Returns the total backoff time of the methods that a pool's members run or wait for. */
  backoffNanos(pool: PoolTraits): Nanos;
}
