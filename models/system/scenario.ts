/**
 * The description of a run that a system receives: validated, complete, plain data that can cross threads.
 */

import type { FaultPlan } from "../../sim/faults/fault.ts";
import type { Nanos } from "../../sim/units.ts";
import type { DiskConfig, HostNetworkConfig } from "./constants/hardware.ts";
import type { Arrival } from "./load/arrivals.ts";
import type { OperationFault } from "./operations/faults.ts";

/** The protocol as designed, or as released. */
export type Profile = "intended" | "published";

export type SettingValues = Readonly<Record<string, unknown>>;

export interface ScenarioFaults {
  /** Times count from the start of the warm-up. */
  readonly plan: FaultPlan;
  /** A label for each fault, such as `crash primary`: first the timed faults, then the repeated ones. */
  readonly labels: readonly string[];
}

/** The fields that scenarios of all systems have. Each system extends this type. */
export interface Scenario {
  readonly system: string;
  /** The name of a loaded design. Default: the built-in rules. */
  readonly design?: string | undefined;
  /** The measured period, which follows the warm-up. */
  readonly durationNanos: Nanos;
  readonly warmupNanos: Nanos;
  /** Whether the system's invariants are checked during the run. */
  readonly check: boolean;
  /** How long the progress check waits, or 0 if it is off. Undefined leaves the choice to the command. @internal */
  readonly progressNanos?: Nanos;
  readonly profile: Profile;
  /** The number of the injected bug, or 0 for none. */
  readonly mutation: number;
  /** Overrides of CPU costs by name, in nanoseconds. */
  readonly costs: Readonly<Record<string, number>>;
  readonly faults: ScenarioFaults;
  /** Faults at the requests of function code. Absent if there are none. @internal */
  readonly operationFaults?: readonly OperationFault[];
  /** A system may measure a costly operation only if one of these three lists names it. */
  readonly expectations: readonly { readonly operation: string | undefined }[];
  readonly measurements: readonly { readonly operation: string }[];
  readonly measuredValues?: readonly { readonly operation?: string }[];
}

/** Returns the operations that a scenario's expectations and measurements name. @internal */
export const namedOperations = ({
  expectations,
  measurements,
  measuredValues = [],
}: Pick<Scenario, "expectations" | "measurements" | "measuredValues">): string[] =>
  [...expectations, ...measurements, ...measuredValues].flatMap(({ operation }) => operation ?? []);

export interface SystemNetwork extends HostNetworkConfig {
  readonly coresPerHost: number;
}

/** A scenario of a system that has no YAML syntax of its own. */
export interface StandardScenario extends Scenario {
  readonly settings: SettingValues;
  readonly network: SystemNetwork;
  readonly disk: DiskConfig;
  readonly workloads: readonly {
    readonly name: string;
    readonly arrival: Arrival;
    readonly mix: Readonly<Record<string, number>>;
    readonly startNanos: Nanos;
    readonly stopNanos?: Nanos;
  }[];
}

export const injectsFaults = ({ faults: { plan } }: Scenario): boolean =>
  plan.timed.length + (plan.repeated?.length ?? 0) > 0;
