/**
 * A short version of `npm run mutations`. The fuzzer must find injected bugs, report nothing for the correct
 * protocol or for harmless mutations, and reach every coverage mark.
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

  test("violates no invariant in a short campaign", () => {
    expect(failed.map(({ run, first }) => `run ${run}: ${describeFailure(first)}`)).toEqual([]);
  });

  test("reaches every coverage mark", () => {
    expect(Object.keys(MARKS).filter((name) => !Object.hasOwn(marks, name))).toEqual([]);
  });
});

describe("a harmless mutation causes no violation", () => {
  const changes = Object.entries(MUTATIONS).filter(([, { breaks }]) => breaks.length === 0);
  test.each(changes)("%s", (mutation) => {
    const { failed } = runBatch({ ...DESIGNED, mutation }, 0, 60);
    expect(failed.map(({ run, first }) => `run ${run}: ${describeFailure(first)}`)).toEqual([]);
  });
});

describe("an injected bug is found and violates the expected invariant", () => {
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
    const { failed } = runBatch({ ...DESIGNED, mutation: name }, 0, 300, true);
    const violated = failed.flatMap(({ names }) => names);
    expect(violated.filter((each) => breaks.includes(each))).not.toEqual([]);
  });
});

test("a blocking read that returns empty without waiting violates L2 (P17)", () => {
  const { found } = hunt({
    campaign: { ...DESIGNED, seed: 3, given: { defects: ["P17"] } },
    runs: 20,
    shrinkAttempts: 200,
  });
  expect(found?.first).toBe("L2");
  expect(found?.shrunk.operations).toBeLessThanOrEqual(4);
});
