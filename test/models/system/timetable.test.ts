import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { dueNanos, newProgress, sendNanos } from "../../../models/system/load/timetable.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";

const PERIOD = 10 * MILLISECOND;

/**
 * Returns a connection's send times, given the response time of each request and a timer delay of
 * `lateNanos`.
 */
function momentsOf(serviceNanos: readonly Nanos[], lateNanos: Nanos): Nanos[] {
  const progress = newProgress();
  let now = 0;
  return serviceNanos.map((service) => {
    const due = dueNanos(0, progress.sent, PERIOD);
    const at = sendNanos(progress, due, now);
    if (at > now) {
      now = at + lateNanos;
      sendNanos(progress, due, now);
    }
    const sent = now;
    progress.sent++;
    now += service;
    return sent;
  });
}

describe("a connection of a timetable", () => {
  test("sends each request when it is due, plus the timer's delay", () => {
    const moments = momentsOf([1, 1, 1, 1], MILLISECOND);
    expect(moments).toEqual([0, 11, 21, 31].map((millis) => millis * MILLISECOND));
  });

  test("catches up at 1.2 times its rate, counted from when it fell behind", () => {
    // The timer fires 4 ms late for the request due at 10 ms, so later requests leave from 14 ms on, 8.33 ms
    // apart.
    const moments = momentsOf([1, 7 * MILLISECOND, 1], 4 * MILLISECOND);
    const paced = 14 * MILLISECOND + Math.floor(PERIOD / 1.2);
    expect(moments).toEqual([0, 14 * MILLISECOND, paced + 4 * MILLISECOND]);
  });

  test("keeps its rate despite timer delays, as long as responses are fast enough to catch up", () => {
    const service = fc.integer({ min: 0, max: 8 * MILLISECOND });
    fc.assert(
      fc.property(
        fc.array(service, { minLength: 50, maxLength: 200 }),
        fc.integer({ min: 0, max: 2 * PERIOD }),
        (services, late) => {
          const last = momentsOf(services, late).at(-1)!;
          const due = (services.length - 1) * PERIOD;
          expect(last).toBeGreaterThanOrEqual(due);
          // The lag is at most two timer delays and one response time.
          expect(last - due).toBeLessThanOrEqual(2 * late + PERIOD);
        },
      ),
      { seed: 5, numRuns: 300 },
    );
  });
});
