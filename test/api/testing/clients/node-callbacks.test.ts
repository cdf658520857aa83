/** A method may return a promise and also accept a Node-style callback. */

import { promisify } from "node:util";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";
import { wait } from "./event-ways.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const resultOf = (f) => runOnce({ f }, (cluster) => cluster.call("f"));
const callBack = (promise, callback) => promise.then((value) => callback(null, value), callback);

/** Each turns `add`, which is synchronous and may throw, into a method. */
const STYLES = {
  "also returns the promise, like ioredis": (add) => (key, callback) => {
    const promise = wait(3).then(() => add(key));
    if (callback) callBack(promise, callback);
    return promise;
  },
  "returns nothing, like pg": (add) => (key, callback) => {
    const promise = wait(3).then(() => add(key));
    const result = callback ? void callBack(promise, callback) : promise;
    return result;
  },
  "is async": (add) => async (key, callback) => {
    const promise = wait(3).then(() => add(key));
    return await (callback ? callBack(promise, callback) : promise);
  },
  "is async and calls back before its reply arrives": (add) => async (key, callback) => {
    const promise = wait(1).then(() => add(key));
    return await (callback ? callBack(promise, callback) : promise);
  },
  "is async and calls back at once": (add) => async (key, callback) => {
    let size: number;
    try {
      size = add(key);
    } catch (error) {
      if (!callback) throw error;
      return void callback(error);
    }
    callback?.(null, size);
    return size;
  },
  "is async and calls back after its end": (add) => async (key, callback) => {
    if (!callback) return add(key);
    setTimeout(() => callBack((async () => add(key))(), callback), 5);
  },
};

function createStore(style) {
  const keys = new Set();
  function add(key) {
    if (key === "") throw new Error("empty key");
    return keys.add(key).size;
  }
  return { keys, add: STYLES[style](add) };
}

/** Each adds a key, and settles when the store has done that. */
const WAYS = {
  promise: (db, key) => db.add(key),
  callback: (db, key) =>
    new Promise((resolve, reject) => db.add(key, (error, size) => (error ? reject(error) : resolve(size)))),
  "other names": (db, key) => new Promise((yes, no) => db.add(key, (a, b) => (a ? no(a) : yes(b)))),
  resolve: (db, key) => new Promise((resolve) => db.add(key, resolve)).then(String),
  promisify: (db, key) => promisify((done) => void db.add(key, done))(),
  "async callback": (db, key) =>
    new Promise((resolve) => db.add(key, async (err, size) => resolve(String(err ?? size)))),
  "async callback with other names": (db, key) =>
    new Promise((resolve) => db.add(key, async (a, b) => resolve(String(a ?? b)))),
  "nested without an error": (db, key) =>
    new Promise((resolve) => db.add(key, (_, size) => void db.add("c", () => resolve(size ?? 0)))),
  "nested by name": (db, key) =>
    new Promise((resolve) => db.add(key, (err) => void db.add("c", () => resolve(String(err))))),
  "nested with other names": (db, key) =>
    new Promise((resolve) => db.add(key, (a, b) => void db.add("c", () => resolve(String(a ?? b))))),
  "delayed by name": (db, key) =>
    new Promise((resolve) => db.add(key, (err) => void setTimeout(resolve, 1, String(err)))),
  "delayed without an error": (db, key) =>
    new Promise((resolve) => db.add(key, (_, size) => void setTimeout(resolve, 1, size ?? 0))),
  nested: (db, key) =>
    new Promise((resolve, reject) =>
      db.add(key, (e) => (e ? reject(e) : void db.add(`${key}+`, (_, size) => resolve(size)))),
    ),
};

const keyOf = (object) => fc.constantFrom(...Object.keys(object));

const programs = fc.record({
  style: keyOf(STYLES),
  steps: fc.array(fc.tuple(keyOf(WAYS), fc.constantFrom("a", "b", "")), { minLength: 1, maxLength: 3 }),
  throws: fc.boolean(),
});

async function perform(db, { steps, throws }) {
  const results = [];
  for (const [way, key] of steps) results.push(await WAYS[way](db, key).catch(String));
  if (throws) throw new Error(`gave up after ${results}`);
  return results;
}

const describeError = ({ message }) => /gave up.*/.exec(message)?.[0] ?? message;

test("a function that waits for callbacks behaves as it does without a simulation", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async (program) => {
      const db = external("db", () => createStore(program.style));
      const f = () => perform(db, program);
      const body = (cluster) => cluster.call("f").catch(describeError);
      const expected = await perform(createStore(program.style), program).catch(describeError);
      expect(await runOnce({ f }, body)).toEqual(expected);

      const warn = vi.mocked(console.warn).mockClear();
      const { operations } = await checkEveryFault({ f }, body, { faults: ["timeout"], runs: 10 });
      const promises = program.steps.filter(([way]) => way === "promise").length;
      expect(operations).toBe(promises);
      const hasWarning = warn.mock.calls.some(([text]) =>
        text.startsWith("The work that db.add(...) starts"),
      );
      expect(hasWarning).toBe(promises < program.steps.length);
    }),
    { numRuns: Number(process.env.CALLBACK_RUNS ?? 80) },
  ),
);

describe.each(Object.keys(STYLES))("a method that %s", (style) => {
  const db = external("db", () => createStore(style));
  const withCallback = (key) => WAYS.callback(db, key);

  test.each([
    ["alone", () => withCallback("a"), 1],
    ["after its promise", () => db.add("a").then(() => withCallback("b")), 2],
    ["before its promise", () => withCallback("a").then(() => db.add("b")), 2],
    ["for an error", () => db.add("a").then(() => withCallback("").catch(String)), "Error: empty key"],
  ])("takes a callback %s", async (_, f, result) => expect(await resultOf(f)).toBe(result));

  test.each(Object.keys(WAYS))("works in the form %s", async (way) =>
    expect(await resultOf(() => WAYS[way](db, "a"))).toBe(await WAYS[way](createStore(style), "a")),
  );

  test("gets faults for its promise and a warning for its callback", async () => {
    async function body(cluster) {
      await cluster.call("f").catch(() => {});
      await cluster.settle();
      expect(db.keys.size, "rows").toBeLessThan(3);
    }
    const search = (secondKey, options = {}) => {
      const f = () => withCallback("a").then(() => db.add("b").catch(() => db.add(secondKey)));
      return checkEveryFault({ f }, body, { faults: ["timeout"], ...options });
    };
    await search("b");
    expect(console.warn.mock.calls).toEqual([[expect.stringContaining("work that db.add(...) starts")]]);
    const { message } = await failureOf(search("c"));
    expect(message).toMatch(/^rows/);
    await expect(search("c", { replay: /replay: "(.+?)"/.exec(message)[1] })).rejects.toThrow(/^rows/);
  });

  test("gives an error to a callback of the body", async () => {
    const body = (cluster) => cluster.call("f").then(() => withCallback("").catch(String));
    expect(await runOnce({ f: () => db.add("a") }, body)).toBe("Error: empty key");
  });

  test("does not count its callback in a replay", async () => {
    const f = () => withCallback("a").then(() => db.add("b"));
    async function body(cluster) {
      await cluster.call("f").catch(() => {});
      expect(db.keys.size, "rows").not.toBe(1);
    }
    const { message } = await failureOf(checkEveryFault({ f }, body, { faults: ["crash"] }));
    const replay = /replay: "(.+?)"/.exec(message)[1];
    await expect(runOnce({ f }, body, { replay })).rejects.toThrow(/^rows/);
  });

  test("takes a callback that only cleans up after a fault", async () => {
    const f = () => db.add("a").catch((error) => withCallback("b").then(() => Promise.reject(error)));
    const { pairs } = await checkEveryFault({ f }, (cluster) => cluster.call("f").catch(() => {}), {
      faults: ["timeout"],
    });
    expect(pairs).toBe(0);
  });
});

describe.each([
  ["async", (invoke) => async (callback) => void invoke(callback)],
  ["not async", (invoke) => (callback) => wait(1).then(() => invoke(callback))],
])("a forgotten `await` of a method that is %s", (_, methodThat) => {
  test.each([
    ["gets a connection", (body) => body({}), (tx) => void tx],
    ["gets nothing", (body) => body(), () => {}],
    ["updates a missing value", (update) => update(undefined), (old) => (old ?? 0) + 1],
    ["updates a missing entry", (update) => update(undefined), (e) => ({ ...e, isNew: true })],
    ["gets an event", (listener) => listener({ id: 1 }), (e) => void e],
    ["settles its own promise", (each) => each(1), (row) => void Promise.resolve(row)],
    ["is async", (update) => update(undefined), async (old) => void old],
  ])("is reported if the callback %s", async (_, invoke, callback) => {
    const db = external("db", () => ({ run: methodThat(invoke) }));
    async function f({ sleep }) {
      db.run(callback);
      await sleep("100ms");
    }
    await expect(resultOf(f)).rejects.toThrow("never awaits db.run");
  });
});

test.each([
  [
    "gets a missing value",
    null,
    () => new Promise((resolve) => setTimeout(resolve, 50)),
    (value) => void value,
  ],
  ["wakes the function with an event", "event", (next) => next, undefined],
])(
  "a forgotten `await` of a subscription is reported if its listener %s",
  async (_, event, waitFor, listener) => {
    const bus = external("bus", () => ({
      subscribe: async (listener) => void setTimeout(listener, 5, event),
    }));
    const f = () => waitFor(new Promise((resolve) => bus.subscribe(listener ?? resolve)));
    await expect(resultOf(f)).rejects.toThrow("never awaits bus.subscribe");
  },
);

test("a method keeps its faults for an async body, although another call has a Node-style callback", async () => {
  const lock = external("lock", () => ({ run: async (callback) => await callback(null) }));
  const f = () => new Promise((resolve) => lock.run(resolve)).then(() => lock.run(async () => {}));
  const { operations } = await checkEveryFault({ f }, (cluster) => cluster.call("f"), { faults: [] });
  // The end of the body is a further request.
  expect(operations).toBe(2);
});

describe.each([
  [
    "async",
    (invoke) =>
      async (...given) =>
        void invoke(...given),
  ],
  [
    "not async",
    (invoke) =>
      (...given) =>
        wait(3).then(() => invoke(...given)),
  ],
])("a method that is %s", (_, methodThat) => {
  test.each([
    ["first", (done) => done(null, 1), (db, resolve) => db.get((_, value) => resolve(value), {})],
    ["before a missing argument", (done) => done(1), (db, resolve) => db.get(resolve, undefined)],
    ["in its options", ({ success }) => success(1), (db, success) => db.get({ fail() {}, success })],
  ])("takes a callback %s", async (_, invoke, call) => {
    const db = external("db", () => ({ get: methodThat(invoke) }));
    const f = () => new Promise((resolve) => call(db, resolve));
    expect(await resultOf(f)).toBe(1);
    await checkEveryFault({ f }, async (cluster) => expect(await cluster.call("f")).toBe(1));
    expect(console.warn).toHaveBeenCalledWith(expect.stringContaining("work that db.get(...) starts"));
  });

  test.each([null, new Error("slow")])("needs its `await` although an option gets %s", async (value) => {
    const db = external("db", () => ({ upload: methodThat(({ onError }) => onError(value)) }));
    async function f({ sleep }) {
      db.upload({ onError: (error) => void error });
      await sleep("100ms");
    }
    await expect(resultOf(f)).rejects.toThrow("never awaits db.upload");
  });
});

test.each(Object.keys(STYLES))(
  "`strict` rejects a service with only callbacks, whose method %s",
  async (style) => {
    const [db, log] = [
      external("db", () => createStore(style)),
      external("log", () => ({ async write() {} })),
    ];
    const f = () => log.write().then(() => WAYS.callback(db, "a"));
    const search = checkEveryFault({ f }, (cluster) => cluster.call("f").catch(() => {}), { strict: true });
    await expect(search).rejects.toThrow('only synchronous methods of external("db"');
  },
);

test("a function need not wait for the callback of a method that is not async", async () => {
  const db = external("db", () => ({ flush: (done) => wait(1).then(() => done(null)) }));
  async function f({ sleep }) {
    const problems = [];
    db.flush((problem) => problems.push(problem));
    await sleep("10ms");
    return problems;
  }
  expect(await resultOf(f)).toEqual([null]);
});

test("the body's ignored promise fails the test, unless the method has handled it", async () => {
  const db = external("db", () => ({ each: (callback) => wait(1).then(callback) }));
  async function body(cluster) {
    db.each(() => expect.unreachable("in the callback"));
    await cluster.call("f");
  }
  await expect(runOnce({ f: () => wait(5) }, body)).rejects.toThrow("in the callback");
});

test("a promise that is awaited later keeps its faults, whatever its callback gets", async () => {
  const job = external("job", () => ({ run: (report) => Promise.resolve(null).then(report) }));
  const outcomes = new Set();
  async function f({ sleep }) {
    const running = job.run(() => {});
    await Promise.all([running, sleep("5ms")]).catch(({ code }) => outcomes.add(code));
  }
  await checkEveryFault({ f }, (cluster) => cluster.call("f"), { faults: ["timeout"] });
  expect(outcomes).toContain("ETIMEDOUT");
  expect(console.warn.mock.calls).toEqual([]);
});

test("a crash before an `await` does not hide the failure that it causes", async () => {
  const job = external("job", () => ({
    state: "new",
    async run(report) {
      this.state = "running";
      report(null);
      await wait(5);
      throw new Error("rejected");
    },
    async ping() {},
  }));
  async function f() {
    const running = job.run((error) => void error);
    await job.ping();
    job.state = "watched";
    await running.catch(() => {});
  }
  async function body(cluster) {
    await cluster.call("f").catch(() => {});
    await cluster.settle();
    expect(job.state, "state").not.toBe("running");
  }
  await expect(checkEveryFault({ f }, body, { faults: ["crash"] })).rejects.toThrow(/^state/);
  expect(console.warn.mock.calls).toEqual([]);
});

test("a fault that makes a function skip an `await` leaves that call its faults", async () => {
  const job = external("job", () => ({ run: async (report) => report(null), async start() {} }));
  async function f() {
    const running = job.run((error) => void error);
    await job.start();
    await running;
  }
  const body = (cluster) => cluster.call("f").catch(() => {});
  await checkEveryFault({ f }, body, { faults: ["crash", "timeout"], runs: 10 });
  expect(console.warn.mock.calls).toEqual([]);
});
