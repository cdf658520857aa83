/** The figures of the section "Model checking" in docs/models/other-logs.md. */

import { describe, expect, test } from "vitest";
import { explore } from "../../../api/property/explore.ts";

const run = (system, options = {}) => explore(system, { timeMillis: 600_000, out: false, ...options });

/** `explore` reports a counterexample only after the kernel has replayed it with the same violation. */
function counterexampleOf(system, options) {
  try {
    return run(system, options).counterexample;
  } catch (error) {
    if (error.result?.counterexample === undefined) throw error;
    const { violations, length } = error.result.counterexample;
    return [violations[0].invariant, length];
  }
}

test.each([
  ["raft", { append: ["ok"] }],
  ["corfu", { append: ["ok"], latest: ["ok"] }],
  ["scalog", { append: ["ok"] }],
  ["erwin", { place: ["ok"], latest: ["ok"] }],
])("the default exploration of %s is exhausted, and its operations succeed", (system, outcomes) => {
  const { outcome, coverage } = run(system);
  expect(outcome).toBe("exhausted");
  expect(coverage.outcomes).toEqual(outcomes);
});

describe("Raft", () => {
  const ELECTION = { settings: { durable: false }, timeouts: 1 };
  const RESTART = { settings: { nodes: 1 }, crashes: 1, timeouts: 2, script: ["append", "read", "read"] };
  const TRIM = { settings: { nodes: 1 }, timeouts: 1, clients: 2, script: ["append", "latest", "trim"] };
  const OLD_ENTRY = { settings: { nodes: 2, recordSize: 1 << 20 }, crashes: 1, timeouts: 1 };

  test.each([
    ["answersBeforeSync", "flushed", 10, {}],
    ["acknowledgesOwn", "toldCommitted", 12, {}],
    ["votesAgain", "oneLeader", 10, ELECTION],
    ["dropsUncommitted", "addsOnly", 11, ELECTION],
    // With one timeout, a follower must grant a PreVote although it has heard from the leader.
    ["votesForAnybody", "complete", 14, ELECTION],
    ["tailUnconfirmed", "tail", 15, { ...ELECTION, script: ["append", "tail"] }],
    ["skipsPrevious", "committedAlike", 17, { ...ELECTION, losses: 1 }],
    ["forgetsIds", "once", 18, RESTART],
    ["trimsIds", "once", 20, TRIM],
    ["countsOldTerms", "ownTerm", 28, OLD_ENTRY],
  ])("%s violates %s after %i steps", (mutation, invariant, length, options) => {
    expect(counterexampleOf("raft", { mutation, ...options })).toEqual([invariant, length]);
  });

  test.each([RESTART, TRIM, OLD_ENTRY])("no invariant is violated without a mutation: %j", (options) => {
    expect(run("raft", options).outcome).toBe("exhausted");
  });

  test("dropping obsolete replies saves states and keeps the shortest counterexample", () => {
    const [reduced, full] = [true, false].map((partialOrder) => run("raft", { partialOrder }).states);
    expect(reduced).toBeLessThan(full);
    const options = { ...ELECTION, mutation: "votesForAnybody", partialOrder: false };
    expect(counterexampleOf("raft", options)).toEqual(["complete", 14]);
  });
});

// In the first two, the replicas catch up later, so a check of the settled system would miss the bug.
test.each([
  ["corfu", "readsFirst", "readWhole", 13],
  ["scalog", "acknowledgesStored", "toldOrdered", 3],
  ["scalog", "countsOwn", "onAll", 13],
  ["erwin", "takesOldOrders", "fenced", 15],
])("%s with %s violates %s after %i steps", (system, mutation, invariant, length) => {
  expect(counterexampleOf(system, { mutation })).toEqual([invariant, length]);
});
