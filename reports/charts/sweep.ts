/** The charts of a sweep: lines over one field, a heat map over two, and the effect of each field. */

import { type Effect, effectsOf } from "../../experiments/sweep/effects.ts";
import { measuredAt, type SweepQuestion } from "../../experiments/sweep/question.ts";
import type { SweepResult } from "../../experiments/sweep/result.ts";
import type { SweepPoint } from "../../experiments/sweep/sweep-types.ts";
import { hasVariantFactor, VARIANT_FACTOR } from "../../experiments/sweep/variant-factor.ts";
import { definitionOf, isLatencyMetric } from "../../scenarios/format/metrics.ts";
import { failuresLabel, isMisleading } from "../documents/failure-rates.ts";
import { formatOf, meanLabel, metricName as titleOf } from "../documents/metrics.ts";
import { caveatAt, failuresAt, shownAt } from "../documents/studies/load-sweep.ts";
import { onOneLine } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { intervalMark, legibleNotes, markedSeries } from "./common/marked-series.ts";
import { compact, latencyEncoding, needsLogAxis } from "./common/parts.ts";
import { readQuantity } from "./common/setting.ts";
import { distinctSettingWords } from "./common/setting-words.ts";
import { COLOURS_COUNT } from "./common/theme.ts";

const LINE_HEIGHT = 280;
const CELL_HEIGHT = 34;
const BAR_HEIGHT = 26;

/** More lines could not be distinguished. A sweep of variants may use every colour, because this is its main chart. */
const LINES_MAX = 8;

/**
 * Plots the metric over the field with the most values (the last one, in a tie), with one line for each
 * combination of the variant and the other fields. Returns undefined if that would be too many lines.
 */
export function sweepLines(result: SweepResult, question: SweepQuestion): Chart | undefined {
  const { over, points } = result;
  const byVariant = hasVariantFactor(result);
  const words = wordsOf(over);
  const most = Math.max(...over.slice(byVariant ? 1 : 0).map(({ values }) => values.length));
  const place = over.findLastIndex(({ values }) => values.length === most);
  const along = over[place]!;
  const positions = positionsOf(along.values);
  const rows = points.flatMap(({ values, runs }): Row[] => {
    const found = measuredAt({ values, runs }, question);
    if (found === undefined) return [];
    const line = over
      .flatMap(({ path }, i) =>
        i === place ? [] : path === VARIANT_FACTOR ? values[i]! : `${words[i]} ${values[i]}`,
      )
      .join(", ");
    return [
      {
        line: line === "" ? titleOf(question) : line,
        setting: values[place]!,
        position: positions?.[along.values.indexOf(values[place]!)] ?? null,
        caveat: caveatAt({ values, runs }, question) ?? null,
        note: caveatAt({ values, runs }, question) ?? lossAt({ values, runs }, question),
        value: compact(found.mean),
        low: found.low === null ? null : compact(Math.max(0, found.low)),
        high: found.high === null ? null : compact(found.high),
        text: onOneLine(shownAt({ values, runs }, question)!),
      },
    ];
  });
  const lines = [...new Set(rows.map((row) => row.line as string))];
  if (rows.length === 0 || lines.length > (byVariant ? COLOURS_COUNT : LINES_MAX)) return undefined;
  const xAxis = { title: words[place], labelAngle: 0, labelOverlap: "greedy", grid: false };
  const x =
    positions === undefined
      ? { field: "setting", type: "ordinal", sort: [...along.values], axis: xAxis }
      : {
          field: "position",
          type: "quantitative",
          scale: needsLogAxis(positions)
            ? { type: "log", nice: false, padding: 20 }
            : { zero: true, nice: false, domainMax: 1.05 * Math.max(...positions) },
          axis: {
            ...xAxis,
            values: positions,
            labelExpr: `${JSON.stringify(along.values)}[indexof(${JSON.stringify(positions)}, datum.value)]`,
          },
        };
  const means = rows.map(({ value }) => Number(value));
  const yTitle = meanLabel(question, result.seeds.length);
  // One slow variant would flatten the lines of all others.
  const isLog = byVariant && isLatencyMetric(question.metric) && needsLogAxis(means);
  const notes = legibleNotes(rows, "setting", ({ value }) =>
    isLog ? Math.log(Number(value)) : Number(value),
  );
  const y = isLog
    ? { field: "value", ...latencyEncoding(means, yTitle, 1.5) }
    : {
        field: "value",
        type: "quantitative",
        scale:
          definitionOf(question.metric).unit === "fraction"
            ? { domain: [0, 1], clamp: true }
            : byVariant && Math.max(...means) > 0
              ? // The very wide interval of one variant must not stretch the axis for all.
                { domain: [0, 1.25 * Math.max(...means)], clamp: true, nice: false }
              : { zero: true, nice: true },
        axis: {
          title: yTitle,
          labelExpr: formatOf(question.metric).expression,
          tickCount: 6,
        },
      };
  const isComplete = [{ filter: "datum.caveat === null" }];
  const series = markedSeries("line", lines);
  const [color, shape] = [series.color, series.shape].map((each) =>
    lines.length === 1 && !byVariant ? { ...each, legend: null } : each,
  );
  // Below a point are the other lines, so a note stands next to it, on the side that has room.
  const isLeft = "scale('x', datum.position === null ? datum.setting : datum.position) < width / 2";
  const notePlace =
    lines.length === 1
      ? { dy: 14 }
      : { align: { expr: `${isLeft} ? 'left' : 'right'` }, dx: { expr: `${isLeft} ? 10 : -10` }, dy: -6 };
  const tooltip = [
    { field: "line", type: "nominal" },
    { field: "setting", type: "nominal", title: words[place] },
    { field: "text", type: "nominal", title: titleOf(question) },
  ];
  return {
    name: "sweep-lines",
    title: `${titleOf(question)} by ${words[place]}`,
    description: `Means over ${result.seeds.length} seed${result.seeds.length === 1 ? "" : "s"}${result.seeds.length > 1 ? ", with 95% confidence intervals" : ""}.${notes.length > 0 ? " A hollow marker means that requests failed or service did not recover." : ""}`,
    columns: [
      { field: "line", title: "line" },
      { field: "setting", title: along.path },
      { field: "value", title: formatOf(question.metric).name },
      { field: "low", title: "low" },
      { field: "high", title: "high" },
    ],
    rows,
    spec: {
      height: LINE_HEIGHT,
      layer: [
        { transform: isComplete, mark: { type: "line" }, encoding: { x, y, color } },
        ...(rows.some(({ low, caveat }) => low !== null && caveat === null)
          ? [
              {
                transform: [{ filter: "datum.low !== null" }, ...isComplete],
                mark: intervalMark(lines.length),
                encoding: { x, y: { ...y, field: "low" }, y2: { field: "high" }, color },
              },
            ]
          : []),
        {
          transform: [{ filter: "datum.note === null" }],
          mark: { type: "point", size: 55, opacity: 1 },
          encoding: { x, y, color, shape, tooltip },
        },
        ...(rows.some(({ note }) => note !== null)
          ? [
              {
                transform: [{ filter: "datum.note !== null" }],
                mark: { type: "point", size: 70, filled: false, strokeWidth: 1.6, opacity: 1 },
                encoding: { x, y, color, shape, tooltip },
              },
              {
                data: { values: notes },
                mark: { type: "text", fontSize: 10, ...notePlace },
                encoding: { x, y, text: { field: "note" } },
              },
            ]
          : []),
      ],
    },
  };
}

/** Returns the label of a point that lost too many requests to stand unmarked, or else null. */
function lossAt(point: SweepPoint, question: SweepQuestion): string | null {
  const failures = failuresAt(point, question);
  return isMisleading(failures) ? failuresLabel(failures) : null;
}

/** Returns the values as numbers if all are distinct quantities of one kind. Switches and mixes have no scale. */
function positionsOf(values: readonly string[]): number[] | undefined {
  const read = values.map(readQuantity);
  const numbers = read.flatMap((each) => (each && each.dimension === read[0]?.dimension ? [each.value] : []));
  return new Set(numbers).size === values.length && values.length > 1 ? numbers : undefined;
}

const wordsOf = (fields: readonly { readonly path: string }[]): string[] =>
  distinctSettingWords(fields.map(({ path }) => path));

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
    columns: [
      { field: "one", title: first.path },
      { field: "two", title: second.path },
      { field: "value", title: formatOf(question.metric).name },
    ],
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
            tooltip: [
              { field: "one", type: "nominal", title: firstWords },
              { field: "two", type: "nominal", title: secondWords },
              { field: "text", type: "nominal", title: titleOf(question) },
            ],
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
  const y = {
    field: "setting",
    type: "nominal",
    sort: words,
    axis: { title: null, grid: false, ticks: false, domain: false, labelLimit: 300 },
  };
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
    columns: [
      { field: "path", title: "setting" },
      { field: "range", title: "range" },
      { field: "low", title: "low" },
      { field: "high", title: "high" },
    ],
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
        ...(rows.some(({ low }) => low !== null)
          ? [
              {
                transform: [{ filter: "datum.low !== null" }],
                mark: { type: "rule", strokeWidth: 1.2 },
                encoding: { x: { field: "low", type: "quantitative" }, x2: { field: "high" }, y },
              },
            ]
          : []),
      ],
    },
  };
}
