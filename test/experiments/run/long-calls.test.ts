/** Runs of many functions whose calls take minutes. */

import { expect, test } from "vitest";
import { runScenario } from "../../../experiments/run/run.ts";
import { briefOperationsTable } from "../../../reports/documents/run/operation-tables.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { SECOND } from "../../../sim/units.ts";

test("calls of five minutes are measured in full, and those in progress at the end are not failures", async () => {
  const names = Array.from({ length: 40 }, (_, i) => `F${i}`);
  const each = (value) => Object.fromEntries(names.map((name) => [name, value(name)]));
  const application = JSON.stringify({
    name: "slow",
    functions: each(() => ({ language: "node", methods: { Do: { steps: [{ sleep: "5min" }] } } })),
    requests: each((name) => ({ call: `${name}.Do` })),
    mixes: { all: each((name) => (name === "F39" ? 20 : 1)) },
  });
  const text = JSON.stringify({
    name: "slow",
    system: "lambda",
    application: "app.yaml",
    warmup: "10min",
    duration: "2h",
    workload: [{ name: "clients", arrival: { poisson: { rate: "0.2/s", connections: 500 } } }],
  });
  const scenario = loadAny(text, "slow.yaml", { set: [], applications: { "app.yaml": application } });
  const [variant] = (await runScenario(scenario, { jobs: 1 })).variants;

  expect(variant.operations).toHaveLength(41);
  for (const { p50Nanos } of variant.operations) expect(p50Nanos.mean / (300 * SECOND)).toBeCloseTo(1, 2);
  expect(variant.failures ?? []).toEqual([]);
  const { rows } = briefOperationsTable(variant);
  expect(rows).toHaveLength(10);
  expect(rows.slice(0, 2).map(([name]) => name)).toEqual(["request", "request F39"]);
});
