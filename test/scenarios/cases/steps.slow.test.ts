import { expect, test } from "vitest";
import { BUILT_IN } from "../../../models/built-in.ts";
import { fuzzTargetOf } from "../../../models/registry.ts";
import { drawCase } from "../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";
import { caseSteps } from "../../../scenarios/cases/steps.ts";
import { plainOf } from "../../../scenarios/tracing/plain-state.ts";
import { finalStates } from "../tracing/apply-patches.ts";

// The registry may also hold systems of other test files that ran in this process.
const TARGETS = BUILT_IN.filter(({ fuzz }) => fuzz !== undefined).map(({ name }) => name);

test.each(TARGETS)("logging a case of %s keeps its digest and reconstructs its states", (name) => {
  const system = fuzzTargetOf({ system: name });
  const campaign = { system: name, seed: 1, mutation: "none", calm: false, given: {} };
  const drawn = Array.from({ length: 30 }, (_, run) => drawCase(system, campaign, run)).find(({ faults }) =>
    faults.timed.some(({ fault }) => fault.kind === "crash"),
  );
  // A fault may name any client, so each client keeps a request.
  const isKept = ({ client }, i, all) => i < 5 || all.findIndex((each) => each.client === client) === i;
  const subject = { ...drawn, requests: drawn.requests.filter(isKept) };
  let simulation = null;
  const deploy = (...args) => {
    const deployed = system.fuzz.deploy(...args);
    // The recovery check uses a second deployment.
    simulation ??= deployed.simulation;
    return deployed;
  };
  const log = caseSteps({ ...system, fuzz: { ...system.fuzz, deploy } }, subject, {
    fromNanos: -Infinity,
    limits: { steps: 1_500 },
  });
  expect(simulation.digest.toString()).toBe(runCase(system, subject).digest);
  expect(JSON.parse(JSON.stringify(log))).toEqual(log);

  const sent = new Map(log.steps.flatMap((step) => step.sent.map((each) => [each.id, { ...each, step }])));
  const received = log.steps.filter(({ input }) => input.kind === "message" && input.name !== "closed");
  expect(received.length).toBeGreaterThan(0);
  for (const { input, process } of received) {
    expect(sent.get(input.id)).toMatchObject({
      to: process,
      step: { number: input.cause, process: input.from },
    });
  }
  if (log.truncated === undefined) {
    expect(finalStates(log)).toEqual(simulation.processes.map((_, i) => plainOf(simulation.stateOf(i))));
  }
});

test("the log of a case includes the determinism failure of its verdict", () => {
  const system = fuzzTargetOf({ system: "raft" });
  const drawn = drawCase(system, { system: "raft", seed: 1, mutation: "none", calm: true, given: {} }, 0);
  const verdict = { failures: [{ name: "determinism", atNanos: 5, message: "differs" }] };
  const { violations } = caseSteps(system, { ...drawn, requests: [] }, { verdict });
  expect(violations).toMatchObject([{ invariant: "determinism", message: "differs", step: null }]);
});
