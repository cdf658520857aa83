import { checkEveryFault, workflow } from "bokisim/testing";
import { expect, test } from "vitest";
import { expectPair } from "../failures.ts";

/** A re-execution draws another UUID, but has the same `flow.id`. */
const placeOrder = (isStable) =>
  workflow(async (flow, customer) => {
    const number = isStable ? flow.id : crypto.randomUUID();
    await flow.write("orders", customer, number);
    await flow.write("invoices", customer, number);
  });

const check = (isFixed) =>
  checkEveryFault({ order: placeOrder(isFixed) }, async (cluster) => {
    await cluster.call("order", "ann").catch(() => {});
    await cluster.settle();
    expect(cluster.table("invoices")).toEqual(cluster.table("orders"));
  });

test("a re-executed workflow gives the invoice another receipt number", async () => {
  const { message } = await expectPair(check, ["crash"]);
  expect(message).toMatch(/re-execution .* different value.*receipt\.slow\.test\.ts:9/);
});
