/** A user's value keeps its meaning, even if it has the fields of the libraries' own records. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { expect, test } from "vitest";
import { UNSEEN, workflow } from "../../../api/functions.ts";
import { runOnce } from "../../../api/testing.ts";

const FOLDER = join(import.meta.dirname, "../../../models/libraries");

/** The fields that the libraries declare, and two names that a user could also choose for a mark. */
const NAMES = [
  ...new Set(
    readdirSync(FOLDER, { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".ts"))
      .flatMap((file) => [...readFileSync(join(FOLDER, file), "utf8").matchAll(/readonly (\w+)\??:/g)])
      .map(([, name]) => name),
  ),
  "isCollectable",
  "workflowCall",
];

const QUEUE = { queue: 8, pushes: 9 };

const FUNCTIONS = {
  async save({ append, objects, push }, value) {
    await objects.write("a", { change: "set", path: "", value });
    await append([7], 100, value);
    await objects.write("b", { change: "add", path: "n", by: 1 });
    await push(QUEUE, 100, value);
    return value;
  },
  load: async ({ readNext, objects, pop }) => [
    (await readNext(7, 0))?.record.value,
    await objects.get("a"),
    (await pop(QUEUE, UNSEEN)).popped.record.value,
  ],
  echo: workflow(async (_, value) => value),
  store: workflow(async (flow, value) => {
    await flow.write("items", "key", await flow.call("echo", value));
    return flow.read("items", "key");
  }),
};

const expectUnchanged = (value) =>
  runOnce(
    FUNCTIONS,
    async (cluster) => {
      const results = [await cluster.call("store", value), await cluster.call("save", value)];
      await cluster.sleep("2s");
      expect([...results, ...(await cluster.call("load"))]).toEqual(Array(5).fill(value));
    },
    { collect: true },
  );

test.each([{ name: "coin", isCollectable: true }, { workflowCall: { input: 1 } }])(
  "%j passes through the libraries unchanged",
  expectUnchanged,
);

test("so does a value with any of the libraries' field names", { timeout: 120_000 }, async () => {
  const content = fc.constantFrom(true, 0, 7, "write", "commit", "take", [], {});
  for (let i = 0; i < NAMES.length; i += 25) {
    const value = fc.record(Object.fromEntries(NAMES.slice(i, i + 25).map((name) => [name, content])));
    await fc.assert(
      fc.asyncProperty(value, (each) => expectUnchanged({ ...each })),
      { seed: 1, numRuns: 2, endOnFailure: true },
    );
  }
});

test("a copy of a library's record under the application's tag is not collected", () =>
  runOnce(
    {
      async mirror({ append, objects, readNext }) {
        await objects.write("a", { change: "add", path: "n", by: 1 });
        await append([7], 100, (await readNext(0, 0)).record.value);
      },
      has: async ({ readNext }) => (await readNext(7, 0)) !== undefined,
    },
    async (cluster) => {
      await cluster.call("mirror");
      await cluster.sleep("2s");
      expect(await cluster.call("has")).toBe(true);
    },
    { collect: true },
  ));

test("the libraries neither write, read nor trim an application's small tags", () => {
  const tags = Array.from({ length: 40 }, (_, i) => i + 1);
  return runOnce(
    {
      ...FUNCTIONS,
      mark: ({ append }) => Promise.all(tags.map((tag) => append([tag], 10, tag))),
      marks: ({ readNext }) => Promise.all(tags.map(async (tag) => (await readNext(tag, 0))?.record.value)),
    },
    async (cluster) => {
      await cluster.call("store", 1);
      await cluster.call("mark");
      await cluster.call("store", 2);
      await cluster.sleep("2s");
      expect(await cluster.call("marks")).toEqual(tags);
    },
  );
});
