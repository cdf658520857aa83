/**
 * The fuzzing part of a system: its case generator, its fault model, and how to build the deployment of a
 * case. Running, shrinking and saving cases (scenarios/cases/) is the same for every system.
 */

import type { FaultPeriod, FaultPlan, TimedFault } from "../../../sim/faults/fault.ts";
import type { Address } from "../../../sim/machine.ts";
import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { InvariantMonitor } from "../invariants.ts";
import type { Isolation } from "../isolation/isolation.ts";
import type { Scenario } from "../scenario.ts";
import type { Case, Given } from "./case.ts";
import type { Draw } from "./draw.ts";
import type { FaultGenerator } from "./draw-faults.ts";
import type { CampaignFault, OptionalFault } from "./fault-kinds.ts";
import type { TimelineEntry } from "./happening.ts";
import type { Recovery } from "./recovery.ts";
import type { OutcomeCounts } from "./verdict.ts";

export interface Fuzzing<Subject extends Case = Case> extends Shrinking<Subject> {
  /** The case in which everything has its default. A case file lists only the differences. */
  readonly empty: Subject;
  /** Returns the first inconsistency between fields that are valid individually. */
  validate(subject: Subject): CaseError | undefined;
  /** The fixed parts of cases under `--profile published`. Undefined if the system has no released code. */
  readonly published?: Given;
  /**
   * The ways a case can fail besides the system's invariants and `EVERY_RUN`, each with the rule that it
   * breaks.
   */
  readonly failures: Readonly<Record<string, string>>;
  /**
   * The failure to report if the case does not settle. With `alone`, it is reported only if nothing else
   * failed. Undefined if the system's own checks cover liveness.
   */
  readonly endless?: { readonly name: string; readonly alone: boolean };
  /** Coverage marks: the situations that a campaign should reach, each with a description. */
  readonly marks: Readonly<Record<string, string>>;
  /** The marks that a campaign must reach to be a plain success. Default: none. */
  readonly sometimes?: readonly string[];
  /** The operations that store data. Default: all whose name is not that of a read. */
  readonly writes?: readonly string[];
  /** Returns the processes that the system assumes never to crash. Default: none. */
  neverFailingIn?(subject: Subject): readonly string[];
  /** Counts the parts of a case other than faults, for progress reports of shrinking. */
  sizeOf(subject: Subject): Readonly<Record<string, number>>;
  /** How long the deployment takes to start. A case's times count from there. */
  startUpOf(subject: Subject): Nanos;

  /** Undefined if the system's scenarios run functions, so that `fuzz SCENARIO` runs the scenario itself. */
  readonly scenarioUse?: ScenarioUse;
  /** Generates the system's own parts of a case: processes, settings, delays and requests. */
  draw(drawing: Drawing): Partial<Subject>;
  /**
   * Whether the requests fill `Drawing.spanNanos`. Otherwise faults spread over the time that the requests
   * take.
   */
  readonly fillsSpan?: boolean;

  /** Returns the kinds of fault in the system's cases. Throws if the system's declaration is invalid. */
  faultModel(given: Given): FaultModel;
  /** Returns the generators of a case's faults, by name. `added` are the kinds that the campaign adds. */
  risks(
    draw: Draw,
    subject: Subject,
    added?: readonly OptionalFault[],
  ): Readonly<Record<string, FaultGenerator>>;
  /**
   * Returns the case with a fault schedule of the system's own, such as a rolling restart, or undefined to
   * generate the faults from `risks`.
   */
  schedule?(draw: Draw, subject: Subject): Subject | undefined;
  /** Changes a complete case whose faults, if it has any, come from `risks`. */
  vary?(subject: Subject, drawing: Drawing): Subject;
  /** How the system takes part in runs that last tens of its timeouts. Default: it has none. */
  readonly longRuns?: LongRuns<Subject>;
  /** Removes the generated faults that the fault budget does not allow together. Default: none. */
  limitFaults?(subject: Subject): Subject;
  /** Chooses crashed processes that never restart. Default: none. */
  lose?(draw: Draw, subject: Subject, faults: FaultPlan): readonly string[];
  /** Whether the case stays within the fault budget that the system claims to tolerate. Default: true. */
  survives?(subject: Subject): boolean;
  /** The failures that are acceptable beyond the fault budget, such as stopping or reporting a loss. */
  readonly clearLoss?: ReadonlySet<string>;

  deploy(subject: Subject, run: CaseRun): Deployed;
  /** How long a request keeps issuing operations. Default: 0. */
  lengthOf?(request: Subject["requests"][number]): Nanos;
  /**
   * Describes an operation for the timeline, or returns undefined to omit it. Default: `describeOperation`.
   */
  describe?(
    begun: HistoryEvent,
    ended: HistoryEvent | undefined,
  ): Pick<TimelineEntry, "what" | "result"> | undefined;
  /** Returns the events of a case that are neither operations nor faults, such as reconfigurations. */
  otherEvents?(subject: Subject): readonly TimelineEntry[];
}

/** The parts of cases that `fuzz SCENARIO` takes from the scenario. */
export interface ScenarioUse {
  /** The paths of the system's own fields that `given` reads. The command warns about all others. */
  readonly fields: readonly string[];
  /** `isStated` tells whether the user wrote a setting, given its section and its name in the model. */
  given(scenario: Scenario, isStated: (section: string, setting: string) => boolean): Given;
}

export interface LongRuns<Subject extends Case = Case> {
  /** The fraction of the cases that are long. */
  readonly share: number;
  /** The possible lengths of a run, in timeouts. Default: 30, 60 and 90. */
  readonly timeouts?: readonly number[];
  /** Whether requests are single operations that can be repeated or left out at will. Default: false. */
  readonly hasOpenings?: boolean;
  exposure(subject: Subject): LongRunExposure;
  /** The length of a timeout. Default: learned from the timers that the system sets. */
  timeScaleOf?(subject: Subject): Nanos;
}

/** The processes that the nemesis of a long run may target, and how. */
export interface LongRunExposure {
  readonly servers: readonly string[];
  readonly clients: readonly string[];
  /** The servers that have a disk. */
  readonly withDisk?: readonly string[];
  readonly actions: readonly ActionKind[];
  /** Whether the fault budget allows a crash of this process now, besides the given faults. */
  mayCrash?(name: string, atNanos: Nanos, faults: readonly TimedFault[]): boolean;
}

/**
 * `isolate` cuts a process off from all servers, and `cutSome` from some. `delayStep` and `dropStep` affect only
 * the messages of one step.
 */
export type ActionKind = "isolate" | "cutSome" | "delayStep" | "dropStep" | "pause" | "crash";

/** The kinds of fault that a system gets unless a campaign adds more. */
export interface FaultModel {
  readonly byDefault: readonly CampaignFault[];
  /** The kinds that the system's author asked for. A campaign warns if one of them never occurs. */
  readonly declared: readonly CampaignFault[];
  /** The kinds that cannot be added, each with the reason. */
  readonly unavailable: Readonly<Partial<Record<CampaignFault, string>>>;
}

/** The context in which a system generates its parts of a case. */
export interface Drawing {
  streamOf(part: string): Draw;
  /** The approximate length of the case. */
  readonly spanNanos: Nanos;
  /** Whether faults will be injected. */
  readonly isFaulty: boolean;
  readonly faultFree: boolean;
  readonly costs: boolean;
  readonly given: Given;
}

/** Declared as a method, so that a system's own case type is accepted where `Case` is expected. */
interface Simplify<Subject> {
  values(value: never, of: Subject): readonly unknown[];
  change(of: Subject): Subject;
}

/** The information about a system that shrinking needs. */
export interface Shrinking<Subject extends Case = Case> {
  /** The default and the minimum number of each kind of process. */
  readonly population: Readonly<Record<string, { readonly usual: number; readonly least: number }>>;
  /** The lists that may be shortened, the most important first. Default: the requests. */
  readonly lists?: readonly string[];
  /** Simpler values to try, by the name of a field in the lists or settings. */
  readonly simpler: Readonly<Record<string, Simplify<Subject>["values"]>>;
  /** Returns further changes to try. */
  simplifications?(subject: Subject): readonly Simplify<Subject>["change"][];
  /** Whether even a case with few events is expensive to run, because its deployment is. */
  readonly isExpensive?: boolean;
  /** Processes that faults may name. */
  namesIn(subject: Subject): readonly string[];
  /** Repairs a case after a part was removed. Returns undefined if the part cannot be removed. */
  repair?(subject: Subject, before: Subject): Subject | undefined;
}

export interface CaseError {
  /** The path of the invalid field within the case. */
  readonly path: readonly (string | number)[];
  readonly message: string;
}

/** The run for which the deployment of a case is built. */
export interface CaseRun {
  /** When all faults have healed and all requests have been issued. */
  readonly quietNanos: Nanos;
  /** Whether to record the clients' history. */
  readonly history: boolean;
  /** Whether the run only serves to generate a case, so that its checks may be left out. */
  readonly isUnchecked?: boolean;
  /** Defined for a user's system. Its deployment must isolate the processes that run the user's code. */
  readonly isolation?: Isolation | undefined;
  /** The faults that have happened so far. */
  periods(): readonly FaultPeriod[];
  /** Reports one of `Fuzzing.failures`. */
  fail(name: string, nowNanos: Nanos, message: string): void;
}

export interface Deployed {
  readonly simulation: Simulation;
  /** Returns the processes that currently hold a role that faults can name. */
  resolve(part: string): readonly Address[];
  readonly invariants: InvariantMonitor;
  /** The case must settle within this time after `quietNanos`. */
  readonly settleNanos: Nanos;
  /** The wait also ends at the first poll after the run has executed this many events. */
  readonly settleEvents?: number;
  /** Returns the names of the system's own liveness conditions that are false now. */
  unsettled?(): readonly string[];
  /** Whether the case has settled. Default: no live client has an operation in flight. */
  hasSettled?(): boolean;
  /** After it has settled, the run continues for at most this many events, to see whether it stays settled. */
  readonly confirmEvents?: number;
  /** The interval at which `hasSettled` is polled. Default: each poll is 25% later than the last. */
  readonly pollNanos?: Nanos;
  /** Moves a request that has not begun, by its index in the case. Returns whether it could. */
  moveRequest?(index: number, atNanos: Nanos): boolean;
  /** Returns when the run ends. Default: as soon as it has settled. */
  lastNanos?(settledNanos: Nanos): Nanos;
  /** Returns what the system must achieve after the run, or undefined if it need not survive the run's faults. */
  recovery?(): Recovery | undefined;
  /** Returns how often each coverage mark was reached. */
  marks(periods: readonly FaultPeriod[], requests: OutcomeCounts): Readonly<Record<string, number>>;
}
