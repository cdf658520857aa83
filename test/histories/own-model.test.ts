/** Tests the example model in histories/model.ts, which has few optional members. */

import { expect, test } from "vitest";
import { check } from "../../histories/check.ts";
import { explain } from "../../histories/explain.ts";
import { historyOf, parseHistory } from "../../histories/format/read.ts";
import type { Model } from "../../histories/model.ts";
import { MODELS } from "../../histories/models/models.ts";

const counter: Model<number> = {
  name: "counter",
  operations: ["add", "get"],
  initial: () => 0,
  step(state, { name, input, output, outcome }) {
    if (name === "add") return state + (input as number);
    return outcome === "unknown" || output === state ? state : undefined;
  },
  isReadOnly: ({ name }) => name === "get",
  identify: (state) => state,
};

const history = (last: number) =>
  parseHistory(
    JSON.stringify([
      { process: 0, operation: "add", input: 2, invokedNanos: 0, returnedNanos: 30 },
      { process: 1, operation: "add", input: 3, invokedNanos: 10, returnedNanos: 40 },
      { process: 2, operation: "get", output: 3, invokedNanos: 20, returnedNanos: 50 },
      { process: 3, operation: "add", input: 10, invokedNanos: 25 },
      { process: 2, operation: "get", output: last, invokedNanos: 60, returnedNanos: 70 },
    ]),
    counter,
  );

test("a custom model is checked like a built-in one", () => {
  expect(check(history(5), counter).verdict).toBe("linearizable");
  expect(check(history(15), counter).verdict).toBe("linearizable");
  expect(check(history(2), counter).verdict).toBe("violated");
});

test("its violations are explained with the states as JSON and without irrelevant reads", () => {
  const { operation, part, states } = explain(history(2).operations, counter);
  expect(operation.index).toBe(4);
  expect(part.map(({ index }) => index)).toEqual([0, 1, 3, 4]);
  expect(states).toEqual([
    { state: "5", expected: undefined, possible: false },
    { state: "15", expected: undefined, possible: false },
  ]);
});

test("the doc comment of Model contains this model", async () => {
  const { readFileSync } = await import("node:fs");
  const comment = readFileSync("histories/model.ts", "utf8");
  const test = readFileSync("test/histories/own-model.test.ts", "utf8");
  const model = /const counter: Model<number> = \{[\s\S]*?\n\};/.exec(test)![0];
  expect(comment.replaceAll(/^ \* {5}/gm, "")).toContain(model);
});

test.each<[written: unknown, other: unknown]>([
  [new Set([1, 2]), new Set([1, 3])],
  [new Map([["a", 1]]), new Map([["a", 2]])],
  [new Date(1), new Date(2)],
])("values built by programs are compared by content: %o", (written, other) => {
  const start = process.hrtime.bigint();
  const verdictOf = (output: unknown) => {
    const values = [
      { process: 0, operation: "write", input: written, invokedNanos: start, returnedNanos: start + 9_000n },
      {
        process: 0,
        operation: "read",
        output,
        invokedNanos: start + 99_000n,
        returnedNanos: start + 999_000n,
      },
    ];
    return check(historyOf(values, MODELS.register), MODELS.register).verdict;
  };
  expect(verdictOf(structuredClone(written))).toBe("linearizable");
  expect(verdictOf(other)).toBe("violated");
});
