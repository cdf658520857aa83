/** Measures how long a function's handlers take, from Nightcore's observations. */

import type { Simulation } from "../../../sim/simulation.ts";
import type { ApplicationScenario } from "../../applications/hosting/scenario.ts";
import type { Observer } from "../../system/invariants.ts";
import { handlerOperation } from "../../system/run/operation-names.ts";
import { namedOperations } from "../../system/scenario.ts";
import type { Observation } from "../protocol/observations.ts";

/** Returns undefined unless a measurement or an expectation names a handler. */
export function measureHandlers(
  scenario: ApplicationScenario,
  simulationOf: () => Simulation,
): Observer | undefined {
  const named = namedOperations(scenario);
  const measured = scenario.application.functions.map(({ name }) => {
    const operation = handlerOperation(name);
    return named.includes(operation) ? operation : undefined;
  });
  if (measured.every((each) => each === undefined)) return undefined;
  return (at, observed, nowNanos) => {
    const observation = observed as Observation;
    const name = observation.kind === "callEnded" ? measured[observation.fn] : undefined;
    if (observation.kind !== "callEnded" || name === undefined) return;
    const { recorder } = simulationOf();
    const operation = recorder.begin(name, at, nowNanos - observation.processingNanos, undefined);
    recorder.complete(operation, nowNanos, observation.ok ? "ok" : "failed", undefined);
  };
}
