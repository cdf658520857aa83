/** The search, its reductions and the reference explorer agree on the teaching systems. */

import { expect, test } from "vitest";
import { abd } from "../../../models/teaching/abd.ts";
import { paxos } from "../../../models/teaching/paxos.ts";
import { twoPhaseCommit } from "../../../models/teaching/two-phase-commit.ts";
import { exploreAndCompare } from "./compare.ts";
import { explorationOf } from "./subjects.ts";

const WRITE_READ = { operations: 2, script: ["write", "read"] };

// Stateright reports the same two counts for its Paxos example.
test("Paxos has 16,668 states with two clients", () => {
  expect(exploreAndCompare(paxos, paxos.explore.defaults)).toMatchObject({
    states: 16_668,
    violated: undefined,
  });
});

test("Paxos has 1,194,428 states with three clients", () => {
  const { search } = explorationOf(paxos, { ...paxos.explore.defaults, clients: 3 });
  expect(search()).toMatchObject({ states: 1_194_428, outcome: "exhausted" });
});

test.each([
  [{ ...WRITE_READ, losses: 1, timeouts: 1 }, undefined],
  [{ ...WRITE_READ, duplicates: 1 }, undefined],
  [{ ...WRITE_READ, crashes: 1, crashRoles: ["server"] }, undefined],
  [{ clients: 2, settings: { servers: 2 }, timeouts: 1 }, undefined],
  [{ ...paxos.explore.defaults, mutation: "ignoresVotes" }, "agreement"],
])("paxos with %j", (options, violated) => {
  expect(exploreAndCompare(paxos, options).violated).toBe(violated);
});

test.each([
  [twoPhaseCommit.explore.defaults, undefined],
  [{ settings: { participants: 3 } }, undefined],
  [{ settings: { participants: 1 }, crashes: 2, timeouts: 1 }, undefined],
  [{ settings: { participants: 1 }, clients: 2 }, undefined],
  [{ losses: 1, timeouts: 1 }, undefined],
  [{ duplicates: 1 }, "atomicity"],
  [{ ...twoPhaseCommit.explore.defaults, mutation: "votesBeforeSync" }, "atomicity"],
])("two-phase-commit with %j", (options, violated) => {
  expect(exploreAndCompare(twoPhaseCommit, options).violated).toBe(violated);
});

test.each([
  [{ timeouts: 1 }, undefined],
  [{ losses: 1 }, undefined],
  [{ settings: { replicas: 2 }, clients: 2 }, undefined],
  [{ settings: { replicas: 2 }, ...WRITE_READ, duplicates: 1 }, undefined],
  [{ settings: { replicas: 1 }, ...WRITE_READ, crashes: 1, crashRoles: ["replica"] }, "linearizable"],
  [{ ...WRITE_READ, mutation: "quorumTooSmall" }, "linearizable"],
])("abd with %j", (options, violated) => {
  expect(exploreAndCompare(abd, options).violated).toBe(violated);
});

// These two are too large for the reference explorer.
test.each([
  [paxos, { ...paxos.explore.defaults, crashes: 1, crashRoles: ["server"] }, "agreement"],
  [
    abd,
    { operations: 3, script: ["write", "read", "read"], timeouts: 1, mutation: "noWriteBack" },
    "linearizable",
  ],
])("the search finds a violation of $2", (definition, options, invariant) => {
  const { counterexample } = explorationOf(definition, options).search();
  expect(counterexample.violations).toMatchObject([{ invariant }]);
});

test("ABD is correct with its defaults", () => {
  expect(explorationOf(abd, abd.explore.defaults).search().outcome).toBe("exhausted");
});

test.each([
  ["symmetry", twoPhaseCommit, {}],
  ["symmetry", abd, {}],
  ["partialOrder", paxos, paxos.explore.defaults],
  ["partialOrder", abd, {}],
])("%s reduces the states of a teaching system (%#)", (reduction, definition, options) => {
  const { search } = explorationOf(definition, options);
  expect(search({ [reduction]: true }).states).toBeLessThan(search().states);
});
