/** Decides whether a run's load exceeds the loads at which its model was measured. */

import { systemOf } from "../../models/registry.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { SECOND } from "../../sim/units.ts";
import { offeredSteps } from "../inputs/demand.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import { arrivalsIn } from "./failures.ts";

/** The count of an interval is lowered by this many standard deviations, so that noise is not taken for a peak. */
const DEVIATIONS = 3;

export const extrapolationOf = (
  scenario: AnyScenario,
  replications: readonly ReplicationResult[],
): string | undefined => systemOf(scenario).extrapolation?.(scenario, peakPerSecond(scenario, replications));

/** Returns the highest offered load. Closed loops and replays have no set rate, so theirs is measured. */
function peakPerSecond(scenario: AnyScenario, replications: readonly ReplicationResult[]): number {
  const steps = offeredSteps(scenario);
  if (steps !== undefined) return Math.max(...steps.map(({ perSecond }) => perSecond));
  const counted = systemOf(scenario).countedOperations(scenario);
  const { intervalNanos, operations } = replications[0]!.series;
  const most = Math.max(
    0,
    ...operations.flatMap(({ operation, completed }) => (counted.includes(operation) ? completed : [])),
  );
  const meanPerNano =
    arrivalsIn(scenario, replications).arrived / (scenario.durationNanos * replications.length);
  return SECOND * Math.max(meanPerNano, (most - DEVIATIONS * Math.sqrt(most)) / intervalNanos);
}
