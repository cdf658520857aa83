/** A system that serves nothing is stuck, so its report must not blame the load or a full pool. */

import { expect, test } from "vitest";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { variantResult } from "../../../experiments/run/run.ts";
import { defineDesign, standardDesign } from "../../../models/public/define-design.ts";
import { useDesign } from "../../../models/system/design/designs.ts";
import { summaryOf } from "../../../reports/documents/run/summary.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

useDesign(standardDesign(defineDesign({ name: "orders-nothing", orderedCount: () => 0 })));

test.each([
  ["{ poisson: { rate: 500/s } }", "400ms", [1]],
  ["{ poisson: { rate: 500/s } }", "200ms", [2, 3]],
  ["{ constantRate: { rate: 30/s } }", "1500ms", [1]],
  ["{ paced: { clients: 8, interval: 10ms } }", "400ms", [1]],
  ["{ closedLoop: { clients: 8 } }", "400ms", [1]],
])("a design that orders nothing is no overload under %s for %s", (arrival, duration, seeds) => {
  const text = `name: t
design: orders-nothing
warmup: 50ms
duration: ${duration}
cluster: { engines: 2, workersPerEngine: 4 }
boki: { localCut: 2ms, globalCut: 2ms }
workload: [{ name: w, arrival: ${arrival}, mix: { append: 1 } }]`;
  const scenario = loadAny(text, "t.yaml");
  const runs = seeds.map((seed, replication) =>
    runReplication({ scenario, seed, replication, mode: "fast" }),
  );
  const variant = variantResult({ name: "base", settings: {}, scenario }, runs, undefined);
  const summary = summaryOf({ ...scenario, variants: [variant] }).sentences.join(" ");
  expect(summary).toMatch(/no request (made progress|finished)/i);
  expect(summary).not.toMatch(/overloaded|(is|are) the bottleneck/);
  expect(variant.bottleneck).not.toMatch(/(is|are|were) the bottleneck|saturation/);
});
