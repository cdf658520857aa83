/**
 * A function or the body compares a callback by name with one that it reads from a fake, and the test collects the answers of all
 * runs. The oracle is the same program on a plain fake and Node's own event loop.
 */

import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { sampling } from "./stored-programs.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const keyOf = (table) => fc.constantFrom(...Object.keys(table));

/** For each shape of data: how the fake builds it, and the source text that looks for the callback `h` in it. */
const SHAPES = {
  itself: [(x) => x, (h) => `data === ${h}`],
  switched: [(x) => x, (h) => `[data].some((each) => { switch (each) { case ${h}: return true; } })`],
  reversed: [(x) => x, (h) => `!(${h} !== data)`],
  field: [(x) => ({ id: 1, x }), (h) => `Object.is(data.x, ${h})`],
  dictionary: [(x) => ({ byTopic: { a: x } }), (h) => `Object.values(data.byTopic).includes(${h})`],
  list: [(x) => [x], (h) => `data.indexOf(${h}) >= 0`],
  records: [(x) => [{ id: 1, x }], (h) => `data.some((each) => each.x === ${h})`],
  set: [(x) => new Set([x]), (h) => `data.has(${h})`],
  map: [(x) => new Map([["a", x]]), (h) => `data.get("a") === ${h}`],
};
const READS = { result: "await bus.list()", synchronous: "bus.listNow()", property: "bus.data" };
const CALLBACKS = {
  async: () => async () => {},
  synchronous: () => () => {},
  mock: () => vi.fn(async () => {}),
};

const programs = fc.record({
  shape: keyOf(SHAPES),
  read: keyOf(READS),
  kind: keyOf(CALLBACKS),
  sought: fc.constantFrom("first", "second", "named.first", "all[0]", "all[1]"),
  by: fc.constantFrom("function", "body", "create"),
  reader: fc.constantFrom("function", "body"),
  injects: fc.boolean(),
});

async function answersOf({ shape, read, kind, sought, by, reader, injects }, wrap, run) {
  const all = [0, 1].map(CALLBACKS[kind]);
  const [dataOf, find] = SHAPES[shape];
  const bus = wrap(() => ({
    data: by === "create" ? dataOf(all[0]) : undefined,
    async on(each) {
      this.data = dataOf(each);
    },
    async list() {
      return this.data;
    },
    listNow() {
      return this.data;
    },
  }));
  const look = `const data = ${READS[read]}; answers.push(${find(sought)});`;
  const source = `
    const [first, second] = all;
    const named = { first };
    return [
      async () => { ${by === "function" ? "await bus.on(first);" : ""} ${reader === "function" ? look : ""} },
      async (cluster) => {
        ${injects ? 'cluster.inject({ outage: "bus", at: "1000s", for: "1s" });' : ""}
        ${by === "body" ? "await bus.on(first);" : ""}
        await cluster.call("f");
        ${reader === "body" ? look : ""}
      },
    ];`;
  const answers = [];
  await run(...new Function("bus", "all", "answers", source)(bus, all, answers));
  return answers;
}

test("each run gets the answer that the program gets without a simulation", () =>
  fc.assert(
    fc.asyncProperty(programs, fc.boolean(), async (program, isSearch) => {
      const expected = await answersOf(
        program,
        (create) => create(),
        (f, body) => body({ call: f, inject() {} }),
      );
      const answers = await answersOf(
        program,
        (create) => external("bus", create),
        (f, body) =>
          isSearch ? checkEveryFault({ f }, body, { faults: [], runs: 2 }) : runOnce({ f }, body),
      );
      expect(isSearch ? [...new Set(answers)] : answers).toEqual(expected);
      expect(console.warn).not.toHaveBeenCalledWith(expect.stringContaining("stand-in"));
    }),
    sampling,
  ));

test("a test finds the body's callback in a field after the run", async () => {
  const bus = external("bus", () => ({
    listener: undefined,
    on(each) {
      this.listener = each;
    },
  }));
  const listener = () => {};
  await runOnce({ f: async () => {} }, async (cluster) => {
    bus.on(listener);
    await cluster.call("f");
  });
  expect(bus.listener).toBe(listener);
});

let executions = 0;
const job = async () => void executions++;
const twice = (code) => code().catch(() => code());
async function executesOnce(cluster) {
  executions = 0;
  await cluster.call("f").catch(() => {});
  expect(executions).toBeLessThan(2);
}
const searched = (f) => checkEveryFault({ f }, executesOnce, { faults: ["timeout"] });

const CALLED = {
  function: [job, (each) => each],
  "bound function": [job.bind(undefined), (each) => each],
  mock: [vi.fn(job), (each) => each],
  "member of a callable client": [Object.assign(() => {}, { job }), (each) => each.job],
};

test.each(Object.keys(CALLED))("a compared %s still gets faults when a function calls it", async (name) => {
  const [stored, methodOf] = CALLED[name];
  const registry = external("registry", () => ({ list: async () => [stored] }));
  async function f() {
    const list = await registry.list();
    await twice(methodOf(list[0]));
    return list.includes(stored);
  }
  await expect(searched(f)).rejects.toThrow("less than 2");
});

test("a callback that a function calls only after a fault gets faults then", async () => {
  const registry = external("registry", () => ({ list: async () => [job], async ping() {} }));
  async function f() {
    const list = await registry.list();
    await registry.ping().catch(() => twice(list[0]));
    return list.includes(job);
  }
  const replay = "seed 1, v3, timeout after f#1.2, timeout after f#1.3";
  await expect(runOnce({ f }, executesOnce, { replay })).rejects.toThrow("less than 2");
});

test("a method that the body compares gets faults if the body hands it to a function", async () => {
  const charge = vi.fn(job);
  const payments = external("payments", () => ({ charge }));
  let handed: unknown;
  function body(cluster) {
    expect(job).not.toBe(charge);
    handed = payments.charge;
    return executesOnce(cluster);
  }
  await expect(checkEveryFault({ f: () => twice(handed) }, body, { faults: ["timeout"] })).rejects.toThrow(
    "less than 2",
  );
});

test("a function that both calls and compares a callback keeps its operation and causes a warning", async () => {
  const registry = external("registry", () => ({ first: async () => job }));
  async function f() {
    const remote = await registry.first();
    const start = Date.now();
    await remote();
    return [Date.now() - start, remote === job];
  }
  const body = vi.fn((cluster) => cluster.call("f"));
  expect((await runOnce({ f }, (cluster) => body(cluster)))[0]).toBe(2);
  expect(body).toHaveBeenCalledOnce();
  expect(console.warn).toHaveBeenCalledWith(
    expect.stringContaining("registry.first() is a stand-in for job"),
  );
});

test("a replay runs its body once if a function calls a listed callback", async () => {
  const registry = external("registry", () => ({ list: async () => [job] }));
  async function f() {
    for (const each of await registry.list()) await each();
    return [job].length;
  }
  executions = 0;
  await runOnce({ f }, (cluster) => cluster.call("f"), { replay: "seed 1, v3" });
  expect(executions).toBe(1);
});

test("runOnce runs its body once if the body compares a method that it hands to a function", async () => {
  const payments = external("payments", () => ({ job }));
  let handed: unknown;
  executions = 0;
  await runOnce({ f: () => handed() }, (cluster) => {
    handed = payments.job;
    expect(twice).not.toBe(job);
    return cluster.call("f");
  });
  expect(executions).toBe(1);
});
