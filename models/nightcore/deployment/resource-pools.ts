/**
 * The resource pools that calls occupy on Nightcore: each function's workers and instances, and the gateway's
 * admission limit. Callees are listed before their callers, because a caller holds its worker while it waits,
 * so a saturated callee also saturates its callers.
 */

import type { Application, Instruction } from "../../applications/application.ts";
import { functionsCalled } from "../../applications/resource-pools.ts";
import { instanceOccupancy } from "../../instances/resource-pools.ts";
import type { InstancePool } from "../../instances/state.ts";
import type { PoolTraits, ResourcePool } from "../../system/resource-pools.ts";
import type { EngineState } from "../engine/state.ts";
import type { GatewayState } from "../gateway/gateway.ts";
import { pendingCount } from "../gateway/pending-calls.ts";
import { poolSizes } from "./pool-sizes.ts";
import type { DeploymentView } from "./role-selectors.ts";

/** Returns a function that samples the current occupancy of the pools. */
export function resourcePoolsOf(deployment: DeploymentView, application: Application): () => ResourcePool[] {
  const { functions } = application;
  const order = calleesFirst(application);
  const traits = traitsOf(application, deployment.nodes.length);
  const instancesOf = instanceSampler(application, deployment.nodes.length);
  const hasBackground = traits.some(({ background }) => background);
  return () => {
    const started = hasBackground ? startedCalls(deployment, functions.length) : [];
    const instances = instancesOf(
      deployment.nodes.flatMap(
        ({ engine }) =>
          (deployment.simulation.stateOf(engine) as EngineState | undefined)?.instances?.pool ?? [],
      ),
    );
    const sizes = poolSizes(deployment, functions.length);
    const workers = order.flatMap((fn): ResourcePool[] => {
      const { workers: count, running: busy, waiting } = sizes[fn]!;
      const { name, kind, countMax, background, calls } = traits[fn]!;
      const pool = {
        name,
        kind,
        countMax,
        background,
        fn: functions[fn]!.name,
        calls,
        count,
        busy,
        waiting,
        started: started[fn],
      };
      return instances[fn] === undefined ? [pool] : [pool, instances[fn]];
    });
    const gateway = deployment.simulation.stateOf(deployment.gateway) as GatewayState | undefined;
    const most = gateway?.config.settings.maxRunningPerNode ?? 0;
    if (gateway === undefined || most === 0) return workers;
    const count = most * deployment.nodes.length;
    const { running: busy, pending } = gateway;
    return [
      ...workers,
      {
        name: "calls at the gateway",
        kind: "calls",
        countMax: count,
        count,
        busy,
        waiting: pendingCount(pending),
      },
    ];
  };
}

/** Returns, by function, the number of calls that were dispatched to its current workers. */
function startedCalls({ simulation, nodes }: DeploymentView, functionCount: number): number[] {
  const started = new Array<number>(functionCount).fill(0);
  for (const { engine } of nodes) {
    const state = simulation.stateOf(engine) as EngineState | undefined;
    for (const worker of state?.workers ?? []) if (worker !== undefined) started[worker.fn]! += worker.calls;
  }
  return started;
}

const hasInstances = ({ functions }: Application): boolean =>
  functions.some(({ instances }) => instances !== undefined);

/** Returns a function that gives the resource pool of each function that has instances, indexed by function. */
export function instanceSampler(
  application: Application,
  nodes: number,
): (pools: readonly InstancePool[]) => (ResourcePool | undefined)[] {
  if (!hasInstances(application)) return () => [];
  const traits = traitsOf(application, nodes);
  return (pools) =>
    instanceOccupancy(pools, application.functions, nodes).map(
      (occupancy, fn) =>
        occupancy && { ...occupancy, background: traits[fn]!.background, calls: traits[fn]!.calls },
    );
}

/** Returns the static properties of each function's worker pool. */
export function traitsOf(application: Application, nodes: number): Required<Omit<PoolTraits, "fn">>[] {
  const background = inBackground(application);
  const codes = application.functions.map((): Instruction[] => []);
  for (const { fn, code } of application.methods) for (const step of code) codes[fn]!.push(step);
  return application.functions.map(({ name, maxWorkers = 0 }, fn) => ({
    name: `workers of ${name}`,
    kind: "workers",
    countMax: maxWorkers === 0 ? undefined : maxWorkers * nodes,
    background: background.has(fn),
    calls: functionsCalled(codes[fn]!, application),
  }));
}

/**
 * Returns the functions that are called asynchronously, and all functions that those call. If the application
 * has a program, returns every function, because a program may call any of them asynchronously.
 */
function inBackground({ functions, methods, requests, queues }: Application): Set<number> {
  const steps = [...methods, ...requests, ...queues.map(({ consumer }) => consumer)].flatMap(
    ({ code }) => code,
  );
  if (steps.some(({ op }) => op === "program")) return new Set(functions.keys());
  const reached = new Set(steps.flatMap((step) => (step.op === "callAsync" ? [step.method] : [])));
  for (const method of reached) {
    for (const step of methods[method]!.code) if (step.op === "call") reached.add(step.method);
  }
  return new Set([...reached].map((method) => methods[method]!.fn));
}

/** Returns the function indices in topological order, callees before callers. */
export function calleesFirst({ functions, methods }: Application): number[] {
  const calledBy = functions.map((): number[] => []);
  for (const { fn, code } of methods) {
    for (const step of code) if (step.op === "call") calledBy[fn]!.push(methods[step.method]!.fn);
  }
  const order = new Set<number>();
  const seen = new Set<number>();
  const visit = (fn: number): void => {
    if (seen.has(fn)) return;
    seen.add(fn);
    calledBy[fn]!.forEach(visit);
    order.add(fn);
  };
  functions.forEach((_, fn) => {
    visit(fn);
  });
  return [...order];
}
