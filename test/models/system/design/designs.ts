import { join } from "node:path";
import { defineDesign } from "../../../../api/system.ts";
import { runReplication } from "../../../../experiments/replication/replication.ts";
import { loadAny } from "../../../../scenarios/systems/load.ts";
import { definitionOf } from "../../../../scenarios/systems/program-definitions.ts";

export const LOG = `
name: log
warmup: 0s
duration: 100ms
check: on
cluster: { engines: 3 }
workload:
  - { name: users, arrival: { poisson: { rate: 2k/s } }, mix: { append: 60%, readPrev: 40% }, logBooks: { count: 5 } }
`;

export const COMBINED = `
name: combined
system: nightcore-boki
application: apps/accounts.yaml
warmup: 0s
duration: 200ms
check: on
cluster: { nodes: 3 }
workload: [{ name: users, arrival: { poisson: { rate: 500/s } } }]
`;

/** Loads a design under the name "mine". */
export const use = (design) =>
  definitionOf(defineDesign({ name: "mine", ...design }), { warns: false }).register();

export const load = (text, set = []) =>
  loadAny(text, join(import.meta.dirname, "../../../../scenarios/designed.yaml"), {
    set: ["design=mine", ...set],
  });

export function run(design, text = LOG, set = [], mode = "fast") {
  use(design);
  return runReplication({ scenario: load(text, set), seed: 1, replication: 0, mode });
}

export const majority = ({ replicaCounts }) => replicaCounts.sort((a, b) => b - a)[replicaCounts.length >> 1];
