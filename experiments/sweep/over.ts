/** Parses the `--over` option: `cluster.storages=3,5,9` or `boki.globalCut=50us..2ms:log:8`. */

import {
  BIT_RATE,
  BYTE_RATE,
  FACTOR,
  formatQuantity,
  parseQuantity,
  type QuantityKind,
  RATE,
  SIZE,
  TIME,
} from "../../scenarios/format/quantity.ts";

/** A scenario field and its values, as `--set` takes them. */
export interface Swept {
  readonly path: string;
  readonly values: readonly string[];
}

export type Over =
  { readonly ok: true; readonly swept: Swept } | { readonly ok: false; readonly reason: string };

/** The maximum number of values in a range. More would make the report unreadable. */
const VALUES_MAX = 1_000;
const KINDS: readonly QuantityKind[] = [FACTOR, TIME, SIZE, RATE, BIT_RATE, BYTE_RATE];
const RANGE = /^(.+?)\.\.(.+?)(?::(lin|log))?(?::(\d+))?$/;
/** The significant digits of generated values. */
const DIGITS = 4;

export function parseOver(text: string): Over {
  const [, path, written] = /^([^=\s]+)=(.+)$/.exec(text.trim()) ?? [];
  if (path === undefined || written === undefined) {
    return invalid("expected PATH=VALUES, such as cluster.storages=3,5,9 or boki.globalCut=50us..2ms:log:8");
  }
  const range = RANGE.exec(written.trim());
  if (range === null) {
    const values = written.split(",").map((each) => each.trim());
    const repeated = values.find((each, i) => each === "" || values.indexOf(each) !== i);
    if (repeated !== undefined)
      return invalid(repeated === "" ? "a value is missing between commas" : `${repeated} is listed twice`);
    return { ok: true, swept: { path, values } };
  }
  const [, from = "", to = "", spacing = "lin", count] = range;
  if (count === undefined)
    return invalid("a range must end with the number of values, such as 50us..2ms:log:8");
  return expand(path, unquoted(from), unquoted(to), spacing === "log", Number(count));
}

function expand(path: string, from: string, to: string, logarithmic: boolean, count: number): Over {
  if (count < 2 || count > VALUES_MAX)
    return invalid(`a range must have 2 to ${VALUES_MAX} values, not ${count}`);
  for (const kind of KINDS) {
    const [low, high] = [parseQuantity(kind, from), parseQuantity(kind, to)];
    if (!low.ok || !high.ok) continue;
    if (!(low.value < high.value))
      return invalid(`the start of the range, ${from}, must be less than its end, ${to}`);
    if (logarithmic && low.value <= 0)
      return invalid(`a logarithmic range must start above zero, not at ${from}`);
    const values = Array.from({ length: count }, (_, i) => {
      const share = i / (count - 1);
      const value = logarithmic
        ? low.value * (high.value / low.value) ** share
        : low.value + (high.value - low.value) * share;
      if (i === 0) return from;
      if (i === count - 1) return to;
      const short = Number(value.toPrecision(DIGITS));
      return kind === FACTOR
        ? String(isInteger(from) && isInteger(to) ? Math.round(short) : short)
        : formatQuantity(kind, Math.round(short));
    });
    return { ok: true, swept: { path, values: [...new Set(values)] } };
  }
  return invalid(`${from} and ${to} must be quantities of the same kind, such as 50us and 2ms`);
}

/** The ends of a range are always quantities, so quotes around them have no meaning. */
const unquoted = (text: string): string => text.trim().replace(/^(["'])(.*)\1$/, "$2");

const isInteger = (text: string): boolean => /^\d+$/.test(text);

const invalid = (reason: string): Over => ({ ok: false, reason });
