/**
 * The stored results of `npm run mutations` cover the mutations in the code, and support what the README
 * claims. CI finds the bugs again with `npm run mutations -- --check`.
 */

import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { regressionsOf } from "../../build/docs/mutation-regressions.ts";
import { bugsOf, isAsExpected, storedResults } from "../../build/docs/mutations.ts";
import { fuzzTargetNames, fuzzTargetOf } from "../../models/registry.ts";
import { rulesOf } from "../../models/system/fuzz/verdict.ts";

const stored = storedResults();

describe.each(fuzzTargetNames())("the results of %s", (system) => {
  const bugs = bugsOf(system);
  const results = stored[system]?.results ?? {};

  test("cover exactly its mutations and defects (run `npm run mutations` if not)", () => {
    expect(Object.keys(results).sort()).toEqual(bugs.map(({ key }) => key).sort());
  });

  test("record every bug as found, and no harmless change", () => {
    expect(bugs.filter((bug) => !isAsExpected(bug, results[bug.key])).map(({ id }) => id)).toEqual([]);
  });

  test("name only invariants that the system has", () => {
    const known = Object.keys(rulesOf(fuzzTargetOf({ system })));
    const named = Object.values(results).flatMap(({ violated }) => violated);
    expect(named.filter((name) => !known.includes(name))).toEqual([]);
  });
});

test("a bug that was missed and a false alarm are both unexpected", () => {
  expect(isAsExpected({ description: "", breaks: ["A1"] }, { runs: 9, violated: [] })).toBe(false);
  expect(isAsExpected({ description: "", breaks: [] }, { runs: 9, violated: ["A1"] })).toBe(false);
});

describe("the check of CI", () => {
  const { results } = stored.boki;
  const regressionsAfter = (change) =>
    regressionsOf(
      "boki",
      results,
      Object.fromEntries(
        Object.entries(results).map(([key, result]) => [key, { ...result, ...change(key) }]),
      ),
    );

  test("accepts the stored results", () => {
    expect(regressionsAfter(() => ({}))).toEqual([]);
  });

  test("rejects a bug that no longer violates an expected invariant", () => {
    const change = (key) => (key === "cutUsesMax" ? { violated: ["X1"] } : {});
    expect(regressionsAfter(change)).toEqual([expect.stringContaining("cutUsesMax")]);
  });

  test("rejects a search that has become slow", () => {
    expect(regressionsAfter(() => ({ runs: 101 }))).toEqual([expect.stringContaining("100 runs")]);
  });
});

test("the README gives the number of bugs that can be injected", () => {
  const bugs = fuzzTargetNames()
    .flatMap(bugsOf)
    .filter(({ isDefect, breaks }) => !isDefect && breaks.length > 0);
  // The whole stack repeats the bugs of its parts.
  const distinct = new Set(bugs.map(({ name, description }) => `${name} ${description}`));
  expect(readFileSync("README.md", "utf8")).toContain(`${distinct.size} bugs`);
});

test("a defect that violates no invariant on its own is shown by a unit test", () => {
  for (const { id, breaks, shownBy } of bugsOf("boki").filter(({ isDefect }) => isDefect)) {
    expect(shownBy === undefined, id).toBe(breaks.length > 0);
    if (shownBy !== undefined)
      expect(readFileSync(shownBy.test, "utf8"), id).toMatch(new RegExp(`\\b${id}\\b`));
  }
});
