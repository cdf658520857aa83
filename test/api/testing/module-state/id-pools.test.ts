/** Libraries that take IDs from a pool of random bytes, which outlives a run. The oracle is that random IDs never collide. */

import { compileFunction } from "node:vm";
import { checkEveryFault, runOnce, workflow } from "bokisim/testing";
import fc from "fast-check";
import { customAlphabet, urlAlphabet } from "nanoid";
import { afterEach, beforeEach, expect, test, vi } from "vitest";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const LIBRARY = "/app/node_modules/ids/index.js";
const poolOf = (refill) =>
  compileFunction(
    `let pool = Buffer.alloc(size * 32), used = pool.length;
    return () => {
      if (used === pool.length) [pool, used] = [${refill}, 0];
      return pool.toString("hex", used, (used += size));
    };`,
    ["size"],
    { filename: LIBRARY },
  );

/** Each returns a new generator of IDs of about this length. */
const GENERATORS = {
  nanoid: (size) => customAlphabet(urlAlphabet, size),
  "nanoid with 36 symbols": (size) => customAlphabet("0123456789abcdefghijklmnopqrstuvwxyz", size),
  "a buffer that is refilled": poolOf("crypto.getRandomValues(pool)"),
  "a new buffer for each pool": poolOf('process.getBuiltinModule("crypto").randomBytes(pool.length)'),
};

const programs = fc.record({
  kind: fc.constantFrom(...Object.keys(GENERATORS)),
  size: fc.constantFrom(10, 21, 36),
  counts: fc.array(fc.constantFrom(1, 20, 45, 400), { minLength: 1, maxLength: 3 }),
  isInBody: fc.boolean(),
  isSearch: fc.boolean(),
  seed: fc.nat(5),
});

test("a test never fails because a pool has given the same ID twice in one run", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async ({ kind, size, counts, isInBody, isSearch, seed }) => {
      const nextId = GENERATORS[kind](size);
      let ids = [];
      const draw = (length) => ids.push(...Array.from({ length }, () => nextId()));
      const f = async ({ append }, count) => void (await append([1], 8, draw(count)));
      async function body(cluster) {
        ids = [];
        if (isInBody) draw(counts[0]);
        for (const count of counts) await cluster.call("f", count).catch(() => {});
        expect(new Set(ids).size).toBe(ids.length);
      }
      if (isSearch) await checkEveryFault({ f }, body, { seed, runs: 12, faults: ["crash", "timeout"] });
      else for (let i = 0; i < 6; i++) await runOnce({ f }, body, { seed });
    }),
    { seed: 1, numRuns: Number(process.env.POOL_RUNS ?? 40) },
  ),
);

test("a workflow whose key comes from a pool still fails", async () => {
  const nextId = GENERATORS["a buffer that is refilled"](8);
  const f = workflow((flow) => flow.write("orders", Array.from({ length: 40 }, nextId).at(-1), 1));
  await expect(
    checkEveryFault({ f }, (cluster) => cluster.call("f").catch(() => cluster.settle())),
  ).rejects.toThrow("not deterministic");
});

test("a bug that depends on the order of IDs is not excused by one lucky repetition", async () => {
  const nextId = GENERATORS["a buffer that is refilled"](8);
  const f = async () => Array.from({ length: 32 }, nextId).slice(0, 2);
  for (let seed = 100; seed < 120; seed++) {
    const [first, second] = await runOnce({ f }, (cluster) => cluster.call("f"), { seed });
    const isAscending = first < second;
    async function body(cluster) {
      const [one, other] = await cluster.call("f");
      expect(one < other).toBe(!isAscending);
    }
    await expect(runOnce({ f }, body, { seed })).rejects.toThrow("to be");
  }
});

const drawing = (filename, bytes) =>
  compileFunction(`return crypto.getRandomValues(new Uint8Array(${bytes})).join()`, [], { filename });

test.each([
  ["the test's own large value", drawing("/app/test.js", 1024)],
  ["a library's short value", drawing(LIBRARY, 64)],
])("a failure that depends on %s is not repeated with other bytes", async (_, draw) => {
  const unlucky = await runOnce({ f: async () => draw() }, (cluster) => cluster.call("f"));
  const body = async (cluster) => expect(await cluster.call("f")).not.toBe(unlucky);
  await expect(runOnce({ f: async () => draw() }, body)).rejects.toThrow("not to be");
});

test("a library's large value is the same in all runs that pass", async () => {
  const f = async () => drawing(LIBRARY, 1024)();
  await checkEveryFault({ f }, (cluster) => cluster.call("f"), { faults: [], runs: 3 });
  expect(console.warn).not.toHaveBeenCalled();
});
