/** A scenario as the loader leaves it: complete, checked, plain data that crosses threads. */

import type { Application } from "../../models/applications/application.ts";
import type {
  ClientsConfig,
  ClusterConfig as RuntimeClusterConfig,
} from "../../models/applications/deployment.ts";
import type { NetworkConfig as RuntimeNetworkConfig } from "../../models/applications/network.ts";
import type { LambdaConfig, OpenFaasConfig, RpcConfig } from "../../models/baselines/config.ts";
import { BASELINES } from "../../models/baselines/parts.ts";
import type { Reconfiguration } from "../../models/boki/control/operator.ts";
import type { BokiConfig, ClusterConfig, NetworkConfig } from "../../models/boki/protocol/config.ts";
import type { DefectId } from "../../models/boki/protocol/defects.ts";
import type { WorkflowSettings } from "../../models/libraries/workflows/settings.ts";
import type { NightcoreConfig } from "../../models/nightcore/protocol/config.ts";
import type { Arrival } from "../../models/system/arrivals.ts";
import type { SystemNetwork } from "../../models/system/deployment.ts";
import type { DiskConfig } from "../../models/system/hardware.ts";
import type { WorkloadConfig } from "../../models/workloads/config.ts";
import type { FaultPlan } from "../../sim/faults/fault.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Zones } from "./faults/zones.ts";
import type { Problem } from "./problems.ts";

/** Systems that run applications. */
export const RUNTIMES = ["nightcore", "nightcore-boki", ...BASELINES] as const;
export type Runtime = (typeof RUNTIMES)[number];

/** Whether functions run on Nightcore, with a log beside it or without. */
export function isNightcore(system: Runtime): system is "nightcore" | "nightcore-boki" {
  return system === "nightcore" || system === "nightcore-boki";
}

/** The protocol as designed, or as released. */
export type Profile = "intended" | "published";

/** What runs are compared by: latencies in nanoseconds, throughput per second. */
export const COMPARED_METRICS = [
  "p50",
  "p75",
  "p90",
  "p95",
  "p99",
  "p999",
  "mean",
  "max",
  "throughput",
] as const;

/** What can be expected of an operation: the same, and counts. */
export const METRICS = [...COMPARED_METRICS, "failed", "unknown", "count", "outage", "recovery"] as const;
export type Metric = (typeof METRICS)[number];

/** Metrics of what faults did: the worst of all replications counts. They can be expected of all operations together. */
export const FAULT_METRICS = ["outage", "recovery"] as const satisfies readonly Metric[];
export type FaultMetric = (typeof FAULT_METRICS)[number];

export const COMPARISONS = ["<=", ">=", "<", ">", "="] as const;
export type Comparison = (typeof COMPARISONS)[number];

export interface Expectation {
  /** As written: `append.p50 < 2ms`. */
  readonly expression: string;
  /** Undefined: every operation. */
  readonly operation: string | undefined;
  readonly metric: Metric;
  readonly comparison: Comparison;
  /** Nanoseconds, per second or a count, as the metric has it. */
  readonly value: number;
}

/** What goes wrong in a run. */
export interface ScenarioFaults {
  /** Times count from the start of the warm-up. */
  readonly plan: FaultPlan;
  /** What each is called in tables and charts, such as `crash primary`: first the timed ones, then the repeated. */
  readonly labels: readonly string[];
}

/** A scenario file and what the command line changed. */
export interface ScenarioSource {
  readonly text: string;
  readonly set: readonly string[];
  readonly seed?: number;
  readonly variant?: string;
  /** The text of each application that it names, by that name. */
  readonly applications?: Readonly<Record<string, string>>;
  /** Of a result: a hash of the programs that describe its system. */
  readonly programs?: string;
  /** Of a result that an installed package made: its version with a hash of its code. */
  readonly code?: string;
}

/** What every scenario has, whatever system it is of. */
export interface CommonScenario {
  readonly name: string;
  /** One line; may be empty. */
  readonly summary: string;
  /** Where it was read from. */
  readonly file: string;
  /** Seed of the first replication; each further one has the next. */
  readonly seed: number;
  /** The measured part, after the warm-up. */
  readonly durationNanos: Nanos;
  readonly warmupNanos: Nanos;
  /** The warm-up has yet to be found (warmup.ts), and `warmupNanos` is 0. */
  readonly detectWarmup: boolean;
  readonly replications: number;
  /** Whether the invariants of the model are checked during the run. */
  readonly check: boolean;
  readonly profile: Profile;
  /** A bug switched on to see a checker fire (mutations.ts of the system); 0: none. */
  readonly mutation: number;
  /** Overrides of the costs by name, in nanoseconds. */
  readonly costs: Readonly<Record<string, number>>;
  /** Undefined: all machines are in one place. */
  readonly zones?: Zones;
  readonly faults: ScenarioFaults;
  readonly expectations: readonly Expectation[];
  readonly measurements: readonly Measurement[];
  /** What is right in the file and may not be meant, for who reads the results. */
  readonly remarks?: readonly Problem[];
  /** What it was read from, so that a result can be had again; of a scenario only, not of its variants. */
  readonly source?: ScenarioSource;
  /** The scenario as a file would have it, with overrides applied and defaults filled in. */
  readonly written: Readonly<Record<string, unknown>>;
}

/** A variant of a scenario, of whatever system it may be then. */
export interface VariantOf<S> {
  readonly name: string;
  /** What the variant changes: path and value as written. */
  readonly settings: Readonly<Record<string, unknown>>;
  /** What the command line asked for, as `--set seed=3`, and the variant sets itself; absent where there is nothing of this. */
  readonly ignored?: readonly string[];
  readonly scenario: S;
}

/** A scenario of the log. */
export interface Scenario extends CommonScenario {
  readonly kind: "log";
  readonly system: "boki";
  /** Defects of the release that are switched on, those of the profile included. */
  readonly defects: readonly DefectId[];
  readonly cluster: ClusterConfig;
  readonly boki: BokiConfig;
  readonly network: NetworkConfig;
  readonly disk: DiskConfig;
  readonly workloads: readonly WorkloadConfig[];
  /** Orders of the operator; times count from the start of the warm-up. */
  readonly reconfigurations: readonly Reconfiguration[];
  /** The base scenario under other settings, one run each; empty: the base itself is run. A variant has none of its own. */
  readonly variants: readonly VariantOf<Scenario>[];
}

/** What was measured of the real system: the latency of an operation. */
export interface Measurement {
  readonly operation: string;
  readonly metric: "p50" | "p75" | "p90" | "p95" | "p99" | "p999" | "mean";
  readonly nanos: Nanos;
  /** It was taken between the clocks of two machines, each off by this standard deviation. */
  readonly clockErrorNanos?: Nanos;
}

/** The shared log of `nightcore-boki`. */
export interface LogBesideScenario {
  readonly cluster: Pick<
    ClusterConfig,
    "storages" | "sequencers" | "spareStorages" | "spareSequencers" | "coresPerHost"
  >;
  readonly boki: BokiConfig;
  readonly disk: DiskConfig;
  readonly zookeeperDelay: NetworkConfig["zookeeperDelay"];
  /** Defects of the released log that are switched on. */
  readonly defects: readonly DefectId[];
}

/** A scenario of an application, and of what runs it. */
export interface RuntimeScenario extends CommonScenario {
  readonly kind: "runtime";
  readonly system: Runtime;
  readonly application: Application;
  readonly cluster: RuntimeClusterConfig;
  readonly nightcore: NightcoreConfig;
  readonly workflows: WorkflowSettings;
  readonly log: LogBesideScenario;
  readonly rpc: RpcConfig;
  readonly openfaas: OpenFaasConfig;
  readonly lambda: LambdaConfig;
  readonly network: RuntimeNetworkConfig;
  readonly clients: readonly ClientsConfig[];
  readonly variants: readonly VariantOf<RuntimeScenario>[];
}

/** A scenario of a system that is described in one value (models/system/definition.ts). */
export interface DefinedScenario extends CommonScenario {
  readonly kind: "defined";
  readonly system: string;
  readonly settings: Readonly<Record<string, unknown>>;
  readonly network: SystemNetwork;
  readonly disk: DiskConfig;
  readonly workloads: readonly {
    readonly name: string;
    readonly arrival: Arrival;
    readonly mix: Readonly<Record<string, number>>;
    readonly startNanos: Nanos;
    readonly stopNanos?: Nanos;
  }[];
  readonly variants: readonly VariantOf<DefinedScenario>[];
}

export type AnyScenario = Scenario | RuntimeScenario | DefinedScenario;

/** Whether a run of the scenario has faults, or orders of an operator. */
export const hasFaults = (scenario: AnyScenario): boolean => {
  const { plan } = scenario.faults;
  return plan.timed.length + (plan.repeated?.length ?? 0) + ordersOf(scenario).length > 0;
};

/** Orders of an operator, in systems that have one. */
export const ordersOf = (scenario: AnyScenario): readonly Reconfiguration[] =>
  scenario.kind === "log" ? scenario.reconfigurations : [];
