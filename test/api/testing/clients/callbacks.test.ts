import { AsyncLocalStorage } from "node:async_hooks";
import { Readable } from "node:stream";
import { runInNewContext } from "node:vm";
import { Mutex } from "async-mutex";
import { checkEveryFault, external, runOnce, workflow } from "bokisim/testing";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());
const warnings = () => console.warn.mock.calls.flat();

const resultOf = (f) => runOnce({ f }, (cluster) => cluster.call("f"));
const tolerant = (cluster) =>
  cluster
    .call("f")
    .catch(() => {})
    .then(() => cluster.settle());

const db = external("db", () => ({
  open: 0,
  rows: [],
  async transaction(body) {
    const written = [];
    this.open++;
    try {
      const result = await body({ insert: async (row) => written.push(row) });
      this.rows.push(...written);
      return result;
    } finally {
      this.open--;
    }
  },
  count: async (matches) => [1, 2, 3].filter(matches).length,
  each: (visit) => Promise.all([1, 2].map(visit)),
}));
const insertTwo = () => db.transaction((tx) => tx.insert(1).then(() => tx.insert(2)));

describe("a callback", () => {
  test("of a transaction commits or rolls back under every fault", async () => {
    const counts = new Set();
    const body = async (cluster) => {
      await tolerant(cluster);
      expect(db.open).toBe(0);
      counts.add(db.rows.length);
    };
    await checkEveryFault({ f: insertTwo }, body, { faults: "all", strict: true });
    expect([...counts].sort()).toEqual([0, 2, 4]);
  });

  test("fails when its caller returns without it", () =>
    runOnce(
      { f: ({ sleep }) => Promise.race([db.transaction(() => sleep("1s")), sleep("9ms")]) },
      async (cluster) => {
        await tolerant(cluster);
        expect(db.open).toBe(0);
      },
    ));

  test("fails when the run ends, so that a shared database can roll back", async () => {
    const f = ({ sleep }) => db.transaction(() => sleep("1s"));
    await runOnce({ f }, async (cluster) => {
      await Promise.race([cluster.call("f"), cluster.sleep("20ms")]);
      expect(db.open).toBe(1);
    });
    expect(db.open).toBe(0);
  });

  test("need not end before the fake continues", async () => {
    const delay = (ms, value?) => new Promise((resolve) => setTimeout(resolve, ms, value));
    const runner = external("runner", () => ({
      limit: async (body) => Promise.race([body(), delay(5, "too slow")]),
      both: async (first, second) => Promise.all([first(), delay(5).then(second)]),
      spawn: vi.fn(async (body) => void body()),
    }));
    const slow = async () => delay(100_000);
    async function f() {
      const { promise, resolve } = Promise.withResolvers();
      await runner.spawn(slow);
      return [
        await runner.limit(slow),
        await runner.both(
          async () => promise,
          async () => resolve(1),
        ),
      ];
    }
    expect(await resultOf(f)).toEqual(["too slow", [1, undefined]]);
    expect(runner.spawn).toHaveBeenCalledWith(slow);
    await checkEveryFault({ f: ({ append }) => runner.limit(async () => append([1], 8)) }, tolerant, {
      faults: ["stall"],
    });
  });

  test("does not start when the run has ended", async () => {
    const feed = external("feed", () => ({ watch: async (each) => void (await each()) }));
    const unsettled = (cluster) => cluster.call("f").catch(() => {});
    await checkEveryFault({ f: () => feed.watch(async () => {}) }, unsettled, { faults: "all" });
    expect(warnings()).not.toContainEqual(expect.stringContaining("ran after that call had ended"));
  });

  test("can make the body wait for its lock", async () => {
    const locked = external("locked", () => {
      const mutex = new Mutex();
      return {
        transaction: async (body) => mutex.runExclusive(body),
        read: async () => mutex.runExclusive(() => 7),
      };
    });
    const body = async (cluster) => {
      await cluster.call("f").catch(() => {});
      expect(await locked.read()).toBe(7);
      await cluster.settle();
    };
    await checkEveryFault({ f: () => locked.transaction(async () => {}) }, body, {
      faults: ["crash", "timeout", "late"],
    });
  });

  test("can use flow", async () => {
    const f = workflow((flow) => db.transaction(() => flow.write("t", 1, 5).then(() => flow.read("t", 1))));
    expect(await resultOf(f)).toBe(5);
  });

  test("can be synchronous, run concurrently, or serve two calls", async () => {
    const body = async (tx) => tx.insert(1);
    const f = ({ sleep }) =>
      Promise.all([
        db.count((n) => n > 1),
        db.each((n) => sleep("5ms").then(() => n)),
        db.transaction(body),
        db.transaction(body),
      ]);
    expect(await resultOf(f)).toEqual([2, [1, 2], 1, 1]);
  });

  test("throws its own error to its caller", async () => {
    const f = () => db.transaction(async () => JSON.parse("{"));
    expect(await resultOf(() => f().catch(({ name }) => name))).toBe("SyntaxError");
    await expect(runOnce({ f }, tolerant)).rejects.toThrow(SyntaxError);
  });

  test("keeps the async context of the fake and that of its caller", async () => {
    const [ofFake, ofCaller] = [new AsyncLocalStorage(), new AsyncLocalStorage()];
    const orm = external("orm", () => ({
      atomic: async (body) => ofFake.run("tx", body),
      query: async () => ofFake.getStore(),
    }));
    expect(
      await resultOf(() =>
        ofCaller.run("ann", () => orm.atomic(async () => [await orm.query(), ofCaller.getStore()])),
      ),
    ).toEqual(["tx", "ann"]);
  });
});

describe("a released test", () => {
  const hasNoRows = (cluster) => tolerant(cluster).then(() => expect(db.rows).toEqual([]));

  test("keeps the request numbers of its replay string", async () => {
    await runOnce({ f: insertTwo }, hasNoRows, { replay: "seed 1, v3, crash after f#1.1" });
    await expect(
      runOnce({ f: insertTwo }, hasNoRows, { replay: "seed 1, v2, crash after f#1.1" }),
    ).rejects.toThrow("[ 1, 2 ]");
  });

  test("keeps its budget, with a warning", async () => {
    expect(
      await checkEveryFault({ f: insertTwo }, tolerant, { faults: ["crash"], runs: 4, strict: true }),
    ).toMatchObject({ isComplete: true });
    expect(warnings()).toEqual([expect.stringContaining("tried only 2 of 8")]);
  });
});

test("the replay string of a fault in a callback repeats it", async () => {
  const f = () => db.transaction((tx) => tx.insert(1).catch(() => tx.insert(1)));
  const body = (cluster) => tolerant(cluster).then(() => expect(db.rows).not.toHaveLength(2));
  const { replay, message } = await failureOf(checkEveryFault({ f }, body));
  expect(message).toMatch(
    /timeout of db.transaction\(\).insert\(1\), which took effect +\(callbacks.test.ts/,
  );
  expect((await failureOf(runOnce({ f }, body, { replay }))).faults).toEqual(["timeout"]);
});

test("a result with synchronous methods is a copy, and its class is unchanged afterwards", async () => {
  class Money {
    cents = 1;
    double() {
      return (this.cents *= 2);
    }
  }
  const { double } = Money.prototype;
  const bank = external("bank", () => ({
    money: new Money(),
    async all() {
      return [this.money];
    },
  }));
  expect(
    await resultOf(async () => {
      const [money] = await bank.all();
      return [money.double(), structuredClone(money)];
    }),
  ).toEqual([2, { cents: 2 }]);
  expect([bank.money.cents, Money.prototype.double]).toEqual([1, double]);
});

test("a row in a list changes in the fake only when it is saved", async () => {
  const orm = external("orm", () => ({
    row: { n: 1, async save() {} },
    async all() {
      return [this.row];
    },
  }));
  async function f() {
    const [[mine], [earlier]] = [await orm.all(), await orm.all()];
    mine.n = 5;
    const unsaved = orm.row.n;
    await mine.save();
    return [unsaved, orm.row.n, earlier.n];
  }
  expect(await resultOf(f)).toEqual([1, 5, 1]);
});

test("the fake gets its own object for a handle", async () => {
  const queue = external("queue", () => {
    const message = { async extend() {} };
    return { receive: async () => [message], ack: async (given) => given.message === message };
  });
  expect(await resultOf(async () => queue.ack({ message: (await queue.receive())[0] }))).toBe(true);
});

test("a transaction that commits when idle, as Dexie's does, runs in the fake with a warning", async () => {
  const store = external("store", () => {
    let isActive = false;
    const inactive = new DOMException("committed too early", "TransactionInactiveError");
    const put = async () => (isActive ? "stored" : Promise.reject(inactive));
    return {
      async transaction(body) {
        isActive = true;
        setImmediate(() => (isActive = false));
        return await body({ put });
      },
    };
  });
  const f = () => store.transaction(async (tx) => tx.put());
  expect(await resultOf(f)).toBe("stored");
  await checkEveryFault({ f }, tolerant, { faults: ["timeout"], strict: true });
  expect(warnings()).toEqual([expect.stringMatching(/store\.transaction.*commits as soon as it is idle/)]);
});

test("a fake that calls another gets that fake's own thenable", async () => {
  // biome-ignore lint/suspicious/noThenProperty: the test needs a thenable.
  const query = { then: (resolve) => resolve(1), timeout: () => query };
  const inner = external("inner", () => ({ query: () => query }));
  const outer = external("outer", () => ({ check: async () => inner.query() === query }));
  expect(await resultOf(() => outer.check())).toBe(true);
});

describe("a call without faults gets a warning", () => {
  const bus = external("bus", () => ({
    handlers: [],
    on(handler) {
      this.handlers.push(handler);
    },
    async subscribe(handler) {
      this.on(handler);
    },
    async publish() {
      await this.handlers[0]?.();
    },
    connect: async () => ({ async send() {} }),
    download: async () => ({ body: Readable.from([]) }),
    get: () => Object.assign(Promise.resolve(), { json: async () => 1 }),
  }));
  let connection: unknown;

  test.each([
    ["callback of bus.subscribe(...)", () => bus.subscribe(async () => {})],
    ["db.count(...)", () => bus.on(() => db.count(Boolean))],
    ["bus.connect().send(...)", () => connection.send()],
    ["Reading bus.download()", () => bus.download().then(({ body }) => body.toArray())],
    ["work that bus.get(...) starts", () => bus.get().json()],
  ])("that names it: %s", async (name, code) => {
    const f = () => Promise.resolve(code()).then(() => bus.publish());
    const body = async (cluster) => {
      connection = await bus.connect();
      await tolerant(cluster);
    };
    await checkEveryFault({ f }, body, { faults: [], strict: true });
    expect(warnings()).toEqual([expect.stringContaining(name)]);
    await expect(checkEveryFault({ f }, body, { faults: "all", strict: true })).rejects.toThrow(name);
  });

  test("but a stream that the function ignores or that the fake has consumed does not", async () => {
    const server = external("server", () => ({
      async inject() {
        const request = Readable.from(["{}"]);
        await request.toArray();
        return { status: 200, raw: { request, ignored: Readable.from(["{}"]) } };
      },
    }));
    const f = async () => (await server.inject()).status;
    await checkEveryFault({ f }, tolerant, { faults: "all", strict: true });
    expect(warnings()).toEqual([]);
  });
});

describe("a stored callback", () => {
  const handler = async () => {};
  const hub = external("hub", () => ({
    handlers: new Set(),
    async on({ handle }) {
      this.handlers.add(handle);
    },
    async off(handle) {
      this.handlers.delete(handle);
    },
    has(handle) {
      return this.handlers.has(handle);
    },
    async list() {
      return [...this.handlers];
    },
  }));
  const functions = { on: () => hub.on({ handle: handler }).then(insertTwo), off: () => hub.off(handler) };

  test("keeps its identity, for the body and across calls", () =>
    runOnce(functions, async (cluster) => {
      await cluster.call("on");
      expect([...hub.handlers]).toContain(handler);
      await cluster.call("off");
      expect(hub.handlers.size).toBe(0);
    }));

  test.each([
    ["a set", () => [...hub.handlers].includes(handler)],
    ["a method", () => hub.has(handler)],
    ["a result", async () => (await hub.list()).includes(handler)],
  ])("is found through %s by a test that expects its absence", async (_, isStored) => {
    const body = (names) => async (cluster) => {
      for (const name of names) await cluster.call(name);
      expect(await isStored()).toBe(false);
    };
    await expect(runOnce(functions, body(["on"]))).rejects.toThrow("expected true to be false");
    await runOnce(functions, body(["on", "off"]));
  });

  test("that a fault leaks is found outside the fake too", async () => {
    let stored = new Set();
    const bus = external("bus", () => {
      stored = new Set();
      return { on: async (each) => void stored.add(each), off: async (each) => void stored.delete(each) };
    });
    const f = () => bus.on(handler).then(() => bus.off(handler));
    const body = (cluster) => tolerant(cluster).then(() => expect([...stored]).not.toContain(handler));
    await checkEveryFault({ f }, body, { faults: [] });
    await expect(checkEveryFault({ f }, body, { faults: ["timeout"] })).rejects.toThrow("not include");
  });

  test("does not make runOnce repeat a body that ignores it", async () => {
    let runs = 0;
    await runOnce({ f: () => hub.on({ handle: handler }) }, (cluster) =>
      cluster.call("f").then(() => runs++),
    );
    expect(runs).toBe(1);
    expect(warnings()).toEqual([]);
  });

  test("in a variable outside the fake is found in the only run of runOnce", async () => {
    const stored = [];
    const bus = external("bus", () => ({ on: async (each) => void stored.push(each) }));
    const body = (cluster) => tolerant(cluster).then(() => expect(stored).not.toContain(handler));
    await expect(runOnce({ f: () => bus.on(handler) }, body)).rejects.toThrow("not include");
    expect(stored).toHaveLength(1);
  });

  test("that the fake has also called is found in the only run of runOnce, and afterwards", async () => {
    const stored = [];
    const bus = external("bus", () => ({ on: async (each) => each().then(() => stored.push(each)) }));
    const body = (cluster) => tolerant(cluster).then(() => expect(stored).toContain(handler));
    await runOnce({ f: () => bus.on(handler) }, body);
    expect(stored).toEqual([handler]);
  });

  test.each([(list) => list, Object.freeze])(
    "is found after the body has used up the budget for finding it: %#",
    async (seal) => {
      let stored = [];
      const bus = external("bus", () => {
        stored = [];
        return {
          on: async (each) => each().then(() => void (stored = seal([...stored, each]))),
          copy: async () => void (stored = seal([...stored])),
        };
      });
      const isStored = () => stored.includes(handler);
      async function body(cluster) {
        await cluster.call("on");
        for (let i = 0; i < 600; i++) await bus.copy();
        expect(isStored()).toBe(false);
      }
      await expect(runOnce({ on: () => bus.on(handler) }, body)).rejects.toThrow("expected true to be false");
    },
  );

  describe("that the fake calls and stores in a variable of the test", () => {
    let subscribers = [];
    const bus = external("bus", () => {
      subscribers = [];
      return {
        async watch(each) {
          await each(0);
          subscribers.push(each);
        },
      };
    });
    const watch = { f: () => bus.watch(handler) };

    test.each([runOnce, checkEveryFault])("is found", async (run) => {
      await run(
        watch,
        async (cluster) => {
          await cluster.call("f");
          expect(subscribers).toContain(handler);
        },
        run === runOnce ? {} : { faults: [], strict: true },
      );
      expect(warnings()).toEqual([]);
    });

    test.each([runOnce, checkEveryFault])("fails a test that expects its absence", async (run) => {
      const body = (cluster) => tolerant(cluster).then(() => expect(subscribers).not.toContain(handler));
      await expect(run(watch, body)).rejects.toThrow("not include");
    });

    test.each([false, true])("still gets faults, if the test compares it: %s", async (compares) => {
      let writes = 0;
      const counter = external("counter", () => {
        writes = 0;
        return { add: async () => void writes++ };
      });
      const retrying = async () => counter.add().catch(() => counter.add());
      async function body(cluster) {
        await tolerant(cluster);
        if (compares) for (const each of subscribers) expect(each).toBe(retrying);
        expect(writes).toBeLessThan(2);
      }
      await expect(
        checkEveryFault({ f: () => bus.watch(retrying) }, body, { faults: ["timeout"] }),
      ).rejects.toThrow("less than 2");
    });

    test("does not fail a strict search if it calls another fake", async () => {
      const audit = external("audit", () => ({ note: async () => {} }));
      const noting = async () => audit.note();
      async function body(cluster) {
        const isDone = await cluster.call("f").then(
          () => true,
          () => false,
        );
        if (isDone) expect(subscribers).toContain(noting);
      }
      await checkEveryFault({ f: () => bus.watch(noting) }, body, { strict: true });
    });

    test("is found by runOnce if it has no name", async () => {
      const [anonymous] = [async () => {}];
      const body = (cluster) => tolerant(cluster).then(() => expect(subscribers).not.toContain(anonymous));
      await expect(runOnce({ f: () => bus.watch(anonymous) }, body)).rejects.toThrow("not include");
    });

    test("still causes a search's warning if the fake calls it later", async () => {
      const feed = external("feed", () => ({ publish: async () => subscribers[0]?.() }));
      async function body(cluster) {
        await cluster.call("watch");
        expect(subscribers).toEqual([handler]);
        await cluster.call("publish");
      }
      await checkEveryFault({ watch: watch.f, publish: () => feed.publish() }, body, { faults: [] });
      expect(warnings()).toEqual([expect.stringContaining("it ran after that call had ended")]);
    });
  });

  test.each([
    ["is only stored", handler, (each) => each],
    ["is also called", handler, (each) => each()],
    ["is also recorded nearby", handler, (each) => each(), []],
    ["has no name", [async () => {}][0], (each) => each()],
  ])(
    "is found through the test's variables if the fake is too deep, and %s",
    async (_, callback, use, nearby?) => {
      const stored = [];
      let add = (each) => stored.push(each) && use(each);
      for (let i = 0; i < 100; i++) {
        const inner = add;
        add = (each) => inner(each);
      }
      const bus = external("bus", () => ({ on: async (each) => (nearby?.push(each) ?? true) && add(each) }));
      await runOnce({ f: () => bus.on(callback) }, (cluster) => tolerant(cluster).then(() => [callback]));
      expect([stored[0] === callback, warnings()]).toEqual([true, []]);
    },
  );

  test("is replaced in a variable of the test that is too deep for the fake", async () => {
    let current: unknown;
    const add = Array.from({ length: 100 }).reduce(
      (inner) => (each) => inner(each),
      (each) => void (current = each),
    );
    const bus = external("bus", () => ({ on: async (each) => each().then(() => add(each)) }));
    await runOnce({ f: () => bus.on(handler) }, tolerant);
    expect([current === handler, warnings()]).toEqual([true, []]);
  });

  test("causes a warning if it is too deep for the fake and for the test", async () => {
    const add = Array.from({ length: 100 }).reduce(
      (inner) => (each) => inner(each),
      (
        (hidden) => (each) =>
          hidden.push(each)
      )([]),
    );
    const bus = external("bus", () => ({ on: async (each) => add(each) }));
    await runOnce({ f: () => bus.on(handler) }, (cluster) => tolerant(cluster).then(() => [handler]));
    expect(warnings()).toEqual([expect.stringContaining("could not find where the fake stores it")]);
  });

  describe("in a private field", () => {
    class Base {
      #handler: unknown;
      async on(each) {
        await each();
        this.#handler = each;
      }
      has(each) {
        return this.#handler === each;
      }
    }

    test("is the original after the run, also for a method of the stand-in", async () => {
      const fake = new Base();
      const bus = external("bus", () => fake);
      await runOnce({ f: () => bus.on(handler) }, tolerant);
      expect([fake.has(handler), bus.has(handler), warnings()]).toEqual([true, true, []]);
    });

    test("is the original if a subclass declares a field of the same name", async () => {
      class Derived extends Base {
        #handler = 1;
        own = () => this.#handler;
      }
      const fake = new Derived();
      const bus = external("bus", () => fake);
      await runOnce({ f: () => bus.on(handler) }, tolerant);
      expect([fake.own(), fake.has(handler), warnings()]).toEqual([1, true, []]);
    });
  });

  test("can be removed after runOnce by the function that its subscription returned", async () => {
    const stored = new Set();
    const bus = external("bus", () => ({
      async on(each) {
        await each();
        stored.add(each);
        return () => stored.delete(each);
      },
    }));
    let unsubscribe: () => boolean;
    await runOnce({ f: async () => void (unsubscribe = await bus.on(handler)) }, tolerant);
    expect([unsubscribe(), stored.size]).toEqual([true, 0]);
  });

  test("is the original for a closure that has captured it as a constant", async () => {
    const checks = [];
    const bus = external("bus", () => ({
      async on(options) {
        const { each } = await options;
        checks.push((other) => other === each);
      },
    }));
    await runOnce({ f: () => bus.on({ each: handler }) }, tolerant);
    expect([checks[0](handler), warnings()]).toEqual([true, []]);
  });

  test("is the original in a variable and in a constant, in and after the only run of runOnce", async () => {
    let [current, is, runs] = [undefined, undefined, 0];
    const bus = external("bus", () => ({
      async on(each) {
        await each();
        current = each;
        const kept = each;
        is = (other) => other === kept;
      },
    }));
    const body = (cluster) => tolerant(cluster).then(() => [is(handler), ++runs]);
    expect(await runOnce({ f: () => bus.on(handler) }, body)).toEqual([true, 1]);
    expect([is(handler), current === handler, warnings()]).toEqual([true, true, []]);
  });

  test("can be removed by the fake after the body has compared the same constant", async () => {
    const stored = new Set();
    const closures = {};
    const bus = external("bus", () => ({
      async on(options) {
        const { each } = options;
        await each();
        stored.add(each);
        Object.assign(closures, { is: (other) => other === each, off: () => stored.delete(each) });
      },
      close: async () => closures.off(),
    }));
    await runOnce({ on: () => bus.on({ each: handler }), close: () => bus.close() }, async (cluster) => {
      await cluster.call("on");
      expect([closures.is(handler), await cluster.call("close"), stored.size]).toEqual([true, true, 0]);
    });
    expect(warnings()).toEqual([]);
  });

  test("can be removed after runOnce by the listener of an abort signal", async () => {
    const [stored, controller] = [new Set(), new AbortController()];
    const bus = external("bus", () => ({
      async on(options) {
        const { each, signal } = options;
        await each();
        stored.add(each);
        signal.addEventListener("abort", () => stored.delete(each));
      },
    }));
    await runOnce({ f: () => bus.on({ each: handler, signal: controller.signal }) }, tolerant);
    expect([...stored]).toEqual([handler]);
    controller.abort();
    expect(stored.size).toBe(0);
  });

  test("is the original for a promise's resolver of any name, and for a promise's handler", async () => {
    const { promise: given, resolve: give } = Promise.withResolvers();
    const closed = Promise.withResolvers();
    const stored = new Set();
    const bus = external("bus", () => ({
      async hand(each) {
        await each();
        give(each);
      },
      async on(options) {
        const { each } = options;
        await each();
        stored.add(each);
        void closed.promise.then(() => stored.delete(each));
      },
    }));
    await runOnce({ f: () => bus.hand(handler) }, tolerant);
    await runOnce({ f: () => bus.on({ each: handler }) }, tolerant);
    closed.resolve();
    expect([(await given) === handler, stored.size, warnings()]).toEqual([true, 0, []]);
  });

  test("is the original in a promise of the test", async () => {
    let subscribed = Promise.withResolvers();
    const bus = external("bus", () => ({ on: async (each) => each().then(() => subscribed.resolve(each)) }));
    await runOnce({ f: () => bus.on(handler) }, tolerant);
    expect([(await subscribed.promise) === handler, warnings()]).toEqual([true, []]);
    subscribed = Promise.withResolvers();
    const work = async (tx) => await tx?.insert(1);
    await runOnce({ f: () => bus.on(work) }, tolerant);
    expect([(await subscribed.promise) === work, warnings()]).toEqual([true, []]);
  });

  test.each([runOnce, checkEveryFault])("is found in a frozen list that outlasts the runs", async (run) => {
    let stored = [];
    const bus = external("bus", () => ({
      on: async (each) => each().then(() => void (stored = Object.freeze([...stored, each]))),
    }));
    const body = (cluster) => cluster.call("f").then(() => expect(stored).toContain(handler));
    await run({ f: () => bus.on(handler) }, body, run === runOnce ? {} : { faults: [], runs: 2 });
  });

  test.each([(list) => list, Object.freeze])(
    "can be removed from a list that the body has copied: %#",
    async (seal) => {
      let stored = [];
      const bus = external("bus", () => ({
        on: async (each) => void (await stored.push(each)),
        off: async (each) => void (await (stored = stored.filter((other) => other !== each))),
      }));
      let runs = 0;
      await runOnce({ on: () => bus.on(handler), off: () => bus.off(handler) }, async (cluster) => {
        runs++;
        await cluster.call("on");
        stored = seal([...stored]);
        await cluster.call("off");
      });
      expect([runs, stored]).toEqual([1, []]);
    },
  );

  test("in a set is visited once by loops of the fake and of the body that outlast a turn", async () => {
    const stored = new Set();
    const visits = [];
    const delay = () => new Promise((resolve) => setTimeout(resolve, 5));
    const bus = external("bus", () => ({
      on: async (each) => delay().then(() => void stored.add(each)),
      async publish() {
        for (const each of stored) await delay().then(() => visits.push(each.name));
      },
    }));
    const other = async () => {};
    const f = () => Promise.all([bus.on(handler), bus.on(other)]).then(() => bus.publish());
    await runOnce({ f }, async (cluster) => {
      const call = cluster.call("f");
      while (visits.length < 2) await cluster.sleep("1ms");
      await call;
      for (const each of stored) await delay().then(() => visits.push(each));
    });
    expect(visits).toEqual(["handler", "other", handler, other]);
    expect([stored, Reflect.ownKeys(stored)]).toEqual([new Set([handler, other]), []]);
  });

  describe("that the fake assigns to a variable of the test", () => {
    let current: unknown;
    const keep = (each) => void (current = each);
    const bus = external("bus", () => {
      current = undefined;
      return {
        async watch(each) {
          await each();
          current = each;
        },
        watchInHelper: async (each) => each().then(() => keep(each)),
      };
    });
    let given: unknown;
    const functions = (method) => ({
      f: workflow((flow) => {
        given = async () => flow.write("t", 1, 5).then(() => flow.transaction(() => flow.write("t", 2, 6)));
        return bus[method](given);
      }),
      store: ({ openObjects }) => {
        given = async () => openObjects().write("o", { change: "set", path: "n", value: 1 });
        return bus[method](given);
      },
    });

    test.each(["f", "store"])("can use its context in the only run of runOnce: %s", async (name) => {
      let runs = 0;
      await runOnce(functions("watch"), (cluster) => cluster.call(name).then(() => runs++));
      expect([runs, current === given, warnings()]).toEqual([1, true, []]);
    });

    test("can use flow under every fault, with a warning", async () => {
      async function body(cluster) {
        current = undefined;
        await tolerant(cluster);
        if (current !== undefined)
          expect([current === given, cluster.table("t")]).toEqual([true, { 1: 5, 2: 6 }]);
      }
      await checkEveryFault(functions("watchInHelper"), body, { faults: ["crash"], runs: 30 });
      expect(warnings()).toContainEqual(
        expect.stringContaining("callback of bus.watchInHelper(...) gets no faults"),
      );
    });

    test("keeps its wrapper if the body injects a fault", async () => {
      async function body(cluster) {
        cluster.inject({ outage: "db", for: "1s" });
        await expect(cluster.call("f")).rejects.toThrow("timeout");
      }
      await runOnce({ f: () => bus.watch(async () => db.count(Boolean)) }, body);
    });

    test.each([undefined, "seed 1, v2", "seed 1, v3"])(
      "is the original after runOnce, with the replay %s",
      async (replay) => {
        await runOnce({ f: () => bus.watchInHelper(handler) }, tolerant, { replay });
        expect([current, warnings()]).toEqual([handler, []]);
      },
    );

    test("is the original after runOnce if a workflow passes it without a name", async () => {
      const [anonymous] = [async () => {}];
      await runOnce({ f: workflow(async () => bus.watchInHelper(anonymous)) }, tolerant);
      expect(current).toBe(anonymous);
    });

    test("interleaves with other calls in runOnce", async () => {
      const counter = external("counter", () => ({
        n: 0,
        async get() {
          return this.n;
        },
        async set(n) {
          this.n = n;
        },
      }));
      const increment = async () => counter.set((await counter.get()) + 1);
      await runOnce({ f: () => bus.watch(increment) }, (cluster) =>
        Promise.all([cluster.call("f"), cluster.call("f")]),
      );
      expect([counter.n, current]).toEqual([1, increment]);
    });
  });

  test.each([false, true])("never leaves a shared lock held, if the test fails: %s", async (fails) => {
    let held = 0;
    async function locked(job) {
      held++;
      try {
        return await job();
      } finally {
        held--;
      }
    }
    const lock = external("lock", () => ({ run: async (job) => await locked(job) }));
    const work = async () => void (await new Promise((resolve) => setTimeout(resolve, 500)));
    async function body(cluster) {
      await Promise.race([tolerant(cluster), cluster.sleep("100ms")]);
      expect(fails).toBe(false);
    }
    const search = checkEveryFault({ f: () => lock.run(work) }, body, { faults: [], runs: 2 });
    await (fails ? expect(search).rejects.toThrow("expected true") : search);
    expect(held).toBe(0);
  });

  test("does not make runOnce repeat a body if a task queue runs it", async () => {
    const scheduler = { add: (job) => job() };
    const jobs = external("jobs", () => ({ run: async (job) => scheduler.add(job) }));
    let runs = 0;
    await resultOf(({ sleep }) => jobs.run(async () => sleep("5ms").then(() => runs++)));
    expect(runs).toBe(1);
  });

  test("runs as its caller if a method waits for it after all", async () => {
    const jobs = external("jobs", () => {
      const worker = { once: (job) => job() };
      return { run: async (job) => worker.once(job), register: async () => {} };
    });
    async function f({ sleep }) {
      const job = async () => sleep("5ms").then(() => 7);
      return [await jobs.run(job), await jobs.register(job), await db.transaction(job)];
    }
    expect(await resultOf(f)).toEqual([7, undefined, 7]);
  });

  test.each([(runs) => runs === 2, (runs) => runs >= 2])(
    "does not let a repetition hide a failure: %s",
    async (passes) => {
      let runs = 0;
      const body = (cluster) => cluster.call("f").then(() => expect(passes(++runs)).toBe(true));
      await expect(runOnce({ f: () => hub.on({ handle: handler }) }, body)).rejects.toThrow("expected false");
    },
  );
});

test("a connection that was awaited before the run gets a warning", async () => {
  const pool = external("pool", () => ({ connect: async () => ({ users: { async save() {} } }) }));
  const connection = await pool.connect();
  await checkEveryFault({ f: () => connection.users.save() }, tolerant, { faults: [] });
  expect(warnings()).toContainEqual(expect.stringMatching(/pool.connect\(\).save.*before the run/));
});

describe("a TypeError", () => {
  const http = external("http", () => ({
    fail: async (text) => Promise.reject(new TypeError(text)),
    broken: async (none) => none.field,
  }));

  test("of a fake can be caught, and as a network error fails only the call", async () => {
    expect(await resultOf(() => http.fail("no such URL").catch((error) => error instanceof TypeError))).toBe(
      true,
    );
    await runOnce({ f: () => http.fail("fetch failed") }, tolerant);
  });

  test.each([
    ["is a mistake in the fake", () => http.broken().catch(() => {})],
    ["rejects an argument and is not caught", () => http.fail("no such URL")],
    ["is the function's own", () => Promise.reject(new TypeError("fetch failed"))],
    ["comes from another realm", async () => runInNewContext("null.field")],
  ])("fails the test if it %s", (_, f) =>
    expect(runOnce({ f }, tolerant)).rejects.toMatchObject({ name: "TypeError" }),
  );
});

test("a fault in a MongoDB transaction has its source line", async () => {
  const f = (context) => context.mongodbTransaction("db", 1, (tx) => tx.insert("users", [{ _id: 1 }]));
  const { message } = await failureOf(
    checkEveryFault({ f }, (cluster) => cluster.call("f"), { stores: { db: { kind: "mongodb" } } }),
  );
  expect(message).toMatch(
    /f#1: crash after .*mongodbTransaction\.insert\("users".*\(callbacks.test.ts:\d+\)/,
  );
});
