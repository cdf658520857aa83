/**
 * Tests models whose operations are not always enabled, by comparing verdicts on random histories with
 * brute-force enumeration.
 */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { check, checkObject } from "../../../histories/check.ts";
import { explain } from "../../../histories/explain.ts";
import type { Ending, Operation } from "../../../histories/history.ts";
import type { Model } from "../../../histories/model.ts";
import { multiRegister } from "../../../histories/models/multi-register.ts";
import { mutex } from "../../../histories/models/mutex.ts";
import { unorderedQueue } from "../../../histories/models/unordered-queue.ts";
import { timelineOf } from "../../../histories/timeline.ts";
import { isLinearizable, isLinearization, type NaiveObject } from "../oracle.ts";

type Call = Pick<Operation, "name" | "input" | "output">;
const small = fc.integer({ min: 0, max: 2 });
const bare = (name: string): fc.Arbitrary<Call> => fc.constant({ name, input: undefined, output: undefined });

const naiveMutex: NaiveObject<boolean> = {
  initial: false,
  next: (held, { name }) => (held === (name === "acquire") ? [] : [!held]),
};

type Step = [kind: string, register: string, value: unknown];
const step = fc.tuple(fc.constantFrom("read", "write"), fc.constantFrom("x", "y", "z"), fc.option(small));
const transaction = fc
  .array(step, { minLength: 1, maxLength: 2 })
  .map((steps): Call => ({ name: "txn", input: steps, output: steps }));
const naiveRegisters: NaiveObject<Readonly<Record<string, unknown>>> = {
  initial: {},
  next(registers, { input, outcome }) {
    const after = { ...registers };
    for (const [kind, register, value] of input as Step[]) {
      if (kind === "write") after[register] = value;
      else if (outcome === "ok" && (after[register] ?? null) !== value) return [];
    }
    return [after];
  },
};

const naiveBag: NaiveObject<readonly unknown[]> = {
  initial: [],
  next(items, { name, input, output, outcome }) {
    if (name === "enqueue") return [[...items, input]];
    const without = (place: number) => items.filter((_, each) => each !== place);
    // A dequeue with an unknown outcome may have removed any value.
    if (outcome === "unknown") return items.length === 0 ? [items] : items.map((_, place) => without(place));
    if (output === null) return items.length === 0 ? [items] : [];
    const place = items.indexOf(output);
    return place < 0 ? [] : [without(place)];
  },
};
const queueing = fc.oneof(
  small.map((input): Call => ({ name: "enqueue", input, output: undefined })),
  fc.option(small).map((output): Call => ({ name: "dequeue", input: undefined, output })),
);

const moment = fc.integer({ min: 0, max: 12 });
const historyOf = (call: fc.Arbitrary<Call>): fc.Arbitrary<Operation[]> =>
  fc
    .array(fc.tuple(call, moment, moment, fc.constantFrom<Ending>("ok", "ok", "ok", "unknown")), {
      maxLength: 5,
      size: "max",
    })
    .map((all) =>
      all.map(([{ name, input, output }, a, b, outcome], index) => ({
        index,
        process: index,
        key: undefined,
        name,
        input,
        outcome,
        output: outcome === "ok" ? output : undefined,
        invoked: Math.min(a, b),
        returned: outcome === "ok" ? Math.max(a, b) : Number.POSITIVE_INFINITY,
      })),
    );

const subject = <A, B>(model: Model<A>, naive: NaiveObject<B>, call: fc.Arbitrary<Call>) =>
  ({ name: model.name, model, naive, call }) as unknown as {
    name: string;
    model: Model<unknown>;
    naive: NaiveObject<unknown>;
    call: fc.Arbitrary<Call>;
  };

describe.each([
  subject(mutex, naiveMutex, fc.oneof(bare("acquire"), bare("release"))),
  subject(multiRegister, naiveRegisters, transaction),
  subject(unorderedQueue, naiveBag, queueing),
])("$name:", ({ model, naive, call }) => {
  test("the verdict agrees with brute-force enumeration, and the linearization or counterexample is correct", () => {
    const verdicts = { linearizable: 0, violated: 0, unknown: 0 };
    fc.assert(
      fc.property(historyOf(call), (operations) => {
        const { verdict } = check({ operations, clock: "nanos" }, model);
        verdicts[verdict]++;
        expect(verdict).toBe(isLinearizable(operations, naive) ? "linearizable" : "violated");
        if (verdict === "linearizable") {
          const timeline = timelineOf(operations);
          const order = [...checkObject(timeline, model, {}).order].map((each) => timeline.operations[each]!);
          expect(isLinearization(order, operations, naive)).toBe(true);
        } else expect(isLinearizable(explain(operations, model).part, naive)).toBe(false);
      }),
      { numRuns: 600, seed: 7 },
    );
    expect(Math.min(verdicts.linearizable, verdicts.violated)).toBeGreaterThan(50);
  });
});

test("registers that share no transaction are checked separately", () => {
  const operations = ["x", "y", "x"].map(
    (register, index): Operation => ({
      index,
      process: index,
      key: undefined,
      name: "txn",
      outcome: "ok",
      input: [["write", register, index]],
      output: null,
      invoked: index,
      returned: index + 1,
    }),
  );
  const { objects } = check({ operations, clock: "nanos" }, multiRegister);
  expect(objects.map(({ key, operations: count }) => [key, count])).toEqual([
    ["x", 2],
    ["y", 1],
  ]);
});
