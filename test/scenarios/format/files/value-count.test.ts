import { expect, test } from "vitest";
import { readSource } from "../../../../scenarios/format/files/source.ts";
import { offsetOfValue } from "../../../../scenarios/format/files/value-count.ts";

test.each([
  ["a: 1\nb: 2\nc: 3\n", 3],
  ["- a\n- - b\n", 3],
  ["[1, [2], [], {a: 1, b: 2},]", 7],
  ["# a: 1\n\n# - b, c\nd: |\n  - e: 1\n  - f\ng: 'h: 1,\n  # i\n  # j'\nk: 1\n", 3],
])("%j has %i values", (text, values) => {
  expect(offsetOfValue(text, values)).toBeDefined();
  expect(offsetOfValue(text, values + 1)).toBe(undefined);
});

test.each(["[", "]", '"a" ', "&a ", "? a\n", "---\n"])(
  "endless repetition of %j reaches the limit",
  (part) => {
    expect(offsetOfValue(part.repeat(100), 10)).toBeLessThan(25 * part.length);
  },
);

test("a text with too many values is rejected at the right position without being parsed", () => {
  // The parser would report the unclosed bracket instead.
  const { problems } = readSource(`# one\n# two\nx: [\n${" 1,\n".repeat(100_000)}`, "long.yaml");
  expect(problems).toMatchObject([
    { line: 100_002, message: expect.stringContaining("more than 100000 values") },
  ]);
});
