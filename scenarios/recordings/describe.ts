/** Says in one line how a file was read, so that the user can see a wrong reading. */

import { counted } from "../../sim/counts.ts";
import { readable, TIME } from "../format/quantity.ts";
import type { Traffic } from "./recording.ts";
import type { Table } from "./table.ts";

const IGNORED_SHOWN_MAX = 20;

export const quoted = (header: string | undefined): string => `\`${header}\``;

export function describeReading(table: Table, traffic: Traffic): string {
  const { calls, counts, names, functions, spanNanos, reading } = traffic;
  const total = calls?.atNanos.length ?? counts!.count.reduce((sum, count) => sum + count, 0);
  const named =
    names.length === 0 ? "" : ` of ${counted(names.length, functions ? "function" : "request name")}`;
  const ignored = table.header.flatMap((name, column) =>
    reading.columns.includes(column) ? [] : [name === "" ? `column ${column + 1}` : quoted(name)],
  );
  const more = ignored.length > IGNORED_SHOWN_MAX ? ` and ${ignored.length - IGNORED_SHOWN_MAX} more` : "";
  const skipped = [...table.skipped].map(([noun, count]) => counted(count, noun));
  return [
    `${counts?.exact === false ? "about " : ""}${counted(total, "call")}${named} over ${readable(TIME, spanNanos)}, from ${reading.source}`,
    ...reading.notes,
    ...(ignored.length > 0 ? [`ignored ${ignored.slice(0, IGNORED_SHOWN_MAX).join(", ")}${more}`] : []),
    ...(skipped.length > 0 ? [`skipped ${skipped.join(", ")}`] : []),
  ].join("; ");
}
