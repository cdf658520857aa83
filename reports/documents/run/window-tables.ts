/** The table of windows: plain measurements without, during and after each fault. */

import { serviceIn } from "../../../experiments/faults/service.ts";
import type { VariantResult } from "../../../experiments/result/result.ts";
import type {
  WindowChange,
  WindowFigures,
  WindowLabel,
  WindowMeasurements,
} from "../../../experiments/result/windows.ts";
import { assess, healthOf } from "../../../experiments/run/health.ts";
import { inOrder, mainOperation } from "../../../experiments/run/operation-order.ts";
import { largestChange } from "../../../experiments/windows/changes.ts";
import { figuresIn, type Window, windowsIn } from "../../../experiments/windows/combine.ts";
import { keyOf } from "../../../experiments/windows/segments.ts";
import { mean } from "../../../sim/metrics/sum.ts";
import { formatCount, formatDuration, formatNanos, formatPerSecond } from "../../render/format.ts";
import {
  type ColumnOf,
  numberColumn,
  type Table,
  tableOf,
  textColumn,
} from "../../render/table-description.ts";
import { distinctOperations } from "./variant.ts";

const NONE = "–";
const COMBINED_NOTE =
  "Failures are totals over the replications, max and busiest are the highest, and other figures are means.";

interface Row extends Pick<WindowMeasurements, "busiest"> {
  readonly name: string;
  readonly figures: WindowFigures;
}

/** Returns a table for each operation, with the affected ones first. */
export function windowTables(variant: VariantResult): Table[] {
  const windows = windowsIn(variant);
  const all = inOrder(windows.flatMap(({ operations }) => operations.map(({ operation }) => operation)));
  return tablesOf(variant, windows, [...affectedOperations(variant, windows), ...all], "");
}

/** Returns the tables of the affected operations, or else of the main one. `where` follows each one's name. */
export function briefWindowTables(variant: VariantResult, where = ""): Table[] {
  const windows = windowsIn(variant);
  return tablesOf(variant, windows, affectedOperations(variant, windows), where);
}

/** The operations that the summary is about come first. */
function affectedOperations(variant: VariantResult, windows: readonly Window[]): string[] {
  const main = mainOperation(variant) ?? "";
  const named = assess([healthOf(variant)]).flatMap((each) =>
    "worst" in each ? [each.worst, each.largerChange ?? each.worst].map(({ operation }) => operation) : [],
  );
  const affected = variant.faults
    ? serviceIn(variant.faults).flatMap(({ operation, faults }) => (faults.length > 0 ? operation : []))
    : [
        main,
        ...variant.operations.map((each) => each.operation).filter((each) => largestChange(windows, each)),
      ];
  return affected.length === 0 ? [main] : [...named, ...affected];
}

function tablesOf(
  variant: VariantResult,
  windows: readonly Window[],
  operations: readonly string[],
  where: string,
): Table[] {
  const { changes = [] } = healthOf(variant);
  const distinct = distinctOperations(variant);
  const repeated = variant.operations
    .filter((each) => !distinct.includes(each))
    .map((each) => each.operation);
  const figure = (
    title: string,
    field: Exclude<keyof WindowFigures, "operation" | "slow">,
    format: (value: number) => string,
  ): ColumnOf<Row> =>
    numberColumn(title, ({ figures }) => (figures[field] === null ? NONE : format(figures[field])));
  return [...new Set(operations)]
    .filter((operation) => !repeated.includes(operation))
    .map((operation, i) =>
      tableOf(
        `Windows of ${operation}${where}`,
        rowsOf(windows, operation, changes, variant.faults !== undefined),
        [
          textColumn(`${operation}${where}`, ({ name }) => name, { wrapAt: 32 }),
          figure("throughput", "throughputPerSecond", formatPerSecond),
          figure("failures", "failures", formatCount),
          figure("p50", "p50Nanos", formatNanos),
          figure("p99", "p99Nanos", formatNanos),
          figure("max", "maxNanos", formatNanos),
          textColumn("busiest", busiestCell, { wrapAt: 22 }),
        ],
        { notes: i === 0 && variant.replications > 1 ? [COMBINED_NOTE] : [] },
      ),
    )
    .filter(({ rows }) => rows.length > 0);
}

const busiestCell = ({ busiest }: Row): string =>
  busiest === undefined
    ? NONE
    : `${busiest.station} ${busiest.utilisation < 0.005 ? "<1" : Math.round(100 * busiest.utilisation)}%`;

function rowsOf(
  windows: readonly Window[],
  operation: string,
  changes: readonly WindowChange[],
  hasFaults: boolean,
): Row[] {
  const rowOf = (name: string, measured: Window["baseline"]): Row[] => {
    const figures = figuresIn(measured, operation);
    return figures === undefined ? [] : [{ ...measured, name, figures }];
  };
  const quoted = [...changes, ...windows.map(({ causes }) => largestChange(windows, operation, causes))];
  const isOneFault = new Set(windows.flatMap(({ causes }) => causes)).size === 1;
  const usual = hasFaults ? `without the fault${isOneFault ? "" : "s"}` : "baseline";
  return windows.flatMap((window, i) => {
    const { kind, replications } = window;
    const baselines = replications.map(({ baseline }) => baseline);
    const isShared = baselines.every(({ source, periods }) => source === "before" && periods.length > 0);
    // The time after a fault needs its own baseline only if a sentence may quote it.
    const isQuoted = quoted.some((each) => each?.operation === operation && keyOf(each) === keyOf(window));
    const hasBaseline = i === 0 || (!isShared && (kind === "during" || isQuoted));
    // The twin run has the period of the next row, and two rows with one period would seem to contradict each other.
    const time = baselines.every(({ source }) => source === "before") ? timeOf(baselines) : "";
    return [
      ...(hasBaseline ? rowOf(usual + time, window.baseline) : []),
      ...rowOf(`${nameOf(window, windows[i - 1])}${timeOf(replications)}`, window),
    ];
  });
}

function nameOf({ kind, causes, following }: WindowLabel, above: WindowLabel | undefined): string {
  const names = causes.join(" + ");
  if (following !== undefined) return `${names}, after ${following.join(" + ")}`;
  const isKnown = above?.causes.join(" + ") === names;
  if (kind === "resumed") return isKnown ? "after the outage" : `after the outage of ${names}`;
  return kind === "during" ? names : isKnown ? "after" : `after ${names}`;
}

/** Returns a suffix such as ` (1 s to 1.5 s)` or ` (12 periods)`. */
function timeOf(replications: readonly WindowMeasurements[]): string {
  const periods = replications.flatMap((each) => each.periods);
  if (periods.length === 0) return "";
  if (periods.length > replications.length) return ` (${formatCount(periods.length)} periods)`;
  const [from, until] = (["fromNanos", "untilNanos"] as const).map((edge) => {
    const times = periods.map((each) => each[edge]);
    return `${new Set(times).size > 1 ? "~" : ""}${formatDuration(Number(mean(times).toPrecision(4)))}`;
  });
  return ` (${from} to ${until})`;
}
