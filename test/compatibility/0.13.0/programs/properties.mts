/** Uses the additions of 0.12.0 and 0.13.0 to property tests: histories of cases, and resets in `explore`. */

import { cases, explore, FuzzFailure, fuzz, simulate, type WithHistory } from "bokisim";
import fc from "fast-check";
import tickets from "./tickets.mts";

const numbersOf = ({ history }: WithHistory): unknown[] =>
  history.operations.filter(({ outcome }) => outcome === "ok").map(({ output }) => output);

const runs = fc
  .sample(cases({ system: tickets, faults: false }), { numRuns: 10, seed: 1 })
  .map((testCase) => numbersOf(simulate(testCase, { history: true })));
console.log(
  runs.some((numbers) => numbers.length > 1),
  runs.every((numbers) => new Set(numbers).size === numbers.length),
);

try {
  fuzz(tickets, { runs: 500, shrink: 1, out: false });
} catch (error) {
  console.log(error instanceof FuzzFailure && error.invariant);
}
console.log(explore("abd", { clients: 1, resets: 1 }).outcome);
