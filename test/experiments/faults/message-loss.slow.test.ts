/** `loss` and `packetLoss` in scenarios: who is left waiting, and whether `run` says so. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { buildReplication } from "../../../experiments/replication/build.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import type { ReplicationSpec } from "../../../experiments/replication/spec.ts";
import { runScenario } from "../../../experiments/run/run.ts";
import type { Workers } from "../../../experiments/runner/workers.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { SECOND } from "../../../sim/units.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-loss-"));
afterAll(() => rmSync(directory, { recursive: true }));
writeFileSync(
  join(directory, "app.yaml"),
  JSON.stringify({
    name: "app",
    functions: {
      front: { language: "go", methods: { Get: { steps: [{ call: "back.Get" }] } } },
      back: { language: "go", methods: { Get: { steps: [{ sleep: "20ms" }] } } },
    },
    requests: { get: { call: "front.Get" } },
  }),
);

const load = (fields: object): AnyScenario =>
  loadAny(
    JSON.stringify({ name: "t", warmup: "20ms", duration: "400ms", ...fields }),
    join(directory, "t.yaml"),
  );

// Starting a thread would take longer than these runs.
const workers = { perform: async (_: unknown, spec: ReplicationSpec) => runReplication(spec) } as Workers;

async function run(scenario: AnyScenario) {
  const [variant] = (await runScenario(scenario, { jobs: 1, checked: false, workers })).variants;
  return { ...variant!, pointers: variant!.warnings.filter((each) => each.includes("packetLoss")) };
}

/** The oracle: stops the load in the scenario itself, and looks for open requests much later. */
function leavesWaiting(fields: object, workload: object): boolean {
  const scenario = load({ ...fields, duration: "70s", workload: [{ ...workload, stop: "420ms" }] });
  const { running } = buildReplication({ scenario, seed: scenario.seed, replication: 0, mode: "fast" });
  running.simulation.start();
  running.simulation.run(70 * SECOND);
  return running.simulation.recorder.pending().length > 0;
}

const TARGETS = { rpc: "service back", openfaas: "gateway", lambda: "service back", nightcore: "gateway" };

test("run points to packetLoss if and only if a fault leaves requests waiting forever", async () => {
  const cases = fc.record({
    system: fc.constantFrom("rpc", "openfaas", "lambda", "nightcore"),
    kind: fc.constantFrom("loss", "loss", "loss", "corrupt", "packetLoss"),
    share: fc.constantFrom("0%", "3%", "30%", "100%"),
    // A late fault leaves requests that are young when the run ends.
    at: fc.constantFrom("50ms", "350ms"),
    timeout: fc.constantFrom(undefined, undefined, "100ms", "20s"),
    arrival: fc.constantFrom({ closedLoop: { clients: 3 } }, { constantRate: { rate: "100/s" } }),
    seed: fc.integer({ min: 1, max: 1_000 }),
  });
  const outcomes = new Set<boolean>();
  await fc.assert(
    fc.asyncProperty(cases, async ({ system, kind, share, at, timeout, arrival, seed }) => {
      const faults = [{ at, for: "60ms", [kind]: { of: TARGETS[system], share, bothWays: "on" } }];
      const fields = { system, application: "app.yaml", seed, faults };
      const workload = { name: "users", arrival, timeout };
      const expected = leavesWaiting(fields, workload);
      outcomes.add(expected);
      expect((await run(load({ ...fields, workload: [workload] }))).pointers).toHaveLength(expected ? 1 : 0);
      if (kind === "packetLoss") expect(expected).toBe(false);
    }),
    { numRuns: Number(process.env.BOKISIM_CASES ?? 24), seed: Number(process.env.BOKISIM_SEED ?? 68) },
  );
  expect(outcomes.size).toBe(2);
});

test.each([
  ["published", 1],
  ["intended", 0],
])("Boki's %s profile gets %i warnings", async (profile, count) => {
  const workload = [{ name: "w", arrival: { poisson: { rate: "200/s" } } }];
  const faults = [{ at: "50ms", for: "100ms", loss: { of: "storages", share: "20%", bothWays: "on" } }];
  expect((await run(load({ profile, workload, faults }))).pointers).toHaveLength(count);
});

test("requests that another fault blocks are not blamed on message loss", async () => {
  const workload = [{ name: "w", arrival: { poisson: { rate: "200/s" } } }];
  const faults = [
    { at: "50ms", for: "50ms", loss: { of: "leader", share: "20%" } },
    { at: "300ms", pause: "clients" },
    { at: "250ms", pause: "nodes" },
  ];
  expect((await run(load({ system: "raft", workload, faults }))).pointers).toEqual([]);
});

test("1% packet loss costs a closed loop 200 ms per lost packet", async () => {
  const { operations, failures = [] } = await run(
    load({
      system: "rpc",
      application: "app.yaml",
      duration: "10s",
      workload: [{ name: "users", arrival: { closedLoop: { clients: 8 } } }],
      faults: [{ at: "0s", packetLoss: { of: "service back", share: "1%", bothWays: "on" } }],
    }),
  );
  // A request takes 20.5 ms, and sends two packets over the faulty link.
  const expected = 8 / (0.0205 + 2 * 0.01 * 0.2);
  expect(operations[0]!.throughputPerSecond.mean / expected).toBeCloseTo(1, 1);
  expect(failures.filter(({ failed, unknown }) => failed + unknown > 0)).toEqual([]);
});
