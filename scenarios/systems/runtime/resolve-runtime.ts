/** Translates the validated fields of an application scenario into the model's configuration. */

import type { Application } from "../../../models/applications/application.ts";
import type { Load } from "../../../models/applications/client/load.ts";
import type { ClientsConfig } from "../../../models/applications/deployment.ts";
import { withCollectors } from "../../../models/applications/hosting/collectors.ts";
import { withRestarter } from "../../../models/applications/hosting/restarter.ts";
import { PUBLISHED_DEFECTS } from "../../../models/boki/protocol/defects.ts";
import {
  WORKFLOW_DEFAULTS,
  WORKFLOWS_RELEASED,
  type WorkflowSettings,
} from "../../../models/functions/workflow-settings.ts";
import {
  DESIGNED_WITH_BOKI,
  NIGHTCORE_DEFAULTS,
  type NightcoreConfig,
  RELEASED,
  RELEASED_WITH_BOKI,
} from "../../../models/nightcore/protocol/config.ts";
import { SWITCHED } from "../../../models/nightcore/protocol/mutations.ts";
import type { SharedLogScenario } from "../../../models/nightcore-boki/start.ts";
import type { Rate } from "../../../models/system/load/rate.ts";
import { TIMETABLE_THREADS } from "../../../models/system/load/timetable.ts";
import type { Replay } from "../../../models/system/replay/replay.ts";
import { resolveExpectations, resolveWarmup } from "../../format/common-resolve.ts";
import { resolveFaults } from "../../format/faults/resolve.ts";
import { resolveZones } from "../../format/faults/zones.ts";
import type { Loaded } from "../../format/scenario.ts";
import { collectionOf } from "./collection.ts";
import { hostNames } from "./hosts.ts";
import { withInstances } from "./instances.ts";
import { resolveOperationFaults } from "./operation-faults.ts";
import type { Runtime, RuntimeScenario } from "./scenario.ts";
import { measurableOn } from "./scenario.ts";
import type { RuntimeFields } from "./schema-runtime.ts";
import { withServiceFaults } from "./services/faults.ts";
import { policyOf } from "./services/schema.ts";

export const workflowsOf = ({ profile, workflows }: RuntimeFields): WorkflowSettings => ({
  ...WORKFLOW_DEFAULTS,
  ...(profile === "published" && WORKFLOWS_RELEASED),
  ...workflows,
});

/** `applications` has one compiled application per workload. They differ only in their mix. */
export function resolveRuntime(
  fields: RuntimeFields,
  applications: readonly Application[],
  file: string,
  written: Readonly<Record<string, unknown>>,
  replays: readonly (Replay | undefined)[],
): Loaded<RuntimeScenario> {
  const { system, name, summary, seed, replications, check, profile, cluster, mutation } = fields;
  const { zones, ...network } = fields.network;
  const workflows = workflowsOf(fields);
  const restarted = withRestarter(
    withInstances(applications[0]!, fields),
    fields.workload.map(
      (workload, i): ClientsConfig => ({
        name: workload.name,
        load: replays[i] ?? resolveLoad(workload, system),
        ...policyOf(`client-${workload.name}`, workload),
        mix: applications[i]!.mix,
        ...(workload.stop === undefined ? {} : { stopNanos: workload.stop }),
        ...(workload.requests === undefined ? {} : { requestsMax: workload.requests }),
      }),
    ),
    workflows,
  );
  const collection = collectionOf(fields, applications[0]!);
  const nightcore = resolveNightcore(fields);
  const { application, clients } = withCollectors(restarted, collection, nightcore);
  const operationFaults = resolveOperationFaults(fields);
  return {
    system,
    name,
    summary,
    file,
    seed,
    durationNanos: fields.duration,
    ...resolveWarmup(fields),
    replications,
    check,
    profile,
    mutation,
    costs: Object.fromEntries(Object.entries(fields.costs).map(([name, { value }]) => [name, value])),
    ...resolveZones(zones),
    faults: withServiceFaults(resolveFaults(fields, hostNames(fields, application)), system),
    ...(operationFaults.length > 0 && { operationFaults }),
    expectations: resolveExpectations(fields.expect, measurableOn(fields.system, application)),
    written,
    application,
    cluster,
    nightcore,
    workflows,
    ...(collection && { collection }),
    log: resolveLog(fields),
    ...(fields.healthCheck.detectionTime > 0 && { detectionNanos: fields.healthCheck.detectionTime }),
    ...(fields.healthCheck.timeout > 0 && { probeTimeoutNanos: fields.healthCheck.timeout }),
    rpc: fields.rpc,
    openfaas: fields.openfaas,
    lambda: fields.lambda,
    network,
    clients,
    ...(fields.progressWithin !== undefined && { progressNanos: fields.progressWithin }),
    measurements: [],
    variants: [],
  };
}

/** Returns the configuration of the shared log in `nightcore-boki`. */
function resolveLog({ log, boki, disk, profile }: RuntimeFields): SharedLogScenario {
  const { zookeeperDelay, ...nodes } = log;
  return {
    cluster: nodes,
    boki,
    disk,
    zookeeperDelay,
    defects: profile === "published" ? PUBLISHED_DEFECTS : [],
  };
}

/** Returns the settings in which a system and profile differ from Nightcore's defaults. */
function ofProfile(system: Runtime, profile: RuntimeFields["profile"]): Partial<NightcoreConfig> {
  if (system === "nightcore-boki") return profile === "published" ? RELEASED_WITH_BOKI : DESIGNED_WITH_BOKI;
  if (system !== "nightcore") return { callTimeoutNanos: 0 };
  return profile === "published" ? RELEASED : {};
}

export function resolveNightcore({ system, nightcore, profile, mutation }: RuntimeFields): NightcoreConfig {
  const launchDelay = { ...NIGHTCORE_DEFAULTS.launchDelay, ...nightcore.launchDelay };
  return {
    ...NIGHTCORE_DEFAULTS,
    ...ofProfile(system, profile),
    ...nightcore,
    launchDelay,
    ...SWITCHED[mutation],
  };
}

const CONNECTIONS_DEFAULT = 1_000;

function resolveLoad({ arrival, timeout, retry }: RuntimeFields["workload"][number], system: Runtime): Load {
  const { timetable, poisson, constantRate, closedLoop } = arrival;
  if (closedLoop !== undefined) return { kind: "closedLoop", ...closedLoop };
  if (timetable !== undefined) {
    const { rate, connections, threads = Math.min(TIMETABLE_THREADS, connections) } = timetable;
    return { kind: "timetable", rate: resolveRate(rate), connections, threads };
  }
  const { rate, connections } = (poisson ?? constantRate)!;
  // A queue in the client would hide Lambda's throttling, and would limit the load that retries add.
  const opensMore =
    connections === null || (connections === undefined && (system === "lambda" || Boolean(timeout || retry)));
  return {
    kind: poisson === undefined ? "constantRate" : "poisson",
    rate: resolveRate(rate),
    connections: connections ?? CONNECTIONS_DEFAULT,
    ...(opensMore && { opensMore }),
  };
}

function resolveRate(rate: number | readonly { readonly from: number; readonly rate: number }[]): Rate {
  if (typeof rate === "number") return rate;
  return rate.map(({ from, rate: perSecond }) => ({ fromNanos: from, perSecond }));
}
