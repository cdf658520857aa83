/**
 * Reads a column of times as nanoseconds after the time in the first row. Nanoseconds since 1970 do not fit in
 * a double, so each time is split into seconds and nanoseconds before the first time is subtracted.
 */

import { shown } from "../format/problems.ts";
import { type PlainColumns, parseHeader } from "./columns.ts";
import { parseDate, splitDateTime } from "./dates.ts";
import type { NumberReader } from "./numbers.ts";
import type { RecordingOptions, TimeUnit } from "./recording.ts";
import { isMissing, reject, type Table, textAt, warn } from "./table.ts";
import { splitUnit, UNIT_NANOS } from "./units.ts";

/** Seconds since 1970 from 1985 to 2128. The same range in each smaller unit identifies that unit. */
const EPOCH_SECONDS = { min: 5e8, max: 5e9 };
/** The day numbers that spreadsheets store for the years 2009 to 2036. */
const SPREADSHEET_DAYS = { min: 40_000, max: 50_000 };
const DAY_SECONDS = 86_400;

type Kind = "a number" | "a date" | "a time of day";

interface Instant {
  readonly kind: Kind;
  readonly seconds: number;
  readonly nanos: number;
}

export function timeReader(
  table: Table,
  columns: PlainColumns,
  numbers: NumberReader,
  options: RecordingOptions,
): (cells: readonly string[], line: number) => number {
  const { file } = table;
  const dateDays = new Map<string, number>();
  let unit = options.timeUnit ?? parseHeader(table.header[columns.time]!).unit;
  let dateOrder = options.dateOrder;
  let first: (Instant & { readonly line: number }) | undefined;
  let zoned: boolean | undefined;
  let previousSeconds = 0;

  function textOf(cells: readonly string[]): string {
    const time = textAt(cells, columns.time);
    if (columns.date < 0 || !/^\d\d?:/.test(time)) return time;
    // A spreadsheet may write a date as its midnight.
    return `${splitDateTime(textAt(cells, columns.date)).date} ${time}`.trim();
  }

  function inferUnit(value: number, text: string, line: number): TimeUnit {
    for (const candidate of ["s", "ms", "us", "ns"] as const) {
      const seconds = (value * UNIT_NANOS[candidate]) / 1e9;
      if (seconds >= EPOCH_SECONDS.min && seconds < EPOCH_SECONDS.max) return candidate;
    }
    if (value >= EPOCH_SECONDS.min)
      reject(file, line, `the time ${shown(text)} has no unit. Set \`timeUnit\`.`);
    if (value >= SPREADSHEET_DAYS.min && value < SPREADSHEET_DAYS.max) {
      reject(
        file,
        line,
        `the time ${shown(text)} could be seconds or a spreadsheet's day number. Set \`timeUnit\` to s or d.`,
      );
    }
    warn(
      table,
      "the times have no unit and were read as seconds. Set `timeUnit`, or add the unit to the header, as in time_s.",
    );
    return "s";
  }

  function readNumber(text: string, line: number): Instant | undefined {
    const suffixed = splitUnit(text);
    const number = numbers.normalize(suffixed?.number ?? text);
    if (number === undefined) return undefined;
    const value = Number(number);
    if (value >= EPOCH_SECONDS.min && /^\d(\.\d{0,7})?e/i.test(number)) {
      reject(
        file,
        line,
        `the time ${shown(text)} has lost digits, as happens in a spreadsheet. Export it with all digits.`,
      );
    }
    if (columns.date >= 0 && value < EPOCH_SECONDS.min) {
      reject(
        file,
        line,
        `${shown(text)} is not a time of day such as 09:30, so it cannot be combined with the date column`,
      );
    }
    if (suffixed === undefined) unit ??= inferUnit(value, text, line);
    return instantOfNumber(number, UNIT_NANOS[suffixed?.unit ?? unit!]);
  }

  /** Looks for a date in the file that is valid in only one order. */
  function inferDateOrder(date: string, line: number): "dayFirst" | "monthFirst" {
    let found: "dayFirst" | "monthFirst" | undefined;
    let severalDays = false;
    let previous: string | undefined;
    table.scan([columns.time, columns.date], (cells) => {
      const other = splitDateTime(textOf(cells)).date;
      if (other === previous) return false;
      previous = other;
      severalDays ||= other !== date;
      const { dayFirst, monthFirst } = parseDate(other);
      if (Number.isNaN(dayFirst) !== Number.isNaN(monthFirst))
        found = Number.isNaN(dayFirst) ? "monthFirst" : "dayFirst";
      return found !== undefined;
    });
    // Only differences between times matter, so the order is irrelevant if the file covers one day.
    if (found !== undefined || !severalDays) return found ?? "dayFirst";
    return reject(
      file,
      line,
      `${shown(date)} could have the day or the month first. Set \`dateOrder\` to dayFirst or monthFirst.`,
    );
  }

  function daysOf(date: string, line: number): number {
    let days = dateDays.get(date);
    if (days === undefined) {
      const readings = parseDate(date);
      if (Object.is(readings.dayFirst, readings.monthFirst)) days = readings.dayFirst;
      else {
        dateOrder ??= inferDateOrder(date, line);
        days = readings[dateOrder];
        if (Number.isNaN(days)) {
          const part = dateOrder === "dayFirst" ? "day" : "month";
          reject(
            file,
            line,
            `${shown(date)} is not a valid date, because this file is read with the ${part} first`,
          );
        }
      }
      dateDays.set(date, days);
    }
    return days;
  }

  function readDate(text: string, line: number): Instant {
    const time = splitDateTime(text);
    zoned ??= time.zoned;
    if (zoned !== time.zoned) warn(table, "only some times have a time zone. The others were read as UTC.");
    if (time.date === "") {
      if (time.seconds < previousSeconds - DAY_SECONDS / 2) {
        reject(
          file,
          line,
          `${shown(text)} may belong to the next day. Add dates, or sort the rows if they cover one day.`,
        );
      }
      previousSeconds = time.seconds;
      return { kind: "a time of day", seconds: time.seconds, nanos: time.nanos };
    }
    const days = daysOf(time.date, line);
    if (Number.isNaN(days)) {
      reject(
        file,
        line,
        `${shown(text)} is not a valid time. Expected a number, or a date such as 2026-03-02T09:00:00Z.`,
      );
    }
    return { kind: "a date", seconds: days * DAY_SECONDS + time.seconds, nanos: time.nanos };
  }

  return (cells, line) => {
    const text = textOf(cells);
    if (isMissing(text))
      reject(file, line, `the row has no time in column ${shown(table.header[columns.time])}`);
    const instant = (text.includes(":") ? undefined : readNumber(text, line)) ?? readDate(text, line);
    first ??= { ...instant, line };
    if (instant.kind !== first.kind) {
      reject(
        file,
        line,
        `${shown(text)} is ${instant.kind}, but the time on line ${first.line} is ${first.kind}`,
      );
    }
    const nanos = (instant.seconds - first.seconds) * 1e9 + (instant.nanos - first.nanos);
    if (!Number.isSafeInteger(nanos)) {
      reject(
        file,
        line,
        `${shown(text)} is more than 104 days from the time on line ${first.line}. A recording cannot be longer.`,
      );
    }
    return nanos;
  };
}

/** Works on the digits, because `Number` would round a time since 1970 to about 240 ns. */
function instantOfNumber(number: string, unitNanos: number): Instant {
  const digits = unitNanos <= 1e9 ? /^(\d+)(\.\d*)?$/.exec(number) : null;
  if (digits === null) {
    const seconds = (Number(number) * unitNanos) / 1e9;
    // A spreadsheet's day number is accurate only to about a millisecond.
    const step = unitNanos === UNIT_NANOS.d ? 1e6 : 1;
    const whole = Math.floor(seconds);
    return { kind: "a number", seconds: whole, nanos: Math.round(((seconds - whole) * 1e9) / step) * step };
  }
  const whole = digits[1]!;
  const cut = Math.max(0, whole.length - Math.round(Math.log10(1e9 / unitNanos)));
  const nanos = Math.round(Number(`0${whole.slice(cut)}${digits[2] ?? ""}`) * unitNanos);
  return { kind: "a number", seconds: Number(whole.slice(0, cut)), nanos };
}
