import { expect, test } from "vitest";
import { evaluateExpectations } from "../../../experiments/run/expectations.ts";
import type { Expectation } from "../../../scenarios/format/scenario.ts";
import { quickstartResult } from "../../reports/fixture.ts";

const expectNone = (metric: "count" | "failed"): Expectation => ({
  expression: `append.${metric} = 0`,
  operation: "append",
  metric,
  comparison: "=",
  value: 0,
});
const heldOf = (
  expectations: readonly Expectation[],
  operations = quickstartResult().variants[0]!.operations,
) => evaluateExpectations(expectations, operations, undefined).map(({ held }) => held);

test("failed = 0 holds for a working system, but not for a stalled one", () => {
  expect(heldOf([expectNone("failed")])).toEqual([true]);
  expect(heldOf([expectNone("failed")], [])).toEqual([false]);
  // `count = 0` states that the stall is intended.
  expect(heldOf([expectNone("failed"), expectNone("count")], [])).toEqual([true, true]);
});
