/** A function that returns while a helper is waiting for an operation. */

import { setTimeout as wait } from "node:timers/promises";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import { LRUCache } from "lru-cache";
import { expect, test } from "vitest";

const db = external("db", () => ({
  writes: 0,
  renew: async () => true,
  async write() {
    this.writes++;
  },
}));

const ignore = () => {};

/** Each gets a signal that the function aborts before it returns, and the function's context. */
const HELPERS = {
  async "a loop with a timer"(signal) {
    for (; !signal.aborted; await wait(5000)) await db.renew().catch(ignore);
  },
  async "a loop with the context's sleep and two requests"(signal, { append, sleep }) {
    for (; !signal.aborted; await sleep("5s")) await Promise.allSettled([db.renew(), append([1], 8)]);
  },
  "an interval with an immediate first renewal"(signal) {
    const renew = () => db.renew().catch(ignore);
    const timer = setInterval(renew, 5000);
    signal.addEventListener("abort", () => clearInterval(timer));
    return renew();
  },
  "the refresh of a stale entry"() {
    const cache = new LRUCache({
      max: 1,
      ttl: 1,
      ttlResolution: 0,
      allowStale: true,
      fetchMethod: () => db.renew(),
    });
    return cache.set("key", true, { start: performance.now() - 5 }).fetch("key");
  },
};

const functionWith = (helper) =>
  async function f(context) {
    const stop = new AbortController();
    void helper(stop.signal, context);
    try {
      for (let i = 0; i < 2; i++) await db.write();
    } finally {
      stop.abort();
    }
  };

const tolerant = (cluster) => cluster.call("f").catch(ignore).then(cluster.settle);
const ALLOWED = { faults: "all", strict: true, allowsBackgroundWork: true } as const;

test.each(Object.keys(HELPERS))("%s needs the option that its error names", async (kind) => {
  const f = functionWith(HELPERS[kind]);
  await expect(checkEveryFault({ f }, tolerant)).rejects.toThrow(/still running.*allowsBackgroundWork/);
  expect(await checkEveryFault({ f }, tolerant, ALLOWED)).toMatchObject({ isComplete: true });
});

test("an abandoned helper's request takes effect, but its code does not continue", async () => {
  const f = async () => void db.write().then(db.write);
  await runOnce({ f }, (cluster) => tolerant(cluster).then(() => cluster.sleep("1s")), {
    allowsBackgroundWork: true,
  });
  expect(db.writes).toBe(1);
});

test.each([
  ["f never awaits db.write", async () => void db.write(), tolerant],
  ["the test returned while", db.write, async (cluster) => void tolerant(cluster)],
])("the option does not hide this mistake: %s", (message, write, body) =>
  expect(checkEveryFault({ f: async () => write() }, body, ALLOWED)).rejects.toThrow(message),
);
