/** Writes the sentence below a figure that says how well its simulated and measured points agree. */

import Papa from "papaparse";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import {
  comparisonsOf,
  differenceOf,
  hasDifference,
  isClose,
} from "../../reports/documents/run/measurements.ts";
import { measuredName } from "../../scenarios/format/measured/names.ts";
import { withPlainMetric } from "../../scenarios/format/metrics.ts";
import { closeOf, formatError, type Judged, medianError, percent } from "../published/agreement.ts";

interface Point extends Judged {
  readonly label: string;
}

type CsvRow = Readonly<Record<"variant" | "metric" | "y" | "source", string>>;

/** Pairs the points of a figure's CSV. `run` is needed for a time line, whose measurements cover several bins. */
export function pointsIn(csv: string, run: () => ScenarioResult): Point[] {
  const { data } = Papa.parse<CsvRow>(csv, { header: true, skipEmptyLines: true });
  const measured = data.filter(({ source }) => source === "measured");
  const simulatedFor = ({ variant, metric }: CsvRow): CsvRow[] =>
    data.filter((row) => row.source === "simulated" && row.variant === variant && row.metric === metric);
  if (measured.some((row) => simulatedFor(row).length > 1)) {
    return run()
      .variants.flatMap(comparisonsOf)
      .filter(hasDifference)
      .filter((each) => measured.some(({ metric }) => metric === measuredName(each)))
      .map((each) => ({
        ...each,
        isClose: isClose(each),
        label: `from ${Math.round(each.period!.fromNanos / 1e9)} s`,
      }));
  }
  return measured.map((row) => {
    const difference = differenceOf(Number.parseFloat(simulatedFor(row)[0]!.y), Number(row.y));
    if (Number.isNaN(difference)) throw new Error(`${row.variant} has no simulated ${row.metric}`);
    const metric = withPlainMetric(row.metric).split(".").at(-1)!;
    // The CSV protects a label that starts like a formula with an apostrophe.
    const variant = row.variant.replace(/^'|^published-/, "").replace("offered load=", "");
    const label = `${row.metric.replace(/^request\./, "").replace(".", " ")} of "${variant}"`;
    return { difference, isClose: isClose({ metric, difference }), label };
  });
}

/** Too low by half is as far off as too high by 100%. */
const factorOf = ({ difference }: Judged): number => Math.abs(Math.log1p(difference));

export function agreementOf(points: readonly Point[]): string {
  const worst = points.reduce((most, each) => (factorOf(each) > factorOf(most) ? each : most));
  return `**Agreement:** ${closeOf(points)} values are within tolerance, the median error is ${percent(medianError(points))}, and the worst is ${formatError(worst.difference)} (${worst.label}).`;
}

/** Replaces the sentence that follows a figure's commands. */
export function withAgreement(page: string, figure: string, points: readonly Point[]): string {
  const after = page.indexOf("```\n", page.indexOf(`--out ${figure}.pdf`)) + "```\n".length;
  const [old] = /^\n\*\*Agreement:\*\*.*/.exec(page.slice(after)) ?? [];
  if ((old === undefined) !== (points.length === 0))
    throw new Error(`${figure} has ${points.length} measured points, which does not fit the label below it`);
  return old === undefined
    ? page
    : `${page.slice(0, after)}\n${agreementOf(points)}${page.slice(after + old.length)}`;
}
