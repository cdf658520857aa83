/**
 * Corrects the scenario's offered load with what a run observed. Functions issue operations for as long as
 * their calls last, and the scenario does not specify that duration. A call may continue after its workload
 * has stopped, and a long-running call may run out of work.
 */

import { systemOf } from "../../models/registry.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { Recorder } from "../../sim/metrics/recorder.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Completions } from "../faults/impact.ts";
import { type Demand, demandFor, demandOf } from "./demand.ts";

/**
 * Returns a function that gives the demand for an operation.
 *
 * If some workloads got responses and others never did, the others are taken to be long-running service
 * calls, such as queue consumers. Their responses are not counted as missing. Once all other workloads have
 * ended, their demand lasts only until their last operation.
 */
export function observedDemand(
  scenario: AnyScenario,
  completions: readonly Completions[],
  recorder: Pick<Recorder, "pending">,
): (operation: string) => Demand[] {
  const endNanos = scenario.warmupNanos + scenario.durationNanos;
  const lastOf = (operation: string): Nanos =>
    completions.find((each) => each.operation === operation)?.atNanos.at(-1) ?? 0;
  const system = systemOf(scenario);
  const counted = system.countedOperations(scenario).flatMap((each) => system.offeredLoad(scenario, each));
  const loads = [...new Map(counted.map((load) => [load.name, load])).values()].map((load) => {
    // The first operation covers the requests of all loads.
    const [all, ...kinds] = load.requests ?? [];
    return { load, names: kinds.length > 0 || all === undefined ? kinds : [all] };
  });
  const answered = loads.filter(({ names }) => names.some((name) => lastOf(name) > 0));
  if (answered.length === 0 || answered.length === loads.length)
    return (operation) => demandFor(scenario, operation);

  const waiting = new Set(recorder.pending().map(({ name }) => name));
  const haveEnded = answered.every(
    ({ load, names }) => (load.stopNanos ?? endNanos) < endNanos && !names.some((name) => waiting.has(name)),
  );
  const endedNanos = Math.max(...answered.flatMap(({ names }) => names.map(lastOf)));
  return (operation) => {
    const offered = system.offeredLoad(scenario, operation);
    if (offered.some((load) => load.requests?.includes(operation)))
      return demandOf(
        scenario,
        offered.filter((load) => answered.some((each) => each.load.name === load.name)),
      );
    const untilNanos = haveEnded ? Math.max(endedNanos, lastOf(operation)) : endNanos;
    return demandOf(scenario, offered)
      .map((each) => ({ ...each, untilNanos: Math.min(each.untilNanos, untilNanos) }))
      .filter((each) => each.fromNanos < each.untilNanos);
  };
}
