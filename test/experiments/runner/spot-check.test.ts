import { expect, test } from "vitest";
import { createSpotCheck } from "../../../experiments/runner/spot-check.ts";

/** What several results are taken for, where the first is done again. */
async function tried(again: unknown, hasPrograms = true) {
  const did: string[] = [];
  const holds = createSpotCheck(async () => did.push("forget"), hasPrograms);
  const make = async () => {
    did.push("again");
    return again;
  };
  return { held: await Promise.all([holds({ p50: 1 }, make), holds({ p50: 2 }, make)]), did };
}

test("one result of a program that is the same again stands for all", async () => {
  expect(await tried({ p50: 1, p99: undefined })).toEqual({ held: [true, true], did: ["again"] });
});

test("all results are dropped where one is another by now, before anything new is among them", async () => {
  expect(await tried({ p50: 3 })).toEqual({ held: [false, false], did: ["again", "forget"] });
});

test("where there are no programs nothing is done again", async () => {
  expect(await tried({ p50: 3 }, false)).toEqual({ held: [true, true], did: [] });
});
