/**
 * Read-only views of a combined deployment for checkers, faults and reports. Code written for Boki sees the
 * log's half of each process's state, and code written for Nightcore sees the runtime's half.
 */

import type { Address, Observed, OperationId } from "../../sim/machine.ts";
import { type InFlight, oldestFirst } from "../../sim/structures/in-flight.ts";
import type { ClientObservation } from "../applications/client/state.ts";
import { selectService } from "../applications/hosting/service-selector.ts";
import type { WorkerState as LogWorkerState } from "../boki/client/worker.ts";
import { holdersOf as logHoldersOf, readPart } from "../boki/deployment/role-selectors.ts";
import type { Inspected } from "../boki/invariants/context.ts";
import { type DeploymentView, selectProcesses } from "../nightcore/deployment/role-selectors.ts";
import type { Observation as RuntimeObservation } from "../nightcore/protocol/observations.ts";
import type { WorkerState as RuntimeWorkerState } from "../nightcore/worker/state.ts";
import type { Observer } from "../system/invariants.ts";
import type { NightcoreBokiDeployment } from "./cluster.ts";
import type { CombinedEngineState } from "./engine.ts";
import type { CombinedGatewayState } from "./gateway.ts";

/** Returns the view for Boki's checkers. */
export function logPart({ simulation, engines, storages }: NightcoreBokiDeployment): Inspected {
  const { processes, recorder } = simulation;
  const stateOf = (address: Address): unknown => {
    const state = simulation.stateOf(address);
    switch (processes[address]!.role) {
      case "engine":
        return (state as CombinedEngineState | undefined)?.log;
      case "worker": {
        const worker = state as RuntimeWorkerState | undefined;
        return worker && ({ open: worker.operations } satisfies { open: InFlight<OpenOperation> });
      }
      default:
        return state;
    }
  };
  return { simulation: { processes, recorder, stateOf }, engines, storages };
}

/**
 * Whether a function process lost this open log operation in a crash. Function processes also exit when their
 * engine does.
 */
export function hasForgotten(
  { simulation }: NightcoreBokiDeployment,
  process: Address,
  operation: OperationId,
): boolean {
  if (simulation.processes[process]!.role !== "worker") return false;
  const state = simulation.stateOf(process) as RuntimeWorkerState | undefined;
  return state === undefined || !oldestFirst(state.operations).some(({ measured }) => measured === operation);
}

/** The fields of an open operation that Boki's checkers read. */
type OpenOperation = Pick<LogWorkerState["open"] extends InFlight<infer Each> ? Each : never, "measured">;

/** Returns the view for Nightcore's faults and reports. */
export function runtimePart({ simulation, gateway, nodes }: NightcoreBokiDeployment): DeploymentView {
  const stateOf = (address: Address): unknown => {
    const state = simulation.stateOf(address);
    const { role } = simulation.processes[address]!;
    if (role === "gateway") return (state as CombinedGatewayState | undefined)?.runtime;
    return role === "engine" ? (state as CombinedEngineState | undefined)?.runtime : state;
  };
  return { simulation: { stateOf }, gateway, nodes };
}

/** Returns the processes that hold a role of either model now. */
export const holdersOf = (
  part: string,
  deployment: NightcoreBokiDeployment,
  functions: readonly string[],
): readonly Address[] =>
  readPart(part) !== undefined && part !== "processes"
    ? logHoldersOf(part, deployment)
    : (selectService(deployment.simulation, part) ??
      selectProcesses(part, runtimePart(deployment), functions));

/** The observation kinds that both models emit. They belong to the log if an engine emits them. */
const BY_ROLE: ReadonlySet<string> = new Set(["callEnded"]);

/** The observation kinds of the runtime and of its clients. */
const RUNTIME_KINDS: { readonly [Kind in (RuntimeObservation | ClientObservation)["kind"]]: true } = {
  attemptAbandoned: true,
  attemptSent: true,
  attemptSucceeded: true,
  callAdmitted: true,
  callArrived: true,
  callBegun: true,
  callDispatched: true,
  callDropped: true,
  callEnded: true,
  callFinished: true,
  callHeld: true,
  callQueued: true,
  callTimerSet: true,
  completionIgnored: true,
  dispatcherSettled: true,
  engineCrashed: true,
  engineStarted: true,
  externalAccepted: true,
  externalDispatched: true,
  externalEnded: true,
  externalQueued: true,
  externalReceived: true,
  externalReplied: true,
  fileCreated: true,
  fileRemoved: true,
  filesSwept: true,
  gatewaySettled: true,
  gatewayStarted: true,
  instanceTimerSet: true,
  limitComputed: true,
  methodUnknown: true,
  nodeListed: true,
  nodeUnlisted: true,
  replyDropped: true,
  replySent: true,
  resultForwarded: true,
  resultTaken: true,
  workerConnected: true,
  workerDisconnected: true,
  workerRequested: true,
};

/** Whether an observation comes from the log rather than the runtime. */
export function isLogObservation(
  { simulation }: NightcoreBokiDeployment,
  at: Address,
  observed: Observed,
): boolean {
  const { kind } = observed as { readonly kind: string };
  if (BY_ROLE.has(kind)) return simulation.processes[at]!.role === "engine";
  return !Object.hasOwn(RUNTIME_KINDS, kind);
}

/** Passes each observation to the observer of the model that made it. */
export const byModel =
  (
    deployment: () => NightcoreBokiDeployment,
    forLog: Observer | undefined,
    forRuntime: Observer | undefined,
  ): Observer =>
  (at, observed, nowNanos) =>
    (isLogObservation(deployment(), at, observed) ? forLog : forRuntime)?.(at, observed, nowNanos);
