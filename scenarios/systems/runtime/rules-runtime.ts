/** Cross-field validation rules for scenarios of applications. */

import type { Application, FunctionSpec } from "../../../models/applications/application.ts";
import { COSTS as APPLICATION_COSTS } from "../../../models/applications/costs.ts";
import { withCollectors } from "../../../models/applications/hosting/collectors.ts";
import { RESTARTER, withRestarter } from "../../../models/applications/hosting/restarter.ts";
import { serviceNamedBy } from "../../../models/applications/hosting/service-selector.ts";
import { hasWorkflows } from "../../../models/applications/program-registry.ts";
import { COSTS as BASELINE_COSTS } from "../../../models/baselines/costs.ts";
import { BASELINE_ROLES, baselineProcesses } from "../../../models/baselines/role-selectors.ts";
import { COSTS as LOG_COSTS } from "../../../models/boki/deployment/costs.ts";
import { readPart as readLogPart } from "../../../models/boki/deployment/role-selectors.ts";
import { processesOf } from "../../../models/nightcore/deployment/cluster.ts";
import { COSTS } from "../../../models/nightcore/deployment/costs.ts";
import { parseRoleSelector } from "../../../models/nightcore/deployment/role-selectors.ts";
import { INITIAL_WORKERS } from "../../../models/nightcore/protocol/config.ts";
import type { Selector } from "../../../sim/faults/fault.ts";
import { expectationErrors, timesNeedWarmup, workloadNamesDiffer } from "../../format/common-rules.ts";
import { faultTimeErrors, targetsOf } from "../../format/faults/rules.ts";
import { parseSelector } from "../../format/faults/selector-field.ts";
import { zoneErrors } from "../../format/faults/zone-rules.ts";
import { zoneNames } from "../../format/faults/zones.ts";
import type { FieldFinding, Path } from "../../format/findings.ts";
import type { Measurable } from "../../format/measured/names.ts";
import { suggestion } from "../../format/problems.ts";
import { formatQuantity, TIME } from "../../format/quantity.ts";
import { zoneCanCrash } from "../boki/rules-faults.ts";
import { collectionErrors, collectionOf } from "./collection.ts";
import { hostNames } from "./hosts.ts";
import { instanceErrors, withInstances } from "./instances.ts";
import { operationFaultErrors } from "./operation-faults.ts";
import { resolveNightcore, workflowsOf } from "./resolve-runtime.ts";
import { isNightcore, measurableOn } from "./scenario.ts";
import type { RuntimeFields } from "./schema-runtime.ts";
import { resourceErrors } from "./services/rules.ts";

/** The roles that faults can target. Every system has the first list, and the others depend on the system. */
const COMMON_ROLES: readonly string[] = ["store", "queue", "consumer", "web", "client"];
const NIGHTCORE_ROLES: readonly string[] = ["engine", "launcher", "worker"];
const LOG_ROLES: readonly string[] = ["sequencer", "storage", "controller"];

export const measurableIn = (fields: RuntimeFields, application: Application): Measurable => ({
  operations: measurableOn(fields.system, application),
  isDisturbed: fields.faults.length > 0,
  functions: application.functions.map(({ name }) => name),
  scaled: withInstances(application, fields).functions.flatMap(({ name, instances }) =>
    instances ? name : [],
  ),
});

export function runtimeErrors(fields: RuntimeFields, application: Application): FieldFinding[] {
  const disturbed = { faults: fields.faults.length > 0, reconfigurations: false };
  const mixes: Path[] = fields.workload.map((_, i) => ["workload", i, "mix"]);
  const collected = withCollectors(
    withRestarter(application, [], workflowsOf(fields)),
    collectionOf(fields, application),
  );
  const whyMissing = missingFrom(fields, collected.application);
  const { operations, scaled } = measurableIn(fields, application);
  return [
    ...workloadNamesDiffer(fields),
    ...fields.workload.flatMap((workload, i) => workloadFits(fields, workload, ["workload", i])),
    ...workersFit(application),
    ...resourceErrors(fields, application),
    ...processesFit(fields, application),
    ...connectionsFit(fields),
    ...poolsExist(fields, application),
    ...instanceErrors(fields, application),
    ...costsExist(fields),
    ...machinesExist(fields, application),
    ...hasBugs(fields),
    ...checkable(fields),
    ...logFits(fields, application),
    ...workflowsFit(fields, application),
    ...collectionErrors(fields, application),
    ...targetsExist(fields, hostNames(fields, application), whyMissing),
    ...zoneErrors(fields.network.zones, whyMissing),
    // `fuzz` injects faults of its own into a scenario that lists none.
    ...faultTimeErrors(fields, true),
    ...operationFaultErrors(fields, application),
    ...timesNeedWarmup(fields),
    ...expectationErrors(fields.expect, operations, mixes, disturbed, scaled),
  ];
}

function workloadFits(
  fields: RuntimeFields,
  { arrival, stop }: RuntimeFields["workload"][number],
  path: Path,
): FieldFinding[] {
  const end = fields.warmup + fields.duration;
  const findings: FieldFinding[] = [];
  const { timetable } = arrival;
  const { threads = 1, connections = 1 } = timetable ?? { connections: 1 };
  if (threads > connections) {
    const message = `found ${threads} threads for ${connections} connections; each thread needs one`;
    findings.push({ path: [...path, "arrival", "timetable", "threads"], message });
  }
  if (stop === 0)
    findings.push({ path: [...path, "stop"], message: "must be after the start of the warm-up" });
  for (const [kind, settings] of Object.entries(arrival)) {
    const { rate } = (settings ?? {}) as { rate?: number | readonly { from: number }[] };
    if (typeof rate !== "object" || rate[0]!.from < end) continue;
    const message = `the load starts at ${formatQuantity(TIME, rate[0]!.from)}, but the run ends after ${formatQuantity(TIME, end)} (warmup + duration)`;
    findings.push({ path: [...path, "arrival", kind, "rate"], related: [["duration"], ["warmup"]], message });
  }
  return findings;
}

function workersFit({ functions }: Application): FieldFinding[] {
  const unfit = functions.flatMap(({ name, minWorkers: min = 0, maxWorkers: max = 0 }) =>
    max === 0 || min <= max ? [] : [{ name, min, max }],
  );
  if (unfit.length === 0) return [];
  const { name, min, max } = unfit[0]!;
  const others = unfit.length === 1 ? "" : `, and likewise for ${unfit.length - 1} more`;
  const message = `found a minimum of ${min} and a maximum of ${max} workers for ${name}${others}`;
  return [{ path: ["workers"], related: [["application"]], message }];
}

/** A process takes 0.2 KB before it starts and about 8 KB afterwards, and a Node thread has a 4 GB heap. */
const PROCESSES_MAX = 3_000_000;
const STARTED_MAX = 400_000;
const LAUNCHER = 1;
/** Every RPC server connects to all others, so memory grows quadratically. */
const SERVERS_MAX = 5_000;

/** Checks that the deployment fits in memory. Every potential worker is allocated up front. */
function processesFit(fields: RuntimeFields, application: Application): FieldFinding[] {
  const { functions } = application;
  const { nodes } = fields.cluster;
  const refused = (what: string, most: number, how = ""): FieldFinding[] => {
    const message = `found ${functions.length} functions on ${nodes} nodes, ${what}; at most ${most} fit in memory${how}`;
    return [{ path: ["cluster", "nodes"], related: [["workers"], ["application"]], message }];
  };
  const pairs = functions.reduce((sum, { replicas = nodes }) => sum + replicas, 0);
  if (fields.system === "rpc" && pairs > SERVERS_MAX)
    return refused(`${pairs} servers with connections to each other`, SERVERS_MAX);
  if (!isNightcore(fields.system)) return [];
  const processes = nodes * functions.reduce((sum, each) => sum + processesOf(each), 0);
  if (processes > PROCESSES_MAX)
    return refused(`which may have ${processes} workers in total`, PROCESSES_MAX, "; lower workers.max");
  // Except in C++, all workers of a function on a node share one process.
  const startedOf = ({ language, minWorkers = INITIAL_WORKERS }: FunctionSpec) =>
    LAUNCHER + (language === "cpp" ? minWorkers : 1);
  const started = nodes * functions.reduce((sum, each) => sum + startedOf(each), 0);
  return started > STARTED_MAX
    ? refused(`where ${started} processes start at once`, STARTED_MAX, "; lower workers.min")
    : [];
}

/** All connections open at the same time with one event each, and the event queue holds 2^24 events. */
const CONNECTIONS_MAX = 16_000_000;

function connectionsFit(fields: RuntimeFields): FieldFinding[] {
  const { engineThreads, connectionsPerThread } = resolveNightcore(fields);
  const connections = fields.cluster.nodes * engineThreads * connectionsPerThread;
  if (!isNightcore(fields.system) || connections <= CONNECTIONS_MAX) return [];
  const message = `found ${connections} connections to the gateway (nodes x engineThreads x connectionsPerThread); at most ${CONNECTIONS_MAX} can be opened`;
  const related = [
    ["nightcore", "engineThreads"],
    ["cluster", "nodes"],
  ];
  return [{ path: ["nightcore", "connectionsPerThread"], related, message }];
}

function poolsExist({ pools }: RuntimeFields, { functions }: Application): FieldFinding[] {
  const names = functions.map(({ name }) => name);
  return Object.keys(pools).flatMap((name) =>
    names.includes(name)
      ? []
      : [
          {
            path: ["pools", name],
            at: "key" as const,
            message: `the application has no function "${name}"${suggestion(name, names, "it has")}`,
          },
        ],
  );
}

/** Each entry of `costs` must name a calibrated cost and have the same type, a factor or a time. */
function costsExist({ costs }: RuntimeFields): FieldFinding[] {
  const names = [COSTS, LOG_COSTS, BASELINE_COSTS, APPLICATION_COSTS].flatMap((each) => Object.keys(each));
  return Object.entries(costs).flatMap(([name, { isFactor }]): FieldFinding[] => {
    const path = ["costs", name];
    if (!names.includes(name)) {
      return [{ path, at: "key", message: `unknown cost${suggestion(name, names)}` }];
    }
    if (isFactor === name.startsWith("factor")) return [];
    const message = isFactor
      ? "must be a time, such as 1.5us"
      : "must be a factor, a plain number such as 1.5";
    return [{ path, message }];
  });
}

function machinesExist({ cluster }: RuntimeFields, { stores, queues }: Application): FieldFinding[] {
  const names = [...new Set([...stores, ...queues].map(({ machine }) => machine))];
  return Object.keys(cluster.machineCores).flatMap((name) =>
    names.includes(name)
      ? []
      : [
          {
            path: ["cluster", "machineCores", name],
            at: "key" as const,
            message: `the application has no machine "${name}"${suggestion(name, names, "it has")}`,
          },
        ],
  );
}

/** Only the systems based on Nightcore have invariants. */
function checkable({ system, check }: RuntimeFields): FieldFinding[] {
  if (!check || isNightcore(system)) return [];
  const message = `found on, but ${system} has no invariants to check; only nightcore and nightcore-boki do`;
  return [{ path: ["check"], related: [["system"]], message }];
}

function hasBugs({ mutation, system }: RuntimeFields): FieldFinding[] {
  if (mutation === 0 || isNightcore(system)) return [];
  return [
    {
      path: ["mutation"],
      related: [["system"]],
      message: `found ${mutation}; ${system} has no bugs to inject`,
    },
  ];
}

/**
 * Returns the reason why a selector matches no process, or undefined if it is valid. `hostsAndZones` are the hosts
 * and zones, which are also valid names.
 */
type WhyMissing = (selector: Selector, hostsAndZones?: readonly string[]) => string | undefined;

function missingFrom(fields: RuntimeFields, application: Application): WhyMissing {
  const { system, cluster, workload } = fields;
  const usesWeb = application.requests.some(({ entry }) => entry === "web");
  const functions = application.functions.map(({ name }) => name);
  const hasLog = system === "nightcore-boki";
  const roles = [
    ...(isNightcore(system) ? NIGHTCORE_ROLES : BASELINE_ROLES[system]),
    ...(hasLog ? LOG_ROLES : []),
    ...COMMON_ROLES,
  ];
  const processes = [
    ...(hasLog ? logProcesses(fields) : []),
    ...(isNightcore(system)
      ? nightcoreProcesses(functions, cluster.nodes)
      : baselineProcesses(system, application.functions, cluster.nodes)),
    ...application.stores.map(({ name }) => `store-${name}`),
    ...application.queues.map(({ name }) => `queue-${name}`),
    ...application.queues.map(({ consumer }) => `consumer-${consumer.name}`),
    ...Array.from({ length: usesWeb ? cluster.webServers : 0 }, (_, i) => `web-${i + 1}`),
    ...workload.map(({ name }) => `client-${name}`),
  ];
  const isWorker = (name: string) => isNightcore(system) && isWorkerName(name, fields, application);
  const isPart = (part: string) =>
    isNightcore(system)
      ? parseRoleSelector(part) !== undefined || (hasLog && readLogPart(part) !== undefined)
      : part === "processes";
  return ({ names: named, role, part }, hostsAndZones = []) => {
    const names = [...hostsAndZones, ...processes];
    const unknown = named?.find((name) => !names.includes(name) && !isWorker(name));
    if (unknown !== undefined) {
      if (functions.includes(unknown))
        return `there is no process "${unknown}"; did you mean "service ${unknown}"?`;
      const any = parseSelector(`any ${unknown}`);
      const near =
        any.names === undefined
          ? `; did you mean "any ${unknown}"?`
          : suggestion(unknown, names, "there are");
      return `there is no process "${unknown}"${near}`;
    }
    const service = serviceNamedBy(part);
    if (part !== undefined && service === undefined && !isPart(part)) {
      return `${system} has no such group; its roles are ${roles.join(", ")}`;
    }
    const { fn = service, node = 1 } = parseRoleSelector(part ?? "") ?? {};
    if (fn !== undefined && !functions.includes(fn)) {
      return `there is no function "${fn}"${suggestion(fn, functions, "there are")}`;
    }
    if (node > cluster.nodes) return `cluster.nodes is ${cluster.nodes}`;
    if (role !== undefined && !roles.includes(role)) {
      return `there is no such role; the roles are ${roles.join(", ")}`;
    }
    return undefined;
  };
}

function targetsExist(
  fields: RuntimeFields,
  hosts: readonly string[],
  whyMissing: WhyMissing,
): FieldFinding[] {
  const hasLog = fields.system === "nightcore-boki";
  const { zones } = fields.network;
  return fields.faults.flatMap((fault, i) => [
    ...targetsOf(fault, ["faults", i]).flatMap(({ path, target }): FieldFinding[] => {
      const missing = whyMissing(target.selector, [...hosts, ...(zones ? zoneNames(zones) : [])]);
      const wrong =
        missing ??
        (fault.disk !== undefined && !hasLog ? "no process of this system has a modelled disk" : undefined);
      if (wrong === undefined) return [];
      return [
        { path, related: [["cluster"], ["application"]], message: `found "${target.written}"; ${wrong}` },
      ];
    }),
    ...(hasLog ? zoneCanCrash(zones, fault, ["faults", i]) : []),
  ]);
}

/**
 * Whether a name is that of a possible worker process. A C++ function has one process per worker, and other
 * functions have one per node.
 */
function isWorkerName(name: string, fields: RuntimeFields, application: Application): boolean {
  const [, node, fn, number] = /^worker-([1-9]\d*)\.(.+)\.([1-9]\d*)$/.exec(name) ?? [];
  const spec = application.functions.find((each) => each.name === fn);
  return spec !== undefined && Number(node) <= fields.cluster.nodes && Number(number) <= processesOf(spec);
}

function logProcesses({ log }: RuntimeFields): string[] {
  const numbered = (role: string, count: number): string[] =>
    Array.from({ length: count }, (_, i) => `${role}-${i + 1}`);
  return [
    "zookeeper",
    "controller",
    "operator",
    ...numbered("sequencer", log.sequencers + log.spareSequencers),
    ...numbered("storage", log.storages + log.spareStorages),
  ];
}

/**
 * Checks that only `nightcore-boki` uses the shared log, and that it has enough nodes for the log's replicas.
 */
function logFits(
  { system, log, boki, cluster, nightcore }: RuntimeFields,
  application: Application,
): FieldFinding[] {
  if (system !== "nightcore-boki") {
    if (nightcore.membership === "zookeeper") {
      const message = `found zookeeper, which ${system} does not have; use nightcore-boki`;
      return [{ path: ["nightcore", "membership"], related: [["system"]], message }];
    }
    const user = application.methods.find(({ code }) => code.some(({ op }) => op === "log"));
    if (user === undefined) return [];
    const message = `${user.name} uses the shared log, which ${system} does not have; use nightcore-boki`;
    return [{ path: ["system"], related: [["application"]], message }];
  }
  const wanted = [
    ["metalogReplicas", boki.metalogReplicas, "log.sequencers", log.sequencers],
    ["userlogReplicas", boki.userlogReplicas, "log.storages", log.storages],
    ["indexReplicas", boki.indexReplicas, "cluster.nodes", cluster.nodes],
  ] as const;
  return wanted.flatMap(([name, replicas, nodes, there]): FieldFinding[] =>
    replicas <= there
      ? []
      : [
          {
            path: ["boki", name],
            related: [nodes.split(".")],
            message: `found ${replicas} replicas, but ${nodes} is ${there}`,
          },
        ],
  );
}

/** Workflows need a DynamoDB store, and BokiFlow also needs the shared log. */
function workflowsFit({ system, workflows }: RuntimeFields, application: Application): FieldFinding[] {
  if (!hasWorkflows(application)) return [];
  const { library = "bokiflow" } = workflows;
  const findings: FieldFinding[] = [];
  if (library === "bokiflow" && system !== "nightcore-boki") {
    const message = `found ${library}, which needs the shared log, and ${system} has none; use nightcore-boki, or the library beldi or unsafe`;
    findings.push({ path: ["workflows", "library"], related: [["system"]], message });
  }
  if (application.stores.every(({ kind }) => kind !== "dynamodb")) {
    const message = "has workflows, which need a store of kind dynamodb; add one to the application";
    findings.push({ path: ["application"], message });
  }
  if (application.functions.some(({ name }) => name === RESTARTER)) {
    const message = `has workflows and a function ${RESTARTER}; that name is reserved for the function that restarts lost workflows`;
    findings.push({ path: ["application"], message });
  }
  return findings;
}

/**
 * Returns Nightcore's process names. Only the first worker of each function is listed, because the number of
 * workers changes during a run.
 */
function nightcoreProcesses(functions: readonly string[], nodeCount: number): string[] {
  const nodes = Array.from({ length: nodeCount }, (_, i) => i + 1);
  const ofFunctions = (name: (node: number, fn: string) => string) =>
    nodes.flatMap((node) => functions.map((fn) => name(node, fn)));
  return [
    "gateway",
    ...nodes.map((node) => `engine-${node}`),
    ...ofFunctions((node, fn) => `launcher-${node}.${fn}`),
    ...ofFunctions((node, fn) => `worker-${node}.${fn}.1`),
  ];
}
