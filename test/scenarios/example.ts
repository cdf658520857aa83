/** A small valid scenario that tests modify to provoke errors. */

import { ScenarioError } from "../../scenarios/format/problems.ts";
import type { Overrides } from "../../scenarios/systems/load.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

export const EXAMPLE = `name: example
summary: Appends and reads
duration: 2s
cluster:
  engines: 4
  storages: 3
  sequencers: 3
  workersPerEngine: 16
boki:
  localCut: 300us
  indexReplicas: 4
network:
  latency: 50us
costs:
  append: 1.5us
workload:
  - name: writers
    arrival: { closedLoop: { clients: 32, think: 1ms } }
    mix: { append: 90%, readPrev: 10% }
    tags: { count: 10, zipf: 0.9 }
    tagsPerRecord: 2
    recordSize: 1KiB
  - name: calls
    arrival: { poisson: { rate: 2k/s } }
    mix: { readNext: 1 }
    read: next
expect:
  - append.p50 < 2ms
  - call calls.count > 0
`;

/** Returns the example with one piece of text replaced. The text must be present. */
export function edited(from: string, to: string): string {
  if (!EXAMPLE.includes(from)) throw new Error(`the example has no ${from}`);
  return EXAMPLE.replace(from, () => to);
}

/** Returns a scenario's errors as printed, without the source excerpts. Empty if it is valid. */
export function mistakes(text: string, overrides?: Overrides): string[] {
  try {
    loadAny(text, "x.yaml", overrides);
    return [];
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    return error.message.split("\n").filter((line) => !line.startsWith("  "));
  }
}
