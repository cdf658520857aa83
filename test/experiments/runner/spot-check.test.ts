import { expect, test } from "vitest";
import { createSpotCheck } from "../../../experiments/runner/spot-check.ts";

/** Checks two cached results. Recomputing the first gives `again`. */
async function tried(again: unknown, hasPrograms = true) {
  const did: string[] = [];
  const holds = createSpotCheck(async () => did.push("forget"), hasPrograms);
  const make = async () => {
    did.push("again");
    return again;
  };
  return { held: await Promise.all([holds({ p50: 1 }, make), holds({ p50: 2 }, make)]), did };
}

test("one reproduced result validates the whole cache", async () => {
  expect(await tried({ p50: 1, p99: undefined })).toEqual({ held: [true, true], did: ["again"] });
});

test("a mismatch discards the cache before any verdict is returned", async () => {
  expect(await tried({ p50: 3 })).toEqual({ held: [false, false], did: ["again", "forget"] });
});

test("nothing is recomputed without user programs", async () => {
  expect(await tried({ p50: 3 }, false)).toEqual({ held: [true, true], did: [] });
});
