/** Finds the operations at which a search places faults, from pilot runs that list the requests of function code. */

import { drawFrom } from "../../../models/system/fuzz/draw.ts";
import {
  type IssuedRequest,
  type OperationFault,
  singleFaults,
} from "../../../models/system/operations/faults.ts";
import type { OperationMonitor } from "../../../models/system/operations/monitor.ts";
import { affectedByFaults } from "../../../models/system/operations/trace.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { groupBy } from "../../../sim/structures/group-by.ts";
import { recordTrial } from "./evaluate-trial.ts";
import { baseOf, type FaultSpace, scenarioWith, type Trial } from "./fault-space.ts";
import { generateTrial, longestFault, pickFault } from "./generate-trial.ts";

/** Without these limits, one method with many paths or one long loop would take all the runs. */
const CALLS_PER_METHOD_MAX = 5;
const REQUESTS_PER_CALL_MAX = 100;

/** Returns the single faults at the first call of each method with each distinct sequence of effects. */
export function listSingleFaults(space: FaultSpace, seed: number): OperationFault[] {
  const { requests } = runPilot(space, baseOf(space), generateTrial(space, seed, 0));
  const chosen = [...groupBy(requests, ({ method }) => method).values()].flatMap((ofMethod) => {
    const calls = [...groupBy(ofMethod, ({ call }) => call).values()];
    const paths = groupBy(
      calls.map((call) => call.slice(0, REQUESTS_PER_CALL_MAX)),
      // The number of reads mostly depends on caches, not on the path through the code.
      (call) => call.flatMap(({ hasEffect, description }) => (hasEffect ? description : [])).join(),
    );
    return [...paths.values()].slice(0, CALLS_PER_METHOD_MAX).flatMap(([first]) => first!);
  });
  return faultsAt(space, chosen);
}

/** Adds a fault at a request that follows the trial's fault, if possible in the recovery from that fault. */
export function withSecondFault(space: FaultSpace, base: AnyScenario, trial: Trial, run: number): Trial {
  const { requests, monitor } = runPilot(space, base, trial);
  const isAffected = affectedByFaults(monitor.trace!);
  const affected = requests.filter((request) => isAffected(monitor.trace!.callOf(request)!));
  const faults = faultsAt(space, (affected.length > 0 ? affected : requests).slice(0, REQUESTS_PER_CALL_MAX));
  if (faults.length === 0 || monitor.injected.length === 0) return trial;
  const second = pickFault(drawFrom(streamFor(trial.seed, `second fault of run ${run}`)), faults);
  return { ...trial, operationFaults: [...trial.operationFaults!, second] };
}

function faultsAt(space: FaultSpace, requests: readonly IssuedRequest[]): OperationFault[] {
  const forNanos = Math.floor(longestFault(space));
  return singleFaults(requests, space.operations.kinds).map((each) =>
    each.kind === "stall" ? { ...each, forNanos } : each,
  );
}

/** Runs a trial until faults end. Returns the requests that may get a fault, after the trial's own fault. */
function runPilot(
  space: FaultSpace,
  base: AnyScenario,
  trial: Trial,
): { readonly requests: IssuedRequest[]; readonly monitor: OperationMonitor } {
  const pilot = recordTrial(scenarioWith(space, base, trial), space.healNanos - 1);
  const monitor = pilot.monitor!;
  const fromNanos = pilot.running.startUpNanos + space.fromNanos;
  const requests = monitor.requests
    .slice(monitor.injected[0]?.requestsBefore ?? 0)
    .filter(({ method, atNanos }) => space.operations.methods.includes(method) && atNanos >= fromNanos);
  return { requests, monitor };
}
