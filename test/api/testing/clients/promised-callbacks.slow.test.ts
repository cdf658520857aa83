/**
 * A fake puts a callback into a promise, or removes it when a promise settles. The oracle is the same program on a plain fake and
 * Node's own event loop.
 */

import { EventEmitter, once } from "node:events";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { sampling } from "./stored-programs.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const delay = () => new Promise((resolve) => setTimeout(resolve, 1));
const keyOf = (table) => fc.constantFrom(...Object.keys(table));
const fewer = { ...sampling, numRuns: sampling.numRuns / 2 };

/** Each method passes its callback to a helper, so its own source shows no promise. */
const fakeWith = (helper) => {
  const tx = { async insert() {} };
  return {
    async callsFirst(h) {
      await h(tx);
      helper(h);
    },
    async callsLast(h) {
      helper(h);
      await h(tx);
    },
    async stores(h) {
      await delay();
      helper(h);
    },
  };
};
const methods = keyOf(fakeWith(undefined));
const CALLBACKS = {
  plain: () => async function handler() {},
  anonymous: () => async () => {},
  transaction: () => async (tx) => await tx.insert(1),
};

/** Each way to run a function and a body that calls it. */
const RUNNERS = {
  plain: (f, body) => body({ call: f }),
  once: (f, body) => runOnce({ f }, body),
  search: (f, body) => checkEveryFault({ f }, body, { faults: [], runs: 2 }),
};
const serviceFor = (runner, create) => (runner === "plain" ? create() : external("bus", create));

/** For each result of a promise: how the fake builds it, and how the test takes the callback out. */
const RESULTS = {
  itself: [(h) => h, (result) => result],
  record: [(h) => ({ id: 1, h }), (result) => result.h],
  frozen: [(h) => Object.freeze([h]), (result) => result[0]],
  getter: [(h) => () => h, (result) => result()],
};

/** Each kind of promise, as the function that fulfils it and the function that returns it. */
const PROMISES = {
  deferred() {
    const { promise, resolve } = Promise.withResolvers();
    return [resolve, () => promise];
  },
  event() {
    const emitter = new EventEmitter();
    const next = once(emitter, "given").then(([result]) => result);
    return [(result) => emitter.emit("given", result), () => next];
  },
  latest() {
    let latest: unknown;
    return [(result) => (latest = Promise.resolve(result)), () => latest];
  },
};

const READS = {
  await: async (promise) => await promise,
  handler: (promise) => promise.then((result) => result),
  all: async (promise) => (await Promise.all([promise]))[0],
};

const isEarly = (when) => when === "before the run" || when === "during the call";

const promising = fc
  .record({
    method: methods,
    kind: keyOf(CALLBACKS),
    result: keyOf(RESULTS),
    promise: keyOf(PROMISES),
    read: keyOf(READS),
    when: fc.constantFrom("before the run", "during the call", "in the body", "after the run"),
    sought: fc.constantFrom(0, 0, 1),
    isPrebuilt: fc.constantFrom(false, false, true),
  })
  // The latest promise does not exist before the call.
  .filter(({ promise, when }) => promise !== "latest" || !isEarly(when));

async function compare({ method, kind, result, promise, read, when, sought, isPrebuilt }, runner) {
  const callbacks = [0, 1].map(CALLBACKS[kind]);
  const [[fulfil, current], [pack, unpack]] = [PROMISES[promise](), RESULTS[result]];
  const create = () => fakeWith((h) => fulfil(pack(h)));
  const prebuilt = isPrebuilt && create();
  const bus = serviceFor(runner, prebuilt ? () => prebuilt : create);
  const look = async () => unpack(await READS[read](current())) === callbacks[sought];
  const answers = when === "before the run" ? [look()] : [];
  await RUNNERS[runner](
    () => bus[method](callbacks[0]),
    async ({ call }) => {
      const [, early] = await Promise.all([call("f"), when === "during the call" && look()]);
      if (when === "during the call") answers.push(early);
      if (when === "in the body") answers.push(await look());
    },
  );
  return Promise.all(answers.length > 0 ? answers : [look()]);
}

const runners = fc.constantFrom("once", "search");

test("a test finds a callback in a promise exactly if it does so without a simulation", () =>
  fc.assert(
    fc.asyncProperty(promising, runners, async (program, runner) => {
      vi.mocked(console.warn).mockClear();
      const [answers, expected] = [await compare(program, runner), await compare(program, "plain")];
      const isImmutable = ["frozen", "getter"].includes(program.result);
      // Code that is already waiting gets the wrapper in these programs, which bokisim must report. Other programs get no warning.
      const isLimited = program.when === "before the run" || (isEarly(program.when) && isImmutable);
      if (!isLimited) expect(console.warn).not.toHaveBeenCalledWith(expect.stringContaining("wrapper"));
      if (isLimited) expect(console.warn).toHaveBeenCalledWith(expect.stringContaining("already waiting"));
      // In the fake's own variables, a search corrects such a result by repeating the run.
      else if (isImmutable && program.promise === "latest" && runner === "search")
        expect(answers.slice(-1)).toEqual(expected);
      else expect([...new Set(answers)]).toEqual([...new Set(expected)]);
    }),
    fewer,
  ));

/** The ways in which a helper removes a callback when `closed` settles. */
const REMOVERS = {
  handler: (remove, closed) => (h) => void closed.then(() => remove(h)),
  constant: (remove, closed) => (given) => {
    const h = given;
    void closed.then(() => {}).then(() => remove(h));
  },
  suspended: (remove, closed) => async (h) => {
    await closed;
    await undefined;
    remove(h);
  },
};

/** Each kind of container, as the functions that add and remove a callback and list the stored ones. */
const CONTAINERS = {
  set: (all = new Set()) => [(h) => all.add(h), (h) => all.delete(h), () => [...all]],
  filtered: (all = []) => [(h) => all.push(h), (h) => (all = all.filter((each) => each !== h)), () => all],
};

async function storedAfterClosing({ method, kind, remover, container, when }, runner) {
  const callbacks = [0, 1].map(CALLBACKS[kind]);
  const [add, remove, list] = CONTAINERS[container]();
  const [first, never] = [Promise.withResolvers(), Promise.withResolvers()];
  const removers = [first, never].map(({ promise }) => REMOVERS[remover](remove, promise));
  const bus = serviceFor(runner, () => fakeWith((h) => [add(h), removers.shift()(h)]));
  const states = [];
  async function close() {
    states.push(list().map((each) => callbacks.indexOf(each)));
    first.resolve();
    await delay();
    states.push(list().map((each) => callbacks.indexOf(each)));
  }
  await RUNNERS[runner](
    async () => {
      for (const each of callbacks) await bus[method](each);
    },
    async ({ call }) => {
      await call("f");
      if (when === "in the body") await close();
    },
  );
  if (when === "after the run") await close();
  return states;
}

test("a fake removes a callback when the test settles a promise, in or after runOnce", () =>
  fc.assert(
    fc.asyncProperty(
      fc.record({
        method: methods,
        kind: keyOf(CALLBACKS),
        remover: keyOf(REMOVERS),
        container: keyOf(CONTAINERS),
        when: fc.constantFrom("in the body", "after the run"),
      }),
      async (program) =>
        void expect(await storedAfterClosing(program, "once")).toEqual(
          await storedAfterClosing(program, "plain"),
        ),
    ),
    fewer,
  ));

const WORKERS = ["created with the fake", "older than the run", "started by the body"].flatMap((start) =>
  ["itself", "record"].map((result) => [start, result]),
);

test.each(WORKERS)(
  "a fake's worker that is %s runs a job from a promise as its caller: %s",
  async (start, result) => {
    const [pack, unpack] = RESULTS[result];
    function create() {
      const tx = { async insert() {} };
      const ends = new Map();
      const next = Promise.withResolvers();
      async function work() {
        await undefined;
        const job = unpack(await next.promise);
        ends.get(job)(await job(tx));
      }
      if (start !== "started by the body") void work();
      const send = (job, end) => [ends.set(job, end), next.resolve(pack(job))];
      return { start: () => void work(), run: async (job) => await new Promise((end) => send(job, end)) };
    }
    const prebuilt = start === "older than the run" && create();
    // The worker has begun to wait before the run, and each run's fake is a new object.
    await delay();
    const db = external("db", prebuilt ? () => ({ ...prebuilt }) : create);
    const job = CALLBACKS.transaction();
    async function f() {
      const since = Date.now();
      await db.run(job);
      return Date.now() - since;
    }
    function body(cluster) {
      if (start === "started by the body") db.start();
      return cluster.call("f");
    }
    // The call, the insertion and the end of the job take 2 ms each.
    expect(await runOnce({ f }, body)).toBe(6);
    expect(console.warn).not.toHaveBeenCalled();
  },
);

test("a fake that tests its callback for a method `then` finds none", async () => {
  const db = external("db", () => ({ run: async (job) => [await job(), typeof job.then, "then" in job] }));
  const [, ...found] = await runOnce({ f: () => db.run(CALLBACKS.plain()) }, (cluster) => cluster.call("f"));
  expect(found).toEqual(["undefined", false]);
});

test.each(["callsFirst", "stores"])(
  "runOnce warns if %s stores a callback beyond the reach of a scan",
  async (method) => {
    const deep = Array.from({ length: 100 }).reduce(
      (inner) => (h) => inner(h),
      Array.prototype.push.bind([]),
    );
    const [bus, handler] = [external("bus", () => fakeWith(deep)), CALLBACKS.plain()];
    await runOnce({ f: () => bus[method](handler) }, (cluster) => cluster.call("f"));
    expect(console.warn).toHaveBeenCalledWith(
      expect.stringContaining("could not find where the fake stores it"),
    );
  },
);
