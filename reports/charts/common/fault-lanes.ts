/**
 * Marks faults in time-series charts. Their periods are shaded, and each fault gets a lane above the plot
 * with one bar per occurrence, so that overlapping faults stay readable. Further lanes show outages and view changes.
 */

import { episodesOf } from "../../../experiments/faults/episodes.ts";
import { affectedNanos, partialLossesOf, partialOutageIn } from "../../../experiments/result/impact.ts";
import type { FaultPeriodResult, ViewChangeResult } from "../../../experiments/result/result.ts";
import { percentOf } from "../../documents/faults/effect-text.ts";
import { faultGroups } from "../../documents/faults/faults.ts";
import { textWidthPixels } from "../../render/font.ts";
import { formatNanos, type Unit } from "../../render/format.ts";
import { FAILURE_COLOUR, FAULT_COLOUR, FAULT_OPACITY, VIEW_COLOUR } from "./theme.ts";

const LANES_MAX = 6;
const NAMES_SHOWN_MAX = 5;
const LANE_PIXELS = 14;
/** The height of a lane whose label is above its bar. */
const HIGH_LANE_PIXELS = 23;
const BAR_PIXELS = 6;
const GAP_PIXELS = 8;
const LEGEND_OFFSET_PIXELS = 12;
/** Typical plot widths on a laptop and on a phone. */
const PLOT_PIXELS = 520;
const NARROW_PLOT_PIXELS = 250;
const LABEL_PIXELS = 10;
/** Labels may extend this far to the left of the plot, above the y axis. */
const AXIS_PIXELS = 45;
/** Keeps instantaneous faults visible. */
const BAR_PIXELS_MIN = 2;

type Layer = Readonly<Record<string, unknown>>;

export interface FaultLanes {
  /** Layers to draw behind the lines. */
  readonly layers: readonly Layer[];
  /** Makes room between the legend and the plot. */
  readonly config: Readonly<Record<string, unknown>>;
}

export interface Span {
  readonly fromNanos: number;
  readonly untilNanos: number;
}

interface Bar extends Span {
  readonly text: string;
}

interface Lane {
  readonly name: string;
  readonly colour: string;
  readonly bars: readonly Bar[];
}

/** The faults and view changes of one replication. */
export interface FaultsShown {
  readonly periods: readonly FaultPeriodResult[];
  readonly viewChanges: readonly ViewChangeResult[];
  /** A lane of outages for each operation or variant that had any. */
  readonly outageLanes?: readonly Lane[];
}

/** Returns a lane with an operation's longest outage in each fault, and one with its partial outages, if any. */
export function outageLanes(name: string, operation: string, shown: FaultsShown): Lane[] {
  const impacts = episodesOf(shown.periods).flatMap(({ operations }) =>
    operations.filter((each) => each.operation === operation),
  );
  const partial = partialOutageIn(impacts);
  const total = totalOutageLanes(name, operation, shown);
  if (partial === undefined) return total;
  const bars = impacts.flatMap(partialLossesOf).map(({ fromNanos, untilNanos, share }) => ({
    fromNanos,
    untilNanos,
    text: `${name}: ${percentOf(share)} not served for ${formatNanos(untilNanos - fromNanos)}`,
  }));
  return [
    ...total,
    { name: `${name}: ${percentOf(partial.share)} not served`, colour: FAILURE_COLOUR, bars },
  ];
}

function totalOutageLanes(name: string, operation: string, { periods }: FaultsShown): Lane[] {
  const spans = periods
    .flatMap(({ operations }) => operations)
    .flatMap(({ operation: own, outageFromNanos: fromNanos, outageNanos = 0, stopped }) =>
      own !== operation || fromNanos === undefined
        ? []
        : [{ fromNanos, untilNanos: fromNanos + outageNanos, stopped }],
    );
  if (spans.length === 0) return [];
  const lengthOf = ({ fromNanos, untilNanos }: Span): number => untilNanos - fromNanos;
  const bars = merged(spans).map((span) => ({
    ...span,
    text: `${name}: outage of ${formatNanos(lengthOf(span))}`,
  }));
  const longest = `${bars.length > 1 ? "up to " : ""}${formatNanos(Math.max(...bars.map(lengthOf)))}`;
  const text = spans.some(({ stopped }) => stopped) ? "not recovered" : `outage ${longest}`;
  return [{ name: `${name}: ${text}`, colour: FAILURE_COLOUR, bars }];
}

/** Returns the faults of the first replication, which is the one that time-series charts show. */
export function faultsOfFirst(faults: FaultsShown | undefined): FaultsShown {
  const isFirst = ({ replication }: { readonly replication: number }) => replication === 0;
  return {
    periods: faults?.periods.filter(isFirst) ?? [],
    viewChanges: faults?.viewChanges.filter(isFirst) ?? [],
  };
}

/**
 * Combines the faults of each variant's first replication. If all variants have the same faults, they are
 * shown once. Otherwise each fault is labelled with its variant.
 */
export function faultsOfVariants(
  variants: readonly { readonly variant: string; readonly faults?: FaultsShown | undefined }[],
): FaultsShown {
  const all = variants.map(({ variant, faults }) => ({ variant, ...faultsOfFirst(faults) }));
  const namesOf = ({ periods }: FaultsShown): string =>
    periods.map(({ fault, fromNanos, untilNanos }) => [fault, fromNanos, untilNanos]).join();
  const first = all.find(({ periods }) => periods.length > 0) ?? all[0]!;
  if (all.every((each) => namesOf(each) === namesOf(first))) return first;
  return {
    periods: all.flatMap(({ variant, periods }) =>
      periods.map((period) => ({ ...period, fault: `${period.fault} (${variant})` })),
    ),
    viewChanges: first.viewChanges,
  };
}

/** Returns the layers for the faults in a time span. Axis values are relative to `originNanos`. */
export function faultLanes(
  { periods, viewChanges, outageLanes: outages = [] }: FaultsShown,
  { fromNanos, untilNanos }: Span,
  unit: Unit,
  originNanos = 0,
): FaultLanes {
  const visible = (bars: readonly Bar[]): Bar[] =>
    bars
      .filter((bar) => bar.fromNanos < untilNanos && bar.untilNanos >= fromNanos)
      .map((bar) => ({
        ...bar,
        fromNanos: Math.max(fromNanos, bar.fromNanos),
        untilNanos: Math.min(untilNanos, bar.untilNanos),
      }));
  const faults = faultGroups(periods).flatMap(({ fault, periods: group }) => {
    const bars = visible(
      group.map((period) => ({
        fromNanos: period.fromNanos,
        untilNanos: period.untilNanos ?? untilNanos,
        text: `${fault}${period.struck.length === 0 ? "" : `: ${period.struck.slice(0, NAMES_SHOWN_MAX).join(", ")}`}, ${lengthText(period)}`,
      })),
    );
    return bars.length === 0 ? [] : [{ name: fault, colour: FAULT_COLOUR, bars }];
  });
  const views = visible(
    viewChanges.map((change) => ({
      fromNanos: change.frozenNanos,
      untilNanos: change.readyNanos ?? change.firstAppendNanos ?? change.nextViewNanos ?? change.frozenNanos,
      text: `view ${change.viewId} ends at ${formatNanos(change.frozenNanos)}`,
    })),
  );
  const shown = faults.length <= LANES_MAX ? faults : faults.slice(0, LANES_MAX - 1);
  const rest = faults.slice(shown.length);
  const lanes: Lane[] = [...shown];
  if (rest.length > 0) {
    lanes.push({
      name: `${rest.length} more faults`,
      colour: FAULT_COLOUR,
      bars: rest.flatMap(({ bars }) => bars),
    });
  }
  for (const lane of outages.slice(0, LANES_MAX)) {
    const bars = visible(lane.bars);
    if (bars.length > 0) lanes.push({ ...lane, bars });
  }
  if (views.length > 0) {
    const name = views.length === 1 ? views[0]!.text.replace(/ at .*/, "") : "view changes";
    lanes.push({ name, colour: VIEW_COLOUR, bars: views });
  }
  if (lanes.length === 0) return { layers: [], config: {} };
  const place = (nanos: number): number => (nanos - originNanos) / unit.size;
  const leastNanos = ((untilNanos - fromNanos) * BAR_PIXELS_MIN) / PLOT_PIXELS;
  const drawn = ({ fromNanos: start, untilNanos: end, text }: Bar) => ({
    start: place(start),
    end: place(Math.max(end, Math.min(untilNanos, start + leastNanos))),
    text,
  });
  const lanePixels = lanes.every(hasRoomBeside) ? LANE_PIXELS : HIGH_LANE_PIXELS;
  const layers = lanes.flatMap(({ name, colour, bars }, lane) => {
    const middle = -GAP_PIXELS - lanePixels * (lanes.length - 1 - lane) - LANE_PIXELS / 2 + 3;
    return [
      {
        data: { values: bars.map(drawn) },
        mark: { type: "rect", color: colour, opacity: 0.85 },
        encoding: {
          x: { field: "start", type: "quantitative" },
          x2: { field: "end" },
          y: { value: middle - BAR_PIXELS / 2 },
          y2: { value: middle + BAR_PIXELS / 2 },
          tooltip: [{ field: "text", type: "nominal", title: "event" }],
        },
      },
      label({ name, colour, bars }, middle),
    ];
  });
  // A permanent fault is shaded only while it affected clients. Its lane shows that it goes on.
  const shaded = periods.map(({ fromNanos: start, untilNanos: end, operations }) => ({
    fromNanos: start,
    untilNanos: end ?? start + Math.max(0, ...operations.map(affectedNanos)),
    text: "",
  }));
  const shading = merged(visible(shaded)).map((span) => drawn({ ...span, text: "" }));
  return {
    layers: [
      {
        data: { values: shading },
        mark: { type: "rect", color: FAULT_COLOUR, opacity: FAULT_OPACITY },
        encoding: { x: { field: "start", type: "quantitative" }, x2: { field: "end" } },
      },
      ...layers,
    ],
    config: {
      legend: { offset: LEGEND_OFFSET_PIXELS + GAP_PIXELS + lanePixels * lanes.length },
    },
  };

  /** Whether the lane's label fits after its last bar or before its first, even on a narrow screen. */
  function hasRoomBeside(lane: Lane): boolean {
    const nanosPerPixel = (untilNanos - fromNanos) / NARROW_PLOT_PIXELS;
    const nanos = widthOf(lane) * nanosPerPixel;
    const { first, last } = endsOf(lane);
    return last + nanos <= untilNanos || first - nanos >= fromNanos - AXIS_PIXELS * nanosPerPixel;
  }

  /**
   * Places the label after the last bar if it fits, otherwise before the first bar, otherwise above the bars.
   */
  function label(lane: Lane, middle: number): Layer {
    const width = widthOf(lane);
    const { first, last } = endsOf(lane);
    const [begin, end] = [`scale('x', ${place(first)})`, `scale('x', ${place(last)})`];
    const isBehind = `${end} + ${width} <= width`;
    const isBefore = `${begin} - ${width} >= ${-AXIS_PIXELS}`;
    const above = `clamp(${begin}, 0, max(0, width - ${width}))`;
    return {
      data: { values: [{ fault: lane.name }] },
      mark: {
        type: "text",
        baseline: "middle",
        fontSize: LABEL_PIXELS,
        text: labelOf(lane),
        align: { expr: `!(${isBehind}) && ${isBefore} ? 'right' : 'left'` },
        x: { expr: `${isBehind} ? ${end} + 5 : ${isBefore} ? ${begin} - 5 : ${above}` },
        y: { expr: `${isBehind} || ${isBefore} ? ${middle} : ${middle - BAR_PIXELS - 4}` },
      },
    };
  }
}

const labelOf = ({ name, bars }: Lane): string => (bars.length > 1 ? `${name} (${bars.length} times)` : name);

const widthOf = (lane: Lane): number => Math.ceil(textWidthPixels(labelOf(lane), LABEL_PIXELS)) + 8;

const endsOf = ({ bars }: Lane): { readonly first: number; readonly last: number } => ({
  first: Math.min(...bars.map((bar) => bar.fromNanos)),
  last: Math.max(...bars.map((bar) => bar.untilNanos)),
});

function lengthText({ fromNanos, untilNanos }: FaultPeriodResult): string {
  if (untilNanos === null) return `from ${formatNanos(fromNanos)} to the end`;
  const length = untilNanos - fromNanos;
  return length === 0
    ? `at ${formatNanos(fromNanos)}`
    : `from ${formatNanos(fromNanos)} for ${formatNanos(length)}`;
}

/** Merges overlapping spans. Stacked translucent shading would be darker and suggest a different meaning. */
export function merged(spans: readonly Span[]): Span[] {
  const result: { fromNanos: number; untilNanos: number }[] = [];
  for (const { fromNanos, untilNanos } of [...spans].sort((a, b) => a.fromNanos - b.fromNanos)) {
    const last = result.at(-1);
    if (last !== undefined && fromNanos <= last.untilNanos) {
      last.untilNanos = Math.max(last.untilNanos, untilNanos);
    } else {
      result.push({ fromNanos, untilNanos });
    }
  }
  return result;
}
