/** Parses dates and times of day. `Date.parse` is not used, because it depends on the machine's time zone. */

const MONTHS = "january february march april may june july august september october november december".split(
  " ",
);

const CLOCK =
  /(?:^|[T\s:_]|,\s*)(\d{1,2}):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?\s*(?:([ap])\.?m\.?)?\s*(Z|UTC|GMT)?\s*(?:([+-])(\d\d?):?(\d\d)?(?: UTC)?)?$/i;
/** In a web server's "02/Mar/2026:09:00:00", the year could pass for the hour. */
const SERVER_LOG = /^\[?(\d\d\/[a-z]{3}\/\d{4}):([^\]]*)\]?$/i;

export interface DateTime {
  /** The text of the date. Empty if there is only a time of day. */
  readonly date: string;
  /** Whole seconds since midnight UTC of that date. */
  readonly seconds: number;
  readonly nanos: number;
  readonly zoned: boolean;
}

/** Splits off the time of day. Text without a valid time of day is returned whole, as a date at midnight. */
export function splitDateTime(cell: string): DateTime {
  const text = cell.includes("/") ? cell.replace(SERVER_LOG, "$1 $2") : cell;
  const match = CLOCK.exec(text);
  const wholeText = { date: text, seconds: 0, nanos: 0, zoned: false };
  if (match === null) return wholeText;
  const [, hours, minutes, seconds = "0", fraction, half, utc, sign, zoneHours = "0", zoneMinutes = "0"] =
    match;
  let hour = Number(hours);
  // Second 60 is a leap second.
  if (hour > (half === undefined ? 23 : 12) || Number(minutes) > 59 || Number(seconds) > 60) return wholeText;
  if (half !== undefined) hour = (hour % 12) + (half.toLowerCase() === "p" ? 12 : 0);
  const zone = (sign === "-" ? -1 : 1) * (Number(zoneHours) * 3600 + Number(zoneMinutes) * 60);
  return {
    date: text.slice(0, match.index),
    seconds: hour * 3600 + Number(minutes) * 60 + Number(seconds) - zone,
    nanos: fraction === undefined ? 0 : Math.round(Number(`0.${fraction}`) * 1e9),
    zoned: utc !== undefined || sign !== undefined,
  };
}

/** A date in days since 1970, under each order of day and month. A reading that is impossible is NaN. */
export interface DateReadings {
  readonly dayFirst: number;
  readonly monthFirst: number;
}

export function parseDate(text: string): DateReadings {
  const both = (days: number): DateReadings => ({ dayFirst: days, monthFirst: days });
  const date = text.replace(/^(mon|tue|wed|thu|fri|sat|sun)[a-z]*,?\s+/i, "").replace(/[\s,@]+$/, "");
  const parts = date.split(/[-/.,\s]+/);
  if (parts.length !== 3) return both(Number.NaN);
  const [first, second, third] = parts as [string, string, string];
  if (/^\d{4}$/.test(first)) return both(daysOf(first, second, third));
  if (/^[a-z]/i.test(first)) return both(daysOf(third, first, second));
  // Dates with dots are day first in every locale that writes them.
  if (/^[a-z]/i.test(second) || date.includes(".")) return both(daysOf(third, second, first));
  return { dayFirst: daysOf(third, second, first), monthFirst: daysOf(third, first, second) };
}

function daysOf(yearText: string, monthText: string, dayText: string): number {
  const day = Number(/^(\d\d?)(?:st|nd|rd|th)?$/.exec(dayText)?.[1]);
  const month = /^[a-z]{3}/i.test(monthText)
    ? MONTHS.findIndex((name) => name.startsWith(monthText.toLowerCase()))
    : Number(monthText) - 1;
  const year = /^\d{4}$/.test(yearText)
    ? Number(yearText)
    : /^\d\d$/.test(yearText)
      ? 2000 + Number(yearText)
      : Number.NaN;
  const date = new Date(Date.UTC(year, month, day));
  return date.getUTCMonth() === month && date.getUTCDate() === day ? date.getTime() / 86_400_000 : Number.NaN;
}
