/** The log and store operations of the published workloads, compared with the counts of the released code. */

import { describe, expect, test } from "vitest";
import type { WorkflowSettings } from "../../../../models/functions/workflow-settings.ts";
import { WORKFLOW_DEFAULTS } from "../../../../models/functions/workflow-settings.ts";
import { nearestOf } from "../../../../models/workloads/travel.ts";
import { createApplication } from "./workflows.ts";

/** Function calls, log appends and reads, and store reads and writes. */
type Totals = readonly number[];

function totalsOf(
  application: string,
  library: WorkflowSettings["library"],
  request: string,
  variables: Readonly<Record<string, number>>,
): Totals {
  const world = createApplication(application, { ...WORKFLOW_DEFAULTS, library });
  const run = world.request(request, variables);
  world.finish();
  expect(run.state).toBe("ended");
  const { append = 0, readNext = 0, readPrev = 0 } = world.counts;
  const { get = 0, query = 0, scan = 0, update = 0, delete: deleted = 0 } = world.counts;
  return [world.runs.length, append, readNext + readPrev, get + query + scan, update + deleted];
}

const FAR = { north: 470, east: 0 };
const NEAR = { north: 200, east: 110 };

test("half of the searched locations are near hotels", () => {
  const hotels = Array.from({ length: 80 }, (_, i) => i + 1);
  const counts = new Array<number>(6).fill(0);
  for (let north = 0; north <= 480; north += 3)
    for (let east = 0; east <= 325; east += 3) counts[nearestOf(hotels, { north, east }).length]!++;
  const sum = counts.reduce((all, each) => all + each);
  expect(counts[0]! / sum).toBeCloseTo(0.485, 2);
  expect(counts[5]! / sum).toBeCloseTo(0.503, 2);
});

describe("operation counts match the released code", () => {
  test.for<[string, string, Readonly<Record<string, number>>, Totals, Totals, Totals]>([
    ["travel", "search", FAR, [4, 15, 13, 1, 0], [4, 0, 0, 1, 15], [4, 0, 0, 1, 0]],
    ["travel", "search", NEAR, [4, 15 + 5, 13 + 10, 1 + 5, 0], [4, 0, 0, 1 + 10, 15 + 5], [4, 0, 0, 6, 0]],
    ["travel", "recommend", {}, [2, 7, 6, 1, 0], [2, 0, 0, 1, 7], [2, 0, 0, 1, 0]],
    ["travel", "login", {}, [2, 7, 6, 1, 0], [2, 0, 0, 2, 7], [2, 0, 0, 1, 0]],
    ["travel", "reserve", {}, [7, 42, 50, 2, 3], [7, 0, 0, 24, 54], [5, 0, 0, 2, 3]],
    ["movie", "review", {}, [15, 85, 85, 9, 9], [15, 0, 0, 27, 97], [15, 0, 0, 9, 10]],
  ])("%s: %s %o", ([application, request, variables, bokiflow, beldi, unsafe]) => {
    expect(totalsOf(application, "bokiflow", request, variables)).toEqual(bokiflow);
    expect(totalsOf(application, "beldi", request, variables)).toEqual(beldi);
    expect(totalsOf(application, "unsafe", request, variables)).toEqual(unsafe);
  });
});
