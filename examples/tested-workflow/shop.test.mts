import { checkEveryFault } from "bokisim/testing";
import { expect, test } from "vitest";
import { order } from "./shop.mts";

test("an order and its invoice agree, whatever fails", { timeout: 60_000 }, () =>
  checkEveryFault(
    { order },
    async (cluster) => {
      // A fault may fail the call. The data must be consistent anyway.
      await cluster.call("order", { id: 7 }).catch(() => {});
      await cluster.settle();
      expect(cluster.table("invoices")).toEqual(cluster.table("orders"));
    },
    { faults: "all" },
  ),
);
