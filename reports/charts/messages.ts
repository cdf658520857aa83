/** Bar chart of message rates by kind. */

import type { VariantResult } from "../../experiments/result/result.ts";
import { exactly } from "../figures/saved/configuration.ts";
import { formatBytes, formatPerSecond } from "../render/format.ts";
import type { Chart } from "./common/chart.ts";
import { compact } from "./common/parts.ts";
import { barChart, type ChartPoint } from "./figure-chart.ts";

const KINDS_SHOWN_MAX = 30;

export function messagesByKind(variant: VariantResult): Chart | undefined {
  const busiestFirst = [...variant.messages]
    .filter((message) => message.count > 0)
    .sort((a, b) => b.countPerSecond - a.countPerSecond);
  if (busiestFirst.length === 0) return undefined;
  const points = busiestFirst.slice(0, KINDS_SHOWN_MAX).map(
    ({ kind, countPerSecond, bytesPerSecond }): ChartPoint => ({
      group: kind,
      y: exactly(compact(countPerSecond))!,
      label: `${formatPerSecond(countPerSecond)} · ${formatBytes(bytesPerSecond)}/s`,
      row: { kind, countPerSecond: compact(countPerSecond), bytesPerSecond: compact(bytesPerSecond) },
    }),
  );
  const omittedCount = busiestFirst.length - points.length;
  return barChart({
    name: "messages",
    title: "Messages by kind",
    description: `Message rate and bandwidth of each kind, over the whole system.${omittedCount === 0 ? "" : ` ${omittedCount} rarer kinds are not drawn.`}`,
    columns: { kind: "kind", countPerSecond: "messages per second", bytesPerSecond: "bytes per second" },
    tooltip: { kind: "kind", label: "volume" },
    points,
    y: { title: "messages", dimension: "rate", scale: "linear" },
  });
}
