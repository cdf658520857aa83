/**
 * Chooses the resources that no fit determines. They are the defaults, unless the defaults could not have served
 * the recorded load: the recorded times already include all the queueing that there was.
 */

import { sum } from "../../../sim/metrics/sum.ts";
import { flatSteps, type InferredApplication } from "../model.ts";
import type { ImportOptions } from "../options.ts";
import { CALL_CPU_NANOS, isSingleThreaded, knownLanguage, ownNanos } from "../overhead.ts";
import type { Step } from "../steps.ts";
import { passesOf, replay } from "./queue.ts";
import { ampleServers, NODE_CORES_DEFAULT, type Resources, type ServiceResources } from "./resources.ts";
import { concurrencyOf, type Load, type Station, serviceStation } from "./stations.ts";

const NODE_CORES_MAX = 1_024;
/** A replica that would need more cores than this was waiting. */
const REPLICA_CORES_MAX = 64;
const CPP_WORKERS_DEFAULT = 16;
const WORKERS_MAX = 10_000;
const CPU_SHARES = [1, 0.75, 0.5, 0.25];
/** The assumed CPU time of a single thread may add this fraction to the recorded times by queueing. */
const QUEUEING_MAX = 0.1;

export function assumedResources(
  application: InferredApplication,
  stations: readonly Station[],
  selfTime: ImportOptions["selfTime"],
): Resources {
  const steps = flatSteps(
    application.functions.flatMap(({ methods }) => methods.flatMap((each) => each.steps)),
  );
  const concurrent = concurrentlyCalled(steps);
  const services = new Map<string, ServiceResources>();
  let busyCores = 0;
  for (const { service, language } of application.functions) {
    const load = serviceStation(stations, service)?.loads.at(-1);
    if (load === undefined) {
      services.set(service, { replicas: 1, cpuShare: 0 });
      continue;
    }
    const { replicas } = load;
    const busy = concurrencyOf(load, ({ nanos }) => nanos);
    let cpuShare = selfTime === "cpu" && busy / replicas <= REPLICA_CORES_MAX ? 1 : 0;
    // Overlapping calls cannot all have been computing on one thread.
    if (cpuShare > 0 && isSingleThreaded(language))
      cpuShare = concurrent.has(service) && replicas === 1 ? 0 : cpuShareOfThread(load);
    const workers = ampleServers(
      concurrencyOf(load, ({ nanos, callsNanos }) => nanos + callsNanos) / replicas,
    );
    const needsWorkers = knownLanguage(language) === "cpp" && workers > CPP_WORKERS_DEFAULT;
    services.set(service, {
      replicas,
      cpuShare,
      ...(needsWorkers && { workers: Math.min(workers, WORKERS_MAX) }),
    });
    busyCores += cpuShare * busy + concurrencyOf(load, () => CALL_CPU_NANOS);
  }
  const lanes = steps.reduce(
    (most, step) => Math.max(most, step.kind === "parallel" ? step.lanes.length : 0),
    1,
  );
  // Parallel calls arrive in batches, which need more spare cores than single calls.
  const needed = Math.max(lanes, Math.ceil(busyCores + 3 * Math.sqrt(busyCores * lanes)));
  const nodeCores = Math.min(NODE_CORES_MAX, Math.max(NODE_CORES_DEFAULT, needed));
  return { basis: "assumed", nodeCores, services, stores: new Map(), times: new Map() };
}

/** Returns the largest fraction of the self times that one thread per replica could have computed. */
function cpuShareOfThread(load: Load): number {
  const passes = passesOf(load).slice(0, 1);
  const recorded = Float64Array.from(passes.flat(), ({ visit }) => visit.nanos);
  const needed = Float64Array.from(passes.flat(), ({ visit: { source } }) =>
    "service" in source ? ownNanos(source) : 0,
  );
  const isPossible = (share: number): boolean =>
    sum(replay(passes, needed, { discipline: "fifo", servers: 1, share, holdsDuringCalls: false })) <=
    (1 + QUEUEING_MAX) * sum(recorded);
  return CPU_SHARES.find(isPossible) ?? 0;
}

/** Returns the services that several lanes of one parallel step call. */
function concurrentlyCalled(steps: readonly Step[]): Set<string> {
  const calledIn = (lane: readonly Step[]): Set<string> =>
    new Set(
      flatSteps(lane).flatMap((step) => {
        const call = step.kind === "call" ? step.calls[0] : undefined;
        return call?.kind === "call" ? [call.callee.service] : [];
      }),
    );
  return new Set(
    steps.flatMap((step) => {
      const called = step.kind === "parallel" ? step.lanes.flatMap((lane) => [...calledIn(lane.steps)]) : [];
      return called.filter((name, i) => called.indexOf(name) < i);
    }),
  );
}
