/** Renders the timeline of a replayed case as a terminal table. */

import pc from "picocolors";
import type { TimelineEntry } from "../../../models/system/fuzz/happening.ts";
import { firstRows, numberColumn, tableOf, textColumn } from "../../render/table-description.ts";
import { textTable } from "../../render/text-table.ts";

/** Truncates the long timelines of cases that were not shrunk. */
const SHOWN_MAX = 60;

export function renderTimeline(timeline: readonly TimelineEntry[], rowsMax = SHOWN_MAX): string {
  const table = tableOf("Timeline", timeline, [
    numberColumn("from (ms)", ({ fromNanos }) => millis(fromNanos)),
    numberColumn("to (ms)", ({ untilNanos }) => (untilNanos === undefined ? "" : millis(untilNanos))),
    textColumn("actor", ({ who }) => who),
    textColumn("event", ({ what }) => what),
    textColumn("result", ({ result }) => result),
  ]);
  return textTable(firstRows(table, rowsMax), pc.createColors(false));
}

const millis = (nanos: number): string => (nanos / 1e6).toFixed(3);
