/** The situations that long runs reach. The oracle is what happens to each message when the case runs. */

import { expect, test } from "vitest";
import { targetOf } from "../../../../api/property/target.ts";
import { fuzzTargetOf } from "../../../../models/registry.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import { gossip } from "./gossip.ts";

/** Runs long cases. Returns the steps of each, with the delays of their messages and the faults around them. */
function stepsOfLongRuns(target, runs: number) {
  const system = { ...target, fuzz: { ...target.fuzz, longRuns: { ...target.fuzz.longRuns, share: 1 } } };
  const campaign = { system: target.name, seed: 1, mutation: "none", calm: false, given: {} };
  return Array.from({ length: runs }, (_, run) => {
    const steps = [];
    const onBuilt = (simulation) => {
      const { network } = simulation;
      simulation.followAllSteps({
        step({ name }, trigger, out, execute) {
          steps.push({ name, trigger, atNanos: simulation.nowNanos, sent: [] });
          execute(out);
        },
        crash: (_, execute) => execute(),
      });
      const fateOf = network.fateOf.bind(network);
      network.fateOf = (link, from, to, message, nanos) => {
        const fate = fateOf(link, from, to, message, nanos);
        const delayNanos = fate?.lost ? Number.POSITIVE_INFINITY : (fate?.extraNanos ?? 0);
        steps.at(-1)?.sent.push({ to: to.name, kind: message.kind, delayNanos });
        return fate;
      };
    };
    const onFaults = (periods) => {
      for (const step of steps.filter(({ sent }) => sent.length > 1)) {
        const isSoon = (nanos) => nanos > step.atNanos && nanos < step.atNanos + 100;
        const own = periods.filter(({ struck }) => struck.includes(step.name));
        // Without a fault for this step alone, an earlier cut could explain the fates of its messages.
        if (own.some(({ fromNanos, untilNanos }) => fromNanos === step.atNanos - 1 && isSoon(untilNanos)))
          step.followedBy = own.filter(({ fromNanos }) => isSoon(fromNanos));
      }
    };
    expect(runCase(system, drawCase(system, campaign, run), { onBuilt, onFaults }).failures).toEqual([]);
    return steps;
  });
}

const countOf = (runs, isReached) => runs.filter((steps) => steps.some(isReached)).length;
const reachesOnlySome = (messages) =>
  messages.some(({ delayNanos }) => delayNanos === 0) && messages.some(({ delayNanos }) => delayNanos > 0);
const isCutOff = ({ followedBy = [] }) => followedBy.some(({ fault }) => /link|partition/.test(fault.kind));

test("a sender restarts while its broadcast is in flight", () => {
  const runs = stepsOfLongRuns(targetOf(gossip({ mayBeDown: () => ({ node: 1 }) })), 80);
  const outlivesSender = ({ atNanos, sent, followedBy = [] }) => {
    const crash = followedBy.find(({ fault }) => fault.kind === "crash");
    const isLate = ({ delayNanos }) => Number.isFinite(delayNanos) && atNanos + delayNanos > crash.untilNanos;
    return crash !== undefined && sent.some(isLate);
  };
  expect(countOf(runs, outlivesSender)).toBeGreaterThanOrEqual(4);
});

test("a sender is cut off in the middle of a broadcast", () => {
  const runs = stepsOfLongRuns(targetOf(gossip()), 60);
  expect(countOf(runs, (step) => reachesOnlySome(step.sent) && isCutOff(step))).toBeGreaterThanOrEqual(8);
});

test("Boki's metalog entries and freeze notifications reach only some sequencers", () => {
  const runs = stepsOfLongRuns(fuzzTargetOf({ system: "boki" }), 150);
  const isPartial = (step, kind: string) =>
    reachesOnlySome(step.sent.filter((each) => each.kind === kind && each.to.startsWith("sequencer")));
  const isPartialEntry = (step) => isPartial(step, "metalogReplicate");
  const isPartialSeal = (step) =>
    isPartial(step, "zkNotified") && step.trigger.message?.event?.phase === "freeze";
  for (const isReached of [isPartialEntry, isPartialSeal]) {
    expect(countOf(runs, isReached)).toBeGreaterThanOrEqual(25);
    expect(countOf(runs, (step) => isReached(step) && isCutOff(step))).toBeGreaterThanOrEqual(2);
  }
});
