/**
 * Queues on a simulated log while engines, storage nodes and function processes crash. Every pushed message
 * must be processed.
 */

import { beforeAll, expect, test } from "vitest";
import { runReplication } from "../../experiments/replication/replication.ts";
import { useFunctions } from "../../models/applications/program-registry.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import auditor, { application } from "./queue-audit.ts";

const SHARDS = 4;

beforeAll(() => {
  useFunctions(auditor.functions);
});

function run(lease: string, faults: string, seed: number) {
  const text = `name: crashing
system: nightcore-boki
application: queues.yaml
warmup: 0s
duration: 4s
cluster: { nodes: 3 }
nightcore: { balancing: roundRobin, callTimeout: 0s }
boki: { engineCache: on }
variables: { producerInterval: 20000000, messages: 40, shards: ${SHARDS}, work: 5000000, lease: ${lease} }
workload:
  - { name: producers, arrival: { closedLoop: { clients: 4 } }, mix: boki-producers, stop: 100ms }
  - { name: consumers, arrival: { closedLoop: { clients: 4 } }, mix: boki-consumers }
  - { name: auditors, arrival: { constantRate: { rate: [{ from: 0s, rate: 0/s }, { from: 3s, rate: 2/s }] } }, mix: auditor }
faults: ${faults}
`;
  const scenario = loadAny(text, "scenarios/apps/crashing.yaml", {
    set: [],
    applications: { "queues.yaml": application },
  });
  const { operations } = runReplication({ scenario, seed, replication: 0, mode: "fast" });
  const countOf = (name: string) => operations.find(({ operation }) => operation === name)?.count ?? 0;
  return {
    pushed: countOf("push"),
    confirmed: countOf("confirmed"),
    left: countOf("left"),
    done: countOf("done"),
  };
}

test("crashes of consumers, engines and storage nodes lose messages only without leases", () => {
  // Not a multiple of the producers' interval, so that crashes occur at different phases of it.
  const consumers = "{ every: 93ms, for: 50ms, until: 1s, crash: any running worker of Consumer }";
  const nodes = "{ at: 300ms, for: 200ms, crash: any engine }, { at: 700ms, for: 200ms, crash: any storage }";
  const leased = run("100000000", `[${consumers}, ${nodes}]`, 1);
  expect(leased.pushed).toBeGreaterThan(100);
  expect(leased.confirmed).toBeGreaterThanOrEqual(leased.pushed);
  expect(leased.left).toBe(0);
  const published = run("0", `[${consumers}]`, 1);
  expect(published.pushed).toBe(160);
  expect(published.done).toBeLessThan(160);
});
