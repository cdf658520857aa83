/** Shrinking long cases. The oracle is what the processes record while the shrunk case runs. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { targetOf } from "../../../../api/property/target.ts";
import type { Case } from "../../../../models/system/fuzz/case.ts";
import { always } from "../../../../models/system/invariant-forms.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import { shrinkCase } from "../../../../scenarios/cases/shrink.ts";
import { gossip } from "./gossip.ts";

const ATTEMPTS = 500;

test("a shrunk case is small, still fails, and keeps to the crash budget", () => {
  const options = fc.record({
    nodes: fc.integer({ min: 3, max: 5 }),
    timeoutNanos: fc.constantFrom(3e7, 123_456_789, 6e9),
    hasDisk: fc.boolean(),
    watches: fc.boolean(),
    startUpNanos: fc.constantFrom(undefined, () => 5e7),
    faults: fc.constantFrom({}, { duplicate: true, clock: true, disk: true }),
  });
  const property = fc.property(options, fc.boolean(), fc.nat(), (given, isLate, seed) => {
    // A second crashed node would be the easiest way to fail, but the budget does not allow it.
    const isBad = (states) => {
      const restarted = states.filter(({ isRestarted }) => isRestarted);
      return restarted.length > 1 || restarted.some(({ term }) => term > 4 * given.nodes);
    };
    // A trial never sees a failure that shows only after the healing, as a failure of liveness does.
    let isDue = () => true;
    const invariantsOf = (roles) => ({
      early: always("an early term", roles, ({ node }) => !isDue() || !isBad(node.map(({ state }) => state))),
    });
    const plain = targetOf(gossip({ ...given, invariantsOf, mayCrash: () => ({ node: 1 }) }));
    const deploy = (subject, run) => {
      const deployed = plain.fuzz.deploy(subject, run);
      if (isLate) isDue = () => deployed.simulation.nowNanos >= run.quietNanos;
      return { ...deployed, lastNanos: (nanos) => nanos + given.timeoutNanos };
    };
    const target = { ...plain, fuzz: { ...plain.fuzz, deploy } };
    const campaign = { system: target.name, seed, mutation: "none", calm: false, given: {} };
    let failing: Case | undefined;
    for (let run = 0; failing === undefined; run++) {
      const subject = drawCase(target, campaign, run);
      if (subject.faults.timed.length > 20 && runCase(target, subject).counts.early) failing = subject;
    }
    const { case: small, attempts } = shrinkCase(target, failing, "early", { attempts: ATTEMPTS });
    expect(attempts).toBeLessThanOrEqual(ATTEMPTS);
    expect(small.faults.timed.length).toBeLessThanOrEqual(8);
    const crashed = new Set();
    const onBuilt = (simulation) =>
      simulation.followLifecycle((event, addresses) => {
        for (const address of addresses) if (event === "crash" && address < given.nodes) crashed.add(address);
      });
    expect(runCase(target, small, { onBuilt }).counts.early).toBeGreaterThan(0);
    expect(crashed.size).toBe(1);
  });
  fc.assert(property, { numRuns: 8, seed: 1, endOnFailure: true });
});
