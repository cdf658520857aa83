/** Reads a plain table: one row per call, or one row per interval with counts or a rate. */

import { shown } from "../format/problems.ts";
import { readable, TIME } from "../format/quantity.ts";
import { findPlainColumns, keyOf, parseHeader } from "./columns.ts";
import { quoted } from "./describe.ts";
import { jmeterRows } from "./jmeter.ts";
import { checkLongFormat } from "./long-format.ts";
import { metricColumns } from "./metric-columns.ts";
import { type NumberReader, numberReader } from "./numbers.ts";
import type { RecordedCounts, RecordingOptions, Traffic } from "./recording.ts";
import { detectResolution, spread } from "./resolution.ts";
import { gapsOf, Rows, type SortedRows, startAt } from "./rows.ts";
import { isMissing, nameAt, reject, type Table, textAt, warn } from "./table.ts";
import { timeReader } from "./times.ts";
import { splitUnit, UNIT_NANOS, unitNamed } from "./units.ts";
import { checkUnusedColumns } from "./unused-columns.ts";

type ValueReader = (text: string, line: number, column: number) => number;

const COLUMNS_SHOWN_MAX = 12;

export function readPlain(table: Table, options: RecordingOptions): Traffic {
  const columns = findPlainColumns(table, options.columns ?? {});
  checkLongFormat(table, columns, options.columns ?? {});
  const metrics = table.metrics && metricColumns(table, columns, options.columns ?? {});
  const format = columns.rate >= 0 ? "rates" : columns.count >= 0 || metrics ? "counts" : "calls";
  const column =
    metrics?.[0]?.column ?? { counts: columns.count, rates: columns.rate, calls: columns.duration }[format];
  const values = metrics?.length ? metrics : [{ column, name: "" }];
  const valueColumns = values.map((each) => each.column);
  const intervalNanos = options.intervalNanos ?? binNanos(table.header[columns.time]!);
  if (format === "calls" && binNanos(table.header[columns.time]!) !== undefined) {
    reject(
      table.file,
      undefined,
      `each row is an interval of ${shown(table.header[columns.time])}, but no column was recognized as its number of calls. Set columns.count.`,
    );
  }
  const numbers = numberReader(table, [columns.time, ...valueColumns], options, format === "counts");
  const times = timeReader(table, columns, numbers, options);
  const readValue: ValueReader = {
    calls: () => durationReader(table, column, numbers, options),
    rates: () => rateReader(table, column, numbers),
    counts: (): ValueReader => (text, line, at) => numbers.read(text, line, at),
  }[format]();

  const rows = new Rows(table.file);
  const jmeter = format === "calls" ? jmeterRows(table, columns, numbers, options) : undefined;
  let missing = 0;
  let row = 0;
  table.scan([columns.time, columns.date, columns.request, ...valueColumns], (cells, line) => {
    const atNanos = times.read(cells, line);
    if (jmeter?.isSkipped[row++] === 1) return;
    for (const value of values) {
      const text = value.column < 0 ? "" : textAt(cells, value.column);
      const name = rows.indexOf(columns.request < 0 ? value.name : nameAt(cells, columns.request));
      if (isMissing(text)) {
        missing++;
        rows.add(atNanos, name, format === "calls" ? Number.NaN : 0);
      } else rows.add(atNanos, name, readValue(text, line, value.column));
    }
  });
  if (rows.length === 0)
    reject(
      table.file,
      undefined,
      row > 0 ? "the file has only empty transactions" : "the file has a header but no rows",
    );
  const sorted = rows.sorted();
  startAt(sorted.atNanos, sorted.atNanos[0]!);
  const { notation, isRelative } = times.finish();
  const found = format === "counts" ? { ...columns, count: column } : columns;
  checkUnusedColumns(table, found, valueColumns, options.columns ?? {}, sorted);
  const roles: [number, string][] = [
    [columns.date, "date"],
    [columns.time, notation],
    [columns.request, "name"],
    ...valueColumns.map((index): [number, string] => [
      index,
      { calls: "duration", counts: "count", rates: "rate" }[format],
    ]),
  ];
  const used = roles.filter(([index]) => index >= 0);
  const more = used.length > COLUMNS_SHOWN_MAX ? ` and ${used.length - COLUMNS_SHOWN_MAX} more` : "";
  const listed = used
    .slice(0, COLUMNS_SHOWN_MAX)
    .map(([index, role]) => `${quoted(table.header[index])} (${role})`)
    .join(", ");
  const source = `${table.isAccessLog ? "an access log's field" : "column"}${used.length > 1 ? "s" : ""} ${listed}${more}`;
  const reading = (...notes: string[]) => ({ columns: used.map(([index]) => index), source, notes });

  if (format === "calls") {
    const resolutionNanos = options.resolutionNanos ?? detectResolution(table, sorted.atNanos, isRelative);
    const { names, atNanos, name, value } =
      resolutionNanos > 0 ? spread(table, sorted, resolutionNanos) : sorted;
    const notes = column >= 0 && missing > 0 ? [`no duration in ${missing} of the rows`] : [];
    if (resolutionNanos > 0)
      notes.push(
        `spread over the times' resolution of ${readable(TIME, resolutionNanos)} (\`resolution: 0s\` keeps the times)`,
      );
    const calls = { atNanos, name, durationNanos: value };
    return {
      format,
      names,
      spanNanos: atNanos.at(-1)!,
      calls,
      reading: reading(...(jmeter?.notes ?? []), ...notes),
    };
  }

  // CloudWatch has no value for an interval in which a function was not called.
  if (missing > 0 && metrics === undefined)
    warn(
      table,
      `${shown(table.header[column])} is empty in ${missing} of ${rows.length} rows, which were read as 0.`,
    );
  if (columns.duration >= 0)
    warn(
      table,
      `${shown(table.header[columns.duration])} was ignored, because the rows are not single calls.`,
    );
  return {
    format,
    names: sorted.names,
    ...intervalsOf(table, format, sorted, intervalNanos),
    reading: reading(),
  };
}

/** CloudWatch Logs Insights states the interval in the header, as in `bin(5m)`. */
function binNanos(header: string): number | undefined {
  const [, count, word] = /^bin\(([1-9]\d*)\s*([a-z]+)\)$/.exec(header) ?? [];
  const unit = word === "m" ? "min" : unitNamed(word);
  return unit && Number(count) * UNIT_NANOS[unit];
}

function durationReader(
  table: Table,
  column: number,
  numbers: NumberReader,
  options: RecordingOptions,
): ValueReader {
  const header = table.header[column] ?? "";
  const columnUnit = options.durationUnit ?? parseHeader(header).unit;
  return (text, line) => {
    const clock = text.includes(":") ? /^(\d+):([0-5]\d):([0-5]\d(?:[.,]\d+)?)$/.exec(text) : null;
    if (clock !== null) {
      return Math.round(
        (Number(clock[1]) * 3600 + Number(clock[2]) * 60 + Number(clock[3]!.replace(",", "."))) * 1e9,
      );
    }
    const suffixed = splitUnit(text);
    const value = numbers.read(suffixed?.number ?? text, line, column);
    const unit = suffixed?.unit ?? columnUnit;
    if (unit === undefined) {
      const advice = `Set \`durationUnit\`, or add the unit to the header, as in ${shown(`${header} (ms)`)}.`;
      reject(table.file, line, `the duration ${shown(text)} has no unit. ${advice}`);
    }
    return Math.round(value * UNIT_NANOS[unit]);
  };
}

/** Reads a rate as calls per second. */
function rateReader(table: Table, column: number, numbers: NumberReader): ValueReader {
  const header = table.header[column]!;
  const key = keyOf(header);
  const columnUnit =
    parseHeader(header).unit ?? (/rpm$/.test(key) ? "min" : /[rqt]ps$/.test(key) ? "s" : undefined);
  return (text, line) => {
    const [, number, per] = /^(.*?)\s*\/\s*(\w+)$/.exec(text) ?? [];
    const cellUnit = unitNamed(per);
    const unit = cellUnit ?? columnUnit;
    if (unit === undefined) {
      warn(
        table,
        `${shown(header)} has no unit and was read as calls per second. To state the unit, name the column rps or rpm.`,
      );
    }
    return (
      numbers.read(cellUnit === undefined ? text : number!, line, column) / (UNIT_NANOS[unit ?? "s"] / 1e9)
    );
  };
}

/**
 * A rate holds until the next time in the file. A count covers the shortest gap between times, because exports
 * often omit the intervals without calls.
 */
function intervalsOf(
  table: Table,
  format: "counts" | "rates",
  rows: SortedRows,
  intervalNanos: number | undefined,
): { readonly spanNanos: number; readonly counts: RecordedCounts } {
  const { atNanos, name, value } = rows;
  const { starts, gaps } = gapsOf(atNanos);
  if (gaps.length === 0 && intervalNanos === undefined) {
    reject(
      table.file,
      undefined,
      `all rows have the same time${table.skipped.has("incomplete row") ? " and the last row is incomplete" : ""}, so the length of the interval is unknown. Set \`interval\`.`,
    );
  }
  const shortest = gaps.reduce((a, b) => Math.min(a, b), Infinity);
  if (intervalNanos === undefined && format === "counts" && gaps.some((gap) => gap !== shortest)) {
    warn(
      table,
      `the times are unevenly spaced. Each count was taken to cover the shortest gap, ${shortest / 1e9} s. Set \`interval\` to change this.`,
    );
  }
  const repeated = atNanos.findIndex((at, row) => at === atNanos[row - 1] && name[row] === name[row - 1]);
  if (repeated >= 0) {
    warn(
      table,
      `several rows have the same time and request name, first at ${atNanos[repeated]! / 1e9} s. Their ${format} were added.`,
    );
  }
  const longest = intervalNanos ?? (format === "counts" ? shortest : Infinity);
  const lengths = starts.map((_, index) => Math.min(longest, gaps[index] ?? intervalNanos ?? gaps.at(-1)!));
  let interval = 0;
  const lengthNanos = atNanos.map((at) => {
    if (at !== starts[interval]) interval++;
    return lengths[interval]!;
  });
  const count = format === "counts" ? value : value.map((rate, row) => rate * (lengthNanos[row]! / 1e9));
  const hasCalls = (_: number, row: number): boolean => count[row]! > 0;
  return {
    spanNanos: starts.at(-1)! + lengths.at(-1)!,
    counts: {
      atNanos: atNanos.filter(hasCalls),
      lengthNanos: lengthNanos.filter(hasCalls),
      name: name.filter(hasCalls),
      count: count.filter(hasCalls),
      exact: format === "counts" && count.every(Number.isInteger),
    },
  };
}
