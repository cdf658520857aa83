/**
 * Queues on a simulated log while engines, storage nodes and function processes crash. Every pushed message
 * must be processed.
 */

import { readFileSync } from "node:fs";
import { beforeAll, expect, test } from "vitest";
import { type FunctionSteps, measured, now, readNext } from "../../api/functions.ts";
import { runReplication } from "../../experiments/replication/replication.ts";
import { useFunctions } from "../../models/applications/program-registry.ts";
import { vacuumedTags } from "../../models/libraries/queue/measured.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const SHARDS = 4;

/** Reads a whole shard and records each message as `confirmed` or `left`. */
function* audit(shard: number): FunctionSteps<void> {
  const { queue, pushes } = vacuumedTags(shard);
  const waiting: number[] = [];
  const taken = new Map<number, number>();
  let confirmed = 0;
  for (let at = 0; ; ) {
    const entry = yield* readNext(queue, at);
    if (entry === undefined) break;
    const { seqnum, record } = entry;
    at = seqnum + 1;
    const { queue: what, take = 0 } = (record.value ?? {}) as { queue?: string; take?: number };
    if (record.tags.includes(pushes)) waiting.push(seqnum);
    else if (what === "take" && waiting.length > 0) taken.set(seqnum, waiting.sort((a, b) => a - b).shift()!);
    else if (what !== "take" && taken.has(take)) {
      if (what === "confirm") confirmed++;
      else waiting.push(taken.get(take)!);
      taken.delete(take);
    }
  }
  const since = yield* now();
  for (let i = 0; i < confirmed; i++) yield* measured("confirmed", since);
  for (let i = 0; i < waiting.length + taken.size; i++) yield* measured("left", since);
}

beforeAll(() => {
  useFunctions({
    audit: {
      description: "Says what has become of all messages.",
      *run() {
        for (let shard = 0; shard < SHARDS; shard++) yield* audit(shard);
      },
    },
  });
});

const application = readFileSync("scenarios/apps/queues.yaml", "utf8")
  .replace("requests:\n", "requests:\n  audit: { call: Auditor.Audit }\n")
  .replace(
    "functions:\n",
    "functions:\n  Auditor: { language: go, methods: { Audit: { steps: [{ run: audit }] } } }\n",
  )
  .replace("mixes:\n", "mixes:\n  auditor: { audit: 100% }\n");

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
