import { cases, describeFailure, Mutation, shrink, simulate, sizeOf } from "bokisim";
import * as fc from "fast-check";
import { expect, test } from "vitest";

test("the log's invariants hold under faults", async () => {
  await fc.assert(
    fc.property(cases(), (testCase) => {
      expect(simulate(testCase).failures.map(describeFailure)).toEqual([]);
    }),
    { numRuns: 100, seed: 1 },
  );
}, 60_000);

test("a bug in the index rebuild is found, and shrinks to one crash", async () => {
  const buggy = cases({ faults: { kinds: ["crash"] }, fixed: { mutation: Mutation.indexNeverRebuilt } });
  const sampled = await fc.sample(buggy, { numRuns: 100, seed: 1 });
  const failing = sampled.find((testCase) => simulate(testCase).counts.L3 !== undefined);
  const smallest = shrink(failing!, "L3", { attempts: 200 });
  expect(smallest.case.faults.timed).toMatchObject([{ fault: { kind: "crash" } }]);
  expect(sizeOf(smallest.case).operations).toBeLessThanOrEqual(2);
}, 60_000);
