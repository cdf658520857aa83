/** The default searches find the published bugs that need several failovers. `npm run bugs` measures them. */

import { expect, test } from "vitest";
import { fuzz } from "../../api/property/fuzz.ts";
import { targetOf } from "../../api/property/target.ts";
import { BUGS, urlOf } from "../../bench/bugs/bugs.ts";
import { planExploration } from "../../experiments/explore/plan.ts";
import { hunt } from "../../experiments/fuzz/hunt.ts";
import { withSystem } from "../../models/registry.ts";
import { deployExplored } from "../../models/system/explore/deploy.ts";
import { search } from "../../sim/explore/search.ts";

const definitionOf = async (bug) => (await import(urlOf(bug).href)).default;

test.each(BUGS.filter(({ isHeldOut }) => !isHeldOut))(
  "fuzz finds $mutation in a default campaign",
  async (bug) => {
    const definition = await definitionOf(bug);
    const { mutation, settings, breaks } = bug;
    expect(() => fuzz(definition, { mutation, settings, shrink: 1, out: false })).toThrow(
      new RegExp(breaks.join("|")),
    );
    expect(fuzz(definition, { settings, runs: 50 }).succeeded).toBeGreaterThan(0);
  },
  120_000,
);

test.each(["truncatesBeforeTransfer", "unfencedRecoveryReads"])(
  "the case of %s shrinks to a few faults",
  async (name) => {
    const bug = BUGS.find(({ mutation }) => mutation === name);
    const target = targetOf(await definitionOf(bug));
    const campaign = { system: target.name, seed: 1, mutation: name, calm: false, given: {} };
    const { found } = withSystem(target, () => hunt({ campaign, runs: 1_000, shrinkAttempts: 4_000 }));
    expect(found.shrunk.faults).toBeLessThanOrEqual(8);
  },
);

test("walks go on after the search has stopped, and find a bug of three leaders", async () => {
  const bug = BUGS.find(({ mutation }) => mutation === "reconfiguresEarly");
  const request = { mutation: bug.mutation, settings: bug.settings, timeouts: 5, mix: ["reconfigure"] };
  const { definition, subject, bounds } = planExploration(targetOf(await definitionOf(bug)), request, String);
  let rounds = 0;
  const { outcome, stoppedBy, counterexample } = search(deployExplored(definition, subject).model, {
    bounds,
    symmetry: false,
    partialOrder: true,
    poll: () => "memory",
    isOutOfTime: () => rounds++ > 5_000,
  });
  expect({ outcome, stoppedBy }).toEqual({ outcome: "violated", stoppedBy: "memory" });
  expect(bug.breaks).toContain(counterexample.violations[0].invariant);
}, 240_000);
