/** Code may spy on a method of a stand-in, or pass it through a utility that copies its properties. */

import { callbackify, inspect, promisify } from "node:util";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

class Payments {
  keys = new Set();
  async charge(key) {
    this.keys.add(key);
  }
}

const FAKES = {
  "a class": () => new Payments(),
  "an object": () => ({ keys: new Set(), charge: Payments.prototype.charge }),
  "a function that returns a promise": () => ({
    keys: new Set(),
    charge: function (key) {
      return Promise.resolve().then(() => void this.keys.add(key));
    },
  }),
};

/** Each patches `charge`, reports its calls, and returns the function that restores it. */
const PATCHES = {
  "vi.spyOn"(payments, report) {
    const spy = vi.spyOn(payments, "charge");
    return () => {
      for (const [key] of spy.mock.calls) report(key);
      spy.mockRestore();
    };
  },
  "a stub like Sinon's"(payments, report) {
    const charge = Object.getOwnPropertyDescriptor(payments, "charge")?.value ?? Payments.prototype.charge;
    function stub(key) {
      report(key);
      return charge.call(this, key);
    }
    Object.defineProperty(payments, "charge", {
      value: Object.assign(stub, { isSinonProxy: true }),
      configurable: true,
    });
    expect(payments.charge).toBe(stub);
    return () => Object.defineProperty(payments, "charge", { value: charge, configurable: true });
  },
  "an assignment"(payments, report) {
    const { charge } = payments;
    payments.charge = function (key) {
      report(key);
      return charge.call(this, key);
    };
    return () => (payments.charge = charge);
  },
  "a proxy"(payments, report) {
    const { charge } = payments;
    payments.charge = new Proxy(charge, { apply: (_, __, [key]) => report(key) && charge(key) });
    return () => (payments.charge = charge);
  },
  "an async wrapper"(payments, report) {
    const charge = payments.charge.bind(payments);
    payments.charge = async (key) => {
      await new Promise((resolve) => setTimeout(resolve, 1));
      report(key);
      return charge(key);
    };
    return () => (payments.charge = charge);
  },
};

/** Checks that a search finds a retry with another key, and passes one with the same key without a warning. */
async function expectVerdicts(payments, charge, around = (code) => code()) {
  async function body(cluster) {
    await around(() => cluster.call("f").then(() => cluster.settle()));
    expect(payments.keys.size, "charges").toBe(1);
  }
  const search = (secondKey) =>
    checkEveryFault({ f: () => charge("a").catch(() => charge(secondKey)) }, body, {
      faults: ["timeout"],
      runs: 4,
    });
  await expect(search("b")).rejects.toThrow(/^charges: expected 2/);
  await search("a");
  expect(console.warn.mock.calls).toEqual([]);
}

describe.each(Object.keys(FAKES))("a method of %s", (fake) => {
  const payments = external("payments", FAKES[fake]);

  test.each(Object.keys(PATCHES))("gets faults after %s in the body", async (patch) => {
    async function around(code) {
      const reported = new Set();
      const restore = PATCHES[patch](payments, (key) => reported.add(key));
      await code();
      restore();
      expect(reported).toEqual(new Set(payments.keys));
    }
    await expectVerdicts(payments, (key) => payments.charge(key), around);
  });

  test.each(Object.keys(PATCHES))("gets faults after %s has been undone", async (patch) => {
    function around(code) {
      PATCHES[patch](payments, () => expect.unreachable())();
      return code();
    }
    await expectVerdicts(payments, (key) => payments.charge(key), around);
  });

  test.each(Object.keys(PATCHES))("gets faults after %s in a function", (patch) =>
    expectVerdicts(payments, (key) => {
      const restore = PATCHES[patch](payments, () => true);
      return payments.charge(key).finally(restore);
    }),
  );

  const { charge: savedByModule } = payments;

  test("gets faults after two wrappers, of which the first calls a method that a module has saved", () => {
    function around(code) {
      payments.charge = async (key) => savedByModule(`${key}1`);
      const { charge } = payments;
      payments.charge = async (key) => charge(`${key}2`);
      return code().then(() => expect(payments.keys).toContain("a21"));
    }
    return expectVerdicts(payments, (key) => payments.charge(key), around);
  });

  test("gets faults through `callbackify` and `promisify`", () =>
    expectVerdicts(payments, (key) => promisify(callbackify(payments.charge))(key)));
});

test("a method's own promisified form gets faults", () => {
  const payments = external("payments", () => {
    const keys = new Set();
    return {
      keys,
      charge: Object.assign(() => {}, { [promisify.custom]: async (key) => void keys.add(key) }),
    };
  });
  return expectVerdicts(payments, (key) => promisify(payments.charge)(key));
});

test("a fake that all runs share can be wrapped in each run", async () => {
  const shared = { charge: async () => "charged" };
  const payments = external("payments", () => shared);
  async function body(cluster) {
    const { charge } = payments;
    payments.charge = async () => charge();
    expect(await cluster.call("f")).toBe("charged");
  }
  await checkEveryFault({ f: () => payments.charge() }, body, { faults: [], runs: 3 });
});

describe("a group of methods", () => {
  const db = external("db", () => ({
    users: {
      rows: [],
      async add(row) {
        this.rows.push(row);
      },
    },
  }));
  const f = () => db.users.add("a");

  test("can be wrapped and restored", () =>
    runOnce({ f }, async (cluster) => {
      const { users } = db;
      db.users = { add: async (row) => users.add(`${row} wrapped`) };
      await cluster.call("f");
      db.users = users;
      await cluster.call("f");
      expect(db.users.rows).toEqual(["a wrapped", "a"]);
    }));

  const createPool = () => ({
    primary: { query: async () => "old" },
    async failOver() {
      this.primary = { query: async () => "new" };
    },
  });
  const pool = external("pool", createPool);

  test("that a function has read keeps its identity and its target, as without a simulation", async () => {
    async function observe(pool) {
      const { primary } = pool;
      const before = [primary === pool.primary, primary.query === pool.primary.query];
      await pool.failOver();
      return [...before, primary === pool.primary, await primary.query(), await pool.primary.query()];
    }
    const seen = await runOnce({ g: () => observe(pool) }, (cluster) => pool.primary && cluster.call("g"));
    expect(seen).toEqual(await observe(createPool()));
  });

  test("that the body has read follows the fake's member", () =>
    runOnce({ g: () => pool.primary.query().then(() => pool.failOver()) }, async (cluster) => {
      const { primary } = pool;
      await cluster.call("g");
      expect(await primary.query()).toBe("new");
    }));

  test("is printed with its data", async () => {
    await runOnce({ f }, (cluster) => cluster.call("f"));
    expect(inspect(db.users)).toContain("rows: [ 'a' ]");
  });
});

test("a replacement can call itself through the stand-in", async () => {
  const math = external("math", () => ({ sum: async () => -1 }));
  const answer = await runOnce({ f: () => math.sum(3) }, (cluster) => {
    math.sum = async (n) => (n === 0 ? 0 : n + (await math.sum(n - 1)));
    return cluster.call("f");
  });
  expect(answer).toBe(6);
});

test("a method or a group that the body has saved follows a later mock", async () => {
  const db = external("db", () => ({ ping: async () => "real", users: { count: async () => "real" } }));
  let saved = {};
  const f = () => Promise.all([saved.ping(), saved.users.count()]);
  const answers = await runOnce({ f }, (cluster) => {
    saved = { ping: db.ping, users: db.users };
    db.ping = async () => "mocked";
    db.users = new Proxy({ count: async () => "mocked" }, {});
    return cluster.call("f");
  });
  expect(answers).toEqual(["mocked", "mocked"]);
});

test("a method that a module has kept follows a mock of the body", async () => {
  const payments = external("payments", () => ({ charge: async () => "real" }));
  const { charge } = payments;
  const answer = await runOnce({ f: () => charge() }, (cluster) => {
    vi.spyOn(payments, "charge").mockResolvedValue("mocked");
    return cluster.call("f");
  });
  expect(answer).toBe("mocked");
});
