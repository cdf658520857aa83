/**
 * A slice of what `npm run mutations` does at length: the campaign finds bugs that are switched on, raises no alarm at the protocol
 * as designed nor at changes that keep its promises, and reaches every situation it has a mark for.
 */

import { beforeAll, describe, expect, test } from "vitest";
import { runBatch } from "../../../../experiments/fuzz/batch.ts";
import { hunt } from "../../../../experiments/fuzz/hunt.ts";
import { MARKS } from "../../../../models/boki/fuzz/marks.ts";
import { MUTATIONS } from "../../../../models/boki/protocol/mutations.ts";
import type { Bug } from "../../../../models/system/bugs.ts";
import type { Campaign } from "../../../../models/system/fuzz/case.ts";
import { describeFailure } from "../../../../models/system/fuzz/verdict.ts";

const DESIGNED: Campaign = { system: "boki", seed: 1, mutation: "none", calm: false, given: {} };
const RUNS = 500;
type Batch = ReturnType<typeof runBatch>;

describe("the protocol as designed", () => {
  let failed: Batch["failed"];
  let marks: Batch["marks"];
  beforeAll(() => {
    ({ failed, marks } = runBatch(DESIGNED, 0, RUNS));
  });

  test("breaks nothing in a short campaign", () => {
    expect(failed.map(({ run, first }) => `run ${run}: ${describeFailure(first)}`)).toEqual([]);
  });

  test("reaches every situation that there is a mark for", () => {
    expect(Object.keys(MARKS).filter((name) => !Object.hasOwn(marks, name))).toEqual([]);
  });
});

describe("a change that keeps every promise raises no alarm", () => {
  const changes = Object.entries(MUTATIONS).filter(([, { breaks }]) => breaks.length === 0);
  test.each(changes)("%s", (mutation) => {
    const { failed } = runBatch({ ...DESIGNED, mutation }, 0, 60);
    expect(failed.map(({ run, first }) => `run ${run}: ${describeFailure(first)}`)).toEqual([]);
  });
});

describe("a bug is found, breaks what it is expected to break, and is made small", () => {
  const bugs = [
    "cutUsesMax",
    "propagatesOnCreation",
    "frozenBackupAcks",
    "finalizeSkippedWhenThere",
    "futureDropped",
    "sortedShardOrder",
    "appendProgressOffByOne",
    "indexPerRecord",
    "tagsSharedByLogBooks",
    "newerHitKept",
    "evictsUnflushed",
    "childStartsAtZero",
  ] as const satisfies readonly (keyof typeof MUTATIONS)[];

  test.each(bugs)("%s", (name) => {
    const { breaks }: Bug = MUTATIONS[name];
    const campaign = { ...DESIGNED, mutation: name };
    const { found } = hunt({ campaign, runs: 300, shrinkAttempts: 500 });
    expect(found?.names.filter((each) => breaks.includes(each))).not.toEqual([]);
    expect(found?.shrunk.faults).toBeLessThanOrEqual(5);
    expect(found?.shrunk.operations).toBeLessThanOrEqual(20);
  });
});

test("a blocking read that is answered empty without having waited breaks L2 (P17)", () => {
  const { found } = hunt({
    campaign: { ...DESIGNED, seed: 3, given: { defects: ["P17"] } },
    runs: 20,
    shrinkAttempts: 200,
  });
  expect(found?.first).toBe("L2");
  expect(found?.shrunk.operations).toBeLessThanOrEqual(4);
});
