/** Runs the default campaign on one mutant, until its first failure. The mutant exists only in this process. */

import { registerHooks } from "node:module";
import type { Site } from "./sites.ts";

const { system, file, start, end, replacement } = JSON.parse(process.argv[2]!) as Site & {
  readonly system: string;
};

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (!url.endsWith(`/${file}`)) return loaded;
    const source = String(loaded.source);
    return { ...loaded, source: source.slice(0, start) + replacement + source.slice(end) };
  },
});

const { runBatch } = await import("../../experiments/fuzz/batch.ts");
const { failedWritesIn } = await import("../../experiments/fuzz/activity.ts");
const { fuzzTargetOf } = await import("../../models/registry.ts");

function search(): string {
  const campaign = { system, seed: 1, mutation: "none", calm: false, given: {} };
  try {
    const {
      failed: [failure],
      activity,
    } = runBatch(campaign, 0, 1_000, true);
    if (failure !== undefined) return `${failure.first.name} in run ${failure.run}`;
    return failedWritesIn(fuzzTargetOf(campaign), activity).length > 0 ? "no write succeeded" : "survived";
  } catch (error) {
    return `the campaign stopped with ${String(error).slice(0, 80)}`;
  }
}

console.log(search());
