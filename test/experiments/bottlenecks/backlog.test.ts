/** The detection of growing backlogs. */

import { expect, test } from "vitest";
import { growingBacklog } from "../../../experiments/bottlenecks/backlog.ts";
import { MILLISECOND } from "../../../sim/units.ts";

/** A run of one second with a 200 ms warm-up, sampled every 10 ms. */
function backlogOf(waitingAt: (look: number) => number, background = true) {
  const waiting = Array.from({ length: 100 }, (_, look) => waitingAt(look));
  const all = waiting.map(() => 4);
  const place = {
    name: "workers of Mail",
    kind: "workers" as const,
    background,
    count: all,
    busy: all,
    waiting,
  };
  return growingBacklog({ intervalNanos: 10 * MILLISECOND, pools: [place] }, 200 * MILLISECOND);
}

test("a growing backlog is reported with its growth rate", () => {
  expect(backlogOf((look) => look)).toEqual({ place: "workers of Mail", growthPerSecond: 100 });
});

test.each<[string, (look: number) => number]>([
  ["is long but constant", () => 500],
  ["shrinks again", (look) => Math.min(look, 130 - look)],
  ["ran empty in the second half", (look) => (look === 70 ? 0 : look)],
  ["grows only slightly", (look) => Math.ceil(look / 10)],
])("a backlog that %s is not reported", (_, waitingAt) => {
  expect(backlogOf(waitingAt)).toBeUndefined();
});

test("a queue that clients wait for is not reported, because their latency shows it", () => {
  expect(backlogOf((look) => look, false)).toBeUndefined();
});
