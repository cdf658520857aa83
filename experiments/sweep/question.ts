/** The metric that a sweep's report shows, and its value at each point. */

import { parseMetric } from "../../scenarios/format/metrics.ts";
import { suggestion } from "../../scenarios/format/problems.ts";
import { type Estimate, estimate } from "../../sim/metrics/statistics.ts";
import { measureRun } from "../run/metrics.ts";
import type { SweepResult } from "./result.ts";
import { SweepError } from "./sweep-error.ts";
import type { SweepMetric, SweepPoint, SweepRun } from "./sweep-types.ts";

export interface SweepQuestion {
  readonly operation: string;
  readonly metric: SweepMetric;
  /** Set if the user chose this metric. Otherwise it is the default. */
  readonly isChosen?: true;
}

/** The operations to report by default, in order of preference. */
const DEFAULT_OPERATIONS = ["request", "append"] as const;

/**
 * Parses a metric such as `append.p99`. The default is the p99 of `request`, `append` or else the first
 * operation.
 */
export function questionOf(
  { points, constants, operations = [] }: SweepResult,
  text: string | undefined,
): SweepQuestion {
  const names = [
    ...new Set(
      points.flatMap(({ runs }) =>
        runs.flatMap((run) =>
          [...(run?.operations ?? []), ...(run?.service ?? [])].map(({ operation }) => operation),
        ),
      ),
    ),
  ];
  if (text === undefined) {
    const known = [...names, ...operations];
    const usual =
      constants?.operation ??
      DEFAULT_OPERATIONS.find((each) => known.includes(each)) ??
      known[0] ??
      DEFAULT_OPERATIONS[0];
    return { operation: usual, metric: "p99" };
  }
  const question = readQuestion(text);
  if (names.length > 0 && !names.includes(question.operation)) {
    throw new SweepError(
      `--metric ${JSON.stringify(text)}: there is no operation "${question.operation}"${suggestion(question.operation, names, "operations")}`,
    );
  }
  return question;
}

export function readQuestion(text: string): SweepQuestion {
  const parsed = parseMetric(text);
  if (!parsed.ok) throw new SweepError(`--metric ${JSON.stringify(text)}: ${parsed.reason}`);
  return { ...parsed.value, isChosen: true };
}

/** Estimates the metric at a point over all seeds. Returns undefined if the operation never completed. */
export function measuredAt({ runs }: SweepPoint, question: SweepQuestion): Estimate | undefined {
  const values = runs.flatMap((run) => measuredIn(run, question) ?? []);
  return values.length === 0 ? undefined : estimate(values);
}

/** Returns the metric of one run, or undefined if the run is missing or the operation never completed. */
export const measuredIn = (run: SweepRun | undefined, question: SweepQuestion): number | undefined =>
  run ? measureRun(run, question) : undefined;
