/**
 * Long histories need no recursion, and linear time and memory. A superlinear check would exceed the test
 * timeout.
 */

import { describe, expect, test } from "vitest";
import { generateHistory, type HistoryShape } from "../../bench/histories.ts";
import { check } from "../../histories/check.ts";
import type { Operation } from "../../histories/history.ts";
import { MODELS, type ModelName } from "../../histories/models/models.ts";

const LENGTH = 50_000;
const shape = (object: HistoryShape["object"], concurrency: number): HistoryShape => ({
  object,
  length: LENGTH,
  concurrency,
  seed: 1,
});

const OBJECTS: readonly [HistoryShape["object"], ModelName][] = [
  ["register", "register"],
  ["kv", "kv"],
  ["log", "log"],
  ["queue", "queue"],
];

describe.each(OBJECTS)("%s:", (object, name) => {
  const model = MODELS[name];
  test.each([2, 10, 20])(`${LENGTH} operations of %i clients are linearizable`, (concurrency) => {
    const operations = generateHistory(shape(object, concurrency));
    const result = check({ operations, clock: "nanos" }, model);
    expect(result.verdict).toBe("linearizable");
    expect(result.visited).toBeLessThan(4 * LENGTH);
  });

  test("an incorrect result near the end is found", () => {
    const operations = generateHistory(shape(object, 10));
    expect(check({ operations: spoilt(operations), clock: "nanos" }, model).verdict).toBe("violated");
  });
});

test("a queue with dequeues that never returned is decided without a search", () => {
  const operations = generateHistory(shape("queue", 10)).map((operation): Operation => {
    const isLost = operation.name === "dequeue" && operation.index % 10_000 > 9_990;
    return isLost
      ? { ...operation, outcome: "unknown", output: undefined, returned: Number.POSITIVE_INFINITY }
      : operation;
  });
  const { verdict, visited } = check({ operations, clock: "nanos" }, MODELS.queue);
  expect(verdict).toBe("linearizable");
  expect(visited).toBeLessThan(LENGTH + 1);
});

/** Replaces the output of an operation about 100 from the end with a much earlier output. */
function spoilt(operations: readonly Operation[]): Operation[] {
  const result = [...operations];
  const told = ({ output, name }: Operation) => output !== undefined && output !== null && name !== "append";
  const early = result.findIndex((operation, at) => at > 1_000 && told(operation));
  const late = result.findLastIndex(
    (operation, at) => at < result.length - 100 && told(operation) && operation.name === result[early]!.name,
  );
  result[late] = { ...result[late]!, output: result[early]!.output };
  return result;
}

test("the verdict is unknown at the search limit, and definite without a limit", () => {
  const operations = generateHistory(shape("register", 10));
  const history = { operations, clock: "nanos" } as const;
  expect(check(history, MODELS.register, { visitedMax: 100 })).toMatchObject({
    verdict: "unknown",
    visited: 100,
  });
  expect(check(history, MODELS.register).verdict).toBe("linearizable");
});
