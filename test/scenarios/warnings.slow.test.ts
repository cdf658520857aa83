/** Warnings in results: no steady state, requests without a response, and engines that aborted. */

import { join } from "node:path";
import { expect, test } from "vitest";
import { runScenario } from "../../experiments/run/run.ts";
import { faultSentences } from "../../reports/documents/faults/fault-summary.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const FILE = join(import.meta.dirname, "../../scenarios/warned.yaml");

const warningsWith = (...lines: readonly string[]) => warningsOf(["system: nightcore", ...lines]);

async function resultOf(lines: readonly string[]) {
  const text = ["name: warned", ...lines].join("\n");
  const { variants } = await runScenario(loadAny(text, FILE), { jobs: 1, checked: false });
  return variants[0]!;
}

const warningsOf = async (lines: readonly string[]) => (await resultOf(lines)).warnings;

test("an engine that aborts is reported with the reason and the outcome of its requests", async () => {
  const warnings = await warningsWith(
    "application: apps/guestbook.yaml",
    "duration: 1500ms",
    "warmup: 100ms",
    "nightcore: { workerLost: stop }",
    "workload: [{ name: clients, arrival: { poisson: { rate: 10k/s } } }]",
    // The call is waiting for the store, so it is still running when the engine loses the worker.
    "faults: [{ at: 190ms, pause: store-notes }, { at: 200ms, crash: any running worker of Notes }]",
  );
  expect(warnings[0]).toMatch(/engine aborted once .*worker died/);
  expect(warnings).toContainEqual(expect.stringMatching(/^\d+ requests failed\.$/));
});

test("a load step causes one warning for all requests, not one per kind", async () => {
  const warnings = await warningsWith(
    "application: apps/guestbook.yaml",
    "duration: 2s",
    "warmup: 100ms",
    "workload:",
    "  - name: clients",
    "    arrival: { poisson: { rate: [{ from: 0s, rate: 500/s }, { from: 1s, rate: 100k/s }] } }",
  );
  const drifts = warnings.filter((each) => each.includes("steady state"));
  expect(drifts).toEqual([
    expect.stringMatching(/^request did not .* rose from [\d.]+ ms .* to [\d.]+ m?s /),
  ]);
});

test("a handful of requests causes no steady-state warning", async () => {
  const slow = [
    "application: apps/guestbook.yaml",
    "duration: 10s",
    "warmup: 100ms",
    "workload: [{ name: clients, arrival: { poisson: { rate: 1/s } } }]",
  ];
  expect(await warningsWith(...slow)).toEqual([]);
});

test("operations pending at the end of the run are reported with their count", async () => {
  const text = `
name: dead
warmup: 50ms
duration: 1500ms
cluster: { engines: 3, workersPerEngine: 4 }
workload: [{ name: writers, arrival: { closedLoop: { clients: 6 } } }]
faults: [{ at: 100ms, crash: storage-1 }, { at: 200ms, crash: worker-1.4 }]
`;
  const { variants } = await runScenario(loadAny(text, "dead.yaml"), { jobs: 1, checked: false });
  expect(variants[0]!.warnings).toEqual([
    "5 appends had been waiting for a response for more than 1 s when the run ended.",
    "1 append was in flight when a fault killed its caller.",
  ]);
});

const QUEUES = [
  "system: nightcore-boki",
  "application: apps/queues.yaml",
  "warmup: 50ms",
  "cluster: { nodes: 8 }",
];

test("long-running calls count as unanswered only if they stop making progress", async () => {
  const producing = [
    ...QUEUES,
    "duration: 1300ms",
    "workload: [{ name: producers, arrival: { closedLoop: { clients: 2 } }, mix: boki-producers }]",
  ];
  expect(await warningsOf(producing)).toEqual([]);
  expect(await warningsOf([...producing, "faults: [{ at: 100ms, pause: storage-1 }]"])).toContain(
    "2 requests had been waiting for a response for more than 1 s when the run ended.",
  );
});

test("lagging consumers are reported even with faults and no saturated station", async () => {
  const working = (workNanos: number) => [
    ...QUEUES,
    "duration: 500ms",
    "boki: { engineCache: on, localCut: 300us, globalCut: 300us }",
    `variables: { shards: 2, producerInterval: 10000000, work: ${workNanos} }`,
    "workload:",
    "  - { name: producers, arrival: { closedLoop: { clients: 4 } }, mix: boki-producers }",
    "  - { name: consumers, arrival: { closedLoop: { clients: 2 } }, mix: boki-consumers }",
    "faults: [{ at: 100ms, pause: controller, for: 1ms }]",
  ];
  expect(await warningsOf(working(0))).toEqual([]);
  expect(await warningsOf(working(20e6))).toEqual([
    expect.stringMatching(/^Consumers fell behind: \d{3} messages were pushed and \d\d delivered/),
  ]);
});

test("an operation whose step was running at a crash counts as lost, not as unanswered", async () => {
  // The CPU is so slow that a client spends most of its time between its step and the start of its append.
  const { warnings, faults } = await resultOf([
    "warmup: 50ms",
    "duration: 1500ms",
    "cluster: { engines: 3, workersPerEngine: 4 }",
    "costs: { workerResult: 20ms }",
    "workload: [{ name: writers, arrival: { closedLoop: { clients: 6 } } }]",
    "faults: [{ at: 200ms, crash: engine-1 }]",
  ]);
  expect(warnings.filter((each) => /append.* (unanswered|killed)/.test(each))).toEqual([
    "2 appends were in flight when a fault killed their callers.",
  ]);
  expect(faultSentences(faults, 50e6).join()).toContain("did not succeed 2 times");
});
