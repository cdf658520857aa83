/** A method may return a promise and also accept a Node-style callback. */

import { checkEveryFault, external, runOnce } from "bokisim/testing";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const resultOf = (f) => runOnce({ f }, (cluster) => cluster.call("f"));
const callBack = (promise, callback) => promise.then((value) => callback(null, value), callback);

const STYLES = {
  "also returns the promise, like ioredis": (add) => (key, callback) => {
    const promise = add(key);
    if (callback) callBack(promise, callback);
    return promise;
  },
  "returns nothing, like pg": (add) => (key, callback) => {
    const result = callback ? void callBack(add(key), callback) : add(key);
    return result;
  },
};

describe.each(Object.keys(STYLES))("a method that %s", (style) => {
  const db = external("db", () => {
    const keys = new Set();
    async function add(key) {
      await new Promise((resolve) => setTimeout(resolve, 3));
      if (key === "") throw new Error("empty key");
      return keys.add(key).size;
    }
    return { keys, add: STYLES[style](add) };
  });
  const withCallback = (key) =>
    new Promise((resolve, reject) => db.add(key, (error, size) => (error ? reject(error) : resolve(size))));

  test.each([
    ["alone", () => withCallback("a"), 1],
    ["after its promise", () => db.add("a").then(() => withCallback("b")), 2],
    ["before its promise", () => withCallback("a").then(() => db.add("b")), 2],
    ["for an error", () => db.add("a").then(() => withCallback("").catch(String)), "Error: empty key"],
  ])("takes a callback %s", async (_, f, result) => expect(await resultOf(f)).toBe(result));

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
});

test.each([
  ["a connection", (body) => Promise.resolve({}).then(body), (tx) => void tx],
  ["nothing", (body) => Promise.resolve().then(() => body()), () => {}],
])("a forgotten `await` is still reported if the callback gets %s", async (_, transaction, body) => {
  const db = external("db", () => ({ transaction }));
  async function f({ sleep }) {
    db.transaction(body);
    await sleep("100ms");
  }
  await expect(resultOf(f)).rejects.toThrow("never awaits db.transaction");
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
