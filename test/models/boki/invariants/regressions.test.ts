/** Regression tests for bugs in the roles that the invariants detected. */

import { expect, test } from "vitest";
import { Mutation } from "../../../../models/boki/protocol/mutations.ts";
import { MILLISECOND } from "../../../../sim/units.ts";
import { brokenBy, run } from "../deployment.ts";
import { callsOf } from "../programs.ts";
import { scenario } from "../scenarios.ts";

test("a blocking read that first waited for the index still expires at its limit", () => {
  // The read follows the call's own append, so it waits for the index before it blocks. No other call
  // appends.
  const calls = callsOf("appendAndWait", { tag: 1 }, { count: 1 });
  const result = run({ calls, boki: { blockingReadLimitNanos: 2 * MILLISECOND }, nanos: 20 * MILLISECOND });
  expect(brokenBy(result)).toEqual([]);
  const [read] = result.deployment.simulation.recorder
    .results()
    .filter(({ name }) => name === "readNextBlock");
  expect(read?.count).toBe(1);
  expect(read?.maxNanos).toBeLessThan(4 * MILLISECOND);
});

test("a log whose records were all collected before it was retired still accepts trims", () => {
  const name = "view changes while the log is trimmed";
  const result = run(scenario(name, { seed: 4, mutation: Mutation.frozenPrimaryCommits }));
  expect(result.abort).toBeUndefined();
  expect(brokenBy(result)).toEqual([]);
});
