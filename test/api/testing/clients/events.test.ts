/** A function can wait for a fake's event, although the fake emits it on another event loop. */

import { EventEmitter } from "node:events";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";
import { createJobs, WAYS, wait } from "./event-ways.ts";

afterEach(() => void vi.restoreAllMocks());

test.each(Object.keys(WAYS))("the code after an event gets faults: %s", { timeout: 0 }, (way) =>
  fc.assert(
    fc.asyncProperty(fc.integer({ min: 5, max: 900 }), fc.boolean(), async (ms, hasDeadline) => {
      const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
      const check = (keyOf, options) => {
        const jobs = external("jobs", createJobs);
        async function pay(ctx, attempt) {
          const { promise } = await WAYS[way](jobs);
          const startMs = Date.now();
          await jobs.start(ms);
          const event = await Promise.race([promise, ...(hasDeadline ? [wait(5000)] : [])]);
          await ctx.sleep("1ms");
          await jobs.charge(keyOf(attempt), event.amount);
          return Date.now() - startMs;
        }
        const body = async (cluster) => {
          const retry = (attempt) => cluster.call("pay", attempt).catch(() => retry(attempt + 1));
          const tookMs = await retry(1);
          expect(tookMs).toBeLessThan(ms + 15);
          expect(jobs.charges.map(({ amount }) => amount)).toEqual([7]);
        };
        return checkEveryFault({ pay }, body, { faults: ["crash"], runs: 20, ...options });
      };
      await check(() => "order");
      const failure = await failureOf(check(String));
      expect(failure.message).toMatch(/expected \[ 7, 7 \]/);
      await expect(check(String, { replay: failure.replay })).rejects.toThrow(/expected \[ 7, 7 \]/);
      expect(warn.mock.calls.filter(([message]) => /gets no faults/.test(message))).toEqual([]);
    }),
    { numRuns: 2 },
  ),
);

test.each(Object.keys(WAYS))("a function with a deadline returns at the event: %s", { timeout: 0 }, (way) =>
  fc.assert(
    fc.asyncProperty(
      fc.integer({ min: 5, max: 900 }),
      fc.integer({ min: 1000, max: 100_000 }),
      fc.boolean(),
      async (ms, deadlineMs, usesContext) => {
        const jobs = external("jobs", createJobs);
        async function f(ctx) {
          const { promise } = await WAYS[way](jobs);
          await jobs.start(ms);
          return Promise.race([promise, usesContext ? ctx.sleep(`${deadlineMs}ms`) : wait(deadlineMs)]);
        }
        await runOnce({ f }, async (cluster) => {
          const startMs = Date.now();
          expect(await cluster.call("f")).toEqual({ amount: 7 });
          expect(Date.now() - startMs).toBeGreaterThanOrEqual(ms);
          expect(Date.now() - startMs).toBeLessThan(ms + 15);
        });
      },
    ),
    { numRuns: 5 },
  ),
);

test("a test that compares the listener of a function with a deadline keeps passing", async () => {
  const jobs = external("jobs", createJobs);
  let [listener, runs] = [undefined, 0];
  async function f() {
    const done = new Promise((resolve) => jobs.on("done", (listener = resolve)));
    await jobs.start(50);
    await Promise.race([done, wait(2000)]);
  }
  async function body(cluster) {
    runs++;
    listener = undefined;
    await cluster.call("f").catch(() => {});
    if (listener) expect(jobs.listeners("done")).toContain(listener);
  }
  await runOnce({ f }, body);
  expect(runs).toBe(1);
  await checkEveryFault({ f }, body, { faults: ["crash", "timeout"], runs: 10 });
});

test("a function can clear a socket's listener, and gets an echo that the socket sends at once", async () => {
  const server = external("server", () => ({
    async connect() {
      const socket = { send: (message) => void socket.onmessage?.(message) };
      setTimeout(() => socket.onmessage?.("late"), 30);
      return socket;
    },
  }));
  async function f() {
    const [socket, seen] = [await server.connect(), []];
    socket.onmessage = (message) => void seen.push(message);
    socket.send("echo");
    socket.onmessage = null;
    await wait(100);
    return seen;
  }
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toEqual(["echo"]);
});

test("the body reaches the listener of a socket that it holds", async () => {
  const socket = { onmessage: null };
  const server = external("server", () => ({ connect: async () => socket }));
  async function f() {
    const copy = await server.connect();
    return Promise.race([new Promise((resolve) => (copy.onmessage = resolve)), wait(1000)]);
  }
  const answer = await runOnce({ f }, async (cluster) => {
    const call = cluster.call("f");
    await cluster.sleep("100ms");
    socket.onmessage("hello");
    return call;
  });
  expect(answer).toBe("hello");
});

test("a function that sets a callback in its copy of a row does not change the fake", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  const db = external("db", () => ({
    row: { onSuccess: null, online: null },
    async get() {
      return this.row;
    },
  }));
  async function f() {
    Object.assign(await db.get(), { onSuccess() {}, online() {} });
    await db.get();
  }
  await runOnce({ f }, (cluster) => cluster.call("f"));
  expect(db.row).toEqual({ onSuccess: null, online: null });
  expect(warn.mock.calls[0][0]).toMatch(/^Setting db\.get\(\)\.onSuccess has stored a listener in a copy/);
});

test("a callback in the copy of a row with a socket's method does not change the fake", async () => {
  vi.spyOn(console, "warn").mockImplementation(() => {});
  const row = { id: 1, close() {} };
  const db = external("db", () => ({ get: async () => row }));
  async function f() {
    (await db.get()).onSaved = () => {};
    await db.get();
  }
  await runOnce({ f }, (cluster) => cluster.call("f"));
  expect(Object.keys(row)).toEqual(["id", "close"]);
});

test("a test that needs the event of an object that looks like a row gets it", async () => {
  const server = external("server", () => ({
    async submit() {
      const job = { onSuccess: null };
      setTimeout(() => job.onSuccess?.(7), 30);
      return job;
    },
  }));
  async function f() {
    const job = await server.submit();
    return Promise.race([new Promise((resolve) => (job.onSuccess = resolve)), wait(1000)]);
  }
  await runOnce({ f }, async (cluster) => expect(await cluster.call("f")).toBe(7));
});

test("a function gets a copy of an event from the body or another function, and can unsubscribe", async () => {
  const bus = external("bus", () => {
    const bus = new EventEmitter();
    return Object.assign(bus, {
      last: { n: 0 },
      publish: async (n) => bus.emit("news", Object.assign(bus.last, { n })),
    });
  });
  async function collect() {
    const events = [];
    const { promise, resolve } = Promise.withResolvers();
    const listener = (event) => events.push(event) === 2 && resolve();
    bus.on("news", listener);
    await promise;
    bus.off("news", listener);
    return events;
  }
  await runOnce({ collect, publish: (_, n) => bus.publish(n) }, async (cluster) => {
    const events = cluster.call("collect");
    await cluster.sleep("100ms");
    await bus.publish(1);
    await cluster.call("publish", 2);
    expect(await events).toEqual([{ n: 1 }, { n: 2 }]);
    expect(bus.listenerCount("news")).toBe(0);
  });
});

/** The queue delivers one message, and notes how the consumer has ended. */
const queueOf = () =>
  external("queue", () => {
    const queue = {
      saved: [],
      delivery: "none",
      async consume(handler) {
        const note = (delivery) => void (queue.delivery = delivery);
        setTimeout(
          () =>
            handler("order").then(
              () => note("acknowledged"),
              (error) => note(error.code),
            ),
          20,
        );
      },
      save: async (message) => void queue.saved.push(message),
    };
    return queue;
  });

const consumerOf = (queue, listenerFor) => async () => {
  const { promise, resolve } = Promise.withResolvers();
  await queue.consume(listenerFor(resolve));
  return promise;
};

test("a fake waits for a listener, and sees it fail when its function crashes", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  const queue = queueOf();
  const f = consumerOf(queue, (resolve) => (message) => queue.save(message).then(resolve));
  const seen = new Set();
  await checkEveryFault(
    { f },
    async (cluster) => {
      const answer = await cluster.call("f").then(
        () => "returned",
        () => "crashed",
      );
      await cluster.sleep("1s");
      seen.add(`${answer}, ${queue.saved.length} saved, ${queue.delivery}`);
    },
    { faults: ["crash"], runs: 10 },
  );
  expect(seen).toContain("returned, 1 saved, acknowledged");
  expect([...seen].filter((each) => each.startsWith("crashed")).sort()).toEqual([
    "crashed, 0 saved, ECONNRESET",
    "crashed, 0 saved, none",
    "crashed, 1 saved, ECONNRESET",
  ]);
  expect(warn.mock.calls.filter(([message]) => /gets no faults/.test(message))).toEqual([]);
});

test("a message for a function that has crashed fails without reaching the listener", async () => {
  const queue = queueOf();
  let deliveries = 0;
  const f = consumerOf(queue, (resolve) => () => resolve(++deliveries));
  const afterCrashes = new Set();
  async function body(cluster) {
    deliveries = 0;
    const hasCrashed = await cluster.call("f").then(
      () => false,
      () => true,
    );
    await cluster.sleep("1s");
    if (hasCrashed) afterCrashes.add(`${deliveries} delivered, ${queue.delivery}`);
  }
  await checkEveryFault({ f }, body, { faults: ["crash"], runs: 10 });
  expect([...afterCrashes].sort()).toEqual(["0 delivered, ECONNRESET", "0 delivered, none"]);
});

test("a function may return while its listener is running", async () => {
  const queue = queueOf();
  const f = consumerOf(queue, (resolve) => async (message) => {
    resolve(message);
    await queue.save(message);
  });
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toBe("order");
});

test("a row that is an emitter stays a copy, with its own events", async () => {
  class Row extends EventEmitter {
    count = 0;
    add() {
      this.emit("change", ++this.count);
    }
  }
  const db = external("db", () => ({
    row: new Row(),
    async get() {
      return this.row;
    },
  }));
  async function f() {
    const [row, seen] = [await db.get(), []];
    const listener = (count) => seen.push(count);
    row.on("change", listener).once("change", () => seen.push("once"));
    row.add();
    row.add();
    (await db.get()).add();
    row.off("change", listener).add();
    return { seen, keys: Object.keys(row) };
  }
  const methods = Object.values(EventEmitter.prototype);
  let runs = 0;
  const result = await runOnce({ f }, (cluster) => {
    runs++;
    return cluster.call("f");
  });
  expect(result).toEqual({ seen: [1, "once", 2], keys: Object.keys(new Row()) });
  expect([db.row.count, runs]).toEqual([0, 1]);
  expect(Object.values(EventEmitter.prototype)).toEqual(methods);
});

test("a settled promise stays data when a function is stuck for another reason", async () => {
  const db = external("db", () => ({ ready: Promise.resolve(), async write() {} }));
  async function f() {
    await db.ready;
    await db.write();
    await new Promise(() => {});
  }
  const { message } = await runOnce({ f }, (cluster) => cluster.call("f")).catch((error) => error);
  expect(message).toMatch(/db\.write\(\)/);
  expect(message).not.toMatch(/db\.ready/);
});

test("a mistake in a listener fails the test", async () => {
  const jobs = external("jobs", createJobs);
  async function f() {
    await jobs.start(50);
    return new Promise((resolve) => jobs.once("done", (event) => resolve(event.order.id)));
  }
  await expect(runOnce({ f }, (cluster) => cluster.call("f").catch(() => {}))).rejects.toThrow(
    /reading 'id'/,
  );
});

test("the error of a listener fails the test unless the fake handles it and it shows no bug", async () => {
  const failing = (error) => (resolve) => () => {
    setTimeout(resolve, 10);
    throw error;
  };
  const declined = Object.assign(new Error("declined"), { code: "DECLINED" });
  const run = (f) => runOnce({ f }, (cluster) => cluster.call("f"));
  const [queue, jobs] = [queueOf(), external("jobs", createJobs)];
  await run(consumerOf(queue, failing(declined)));
  expect(queue.delivery).toBe("DECLINED");
  await expect(run(consumerOf(queue, failing(new ReferenceError("x"))))).rejects.toThrow(ReferenceError);
  async function ignored() {
    await jobs.start(50);
    await new Promise((resolve) => jobs.once("done", failing(declined)(resolve)));
  }
  await expect(run(ignored)).rejects.toThrow(/unhandled rejection.*declined/);
});

test("a fake that all runs share may keep the listeners of earlier runs", async () => {
  const shared = Object.assign(new EventEmitter().setMaxListeners(0), {
    start: async () => void setTimeout(() => shared.emit("done"), 20),
  });
  const jobs = external("jobs", () => shared);
  async function f() {
    const done = new Promise((resolve) => jobs.on("done", resolve));
    await jobs.start();
    await done;
  }
  const body = (cluster) => cluster.call("f").catch(() => {});
  const { runs } = await checkEveryFault({ f }, body, { faults: ["crash"], runs: 10 });
  expect(runs).toBeGreaterThan(2);
});

test("a function that waits for an event that never comes is still reported as stuck", async () => {
  const jobs = external("jobs", createJobs);
  const f = () => new Promise((resolve) => jobs.once("done", resolve));
  await expect(runOnce({ f }, (cluster) => cluster.call("f").catch(() => {}))).rejects.toThrow(
    /f awaits a promise that no simulated operation or timer can settle/,
  );
});

test("a predicate keeps its result when the function's own call invokes a listener too", async () => {
  const jobs = external("jobs", () =>
    Object.assign(createJobs(), { find: async (test) => [1, 2].filter(test) }),
  );
  async function f(ctx) {
    const rows = await jobs.find(Object.is.bind(null, 2));
    const { promise } = await WAYS.subscription(jobs);
    const found = promise.then(() => ctx.sleep("1ms")).then(() => rows);
    return (await Promise.all([found, jobs.finish()]))[0];
  }
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toEqual([2]);
});

let latest = createJobs();

test.each([
  ["the body", (jobs) => jobs.finish(), /the body triggered/],
  ["the body, without the stand-in,", () => latest.emit("done"), /the body triggered/],
  ["another function", (_, cluster) => cluster.call("announce"), /a callback that a fake had stored/],
])(
  "a listener of a function that has returned gets a warning if %s triggers it",
  async (_, trigger, reason) => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
    const jobs = external("jobs", () => (latest = createJobs()));
    async function f() {
      await jobs.start(1e6);
      jobs.on("done", () => void jobs.charge("order", 7));
    }
    async function body(cluster) {
      await cluster.withoutFaults(() => cluster.call("f"));
      await trigger(jobs, cluster);
      await cluster.sleep("10ms");
      expect(jobs.charges).toHaveLength(1);
    }
    await checkEveryFault({ f, announce: async () => jobs.announce() }, body, {
      faults: ["timeout"],
      runs: 3,
    });
    const warnings = warn.mock.calls.flat().filter((message) => /gets no faults/.test(message));
    expect(warnings).toEqual([expect.stringMatching(reason)]);
    expect(warnings[0]).toMatch(/jobs\.charge\(\.\.\.\)/);
  },
);

test("the body's own calls get no warning when a function has a listener", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  const jobs = external("jobs", () => Object.assign(createJobs(), { batch: async (code) => code() }));
  const seeder = external("seeder", () => ({ seed: async () => jobs.charge("seed", 1) }));
  async function f() {
    jobs.on("done", () => {});
    await jobs.start(1);
  }
  async function body(cluster) {
    await cluster.call("f").catch(() => {});
    await wait(10).then(() => jobs.batch(() => jobs.charge("batch", 1)));
    await cluster.withoutFaults(() => seeder.seed());
  }
  await checkEveryFault({ f }, body, { faults: ["timeout"], runs: 4 });
  expect(warn.mock.calls).toEqual([]);
});

test("an event during a pause does not wake a function that has returned meanwhile", async () => {
  const jobs = external("jobs", createJobs);
  async function f() {
    const { promise } = WAYS.listener(jobs);
    await jobs.start(50);
    await Promise.race([jobs.charge("order", 7).then(() => promise), wait(40), promise]);
    return (await promise).amount;
  }
  const answers = [];
  const body = async (cluster) => {
    answers.push(await cluster.call("f"));
    await cluster.settle();
  };
  await checkEveryFault({ f }, body, { faults: ["pause"], runs: 8, stall: "1s", strict: true });
  expect(new Set(answers)).toEqual(new Set([7]));
});

test("a stuck run ends although a crashed call of an earlier test retries forever", async () => {
  const db = external("db", () => ({ table: () => ({ async write() {} }) }));
  async function retrying() {
    for (;;) {
      try {
        return await db.table().write();
      } catch {}
    }
  }
  const body = (cluster) => cluster.call("f").catch(() => {});
  await checkEveryFault({ f: retrying }, body, { faults: ["crash"], runs: 4 });
  await expect(runOnce({ f: async () => new Promise(() => {}) }, body)).rejects.toThrow(/awaits a promise/);
});

class Feed {
  listeners = [];
  onMessage(listener) {
    this.listeners.push(listener);
  }
}

/** Each returns an emitter of its own making, the name of its method, and a function that emits. */
const FEEDS = {
  "a class": () => {
    const feed = new Feed();
    return [feed, "onMessage", () => feed.listeners[0]?.(7)];
  },
  "a field": () => {
    const feed = {
      handlers: {},
      subscribe(listener) {
        this.handlers.message = listener;
      },
    };
    return [feed, "subscribe", () => feed.handlers.message?.(7)];
  },
  "a closure": () => {
    const listeners = [];
    return [{ addHandler: (listener) => listeners.push(listener) }, "addHandler", () => listeners[0]?.(7)];
  },
};

test.each(Object.keys(FEEDS))("a result can keep its listeners in %s", async (kind) => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  const server = external("server", () => ({
    async connect() {
      const [feed, method, emit] = FEEDS[kind]();
      setTimeout(emit, 30);
      return { feed, method };
    },
  }));
  async function f(_, hasDeadline) {
    const { feed, method } = await server.connect();
    const event = new Promise((resolve) => feed[method](resolve));
    return Promise.race([event, ...(hasDeadline ? [wait(1000)] : [])]);
  }
  const answers = new Set();
  for (const hasDeadline of [false, true])
    await runOnce({ f }, async (cluster) => expect(await cluster.call("f", hasDeadline)).toBe(7));
  expect(warn.mock.calls).toEqual([]);
  await checkEveryFault({ f }, async (cluster) => answers.add(await cluster.call("f", true)), {
    faults: [],
    runs: 2,
  });
  expect(answers).toContain(7);
  warn.mockClear();
  // A run that passes is not repeated, so it either gets the event or says that it cannot.
  const answer = await runOnce({ f }, (cluster) => cluster.call("f", true));
  expect(warn.mock.calls.flat()).toEqual(
    answer === 7
      ? []
      : [expect.stringMatching(/^server\.connect\(\)\.\w+\(\.\.\.\) has stored a listener in a copy/)],
  );
});

test("a stored callback with the name of a subscription keeps its identity in a result", async () => {
  const store = external("store", () => ({
    async put(options) {
      this.options = options;
    },
    async get() {
      return { ...this.options };
    },
  }));
  async function f() {
    const onDone = () => {};
    await store.put({ onDone });
    return (await store.get()).onDone === onDone;
  }
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toBe(true);
});
