/** Finds the operations at which a search places faults, from pilot runs that list the requests of function code. */

import { drawFrom } from "../../../models/system/fuzz/draw.ts";
import {
  type IssuedRequest,
  type OperationFault,
  singleFaults,
} from "../../../models/system/operations/faults.ts";
import { affectedByFaults } from "../../../models/system/operations/trace.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { type Nanos, SECOND } from "../../../sim/units.ts";
import type { Replication } from "../../replication/build.ts";
import { recordTrial } from "./evaluate-trial.ts";
import { baseOf, type FaultSpace, scenarioWith, type Trial } from "./fault-space.ts";
import { generateTrial, longestFault, pickFault } from "./generate-trial.ts";

/** Without these limits, one method with many paths or one long loop would take all the runs. */
const CALLS_PER_METHOD_MAX = 5;
const REQUESTS_PER_CALL_MAX = 100;
/** The first pilot run continues after the faults end, to see the whole path of the calls that are in flight. */
const OVERRUN_NANOS: Nanos = SECOND;

/** Returns the single faults at one call of each method for each distinct sequence of effects. */
export function listSingleFaults(space: FaultSpace, seed: number): OperationFault[] {
  const scenario = scenarioWith(space, baseOf(space), generateTrial(space, seed, 0));
  const pilot = recordTrial(scenario, space.healNanos + OVERRUN_NANOS);
  const isEligible = eligibleIn(space, pilot);
  const chosen = [...Map.groupBy(pilot.monitor!.requests, ({ method }) => method).values()].flatMap(
    (ofMethod) => {
      const calls = [...Map.groupBy(ofMethod, ({ call }) => call).values()].filter((call) =>
        call.some(isEligible),
      );
      // The number of reads mostly depends on caches, not on the path through the code.
      const paths = Map.groupBy(calls, (call) =>
        call.flatMap((each) => (each.hasEffect ? each.description : [])).join(),
      );
      return [...paths.values()]
        .slice(0, CALLS_PER_METHOD_MAX)
        .map((alike) => alike.find((call) => call.every(isEligible)) ?? alike[0]!)
        .flatMap((call) => call.filter(isEligible).slice(0, REQUESTS_PER_CALL_MAX));
    },
  );
  return faultsAt(space, chosen);
}

/**
 * Adds a fault in the recovery from the trial's fault: in the calls that it has affected, or else in the next call.
 * Returns undefined if no request follows before the faults end.
 */
export function withSecondFault(
  space: FaultSpace,
  base: AnyScenario,
  trial: Trial,
  run: number,
): Trial | undefined {
  const pilot = recordTrial(scenarioWith(space, base, trial), space.healNanos);
  const { requests, injected, trace } = pilot.monitor!;
  if (injected.length === 0) return undefined;
  const later = requests.slice(injected[0]!.requestsBefore).filter(eligibleIn(space, pilot));
  const isAffected = affectedByFaults(trace!);
  const affected = later.filter((request) => isAffected(trace!.callOf(request)!));
  const next = later.find(({ operation }) => operation === 1);
  const ofNext = later.filter(({ method, call }) => method === next?.method && call === next.call);
  const faults = faultsAt(space, (affected.length > 0 ? affected : ofNext).slice(0, REQUESTS_PER_CALL_MAX));
  if (faults.length === 0) return undefined;
  const second = pickFault(drawFrom(streamFor(trial.seed, `second fault of run ${run}`)), faults);
  return { ...trial, operationFaults: [...trial.operationFaults!, second] };
}

function faultsAt(space: FaultSpace, requests: readonly IssuedRequest[]): OperationFault[] {
  const forNanos = Math.floor(longestFault(space));
  return singleFaults(requests, space.operations.kinds).map((each) =>
    each.kind === "stall" ? { ...each, forNanos } : each,
  );
}

/** Returns a test for the requests of a pilot run that may get a fault. */
const eligibleIn =
  ({ operations, fromNanos, healNanos }: FaultSpace, { running: { startUpNanos } }: Replication) =>
  ({ method, atNanos }: IssuedRequest): boolean =>
    atNanos >= startUpNanos + fromNanos &&
    atNanos < startUpNanos + healNanos &&
    operations.methods.includes(method);
