/** The tables and warnings of an application that measures several operations. */

import { beforeAll, expect, test } from "vitest";
import { simulate } from "../../../experiments/library.ts";
import type { ScenarioResult, VariantResult } from "../../../experiments/result/result.ts";
import { omittedWaitWarnings } from "../../../experiments/run/sample-warnings.ts";
import { renderTable } from "../../../reports/render/table.ts";

const DECLARED = ["read", "write", "condWrite", "invoke"];

let result: ScenarioResult;

beforeAll(async () => {
  const set = ["duration=300ms", "warmup=100ms"];
  result = await simulate("workflow-operations", { set, jobs: 1 });
});

/** Returns the measured operations in the rows of the terminal's table. */
const shownIn = (variants: readonly VariantResult[]): string[] =>
  renderTable({ ...result, variants }, { details: false, colour: false })
    .split("\n")
    .flatMap((line) => /\b(read|write|condWrite|invoke) {2,}\d/.exec(line)?.[1] ?? []);

test("the terminal shows every measured operation of every variant, in the declared order", () => {
  expect(shownIn(result.variants)).toEqual([...DECLARED, ...DECLARED, ...DECLARED]);
  expect(shownIn(result.variants.slice(0, 1))).toEqual(DECLARED);
});

test("the measured operations are also shown if each is too rare to be the main one", () => {
  const rare = result.variants.map((variant) => ({
    ...variant,
    main: "request",
    operations: variant.operations.map((each) =>
      each.operation === "request" ? { ...each, count: 4 * each.count } : each,
    ),
  }));
  expect(shownIn(rare)).toEqual([...DECLARED, ...DECLARED, ...DECLARED]);
});

test("only an application with a single measurement is warned that it omits most of the wait", () => {
  expect(result.variants.flatMap(({ warnings }) => warnings)).toEqual([]);
  const { operations } = result.variants[0]!;
  const single = operations.filter(({ operation }) => operation === "request" || operation === "read");
  expect(omittedWaitWarnings(single, "read")).toHaveLength(1);
});
