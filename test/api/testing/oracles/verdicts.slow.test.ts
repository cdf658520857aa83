/** `checkEveryFault` on generated functions whose bug, or lack of one, is known by construction. */

import { runInThisContext } from "node:vm";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { checkEveryFault } from "../../../../api/testing.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const FILE = "/project/planted.js";
const BUG = "the planted bug";
const MARKS = 7;
const KINDS = ["crash", "timeout", "stall", "duplicate"];

/** Each statement makes one request. All but `read` leave a mark with the execution's ID and their own number. */
const STATEMENTS = {
  append: (n) => `context.append([${MARKS}], 8, [id, ${n}])`,
  update: (n) =>
    `context.ask("tables", "update", { table: "marks", key: id + ${n}, set: { mark: [id, ${n}] } })`,
  read: () => `context.readNext(${MARKS}, 0)`,
  call: () => `context.call("helper")`,
};
const leavesMark = (statement) => statement === "append" || statement === "update";

/** The window opens when statement `from` takes effect, and closes when statement `to` does. Both count from 1. */
const functionShape = fc
  .record({
    parts: fc.tuple(
      ...[0, 1, 2].map(() => fc.array(fc.constantFrom(...Object.keys(STATEMENTS)), { maxLength: 2 })),
    ),
    ends: fc.tuple(...[0, 1].map(() => fc.constantFrom("append", "update"))),
    padding: fc.nat(3),
  })
  .map(({ parts: [before, inside, after], ends, padding }) => ({
    statements: [...before, ends[0], ...inside, ends[1], ...after],
    from: before.length + 1,
    to: before.length + inside.length + 2,
    padding,
  }));

const lineOf = ({ padding }, statement) => 1 + statement * (padding + 1);

/**
 * Compiles the function, so that each statement has a source line. It retries a request that times out, and reports the
 * statements that have timed out or stalled.
 */
function functionsOf({ statements, padding }) {
  const lines = statements.map(
    (statement, i) =>
      `for (let began = Date.now(); ; ) try { await ${STATEMENTS[statement](i + 1)}; if (Date.now() - began > 900) felt.stall.push(${i + 1}); break; } catch { felt.timeout.push(${i + 1}); }`,
  );
  const head = "async (context) => { const id = crypto.randomUUID(), felt = { stall: [], timeout: [] };";
  const source = `${[head, ...lines].join("\n".repeat(padding + 1))}\nreturn felt; }`;
  return { main: runInThisContext(source, { filename: FILE }), helper: async () => {} };
}

/** Calls the function until it succeeds. Returns its report, and the marks of each execution. */
async function exercise(cluster) {
  let felt: unknown;
  while (felt === undefined) felt = await cluster.call("main").catch(() => cluster.sleep("200ms"));
  await cluster.settle();
  const marks = [
    ...cluster.log(MARKS).map(({ value }) => value),
    ...Object.values(cluster.table("marks")).map(({ mark }) => mark),
  ];
  const ids = [...new Set(marks.map(([id]) => id))];
  return { felt, executions: ids.map((id) => marks.filter(([of]) => of === id).map(([, n]) => n)) };
}

const torn = ({ executions }, { from, to }) =>
  executions.filter((marks) => marks.includes(from) && !marks.includes(to)).length;

const crashIsInside = ({ when, statement }, { from, to }) =>
  when === "after" ? statement >= from && statement < to : statement > from && statement <= to;

/** `shows` is the bug's symptom. It needs `count` faults of the kind `kind`, each of which satisfies `causes`. */
const feltBug = (kind) => ({
  kind,
  count: 1,
  shows: ({ felt }, { from, to }) => felt[kind].some((n) => n > from && n <= to),
  causes: ({ statement }, { from, to }) => statement > from && statement <= to,
});
const BUGS = {
  crash: { kind: "crash", count: 1, shows: (...given) => torn(...given) >= 1, causes: crashIsInside },
  "pair of crashes": {
    kind: "crash",
    count: 2,
    shows: (...given) => torn(...given) >= 2,
    causes: crashIsInside,
  },
  timeout: feltBug("timeout"),
  stall: feltBug("stall"),
  duplicate: {
    kind: "duplicate",
    count: 1,
    shows: ({ executions }, _, cluster) =>
      executions.length > 1 && cluster.history.every(({ outcome }) => outcome === "ok"),
    causes: ({ name }) => name === "test",
  },
};

const faultsIn = (replay) =>
  [...replay.matchAll(/(\w+) (before|after) (\w+)#(\d+)\.(\d+)/g)].map(
    ([, kind, when, name, , statement]) => ({
      kind,
      when,
      name,
      statement: Number(statement),
    }),
  );

const bodyOf = (bug, shape) => async (cluster) => {
  if (bug.shows(await exercise(cluster), shape, cluster)) throw new Error(BUG);
};

const failureOf = (promise) =>
  promise.then(
    () => "passed",
    ({ message }) => message,
  );

test.for(Object.keys(BUGS))("a bug that needs a %s is found, located and replayed", async (name) => {
  const bug = BUGS[name];
  await fc.assert(
    fc.asyncProperty(functionShape, fc.subarray(KINDS), fc.nat(), async (shape, others, seed) => {
      const check = (options) => failureOf(checkEveryFault(functionsOf(shape), bodyOf(bug, shape), options));
      const message = await check({ seed, faults: [...others, bug.kind] });
      expect(message).toContain(BUG);
      const [, replay] = /replay: "(.*)"/.exec(message);
      const faults = faultsIn(replay);
      expect(faults.map((fault) => [fault.kind, bug.causes(fault, shape)])).toEqual(
        Array(bug.count).fill([bug.kind, true]),
      );
      expect(replay).not.toContain("delays");

      const [, summary, operations] = message.split("\n\n");
      if (bug.kind !== "duplicate")
        expect([...summary.matchAll(/planted\.js:(\d+)/g)].map(([, line]) => Number(line))).toEqual(
          faults.map(({ statement }) => lineOf(shape, statement)),
        );
      const [error, , replayed] = (await check({ replay })).split("\n\n");
      expect([error, replayed.trimEnd()]).toEqual([BUG, operations]);
    }),
    { numRuns: 4 },
  );
});

test("a bug is not reported without its kind of fault, and the coverage follows from the function", async () => {
  const inputs = fc.record({
    shape: functionShape,
    name: fc.constantFrom(...Object.keys(BUGS)),
    kinds: fc.subarray(KINDS),
    spare: fc.integer({ min: -10, max: 20 }),
    seed: fc.nat(),
  });
  await fc.assert(
    fc.asyncProperty(inputs, async ({ shape, name, kinds, spare, seed }) => {
      const faults = kinds.filter((kind) => kind !== BUGS[name].kind);
      const { statements } = shape;
      // The test's call is duplicated in two ways, and a function's call in one.
      const duplicates = 2 + statements.filter((each) => each === "call").length;
      const total = faults.reduce(
        (sum, kind) => sum + (kind === "duplicate" ? duplicates : 2 * statements.length),
        0,
      );
      const runs = Math.max(2, 2 + total + spare);
      let bodies = 0;
      const body = (cluster) => {
        bodies++;
        return bodyOf(BUGS[name], shape)(cluster);
      };
      const { interleavings, pairs, ...coverage } = await checkEveryFault(functionsOf(shape), body, {
        faults,
        runs,
        seed,
      });
      const tried = Math.min(total, runs - 2);
      expect({ ...coverage, bodies, further: interleavings + pairs }).toEqual({
        runs,
        bodies: runs,
        operations: statements.length,
        singleFaults: { tried, total },
        isComplete: tried === total,
        further: runs - 2 - tried,
        nodeFailures: 0,
      });
    }),
    { numRuns: 15 },
  );
});

test("the single faults hit every statement before and after its effect, and pairs are counted", async () => {
  await fc.assert(
    fc.asyncProperty(functionShape, fc.nat(), async (shape, seed) => {
      const { statements } = shape;
      const seen = [];
      const body = async (cluster) => {
        const { felt, executions } = await exercise(cluster);
        const crashes = cluster.history.length - 1;
        const marks = executions.flat().length;
        seen.push({ crashes, ...felt, marks });
      };
      const runs = 2 + 6 * statements.length + 20;
      const { pairs } = await checkEveryFault(functionsOf(shape), body, {
        faults: ["crash", "timeout", "stall"],
        runs,
        seed,
      });
      const marksUpTo = (count) => statements.slice(0, count).filter(leavesMark).length;
      const clean = { crashes: 0, stall: [], timeout: [], marks: marksUpTo(Infinity) };
      const singles = statements.flatMap((statement, i) =>
        [0, 1].flatMap((hasTakenEffect) => [
          { ...clean, crashes: 1, marks: clean.marks + marksUpTo(i + hasTakenEffect) },
          { ...clean, timeout: [i + 1], marks: clean.marks + (statement === "append" ? hasTakenEffect : 0) },
          { ...clean, stall: [i + 1] },
        ]),
      );
      const sorted = (list) => list.map((each) => JSON.stringify(each)).sort();
      expect(sorted(seen.slice(0, -20))).toEqual(sorted([clean, clean, ...singles]));
      // A crash loses the report of an earlier timeout or stall, so such a pair looks like one crash.
      const counts = seen
        .slice(-20)
        .map(({ crashes, stall, timeout }) => crashes + stall.length + timeout.length);
      expect(pairs).toBeGreaterThanOrEqual(counts.filter((count) => count === 2).length);
      expect(pairs).toBeLessThanOrEqual(counts.filter((count) => count > 0).length);
    }),
    { numRuns: 4 },
  );
});

test("a correct function passes every fault, including each failure of a node", async () => {
  await fc.assert(
    fc.asyncProperty(functionShape, fc.nat(), async (shape, seed) => {
      const { statements } = shape;
      const expected = statements.flatMap((statement, i) => (leavesMark(statement) ? [i + 1] : []));
      const body = async (cluster) => {
        const { executions } = await exercise(cluster);
        expect(executions.map((marks) => [...new Set(marks)].sort())).toContainEqual(expected);
      };
      // Without single faults there are no pairs, so interleavings and failures of nodes alternate.
      const failures = 3 * 2 * statements.length;
      const options = { faults: ["node"], runs: 2 + 2 * failures + 3, seed };
      expect(await checkEveryFault(functionsOf(shape), body, options)).toMatchObject({
        nodeFailures: failures,
        interleavings: failures + 3,
        pairs: 0,
      });
    }),
    { numRuns: 3 },
  );
});

test("after settle, a chain of asynchronous calls starts no function and changes no data", async () => {
  const link = fc.record({
    millis: fc.constantFrom(0, 5, 25, 300),
    effect: fc.constantFrom("append", "update", "race"),
    next: fc.constantFrom("call", "callAsync", "callAsync"),
  });
  await fc.assert(
    fc.asyncProperty(fc.array(link, { minLength: 2, maxLength: 3 }), fc.nat(), async (links, seed) => {
      let starts = 0;
      async function chain(context, index) {
        starts++;
        const { millis, effect, next } = links[index];
        await new Promise((resolve) => setTimeout(resolve, millis));
        const append = () => context.append([MARKS], 8, index);
        const update = () => context.ask("tables", "update", { table: "marks", key: "a", add: { n: 1 } });
        await { append, update, race: () => Promise.race([append(), update()]) }[effect]();
        if (index + 1 < links.length) await context[next]("chain", index + 1);
      }
      const body = async (cluster) => {
        starts = 0;
        const state = () => [starts, cluster.log(), cluster.table("marks")];
        await cluster.call("chain", 0).catch(() => {});
        await cluster.settle();
        const settled = state();
        await cluster.sleep("3s");
        expect(state()).toEqual(settled);
      };
      await checkEveryFault({ chain }, body, { seed, faults: [...KINDS, "node"] });
    }),
    { numRuns: 3 },
  );
});
