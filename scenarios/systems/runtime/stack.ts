/** Running a scenario of functions that use the shared log, on Nightcore. */

import { applicationPlacesOf } from "../../../models/applications/places.ts";
import {
  playersOf as logPlayersOf,
  readPart as readLogPart,
} from "../../../models/boki/deployment/role-selectors.ts";
import { createViewChanges } from "../../../models/boki/deployment/view-changes.ts";
import { createInvariants } from "../../../models/boki/invariants/invariants.ts";
import { INVARIANTS } from "../../../models/boki/invariants/violations.ts";
import { poolSizes } from "../../../models/nightcore/deployment/pools.ts";
import { placesOf } from "../../../models/nightcore/deployment/resource-pools.ts";
import { playersOf } from "../../../models/nightcore/deployment/role-selectors.ts";
import { createRuntimeInvariants } from "../../../models/nightcore/invariants/invariants.ts";
import { RUNTIME_INVARIANTS } from "../../../models/nightcore/invariants/violations.ts";
import { loopingSince } from "../../../models/nightcore/worker/loops.ts";
import { createStack, type StackDeployment, stackStartUpOf } from "../../../models/nightcore-boki/cluster.ts";
import { hasForgotten, isOfLog, logPart, runtimePart } from "../../../models/nightcore-boki/inspect.ts";
import { STACK_PHASES } from "../../../models/nightcore-boki/phases.ts";
import { observerOf, type Running, type RunOptions } from "../../../models/system/running.ts";
import type { Violation } from "../../../sim/metrics/violations.ts";
import { hasFaults, type RuntimeScenario } from "../../format/scenario.ts";
import { deploymentOf, measureHandlers, type Observer, runtimePool } from "./application.ts";
import { tablesNeverWritten } from "./tables.ts";

/** Both models number their invariants: those of the log are told by this word before them. */
const OF_LOG = "log ";

export function startStack(scenario: RuntimeScenario, options: RunOptions): Running {
  const { application, nightcore, mutation, log } = scenario;
  const functions = application.functions.map(({ name }) => name);
  const startUpNanos = stackStartUpOf(scenario);
  const calmFromNanos = startUpNanos + options.calmFromNanos;
  const ofRuntime = scenario.check
    ? createRuntimeInvariants({ settings: nightcore, functions, calmFromNanos })
    : undefined;
  const ofLog = scenario.check
    ? createInvariants({
        blockingReadLimitNanos: log.boki.blockingReadLimitNanos,
        inspected: () => logPart(deployment),
        calmFromNanos,
      })
    : undefined;
  const viewChanges = hasFaults(scenario) ? createViewChanges() : undefined;
  const handlers = measureHandlers(scenario, () => deployment.simulation);
  const logObservers = [ofLog, viewChanges].flatMap((each) => (each === undefined ? [] : [each.observe]));
  const runtimeObservers = [ofRuntime?.observe, handlers].filter((each) => each !== undefined);
  const observe: Observer = (at, observed, nowNanos) => {
    const observers = isOfLog(deployment, at, observed) ? logObservers : runtimeObservers;
    for (const each of observers) each(at, observed, nowNanos);
  };
  const deployment: StackDeployment = createStack({
    ...deploymentOf(scenario, options),
    nightcore,
    mutation,
    boki: log.boki,
    logCluster: log.cluster,
    disk: log.disk,
    zookeeperDelay: log.zookeeperDelay,
    defects: log.defects,
    ...observerOf(logObservers.length + runtimeObservers.length === 0 ? [] : [observe]),
  });
  const workers = placesOf(runtimePart(deployment), application);
  const others = applicationPlacesOf(deployment.simulation, application);
  return {
    simulation: deployment.simulation,
    startUpNanos,
    playersOf: (part) =>
      readLogPart(part) !== undefined && part !== "processes"
        ? logPlayersOf(part, deployment)
        : playersOf(part, runtimePart(deployment), functions),
    loopingSince: (nanos) => loopingSince(deployment, nanos),
    hasForgotten: (process, operation) => hasForgotten(deployment, process, operation),
    invariants: ofRuntime &&
      ofLog && {
        rules: { ...RUNTIME_INVARIANTS, ...named(INVARIANTS) },
        get violations(): readonly Violation[] {
          const named = ofLog.violations.map((each) => ({
            ...each,
            invariant: `${OF_LOG}${each.invariant}`,
          }));
          return [...ofRuntime.violations, ...named].sort((a, b) => a.atNanos - b.atNanos);
        },
        get counts(): ReadonlyMap<string, number> {
          const named = [...ofLog.counts].map(([name, count]) => [`${OF_LOG}${name}`, count] as const);
          return new Map<string, number>([...ofRuntime.counts, ...named]);
        },
        finish(nowNanos) {
          ofRuntime.finish(nowNanos);
          ofLog.finish(nowNanos);
        },
      },
    viewChanges: viewChanges?.changes ?? [],
    anatomy: undefined,
    pools: { functions, sizes: () => poolSizes(runtimePart(deployment), functions.length) },
    places: () => [...workers(), ...others()],
    phases: STACK_PHASES,
    slips: () => tablesNeverWritten(deployment.simulation, application),
    poolOf: runtimePool,
  };
}

const named = (rules: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(rules).map(([name, rule]) => [`${OF_LOG}${name}`, rule]));
