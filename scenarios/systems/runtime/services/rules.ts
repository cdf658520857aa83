/** Errors and warnings about the resources of services, and about timeouts and retries. */

import type { Application, FunctionSpec, Instruction } from "../../../../models/applications/application.ts";
import { ownOf } from "../../../../sim/structures/own-property.ts";
import type { FieldFinding, Path } from "../../../format/findings.ts";
import { abridged, suggestion } from "../../../format/problems.ts";
import type { ApplicationFields } from "../applications/schema.ts";
import { isNightcore } from "../scenario.ts";
import type { RuntimeFields } from "../schema-runtime.ts";
import { whyIgnored } from "./resources.ts";
import { RESOURCES, type Resource, type WrittenPolicy } from "./schema.ts";

/** Reports the overrides that do not fit the application. Call it before compiling the application. */
export function overrideErrors(
  { services = {}, stores = {} }: RuntimeFields,
  application: ApplicationFields,
): FieldFinding[] {
  const unknown = (section: string, given: object, noun: string, known: object): FieldFinding[] =>
    Object.keys(given)
      .filter((name) => !Object.hasOwn(known, name))
      .map((name) => ({
        path: [section, name],
        at: "key",
        message: `the application has no ${noun} "${name}"${suggestion(name, Object.keys(known), "it has")}`,
      }));
  return [
    ...unknown("services", services, "function", application.functions),
    ...unknown("stores", stores, "store", application.stores),
    ...Object.entries(stores).flatMap(([name, { concurrency }]) => {
      const kind = ownOf(application.stores, name)?.kind ?? "generic";
      const message = `${name} is of kind ${kind}, but only a generic store can have a concurrency`;
      return kind === "generic" || concurrency === undefined
        ? []
        : [{ path: ["stores", name, "concurrency"], message }];
    }),
  ];
}

/** `functions` have the resources that apply on the scenario's runtime. */
export const resourceErrors = (fields: RuntimeFields, { functions }: Application): FieldFinding[] =>
  findingsAbout(fields, functions, "queueLimit", ({ workers, maxWorkers = 0 }) =>
    workers !== undefined || (isNightcore(fields.system) && maxWorkers > 0)
      ? undefined
      : 'needs "workers", because calls queue only if the number of workers is limited',
  );

/** `given` has the resources as written, and `deployed` has those that apply on the scenario's runtime. */
export function serviceWarnings(
  fields: RuntimeFields,
  given: Application,
  deployed: Application,
): FieldFinding[] {
  return [
    ...RESOURCES.flatMap((resource) =>
      findingsAbout(fields, given.functions, resource, (spec) => {
        const reason = whyIgnored(fields.system, spec, resource);
        return reason && `has no effect: ${reason}`;
      }),
    ),
    ...(fields.system === "lambda" ? [] : unusableCores(fields, deployed)),
    ...unusedPinning(fields, given),
    ...nightcorePools(fields, given),
    ...remainingHandlers(fields, given),
    ...unusedPolicies(fields, deployed),
  ];
}

/**
 * Reports a problem with a resource where the resource is set. `problemOf` returns the rest of a sentence whose
 * subject is that setting. The application's functions that have the same problem share one finding.
 */
function findingsAbout(
  { services = {} }: RuntimeFields,
  functions: readonly FunctionSpec[],
  resource: Resource | "pinned",
  problemOf: (spec: FunctionSpec) => string | undefined,
): FieldFinding[] {
  const related: readonly Path[] = [["system"]];
  const found = functions.flatMap((spec) => {
    const message = spec[resource] === undefined ? undefined : problemOf(spec);
    const isOverride = ownOf(services, spec.name)?.[resource] !== undefined;
    return message === undefined ? [] : [{ name: spec.name, message, isOverride }];
  });
  const inApplication = Map.groupBy(
    found.filter(({ isOverride }) => !isOverride),
    ({ message }) => message,
  );
  return [
    ...found.flatMap(({ name, message, isOverride }) =>
      isOverride ? [{ path: ["services", name, resource], related, message }] : [],
    ),
    ...[...inApplication].map(([message, all]) => ({
      path: ["application"],
      related,
      message: `sets ${resource} for ${abridged(all.map(({ name }) => name))}, which ${message}`,
    })),
  ];
}

function unusableCores(fields: RuntimeFields, { functions }: Application): FieldFinding[] {
  const { nodes, coresPerNode } = fields.cluster;
  return findingsAbout(fields, functions, "cores", ({ language, cores = 0, replicas = nodes }) => {
    if (cores > 1 && (language === "node" || language === "python"))
      return `has no effect above 1: a ${language} process computes on one thread; add replicas instead`;
    const needed = Number((cores * Math.ceil(replicas / nodes)).toFixed(2));
    return needed > coresPerNode
      ? `needs ${needed} cores on one node, but cluster.coresPerNode is ${coresPerNode}; raise it or cluster.nodes`
      : undefined;
  });
}

/** An application may leave `cores` to its scenarios, so only a scenario's `pinned` needs them. */
function unusedPinning(fields: RuntimeFields, { functions }: Application): FieldFinding[] {
  return findingsAbout(fields, functions, "pinned", (spec) => {
    if (spec.language !== "go") return "has no effect: it applies only to Go and Java";
    if (ownOf(fields.services ?? {}, spec.name)?.pinned === undefined) return undefined;
    const reason = spec.cores === undefined ? 'it needs "cores"' : whyIgnored(fields.system, spec, "cores");
    return reason && `has no effect: ${reason}`;
  });
}

/** The finding is not related to `system`, so a comparison with Nightcore, which uses the bounds, omits it. */
function nightcorePools({ system }: RuntimeFields, { functions }: Application): FieldFinding[] {
  const bounded = functions.filter(({ minWorkers, maxWorkers }) => minWorkers || maxWorkers);
  if (isNightcore(system) || bounded.length === 0) return [];
  const limit = system === "lambda" ? "maxInstances" : "workers";
  const message = `sets minWorkers or maxWorkers for ${abridged(bounded.map(({ name }) => name))}, which size only Nightcore's pools; on ${system}, "${limit}" limits the concurrent calls`;
  return [{ path: ["application"], message }];
}

/** A Thrift server has a fixed number of threads, so `workers: unlimited` cannot mean what it says. */
function remainingHandlers(
  { system, services = {}, rpc }: RuntimeFields,
  { functions }: Application,
): FieldFinding[] {
  const message = `still leaves a limit of ${rpc.handlers} calls, because a C++ RPC server has rpc.handlers threads; give a number for more`;
  return functions
    .filter(
      ({ name, language }) =>
        system === "rpc" && language === "cpp" && ownOf(services, name)?.workers === null,
    )
    .map(({ name }) => ({ path: ["services", name, "workers"], message }));
}

export const stepsOf = ({ methods, requests, queues }: Application): Instruction[] =>
  [...methods, ...requests, ...queues.map(({ consumer }) => consumer)].flatMap(({ code }) => code);

function unusedPolicies(
  { services = {}, stores = {} }: RuntimeFields,
  application: Application,
): FieldFinding[] {
  const targets = new Set(
    stepsOf(application).map((step) => ("policy" in step ? step.policy.target : undefined)),
  );
  const unused = (
    path: Path,
    target: string,
    { timeout, retry }: WrittenPolicy,
    reason: string,
  ): FieldFinding[] =>
    (timeout || retry) && !targets.has(target)
      ? [{ path: [...path, timeout ? "timeout" : "retry"], message: `has no effect: ${reason}` }]
      : [];
  return [
    ...Object.entries(services).flatMap(([name, each]) =>
      unused(
        ["services", name],
        name,
        each,
        `no call step calls ${name}; for the requests of clients, set it in the workload`,
      ),
    ),
    ...Object.entries(stores).flatMap(([name, each]) =>
      unused(["stores", name], `store-${name}`, each, `no store step uses ${name}`),
    ),
  ];
}
