/** Generated async workflows behave as they do on plain tables, with every library and under every fault. */

import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { checkEveryFault, runOnce, workflow } from "../../../../api/testing.ts";
import { reasonOf } from "./function-programs.ts";
import {
  expectedOf,
  INITIAL_TABLES,
  interpret,
  shortWorkflowProgram,
  tablesOf,
  workflowProgram,
} from "./workflow-programs.ts";

// The tests read the tables of every lane, and bokisim warns about those that nothing has written.
beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

/** Small rows make Beldi chain them. */
const SETTINGS = ["workflows.rowCapacity=2"];

test.for(["bokiflow", "beldi", "unsafe"])("on %s, results and tables equal the oracle's", async (library) => {
  await fc.assert(
    fc.asyncProperty(workflowProgram, fc.nat(), async (program, seed) => {
      const { steps, lanes } = program;
      const body = async (cluster) => {
        const results = [];
        for (let i = 0; i < 2; i++) {
          results.push(await cluster.call("main", { steps, lane: 0 }).catch(reasonOf));
          await cluster.settle();
        }
        return { results, tables: tablesOf(cluster, lanes) };
      };
      const options = { library, seed, tables: INITIAL_TABLES, set: SETTINGS };
      expect(await runOnce({ main: workflow(interpret) }, body, options)).toEqual(
        await expectedOf(program, library, 2),
      );
    }),
    { numRuns: 25 },
  );
});

async function checkExactlyOnce(program, options) {
  const { steps, lanes } = program;
  const [never, once] = await Promise.all([0, 1].map((times) => expectedOf(program, options.library, times)));
  let starts = 0;
  const main = workflow((flow, input) => {
    starts++;
    return interpret(flow, input);
  });
  const body = async (cluster) => {
    starts = 0;
    const result = await cluster.call("main", { steps, lane: 0 }).catch(() => undefined);
    await cluster.settle();
    const settled = { starts, tables: tablesOf(cluster, lanes) };
    if (result !== undefined) expect(result).toEqual(once.results[0]);
    // A workflow whose body has started must finish.
    expect(settled.tables).toEqual((starts === 0 ? never : once).tables);
    await cluster.sleep("500ms");
    expect({ starts, tables: tablesOf(cluster, lanes) }).toEqual(settled);
  };
  return checkEveryFault({ main }, body, { ...options, tables: INITIAL_TABLES, set: SETTINGS });
}

test.for(["bokiflow", "beldi"])(
  "on %s, a workflow takes effect exactly once under every fault, and nothing happens after settle",
  async (library) => {
    await fc.assert(
      fc.asyncProperty(shortWorkflowProgram, fc.nat(), async (program, seed) => {
        const coverage = await checkExactlyOnce(program, { library, seed });
        expect(coverage.isComplete).toBe(true);
      }),
      { numRuns: 1, endOnFailure: true },
    );
  },
);
