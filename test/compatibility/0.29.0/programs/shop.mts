/** A shop: a workflow with a step, and a function that uses a durable object and measures its own operation. */

import { type Context, defineFunctions, type FlowWithStep, workflow } from "bokisim/functions";

export const order = workflow(async (flow: FlowWithStep, { item }: { item: number }) => {
  const receipt = await flow.step(() => ({ item, number: Math.floor(Math.random() * 1e9) }));
  await flow.write("receipts", item, receipt);
  return receipt.number;
});

export async function reward({ objects, measured, now }: Context, { points }: { points: number }) {
  const since = await now();
  await objects.write("customer", { change: "add", path: "points", by: points });
  await measured("crediting", since);
}
reward.measures = ["crediting"];

export default defineFunctions({ order, reward });
