/** Explores a system with the search, its reductions and the reference, and checks that all of them agree. */

import { expect } from "vitest";
import { fromDefinition } from "../../../models/system/defined/system.ts";
import { runExploredCase } from "../../../scenarios/cases/explored-case.ts";
import { lengthOf } from "../../../sim/explore/schedule.ts";
import { exploreNaively, keyOf } from "./reference.ts";
import { explorationOf } from "./subjects.ts";

/**
 * Returns the agreed verdict. Every counterexample has been confirmed on the simulation kernel. With
 * `consumesAll`, the verdict must also be that of a reference which treats every ignored message as early.
 */
export function exploreAndCompare(definition, { consumesAll = false, ...options } = {}) {
  const { model, bounds, subject, search } = explorationOf(definition, options);
  // A client's `context` is an operation ID, which each explorer numbers in its own way.
  const describe = ({ depth, states, inFlight }) =>
    keyOf(
      [depth, states, inFlight.map(({ from, to, message }) => keyOf([from, to, message], true)).sort()],
      model.unorderedCollections,
    ).replaceAll(/context:\d+/g, "");
  let visited = [];
  let early = new Set();
  const plain = search({
    onState: (state) => visited.push(describe(state)),
    onRestart(envelopes) {
      visited = [];
      early = new Set(envelopes.map((each) => keyOf(each, true)));
    },
  });
  const reference = exploreNaively(model, bounds, (envelope) => early.has(keyOf(envelope, true)));
  if (consumesAll) {
    const literal = exploreNaively(model, bounds, () => true);
    expect([literal.violated.length > 0, literal.length]).toEqual([
      reference.violated.length > 0,
      reference.length,
    ]);
  }

  if (reference.violated.length === 0 && bounds.depth === Infinity) {
    const expected = reference.states.map(describe);
    const firstNotIn = (some, others) => [...new Set(some).difference(new Set(others))][0];
    expect(firstNotIn(expected, visited), "a state that the search missed").toBeUndefined();
    expect(firstNotIn(visited, expected), "a state that only the search found").toBeUndefined();
  }
  if (reference.violated.length === 0) expect(plain.states).toBe(reference.states.length);

  const reduced = [{ symmetry: true }, { partialOrder: true }, { symmetry: true, partialOrder: true }].map(
    search,
  );
  for (const { outcome, counterexample } of [plain, ...reduced]) {
    expect(outcome).toBe(reference.violated.length === 0 ? "exhausted" : "violated");
    if (counterexample === undefined) continue;
    const { violations, schedule } = counterexample;
    const names = violations.map(({ invariant }) => invariant);
    expect(reference.violated).toEqual(expect.arrayContaining(names));
    expect(schedule.ending === "cycle" ? undefined : lengthOf(schedule)).toBe(reference.length);
    const replayed = runExploredCase(fromDefinition(definition), {
      system: definition.name,
      subject,
      schedule,
    });
    expect(replayed.mismatch).toBeUndefined();
    expect(Object.keys(replayed.counts)).toEqual(expect.arrayContaining(names));
  }
  const { counterexample, coverage, states } = plain;
  return {
    states,
    coverage,
    violated: counterexample?.violations[0].invariant,
    ending: counterexample?.schedule.ending,
    length: counterexample && lengthOf(counterexample.schedule),
  };
}
