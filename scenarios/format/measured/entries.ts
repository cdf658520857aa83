/** Reads the values of `measured` and of the CSV file that `measuredFile` names (docs/reference/measured.md). */

import { foundMessage, wrong } from "../fields.ts";
import type { NamedFiles } from "../files/named-files.ts";
import type { FieldFinding, Path } from "../findings.ts";
import { type Parsed, parseQuantity, RATE, TIME } from "../quantity.ts";
import type { MeasuredValue } from "../scenario.ts";
import type { Column } from "./columns.ts";
import { type Row, readRows } from "./file-rows.ts";
import {
  type Measurable,
  measuredName,
  PERIOD_METRICS,
  parseMeasuredName,
  parseMeasuredValue,
} from "./names.ts";

/** The total rate of the open-loop workloads, or the total number of closed-loop clients. */
export type Load = { readonly perSecond: number } | { readonly clients: number };

/** A measured value, which applies to every load unless it has one. */
export interface Entry extends MeasuredValue {
  readonly load?: Load;
}

export interface ReadEntries {
  readonly entries: readonly Entry[];
  readonly findings: readonly FieldFinding[];
}

function parseLoad(text: string): Parsed<Load> {
  const clients = Number(text);
  if (Number.isInteger(clients) && clients > 0) return { ok: true, value: { clients } };
  const rate = parseQuantity(RATE, text);
  return rate.ok && rate.value > 0
    ? { ok: true, value: { perSecond: rate.value } }
    : wrong('is neither a rate, such as "2k/s", nor a number of clients');
}

const NEEDS_PERIOD =
  "concurrencyTarget changes over time; give it a `from` and an `until` in a `measuredFile`";

export function inlineEntries(
  measured: Readonly<Record<string, unknown>>,
  measurable: Measurable,
): ReadEntries {
  const entries: Entry[] = [];
  const findings: FieldFinding[] = [];
  for (const [key, given] of Object.entries(measured)) {
    const name = parseMeasuredName(key, measurable);
    if (!name.ok || name.value.metric === "concurrencyTarget") {
      findings.push({ path: ["measured", key], at: "key", message: name.ok ? NEEDS_PERIOD : name.reason });
      continue;
    }
    const add = (path: Path, found: unknown, load?: Load): void => {
      const value = parseMeasuredValue(name.value, typeof found === "object" ? "" : String(found));
      if (value.ok) entries.push({ ...name.value, value: value.value, ...(load && { load }) });
      else findings.push({ path, message: foundMessage(found, value.reason) });
    };
    if (typeof given !== "object" || given === null) add(["measured", key], given);
    else {
      for (const [text, found] of Object.entries(given)) {
        const [path, load] = [["measured", key, text], parseLoad(text)];
        if (load.ok) add(path, found, load.value);
        else findings.push({ path, at: "key", message: foundMessage(text, load.reason) });
      }
    }
  }
  return { entries, findings };
}

/** More errors than this usually have one cause, such as a missing unit. */
const ERRORS_SHOWN = 3;

/** A variant of a sweep, such as `Boki, rate=1k/s`, also takes the rows of `Boki`. */
export const isRowOf = (row: string, variant: string): boolean =>
  variant === row || variant.startsWith(`${row}, `);

/**
 * Returns the file's entries for one variant, all names in its `variant` column, and the warnings about its text. With
 * `skipsUnknown`, a row whose metric the scenario lacks is no error.
 */
export function fileEntries(
  name: string,
  named: NamedFiles,
  variant: string | undefined,
  measurable: Measurable,
  skipsUnknown = false,
): ReadEntries & { readonly variants: readonly string[]; readonly warnings: readonly string[] } {
  const path = ["measuredFile"];
  const read = named.read(name, readRows, "measured");
  if (!read.ok || !read.content.ok) {
    const message = read.ok ? `${name} ${(read.content as { reason: string }).reason}` : read.reason;
    return { entries: [], variants: [], warnings: [], findings: [{ path, message }] };
  }
  const { rows, warnings } = read.content.value;
  const entries: Entry[] = [];
  const errors: string[] = [];
  const lines = new Map<string, number>();
  for (const row of rows) {
    if (row.variant !== "" && (variant === undefined || !isRowOf(row.variant, variant))) continue;
    if (skipsUnknown && !parseMeasuredName(row.metric, measurable).ok) continue;
    const entry = entryOf(row, measurable);
    if (!entry.ok) {
      errors.push(`${name}:${row.line}: ${entry.reason}`);
      continue;
    }
    const { load, period } = entry.value;
    const key = JSON.stringify([measuredName(entry.value), row.variant, load, period]);
    if (lines.has(key))
      errors.push(`${name}:${row.line}: line ${lines.get(key)} already has this measurement`);
    lines.set(key, row.line);
    entries.push(entry.value);
  }
  const more = errors.length - ERRORS_SHOWN;
  const shown = `${errors.slice(0, ERRORS_SHOWN).join("\n  ")}${more > 0 ? `\n  and ${more} more` : ""}`;
  return {
    entries,
    variants: [...new Set(rows.flatMap((row) => row.variant || []))],
    warnings: warnings.map((warning) => `${name} ${warning}`),
    findings: errors.length === 0 ? [] : [{ path, message: shown }],
  };
}

function entryOf(row: Row, measurable: Measurable): Parsed<Entry> {
  const name = parseMeasuredName(row.metric, measurable);
  if (!name.ok) return wrong(`found the metric "${row.metric}"; ${name.reason}`);
  const inColumn = (column: Column, reason: string): ReturnType<typeof wrong> =>
    wrong(`${column}: ${foundMessage(row[column], reason)}`);
  const value = parseMeasuredValue(name.value, row.value);
  if (!value.ok) return inColumn("value", value.reason);
  const load = row.load === "" ? undefined : parseLoad(row.load);
  if (load?.ok === false) return inColumn("load", load.reason);
  const entry = { ...name.value, value: value.value, ...(load && { load: load.value }) };
  if (row.from === "" && row.until === "")
    return entry.metric === "concurrencyTarget" ? wrong(NEEDS_PERIOD) : { ok: true, value: entry };
  if (!PERIOD_METRICS.includes(entry.metric))
    return wrong(
      `only ${PERIOD_METRICS.join(", ")} can have a period, because a run records no other metric over time`,
    );
  const [from, until] = [parseQuantity(TIME, row.from), parseQuantity(TIME, row.until)];
  if (!from.ok) return inColumn("from", from.reason);
  if (!until.ok) return inColumn("until", until.reason);
  if (until.value <= from.value) return inColumn("until", "must be later than `from`");
  return { ok: true, value: { ...entry, period: { fromNanos: from.value, untilNanos: until.value } } };
}
