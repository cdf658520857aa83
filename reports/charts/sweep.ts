/** The charts of a sweep: lines over one field, a heat map over two, and the effect of each field. */

import { type Effect, effectsOf } from "../../experiments/sweep/effects.ts";
import { measuredAt, type SweepQuestion } from "../../experiments/sweep/question.ts";
import type { SweepResult } from "../../experiments/sweep/result.ts";
import type { SweepPoint } from "../../experiments/sweep/sweep-types.ts";
import { hasVariantFactor, VARIANT_FACTOR } from "../../experiments/sweep/variant-factor.ts";
import { counted } from "../../sim/counts.ts";
import { failuresLabel, isMisleading } from "../documents/failure-rates.ts";
import { formatOf, metricName as titleOf } from "../documents/metrics.ts";
import { caveatAt, failuresAt, shownAt } from "../documents/studies/load-sweep.ts";
import type { CurvesDrawing } from "../figures/draw/curves.ts";
import { exactly } from "../figures/saved/configuration.ts";
import { onOneLine } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { legibleNotes } from "./common/marked-series.ts";
import { compact, intervalLayers, rowEncoding, tooltipFor } from "./common/parts.ts";
import { type Quantity, readQuantity } from "./common/setting.ts";
import { wordsOf } from "./common/setting-words.ts";
import { COLOURS_COUNT } from "./common/theme.ts";
import {
  barChart,
  type ChartPoint,
  curveChart,
  type FigureChart,
  meanAxis,
  rounded,
  wholeIntervals,
  withIntervals,
} from "./figure-chart.ts";

const CELL_HEIGHT = 34;
const BAR_HEIGHT = 26;

/** More lines could not be distinguished. A sweep of variants may use every colour, because this is its main chart. */
const LINES_MAX = 8;

/**
 * Plots the metric over the field with the most values (the last one, in a tie), with one line for each
 * combination of the variant and the other fields. Values without a scale, such as words, get bars. Returns
 * undefined if there would be too many lines.
 */
export function sweepLines(result: SweepResult, question: SweepQuestion): Chart | undefined {
  const { over, seeds } = result;
  const byVariant = hasVariantFactor(result);
  const words = wordsOf(over);
  const most = Math.max(...over.slice(byVariant ? 1 : 0).map(({ values }) => values.length));
  const place = over.findLastIndex(({ values }) => values.length === most);
  const along = over[place]!;
  const positions = positionsOf(along.values);
  const points = result.points.flatMap((point): ChartPoint[] => {
    const { values } = point;
    const found = measuredAt(point, question);
    if (found === undefined) return [];
    const line = over
      .flatMap(({ path }, i) =>
        i === place ? [] : path === VARIANT_FACTOR ? values[i]! : `${words[i]} ${values[i]}`,
      )
      .join(", ");
    const setting = values[place]!;
    const caveat = caveatAt(point, question);
    const note = caveat ?? lossAt(point, question);
    const shown = shownAt(point, question)!;
    const suffix = note === null || caveat === "survivors only" ? "" : ` (${note})`;
    const y = rounded(caveat === undefined ? found : exactly(found.mean)!);
    const { mean, low, high } = y;
    const common = {
      series: line,
      metric: line,
      y,
      row: {
        line: line || titleOf(question),
        setting,
        value: mean,
        low,
        high,
        text: onOneLine(shown) + suffix,
      },
    };
    if (positions === undefined)
      return [{ ...common, group: setting, label: shown.mean + suffix, isPale: note !== null }];
    return [
      {
        ...common,
        x: exactly(positions[along.values.indexOf(setting)]!.value)!,
        ...(note !== null && { label: note, caveat: caveat === undefined ? "failures" : "notRecovered" }),
        // A line through an incomplete value would suggest a trend.
        ...(caveat && { only: "marker" }),
      },
    ];
  });
  const { size } = new Set(points.map(({ series }) => series));
  if (size === 0 || size > (byVariant ? COLOURS_COUNT : LINES_MAX)) return undefined;
  const chart: FigureChart = {
    name: "sweep-lines",
    title: `${titleOf(question)} by ${words[place]}`,
    description: `Means over ${counted(seeds.length, "seed")}${withIntervals(points)}.`,
    points,
    x: { title: words[place]!, dimension: positions?.[0]?.dimension ?? "number", isSetting: true },
    // The very wide interval of one variant must not stretch the axis for all.
    y: { ...meanAxis(question, seeds.length), extent: byVariant ? undefined : wholeIntervals(points) },
    columns: {
      line: "line",
      setting: along.path,
      value: formatOf(question.metric).name,
      low: "low",
      high: "high",
    },
    tooltip: { line: "line", setting: words[place]!, text: titleOf(question) },
  };
  return positions === undefined ? barChart(chart) : curveChart(chart, { annotations: noteLayers });
}

/** Plots the throughput, unless the other charts already show it or the sweep is a sensitivity analysis. */
export function sweepThroughput(result: SweepResult, question: SweepQuestion): Chart | undefined {
  if (question.metric === "throughput" || result.constants !== undefined) return undefined;
  const { operation, isPerPoint } = question;
  const throughput: SweepQuestion = { operation, metric: "throughput", ...(isPerPoint && { isPerPoint }) };
  const chart = sweepLines(result, throughput) ?? sweepHeatMap(result, throughput);
  return chart && { ...chart, name: "sweep-throughput" };
}

/** Writes the labels of marked points, which are more specific than the legend. */
function noteLayers({ rows, y: { isLog, domain }, encoding: { x, y } }: CurvesDrawing): object[] {
  const noted = rows.map((row): Row => ({ ...row, note: row.label ?? null }));
  // Distances are relative to the whole axis, of which nearly equal values cover only a small part.
  const ends = domain.map((end): Row => ({ y: end }));
  const values = legibleNotes([...noted, ...ends], "x", (row) =>
    isLog ? Math.log(Number(row.y)) : Number(row.y),
  );
  // Below a point are the other lines, so a note stands next to it, on the side that has room.
  const isLeft = "scale('x', datum.x) < width / 2";
  const side = { align: { expr: `${isLeft} ? 'left' : 'right'` }, dx: { expr: `${isLeft} ? 10 : -10` } };
  const mark = { type: "text", fontSize: 10, dy: -8, ...side };
  return values.length === 0 ? [] : [{ data: { values }, mark, encoding: { x, y, text: { field: "note" } } }];
}

/** Returns the label of a point that lost too many requests to stand unmarked, or else null. */
function lossAt(point: SweepPoint, question: SweepQuestion): string | null {
  const failures = failuresAt(point, question);
  return isMisleading(failures) ? failuresLabel(failures) : null;
}

/** Parses the values if all are distinct quantities of one kind that fit on an axis from 0. */
function positionsOf(values: readonly string[]): Quantity[] | undefined {
  const read = values.flatMap((value) => readQuantity(value) ?? []);
  const usable = read.filter(({ dimension, value }) => dimension === read[0]!.dimension && value >= 0);
  return new Set(usable.map(({ value }) => value)).size === values.length && values.length > 1
    ? read
    : undefined;
}

/**
 * Plots the two fields with the largest effect, averaged over the others. Returns undefined for a single
 * field.
 */
export function sweepHeatMap(result: SweepResult, question: SweepQuestion): Chart | undefined {
  const strongest = effectsOf(result, question).slice(0, 2);
  const indices = result.over.flatMap(({ path }, i) =>
    strongest.some((each) => each.path === path) ? [i] : [],
  );
  const [one, two] = indices as [number, number];
  if (indices.length < 2) return undefined;
  const [first, second] = [result.over[one]!, result.over[two]!];
  const rows = first.values.flatMap((oneValue) =>
    second.values.flatMap((twoValue): Row[] => {
      const there = result.points.filter(
        ({ values }) => values[one] === oneValue && values[two] === twoValue,
      );
      const cell = { values: [], runs: there.flatMap(({ runs }) => runs) };
      const found = measuredAt(cell, question);
      if (found === undefined) return [];
      return [
        {
          one: oneValue,
          two: twoValue,
          value: compact(found.mean),
          text: onOneLine(shownAt(cell, question)!),
          caveat: caveatAt(cell, question) ?? null,
          loss: lossAt(cell, question),
        },
      ];
    }),
  );
  if (rows.length === 0) return undefined;
  const [firstWords, secondWords] = wordsOf([first, second]) as [string, string];
  const axis = (title: string) => ({ title, labelAngle: 0, labelOverlap: "greedy" });
  const x = { field: "two", type: "ordinal", sort: [...second.values], axis: axis(secondWords) };
  const y = { field: "one", type: "ordinal", sort: [...first.values], axis: axis(firstWords) };
  const words = formatOf(question.metric).expression;
  const color = {
    field: "value",
    type: "quantitative",
    scale: { scheme: "viridis" },
    legend: { title: null, format: "~s", labelExpr: words, gradientLength: 200, tickCount: 2 },
  };
  return {
    name: "sweep-heat-map",
    title: `${titleOf(question)} by ${firstWords} and ${secondWords}`,
    description: `Means over seeds${result.over.length > 2 ? " and over all other settings. These two settings have the largest effect" : ""}.`,
    columns: { one: first.path, two: second.path, value: formatOf(question.metric).name },
    rows,
    spec: {
      height: first.values.length * CELL_HEIGHT,
      layer: [
        {
          mark: { type: "rect" },
          encoding: {
            x,
            y,
            color,
            tooltip: tooltipFor({ one: firstWords, two: secondWords, text: titleOf(question) }),
          },
        },
        {
          transform: [
            { calculate: `datum.caveat || (datum.loss ? [${words}, datum.loss] : (${words}))`, as: "words" },
          ],
          mark: { type: "text", fontSize: 11, dy: { expr: "isArray(datum.words) ? -6 : 0" } },
          encoding: {
            x,
            y,
            text: { field: "words" },
            // Viridis is dark at its lower end and light at the upper.
            color: {
              condition: { test: `datum.value > ${middleOf(rows)}`, value: "#111111" },
              value: "#ffffff",
            },
          },
        },
      ],
    },
  };
}

function middleOf(rows: readonly Row[]): number {
  const values = rows.map(({ value }) => value as number);
  return (Math.min(...values) + Math.max(...values)) / 2;
}

/** Ranks the fields by their effect. Returns undefined for a single field. */
export function sweepEffects(effects: readonly Effect[], question: SweepQuestion): Chart | undefined {
  if (effects.length < 2) return undefined;
  const words = wordsOf(effects);
  const rows = effects.map(
    ({ path, range, bySeed }, i): Row => ({
      path,
      setting: words[i]!,
      range: compact(range),
      low: bySeed === null ? null : compact(bySeed.low!),
      high: bySeed === null ? null : compact(bySeed.high!),
    }),
  );
  const y = rowEncoding(rows, "setting", 300);
  const x = {
    field: "range",
    type: "quantitative",
    axis: { title: "change relative to the mean", format: ".2~%", tickCount: 6 },
  };
  return {
    name: "sweep-effects",
    title: `Effect of each setting on ${titleOf(question)}`,
    description:
      "Range of the mean across the values of each setting, averaged over all other settings. Thin lines are 95% confidence intervals over seeds. An effect whose interval includes zero is not statistically significant.",
    columns: { path: "setting", range: "range", low: "low", high: "high" },
    rows,
    spec: {
      height: rows.length * BAR_HEIGHT,
      layer: [
        {
          mark: { type: "bar", cornerRadiusEnd: 2 },
          encoding: {
            x,
            y,
            tooltip: [
              { field: "path", type: "nominal", title: "field" },
              { field: "range", type: "quantitative", format: ".1%" },
            ],
          },
        },
        ...intervalLayers(rows, { strokeWidth: 1.2 }, { y }),
      ],
    },
  };
}
