/** Tornado chart of how lowering and raising each constant changes a metric. */

import type { SweepResult } from "../../experiments/sweep/result.ts";
import { type Sensitivity, shareOf, significantConstants } from "../documents/studies/sensitivity.ts";
import { formatDifference, formatShare } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { compact, rowEncoding, tooltipFor } from "./common/parts.ts";
import { distinctSettingWords } from "./common/setting-words.ts";
import { PERIOD_COLOUR, PERIOD_OPACITY } from "./common/theme.ts";

const ROW_HEIGHT = 26;
/** The table lists any further constants. */
const ROWS_MAX = 20;

/** Returns undefined if no constant has a significant effect. */
export function sensitivityChart(result: SweepResult, sensitivity: Sensitivity): Chart | undefined {
  const { name, noise: chance, effects: moved } = sensitivity;
  const paths = significantConstants(result, [sensitivity]).slice(0, ROWS_MAX);
  if (paths.length === 0) return undefined;
  const share = shareOf(result);
  const [less, more] = [`${share} lower`, `${share} higher`];
  const words = distinctSettingWords(paths);
  const rows = paths.flatMap((path, i): Row[] => {
    const found = moved.get(path)!;
    const row = (how: string, change: number) => ({
      constant: path,
      words: words[i]!,
      how,
      change: compact(change),
      text: formatDifference(change),
    });
    return [row(less, found.less), row(more, found.more)];
  });
  const y = rowEncoding(rows, "words", 300);
  const x = {
    // Not stacked, because both changes can have the same sign.
    field: "change",
    type: "quantitative",
    stack: null,
    axis: { title: `change in ${name}`, format: "+.2~%", tickCount: 6 },
  };
  const how = { field: "how", type: "nominal", scale: { domain: [less, more] }, legend: { title: null } };
  return {
    name: `sensitivity-${name.replaceAll(/\W+/g, "-")}`,
    title: `Sensitivity of ${name}`,
    description: `Change in ${name} when one constant at a time is lowered or raised by ${share}.${chance === null ? "" : ` Changes within the grey band (${formatShare(chance)}) are not statistically significant.`}`,
    columns: { constant: "constant", how: "direction", text: `change in ${name}` },
    rows,
    spec: {
      height: paths.length * ROW_HEIGHT,
      layer: [
        {
          mark: { type: "bar", height: { band: 0.7 } },
          encoding: {
            x,
            y,
            color: how,
            // One direction is pale, so that the two also differ in greyscale.
            opacity: { ...how, type: "ordinal", scale: { ...how.scale, range: [1, 0.5] } },
            tooltip: tooltipFor({ constant: "constant", how: "direction", text: "change" }),
          },
        },
        ...(chance === null
          ? []
          : [
              {
                data: { values: [{ from: -chance, to: chance }] },
                mark: { type: "rect", color: PERIOD_COLOUR, opacity: 2 * PERIOD_OPACITY },
                encoding: { x: { field: "from", type: "quantitative" }, x2: { field: "to" } },
              },
            ]),
        {
          data: { values: [{ at: 0 }] },
          mark: "rule",
          encoding: { x: { field: "at", type: "quantitative" } },
        },
      ],
    },
  };
}
