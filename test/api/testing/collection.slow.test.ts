/** The option `collect`, as a user's test sees it. */

import { expect, test } from "vitest";
import { UNSEEN, workflow } from "../../../api/functions.ts";
import { checkEveryFault, runOnce } from "../../../api/testing.ts";

async function deposit({ objects }, by) {
  const transaction = await objects.begin();
  const n = (await transaction.get("a", "n")) ?? 0;
  for (const name of ["a", "b"]) transaction.write(name, { change: "set", path: "n", value: n + by });
  return transaction.commit();
}

const pay = workflow(async (flow) => {
  await flow.change("totals", "paid", { add: { n: 1 } });
  await flow.transaction(async () =>
    flow.write("totals", "sent", ((await flow.read("totals", "sent")) ?? 0) + 1),
  );
});

const isOfFunction = ({ value }) => "writes" in value || "step" in value;

test("objects survive every fault while their records are trimmed", async () => {
  await checkEveryFault(
    { deposit },
    async (cluster) => {
      await cluster.withoutFaults(() => cluster.call("deposit", 1));
      const isCommitted = await cluster.call("deposit", 10).catch(() => undefined);
      await cluster.settle();
      await cluster.sleep("2s");
      expect(cluster.log().filter(isOfFunction)).toEqual([]);
      expect(isCommitted ? [11] : [1, 11]).toContain(cluster.object("a").n);
      expect(cluster.object("b")).toEqual(cluster.object("a"));
    },
    { collect: true, strict: true },
  );
}, 120_000);

test("a stalled execution of a workflow expires, and repeats no effect", async () => {
  const errors = new Set();
  await checkEveryFault(
    { pay },
    async (cluster) => {
      await cluster.call("pay").catch(({ message }) => errors.add(message));
      await cluster.settle();
      expect([{}, { paid: { n: 1 }, sent: 1 }]).toContainEqual(cluster.table("totals"));
    },
    { collect: true, strict: true },
  );
  expect([...errors].join()).toMatch(/executionLifetime/);
}, 120_000);

test("both libraries share a log with a vacuumed queue, and a long wait needs few events", async () => {
  const tags = { queue: 1, pushes: 2, vacuums: 3 };
  const send = async ({ push }, message) => push(tags, 10, message);
  const receive = async ({ pop }) => (await pop(tags, UNSEEN)).popped.record.value;
  const clean = async ({ vacuum }) => vacuum(tags);
  await runOnce(
    { deposit, pay, send, receive, clean },
    async (cluster) => {
      await cluster.call("send", "hello");
      await Promise.all([cluster.call("deposit", 1), cluster.call("pay")]);
      await cluster.sleep("5h");
      expect(await cluster.call("receive")).toBe("hello");
      for (let i = 0; i < 3; i++) await Promise.all([cluster.call("clean"), cluster.sleep("1min")]);
      expect(cluster.log().filter(isOfFunction)).toEqual([]);
      await Promise.all([cluster.call("deposit", 1), cluster.call("pay")]);
      expect([cluster.object("b").n, cluster.table("totals").sent]).toEqual([2, 2]);
    },
    { collect: true },
  );
});

test("an object that outgrows a record keeps its writes until it has shrunk", async () => {
  const put = async ({ objects }, [path, length]) =>
    objects.write("big", { change: "set", path, value: "x".repeat(length) });
  await runOnce(
    { put },
    async (cluster) => {
      for (const path of ["a", "b", "c"]) await cluster.call("put", [path, 2_000]);
      await cluster.sleep("5s");
      expect(cluster.log().filter(isOfFunction)).toHaveLength(3);
      await cluster.call("put", ["a", 1]);
      await cluster.sleep("5s");
      expect(cluster.log().filter(isOfFunction)).toEqual([]);
      expect(Object.values(cluster.object("big")).map(({ length }) => length)).toEqual([1, 2_000, 2_000]);
    },
    { collect: true },
  );
});
