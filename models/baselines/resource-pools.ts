/** The resource pools that calls occupy on a baseline: each function's workers and instances, callees first. */

import type { Simulation } from "../../sim/simulation.ts";
import { fifoLength } from "../../sim/structures/fifo.ts";
import type { Application } from "../applications/application.ts";
import type { FrontEndState } from "../applications/front-end/state.ts";
import { processesOfService } from "../applications/hosting/service-selector.ts";
import { calleesFirst, instanceSampler, traitsOf } from "../nightcore/deployment/resource-pools.ts";
import type { ResourcePool } from "../system/resource-pools.ts";
import type { ProxyState } from "./proxy.ts";

/** Returns a function that samples the pools. `nodes` is the number of times that `maxInstances` applies. */
export function baselineResourcePools(
  simulation: Simulation,
  application: Application,
  nodes: number,
): () => ResourcePool[] {
  const order = calleesFirst(application);
  const traits = traitsOf(application, nodes);
  const instancesOf = instanceSampler(application, nodes);
  const workersOf = application.functions.map(({ name, workers }, fn) => {
    if (workers === undefined) return undefined;
    const replicas = processesOfService(simulation, name);
    return (): ResourcePool => {
      const pool = {
        ...traits[fn]!,
        fn: name,
        countMax: workers * replicas.length,
        count: 0,
        busy: 0,
        waiting: 0,
        started: 0,
      };
      for (const replica of replicas) {
        const state = simulation.stateOf(replica) as FrontEndState | undefined;
        if (state === undefined) continue;
        pool.count += workers;
        pool.busy += state.admitted;
        pool.waiting += fifoLength(state.backlog);
        pool.started += state.nextRun;
      }
      return pool;
    };
  });
  return () => {
    // Only OpenFaaS and Lambda have instances, and their gateway is the first process.
    const pool = (simulation.stateOf(0) as ProxyState | undefined)?.pool;
    const instances = instancesOf(pool === undefined ? [] : [pool]);
    return order.flatMap((fn) => [workersOf[fn]?.(), instances[fn]].filter((each) => each !== undefined));
  };
}
