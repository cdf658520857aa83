/** Stacked bars of CPU time by kind of work. */

import type { ScenarioResult, VariantResult } from "../../experiments/result/result.ts";
import {
  CPU_TIME_CAVEAT,
  commonOperation,
  cpuTimesOf,
  shareOf,
  usageOf,
  usedKinds,
  type VariantCpuTime,
} from "../documents/run/cpu-time.ts";
import { textWidthPixels } from "../render/font.ts";
import { formatNanos, formatNumber, formatShare } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { compact, nanosExpression, rowEncoding, tooltipFor } from "./common/parts.ts";

const BAR_HEIGHT = 36;
const LABEL_PIXELS = 11;
const LABEL_MARGIN_PIXELS = 6;

/**
 * One fill for each kind, by its position in the result. Dark and light alternate among the kinds that a system
 * usually has, so that adjacent segments also differ in greyscale.
 */
const FILLS = [
  { fill: "#1b3a63", ink: "#ffffff" },
  { fill: "#cc79a7", ink: "#000000" },
  { fill: "#f7e9a0", ink: "#000000" },
  { fill: "#00785a", ink: "#ffffff" },
  { fill: "#5aabe0", ink: "#000000" },
  { fill: "#a33d00", ink: "#ffffff" },
  { fill: "#e69f00", ink: "#000000" },
  { fill: "#d9dce1", ink: "#000000" },
  { fill: "#6b7280", ink: "#ffffff" },
] as const;

/** Returns one bar for each group of hosts. */
export const cpuTime = (variant: VariantResult): Chart | undefined =>
  stackedBars("cpu-time", "CPU time by kind of work", cpuTimesOf([variant]), "hosts");

/** Returns one bar for each variant, of the hosts that reports are about. */
export function compareCpuTime({ variants }: ScenarioResult): Chart | undefined {
  const hosts = variants.find((each) => each.cpuTime !== undefined)?.cpuTime?.[0]?.hosts;
  const groups = cpuTimesOf(variants).filter((group) => group.hosts === hosts);
  return stackedBars("compare-cpu-time", `CPU time of ${hosts} by kind of work`, groups, "variant");
}

function stackedBars(
  name: string,
  title: string,
  groups: readonly VariantCpuTime[],
  by: "hosts" | "variant",
): Chart | undefined {
  if (groups.length === 0) return undefined;
  const operation = commonOperation(groups);
  const isPerRequest = operation !== undefined;
  const allKinds = groups[0]!.kinds.map(({ kind }) => kind);
  const rows = groups.flatMap((group) => segmentsOf(group, by, isPerRequest));
  const amountTitle = isPerRequest ? `CPU time per ${operation}` : "busy cores";
  const y = rowEncoding(rows, by, 300);
  const room = "scale('x', datum.end) - scale('x', datum.start)";
  return {
    name,
    title,
    description: `The segments are in the order of the legend. ${CPU_TIME_CAVEAT}`,
    columns: {
      [by]: by,
      kind: "kind of work",
      amount: isPerRequest ? `${amountTitle} (ns)` : amountTitle,
      share: "share",
    },
    rows,
    spec: {
      height: groups.length * BAR_HEIGHT,
      layer: [
        {
          mark: { type: "bar", height: BAR_HEIGHT - 10, stroke: "#ffffff", strokeWidth: 1 },
          encoding: {
            x: {
              field: "start",
              type: "quantitative",
              axis: {
                title: amountTitle,
                tickCount: 6,
                ...(isPerRequest && { labelExpr: nanosExpression("datum.value", 3) }),
              },
            },
            x2: { field: "end" },
            y,
            color: {
              field: "kind",
              type: "nominal",
              scale: { domain: allKinds, range: FILLS.map(({ fill }) => fill) },
              legend: {
                values: usedKinds(groups),
                columns: { expr: "width < 300 ? 1 : width < 480 ? 2 : 3" },
              },
            },
            tooltip: tooltipFor({ kind: "kind", amountText: amountTitle, share: "share" }),
          },
        },
        {
          // A segment shows its name if that fits, and otherwise its share if that fits.
          mark: {
            type: "text",
            baseline: "middle",
            x: { expr: "scale('x', (datum.start + datum.end) / 2)" },
            color: { expr: "datum.ink" },
            text: {
              expr: `${room} > datum.kindPixels ? datum.kind : ${room} > datum.sharePixels ? datum.share : ''`,
            },
          },
          encoding: { y },
        },
      ],
    },
  };
}

function segmentsOf(group: VariantCpuTime, by: "hosts" | "variant", isPerRequest: boolean): Row[] {
  const pixelsOf = (text: string): number =>
    Math.ceil(textWidthPixels(text, LABEL_PIXELS)) + LABEL_MARGIN_PIXELS;
  let end = 0;
  return usedKinds([group]).map((kind) => {
    const { busyCores, nanosPerRequest } = usageOf(group, kind);
    const amount = isPerRequest ? nanosPerRequest!.mean : busyCores.mean;
    const share = formatShare(shareOf(group, kind));
    const start = end;
    end += amount;
    return {
      [by]: group[by],
      kind,
      amount: compact(amount),
      amountText: isPerRequest ? formatNanos(amount) : formatNumber(amount),
      share,
      start: compact(start),
      end: compact(end),
      kindPixels: pixelsOf(kind),
      sharePixels: pixelsOf(share),
      ink: FILLS[group.kinds.findIndex((each) => each.kind === kind) % FILLS.length]!.ink,
    };
  });
}
