/** The shapes of single values. */

import { optional, type Shape, tolerating } from "./shape.ts";

export const anything: Shape = { expected: "anything", matches: () => true };

export const text: Shape = { expected: "a string", matches: (value) => typeof value === "string" };

export const boolean: Shape = { expected: "true or false", matches: (value) => typeof value === "boolean" };

export const number: Shape = {
  expected: "a number",
  matches: (value) => typeof value === "number" && !Number.isNaN(value),
};

export const nanos: Shape = {
  expected: "a non-negative number of nanoseconds",
  matches: (value) => Number.isFinite(value) && (value as number) >= 0,
};

export const word = (words: readonly string[]): Shape => ({
  expected: `one of ${words.join(", ")}`,
  words,
  matches: (value) => words.includes(value as string),
});

/** Gives a shape a more helpful description, such as one with an example. */
export const describedAs = (expected: string, shape: Shape): Shape => ({ ...shape, expected });

/** Tolerates a number in a string, such as one from an environment variable. */
export const numeric = (shape: Shape): Shape =>
  tolerating(
    shape,
    (value) => typeof value === "string" && value.trim() !== "" && shape.matches(Number(value)),
    Number,
  );

/** An optional boolean. Any other value counts as truthy or falsy. */
export const flag: Shape = optional(tolerating(boolean, () => true, Boolean));

/** Optional text that no result depends on. */
export const remark: Shape = optional(
  tolerating(
    text,
    () => true,
    () => undefined,
  ),
);

/** The result of an invariant's predicate. */
export const verdict: Shape = {
  expected: "true, false or a message",
  matches: (value) => typeof value === "boolean" || typeof value === "string",
};
