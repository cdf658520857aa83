/**
 * Measures how long the fuzzer takes to find published protocol bugs (bugs.ts), and prints a Markdown table.
 *
 *     npm run bugs                          5 seeds per bug, with at most 3,000 runs each
 *     npm run bugs -- --seeds 10 --runs 1000
 *     npm run bugs -- --only raft           one model, or one mutation
 *     npm run bugs -- --corrected 10000     fuzz the corrected versions instead; exit status 1 if a run fails
 *     npm run bugs -- --shrink              also shrink each failure, and report the faults that remain
 *     npm run bugs -- --root ../older       use the fuzzer of another checkout on these models
 *
 * Everything runs on one thread.
 */

import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import type { Campaign } from "../../models/system/fuzz/case.ts";
import { BUGS, modelOf, type PublishedBug, urlOf } from "./bugs.ts";

const FAILURES_SHOWN_MAX = 10;
/** The default of `bokisim fuzz --shrink`. */
const SHRINK_ATTEMPTS = 4_000;

const { values: options } = parseArgs({
  options: {
    seeds: { type: "string", default: "5" },
    runs: { type: "string", default: "3000" },
    only: { type: "string" },
    corrected: { type: "string" },
    shrink: { type: "boolean", default: false },
    root: { type: "string", default: join(import.meta.dirname, "../..") },
  },
});

function reject(message: string): never {
  console.error(message);
  process.exit(2);
}

function positiveInteger(name: "seeds" | "runs" | "corrected"): number {
  const value = Number(options[name]);
  if (!Number.isInteger(value) || value < 1)
    reject(`--${name} must be a positive integer, not "${options[name]}".`);
  return value;
}

const namesOf = (bug: PublishedBug): string[] => [modelOf(bug), bug.mutation];
const bugs = BUGS.filter((bug) => options.only === undefined || namesOf(bug).includes(options.only));
if (bugs.length === 0) {
  reject(
    `No model or mutation is named "${options.only}". Use one of: ${[...new Set(BUGS.flatMap(namesOf))].join(", ")}.`,
  );
}

// The loader resolves the models' imports of "bokisim" to its own checkout, so versions are never mixed.
const inRoot = (path: string): string => pathToFileURL(resolve(options.root, path)).href;
const { runBatch }: typeof import("../../experiments/fuzz/batch.ts") = await import(
  inRoot("experiments/fuzz/batch.ts")
);
const { loadSystems }: typeof import("../../scenarios/systems/load-systems.ts") = await import(
  inRoot("scenarios/systems/load-systems.ts")
);
const { hunt }: typeof import("../../experiments/fuzz/hunt.ts") = await import(
  inRoot("experiments/fuzz/hunt.ts")
);
await loadSystems(bugs.map(urlOf));

function campaignOf(bug: PublishedBug, mutation: string, seed: number): Campaign {
  return { system: `bugs-${modelOf(bug)}`, seed, mutation, calm: false, given: { settings: bug.settings } };
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

function printRow(...cells: readonly (string | number)[]): void {
  console.log(`| ${cells.join(" | ")} |`);
}

/** The cost of one campaign. If it missed the bug, the cost of finding the bug is higher than `value`. */
interface Cost {
  readonly isFound: boolean;
  readonly value: number;
}

/** Formats the median, with misses ranked last. Of two middle costs it takes the higher one. */
function median(costs: readonly Cost[], digits: number): string {
  const ranked = costs.toSorted((a, b) => Number(b.isFound) - Number(a.isFound) || a.value - b.value);
  const { isFound, value } = ranked[Math.floor(ranked.length / 2)]!;
  return `${isFound ? "" : ">"}${value.toFixed(digits)}`;
}

function searchForBugs(seeds: number, runsMax: number): void {
  const shrinking = options.shrink ? ["median faults after shrinking", "most faults"] : [];
  printRow(
    "model",
    "bug",
    "held out",
    "seeds that found it",
    "median runs",
    "median CPU seconds",
    ...shrinking,
  );
  console.log(`|---|---|---|--:|--:|--:|${"--:|".repeat(shrinking.length)}`);
  for (const bug of bugs) {
    const runs: Cost[] = [];
    const seconds: Cost[] = [];
    const faults: number[] = [];
    for (let seed = 1; seed <= seeds; seed++) {
      const before = cpuSeconds();
      const campaign = campaignOf(bug, bug.mutation, seed);
      const batch = runBatch(campaign, 0, runsMax, true);
      const isFound = batch.failed.length > 0;
      seconds.push({ isFound, value: cpuSeconds() - before });
      runs.push({ isFound, value: batch.runs });
      // An exception or a run that does not settle also ends the search, but may not be the published bug.
      const [failure] = batch.failed;
      if (failure !== undefined && !failure.names.some((name) => bug.breaks.includes(name))) {
        console.error(
          `${bug.mutation}, seed ${seed}, run ${failure.run}: unexpected ${failure.first.name}: ${failure.first.message}`,
        );
        process.exitCode = 1;
      }
      if (failure !== undefined && options.shrink)
        faults.push(
          hunt({ campaign, from: failure.run, runs: 1, shrinkAttempts: SHRINK_ATTEMPTS }).found!.shrunk
            .faults!,
        );
    }
    faults.sort((a, b) => a - b);
    const sizes = [faults[Math.floor(faults.length / 2)] ?? "", faults.at(-1) ?? ""];
    const found = `${runs.filter(({ isFound }) => isFound).length}/${seeds}`;
    printRow(
      modelOf(bug),
      bug.mutation,
      bug.isHeldOut ? "yes" : "no",
      found,
      median(runs, 0),
      median(seconds, 2),
      ...(options.shrink ? sizes : []),
    );
  }
}

function checkCorrected(runs: number): void {
  printRow("model", "corrected bug", "runs", "successful operations", "failed runs", "CPU seconds");
  console.log("|---|---|--:|--:|--:|--:|");
  const failures: string[] = [];
  for (const bug of bugs) {
    const before = cpuSeconds();
    const { failed, succeeded } = runBatch(campaignOf(bug, "none", 1), 0, runs);
    printRow(modelOf(bug), bug.mutation, runs, succeeded, failed.length, (cpuSeconds() - before).toFixed(2));
    for (const { run, first } of failed.slice(0, FAILURES_SHOWN_MAX)) {
      failures.push(
        `- ${modelOf(bug)} without ${bug.mutation}, seed 1, run ${run}: ${first.name}: ${first.message}`,
      );
    }
  }
  if (failures.length === 0) return;
  console.log(`\n${failures.join("\n")}`);
  process.exitCode = 1;
}

if (options.corrected === undefined) searchForBugs(positiveInteger("seeds"), positiveInteger("runs"));
else checkCorrected(positiveInteger("corrected"));
