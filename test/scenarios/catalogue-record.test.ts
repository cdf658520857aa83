/** The record that `npm run catalogue` writes. catalogue-sample.slow.test.ts compares it with new runs. */

import { expect, test } from "vitest";
import { expectedStatus } from "../../build/catalogue/saved-runs.ts";
import { catalogue, FIRST_SCENARIOS } from "../../scenarios/format/catalogue.ts";
import { approximateTime, CATALOGUE_RECORD } from "../../scenarios/format/catalogue-record.ts";

test("the record covers exactly the built-in scenarios", () => {
  const advice = "Run `npm run catalogue -- --missing`, and delete the entries of removed scenarios";
  expect(Object.keys(CATALOGUE_RECORD), advice).toEqual(catalogue().map(({ name }) => name));
});

test("every scenario passes, unless it exists to show a failure", () => {
  const wrong = Object.entries(CATALOGUE_RECORD).filter(
    ([name, { status }]) => status !== expectedStatus(name),
  );
  expect(wrong, "Fix the cause, and run `npm run catalogue -- NAME`").toEqual([]);
});

// Entries can come from different machines, so this catches only a scenario that is clearly too long.
test.each(FIRST_SCENARIOS)("%s costs less than twice as much as quickstart", (name) => {
  const advice = `Shorten it if necessary, and run \`npm run catalogue -- quickstart ${name}\``;
  expect(CATALOGUE_RECORD[name]?.cpuSeconds, advice).toBeLessThan(2 * CATALOGUE_RECORD.quickstart.cpuSeconds);
});

test.each([
  [1.2, "5 s"],
  [13, "15 s"],
  [34, "30 s"],
  [56, "1 min"],
  [400, "7 min"],
])("%d CPU seconds are shown as %s", (cpuSeconds, text) => {
  expect(approximateTime(cpuSeconds)).toBe(text);
});
