import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Line } from "../../../sim/network/nic.ts";

/** One byte per nanosecond. */
const BITS_PER_SECOND = 8e9;

describe("a line", () => {
  test("measures its queue up to now, and carries waiting messages over a reset and a snapshot", () => {
    const line = new Line(BITS_PER_SECOND);
    for (let i = 0; i < 4; i++) line.book(0, 0, 100);
    expect(line.queueCounts(150)).toEqual({ areaNanos: 3 * 100 + 2 * 50, lengthMax: 3 });
    line.resetCounts(150);
    const copy = new Line(BITS_PER_SECOND);
    copy.restore(line.save());
    expect(copy.queueCounts(1_000)).toEqual({ areaNanos: 2 * 50 + 100, lengthMax: 2 });
  });

  test("reports the largest number of overlapping waits, in whatever order they were booked", () => {
    const messages = fc.array(fc.tuple(fc.nat(20), fc.nat(200), fc.integer({ min: 1, max: 40 })), {
      maxLength: 200,
      size: "max",
    });
    fc.assert(
      fc.property(messages, (all) => {
        const line = new Line(BITS_PER_SECOND);
        let now = 0;
        const waits = all.map(([gap, ahead, length]) => {
          now += gap;
          return [now + ahead, line.book(now, now + ahead, length) - length];
        });
        const lengths = waits.map(([at]) => waits.filter(([from, until]) => from <= at && at < until).length);
        expect(line.queueCounts(1e9)).toEqual({
          areaNanos: line.waitNanos,
          lengthMax: Math.max(0, ...lengths),
        });
      }),
    );
  });

  test("transmits one message at a time", () => {
    const line = new Line(BITS_PER_SECOND);
    expect([line.book(0, 0, 100), line.book(0, 0, 50), line.book(20, 30, 10)]).toEqual([100, 150, 160]);
    expect(line.waitNanos).toBe(0 + 100 + 120);
  });

  test("does not delay a message for one that becomes ready later, but keeps that one's reservation", () => {
    const line = new Line(BITS_PER_SECOND);
    expect(line.book(0, 1_000, 100)).toBe(1_100);
    // The next messages fit before the reservation, end exactly at it, and straddle it.
    expect(line.book(0, 0, 100)).toBe(100);
    expect(line.book(0, 900, 100)).toBe(1_000);
    expect(line.book(0, 50, 850)).toBe(1_150);
  });

  test("counts as busy for past transmissions, but not for scheduled ones", () => {
    const line = new Line(BITS_PER_SECOND);
    line.book(0, 100, 50);
    expect([0, 100, 120, 150, 900].map((now) => line.busyNanos(now))).toEqual([0, 0, 20, 50, 50]);
    line.book(120, 200, 100);
    line.resetCounts(140);
    expect([140, 150, 250, 300].map((now) => line.busyNanos(now))).toEqual([0, 10, 60, 110]);
  });

  // A line must allocate all of its capacity exactly once. The reference model has one slot per nanosecond.
  const bookings = fc.array(
    fc.record({ pause: fc.nat(30), ahead: fc.nat(120), length: fc.integer({ min: 1, max: 40 }) }),
    { maxLength: 80 },
  );

  test("allocates each nanosecond once, and gives each message the earliest free ones", () => {
    fc.assert(
      fc.property(bookings, fc.nat(80), (list, cut) => {
        let line = new Line(BITS_PER_SECOND);
        const taken = new Set<number>();
        let now = 0;
        list.forEach(({ pause, ahead, length }, index) => {
          now += pause;
          let slot = now + ahead;
          for (let left = length; left > 0; slot++) {
            if (taken.has(slot)) continue;
            taken.add(slot);
            left--;
          }
          expect(line.book(now, now + ahead, length)).toBe(slot);
          if (index === cut) {
            const copy = new Line(BITS_PER_SECOND);
            copy.restore(structuredClone(line.save()));
            line = copy;
          }
          expect(line.busyNanos(now)).toBe([...taken].filter((each) => each < now).length);
        });
      }),
    );
  });
});
