/** Passing tests with `external`, `flow.step` and `collect`. Prints their data as JSON. */

import assert from "node:assert/strict";
import {
  type CheckOptions,
  type Context,
  checkEveryFault,
  external,
  type FlowWithStep,
  RequestError,
  runOnce,
  workflow,
} from "bokisim/testing";
import { order, reward } from "./shop.mts";

class Declined extends Error {
  override name = "Declined";
  code = "no-funds";
}

class Payments {
  charges: Record<string, number> = {};

  async charge(key: string, cents: number) {
    if (cents > 5_000) throw new Declined("declined");
    this.charges[key] ??= cents;
    return { key };
  }

  total() {
    return Object.values(this.charges).reduce((sum, cents) => sum + cents, 0);
  }
}

const payments = external("payments", () => new Payments());
const double = external("double", () => async (value: number) => 2 * value);
const mail = external("mail", () => {
  const sent: string[] = [];
  return { sent, box: (to: string) => ({ send: async (text: string) => sent.push(`${to}: ${text}`) }) };
});

const pay = workflow(async (flow: FlowWithStep, cents: number) => {
  try {
    const { key } = await flow.step(() => payments.charge(`order-${flow.id}`, cents));
    await flow.write("paid", key, cents);
    return "paid";
  } catch (error) {
    if (!(error instanceof RequestError) || error.name !== "Declined") throw error;
    return (error as RequestError & { code?: string }).code;
  }
});

async function notify(_: Context, cents: number) {
  await mail.box("ada").send(String(await double(cents)));
  return payments.charge("large", 9_000).catch((error) => error instanceof Declined);
}

async function chargeOnce(_: Context, key: string) {
  await payments.charge(key, 100).catch(() => payments.charge(key, 100));
}

async function paysOnce(options: CheckOptions) {
  const { isComplete, singleFaults } = await checkEveryFault(
    { pay },
    async (cluster) => {
      await cluster.call("pay", 1_200).catch(() => {});
      await cluster.settle();
      assert.deepEqual(payments.charges, cluster.table("paid"));
      assert.ok(payments.total() <= 1_200);
    },
    options,
  );
  return { isComplete, triedAll: singleFaults.total > 0 && singleFaults.tried === singleFaults.total };
}

async function chargesOnce(options: CheckOptions) {
  const { isComplete, runs } = await checkEveryFault(
    { chargeOnce },
    async (cluster) => {
      const isCharged = await cluster.call("chargeOnce", "a").then(
        () => true,
        () => false,
      );
      await cluster.settle();
      assert.ok((isCharged ? [100] : [0, 100]).includes(payments.total()));
    },
    options,
  );
  return { isComplete, isWithinRuns: runs <= options.runs! };
}

const tests: Record<string, () => Promise<unknown>> = {
  services: () =>
    runOnce({ pay, notify }, async (cluster) => ({
      outcomes: [await cluster.call("pay", 700), await cluster.call("pay", 7_000)],
      keepsErrorClass: await cluster.call("notify", 21),
      sent: [...mail.sent],
      total: payments.total(),
    })),
  defaults: () => paysOnce({}),
  strict: () => paysOnce({ strict: true, faults: ["crash", "overlap", "long"], runs: 50 }),
  runs: () => chargesOnce({ strict: true, runs: 30 }),
  newFaults: () => chargesOnce({ faults: ["late", "lag", "overlap", "long"], runs: 20 }),
  collect: () =>
    runOnce(
      { order, reward },
      async (cluster) => {
        const number = await cluster.call("order", { item: 1 });
        await Promise.all(Array.from({ length: 5 }, () => cluster.call("reward", { points: 2 })));
        const before = cluster.log().map(({ seqnum }) => seqnum);
        await cluster.sleep("10s");
        const isTrimmed = before.length > 0 && cluster.log().every(({ seqnum }) => !before.includes(seqnum));
        await cluster.call("reward", { points: 1 });
        return {
          isTrimmed,
          customer: cluster.object("customer"),
          hasReceipt: cluster.table<{ number: number }>("receipts")[1]?.number === number,
        };
      },
      { collect: true, strict: true },
    ),
};

const results: Record<string, unknown> = {};
for (const [name, test] of Object.entries(tests)) results[name] = await test();
console.log(JSON.stringify(results));
