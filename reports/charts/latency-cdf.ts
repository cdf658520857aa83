/** Latency distributions (CDFs), drawn on a percentile axis that stretches the tail. */

import type {
  MeasurementResult,
  OperationResult,
  ScenarioResult,
  VariantResult,
} from "../../experiments/result/result.ts";
import { SLOWER_SAMPLES_MIN } from "../../experiments/run/latency.ts";
import { PER_MILLE } from "../../scenarios/format/metrics.ts";
import { distinctOperations } from "../documents/run/variant.ts";
import { formatNanos } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { colourOf, dashesOf, operationsOf, variantsOf } from "./common/colours.ts";
import {
  compact,
  hoverLayer,
  latencyEncoding,
  nanosExpression,
  positiveExtent,
  thinned,
  tooltipFor,
} from "./common/parts.ts";

const POINTS_PER_LINE_MAX = 240;
/** An operation with fewer distinct latencies is not drawn. */
const POINTS_PER_LINE_MIN = 5;
/** With more variants, the lines could not be distinguished. */
const COMPARED_VARIANTS_MAX = 8;

/** Draws one line per operation of a variant. */
export function latencyCdf(result: ScenarioResult, variant: VariantResult): Chart | undefined {
  const operations = distinctOperations(variant).filter(
    (operation) => supportedPoints(operation).length >= POINTS_PER_LINE_MIN,
  );
  if (operations.length === 0) return undefined;
  return cdfChart(
    "latency-cdf",
    "Latency distribution by operation",
    { title: "operation", domain: operationsOf(result) },
    operations.map((operation) => [operation.operation, operation]),
    (variant.measurements ?? []).map((each) => [each.operation, each]),
  );
}

/** Returns one chart per operation with one line per variant, or none if there are too many variants. */
export function latencyCdfByVariant(result: ScenarioResult): readonly Chart[] {
  if (result.variants.length < 2 || result.variants.length > COMPARED_VARIANTS_MAX) return [];
  const names = new Set(
    result.variants.flatMap((variant) => distinctOperations(variant).map((each) => each.operation)),
  );
  const files = new Set<string>();
  return [...names].flatMap((name) => {
    const lines = result.variants.flatMap((variant) => {
      const operation = variant.operations.find((each) => each.operation === name);
      return operation === undefined || supportedPoints(operation).length < POINTS_PER_LINE_MIN
        ? []
        : [[variant.variant, operation] as const];
    });
    const measured = result.variants.flatMap(({ variant, measurements = [] }) =>
      measurements.filter((each) => each.operation === name).map((each) => [variant, each] as const),
    );
    const title = `Latency distribution of ${name} by variant`;
    return lines.length < 2
      ? []
      : [
          cdfChart(
            fileFor(name, files),
            title,
            { title: "variant", domain: variantsOf(result) },
            lines,
            measured,
          ),
        ];
  });
}

/** File names are limited to 255 bytes, and one character can take four. */
const NAME_LENGTH_MAX = 50;

/**
 * Returns a safe, unique file name for an operation such as `GET /users`. Uniqueness ignores case, because
 * some file systems do.
 */
function fileFor(operation: string, taken: Set<string>): string {
  const plain = operation.replaceAll(/[^\p{L}\p{M}\p{N}_.-]+/gu, "-").slice(0, NAME_LENGTH_MAX);
  let name = plain;
  for (let count = 2; taken.has(name.toLowerCase()); count++) name = `${plain}-${count}`;
  taken.add(name.toLowerCase());
  return `compare-cdf-${name}`;
}

function cdfChart(
  name: string,
  title: string,
  { title: seriesTitle, domain }: { readonly title: string; readonly domain: readonly string[] },
  lines: readonly (readonly [string, OperationResult])[],
  measurements: readonly (readonly [string, MeasurementResult])[],
): Chart {
  const rows = lines.flatMap(([series, operation]) => cdfRows(series, operation));
  const measured = measurements.flatMap(([series, each]) => measuredPoint(series, each));
  const [slowest] = positiveExtent([...rows, ...measured].map((row) => row.slower as number));
  const x = { field: "latencyNanos", ...latencyEncoding(latencies([...rows, ...measured]), "latency") };
  const y = {
    field: "slower",
    type: "quantitative",
    // The axis is logarithmic in the fraction of slower operations, so p90, p99 and p99.9 are equally spaced.
    scale: { type: "log", domain: [1, Math.min(slowest / 1.3, 0.001)], nice: false },
    axis: {
      title: "percentile",
      values: [0.5, 0.1, 0.01, 0.001, 0.0001, 0.00001, 0.000001].filter((tick) => tick >= slowest * 0.99),
      labelExpr: "'p' + format(100 - datum.value * 100, '.5~f')",
    },
  };
  const shown = { names: lines.map(([series]) => series), symbol: "stroke" } as const;
  const color = colourOf("series", domain, shown);
  const strokeDash = dashesOf("series", domain, shown);
  const tooltip = tooltipFor({ series: seriesTitle, latencyText: "latency", percentileText: "percentile" });
  return {
    name,
    title,
    description: `Latency at each percentile. The vertical axis is logarithmic in the fraction of slower operations, which stretches the tail. A line ends where fewer than ${SLOWER_SAMPLES_MIN} operations are slower.${measured.length === 0 ? "" : " Diamonds are measurements of the real system."}`,
    columns: { series: seriesTitle, latencyNanos: "latency (ns)", share: "cumulative fraction" },
    rows,
    spec: {
      height: 280,
      transform: [
        { calculate: nanosExpression("datum.latencyNanos", 4), as: "latencyText" },
        { calculate: "'p' + format(datum.share * 100, '.4~f')", as: "percentileText" },
      ],
      layer: [
        {
          mark: { type: "line", interpolate: "monotone", clip: true },
          encoding: { x, y, color, strokeDash },
        },
        ...(measured.length === 0
          ? []
          : [
              {
                data: { values: measured },
                mark: { type: "point", shape: "diamond", size: 110, opacity: 1, clip: true },
                encoding: { x, y, color, tooltip },
              },
            ]),
        hoverLayer({ x, y, color, tooltip }),
      ],
    },
  };
}

/**
 * The fraction of operations that are slower than each percentile. The mean cannot be placed on this axis.
 */
const slowerThan = (metric: MeasurementResult["metric"]): number | undefined =>
  metric === "mean" ? undefined : (1000 - PER_MILLE[metric]) / 1000;

function measuredPoint(series: string, { metric, measuredNanos }: MeasurementResult): Row[] {
  const slower = slowerThan(metric);
  if (slower === undefined) return [];
  const percentileText = `p${compact(100 * (1 - slower))}, measured`;
  return [
    { series, slower, latencyNanos: measuredNanos, latencyText: formatNanos(measuredNanos), percentileText },
  ];
}

function* latencies(rows: readonly Row[]): Iterable<number> {
  for (const row of rows) yield row.latencyNanos as number;
}

/** Returns the points of the CDF that have enough slower samples to be percentiles. */
const supportedPoints = ({ cdf, count }: OperationResult): OperationResult["cdf"] =>
  cdf.filter(({ share }) => share > 0 && Math.round((1 - share) * count) >= SLOWER_SAMPLES_MIN);

function cdfRows(series: string, operation: OperationResult): readonly Row[] {
  return thinnedByTail(supportedPoints(operation)).map((point) => ({
    series,
    latencyNanos: point.latencyNanos,
    share: Number(point.share.toPrecision(9)),
    slower: compact(1 - point.share),
  }));
}

/** Downsamples evenly along the logarithmic axis, so that the tail keeps as many points as the body. */
function thinnedByTail(points: OperationResult["cdf"]): OperationResult["cdf"] {
  if (points.length <= POINTS_PER_LINE_MAX) return points;
  const depth = (share: number): number => -Math.log(1 - share);
  const step = depth(points.at(-1)!.share) / POINTS_PER_LINE_MAX;
  let next = 0;
  const kept = points.filter((point) => {
    if (depth(point.share) < next) return false;
    next = depth(point.share) + step;
    return true;
  });
  return thinned(kept, POINTS_PER_LINE_MAX);
}
