/** The raw records of a history file (operations or events), and helpers for validating them. */

import { closest, distance } from "fastest-levenshtein";
import type { Ignored } from "../ignored.ts";
import type { Model } from "../model.ts";
import { HistoryError, type HistoryProblem } from "../problems.ts";

/** One record of the file, with its line number if the format has one record per line. */
export interface Item {
  readonly fields: Readonly<Record<string, unknown>>;
  readonly line: number | undefined;
}

/** The parts of a model that are needed to validate a history. */
export type Vocabulary = Pick<Model<never>, "name" | "operations" | "problem">;

/** Collects validation errors, so that all of them can be reported together. */
export class ValidationErrors {
  readonly problems: HistoryProblem[] = [];
  /** Maps each field name seen so far to the known field that it may be a misspelling of. */
  private readonly meant = new Map<string, string>();

  add({ line }: Pick<Item, "line">, operation: number, field: string, message: string): void {
    this.problems.push({ ...(line !== undefined && { line }), operation, field, message });
  }

  /** Unknown fields are ignored and counted, unless one looks like a misspelling of a known one. */
  checkNames(item: Item, operation: number, known: readonly string[]): void {
    for (const name in item.fields) {
      let meant = this.meant.get(name);
      if (meant === undefined) this.meant.set(name, (meant = misspellingOf(name, known)));
      if (meant === NOTHING || meant in item.fields) continue;
      this.add(item, operation, name, `is not a known field; did you mean "${meant}"?`);
    }
  }

  /**
   * Rejects an operation that counts as successful although a field that is not part of the format disagrees.
   */
  checkSuccess(item: Item, operation: number, remedy: string): void {
    for (const name in item.fields) {
      if (!FAILURE_SIGNS.get(name)?.(item.fields[name])) continue;
      const message = `is ${shown(item.fields[name])}, but this field is not read and the operation would count as successful; ${remedy}`;
      this.add(item, operation, name, message);
    }
  }

  /**
   * Returns the number of unknown field names that `checkNames` has seen, under a label that lists the first
   * few.
   */
  unknownFields(known: readonly string[]): Ignored {
    const names = [...this.meant.keys()].filter((name) => !known.includes(name) && !FOREIGN.includes(name));
    const listed = `${names.slice(0, 5).join(", ")}${names.length > 5 ? ", ..." : ""}`;
    return { [`unknown field(s) [${listed}]`]: names.length };
  }

  throwIfAny(): void {
    if (this.problems.length > 0) throw new HistoryError(this.problems);
  }
}

/**
 * Fields that Jepsen or `run --history` writes, and that no model except `logbook` reads. They are neither
 * misspellings nor worth a mention.
 */
const FOREIGN = [
  "node",
  "keys",
  "index",
  "error",
  "final?",
  "rebalance-log",
  "seek-to-beginning?",
  "call",
  "after",
  "attempt",
  "abandonedNanos",
  "queuedNanos",
];
const NOTHING = "";

const isSet = (value: unknown): boolean => Boolean(value) && value !== "false";
const isFalse = (value: unknown): boolean => value === false || value === "false" || value === 0;
const isBadStatus = (value: unknown): boolean =>
  value !== null &&
  !/^:?(ok|success(ful)?|succeeded|done|completed?|committed|true|0|2\d\d|)$/i.test(String(value));
const isFailureWord = (value: unknown): boolean =>
  typeof value === "string" && /^:?(fail|err|abort|time.?(d.?)?out|unknown|info$)/i.test(value);

/** Fields with which other loggers report the outcome, each with a test for "did not succeed". */
const FAILURE_SIGNS = new Map<string, (value: unknown) => boolean>([
  ["status", isBadStatus],
  ["outcome", isBadStatus],
  ["result", isFailureWord],
  ["state", isFailureWord],
  ["ok", isFalse],
  ["success", isFalse],
  ["succeeded", isFalse],
  ["committed", isFalse],
  ["failed", isSet],
  ["aborted", isSet],
  ["error", isSet],
  ["err", isSet],
  ["exception", isSet],
  ["timedOut", isSet],
  ["timeout", (value) => value === true],
]);

function misspellingOf(name: string, known: readonly string[]): string {
  if (known.includes(name) || FOREIGN.includes(name)) return NOTHING;
  // Almost any short name is two edits away from "f" or "key", so only swapped letters count.
  const letters = (word: string): string => [...word].sort().join("");
  if (name.length < 4) return known.find((each) => letters(each) === letters(name)) ?? NOTHING;
  const nearest = closest(name, known);
  return distance(name, nearest) > 2 ? NOTHING : nearest;
}

/**
 * The maximum nesting depth of a value. Values are processed recursively, and the stack holds only a few
 * thousand calls.
 */
export const DEPTH_MAX = 500;

/** Whether the value is nested more than `left` levels deep. This includes cyclic values. */
export function isTooDeep(value: unknown, left = DEPTH_MAX): boolean {
  if (typeof value !== "object" || value === null) return false;
  if (left === 0) return true;
  for (const each of Object.values(value)) if (isTooDeep(each, left - 1)) return true;
  return false;
}

/** Formats a value for an error message, truncated to 60 characters. */
export function shown(value: unknown): string {
  const text = value === undefined ? "missing" : (JSON.stringify(value) ?? String(value));
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}

export const isIdentity = (value: unknown): value is string | number =>
  typeof value === "string" || typeof value === "number";

const ISO_TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d+))? ?(Z|[+-]\d\d:?\d\d)?$/i;

/**
 * Converts bigints, long integers that were read as strings, and ISO 8601 times (UTC by default) to
 * nanoseconds. Rounding can make two times equal, and so concurrent, but never reverses them.
 */
export function timeIn(value: unknown): unknown {
  if (typeof value === "bigint") return Number(value);
  if (value instanceof Date) return value.getTime() * 1e6;
  if (typeof value !== "string") return value;
  if (/^-?\d{16,}$/.test(value)) return Number(value);
  const [, day, time, fraction = "0", zone = "Z"] = ISO_TIME.exec(value) ?? [];
  if (day === undefined) return value;
  return Date.parse(`${day}T${time}${zone.toUpperCase()}`) * 1e6 + Number(`0.${fraction}`) * 1e9;
}

export const isTime = (value: unknown): value is number =>
  typeof value === "number" && Number.isFinite(value);
