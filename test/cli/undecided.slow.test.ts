/** A search for a serial order of the workflows that gives up does not pass silently. */

import { expect, test } from "vitest";
import { activityOf, activityWarnings, mergeActivity } from "../../experiments/fuzz/activity.ts";
import { runWithTimeline } from "../../scenarios/cases/timeline.ts";
import { openCase } from "../../scenarios/systems/open-case.ts";
import { folderWith } from "../package/folder.ts";
import { command } from "./command.ts";

/** Each read takes one of the search's 3,000 states. The input has no `group`, as in a hand-written case. */
function caseWith(count) {
  const input = { steps: Array(32).fill({ op: "read", table: "plain", key: 0 }) };
  const requests = [
    { count, connections: 4, operations: [{ op: "workflow", method: "Program.Run", input }] },
  ];
  return JSON.stringify({ format: "bokisim-case-2", case: { system: "nightcore-boki", seed: 1, requests } });
}

test.each([
  [2, false],
  [95, true],
])("run warns of a case with %i programs: %s", async (count, warns) => {
  const { status, err } = await command(folderWith({ "case.yaml": caseWith(count) }), ["run", "case.yaml"]);
  expect([status, err.includes("gave up")]).toEqual([0, warns]);
});

test("a campaign counts the runs in which the search gave up", () => {
  const opened = [2, 95].map((count) => openCase(caseWith(count), "case.yaml"));
  const [small, large] = opened.map((each) => activityOf(runWithTimeline(each.system, each.case).simulation));
  const warningsOf = (...runs) => activityWarnings(opened[0].system, {}, runs.reduce(mergeActivity));
  expect(warningsOf(small, small)).toEqual([]);
  expect(warningsOf(large, small, large)).toEqual([expect.stringContaining("in 2 runs")]);
});
