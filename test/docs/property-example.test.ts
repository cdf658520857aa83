import { cases, describeFailure, Mutation, shrink, simulate, sizeOf } from "bokisim";
import fc from "fast-check";
import { expect, test } from "vitest";

/** Fault-free cases with up to three nodes of each role and up to eight calls. */
const faultFree = {
  cluster: { nodesMax: 3 },
  workload: { callsMax: 8 },
  faults: false,
  reconfigurationsMax: 0,
} as const;

test("the log's invariants hold for any cluster and workload", () => {
  fc.assert(
    fc.property(cases(faultFree), (testCase) => {
      expect(simulate(testCase).failures.map(describeFailure)).toEqual([]);
    }),
    { numRuns: 100, seed: 1 },
  );
});

test("a bug in readPrev is found, and shrinks to one append and one read", () => {
  const buggy = cases({ ...faultFree, fixed: { mutation: Mutation.readPrevStrict } });
  const property = fc.property(buggy, (testCase) => simulate(testCase).counts.R1 === undefined);
  const { counterexample } = fc.check(property, { numRuns: 100, seed: 1 });
  const smallest = shrink(counterexample![0], "R1", { attempts: 500 });
  expect(sizeOf(smallest.case)).toMatchObject({ faults: 0, operations: 2 });
});
