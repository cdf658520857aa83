import { AsyncResource } from "node:async_hooks";
import { execFile } from "node:child_process";
import { generateKeyPair } from "node:crypto";
import { readFileSync } from "node:fs";
import { stat } from "node:fs/promises";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { Mutex } from "async-mutex";
import { append as generatorAppend } from "bokisim/functions";
import { checkEveryFault, runOnce, workflow } from "bokisim/testing";
import { describe, expect, test, vi } from "vitest";
import { failureOf } from "./failures.ts";

/** A run cannot replace a function that was bound before it. */
const savedGenerator = promisify(generateKeyPair.bind(null));

const LINES = readFileSync(import.meta.filename, "utf8").split("\n");

/** The body tolerates a failed call, so only an error that ends the test gets through. */
const tolerant = async (cluster) => {
  await cluster.call("f").catch(() => {});
  await cluster.settle();
};

/** Returns the first line of the message, and the source text of the line to which the stack trace points. */
async function reportOf(running) {
  const { error, message } = await failureOf(running);
  const [, line] = /^ +at .*mistakes\.test\.ts[^:]*:(\d+)/m.exec(error.stack) ?? [];
  return { headline: message.split("\n")[0], source: LINES[line - 1] };
}

describe("a mistake in a function ends the test and points at its line", () => {
  const log = async ({ append }) => {
    await append([1], 8); // helper
  };
  test.each([
    ["never awaits append", "append([2]", async ({ append }) => void append([2], 8)],
    [
      "never awaits append",
      "append([3]",
      async ({ append }) => void (append([3], 8) && (await append([1], 8))),
    ],
    ["never awaits flow.write", 'write("t", 1', workflow(async (flow) => void flow.write("t", 1, 1))],
    ["append(...) was still running", "// helper", async (context) => void log(context)],
    [
      "append(...) was still running",
      "// helper",
      async (context) => void ((await promisify(setTimeout)(1, true)) && log(context)),
    ],
    ["got a promise", 'write("t", 2', workflow((flow) => flow.write("t", 2, flow.read("t", 1)))],
    ["use the append of its context", "generatorAppend(", async () => void (await generatorAppend([1], 8))],
    ["real I/O", 'stat(".")', () => stat(".")],
    ["real I/O", "execFile(", async () => void execFile(process.execPath, ["--version"])],
    ["real I/O", "fetch(", () => fetch("data:,")],
    ["thread pool", "savedGenerator(", () => savedGenerator("ed25519")],
    ["real timer", 'AsyncResource("Timeout")', async () => void new AsyncResource("Timeout")],
    ["unhandled rejection", '"lost"', async () => void Promise.reject(new Error("lost"))],
    [
      "unhandled rejection",
      "append([0]",
      async ({ append, sleep }) => void (append([0], 8) && (await sleep("1s"))),
    ],
    ["uncaught exception", "JSON.parse", ({ sleep }) => setTimeout(() => JSON.parse("{")) && sleep("1s")],
    [
      "uncaught exception",
      "JSON.parse",
      ({ sleep }) => process.nextTick(() => JSON.parse("{")) ?? sleep("1s"),
    ],
    ["uncaught exception", "JSON.parse", ({ sleep }) => queueMicrotask(() => JSON.parse("{")) ?? sleep("1s")],
    ["Cannot read properties", ".record", async ({ checkTail }) => (await checkTail(1)).record],
    ["expected 1 to be 2", "toBe(2)", async () => expect(1).toBe(2)],
    ["needs a time with a unit", "sleep(50)", ({ sleep }) => sleep(50)],
    ["calls g, but", 'call("g")', ({ call }) => call("g").catch(() => {})],
    ["as its key", "undefined).catch", ({ objects }) => objects.get(undefined).catch(() => {})],
    [
      "no simulated operation or timer can settle",
      "now()",
      ({ now }) => now().then(() => new Promise(() => {})),
    ],
  ])("%s: %s", async (problem, source, f) => {
    expect(await reportOf(runOnce({ f }, tolerant))).toEqual({
      headline: expect.stringContaining(problem),
      source: expect.stringContaining(source),
    });
  });

  test("a loop that waits for the clock", async () => {
    async function f() {
      for (const until = Date.now() + 5; Date.now() < until;);
    }
    expect((await reportOf(runOnce({ f }, tolerant))).source).toContain("until");
  });

  test("an endless loop of immediates", async () => {
    async function f() {
      for (;;) await new Promise((resolve) => setImmediate(resolve));
    }
    expect((await reportOf(runOnce({ f }, tolerant))).source).toContain("setImmediate");
  });

  test("real I/O on a path that only a fault reaches", async () => {
    const f = ({ append }) => append([1], 8).catch(() => stat("."));
    const { faults, message } = await failureOf(checkEveryFault({ f }, tolerant));
    expect([faults, message]).toEqual([["timeout"], expect.stringContaining("real I/O")]);
  });

  test("a workflow that calls a plain function as a step", () =>
    expect(runOnce({ f: workflow((flow) => flow.call("g")), g: async () => 1 }, tolerant)).rejects.toThrow(
      "g is not a workflow",
    ));

  test("a re-execution that uses another key", async () => {
    const f = workflow((flow) => flow.write("orders", crypto.randomUUID(), 1));
    expect(await reportOf(checkEveryFault({ f }, tolerant))).toEqual({
      headline: expect.stringContaining("not deterministic"),
      source: expect.stringContaining("randomUUID"),
    });
  });

  test("a lock that two calls share", async () => {
    const mutex = new Mutex();
    const f = ({ append }) => mutex.runExclusive(() => append([1], 8));
    const both = (cluster) => Promise.all([cluster.call("f"), cluster.call("f")]);
    await expect(runOnce({ f }, both)).rejects.toThrow("cannot share a promise or a lock");
  });
});

test.each([
  ["the loser of a race", ({ append, checkTail }) => Promise.race([append([1], 8), checkTail(1)])],
  [
    "the rest of a failed Promise.all",
    ({ append }) => Promise.all([append([1], 8), Promise.reject(1)]).catch(() => {}),
  ],
  ["an operation that is awaited later", async ({ append }) => (await Promise.all([append([1], 8)])).length],
  [
    "the loser of a hand-written timeout",
    ({ append, sleep }) =>
      new Promise((resolve) => [append([1], 8), sleep("10us")].map((each) => each.then(resolve))),
  ],
  ["synchronous compression", async () => gzipSync("text").length],
])("%s is not a mistake", async (_, f) => {
  expect(await runOnce({ f }, (cluster) => cluster.call("f").then(() => "returned"))).toBe("returned");
});

describe("a mistake in the test", () => {
  const f = ({ append }) => append([1], 8);

  test.each([
    ["catch the error or retry the call", async (cluster) => cluster.call("f")],
    ["no function ran", async (cluster) => cluster.settle()],
    ["never awaits cluster.call", async (cluster) => void cluster.call("f")],
    ["never awaits cluster.settle", async (cluster) => void ((await cluster.call("f")) && cluster.settle())],
    ['no function "g"; the test has: f', async (cluster) => cluster.call("g").catch(() => {})],
    ["needs a time with a unit", async (cluster) => cluster.sleep(100)],
    ['no process "primry"', async (cluster) => cluster.inject({ crash: "primry" })],
    ["needs the tag of openQueue", async (cluster) => cluster.queue("mail")],
    ["real I/O", async () => stat(".")],
  ])("%s", (problem, body) => expect(checkEveryFault({ f }, body)).rejects.toThrow(problem));

  test("a function that never returns keeps the cluster from settling", () => {
    async function spin({ sleep }) {
      for (;;) await sleep("1s");
    }
    return expect(runOnce({ f: spin }, tolerant)).rejects.toThrow(
      "did not settle within 40s: f was still running",
    );
  });

  test("a body that never ends", () =>
    expect(
      runOnce({ f }, async (cluster) => {
        for (;;) await cluster.sleep("1ms");
      }),
    ).rejects.toThrow("look for a loop that never ends"));

  test.each([
    [
      "had no target",
      f,
      (cluster) => cluster.inject({ crash: "any running worker" }) && cluster.sleep("1ms"),
    ],
    ["every call failed", () => Promise.reject(new Error("no")), () => {}],
    [
      'did you mean "orders"',
      workflow((flow) => flow.write("orders", 1, 1)),
      (cluster) => cluster.table("order"),
    ],
  ])("a test that may check nothing gets a warning: %s", async (problem, f, read) => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
    await checkEveryFault({ f }, (cluster) => tolerant(cluster).then(() => read(cluster)), {
      faults: [],
      runs: 3,
    });
    expect(warn.mock.calls).toEqual([[expect.stringContaining(problem)]]);
    warn.mockRestore();
  });

  test("a module variable that changes the next run", async () => {
    let nextId = 1;
    const counting = ({ append }) => append([1], 8, nextId++);
    await expect(checkEveryFault({ f: counting }, tolerant)).rejects.toThrow(
      /first: .*, 1\).*\n.*second: .*, 2\)/,
    );
  });

  test.each([
    [{}, tolerant, {}, "object of functions by name"],
    [{ f: 3 }, tolerant, {}, "must be an async function"],
    [{ $f: f }, tolerant, {}, "not a valid function name"],
    [{ f }, undefined, {}, "must be the test's body"],
    [{ f }, tolerant, { run: 5 }, 'did you mean "runs"'],
    [{ f }, tolerant, { runs: 0 }, "at least 1"],
    [{ f }, tolerant, { faults: ["crashes"] }, "one of crash, timeout"],
    [{ f }, tolerant, { library: "boki" }, "one of bokiflow"],
    [{ f }, tolerant, { stall: 5 }, "a time with a unit"],
    [{ f }, tolerant, { set: ["cluster.node=3"] }, 'did you mean "nodes"'],
    [{ f }, tolerant, { stores: { db: { kind: "mongo" } } }, "mongodb"],
    [{ f }, tolerant, { replay: "seed 1, crash after g#1.1" }, "the text that a failure"],
  ])("invalid arguments (%#)", (functions, body, options, problem) =>
    expect(checkEveryFault(functions, body, options)).rejects.toThrow(problem),
  );
});
