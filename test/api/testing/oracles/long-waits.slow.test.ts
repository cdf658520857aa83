/**
 * A body holds a token that outlasts every ordinary fault, but not a long one. By construction, the search must pass
 * such a test, and must still find a bug in it that only a long fault exposes.
 */

import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { checkEveryFault, workflow } from "../../../../api/testing.ts";
import { failureOf } from "../failures.ts";

afterEach(() => vi.restoreAllMocks());

const ITEM = { table: "t", key: "k" };

/** Each writes twice. With the bug, it skips the second write after a deadline, but still reports success. */
const WRITERS = {
  table:
    (isLate) =>
    async ({ ask }, start) => {
      await ask("tables", "update", { ...ITEM, set: { first: 1 } });
      if (!isLate(start, Date.now()))
        await ask("tables", "update", { table: "t", key: "done", set: { n: 1 } });
    },
  workflow: (isLate) =>
    workflow(async (flow, start) => {
      await flow.write("t", "k", 1);
      if (!isLate(start, await flow.step(() => Date.now()))) await flow.write("t", "done", 1);
    }),
};

const shape = fc.record({
  writer: fc.constantFrom(...Object.keys(WRITERS)),
  lifetimeSeconds: fc.constantFrom(10, 20, 120, 3_600),
  settles: fc.constantFrom([], [undefined], ["5s"], ["5s", "2min"]),
  use: fc.constantFrom("in the body", "in a call", "only after a failure"),
  isTogether: fc.boolean(),
});

function search({ writer, lifetimeSeconds, settles, use, isTogether }, hasBug) {
  const write = WRITERS[writer]((start, now) => hasBug && now - start > 8_000);
  async function read({ ask }, expires) {
    if (Date.now() > expires) throw new Error(`expired ${Date.now() - expires} ms ago`);
    return ask("tables", "get", ITEM);
  }
  return checkEveryFault(
    { write, read, other: async () => {} },
    async (cluster) => {
      const expires = Date.now() + 1_000 * lifetimeSeconds;
      const calls = [cluster.call("write", Date.now()), ...(isTogether ? [cluster.call("other")] : [])];
      const [{ status }] = await Promise.allSettled(calls);
      for (const within of settles) await cluster.settle(within);
      if (status === "fulfilled") expect(cluster.table("t"), "BUG").toHaveProperty("done");
      if (use === "in the body") expect(Date.now()).toBeLessThan(expires);
      else if (use === "in a call" || status === "rejected")
        await cluster.withoutFaults(() => cluster.call("read", expires));
    },
    // The crash of a node can take seconds, and enough runs reach the long faults of every length.
    { faults: ["crash", "late", "long"], runs: 70 },
  );
}

test("a token that expires while the body waits for a long fault fails no test", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  const property = fc.asyncProperty(shape, async (given) => {
    expect(await search(given, false)).toMatchObject({ isComplete: true });
  });
  await fc.assert(property, { numRuns: 10 });
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("only waits that long"));
});

test("such a token hides no bug", async () => {
  vi.spyOn(console, "warn").mockImplementation(() => {});
  const property = fc.asyncProperty(shape, async (given) => {
    const { message, replay } = await failureOf(search(given, true));
    expect(message).toMatch(/^BUG/);
    expect(replay).toMatch(/ for \d/);
  });
  await fc.assert(property, { numRuns: 8 });
});
