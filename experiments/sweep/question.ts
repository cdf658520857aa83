/** The metric that a sweep's report shows, and its value at each point. */

import { ALL_REQUESTS } from "../../models/system/run/operation-names.ts";
import { type OperationMetric, parseMetric } from "../../scenarios/format/metrics.ts";
import { suggestion } from "../../scenarios/format/problems.ts";
import { type Estimate, estimate } from "../../sim/metrics/statistics.ts";
import { costliestOperation, hasCosts, leadingMetric, serviceOf } from "../compare/fault-costs.ts";
import { lacksMetric, measureRun } from "../run/metrics.ts";
import { jointName, mainOperation, mainOperations } from "../run/operation-order.ts";
import type { SweepResult } from "./result.ts";
import { SweepError } from "./sweep-error.ts";
import type { SweepMetric, SweepPoint, SweepRun } from "./sweep-types.ts";

/** The operation that a report is about. */
export interface SweepSubject {
  readonly operation: string;
  /**
   * Set if the points have different main operations, as different systems do. Each point is then measured by
   * its own, and `operation` only lists their names.
   */
  readonly isPerPoint?: true;
}

export interface SweepQuestion extends SweepSubject {
  readonly metric: SweepMetric;
  /** Only for `success` with a deadline. */
  readonly deadlineNanos?: number;
  /** Set if the user chose this metric. Otherwise it is the default. */
  readonly isChosen?: true;
}

/** Parses a metric such as `append.p99`. The default is the cost of the faults, or else the p99 of the main operation. */
export function questionOf(result: SweepResult, text: string | undefined): SweepQuestion {
  const { points } = result;
  // A load sweep keeps its curves of latency, to which the report adds the cost.
  if (text === undefined) return (!points[0]?.load && costQuestion(result)) || defaultQuestion(result);
  const names = [
    ...new Set(
      points.flatMap(({ runs }) =>
        runs.flatMap((run) =>
          [...(run?.operations ?? []), ...(run?.service ?? [])].map(({ operation }) => operation),
        ),
      ),
    ),
  ];
  const question = readQuestion(text);
  if (names.length > 0 && !names.includes(question.operation)) {
    throw new SweepError(
      `--metric ${JSON.stringify(text)}: there is no operation "${question.operation}"${suggestion(question.operation, names, "operations")}`,
    );
  }
  if (points.some(({ runs }) => runs.some((run) => run && lacksMetric(run, question)))) {
    throw new SweepError(
      `--metric ${JSON.stringify(text)}: the sweep's runs did not measure this metric. Repeat the sweep with it`,
    );
  }
  return question;
}

/** Returns the most severe cost of the faults, or undefined if the sweep is not about any. */
export function costQuestion(result: SweepResult): SweepQuestion | undefined {
  const runs = result.points.flatMap(runsAt);
  if (result.constants !== undefined || !hasCosts(runs)) return undefined;
  const usual = defaultQuestion(result);
  const subject = usual.isPerPoint ? usual : { operation: costliestOperation(runs, usual.operation) };
  const service = result.points.flatMap((point) => serviceOf(runsAt(point), operationAt(point, subject)));
  return { ...subject, metric: leadingMetric(service) };
}

function defaultQuestion({ points, constants, operations = [] }: SweepResult): SweepQuestion {
  if (constants?.operation !== undefined) return { operation: constants.operation, metric: "p99" };
  const mains = [...new Set(mainOperations(points.map(runsAt)).flatMap((each) => each ?? []))];
  if (mains.length > 1) return { operation: jointName(mains), metric: "p99", isPerPoint: true };
  // Before any run has finished, only the names of the operations are known.
  const expected = mainOperation({ operations: operations.map((operation) => ({ operation, count: 1 })) });
  return { operation: mains[0] ?? expected ?? ALL_REQUESTS, metric: "p99" };
}

export const runsAt = ({ runs }: Pick<SweepPoint, "runs">): SweepRun[] => runs.flatMap((run) => run ?? []);

/** Returns the operation by which a point is measured. */
export const operationAt = (
  point: Pick<SweepPoint, "runs">,
  { operation, isPerPoint }: SweepSubject,
): string => (isPerPoint && mainOperations([runsAt(point)])[0]) ?? operation;

export function readQuestion(text: string): SweepQuestion {
  const parsed = parseMetric(text);
  if (!parsed.ok) throw new SweepError(`--metric ${JSON.stringify(text)}: ${parsed.reason}`);
  return { ...parsed.value, isChosen: true };
}

/** Estimates the metric at a point over all seeds. Returns undefined if the operation never completed. */
export function measuredAt(point: SweepPoint, question: SweepQuestion): Estimate | undefined {
  const wanted = { ...question, operation: operationAt(point, question) };
  const values = point.runs.flatMap((run) => measuredIn(run, wanted) ?? []);
  return values.length === 0 ? undefined : estimate(values);
}

/** Returns the metric of one run, or undefined if the run is missing or the operation never completed. */
export const measuredIn = (run: SweepRun | undefined, wanted: OperationMetric): number | undefined =>
  run ? measureRun(run, wanted) : undefined;
