/** Random walks find violations that are deeper than the breadth-first search gets. */

import { expect, test } from "vitest";
import { fromDefinition } from "../../../models/system/defined/system.ts";
import { abd } from "../../../models/teaching/abd.ts";
import { runExploredCase } from "../../../scenarios/cases/explored-case.ts";
import { lengthOf } from "../../../sim/explore/schedule.ts";
import { explorationOf } from "./subjects.ts";

const REDUCED = { symmetry: true, partialOrder: true, probeFromWork: 0 };

test("a search that stops reports the counterexample of a walk, which replay confirms", () => {
  const { search, subject } = explorationOf(abd, { clients: 3, operations: 2, mutation: "noWriteBack" });
  const { outcome, stoppedBy, depth, counterexample } = search({
    ...REDUCED,
    poll: ({ knownLength, states }) => (knownLength !== undefined || states > 5e6 ? "time" : undefined),
  });
  expect({ outcome, stoppedBy }).toEqual({ outcome: "violated", stoppedBy: "time" });
  const { schedule, isShortest } = counterexample;
  expect(isShortest).toBe(false);
  expect(lengthOf(schedule)).toBeGreaterThan(depth);
  const { counts } = runExploredCase(fromDefinition(abd), { system: "abd", subject, schedule });
  expect(Object.keys(counts)).toEqual(["linearizable"]);
}, 60_000);

test.each([undefined, "quorumTooSmall"])(
  "walks do not change a finished search (mutation: %s)",
  (mutation) => {
    const { search } = explorationOf(abd, { clients: 2, mutation });
    const { states, counterexample } = search({ ...REDUCED, probeFromWork: Infinity });
    expect(search(REDUCED)).toMatchObject({ states, ...(counterexample && { counterexample }) });
  },
);
