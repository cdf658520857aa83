/** Searching for faults under which a scenario misses its expectations. */

import { expect, test } from "vitest";
import { evaluateTrial, kindOf } from "../../../experiments/fuzz/scenario-faults/evaluate-trial.ts";
import {
  type FaultSpace,
  faultSpacesOf,
  scenarioWith,
} from "../../../experiments/fuzz/scenario-faults/fault-space.ts";
import { scenarioText } from "../../../experiments/fuzz/scenario-faults/found-scenario.ts";
import { generateTrial } from "../../../experiments/fuzz/scenario-faults/generate-trial.ts";
import { runTrials, shrinkTrial } from "../../../experiments/fuzz/scenario-faults/trials.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import type { RuntimeScenario } from "../../../scenarios/systems/runtime/scenario.ts";
import { RUNTIMES } from "../../../scenarios/systems/runtime/scenario.ts";

const APPLICATION = `name: shop
stores: { cache: { kind: redis } }
functions:
  Front: { language: go, methods: { Get: { steps: [{ call: Back.Look }] } } }
  Back: { language: go, methods: { Look: { steps: [{ store: { to: cache, command: get } }] } } }
requests: { get: { call: Front.Get } }
`;
const FRONT = "faults: [{ at: 150ms, for: 1ms, crash: any running worker of Front }]";

function scenarioOf(more: string, rate = "2k/s"): RuntimeScenario {
  const text = `name: shop
system: nightcore
application: apps/shop.yaml
warmup: 100ms
duration: 200ms
workload: [{ name: users, arrival: { poisson: { rate: ${rate} } } }]
${more}
`;
  const applications = { "apps/shop.yaml": APPLICATION };
  return loadAny(text, "files/shop.yaml", { set: [], applications }) as RuntimeScenario;
}
const spaceOf = (more: string, rate?: string): FaultSpace => faultSpacesOf(scenarioOf(more, rate))[0]!;

test("finds faults that violate an expectation, and shrinks away the others", () => {
  const space = spaceOf(`${FRONT}\nexpect: [request.failed = 0, request.count > 10]`);
  const { failed, faults } = runTrials(space, 1, 0, 5);
  const { drawn, struck } = faults["crash any running worker of Front"]!;
  expect([drawn > 10, struck > 0, struck < drawn]).toEqual([true, true, true]);
  expect(failed.length).toBeGreaterThan(0);
  // The first run has no faults.
  expect(failed.every(({ run, broken }) => run > 0 && kindOf(broken[0]!) === "expect1")).toBe(true);

  // A lower load changes the timing, so only some trials still fail at one. The last is such a trial.
  const { trial } = shrinkTrial(space, generateTrial(space, 1, failed.at(-1)!.run), "expect1", 40);
  expect(trial.faults).toHaveLength(1);
  expect(trial.load).toBeLessThan(1);

  const text = scenarioText({ space, trial }, "shop-found", "out/fuzz", ["Found."]);
  const again = loadAny(text, "out/fuzz/shop-found.yaml", {
    set: [],
    applications: { "../../files/apps/shop.yaml": APPLICATION },
  });
  const original = evaluateTrial(scenarioWith(space, scenarioOf(FRONT), trial));
  expect(evaluateTrial(again)).toEqual(original);
  expect(original.broken.map(kindOf)).toContain("expect1");
});

test("variants get the same faults, and run 0 exposes a failure that needs no fault", () => {
  const variants =
    "variants: [{ name: few }, { name: many, set: { workload.users.arrival.poisson.rate: 3k/s } }]";
  const space = faultSpacesOf(scenarioOf(`expect: [request.count > 500]\n${variants}`, "1k/s"));
  expect(space.map(({ variant }) => variant)).toEqual(["few", "many"]);
  const [few, many] = space.map((each) => [0, 1, 2].map((run) => generateTrial(each, 7, run)));
  expect(many).toEqual(few);
  expect(few!.map(({ faults }) => faults.length > 0)).toEqual([false, true, true]);
  expect(runTrials(space[0]!, 7, 0, 1).failed).toMatchObject([{ run: 0 }]);
  expect(runTrials(space[1]!, 7, 0, 1).failed).toEqual([]);
});

test("outage expectations apply only to runs with faults, and all faults may lie in the warm-up", () => {
  const space = spaceOf(`${FRONT.replace("150ms", "50ms")}\nheal: 80ms\nexpect: [outage < 1us]`);
  expect([space.fromNanos, space.healNanos]).toEqual([0, 80_000_000]);
  expect(runTrials(space, 1, 0, 1).failed).toEqual([]);
  expect(runTrials(spaceOf(`${FRONT}\nexpect: [outage < 1us]`), 1, 1, 1).failed).toMatchObject([{ run: 1 }]);
});

test.each(RUNTIMES)("all default faults of %s are valid in a scenario", (system) => {
  const space = faultSpacesOf({ ...scenarioOf(""), system })[0]!;
  const faults = space.mayFail.map((each) => ({
    at: "110ms",
    ...("reset" in each ? {} : { for: "1ms" }),
    ...each,
  }));
  const trial = { seed: 1, faults, load: 1 };
  const on = { ...space, overrides: { ...space.overrides, set: [`system=${system}`] } };
  expect(scenarioWith(on, scenarioOf(""), trial).faults.plan.timed).toHaveLength(faults.length);
});
