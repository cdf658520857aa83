/**
 * Chart of the phases of each reconfiguration. The axis is logarithmic, because they can differ a
 * thousandfold.
 */

import type { ScenarioResult, VariantResult } from "../../experiments/result/result.ts";
import { CHANGE_PHASES, changeGroups, durationEstimate, phasesOf } from "../documents/faults/faults.ts";
import { textWidthPixels } from "../render/font.ts";
import { formatNanos } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import {
  compact,
  INTERVALS,
  intervalLayers,
  intervalsText,
  logTicks,
  nanosExpression,
  positiveExtent,
  rowEncoding,
  tooltipFor,
} from "./common/parts.ts";

const ROW_HEIGHT = 17;
const LABEL_PIXELS = 11;
const CHANGES_SHOWN_MAX = 12;

/** Draws the view changes of one variant. */
export function viewChanges(variant: VariantResult): Chart | undefined {
  return chartOf(changesOf(variant, ""), "view-changes");
}

/** Draws the view changes of all variants. */
export function compareViewChanges(result: ScenarioResult): Chart | undefined {
  const changes = result.variants.flatMap((variant) => changesOf(variant, `${variant.variant}: `));
  return chartOf(changes, "compare-view-changes");
}

interface Change {
  readonly name: string;
  readonly phases: readonly { readonly phase: string; readonly nanos: readonly number[] }[];
}

function changesOf(variant: VariantResult, prefix: string): Change[] {
  return changeGroups(variant.faults?.viewChanges ?? []).map(({ name, cause, phases, changes }) => ({
    name: `${prefix}${name}, ${cause}`,
    phases: phases.map((phase) => ({
      phase,
      nanos: changes.flatMap((change) => phasesOf(change)[phase] ?? []),
    })),
  }));
}

function chartOf(changes: readonly Change[], name: string): Chart | undefined {
  const shown = changes.slice(0, CHANGES_SHOWN_MAX);
  const rows: Row[] = shown.flatMap(({ name: change, phases }) =>
    phases.map(({ phase, nanos }): Row => {
      if (nanos.length === 0) {
        return {
          change,
          phase,
          meanNanos: null,
          lowNanos: null,
          highNanos: null,
          label: `${phase} never finished`,
        };
      }
      const { mean, low, high } = durationEstimate(nanos);
      return {
        change,
        phase,
        meanNanos: compact(mean),
        lowNanos: low === null ? null : compact(Math.max(low, 1)),
        highNanos: high === null ? null : compact(high),
        label: formatNanos(mean),
      };
    }),
  );
  const values = rows.flatMap((row) => [row.meanNanos, row.highNanos] as (number | null)[]);
  if (values.every((each) => each === null)) return undefined;
  const [smallest, greatest] = positiveExtent(values);
  // Lines start at the power of ten below the smallest value.
  const least = 10 ** Math.floor(Math.log10(smallest * 0.999));
  // Leave room for a label after the longest line.
  const room =
    18 + Math.ceil(Math.max(...rows.map(({ label }) => textWidthPixels(String(label), LABEL_PIXELS))));
  const most = { expr: `${least} * pow(${greatest / least}, width / max(width / 3, width - ${room}))` };
  const y = { ...rowEncoding(rows, "change", 340), scale: { paddingInner: 0.3, paddingOuter: 0.15 } };
  const yOffset = { field: "phase", type: "nominal", sort: [...CHANGE_PHASES] };
  const color = { field: "phase", type: "nominal", sort: [...CHANGE_PHASES] };
  const x = {
    field: "meanNanos",
    type: "quantitative",
    scale: { type: "log", domain: [least, most], nice: false, clamp: true },
    axis: {
      title: "time",
      values: logTicks(least, greatest),
      labelExpr: nanosExpression("datum.value", 3),
    },
  };
  const reach = { field: "reach", type: "quantitative", scale: x.scale };
  const detection = rows.some(({ phase }) => phase === "detection")
    ? "Detection lasts from the fault until the first node learns that the view is frozen. "
    : "";
  const omitted = changes.length - shown.length;
  return {
    name,
    title: "Phases of a reconfiguration",
    description: `${detection}Seal lasts from the freeze until the controller knows where the logs end. Next view lasts until the first append completes in the new view. The axis is logarithmic${intervalsText(rows, "lowNanos", INTERVALS)}.${omitted === 0 ? "" : ` ${omitted} more are not drawn.`}`,
    columns: { change: "view", phase: "phase", meanNanos: "mean (ns)", lowNanos: "low", highNanos: "high" },
    rows,
    spec: {
      height: shown.length * (CHANGE_PHASES.length * ROW_HEIGHT + 12),
      transform: [
        { calculate: String(least), as: "least" },
        { calculate: `datum.highNanos || datum.meanNanos || ${least}`, as: "reach" },
      ],
      layer: [
        {
          transform: [{ filter: "datum.meanNanos !== null" }],
          mark: { type: "rule", strokeWidth: 5, opacity: 0.55 },
          encoding: {
            x: { field: "least", type: "quantitative" },
            x2: { field: "meanNanos" },
            y,
            yOffset,
            color,
          },
        },
        {
          transform: [{ filter: "datum.meanNanos !== null" }],
          mark: { type: "point", size: 60, opacity: 1 },
          encoding: {
            x,
            y,
            yOffset,
            color,
            tooltip: tooltipFor({ change: "view", phase: "phase", label: "mean" }),
          },
        },
        ...intervalLayers(rows, { strokeWidth: 1 }, { y, yOffset }, ["lowNanos", "highNanos"]),
        {
          mark: { type: "text", align: "left", baseline: "middle", dx: 9 },
          encoding: { x: reach, y, yOffset, text: { field: "label", type: "nominal" } },
        },
      ],
    },
  };
}
