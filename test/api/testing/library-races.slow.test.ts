/** The losers of races that libraries make without `Promise.race`. The oracle is whether the generator has left out an `await`. */

import { checkEveryFault, external, runOnce, workflow } from "bokisim/testing";
import { Effect } from "effect";
import fc from "fast-check";
import pLimit from "p-limit";
import pSome from "p-some";
import { defer, firstValueFrom, forkJoin, merge, race, timer } from "rxjs";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "./failures.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const wait = (millis) => new Promise((resolve) => setTimeout(resolve, millis));
const db = external("db", () => ({
  charges: 0,
  read: async (millis = 0) => millis > 0 && wait(millis),
  audit: async (millis = 0) => millis > 0 && wait(millis),
  async charge() {
    this.charges++;
  },
}));

const tolerant = (cluster) =>
  cluster
    .call("f")
    .catch(() => {})
    .then(() => cluster.settle());
const STALLS = { faults: ["stall"], strict: true };

const effects = (branches) => branches.map((each) => Effect.promise(each));
const sources = (branches) => branches.map((each) => defer(each));
const majorityOf = (branches) => (branches.length >> 1) + 1;

/** Each runs a list of async functions, and returns a promise. */
const COMBINATORS = {
  "Effect.raceAll": (branches) => Effect.runPromise(Effect.raceAll(effects(branches))),
  "Effect.race": (branches) => Effect.runPromise(effects(branches).reduce((a, b) => Effect.race(a, b))),
  "Effect.all": (branches) => Effect.runPromise(Effect.all(effects(branches), { concurrency: "unbounded" })),
  "race of RxJS": (branches) => firstValueFrom(race(sources(branches))),
  forkJoin: (branches) => firstValueFrom(forkJoin(sources(branches))),
  "a quorum of p-some": (branches) =>
    pSome(
      branches.map((each) => each()),
      { count: majorityOf(branches) },
    ),
};

const auditTwice = () => db.audit().then(() => db.audit());

const combinator = fc.constantFrom(...Object.keys(COMBINATORS));
/** A number is the latency of a request to the fake. */
const steps = (maxLength) => fc.array(fc.constantFrom(0, 0, 3, 40, "append"), { minLength: 1, maxLength });
const programs = fc.record({
  kind: combinator,
  branches: fc.array(steps(2), { minLength: 2, maxLength: 4 }),
  before: fc.array(fc.constant(0), { maxLength: 1 }),
  after: fc.array(fc.constantFrom(0, 3), { maxLength: 2 }),
  hasDeadline: fc.boolean(),
  faults: fc.constantFrom(["stall"], ["timeout"], ["late"], "all"),
  forgotten: fc.option(fc.record({ kind: combinator, count: fc.integer({ min: 1, max: 2 }) }), { freq: 2 }),
});

test("a function passes with a library's race, unless it has also forgotten an await", () =>
  fc.assert(
    fc.asyncProperty(programs, async ({ kind, branches, before, after, hasDeadline, faults, forgotten }) => {
      async function f({ append }) {
        const deadline = hasDeadline && setTimeout(() => {}, 500);
        async function perform(list) {
          for (const step of list) await (step === "append" ? append([1], 8) : db.read(step));
        }
        await perform(before);
        if (forgotten)
          void COMBINATORS[forgotten.kind](Array.from({ length: forgotten.count }, () => auditTwice)).catch(
            () => {},
          );
        await COMBINATORS[kind](branches.map((list) => () => perform(list)));
        await perform(after);
        clearTimeout(deadline);
      }
      console.warn.mockClear();
      // Without a stall, the forgotten work may always end before the function does.
      const kinds = forgotten && faults !== "all" ? [...new Set([...faults, "stall"])] : faults;
      const search = checkEveryFault({ f }, tolerant, { faults: kinds, strict: true });
      if (forgotten) await expect(search).rejects.toThrow("f returned while db.audit(...) was still running");
      else {
        await search;
        expect(console.warn.mock.calls).toEqual([]);
      }
    }),
    { seed: 1, numRuns: Number(process.env.RACE_RUNS ?? 30) },
  ));

const hedged = (millis) => COMBINATORS["Effect.race"]([() => db.read(), () => db.read(millis)]);

test("runOnce, a workflow's step and every kind of fault accept a race", async () => {
  await runOnce({ f: async () => hedged(5000) }, (cluster) => cluster.call("f"));
  for (const f of [async () => hedged(40), workflow((flow) => flow.step(() => hedged(40)))])
    expect(await checkEveryFault({ f }, tolerant, { faults: "all", strict: true })).toMatchObject({
      isComplete: true,
    });
});

test("a race works in concurrent calls, under a module's mutex, and before many other operations", async () => {
  const limit = pLimit(1);
  async function long() {
    await hedged(5000);
    for (let i = 0; i < 30; i++) await db.read();
  }
  const twice = (cluster) => Promise.all([cluster.call("f"), cluster.call("f")]);
  expect(await runOnce({ f: async () => hedged(40) }, twice)).toEqual([false, false]);
  await runOnce({ f: async () => limit(() => hedged(40)) }, (cluster) => cluster.call("f"));
  await runOnce({ f: long }, (cluster) => cluster.call("f"));
});

test("a search finds the bug behind a race, and its replay fails in the same way", async () => {
  async function f() {
    await hedged(400);
    await db.charge().catch(() => db.charge());
  }
  async function body(cluster) {
    await tolerant(cluster);
    expect(db.charges).toBeLessThan(2);
  }
  const { replay, faults } = await failureOf(checkEveryFault({ f }, body));
  expect(faults).toEqual(["timeout"]);
  await expect(checkEveryFault({ f }, body, { replay })).rejects.toThrow("expected 2 to be less than 2");
});

test("one helper can serve a race and a call without await", async () => {
  const read = async (millis) => void (await db.read(millis));
  async function f() {
    await COMBINATORS["race of RxJS"]([() => read(0), () => read(900)]);
    void read(900);
    await db.charge();
  }
  await expect(runOnce({ f }, tolerant)).rejects.toThrow("f returned while db.read(...) was still running");
});

test("one function's race does not excuse another function's use of the same helper", async () => {
  const send = (millis) =>
    Effect.promise(() => db.read()).pipe(Effect.andThen(Effect.promise(() => db.audit(millis))));
  const f = async () => Effect.runPromise(Effect.race(send(0), send(900)));
  async function g() {
    Effect.runFork(send(900));
    await db.read(100);
  }
  const body = (cluster) => cluster.call("f").then(() => cluster.call("g"));
  await expect(runOnce({ f, g }, body)).rejects.toThrow("g returned while db.audit(...) was still running");
});

test.each([
  [
    "a promise that the first of several writes resolves",
    () => new Promise((resolve) => [0, 0].map(() => db.audit().then(resolve))),
  ],
  ["firstValueFrom in place of lastValueFrom", () => firstValueFrom(merge(...sources([db.audit, db.audit])))],
  [
    "the same inside a race with a deadline",
    () => firstValueFrom(race(merge(...sources([db.audit, db.audit])), timer(5000))),
  ],
  [
    "a promise that the first write resolves, as the winner of a real race",
    () =>
      COMBINATORS["Effect.race"]([
        () => new Promise((resolve) => [0, 30].map((millis) => db.audit(millis).then(resolve))),
        () => new Promise(() => {}),
      ]),
  ],
  [
    "a limiter around Effect",
    async () => {
      const limit = pLimit(2);
      const run = (code) => limit(() => Effect.runPromise(Effect.promise(code)));
      for (let i = 0; i < 2; i++) void run(() => db.audit());
      await run(() => db.read());
    },
  ],
  [
    "a limiter in which the function waits for any free slot",
    async () => {
      const limit = pLimit(2);
      for (let i = 0; i < 2; i++) void limit(() => db.audit());
      await Effect.runPromise(Effect.promise(() => limit(() => db.read())));
    },
  ],
  [
    "a deadline around the awaited operation",
    async () => {
      void firstValueFrom(defer(() => db.audit(900)));
      await Effect.runPromise(Effect.promise(() => db.read()).pipe(Effect.timeoutOption("5 seconds")));
    },
  ],
])("this is not taken for a library's race: %s", (_, code) =>
  expect(checkEveryFault({ f: async () => void (await code()) }, tolerant, STALLS)).rejects.toThrow(
    "f returned while db.audit(...) was still running",
  ),
);
