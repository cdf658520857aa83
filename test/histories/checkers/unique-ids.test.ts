import { expect, test } from "vitest";
import { uniqueIds } from "../../../histories/checkers/unique-ids.ts";
import type { Operation } from "../../../histories/history.ts";

const generated = (ids: readonly unknown[]): Operation[] =>
  ids.map((output, index) => ({
    index,
    process: 0,
    name: "generate",
    key: undefined,
    input: null,
    output,
    outcome: output === undefined ? "failed" : "ok",
    invoked: 2 * index,
    returned: output === undefined ? Number.POSITIVE_INFINITY : 2 * index + 1,
  }));
const resultOf = (ids: readonly unknown[]) =>
  uniqueIds.check({ operations: generated(ids), clock: "events" }, {});

test("distinct ids are valid", () => {
  expect(resultOf([1, "1", [1, 2], [2, 1]]).verdict).toBe("valid");
});

test("a duplicate id is reported with the operations that returned it", () => {
  const { verdict, anomalies } = resultOf([7, 8, 9, 8]);
  expect(verdict).toBe("invalid");
  expect(anomalies).toMatchObject([{ name: "duplicated", count: 1, cases: [{ value: 8 }] }]);
  expect(anomalies[0]!.cases[0]!.operations.map(({ index }) => index)).toEqual([1, 3]);
});

test("without any id the verdict is unknown", () => {
  expect(resultOf([undefined]).verdict).toBe("unknown");
});
