/**
 * Generated async functions whose results do not depend on latencies. Branches that run concurrently work in separate
 * lanes. A lane has its own tags, objects, queues, table and list of events, so the order within a lane is defined.
 */

import timerPromises from "node:timers/promises";
import { Mutex } from "async-mutex";
import fc from "fast-check";
import pLimit from "p-limit";
import pMap from "p-map";
import pRetry from "p-retry";
import { NOTHING_LEASED, UNSEEN } from "../../../../api/testing.ts";

const HOUR_MILLIS = 3_600_000;
export const SHARDS = 3;
/** The losers of races work here. Their effects are undefined, so nothing compares them. */
const SCRATCH = 999;

export const placesOf = (lane) => {
  const base = 100 * (lane + 1);
  const queueAt = (tag) => ({ queue: tag, pushes: tag + 1, vacuums: tag + 2 });
  return {
    tags: [base, base + 1],
    queue: queueAt(base + 10),
    leased: queueAt(base + 20),
    sharded: base + 30,
    objects: [`first ${lane}`, `second ${lane}`],
    table: `table ${lane}`,
  };
};

const name = fc.constantFrom("a", "b", "constructor");
const json = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    fc.oneof(fc.integer(), fc.string({ maxLength: 4 }), fc.constantFrom(null, false, 0, "")),
    fc.array(tie("value"), { maxLength: 2 }),
    fc.dictionary(name, tie("value"), { maxKeys: 2, noNullPrototype: true }),
  ),
})).value;

/** Includes values that resemble bokisim's own replies and records. */
export const plainValue = fc.oneof(
  json,
  fc.constantFrom(
    undefined,
    Number.NaN,
    2n ** 70n,
    new Date(5),
    new Map([["a", [1]]]),
    { failure: "none" },
    { error: "none", value: 1, aborted: true },
    { output: 1, failed: true },
    { again: 1 },
    { queue: "take", leases: [] },
  ),
);

const kind = (names, fields = {}) => fc.record({ kind: fc.constantFrom(...names.split(" ")), ...fields });
const which = fc.nat(1);
const change = fc.oneof(
  fc.record({ change: fc.constant("set"), path: fc.constantFrom("a", "b"), value: json }),
  fc.record({ change: fc.constant("delete"), path: fc.constantFrom("a", "b") }),
  fc.record({ change: fc.constant("add"), path: fc.constant("count"), by: fc.integer({ min: -3, max: 3 }) }),
);
const item = { key: fc.constantFrom("x", "y"), sort: fc.constantFrom(undefined, "s") };

const FAMILIES = {
  log: fc.oneof(
    {
      weight: 2,
      arbitrary: kind("append", { tags: fc.subarray([0, 1], { minLength: 1 }), value: plainValue }),
    },
    kind("readAll readLast trim", { which }),
  ),
  objects: fc.oneof(
    kind("get refresh snapshot", { which }),
    kind("write", { which, changes: fc.array(change, { minLength: 1, maxLength: 2 }) }),
    kind("commit abort", { which, change, rival: fc.option(which) }),
  ),
  queue: fc.oneof(kind("push", { value: plainValue }), kind("pop pop vacuum")),
  leased: fc.oneof(kind("pushLeased", { value: plainValue }), kind("take confirm confirm vacuumLeased")),
  sharded: fc.oneof(kind("pushTo", { values: fc.array(fc.nat(), { maxLength: 4 }) }), kind("popFrom")),
  table: fc.oneof(
    kind("put putIfAbsent", { ...item, value: json }),
    kind("increment getItem deleteItem", item),
  ),
};

/** Operations on one kind of data come in runs, so that they build on each other. */
const operations = fc.oneof(
  ...Object.values(FAMILIES).map((each) => fc.array(each, { minLength: 1, maxLength: 8 })),
);

const LOSERS = {
  append: (context) => context.append(placesOf(SCRATCH).tags, 8, "lost"),
  blockingRead: (context) => context.readNextBlock(placesOf(SCRATCH).sharded, 0),
  ask: (context) => context.ask("tables", "update", { table: "scratch", key: "x", add: { n: 1 } }),
  call: (context) => context.call("echo", "lost"),
  object: (context) => context.objects.write("scratch", { change: "add", path: "count", by: 1 }),
  timer: () => new Promise((resolve) => setTimeout(resolve, HOUR_MILLIS).unref()),
};

export const functionProgram = fc.letrec((tie) => {
  const steps = tie("steps");
  const branches = fc.array(steps, { minLength: 1, maxLength: 3 });
  const losers = fc.array(fc.constantFrom(...Object.keys(LOSERS)), { minLength: 1, maxLength: 3 });
  return {
    steps: fc.array(tie("step"), { minLength: 1, maxLength: 3 }),
    step: fc.oneof(
      { maxDepth: 3, withCrossShrink: true },
      { weight: 5, arbitrary: kind("sequence chain", { steps: operations }) },
      kind("echo", { value: plainValue }),
      kind("throw", { code: fc.nat(99) }),
      kind("timeout sleep interval tick"),
      kind("try", { steps, handler: operations, cleanup: operations }),
      kind("call callAsync withTimeout", { steps }),
      kind("retry", { steps, failures: fc.nat(3) }),
      kind("all allSettled any limit map", { branches, concurrency: fc.integer({ min: 1, max: 3 }) }),
      kind("mutex", { branches }),
      kind("race", { steps, losers }),
    ),
  };
}).steps;

/** Removes the text that each call adds to the message of an error. */
export const reasonOf = (error) => /boom \d+$/.exec(error.message)?.[0] ?? `unexpected: ${error.message}`;

/** Gives each step that starts branches their lanes. Returns the number of lanes. */
function assignLanes(steps, count = { lanes: 1 }) {
  for (const step of steps) {
    const lists = step.branches ?? (step.steps === undefined ? [] : [step.steps]);
    step.lanes = lists.map(() => count.lanes++);
    for (const list of lists) assignLanes(list, count);
  }
  return count.lanes;
}

/** Returns the functions of one execution of some programs, and what they have observed. */
export function instantiate(given) {
  const programs = given.map((steps) => copyOfSteps(steps));
  const lanes = assignLanes(programs.flat());
  const events = Array.from({ length: lanes }, () => []);
  /** The order across shards is undefined, so these messages are not events. */
  const poppedFromShards = Array.from({ length: lanes }, () => []);

  async function main(context, { steps, lane }) {
    const frame = { context, events, poppedFromShards, hasReturned: false };
    try {
      return await run(frame, lane, steps);
    } finally {
      frame.hasReturned = true;
    }
  }
  return { programs, lanes, events, poppedFromShards, functions: { main, echo: async (_, value) => value } };
}

/** fast-check may use one object for several steps, and each needs its own lanes. */
const copyOfSteps = (steps) =>
  steps.map((step) => ({
    ...step,
    ...(step.steps && { steps: copyOfSteps(step.steps) }),
    ...(step.branches && { branches: step.branches.map(copyOfSteps) }),
  }));

async function run(frame, lane, steps) {
  let result: unknown;
  for (const step of steps) result = await runStep(frame, lane, step);
  return result;
}

async function runStep(frame, lane, step) {
  const result = await (step.kind in CONTROL
    ? CONTROL[step.kind](frame, lane, step)
    : OPERATIONS[step.kind](frame.context, placesOf(lane), step, frame.poppedFromShards[lane]));
  frame.events[lane].push([step.kind, result]);
  return result;
}

const caught = (promise) => promise.catch((error) => ({ caught: reasonOf(error) }));
const branchesOf = (frame, { branches, lanes }) =>
  branches.map((steps, i) => () => run(frame, lanes[i], steps));

const CONTROL = {
  sequence: (frame, lane, { steps }) => run(frame, lane, steps),
  chain: (frame, lane, { steps }) =>
    steps.reduce((before, step) => before.then(() => runStep(frame, lane, step)), Promise.resolve()),
  echo: ({ context }, _, { value }) => context.call("echo", value),
  throw(_frame, _lane, { code }) {
    throw new Error(`boom ${code}`);
  },
  timeout: () => new Promise((resolve) => setTimeout(resolve, 1, "fired")),
  sleep: () => timerPromises.setTimeout(1, "slept"),
  interval: () =>
    new Promise((resolve) => {
      let ticks = 0;
      const interval = setInterval(() => ++ticks === 2 && resolve(clearInterval(interval) ?? ticks), 1);
    }),
  tick: () => new Promise((resolve) => process.nextTick(() => queueMicrotask(resolve))),
  async try(frame, lane, { steps, handler, cleanup }) {
    try {
      return await run(frame, lane, steps);
    } catch (error) {
      return [reasonOf(error), await run(frame, lane, handler)];
    } finally {
      await run(frame, lane, cleanup);
    }
  },
  call: ({ context }, lane, { steps }) => context.call("main", { steps, lane }),
  // A second callee in the same lane would run concurrently with the first.
  callAsync: ({ context, events }, lane, { steps, lanes }) =>
    events[lane].some(([kind, result]) => kind === "callAsync" && result === lanes[0])
      ? undefined
      : context.callAsync("main", { steps, lane: lanes[0] }).then(() => lanes[0]),
  withTimeout(frame, lane, { steps }) {
    let timer: NodeJS.Timeout;
    const expiry = new Promise((resolve) => {
      timer = setTimeout(resolve, HOUR_MILLIS, "expired");
    });
    return Promise.race([expiry, run(frame, lane, steps)]).finally(() => clearTimeout(timer));
  },
  retry: (frame, lane, { steps, failures }) =>
    pRetry(
      async (attempt) => {
        const result = await run(frame, lane, steps);
        if (attempt <= failures) throw new Error(`boom ${attempt}`);
        return [attempt, result];
      },
      { retries: 2, minTimeout: 1, randomize: true },
    ),
  // Only the first branch may reject, because the order of two rejections depends on latencies.
  async all(frame, _, step) {
    const running = branchesOf(frame, step).map((start, i) => (i === 0 ? start() : caught(start())));
    try {
      return await Promise.all(running);
    } finally {
      await Promise.allSettled(running);
    }
  },
  async allSettled(frame, _, step) {
    const outcomes = await Promise.allSettled(branchesOf(frame, step).map((start) => start()));
    return outcomes.map(({ status, value, reason }) => [status, reason ? reasonOf(reason) : value]);
  },
  async any(frame, _, step) {
    const reject = () => Promise.reject(new Error("boom 0"));
    const running = branchesOf(frame, step).map((start, i) => (i === 0 ? start() : start().then(reject)));
    const result = await Promise.any(running).catch(({ errors }) => errors.map(reasonOf));
    await Promise.allSettled(running);
    return result;
  },
  limit(frame, _, step) {
    const limit = pLimit(step.concurrency);
    return Promise.all(branchesOf(frame, step).map((start) => caught(limit(start))));
  },
  map: (frame, _, step) =>
    pMap(branchesOf(frame, step), (start) => caught(start()), { concurrency: step.concurrency }),
  // The mutex is fair, so its branches can share a lane.
  mutex(frame, lane, { branches }) {
    const mutex = new Mutex();
    return Promise.all(branches.map((steps) => caught(mutex.runExclusive(() => run(frame, lane, steps)))));
  },
  race(frame, lane, { steps, losers }) {
    const lose = async (loser) => {
      for (let round = 0; round < 3; round++) {
        await LOSERS[loser](frame.context);
        if (frame.hasReturned) frame.events[lane].push([loser, "resumed after its function had returned"]);
      }
      await new Promise(() => {});
    };
    return Promise.race([...losers.map(lose), run(frame, lane, steps)]);
  },
};

const valueIn = (entry) => entry && [entry.record.value];
const update = (context, { table }, { key, sort }, fields) =>
  context.ask("tables", "update", { table, key, sort, ...fields });

async function transact({ objects }, places, { kind, which, change, rival }) {
  const transaction = await objects.begin();
  if (rival !== null) await objects.write(places.objects[rival], { change: "add", path: "count", by: 10 });
  transaction.write(places.objects[which], change);
  const seen = await Promise.all(places.objects.map((object) => transaction.get(object)));
  return [seen, await transaction[kind]()];
}

const OPERATIONS = {
  async append({ append }, places, { tags, value }) {
    const chosen = tags.map((i) => places.tags[i]);
    return typeof (await append(chosen, 64, value));
  },
  async readAll({ readNext }, { tags }, { which }) {
    const values = [];
    const tag = tags[which];
    for (let entry = await readNext(tag, 0); entry; entry = await readNext(tag, entry.seqnum + 1))
      values.push(entry.record.value);
    return values;
  },
  readLast: ({ checkTail }, { tags }, { which }) => checkTail(tags[which]).then(valueIn),
  async trim({ readNext, trim }, { tags }, { which }) {
    const oldest = await readNext(tags[which], 0);
    if (oldest !== undefined) await trim(tags[which], oldest.seqnum + 1);
  },

  get: (context, { objects }, { which }) => context.objects.get(objects[which]),
  refresh: (context, { objects }, { which }) => context.objects.refresh(objects[which]),
  write: (context, { objects }, { which, changes }) => context.objects.write(objects[which], ...changes),
  async snapshot(context, { objects }, { which }) {
    const snapshot = await context.objects.snapshot();
    await context.objects.write(objects[which], { change: "add", path: "count", by: 100 });
    return snapshot.get(objects[which]);
  },
  commit: transact,
  abort: transact,

  push: ({ push }, { queue }, { value }) => push(queue, 64, value).then(() => {}),
  pop: async ({ pop }, { queue }) => valueIn((await pop(queue, UNSEEN)).popped),
  // Only the third vacuum trims.
  async vacuum({ vacuum }, { queue }) {
    for (let i = 0; i < 3; i++) await vacuum(queue, { restNanos: 0 });
  },

  pushLeased: ({ push }, { leased }, { value }) => push(leased, 64, value).then(() => {}),
  take: async ({ takeLeased }, { leased }) =>
    valueIn((await takeLeased(leased, NOTHING_LEASED)).taken?.entry),
  async confirm({ takeLeased, confirm }, { leased }) {
    const { view, taken } = await takeLeased(leased, NOTHING_LEASED);
    return taken && [valueIn(taken.entry), await confirm(leased, view, taken.take)];
  },
  async vacuumLeased({ vacuumLeased }, { leased }) {
    for (let i = 0; i < 3; i++) await vacuumLeased(leased, { restNanos: 0 });
  },

  async pushTo({ openQueue, pushTo }, { sharded }, { values }) {
    let queue = await openQueue(sharded, SHARDS);
    for (const value of values) queue = await pushTo(queue, 64, value);
  },
  async popFrom({ openQueue, popFrom }, { sharded }, _, poppedFromShards) {
    const { popped } = await popFrom(await openQueue(sharded, SHARDS));
    if (popped !== undefined) poppedFromShards.push(popped.record.value);
    return popped !== undefined;
  },

  put: (context, places, step) => update(context, places, step, { set: { data: step.value } }),
  putIfAbsent: (context, places, step) =>
    update(context, places, step, { set: { data: step.value }, when: [{ attribute: "data", is: "absent" }] }),
  increment: (context, places, step) => update(context, places, step, { add: { count: 1 } }),
  getItem: ({ ask }, { table }, { key, sort }) => ask("tables", "get", { table, key, sort }),
  deleteItem: ({ ask }, { table }, { key, sort }) => ask("tables", "delete", { table, key, sort }),
};
