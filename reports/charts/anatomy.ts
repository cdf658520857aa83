/** Waterfall chart of the mean time that an operation spends in each phase. */

import type { AnatomyResult } from "../../experiments/result/result.ts";
import { textWidthPixels } from "../render/font.ts";
import { formatCount, formatNanos, formatShare } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { compact, LABEL_DETAIL, nanosExpression, rowEncoding, tooltipFor } from "./common/parts.ts";

const BAR_HEIGHT = 24;
const LABEL_PIXELS = 11;

export function anatomy(result: AnatomyResult): Chart | undefined {
  const wholeNanos = result.phases.reduce((sum, phase) => sum + phase.meanNanos, 0);
  if (result.sampled === 0 || wholeNanos === 0) return undefined;
  let startNanos = 0;
  const rows: Row[] = result.phases.map((phase) => {
    const row = {
      phase: phase.phase,
      startNanos: compact(startNanos),
      endNanos: compact(startNanos + phase.meanNanos),
      meanNanos: compact(phase.meanNanos),
      p99Nanos: compact(phase.p99Nanos),
      label: `${formatNanos(phase.meanNanos)} · ${formatShare(phase.meanNanos / wholeNanos)}`,
      p99Text: formatNanos(phase.p99Nanos),
    };
    startNanos += phase.meanNanos;
    return row;
  });
  const y = rowEncoding(rows, "phase", 280);
  // Each label goes on the side of its bar that has more room. A narrow chart shows only the time.
  const widest = Math.max(...rows.map(({ label }) => textWidthPixels(String(label), LABEL_PIXELS)));
  const isBehind = "width - scale('x', datum.endNanos) > scale('x', datum.startNanos)";
  const label = {
    mark: {
      type: "text",
      baseline: "middle",
      align: { expr: `${isBehind} ? 'left' : 'right'` },
      x: { expr: `${isBehind} ? scale('x', datum.endNanos) + 5 : scale('x', datum.startNanos) - 5` },
      text: {
        expr: `width > ${2 * Math.ceil(widest)} ? datum.label : split(datum.label, '${LABEL_DETAIL}')[0]`,
      },
    },
    encoding: { y },
  };
  return {
    name: `anatomy-${result.operation}`,
    title: `Latency breakdown of ${article(result.operation)} ${result.operation}`,
    description: `Mean time of each phase, in order, over ${formatCount(result.sampled)} sampled operations. The sample leaves out those that a view change or a retransmission delayed.`,
    columns: { phase: "phase", meanNanos: "mean (ns)", p99Nanos: "p99 (ns)" },
    rows,
    spec: {
      height: rows.length * BAR_HEIGHT,
      layer: [
        {
          mark: { type: "bar", cornerRadius: 2, height: BAR_HEIGHT - 9 },
          encoding: {
            x: {
              field: "startNanos",
              type: "quantitative",
              scale: { domain: [0, compact(wholeNanos)], nice: false },
              axis: {
                title: "time since the call",
                labelExpr: nanosExpression("datum.value", 3),
                tickCount: 6,
              },
            },
            x2: { field: "endNanos" },
            y,
            tooltip: tooltipFor({ phase: "phase", label: "mean", p99Text: "p99" }),
          },
        },
        label,
      ],
    },
  };
}

const article = (noun: string): string => (/^[aeiou]/i.test(noun) ? "an" : "a");
