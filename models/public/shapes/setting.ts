/** The shape of a system's setting. */

import type { Setting } from "../settings.ts";
import { isObject, listOf, objectOf, tableOf, withRule } from "./containers.ts";
import { conform, optional, type Shape, tolerating } from "./shape.ts";
import { anything, boolean, describedAs, number, numeric, remark, text, word } from "./values.ts";

const amount = numeric(number);
const distribution: Shape = { expected: "a distribution", matches: isObject };

/** The shape of a value, by the kind of its setting. */
const VALUES: Readonly<Record<Setting["kind"], Shape>> = {
  count: amount,
  counts: tableOf("an object of numbers", amount),
  number: amount,
  factor: amount,
  factors: distribution,
  time: numeric(describedAs("a number of nanoseconds, such as 10 * MILLISECOND", number)),
  times: distribution,
  cost: amount,
  size: numeric(describedAs("a number of bytes", number)),
  bitRate: amount,
  byteRate: amount,
  share: amount,
  onOff: tolerating(
    boolean,
    (value) => [0, 1, "on", "off"].includes(value as never),
    (value) => value === 1 || value === "on",
  ),
  word: tolerating(text, (value) => typeof value === "number" || typeof value === "boolean"),
};

const EXPECTED = "a setting from count, time, size, fraction, onOff or oneOf";

function settingOf(strict: Shape): Shape {
  const value = tolerating(strict, (given) => given === null);
  const values = listOf("a list of values", value);
  // The fuzzer cannot pick from an empty list.
  const tried = optional({
    ...values,
    read: (list: readonly unknown[], at) => (list.length === 0 ? undefined : conform(values, list, at)),
  });
  const bound = optional(
    tolerating(
      amount,
      () => true,
      () => undefined,
    ),
  );
  const fields = objectOf<Setting>(EXPECTED, {
    kind: word(Object.keys(VALUES)),
    byDefault: value,
    description: remark,
    says: remark,
    source: remark,
    provenance: remark,
    words: optional(listOf("a list of words", value)),
    min: bound,
    max: bound,
    least: bound,
    most: bound,
    fuzzValues: tried,
    drawn: tried,
    formerName: optional(text),
    formerValues: optional(tableOf("an object of words", text)),
    inCases: optional(value),
  });
  return withRule<Setting>(fields, ({ kind, words = [] }) =>
    kind === "word" && words.length === 0 ? "needs a list of at least one word" : undefined,
  );
}

const BY_KIND = new Map<unknown, Shape>(
  Object.entries(VALUES).map(([kind, value]) => [kind, settingOf(value)]),
);

export const SETTING: Shape = {
  expected: EXPECTED,
  matches: (value) => isObject(value) && value.kind !== undefined,
  read: (setting: Setting, at) => conform(BY_KIND.get(setting.kind) ?? settingOf(anything), setting, at),
};
