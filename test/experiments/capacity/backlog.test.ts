/** Which backlogs keep growing. */

import { expect, test } from "vitest";
import { growingBacklog } from "../../../experiments/capacity/backlog.ts";
import { MILLISECOND } from "../../../sim/units.ts";

/** A second, looked at every 10 ms and measured from 200 ms on. */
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
  return growingBacklog({ intervalNanos: 10 * MILLISECOND, places: [place] }, 200 * MILLISECOND);
}

test("a backlog that keeps growing is told with its rate", () => {
  expect(backlogOf((look) => look)).toEqual({ place: "workers of Mail", growthPerSecond: 100 });
});

test.each<[string, (look: number) => number]>([
  ["is long and stays so", () => 500],
  ["shrinks again", (look) => Math.min(look, 130 - look)],
  ["ran empty meanwhile", (look) => (look === 70 ? 0 : look)],
  ["grows by a few", (look) => Math.ceil(look / 10)],
])("one that %s is not", (_, waitingAt) => {
  expect(backlogOf(waitingAt)).toBeUndefined();
});

test("one that clients wait for is left to their latency", () => {
  expect(backlogOf((look) => look, false)).toBeUndefined();
});
