/** Reports treat a warning by its kind and subject, and read the sentences of old results. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { amountOf } from "../../../experiments/run/warnings.ts";
import { distinctWarnings } from "../../../experiments/warnings/merge.ts";
import { shownWarnings, storeWarnings, warningsIn } from "../../../experiments/warnings/stored.ts";
import { textsOf, warning } from "../../../models/system/run/warning.ts";
import { qualificationsOf } from "../../../reports/documents/run/summary.ts";
import { warningSentences } from "../../../reports/documents/studies/run-warnings.ts";

test("the wording does not decide which warnings a study shows", () => {
  const identity = fc.tuple(
    fc.constantFrom("throttledKey", "stuckOperations", "failureCount"),
    fc.constantFrom("", "a", "key 1", "key 2"),
  );
  // These resemble sentences that old results treat specially, or differ only in their figures.
  const wording = fc.constantFrom("3 appends failed.", 'The design "d" waives I1.', "1 late.", "20 late.");
  const run = fc.uniqueArray(fc.tuple(identity, wording), {
    selector: ([each]) => each.join(),
    maxLength: 4,
  });
  fc.assert(
    fc.property(fc.array(run, { minLength: 1, maxLength: 4 }), (given) => {
      const runs = given.map((each) => {
        const all = each.map(([[kind, subject], text], i) => warning(kind, subject, text + " ".repeat(i)));
        return storeWarnings(shownWarnings(JSON.parse(JSON.stringify(storeWarnings(all)))));
      });
      const raised = given.flat().flatMap(([each]) => (each[0] === "failureCount" ? [] : each.join()));
      const distinct = distinctWarnings(runs);
      expect(distinct.map(({ kind, subject }) => [kind, subject].join())).toEqual([...new Set(raised)]);
      for (const { kind, subject, text } of distinct) {
        const count = raised.filter((each) => each === [kind, subject].join()).length;
        expect(/In (\d+) of/.exec(text)?.[1]).toBe(count < runs.length ? String(count) : undefined);
      }
      const points = runs.map((each) => ({ warnings: warningsIn(each), where: "" }));
      expect(warningSentences(points, "")).toHaveLength(Math.min(7, distinct.length));
    }),
    { seed: 1, numRuns: 300 },
  );
});

test("two warnings of one run stay apart, even with the same kind and subject", () => {
  const run = storeWarnings([warning("field", "rate", "Too low."), warning("field", "rate", "Unused.")]);
  expect(textsOf(distinctWarnings([run, run]))).toEqual(["Too low.", "Unused."]);
});

test("the sentences of an old result keep their meaning", () => {
  const design = 'The design "d" waives these invariants, so they are never checked: A3.';
  const fault = '"crash engine-1" at 2s never fired in 1 of 2 replications';
  const old = { warnings: ["1,200 appends failed.", design, `${fault}: it was not due.`, "Something else."] };
  expect(textsOf(shownWarnings(old))).toEqual(old.warnings.slice(1));
  expect(warningSentences([{ warnings: warningsIn(old), where: "" }], "")[0]).toBe(design);
  expect(qualificationsOf([{ ...old, expectations: [] }])).toEqual([`the fault ${fault}`]);
});

test("an old and a new result share a warning", () => {
  const current = storeWarnings([warning("stuckOperations", "append", "7 appends had been waiting.")]);
  const old = { warnings: ["1 append had been waiting."] };
  expect(textsOf(distinctWarnings([old, current]))).toEqual(old.warnings);
  expect(textsOf(distinctWarnings([current, old]))).toEqual(current.warnings);
});

test.each([
  [8, "collection round", "8 collection rounds"],
  [1, "collection round", "1 collection round"],
  [2, "page load", "2 page load operations"],
  [2, "push to cache", "2 push to cache operations"],
  [2, "push", "2 pushes"],
  [2, "call", "2 call operations"],
  [2, "call writers", "2 calls of writers"],
  [1, "request read home", "1 read home request"],
  [2, "handler Text", "2 Text handlers"],
])("%i of %s is written as %s", (count, operation, text) => {
  expect(amountOf(count, operation)).toBe(text);
});
