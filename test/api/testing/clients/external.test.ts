import { checkEveryFault, external, RequestError, runOnce, workflow } from "bokisim/testing";
import { describe, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";

class Declined extends Error {
  name = "Declined";
  code = "funds";
}

class FakePayments {
  #charges = [];
  get charges() {
    return this.#charges;
  }
  async charge(cents, key?) {
    if (cents > 100) throw new Declined("no funds");
    if (key === undefined || !this.#charges.some((each) => each.key === key))
      this.#charges.push({ cents, key });
    return this.#charges.at(-1);
  }
  keyOf(id) {
    return `order-${id}`;
  }
}

const payments = external("payments", () => new FakePayments());
const resultOf = (f, options?) => runOnce({ f }, (cluster) => cluster.call("f"), options);
const tolerant = (cluster) =>
  cluster
    .call("f")
    .catch(() => {})
    .then(() => cluster.settle());

describe("external", () => {
  test("each run has a new fake, which the test can read during and after the run", async () => {
    for (const cents of [1, 2]) {
      await resultOf(() => payments.charge(cents, payments.keyOf(7)));
      expect(payments.charges).toEqual([{ cents, key: "order-7" }]);
    }
    expect(payments).toBeInstanceOf(FakePayments);
  });

  test("a result is a copy, and an error keeps its class", async () => {
    async function f() {
      (await payments.charge(1)).cents = 9;
      return payments.charge(500).catch((error) => error instanceof Declined);
    }
    expect(await resultOf(f)).toBe(true);
    expect(payments.charges).toEqual([{ cents: 1 }]);
  });

  test.each([
    ["an async method", (add) => ({ send: async () => add() }), (fake) => fake.send],
    [
      "a method that returns a promise",
      (add) => ({ send: () => Promise.resolve(add()) }),
      (fake) => fake.send,
    ],
    ["a mock", (add) => ({ send: vi.fn(async () => add()) }), (fake) => fake.send],
    ["a bound method", (add) => ({ send: async () => add() }), (fake) => fake.send.bind(fake)],
    [
      "a nested method",
      (add) => ({ v1: { mail: { send: async () => add() } } }),
      (fake) => fake.v1.mail.send,
    ],
    [
      "a method of a handle",
      (add) => ({ box: () => ({ send: async () => add() }) }),
      (fake) => fake.box("a").send,
    ],
    [
      "a method of a connection",
      (add) => ({ open: async () => ({ send: async () => add() }) }),
      (fake) => async () => (await fake.open()).send(),
    ],
    ["a function", (add) => async () => add(), (fake) => fake],
  ])("%s gets faults before and after its effect, also if a module has saved it", async (_, create, pick) => {
    const mail = external("mail", () => {
      const sent = [];
      return Object.assign(
        create(() => sent.push(1)),
        { sent },
      );
    });
    const send = pick(mail);
    const seen = new Set();
    const body = async (cluster) => {
      const end = await cluster.call("f").then(
        () => "ok",
        () => "failed",
      );
      seen.add(`${end} ${mail.sent.length}`);
    };
    await checkEveryFault({ f: () => send() }, body, { faults: ["crash"], strict: true });
    expect([...seen].sort()).toEqual(["failed 0", "failed 1", "ok 1"]);
  });

  test("the fake's class may be declared later", async () => {
    const clock = external("clock", () => new Later());
    class Later {
      year = async () => new Date().getUTCFullYear();
    }
    expect(await resultOf(() => clock.year())).toBe(2025);
  });

  test("the body may create the service", async () => {
    const clients = {};
    const body = (cluster) => {
      clients.mail = external("mail", () => ({ send: () => Promise.resolve() }));
      return tolerant(cluster);
    };
    expect(await checkEveryFault({ f: () => clients.mail.send() }, body)).toMatchObject({ operations: 1 });
  });

  test("a mock's matchers work", async () => {
    const mail = external("mail", () => ({ send: vi.fn().mockResolvedValue("id") }));
    expect(await resultOf(() => mail.send("ann"))).toBe("id");
    expect(mail.send).toHaveBeenCalledExactlyOnceWith("ann");
  });

  test("a slow method takes simulated time, and survives its caller's crash", async () => {
    const slow = external("slow", () => ({
      done: 0,
      async work() {
        await new Promise((resolve) => setTimeout(resolve, 400));
        this.done++;
      },
    }));
    await runOnce({ f: () => slow.work() }, async (cluster) => {
      const since = Date.now();
      await cluster.call("f");
      expect(Date.now() - since).toBeCloseTo(403, -1);
      cluster.inject({ crash: "any running worker", at: "50ms", for: "1ms" });
      await expect(cluster.call("f")).rejects.toThrow(RequestError);
      await cluster.settle();
      expect(slow.done).toBe(2);
    });
  });

  test("a fake may have `then`, as a Fastify server does", async () => {
    // biome-ignore lint/suspicious/noThenProperty: the test needs a thenable.
    const server = external("server", () => ({ then: (started) => started(), inject: async () => 200 }));
    expect(await resultOf(() => server.inject())).toBe(200);
    // biome-ignore lint/suspicious/noThenProperty: the test needs a thenable.
    for (const promise of [{ then() {} }, { then() {}, catch() {}, tap() {} }])
      expect(() => external("server", () => promise).inject).toThrow("returned a promise");
  });

  test("mistakes are errors", async () => {
    expect(() => external("payments", new FakePayments())).toThrow("needs a name and a function");
    expect(() => external("payments", async () => ({})).charge).toThrow("returned a promise");
    expect(() => (payments.limit = 5)).toThrow("in the test's body");
    await expect(resultOf(async () => void payments.charge(1))).rejects.toThrow(
      "never awaits payments.charge",
    );
    const picky = external("picky", () => ({ check: async () => expect(1).toBe(2) }));
    await expect(resultOf(() => picky.check().catch(() => {}))).rejects.toThrow("expected 1 to be 2");
  });
});

describe.each(["bokiflow", "beldi", "unsafe"])("flow.step on %s", (library) => {
  test("returns the code's result, or throws a copy of its error", async () => {
    const f = workflow(async (flow) => [
      await flow.step(() => 7),
      await flow.step(async () => {}),
      await flow.step(() => payments.charge(500)).catch(({ name, code, message }) => [name, code, message]),
    ]);
    expect(await resultOf(f, { library })).toEqual([7, undefined, ["Declined", "funds", "no funds"]]);
  });

  test("works in a generator", async () => {
    const f = workflow({ description: "Steps.", run: (flow) => flow.step(() => 7) });
    expect(await resultOf(f, { library })).toBe(7);
  });

  test.each([
    ["needs a function", (flow) => flow.step(Promise.resolve())],
    ["an instance of Date", (flow) => flow.step(() => new Date())],
    ["move the operation", (flow) => flow.step(() => flow.write("t", 1, 1))],
    ["Cannot read", (flow) => flow.step(() => flow.missing.field)],
  ])("a mistake ends the test: %s", (problem, code) =>
    expect(
      runOnce({ f: workflow((flow) => code(flow).catch(() => {})) }, tolerant, { library }),
    ).rejects.toThrow(problem),
  );
});

describe.each(["bokiflow", "beldi"])("under faults on %s", (library) => {
  const search = (hasKey) =>
    checkEveryFault(
      {
        f: workflow(async (flow) => {
          const key = await flow.step(() => crypto.randomUUID());
          await flow.step(() => payments.charge(5, hasKey ? key : undefined));
          await flow.write("orders", key, "paid");
        }),
      },
      async (cluster) => {
        await tolerant(cluster);
        expect(payments.charges).toHaveLength(Object.keys(cluster.table("orders")).length);
      },
      { library, strict: true },
    );

  test("a step without an idempotency key charges twice", async () => {
    expect((await failureOf(search(false))).message).toMatch(
      /crash after payments\.charge\(5, undefined\) +\(external\.test\.ts:\d+\)/,
    );
  });

  test("a recorded random key charges once", async () => {
    expect(await search(true)).toMatchObject({ isComplete: true });
  });
});
