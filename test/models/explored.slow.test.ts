/** Exploration of the runtimes and the libraries. Every counterexample is also replayed on the kernel. */

import { describe, expect, test } from "vitest";
import { ExploreFailure, explore } from "../../api/index.ts";
import { BUILT_IN } from "../../models/built-in.ts";
import { history } from "../../models/system/invariant-forms.ts";

function violatedBy(system, options) {
  try {
    explore(system, { ...options, out: false });
  } catch (error) {
    if (error instanceof ExploreFailure) return error.invariant;
    throw error;
  }
  return undefined;
}

const ONE_REQUEST = { clients: 1, mix: ["outer"] };

describe.each(["nightcore", "rpc", "openfaas", "lambda"])("%s", (name) => {
  test("completes a nested call in every schedule", () => {
    const { outcome, coverage } = explore(name, { clients: 1 });
    expect(outcome).toBe("exhausted");
    expect(coverage.outcomes).toEqual({ outer: ["ok"], inner: ["ok"] });
  });

  test("replays a whole request on the kernel", () => {
    const { explored } = BUILT_IN.find((each) => each.name === name)!;
    const neverSucceeds = history("no request succeeds", (events) =>
      events.every(({ type }) => type !== "ok"),
    );
    const probe = { ...explored, name: "probe", invariants: { ...explored.invariants, neverSucceeds } };
    expect(violatedBy(probe, ONE_REQUEST)).toBe("neverSucceeds");
  });
});

test.each(["nightcore", "lambda"])("a request to %s ends even if a server crashes", (name) => {
  const { outcome, coverage } = explore(name, { ...ONE_REQUEST, crashes: 1 });
  expect(outcome).toBe("exhausted");
  expect(coverage.outcomes.outer).toEqual(["ok", "unknown"]);
});

test.each([
  ["nightcore", "freedIdle", {}, "I5"],
  ["nightcore", "sharedContext", { mix: ["inner"] }, "ownOutput"],
  ["nightcore", "admissionOffByOne", { settings: { maxRunningPerNode: 1 } }, "I9"],
  ["replicated-counter", "skipsTail", {}, "fresh"],
  ["boki-queue", "newestFirst", { clients: 1, script: ["push", "push", "pop"] }, "byLog"],
  ["boki-store", "staleResult", { mix: ["add"] }, "S9"],
])("finds %s's mutation %s", (name, mutation, options, invariant) => {
  expect(violatedBy(name, { ...options, mutation })).toBe(invariant);
});

test.each([
  ["replicated-counter", {}],
  ["boki-queue", { operations: 1 }],
  ["boki-store", { mix: ["push", "look"] }],
  ["boki-flow", {}],
  ["beldi", {}],
])("%s has no violation", (name, options) => {
  expect(explore(name, options).outcome).toBe("exhausted");
});

test("a low bound on choices keeps every operation of the mix", () => {
  const { coverage } = explore("boki-store", { clients: 1, mix: ["push", "add", "look"], choices: 2 });
  expect(coverage.outcomes).toEqual({ push: ["ok"], add: ["ok"], look: ["ok"] });
});
