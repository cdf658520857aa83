/** Tests the scenario field `nightcore.launchDelay`. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { runReplication } from "../../../../experiments/replication/replication.ts";
import { NIGHTCORE_DEFAULTS } from "../../../../models/nightcore/protocol/config.ts";
import { loadAny } from "../../../../scenarios/systems/load.ts";
import type { RuntimeScenario } from "../../../../scenarios/systems/runtime/scenario.ts";
import { MILLISECOND } from "../../../../sim/units.ts";

const FILE = "scenarios/functions-on-log.yaml";
const SHORT = ["duration=200ms", "warmup=0ms", "expect=[]", "workload.clients.arrival.poisson.rate=500/s"];
const load = (...set: string[]): RuntimeScenario =>
  loadAny(readFileSync(FILE, "utf8"), FILE, { set: [...SHORT, ...set] }) as RuntimeScenario;

function requestsIn(scenario: RuntimeScenario): number {
  const { operations } = runReplication({ scenario, seed: 1, replication: 0, mode: "fast" });
  return operations.find(({ operation }) => operation === "request")?.count ?? 0;
}

test("a language without a delay keeps its default", () => {
  expect(load().nightcore.launchDelay).toEqual(NIGHTCORE_DEFAULTS.launchDelay);
  expect(load("nightcore.launchDelay.cpp=7ms").nightcore.launchDelay).toEqual({
    ...NIGHTCORE_DEFAULTS.launchDelay,
    cpp: { kind: "constant", value: 7 * MILLISECOND },
  });
});

test("a pool that starts empty serves no call until the delay has passed", () => {
  const withDelay = (delay: string): number =>
    requestsIn(load("workers.min=0", `nightcore.launchDelay.go=${delay}`));
  expect(withDelay("1ms")).toBeGreaterThan(50);
  expect(withDelay("300ms")).toBe(0);
});

test("the start-up waits for initial workers that launch slowly", () => {
  expect(requestsIn(load("nightcore.launchDelay.go=3s"))).toBeGreaterThan(50);
});

test.each(["nightcore.launchDelay.rust=1ms", "nightcore.launchDelay.go=-1ms", "nightcore.launchDelay=1ms"])(
  "%s is an error",
  (set) => {
    expect(() => load(set)).toThrow(/nightcore\.launchDelay/);
  },
);
