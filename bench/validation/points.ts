/** A point is one system at one load for which the authors published latencies. */

import { talkRows } from "../../build/published/talk-rows.ts";
import { bottleneckUtilisation } from "../../experiments/bottlenecks/validated-load.ts";
import type { MeasurementResult, ScenarioResult } from "../../experiments/result/result.ts";
import { isClose } from "../../reports/documents/run/measurements.ts";

/** Validation points were withheld from tuning. Calibration points were visible while the model was tuned. */
export const SETS = ["validation", "calibration"] as const;
export type PointSet = (typeof SETS)[number];

export const GROUPS = ["Nightcore", "Boki's libraries", "baselines"] as const;
export type Group = (typeof GROUPS)[number];

/** The percentiles that every point has. Only the no-op calls have a p99.9, so it is not counted. */
export const METRICS = ["p50", "p99"] as const;

export interface Point {
  readonly set: PointSet;
  readonly group: Group;
  readonly scenario: string;
  readonly variant: string;
  /** Utilisation of the busiest station in the simulation, from 0 to 1. */
  readonly utilisation: number;
  /** The p50 and the p99 of each measured operation. */
  readonly latencies: readonly MeasurementResult[];
}

export const setOf = (scenario: string): PointSet =>
  scenario.startsWith("validation-") ? "validation" : "calibration";

/** In a scenario that compares systems, each variant's name starts with its system. */
function groupOf(variant: string): Group {
  if (/^(OpenFaaS|Lambda|Beldi|MongoDB|Pulsar|SQS)\b/.test(variant)) return "baselines";
  return variant.startsWith("Boki") ? "Boki's libraries" : "Nightcore";
}

export function pointsOf({ scenario, variants }: ScenarioResult): Point[] {
  // A variant can exist only for the talks, whose values are counted separately.
  const ofTalks = talkRows().filter((row) => row.scenario === scenario && row.kind === "known");
  return variants
    .filter(({ variant }) => ofTalks.every((row) => row.variant !== variant))
    .map(({ variant, stations, measurements = [] }) => ({
      set: setOf(scenario),
      group: groupOf(variant),
      scenario,
      variant,
      utilisation: bottleneckUtilisation(stations),
      latencies: measurements.filter(({ metric }) => METRICS.some((each) => each === metric)),
    }))
    .filter(({ latencies }) => latencies.length > 0);
}

/** A point is accurate if every p50 is within 10% of the measurement and every p99 within 25%. */
export const isAccurate = ({ latencies }: Point): boolean => latencies.every(isClose);
