/** Generated async functions behave as they do on Node's own event loop, over an in-memory store. */

import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { runOnce } from "../../../../api/testing.ts";
import { functionProgram, instantiate, placesOf, reasonOf, SHARDS } from "./function-programs.ts";
import { memoryCluster } from "./memory-cluster.ts";

// The test reads the table of every lane, and bokisim warns about those that nothing has written.
beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

/** Calls the programs one after the other, and returns everything that can be observed. */
async function observe(cluster, { programs, lanes, events, poppedFromShards }) {
  const results = [];
  for (const steps of programs) {
    results.push(
      await cluster.call("main", { steps, lane: 0 }).catch((error) => ({ failed: reasonOf(error) })),
    );
    await cluster.settle();
  }
  const data = Array.from({ length: lanes }, (_, lane) => {
    const { tags, objects, queue, leased, sharded, table } = placesOf(lane);
    return {
      logs: tags.map((tag) => cluster.log(tag).map(({ value }) => value)),
      objects: objects.map((object) => cluster.object(object)),
      queue: cluster.queue(queue),
      leased: cluster.queue(leased),
      sharded: [...cluster.queue(sharded, SHARDS), ...poppedFromShards[lane]].sort(),
      table: cluster.table(table),
    };
  });
  return { results, events, data };
}

test("results, events and final data equal those on Node's event loop", async () => {
  const programs = fc.array(functionProgram, { minLength: 1, maxLength: 2 });
  await fc.assert(
    fc.asyncProperty(programs, fc.nat(), async (given, seed) => {
      const onNode = instantiate(given);
      const expected = await observe(memoryCluster(onNode.functions), onNode);
      const simulated = instantiate(given);
      const actual = await runOnce(simulated.functions, (cluster) => observe(cluster, simulated), { seed });
      expect(actual).toEqual(expected);
    }),
    { numRuns: 80 },
  );
});
