import { cases, Mutation, simulate } from "bokisim";
import * as fc from "fast-check";
import { expect, test } from "vitest";

type Entry = { data: number; seqnum: number };

// To see the test fail, use the unsafe design Mutation.retriesSlowAppend.
const mutation = Mutation.none;

test("a read finds a record only where its append put it", { timeout: 120_000 }, async () => {
  const property = fc.property(cases({ cluster: { nodesMax: 3 }, fixed: { mutation } }), (testCase) => {
    const done = simulate(testCase, { history: true }).history.operations.filter((op) => op.output);
    const found = done.filter((op) => op.name !== "append").map((op) => op.output as Entry);
    for (const { input, output } of done.filter((op) => op.name === "append"))
      for (const { data, seqnum } of found) if (data === (input as Entry).data) expect(seqnum).toBe(output);
  });
  await fc.assert(property, { numRuns: 50, seed: 3 });
});
