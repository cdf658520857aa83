/**
 * A recorded case repeats its trial. The oracle is the list of events that the kernel executes in each of the two
 * runs, without the events that begin and end faults.
 */

import fc from "fast-check";
import { expect, test } from "vitest";
import { targetOf } from "../../../../api/property/target.ts";
import { fuzzTargetOf } from "../../../../models/registry.ts";
import { always } from "../../../../models/system/invariant-forms.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import { CONTROL, typeOf } from "../../../../sim/events/events.ts";
import { gossip } from "./gossip.ts";

/** Generates long cases, and compares each with its last trial. Returns the number of events compared. */
function compareWithTrials(target, seed: number, runs: number): number {
  let latest = [];
  const deploy = (subject, run) => {
    const deployed = target.fuzz.deploy(subject, run);
    const { digest } = deployed.simulation;
    const [events, add] = [[], digest.event.bind(digest)];
    digest.event = (...event) => {
      if (typeOf(event[1]) !== CONTROL) events.push(event.join());
      add(...event);
    };
    latest = events;
    return deployed;
  };
  const longRuns = { ...target.fuzz.longRuns, share: 1 };
  const system = { ...target, fuzz: { ...target.fuzz, longRuns, deploy } };
  let compared = 0;
  for (let run = 0; run < runs; run++) {
    const subject = drawCase(
      system,
      { system: target.name, seed, mutation: "none", calm: false, given: {} },
      run,
    );
    const ofTrial = latest;
    runCase(system, subject);
    const differing = ofTrial.findIndex((event, index) => event !== latest[index]);
    expect(latest[differing], `run ${run}, event ${differing}`).toBe(ofTrial[differing]);
    compared += ofTrial.length;
  }
  return compared;
}

test("a case repeats its trial, for any kind of system", () => {
  const options = fc.record({
    nodes: fc.integer({ min: 2, max: 5 }),
    // Round and short timeouts make many events simultaneous.
    timeoutNanos: fc.constantFrom(3e6, 3e7, 123_456_789, 6e9),
    // With many heartbeats, the trial uses up its events and the case is cut off.
    beatsPerTimeout: fc.constantFrom(1, 3, 60),
    hasDisk: fc.boolean(),
    watches: fc.boolean(),
    deferNanos: fc.constantFrom(undefined, 0, 1, 2, 1_000),
    startUpNanos: fc.constantFrom(undefined, () => 5e7),
    mayCrash: fc.constantFrom(
      undefined,
      () => ({ node: 1 }),
      () => ({ node: 5 }),
    ),
    mayBeDown: fc.constantFrom(undefined, () => ({ node: 1 })),
    faults: fc.constantFrom(
      {},
      { duplicate: true, reorder: true, lateMessage: true },
      { clock: true, disk: true, slowCpu: true },
    ),
  });
  const property = fc.property(options, fc.nat(), (given, seed) => {
    expect(compareWithTrials(targetOf(gossip(given)), seed, 5)).toBeGreaterThan(50);
  });
  fc.assert(property, { numRuns: 80, seed: 1, endOnFailure: true });
});

test.each(["boki", "raft", "corfu", "scalog"])("a case of %s repeats its trial", (system) => {
  expect(compareWithTrials(fuzzTargetOf({ system }), 1, 15)).toBeGreaterThan(10_000);
});

test("a violation that any trial sees also fails the case", () => {
  let seen = 0;
  // Only particular timings give three nodes three different leaders.
  const invariantsOf = (roles) => ({
    leaders: always("at most two leaders are followed", roles, ({ node }) => {
      const followed = new Set(node.filter(({ state }) => state.term > 9).map(({ state }) => state.leader));
      if (followed.size > 2) seen++;
      return followed.size <= 2;
    }),
  });
  const target = targetOf(gossip({ invariantsOf, mayBeDown: () => ({ node: 1 }) }));
  const counts = [];
  for (let run = 0; run < 200; run++) {
    seen = 0;
    const subject = drawCase(
      target,
      { system: target.name, seed: 1, mutation: "none", calm: false, given: {} },
      run,
    );
    if (seen > 0) counts.push(runCase(target, subject).counts.leaders ?? 0);
  }
  expect(counts.length).toBeGreaterThan(15);
  expect(counts).not.toContain(0);
});
