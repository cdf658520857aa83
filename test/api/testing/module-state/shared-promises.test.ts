/** A call that awaits a promise which another call has cached in a module variable, or a lock that another run has left. */

import { Mutex } from "async-mutex";
import { checkEveryFault, external } from "bokisim/testing";
import { expect, test } from "vitest";
import { failureOf } from "../failures.ts";

const api = external("api", () => ({ token: async () => "secret", async charge() {} }));

function checkPayment(warmsUp) {
  let token = null;
  const warm = async () => void (await (token ??= api.token()));
  const pay = () => warm().then(() => api.charge());
  async function body(cluster) {
    token = null;
    if (warmsUp) await cluster.withoutFaults(() => cluster.call("warm"));
    await cluster.call("pay").catch(() => cluster.call("pay").catch(() => {}));
    await cluster.settle();
  }
  return checkEveryFault({ warm, pay }, body, { faults: "all", strict: true });
}

test("a cached promise is an error after a fault, and the remedy in that error works", async () => {
  await expect(checkPayment(false)).rejects.toThrow(/cannot share a promise.*withoutFaults/);
  expect(await checkPayment(true)).toMatchObject({ isComplete: true });
});

test("a promise that is the only guard against a second charge fails without strict", async () => {
  let charged = null;
  const pay = async () => (charged ??= api.charge());
  async function body(cluster) {
    charged = null;
    await cluster.call("pay").catch(() => cluster.call("pay").catch(() => {}));
  }
  await expect(checkEveryFault({ pay }, body)).rejects.toThrow("cannot share a promise");
});

test.each([
  ["async", (run) => async (code) => run(code)],
  ["not async", (run) => (code) => run(code)],
])(
  "a deadlock in a shared database's transaction, which is %s, shows its query and frees the lock",
  async (_, declare) => {
    const lock = new Mutex();
    const shared = {
      transaction: declare((code) => lock.runExclusive(code)),
      query: async () => lock.runExclusive(() => {}),
    };
    const database = external("database", () => shared);
    async function body(cluster) {
      await database.query();
      await cluster.call("f");
    }
    const deadlocked = () => database.transaction(async () => await database.query());
    const { message } = await failureOf(checkEveryFault({ f: deadlocked }, body, { faults: [] }));
    expect(message).toContain("database.query() -> no result");
    await checkEveryFault({ f: () => database.transaction(async () => {}) }, body, { faults: [] });
  },
);
