/** Generated async workflows, and their oracle: the same workflows on plain tables and Node's own event loop. */

import fc from "fast-check";
import pMap from "p-map";
import { TransactionAborted } from "../../../../api/testing.ts";
import { reasonOf } from "./function-programs.ts";

const kind = (names, fields = {}) => fc.record({ kind: fc.constantFrom(...names.split(" ")), ...fields });
const key = fc.constantFrom("a", "b", 7);
const value = fc.oneof(fc.nat(9), fc.constantFrom(null, false, "", [1], { nested: { n: 1 } }));
const onlyIf = fc.option(fc.record({ is: fc.constantFrom("absent", "present", "equal"), value }), {
  nil: undefined,
  freq: 2,
});

const operation = fc.oneof(
  kind("read increment increment", { key }),
  kind("write", { key, value, onlyIf }),
  kind("change", { by: fc.nat(5) }),
  kind("step", { value, throws: fc.boolean() }),
);

const listOf = (step, maxLength = 3) => fc.array(step, { minLength: 1, maxLength });
const branchesOf = (steps) => fc.array(steps, { minLength: 2, maxLength: 3 });
const rarely = (arbitrary) => fc.oneof({ weight: 2, arbitrary: operation }, arbitrary);
const NESTING = { maxDepth: 2, withCrossShrink: true };

const compound = (steps) => [
  kind("call try", { steps }),
  kind("all map", { branches: branchesOf(steps) }),
  kind("callAll", { branches: branchesOf(listOf(operation, 2)) }),
];

/** `inside` and `outside` are the steps inside and outside a transaction. */
const { outside } = fc.letrec((tie) => {
  const transaction = kind("transaction", { steps: tie("inside") });
  return {
    inside: listOf(
      fc.oneof(
        NESTING,
        { weight: 6, arbitrary: operation },
        { weight: 2, arbitrary: kind("abort abort throw") },
        ...compound(tie("inside")),
      ),
    ),
    outside: listOf(
      fc.oneof(
        NESTING,
        { weight: 2, arbitrary: operation },
        rarely(kind("scan throw")),
        transaction,
        kind("all map", { branches: branchesOf(fc.tuple(fc.oneof(transaction, operation))) }),
        kind("callAsync", { steps: tie("outside") }),
        ...compound(tie("outside")),
      ),
    ),
  };
});

export const workflowProgram = outside.map(withLanes);

const single = fc.tuple(operation);

/** Programs that are short enough to try every fault. Each has a transaction and calls another workflow. */
export const shortWorkflowProgram = fc
  .tuple(
    kind("transaction", {
      steps: fc.tuple(operation, fc.oneof(operation, kind("call", { steps: single }), rarely(kind("abort")))),
    }),
    kind("callAsync callAsync call", { steps: single }),
    fc.oneof(operation, kind("throw"), kind("all", { branches: fc.tuple(single, single) })),
  )
  .chain((steps) => fc.shuffledSubarray(steps, { minLength: steps.length }))
  .map(withLanes);

/** Callees that run concurrently with other code get a lane, which is a pair of tables. */
function withLanes(given) {
  let lanes = 1;
  const assign = (steps) =>
    steps.map((step) => ({
      ...step,
      ...(step.kind === "callAsync" && { lane: lanes++ }),
      ...(step.kind === "callAll" && { lanes: step.branches.map(() => lanes++) }),
      ...(step.steps && { steps: assign(step.steps) }),
      ...(step.branches && { branches: step.branches.map((each) => assign(each)) }),
    }));
  const steps = assign(given);
  return { steps, lanes };
}

export const INITIAL_TABLES = { values0: { a: 5 } };

export const tablesOf = (cluster, lanes) =>
  Array.from({ length: lanes }, (_, lane) => [cluster.table(`values${lane}`), cluster.table(`sums${lane}`)]);

/** Returns the results of all steps. */
export async function interpret(flow, { steps, lane }) {
  const results = [];
  for (const step of steps) results.push((await STEPS[step.kind](flow, lane, step)) ?? null);
  return results;
}

/** Waits for all branches, and then throws the first one's error. */
function valuesIn(outcomes) {
  const failed = outcomes.find(({ status }) => status === "rejected");
  if (failed !== undefined) throw failed.reason;
  return outcomes.map(({ value }) => value);
}

const STEPS = {
  read: (flow, lane, { key }) => flow.read(`values${lane}`, key),
  write: (flow, lane, { key, value, onlyIf }) =>
    flow.write(`values${lane}`, key, value, onlyIf?.is === "equal" ? onlyIf : onlyIf && { is: onlyIf.is }),
  async increment(flow, lane, { key }) {
    const before = await flow.read(`values${lane}`, key);
    await flow.write(`values${lane}`, key, Number.isInteger(before) ? before + 1 : 1);
  },
  change: (flow, lane, { by }) =>
    flow.change(`sums${lane}`, "total", { add: { sum: by }, set: { last: by } }),
  scan: async (flow, lane) => (await flow.scan(`values${lane}`)).map((each) => JSON.stringify(each)).sort(),
  step: (flow, _, { value, throws }) =>
    flow
      .step(async () => (throws ? Promise.reject(Object.assign(new Error("no"), { value })) : value))
      .catch((error) => {
        if (error.message !== "no") throw error;
        return [error.value];
      }),
  throw() {
    throw new Error("boom 1");
  },
  abort() {
    throw new TransactionAborted();
  },
  try: (flow, lane, { steps }) =>
    interpret(flow, { steps, lane }).catch((error) => {
      if (!error.message.endsWith("boom 1")) throw error;
      return reasonOf(error);
    }),
  transaction: (flow, lane, { steps }) => flow.transaction(() => interpret(flow, { steps, lane })),
  call: (flow, own, { steps, lane = own }) => flow.call("main", { steps, lane }),
  callAsync: (flow, _, { steps, lane }) => flow.callAsync("main", { steps, lane }),
  callAll: (flow, _, { branches, lanes }) =>
    flow.callAll(branches.map((steps, i) => ["main", { steps, lane: lanes[i] }])),
  // These branches share their lane, so the results show the order of their steps.
  all: (flow, lane, { branches }) =>
    Promise.allSettled(branches.map((steps) => interpret(flow, { steps, lane }))).then(valuesIn),
  async map(flow, lane, { branches }) {
    const settle = async (steps) => (await Promise.allSettled([interpret(flow, { steps, lane })]))[0];
    return valuesIn(await pMap(branches, settle, { concurrency: 2 }));
  },
};

/** Runs a program `times` times on plain tables. The unsafe library's transactions write immediately. */
export async function expectedOf({ steps, lanes }, library, times = 1) {
  const tables = structuredClone(INITIAL_TABLES);
  const detached = [];
  const nextTask = () => new Promise(setImmediate);

  /** `deferred` collects the writes of the enclosing transaction. */
  function flowOf(enclosing) {
    let deferred = enclosing;
    let last = Promise.resolve();
    /** Steps run one at a time, in the order of their requests. */
    const step =
      (effect) =>
      (...given) => {
        const result = last.then(nextTask).then(() => effect(...given));
        last = result.catch(() => {});
        return result.then(structuredClone);
      };
    const update = (table, change) => {
      const apply = () => change((tables[table] ??= {}));
      if (deferred === undefined) apply();
      else deferred.push(apply);
    };
    const call = (_name, input) => interpret(flowOf(deferred), input);
    return {
      read: step((table, key) => tables[table]?.[key]),
      scan: step((table) => Object.values(tables[table] ?? {})),
      write: step((table, key, value, onlyIf) =>
        update(table, (items) => {
          const equal = JSON.stringify(items[key]) === JSON.stringify(onlyIf?.value);
          const holds = { absent: !(key in items), present: key in items, equal };
          if (onlyIf === undefined || holds[onlyIf.is]) items[key] = value;
        }),
      ),
      change: step((table, key, { add, set }) =>
        update(table, (items) => {
          items[key] = { ...set, sum: (items[key]?.sum ?? 0) + add.sum };
        }),
      ),
      step: step((code) => code()),
      call: step(call),
      callAll: step((calls) => Promise.all(calls.map((each) => call(...each)))),
      callAsync: step((...given) => void detached.push(call(...given).catch(() => {}))),
      transaction: step(async (body) => {
        const outer = last;
        last = Promise.resolve();
        deferred = library === "unsafe" ? undefined : [];
        try {
          const result = await body();
          for (const apply of deferred ?? []) apply();
          return result;
        } catch (error) {
          if (!(error instanceof TransactionAborted)) throw error;
        } finally {
          deferred = undefined;
          last = outer;
        }
      }),
    };
  }

  const results = [];
  for (let i = 0; i < times; i++) {
    results.push(await interpret(flowOf(undefined), { steps, lane: 0 }).catch(reasonOf));
    while (detached.length > 0) await detached.pop();
  }
  return { results, tables: tablesOf({ table: (name) => tables[name] ?? {} }, lanes) };
}
