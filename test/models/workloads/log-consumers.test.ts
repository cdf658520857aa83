import { expect, test } from "vitest";
import { produceToLog } from "../../../models/workloads/log-consumers.ts";
import { MILLISECOND } from "../../../sim/units.ts";

const PRODUCER = { shards: 4, size: 100, interval: 8 * MILLISECOND, messages: 0 };

/**
 * Returns a producer's sleep before its push, when every random choice falls at this fraction of its range.
 */
function sleepBeforePush(known: unknown, share: number): number {
  const steps = produceToLog(PRODUCER, known);
  let nanos = 0;
  for (let step = steps.next(); step.done !== true && step.value.op !== "append";) {
    const { value: request } = step;
    if (request.op === "sleep") nanos += request.nanos;
    step = steps.next(request.op === "choose" ? Math.floor(share * request.options) : 0);
  }
  return nanos;
}

test("a producer starts at a random offset within its interval, and then keeps its pace", () => {
  expect([0, 0.25, 0.75].map((share) => sleepBeforePush(undefined, share) / MILLISECOND)).toEqual([0, 2, 6]);
  expect(sleepBeforePush({ order: 1, taken: 1 }, 0.75)).toBe(0);
});
