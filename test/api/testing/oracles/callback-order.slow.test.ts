/** In an async function, callbacks run in the same order as on Node's own event loop. */

import timerPromises from "node:timers/promises";
import fc from "fast-check";
import { expect, test } from "vitest";
import { runOnce } from "../../../../api/testing.ts";

const MICROTASKS = ["queueMicrotask", "nextTick", "then", "finally", "catch", "await", "thenable", "adopt"];
const COMBINATORS = ["all", "allSettled", "race", "any"];

/**
 * A program uses only one of these lists, and all its timers have one delay. Node then runs its tasks first in,
 * first out, however busy the machine is.
 */
const TASKS = {
  timers: [
    "setTimeout",
    "setInterval",
    "timerInInterval",
    "sleep",
    "cleared",
    "clearedByNumber",
    "aborted",
    "watchdog",
  ],
  immediates: ["setImmediate", "yield", "clearedImmediate"],
};

const treesOf = (kinds) =>
  fc.letrec((tie) => ({
    trees: fc.oneof({ maxDepth: 3, withCrossShrink: true }, fc.constant([]), {
      weight: 6,
      arbitrary: fc.array(tie("tree"), { minLength: 1, maxLength: 3 }),
    }),
    tree: fc.record({ kind: fc.constantFrom(...kinds), rejects: fc.boolean(), children: tie("trees") }),
  })).trees;

/** Schedules each tree's callback, which schedules its children. Returns the order in which the callbacks ran. */
function orderOf(trees, millis) {
  const order = [];
  let pending = 0;
  let finish: (order: string[]) => void;

  const scheduleAll = (list, parent) => list.map((tree, i) => schedule(tree, `${parent}/${tree.kind}${i}`));

  /** Returns a promise that settles when the callback has run. */
  function schedule({ kind, rejects, children }, name) {
    pending++;
    let settle: (name: string) => void;
    const settled = new Promise((resolve, reject) => {
      settle = rejects ? reject : resolve;
    });
    settled.catch(() => {});
    const isCombinator = COMBINATORS.includes(kind);
    const callback = (given) => {
      order.push(`${name} ${JSON.stringify(given)}`);
      if (!isCombinator) scheduleAll(children, name);
      settle(name);
      if (--pending === 0) finish(order);
    };
    if (!isCombinator) SCHEDULERS[kind](callback, millis, (what) => order.push(`${name} ${what}`));
    else
      Promise[kind](children.length === 0 ? ["plain"] : scheduleAll(children, name)).then(callback, (error) =>
        callback({ rejected: error.errors ?? error }),
      );
    return settled;
  }

  return new Promise((resolve) => {
    finish = resolve;
    if (scheduleAll(trees, "").length === 0) resolve(order);
  });
}

const SCHEDULERS = {
  queueMicrotask: (callback) => queueMicrotask(callback),
  nextTick: (callback) => process.nextTick(callback, "argument"),
  // biome-ignore lint/suspicious/noThenProperty: the name of a scheduler.
  then: (callback) => Promise.resolve(1).then(callback),
  finally: (callback) => Promise.resolve(2).finally(String).then(callback),
  catch: (callback) => Promise.reject(3).then(String).catch(callback),
  await: async (callback) => callback(await await 4),
  // biome-ignore lint/suspicious/noThenProperty: a thenable is the point.
  thenable: async (callback) => callback(await { then: (resolve) => resolve(5) }),
  adopt: (callback) => (async () => Promise.resolve(6))().then(callback),
  setTimeout: (callback, millis) => setTimeout(callback, millis, "argument"),
  setInterval(callback, millis, note) {
    let ticks = 0;
    const interval = setInterval(() => {
      note("ticks");
      if (++ticks === 2) callback(clearInterval(interval));
    }, millis);
  },
  timerInInterval(callback, millis, note) {
    let ticks = 0;
    const interval = setInterval(() => {
      if (++ticks === 1) setTimeout(() => note("fires"), millis);
      else note("ticks");
      if (ticks === 3) callback(clearInterval(interval));
    }, millis);
  },
  sleep: (callback, millis) => timerPromises.setTimeout(millis, "value").then(callback),
  cleared(callback, millis, note) {
    setTimeout(() => callback(clearTimeout(later)), millis);
    const later = setTimeout(() => note("was not cleared"), millis);
  },
  clearedByNumber(callback, millis, note) {
    clearTimeout(Number(setTimeout(() => note("was not cleared"), millis)));
    setTimeout(callback, millis);
  },
  aborted(callback, millis) {
    const controller = new AbortController();
    const { signal } = controller;
    timerPromises.setTimeout(3_600_000, undefined, { signal }).catch(({ name, code }) => {
      // The number of microtasks that an abort takes is Node's own business.
      setTimeout(callback, millis, [name, code]);
    });
    setTimeout(() => controller.abort(), millis);
  },
  watchdog(callback, millis, note) {
    const watchdog = setTimeout(() => note("expired"), 3_600_000);
    setTimeout(() => callback(clearTimeout(watchdog)), millis);
  },
  setImmediate: (callback) => setImmediate(callback, "argument"),
  yield: (callback) => timerPromises.setImmediate("value").then(callback),
  clearedImmediate(callback, _, note) {
    setImmediate(() => callback(clearImmediate(later)));
    const later = setImmediate(() => note("was not cleared"));
  },
};

/** Code that an operation has resumed runs in a microtask, so other microtasks precede its `nextTick` callbacks. */
const program = async (operation, { trees, millis, resumes }) => {
  if (resumes) await operation();
  return orderOf(trees, millis);
};

const onNode = (input) =>
  new Promise((resolve) => setImmediate(() => resolve(program(timerPromises.setImmediate, input))));

const simulated = (input) =>
  runOnce({ main: (context, given) => program(() => context.append([1], 8), given) }, (cluster) =>
    cluster.call("main", input),
  );

test.for(Object.keys(TASKS))("microtasks and %s run in Node's order", async (tasks) => {
  const kinds = [...MICROTASKS, ...COMBINATORS, ...TASKS[tasks]];
  const inputs = fc.record({
    trees: treesOf(kinds),
    millis: fc.constantFrom(undefined, 0, 1, 2, 2.5),
    resumes: fc.boolean(),
  });
  await fc.assert(
    fc.asyncProperty(inputs, async (input) => {
      expect(await simulated(input)).toEqual(await onNode(input));
    }),
    { numRuns: 100 },
  );
});
