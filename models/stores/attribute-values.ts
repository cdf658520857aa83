/** DynamoDB's rules for comparing and adding values. Unlike JavaScript's operators, they never convert a type. */

import { compareTemporal, isTemporal } from "../../sim/structures/temporal.ts";

type Fields = Readonly<Record<string, unknown>>;

/** DynamoDB has no dates, but function code may store them (docs/guides/functions.md). */
type ValueType =
  "absent" | "null" | "Boolean" | "number" | "string" | "binary value" | "date" | "list" | "set" | "map";

export function typeOfValue(value: unknown): ValueType {
  switch (typeof value) {
    case "undefined":
      return "absent";
    case "boolean":
      return "Boolean";
    case "number":
    case "bigint":
      return "number";
    case "string":
      return "string";
  }
  if (value === null) return "null";
  if (Array.isArray(value)) return "list";
  if (value instanceof Set) return "set";
  if (value instanceof Date || isTemporal(value)) return "date";
  return ArrayBuffer.isView(value) || value instanceof ArrayBuffer ? "binary value" : "map";
}

export const isOrdered = (value: unknown): boolean =>
  ["number", "string", "binary value", "date"].includes(typeOfValue(value));

export const fieldsOf = (map: unknown): Fields =>
  map instanceof Map ? Object.fromEntries(map) : (map as Fields);

/** Returns a map's field or a list's element. JavaScript's own properties, such as `constructor`, are absent. */
export function fieldOf(value: unknown, name: string): unknown {
  const type = typeOfValue(value);
  if (type !== "map" && (type !== "list" || name === "length")) return undefined;
  const fields = fieldsOf(value);
  return Object.hasOwn(fields, name) ? fields[name] : undefined;
}

/** Returns a negative number if `a` sorts first, and undefined if the values have no common order. */
export function compare(a: unknown, b: unknown): number | undefined {
  const type = typeOfValue(a);
  if (type !== typeOfValue(b)) return undefined;
  if (type === "string") return compareText(a as string, b as string);
  if (type === "binary value") return compareText(bytesOf(a), bytesOf(b));
  if (type !== "number" && type !== "date") return undefined;
  if (type === "date" && (isTemporal(a) || isTemporal(b))) return compareTemporal(a, b);
  const [left, right] = [a as number, b as number];
  return left < right ? -1 : left <= right ? 0 : 1;
}

/** UTF-8 bytes sort as code points do. JavaScript's `<` would put an emoji before U+E000 to U+FFFF. */
function compareText(a: string, b: string): number {
  let i = 0;
  while (i < a.length && a[i] === b[i]) i++;
  return (a.codePointAt(i) ?? -1) - (b.codePointAt(i) ?? -1);
}

function bytesOf(value: unknown): string {
  const bytes = ArrayBuffer.isView(value)
    ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
    : new Uint8Array(value as ArrayBuffer);
  return Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
}

/** Compares maps, lists and sets by their contents. An undefined field counts as absent. */
export function isEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  const type = typeOfValue(a);
  if (type !== typeOfValue(b)) return false;
  if (type === "set") {
    const [left, right] = [a as Set<unknown>, b as Set<unknown>];
    return left.size === right.size && [...left].every((member) => hasMember(right, member));
  }
  if (type !== "map" && type !== "list") return compare(a, b) === 0;
  const [left, right] = [fieldsOf(a), fieldsOf(b)];
  return Object.keys({ ...left, ...right }).every((name) =>
    isEqual(fieldOf(left, name), fieldOf(right, name)),
  );
}

const hasMember = (set: ReadonlySet<unknown>, member: unknown): boolean =>
  set.has(member) || [...set].some((each) => isEqual(each, member));

/** Returns the sum of two numbers or the union of two sets, and undefined if `found` has another type. */
export function sumOf(found: unknown, amount: unknown): unknown {
  if (found === undefined) return amount;
  if (typeOfValue(found) !== typeOfValue(amount)) return undefined;
  if (!(found instanceof Set)) return decimalSum(found as number | bigint, amount as number | bigint);
  const members = [...found, ...[...(amount as Set<unknown>)].filter((each) => !hasMember(found, each))];
  return new Set(members.map(typeOfValue)).size > 1 ? undefined : new Set(members);
}

/** DynamoDB's numbers are decimal, so 0.1 + 0.2 is 0.3. */
function decimalSum(a: number | bigint, b: number | bigint): number | bigint {
  if (Number.isInteger(Number(a)) && Number.isInteger(Number(b)))
    return typeof a === "number" && typeof b === "number" ? a + b : BigInt(a) + BigInt(b);
  if (!Number.isFinite(Number(a))) return a;
  const terms = [a, b].map((each) => {
    const [, whole, fraction = "", power = "0"] = /^(-?\d+)(?:\.(\d+))?(?:e(.+))?$/.exec(String(each))!;
    return { digits: whole + fraction, exponent: Number(power) - fraction.length };
  });
  const lowest = Math.min(...terms.map(({ exponent }) => exponent));
  const [left, right] = terms.map(({ digits, exponent }) => BigInt(digits + "0".repeat(exponent - lowest)));
  return Number(`${left! + right!}e${lowest}`);
}
