import { checkEveryFault, workflow } from "bokisim/testing";
import { expect, test } from "vitest";
import { expectPair } from "../failures.ts";

/** Exactly-once execution does not isolate two workflows from each other. */
const sellSeat = (isAtomic) =>
  workflow(async (flow, buyer) => {
    const sell = async () => {
      if ((await flow.read("seats", "1A")) !== undefined) return;
      await flow.write("seats", "1A", buyer);
      await flow.write("tickets", buyer, "1A");
    };
    await (isAtomic ? flow.transaction(sell) : sell());
  });

// The second buyer comes so late that the calls overlap only in some interleavings.
const check = (isFixed) =>
  checkEveryFault({ sell: sellSeat(isFixed) }, async (cluster) => {
    const buy = (buyer) => cluster.call("sell", buyer).catch(() => {});
    await Promise.all([buy("ann"), cluster.sleep("15ms").then(() => buy("bob"))]);
    await cluster.settle();
    expect(Object.keys(cluster.table("tickets")).length).toBeLessThanOrEqual(1);
  });

test("two buyers get the same seat, without any fault", async () => {
  const { run } = await expectPair(check, []);
  expect(run).toBeGreaterThan(1);
});
