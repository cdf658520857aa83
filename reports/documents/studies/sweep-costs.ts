/** The tables and the timeline of a sweep whose scenario has faults. */

import { operationAt, runsAt, type SweepQuestion } from "../../../experiments/sweep/question.ts";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import type { SweepPoint } from "../../../experiments/sweep/sweep-types.ts";
import { VARIANT_FACTOR } from "../../../experiments/sweep/variant-factor.ts";
import { BASELINE_METRICS, type Metric } from "../../../scenarios/format/metrics.ts";
import type { Chart } from "../../charts/common/chart.ts";
import { labelsOf, wordsOf } from "../../charts/common/setting-words.ts";
import { studyOverTime } from "../../charts/over-time.ts";
import { SERIES_MAX } from "../../figures/figure.ts";
import { numberColumn, type Table, tableOf, textColumn } from "../../render/table-description.ts";
import { healthCell } from "../findings.ts";
import { duringNotes, HEADLINE_COSTS, metricWords } from "../metrics.ts";
import { findingsAt, valueCellAt } from "./load-sweep.ts";

export function costTables({ over, points }: SweepResult, question: SweepQuestion): Table[] {
  const table = (title: string, metrics: readonly Metric[]): Table =>
    tableOf(`${question.operation}: ${title}`, points, [
      ...labelsOf(over).map((label, i) => textColumn(label, ({ values }: SweepPoint) => values[i]!)),
      metrics === HEADLINE_COSTS && textColumn("health", (point) => healthCell(findingsAt(point))),
      ...metrics.map((metric) =>
        numberColumn(metricWords({ metric }).replace(/ (?=\w+( to)? faults)/, "\n"), (point: SweepPoint) =>
          valueCellAt(point, { ...question, metric }),
        ),
      ),
    ]);
  return [
    { ...table("cost of the faults", HEADLINE_COSTS), notes: duringNotes(points.flatMap(runsAt)) },
    table("without the faults", BASELINE_METRICS),
  ];
}

/** Overlays the points' throughput. If there are too many, it takes evenly spaced ones. */
export function pointsOverTime({ over, points }: SweepResult, question: SweepQuestion): Chart[] {
  const words = wordsOf(over);
  const lines = points.flatMap((point) => {
    const timeline = runsAt(point).find((run) => run.timeline)?.timeline;
    const parts = point.values.map((value, i) =>
      over[i]!.path === VARIANT_FACTOR ? value : `${words[i]} ${value}`,
    );
    return timeline ? { variant: parts.join(", "), operation: operationAt(point, question), timeline } : [];
  });
  const step = Math.max(1, (lines.length - 1) / (SERIES_MAX.timeline - 1));
  const shown = lines.slice(0, SERIES_MAX.timeline).map((_, i) => lines[Math.round(i * step)]!);
  const note =
    shown.length < points.length ? ` The chart shows ${shown.length} of ${points.length} points.` : "";
  return studyOverTime(shown).map((chart) => ({ ...chart, description: chart.description + note }));
}
