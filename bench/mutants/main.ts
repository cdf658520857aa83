/**
 * Samples mechanical mutants of the protocols, and runs the default campaign on each (docs/results/mutants.md).
 * Prints one line of JSON per mutant. With numbers, it runs only those mutants of the sample.
 *
 *     npm run mutants -- SEED [NUMBER]...
 */

import { execFile } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import pMap from "p-map";
import { drawFrom } from "../../models/system/fuzz/draw.ts";
import { streamFor } from "../../sim/random/streams.ts";
import { OPERATORS, type Site, sitesIn } from "./sites.ts";

const ROOT = join(import.meta.dirname, "../..");
const TIMEOUT_MILLIS = 400_000;

/** The size of each stratum of the sample, the system that tests it, and its files in models/. */
const STRATA = [
  [17, "boki", "boki/{sequencer/*,metalog/applier,metalog/window}.ts"],
  [18, "boki", "boki/storage/*.ts"],
  [18, "boki", "boki/{engine,index}/*.ts"],
  [8, "boki", "boki/control/{controller,membership}.ts"],
  [12, "nightcore", "nightcore/{engine/dispatcher,gateway/gateway,gateway/nodes,gateway/pending-calls}.ts"],
  [5, "boki-flow", "libraries/workflows/{bokiflow,locks,steps,transactions,write-once}.ts"],
  [
    12,
    "boki-store",
    "libraries/{objects/objects,objects/replay,collection/collector,collection/controller,collected-log}.ts",
  ],
  [6, "boki-queue", "libraries/queue/{queue,replay,leases,vacuum}.ts"],
  [4, "nightcore-boki", "{nightcore-boki/engine,nightcore-boki/gateway,nightcore/worker/log}.ts"],
] as const;

type Mutant = Site & { readonly system: string };

function sample(seed: string): Mutant[] {
  const draw = drawFrom(streamFor(seed, "mutants"));
  return STRATA.flatMap(([size, system, pattern]) => {
    const files = globSync(`models/${pattern}`, { cwd: ROOT }).sort();
    const left = files.flatMap((file) => sitesIn(file, readFileSync(join(ROOT, file), "utf8")));
    return Array.from({ length: size }, () => {
      const operator = draw.pick(OPERATORS.filter((each) => left.some((site) => site.operator === each)));
      const site = draw.pick(left.filter((each) => each.operator === operator));
      left.splice(left.indexOf(site), 1);
      return { ...site, system };
    });
  });
}

async function resultOf(mutant: Mutant): Promise<string> {
  const script = join(import.meta.dirname, "campaign.ts");
  const words = ["--min-semi-space-size=32", "--single-threaded-gc", script, JSON.stringify(mutant)];
  try {
    return (await promisify(execFile)(process.execPath, words, { timeout: TIMEOUT_MILLIS })).stdout.trim();
  } catch (error) {
    const { killed, signal } = error as { readonly killed: boolean; readonly signal: string | null };
    return killed ? "the campaign hung" : `the process ended with ${signal ?? "an error"}`;
  }
}

const [seed, ...only] = process.argv.slice(2);
if (seed === undefined) {
  console.error("Usage: npm run mutants -- SEED [NUMBER]...");
  process.exit(2);
}
await pMap(
  sample(seed),
  async (mutant, i) => {
    if (only.length > 0 && !only.includes(String(i + 1))) return;
    const { start: _start, end: _end, ...shown } = mutant;
    console.log(JSON.stringify({ number: i + 1, ...shown, result: await resultOf(mutant) }));
  },
  { concurrency: availableParallelism() },
);
