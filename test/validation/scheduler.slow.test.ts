/** The host model against a recording of Linux (docs/results/validation.md). */

import { readFileSync } from "node:fs";
import { beforeAll, expect, test } from "vitest";
import { schedulerTable } from "../../bench/validation/page.ts";
import { CLOSE_FACTOR, compareWithLinux, factorsOf } from "../../bench/validation/scheduler.ts";
import { WORKLOADS } from "../../bench/validation/scheduler-workloads.ts";

let classes = [];
beforeAll(() => {
  classes = compareWithLinux();
}, 120_000);

test("the simulation gets the recorded requests", () => {
  expect(classes.map((each) => each.simulatedCount)).toEqual(classes.map((each) => each.linuxCount));
});

test("at least 36 of the 48 percentiles are close to Linux's, and none is beyond a factor of 3", () => {
  const factors = classes.flatMap(factorsOf);
  expect(factors).toHaveLength(48);
  expect(factors.filter((factor) => factor <= CLOSE_FACTOR).length).toBeGreaterThanOrEqual(36);
  expect(Math.max(...factors)).toBeLessThanOrEqual(3);
});

test("a request costs a few events for each burst, however long the bursts are", () => {
  for (const { workload, eventsPerRequest } of classes) {
    const bursts = Math.max(...Object.values(WORKLOADS[workload].types).map(({ bursts = 1 }) => bursts));
    expect(eventsPerRequest, workload).toBeLessThan(5 + 3 * bursts);
  }
});

test("the validation page has these results", () => {
  expect(readFileSync("docs/results/validation.md", "utf8")).toContain(schedulerTable(classes));
});
