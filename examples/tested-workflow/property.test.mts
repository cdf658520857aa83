import { checkEveryFault } from "bokisim/testing";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { order } from "./shop.mts";

test("concurrent orders agree with their invoices", { timeout: 60_000 }, () =>
  fc.assert(
    fc.asyncProperty(fc.uniqueArray(fc.nat(), { minLength: 1, maxLength: 3 }), async (ids) => {
      await checkEveryFault(
        { order },
        async (cluster) => {
          await Promise.allSettled(ids.map((id) => cluster.call("order", { id })));
          await cluster.settle();
          expect(cluster.table("invoices")).toEqual(cluster.table("orders"));
        },
        { faults: ["crash"], runs: 100 },
      );
    }),
    { numRuns: 3 },
  ),
);
