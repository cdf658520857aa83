/** The sentences and tables of a sweep that has one line for each variant. */

import { mainOperations } from "../../../experiments/run/operation-order.ts";
import { runsAt, type SweepQuestion, type SweepSubject } from "../../../experiments/sweep/question.ts";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import { hasVariantFactor, sweepsByLine } from "../../../experiments/sweep/variant-factor.ts";
import { abridged } from "../../../scenarios/format/problems.ts";
import type { Table } from "../../render/table-description.ts";
import {
  isMeasured,
  loadLatencies,
  loadTable,
  measuredSentences,
  rise,
  type ShownOperation,
  shownOperations,
} from "./load-sweep.ts";

/** Names the line's own operation, if the lines have different ones. */
function subjectIn<Subject extends SweepSubject>({ points }: SweepResult, subject: Subject): Subject {
  const [own] = subject.isPerPoint ? mainOperations([points.flatMap(runsAt)]) : [];
  return own === undefined ? subject : { ...subject, operation: own };
}

/** Whether a line has finished runs, and none of them has the operation. */
function lacks({ points }: SweepResult, { operation }: SweepSubject): boolean {
  const runs = points.flatMap(runsAt);
  const listed = runs.flatMap(({ operations, failures = [] }) => [...operations, ...failures]);
  return runs.length > 0 && listed.every((each) => each.operation !== operation);
}

const quoted = (lines: readonly { readonly name: string }[]): string =>
  abridged(lines.map(({ name }) => `"${name}"`));

/** Says which operation each line measures if they differ, or which lines lack the chosen one. */
export function operationSentences(result: SweepResult, question: SweepQuestion): string[] {
  if (!hasVariantFactor(result)) return [];
  const lines = sweepsByLine(result).filter(({ sweep }) => sweep.points.flatMap(runsAt).length > 0);
  if (!question.isPerPoint) {
    const without = lines.filter(({ sweep }) => lacks(sweep, question));
    return without.length === 0
      ? []
      : [`There is no operation "${question.operation}" in ${quoted(without)}.`];
  }
  const groups = [...Map.groupBy(lines, ({ sweep }) => subjectIn(sweep, question).operation)];
  const each = groups.map(([operation, own]) => `${operation} in ${quoted(own)}`);
  return [`Each variant is measured by its main operation: ${each.join("; ")}.`];
}

/** Returns one paragraph for each line of a load sweep, then one for each line that has measurements. */
export function lineSentences(result: SweepResult, question: SweepQuestion): string[] {
  const shown = shownOperations(result, question);
  const paragraphs = (of: (sweep: SweepResult, own: ShownOperation[]) => string[]): string[] =>
    sweepsByLine(result).flatMap(({ name, sweep }) => {
      const own = shown.map((each) => subjectIn(sweep, each)).filter((each) => !lacks(sweep, each));
      const sentences = of(sweep, own);
      return sentences.length === 0 ? [] : [`${name}: ${sentences.join(" ")}`];
    });
  return [
    ...paragraphs((sweep, own) =>
      own.flatMap((each) => rise(sweep, each.metrics.includes("p99") ? { ...each, metrics: ["p99"] } : each)),
    ),
    ...paragraphs((sweep, own) => {
      const latencies = own.flatMap((each) => loadLatencies(sweep, each));
      return latencies.some(isMeasured) ? measuredSentences(latencies) : [];
    }),
  ];
}

/** Returns one table for each line of a load sweep that has the operation. */
export const lineTables = (result: SweepResult, shown: ShownOperation): Table[] =>
  sweepsByLine(result).flatMap(({ name, sweep }) => {
    const own = subjectIn(sweep, shown);
    return lacks(sweep, own) ? [] : [loadTable(sweep, own, name)];
  });
