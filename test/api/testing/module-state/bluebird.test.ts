/** Bluebird has one queue for the whole process, which must keep working however a call or a run ends. */

import Bluebird from "bluebird";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import { expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";

const db = external("db", () => ({
  count: 0,
  async put() {
    this.count++;
  },
  mark() {
    this.count++;
  },
}));
const call = (cluster) => cluster.call("f");
const startChain = () => void Bluebird.resolve().then(() => {});

const works = () =>
  Promise.race([
    Bluebird.resolve().then(() => true),
    new Promise((resolve) => setTimeout(resolve, 200, false)),
  ]);

test("after a function that returns with a pending handler, whose request is not sent", async () => {
  async function f() {
    await Bluebird.resolve().then(() => db.put());
    void Bluebird.resolve().then(() => db.put());
    void Bluebird.resolve().then(() => db.mark());
  }
  using warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  await runOnce({ f }, (cluster) =>
    call(cluster)
      .then(() => call(cluster))
      .then(() => cluster.settle()),
  );
  expect(db.count).toBe(2);
  expect(warn.mock.calls.flat()).toEqual([expect.stringContaining("returned without awaiting db.put(...)")]);
  expect(await works()).toBe(true);
});

test("after a body that returns with a pending handler", async () => {
  await runOnce({ f: async () => db.put() }, (cluster) => call(cluster).then(startChain));
  expect(await works()).toBe(true);
});

test("after a mistake that ends the run", async () => {
  async function f() {
    startChain();
    void Promise.reject(new Error("unhandled"));
    await db.put();
  }
  expect((await failureOf(runOnce({ f }, call))).message).toContain("unhandled");
  expect(await works()).toBe(true);
});

test("after the end of a run has failed an open transaction", async () => {
  const sql = external("sql", () => ({
    async transaction(callback) {
      try {
        await callback();
      } finally {
        startChain();
      }
    },
  }));
  const f = async () => sql.transaction(async () => new Promise((resolve) => setTimeout(resolve, 60_000)));
  await checkEveryFault(
    { f },
    (cluster) => Promise.race([call(cluster).catch(() => {}), cluster.sleep("1s")]),
    { faults: [] },
  );
  expect(await works()).toBe(true);
});
