import { checkEveryFault, runOnce } from "bokisim/testing";
import { expect, test } from "vitest";
import { reserve } from "./seats.mts";

test("the first buyer gets the seat", { timeout: 60_000 }, () =>
  runOnce({ reserve }, async (cluster) => {
    expect(await cluster.call("reserve", { seat: 12 })).toBe(true);
    expect(await cluster.call("reserve", { seat: 12 })).toBe(false);
  }),
);

test("no seat is sold twice, whatever fails", { timeout: 60_000 }, () =>
  checkEveryFault({ reserve }, async (cluster) => {
    // A buyer whose call fails has no seat.
    const buy = () => cluster.call("reserve", { seat: 12 }).catch(() => false);
    const winners = (await Promise.all([buy(), buy(), buy()])).filter(Boolean);
    expect(winners.length).toBeLessThanOrEqual(1);
  }),
);
