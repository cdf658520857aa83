/** The sentences and tables of a fault matrix. */

import { assess, type Finding } from "../../../experiments/run/health.ts";
import { jointName } from "../../../experiments/run/operation-order.ts";
import {
  type ChosenMetric,
  type FaultCell,
  isBroken,
  isHarmful,
  worstFirst,
} from "../../../experiments/sweep/fault-cells.ts";
import { MATRIX_KINDS } from "../../../experiments/sweep/fault-kinds.ts";
import { measuredAt, runsAt } from "../../../experiments/sweep/question.ts";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import type { SweepRun } from "../../../experiments/sweep/sweep-types.ts";
import { distinctWarnings } from "../../../experiments/warnings/merge.ts";
import type { Metric } from "../../../scenarios/format/metrics.ts";
import { formatDuration, listed, nanosUnit, onOneLine } from "../../render/format.ts";
import { type Cell, numberColumn, type Table, tableOf, textColumn } from "../../render/table-description.ts";
import { findingSentences } from "../findings.ts";
import { metricWords } from "../metrics.ts";
import { shownAt } from "./load-sweep.ts";
import { warningSentences } from "./run-warnings.ts";

const WORST_SHOWN = 3;
/** A cell mentions a latency that has risen by this factor. */
const SLOWDOWN_MIN = 1.1;
/** A cell mentions this rise even if the run has too few samples to attribute it to the fault. */
const UNCLEAR_SLOWDOWN_MIN = 2;

export const kindLabel = (kind: string): string => MATRIX_KINDS[kind]?.label ?? kind;
const withVariant = (variant: string): string => variant && ` with "${variant}"`;
export const cellName = ({ kind, role, variant }: FaultCell): string =>
  `${kindLabel(kind)} ${kind.toLowerCase().endsWith("loss") ? "at" : "of"} ${role}${withVariant(variant)}`;

const meanIn = ({ point, operation }: FaultCell, metric: Metric): number | undefined =>
  measuredAt(point, { operation, metric })?.mean;

/** Returns the two short lines of a cell: its value, and the most important thing that the value does not show. */
export function cellLines(cell: FaultCell, chosen?: ChosenMetric): [value: string, remark: string] {
  const { point, operation, state, slowdown } = cell;
  if (state === "touched nothing") return ["–", "untouched"];
  const kept = meanIn(cell, "throughputKept");
  const usual = kept === undefined ? "–" : `${Math.round(100 * kept)}%`;
  const value = chosen ? (shownAt(point, { ...chosen, operation })?.mean ?? "–") : usual;
  if (isBroken(cell) || state === "no load") return [value, state];
  if (chosen) return [value, ""];
  const [outage = 0, failures = 0] = [meanIn(cell, "outage"), meanIn(cell, "faultFailures")];
  const { size, symbol } = nanosUnit(outage);
  const down = outage > 0 && `${Number((outage / size).toPrecision(2))} ${symbol} down`;
  const failed = failures > 0 && `${Math.ceil(failures)} failed`;
  const { of, factor } = slowdown;
  const slower = factor >= SLOWDOWN_MIN && `${of.toLowerCase()} ×${factor.toFixed(factor < 10 ? 1 : 0)}`;
  if (state !== "affected") return [value, factor >= UNCLEAR_SLOWDOWN_MIN ? `${slower}?` : ""];
  return [value, (cell.isOutage && down) || failed || slower || down || ""];
}

/** States what a fault cost, with the confidence intervals if there are several seeds. */
export function costSentence(cell: FaultCell, chosen?: ChosenMetric): string {
  const { point, operation, state, runsInState, slowdown } = cell;
  if (state === "touched nothing") return "the fault touched no message, step or disk access.";
  if (state === "no load") return `no ${operation} completed during that time, even without the fault.`;
  const shown = (wanted: ChosenMetric): string => onOneLine(shownAt(point, { ...wanted, operation })!);
  const clause = (metric: Metric, of: (value: string) => string, least = Number.MIN_VALUE): string[] =>
    metric !== chosen?.metric && (meanIn(cell, metric) ?? -1) >= least ? [of(shown({ metric }))] : [];
  const usual = clause(`baseline${slowdown.of}`, (value) => ` instead of ${value}`).join("");
  const costs = [
    ...(chosen && measuredAt(point, { ...chosen, operation })
      ? [`had ${metricWords(chosen)} = ${shown(chosen)}`]
      : []),
    ...clause("outage", (value) => `was unavailable for ${value}`),
    ...clause("faultFailures", (value) =>
      `had ${value.replace(/^(\d+)\.0+$/, "$1")} failures`.replace(" 1 failures", " 1 failure"),
    ),
    ...(slowdown.factor >= SLOWDOWN_MIN
      ? clause(`fault${slowdown.of}`, (value) => `had a ${slowdown.of.toLowerCase()} of ${value}${usual}`)
      : []),
  ];
  // Waiting requests can catch up during the fault. A full throughput would then read as "no harm".
  if (costs.length === 0 || meanIn(cell, "throughputKept")! < 0.99)
    costs.splice(
      chosen ? 1 : 0,
      0,
      ...clause("throughputKept", (value) => `kept ${value} of its throughput`, 0),
    );
  const runs = runsAt(point);
  const some = runsInState < runs.length ? ` in ${runsInState} of ${runs.length} runs` : "";
  const verdicts = assess(runs).flatMap((finding) => {
    if (finding.kind === "violation")
      return `invariants were violated${some} (${finding.invariants.join(", ")})`;
    return finding.kind === "notRecovered" && state === "not recovered"
      ? `${finding.worst.operation} had not recovered by the end${some}`
      : [];
  });
  const noEffect = state === "no effect seen" ? ["the fault had no clear effect"] : [];
  return `${[...verdicts, ...noEffect, ...(costs.length > 0 ? [`${operation} ${listed(costs)}`] : [])].join("; ")}.`;
}

/** Ranks the worst few faults of each variant. The variant with the worst fault comes first. */
export function worstSentences(cells: readonly FaultCell[], chosen?: ChosenMetric): string[] {
  return [...Map.groupBy(worstFirst(cells, chosen), ({ variant }) => variant)].flatMap(([variant, own]) => {
    const worst = own.filter(isHarmful).slice(0, WORST_SHOWN);
    if (worst.length === 0 && own.some(({ state }) => state === "no load"))
      return `The matrix measured nothing${withVariant(variant)}: even without faults, no operation completes during their time.`;
    if (worst.length === 0)
      return `No fault had a clear effect on ${own[0]!.operation}${withVariant(variant)}.`;
    return worst.map((cell, i) => `${i + 1}. ${cellName(cell)}: ${costSentence(cell, chosen)}`);
  });
}

const findingsOfAll = (runs: readonly SweepRun[]): Finding[] =>
  assess(runs).filter(({ kind }) => runs.every((run) => assess([run]).some((each) => each.kind === kind)));

/** Returns the problems of each variant that are not the cost of one fault. */
export function commonProblems(cells: readonly FaultCell[]): { failures: string[]; warnings: string[] } {
  const assessed = [...Map.groupBy(cells, ({ variant }) => variant)].map(([variant, own]) => {
    const runs = own.flatMap(({ point }) => runsAt(point));
    const harmless = own.filter((cell) => !isHarmful(cell)).flatMap(({ point }) => runsAt(point));
    return {
      variant,
      where: `${withVariant(variant)} ${harmless.length > 0 ? "even under harmless faults" : "under every fault"}`,
      findings: findingsOfAll(harmless.length > 0 ? harmless : runs),
      warnings: distinctWarnings(runs, runs.length),
    };
  });
  const byVariant = assessed.map((each) => ({ ...each, where: withVariant(each.variant) }));
  return {
    failures: findingSentences(assessed, ["violation", "overload", "backlog"]),
    warnings: [
      ...(cells.some(({ state }) => state === "not recovered")
        ? [
            "A run that did not recover may need a longer duration, or its clients may lack a timeout for dropped messages.",
          ]
        : []),
      ...findingSentences(byVariant, ["extrapolation"]),
      ...warningSentences(byVariant, ""),
    ],
  };
}

export function matrixCaption(
  { faults, seeds }: SweepResult,
  cells: readonly FaultCell[],
  chosen?: ChosenMetric,
): string {
  const { atNanos, forNanos, endNanos, invariantsChecked } = faults!;
  const names = new Set(cells.map(({ operation }) => operation));
  const subject = `${jointName([...names])}${names.size > 1 ? ", whichever suffered most" : ""}`;
  return [
    `Each cell shows the ${chosen ? metricWords(chosen) : "throughput kept during the fault"} (${subject}).`,
    ...(!chosen && cells.some((cell) => cell.loss > 0.1 && meanIn(cell, "throughputKept")! > 0.95)
      ? ["That figure includes the requests that waited and caught up before the fault ended."]
      : []),
    `Each fault begins at ${formatDuration(atNanos)} and lasts ${formatDuration(forNanos)}, and the system then has ${formatDuration(endNanos - atNanos - forNanos)} to recover.`,
    ...(cells.some(({ state }) => state === "touched nothing")
      ? ['"untouched" means that the fault touched nothing.']
      : []),
    ...(cells.some((cell) => cellLines(cell, chosen)[1].endsWith("?"))
      ? ['"?" marks a rise that may be chance.']
      : []),
    invariantsChecked
      ? "Invariants were checked."
      : `Invariants were not checked${cells[0]?.variant ? " in all variants" : ""}.`,
    seeds.length > 1
      ? `Values are means of ${seeds.length} seeds.`
      : "Values come from one seed; --seeds adds more.",
  ].join(" ");
}

/** Returns one table for each variant, with a row for each role. */
export function matrixTables(
  { over }: SweepResult,
  cells: readonly FaultCell[],
  chosen?: ChosenMetric,
): Table[] {
  const shown = (cell: FaultCell | undefined): Cell => {
    if (cell === undefined) return "";
    const [text, remark] = cellLines(cell, chosen);
    const tone = isBroken(cell) ? "bad" : isHarmful(cell) ? "warning" : "quiet";
    return { text, interval: remark.replace("not recovered", "unrecovered") || null, tone };
  };
  return [...Map.groupBy(cells, ({ variant }) => variant)].map(([variant, own]) =>
    tableOf(
      variant,
      [...Map.groupBy(own, ({ role }) => role).values()],
      [
        textColumn(variant || "role", ([first]) => first!.role, { wrapAt: 24 }),
        ...over.at(-1)!.values.map((kind) =>
          numberColumn(kind, (row: FaultCell[]) => shown(row.find((cell) => cell.kind === kind)), {
            interval: "below",
          }),
        ),
      ],
    ),
  );
}
