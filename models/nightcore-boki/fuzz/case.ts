/**
 * A fuzz case for Nightcore with Boki's log. It is a case of Boki's log (models/boki/fuzz/case.ts) whose calls
 * come as Nightcore's loads, run in Nightcore's functions, and may also use the libraries.
 */

import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import type { Language } from "../../applications/application.ts";
import type { NetworkConfig } from "../../applications/network.ts";
import {
  CASE_BOKI,
  type CaseCluster,
  CASE_CLUSTER as LOG_CLUSTER,
  CASE_NETWORK as LOG_NETWORK,
  type LogCase,
  type Operation as LogStep,
} from "../../boki/fuzz/case.ts";
import type { BokiConfig, NetworkConfig as LogNetworkConfig } from "../../boki/protocol/config.ts";
import { WORKFLOW_DEFAULTS, type WorkflowSettings } from "../../functions/workflow-settings.ts";
import { FUZZED_COLLECTION } from "../../libraries/collection/fuzzing.ts";
import type { Action } from "../../libraries/objects/clients.ts";
import {
  type CaseFunction,
  type CaseLoad,
  CASE_NETWORK as RUNTIME_NETWORK,
  CASE_SETTINGS as RUNTIME_SETTINGS,
} from "../../nightcore/fuzz/case.ts";
import { DESIGNED_WITH_BOKI, type NightcoreConfig } from "../../nightcore/protocol/config.ts";
import { type Case, EMPTY } from "../../system/fuzz/case.ts";
import { defaultsOf, type ValuesOf } from "../../system/settings.ts";

/** A call of the next function in the case's list. */
export interface NestedCall {
  readonly inputBytes?: number;
  readonly operations: readonly Operation[];
}

/** A use of BokiQueue. A plain queue has `QUEUE_SHARDS` shards, and a second queue has leases. */
export type QueueOperation =
  | { readonly op: "push" | "pop"; readonly shard: number }
  | { readonly op: "vacuum"; readonly shard: number; readonly restNanos: Nanos }
  | { readonly op: "pushLeased" }
  /** Leases a message, sleeps for `nanos`, and confirms the message. */
  | { readonly op: "lease"; readonly leaseNanos: Nanos; readonly nanos: Nanos }
  | { readonly op: "vacuumLeased"; readonly restNanos: Nanos };

export const QUEUE_SHARDS = 2;

export type LibraryOperation =
  /** Starts a new instance of one of the libraries' test workflows. */
  | { readonly op: "workflow" | "workflowAsync"; readonly method: string; readonly input?: unknown }
  /** A use of BokiStore. */
  | { readonly op: "objects"; readonly action: Action }
  | QueueOperation;

export const LIBRARY_OPERATIONS: ReadonlySet<Operation["op"]> = new Set([
  "workflow",
  "workflowAsync",
  "objects",
  "push",
  "pop",
  "vacuum",
  "pushLeased",
  "lease",
  "vacuumLeased",
]);

/** One step of a call. */
export type Operation =
  | Exclude<LogStep, { op: "invoke" }>
  | ({ readonly op: "invoke" | "invokeAsync" } & NestedCall)
  | { readonly op: "invokeAll"; readonly calls: readonly NestedCall[] }
  /** CPU work. It takes time only if the case enables costs. */
  | { readonly op: "cpu"; readonly nanos: Nanos }
  | LibraryOperation;

/** A client that sends `count` equal requests to the first function. */
export interface ProgramLoad extends Omit<CaseLoad, "fn"> {
  readonly logBook: number;
  readonly operations: readonly Operation[];
}

/** The libraries share the default LogBook, because the restarter looks for workflows only there. */
export const LIBRARY_LOGBOOK = 0;
/** In that LogBook, plain operations use the tags above this one. The queues have lower and higher ones. */
export const PLAIN_TAGS = { above: 100, most: 1_000 } as const;

/** The settings of the log, the runtime and the libraries, whose names do not conflict. */
export type CombinedSettings = BokiConfig &
  NightcoreConfig &
  Omit<WorkflowSettings, "bug"> &
  ValuesOf<typeof FUZZED_COLLECTION>;
export type CombinedNetwork = NetworkConfig & Pick<LogNetworkConfig, "zookeeperDelay">;
/** Each worker node has one engine. */
export type CombinedCluster = Omit<CaseCluster, "spareEngines">;

export interface CombinedCase extends Case, Pick<LogCase, "defects" | "reconfigurations"> {
  readonly system: "nightcore-boki";
  readonly population: Partial<CombinedCluster>;
  readonly settings: Partial<CombinedSettings>;
  readonly network: Partial<CombinedNetwork>;
  readonly requests: readonly ProgramLoad[];
  /** One function for each depth of calls, so that callers cannot use up the workers of their callees. */
  readonly functions: readonly Omit<CaseFunction, "steps">[];
  /** The language and the pool sizes of the workflows' functions. `minWorkers` applies to those that `requests` name. */
  readonly workflowFunctions: {
    readonly language: Language;
    readonly minWorkers?: number;
    readonly maxWorkers: number;
  };
  readonly startUpNanos: Nanos;
}

const { spareEngines: _, ...cluster } = LOG_CLUSTER;
export const CASE_CLUSTER: CombinedCluster = cluster;

/** The typical duration of a test workflow. Most of it is spent in DynamoDB, where Beldi also keeps its logs. */
export const WORKFLOW_NANOS: Readonly<Record<WorkflowSettings["library"], Nanos>> = {
  bokiflow: 60 * MILLISECOND,
  beldi: 600 * MILLISECOND,
  unsafe: 30 * MILLISECOND,
};

const LAUNCH = { kind: "exponential", mean: 2 * MILLISECOND } as const;

/** Every timer is short, because the log's nodes keep pinging ZooKeeper for as long as a case lasts. */
export const CASE_SETTINGS: CombinedSettings = {
  ...CASE_BOKI,
  ...RUNTIME_SETTINGS,
  ...DESIGNED_WITH_BOKI,
  launchDelay: { cpp: LAUNCH, go: LAUNCH, node: LAUNCH, python: LAUNCH },
  launchTimeoutNanos: 100 * MILLISECOND,
  gatewayRetryWaitNanos: 5 * MILLISECOND,
  gatewayRetryWaitMaxNanos: 40 * MILLISECOND,
  ...defaultsOf(FUZZED_COLLECTION),
  ...WORKFLOW_DEFAULTS,
  restartEveryNanos: 100 * MILLISECOND,
  restartAfterNanos: 50 * MILLISECOND,
};

export const CASE_NETWORK: CombinedNetwork = {
  ...RUNTIME_NETWORK,
  zookeeperDelay: LOG_NETWORK.zookeeperDelay,
};

export const EMPTY_CASE: CombinedCase = {
  ...EMPTY,
  system: "nightcore-boki",
  defects: [],
  reconfigurations: [],
  functions: [{ name: "f1", language: "go", minWorkers: undefined, maxWorkers: undefined, outputBytes: 0 }],
  workflowFunctions: { language: "go", maxWorkers: 4 },
  startUpNanos: 200 * MILLISECOND,
};

/** Returns the case as the log's fault budget and fault generators see it. Its requests have no operations. */
export const logCaseOf = (subject: CombinedCase): LogCase => ({
  ...subject,
  system: "boki",
  requests: subject.requests.map((load) => ({ ...load, operations: [] })),
  settleNanos: 0,
});

/** Returns the calls that an operation makes of the next function. */
export function callsOf(operation: Operation): readonly NestedCall[] {
  if (operation.op === "invokeAll") return operation.calls;
  return operation.op === "invoke" || operation.op === "invokeAsync" ? [operation] : [];
}

/** Returns the operations with those that they contain, at any depth. */
export const flattened = (operations: readonly Operation[]): Operation[] =>
  operations.flatMap((each) => [
    each,
    ...(each.op === "all" ? each.operations : callsOf(each).flatMap((call) => flattened(call.operations))),
  ]);

/** Returns the number of functions that a call of these operations needs, including its own. */
export const depthOf = (operations: readonly Operation[]): number =>
  1 + Math.max(0, ...operations.flatMap(callsOf).map((call) => depthOf(call.operations)));

export const isWorkflow = ({ op }: Operation): boolean => op === "workflow" || op === "workflowAsync";

export const hasWorkflows = ({ requests }: CombinedCase): boolean =>
  requests.some(({ operations }) => flattened(operations).some(isWorkflow));
