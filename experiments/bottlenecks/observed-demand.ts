/**
 * What was asked for, as a run has shown. Functions do things of their own for as long as their calls last, and no scenario tells how long that is: a call may go
 * on after its load has stopped, and one that lasts as long as the run may find nothing left to do.
 */

import { systemOf } from "../../models/registry.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { Recorder } from "../../sim/metrics/recorder.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Completions } from "../faults/impact.ts";
import { type Demand, demandFor, demandOf } from "./demand.ts";

/**
 * What is asked of an operation. Loads that were never answered, though others were, are calls that serve those, such as consumers of a queue: no answer of
 * theirs is missing, and when all others have ended, they work until nothing is left.
 */
export function demandSeen(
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
    const asking = system.offeredLoad(scenario, operation);
    if (asking.some((load) => load.requests?.includes(operation)))
      return demandOf(
        scenario,
        asking.filter((load) => answered.some((each) => each.load.name === load.name)),
      );
    const untilNanos = haveEnded ? Math.max(endedNanos, lastOf(operation)) : endNanos;
    return demandOf(scenario, asking)
      .map((each) => ({ ...each, untilNanos: Math.min(each.untilNanos, untilNanos) }))
      .filter((each) => each.fromNanos < each.untilNanos);
  };
}
