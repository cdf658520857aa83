/**
 * Looks for faults under which a scenario does not keep what it expects. Each run draws some, and all variants have the same. Of each kind of failure one
 * run is made small. What is found does not depend on the number of threads, as long as the search is not stopped early.
 */

import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import type { ThreadOptions } from "../../run/replications.ts";
import { settleWarmup } from "../../run/warmup.ts";
import { eachOf } from "../../runner/each-of.ts";
import { threads } from "../../runner/threads.ts";
import type { CampaignOptions, CampaignProgress } from "../campaign.ts";
import { drawTrial } from "./draw-trial.ts";
import { type Broken, kindOf } from "./judge.ts";
import { FAULT_SEARCH, type SearchTask } from "./search-work.ts";
import { type Sought, soughtIn, type Trial } from "./sought.ts";
import type { FailedTrial, SmallTrial, Stretch } from "./stretch.ts";

export interface FaultSearchOptions extends Omit<CampaignOptions, "onFirst"> {
  readonly seed: number;
  /** Takes the first run of each kind of failure as soon as it is found, as it was drawn. */
  readonly onFirst?: (finding: FoundTrial) => void;
}

/** A run that does not keep what is expected. */
export interface FoundTrial extends SmallTrial {
  readonly sought: Sought;
  /** The run that showed it first; run 0 has no faults. */
  readonly run: number;
  /** How many runs of the variant fail in this way. */
  readonly runs: number;
  readonly kind: string;
  /** As it was drawn. */
  readonly original: Trial;
}

export interface FaultSearchResult {
  readonly scenario: string;
  readonly seed: number;
  readonly variants: readonly {
    readonly variant: string;
    readonly runs: number;
    readonly failedRuns: number;
    /** How many runs failed in each way. */
    readonly failures: Readonly<Record<string, number>>;
    readonly faults: Stretch["faults"];
  }[];
  readonly fromNanos: number;
  readonly healNanos: number;
  readonly events: number;
  readonly wallMillis: number;
  readonly findings: readonly FoundTrial[];
  /** Stopped by the signal or the time limit before all runs were done. */
  readonly stopped: boolean;
}

/** So few that the progress moves: runs take tenths of a second. */
const STRETCH = 4;
/** More kinds of failures than this are counted but not made small. */
const FINDINGS_MAX = 8;

interface Tally {
  runs: number;
  events: number;
  readonly failed: FailedTrial[];
  readonly faults: Record<string, { drawn: number; struck: number }>;
}

export async function searchFaults(
  given: AnyScenario,
  options: FaultSearchOptions,
): Promise<FaultSearchResult> {
  const { runs, jobs, workers = threads, seed, signal, timeMillis = Number.POSITIVE_INFINITY } = options;
  // The clock of the wall decides when a search ends, never what a run does.
  const startedMillis = performance.now();
  const pilots: ThreadOptions = { jobs, workers, ...(signal && { signal }) };
  const { scenario } = await settleWarmup(given, pilots);
  const sought = soughtIn(scenario);
  const lengthNanos = scenario.warmupNanos + scenario.durationNanos;
  const tallies = sought.map((): Tally => ({ runs: 0, events: 0, failed: [], faults: {} }));
  const sumOf = (what: (tally: Tally) => number) => tallies.reduce((sum, each) => sum + what(each), 0);
  const report = (phase: CampaignProgress["phase"]): void => {
    const runsDone = sumOf((each) => each.runs);
    const failedRuns = sumOf(({ failed }) => failed.length);
    const simulatedNanos = runsDone * lengthNanos;
    options.onProgress?.({ runsDone, runs: runs * sought.length, failedRuns, simulatedNanos, phase });
  };
  function* stretches() {
    for (let from = 0; from < runs; from += STRETCH)
      for (const of of sought.keys())
        if (performance.now() - startedMillis < timeMillis)
          yield { of, from, count: Math.min(STRETCH, runs - from) };
  }
  const told = new Set<string>();
  const tell = (of: number, { run, broken }: FailedTrial): void => {
    for (const each of broken) {
      const kind = kindOf(each);
      if (told.has(`${of} ${kind}`)) continue;
      told.add(`${of} ${kind}`);
      const trial = drawTrial(sought[of]!, seed, run);
      const found = { sought: sought[of]!, run, runs: 1, kind, original: trial, trial };
      options.onFirst?.({ ...found, broken: each, attempts: 0 });
    }
  };
  await eachOf(
    stretches(),
    jobs,
    async ({ of, from, count }, end) => {
      const task: SearchTask = { kind: "stretch", sought: sought[of]!, seed, from, count };
      const stretch = (await workers.perform(FAULT_SEARCH, task, { signal: end })) as Stretch;
      add(tallies[of]!, stretch);
      report("running");
      for (const each of stretch.failed) tell(of, each);
    },
    signal,
  );
  const wallMillis = performance.now() - startedMillis;
  for (const { failed } of tallies) failed.sort((a, b) => a.run - b.run);
  report("shrinking");
  const findings: FoundTrial[] = [];
  const firsts = sought.flatMap((each, of) => firstOfEach(each, tallies[of]!.failed, seed));
  await eachOf(firsts.slice(0, FINDINGS_MAX), jobs, async (found, _, index) => {
    const { kind: failure, original: trial } = found;
    // Whoever has stopped it waits for nothing more.
    if (signal?.aborted || failure === "unsteady") {
      findings[index] = found;
      return;
    }
    const { shrinkAttempts: attempts } = options;
    const task: SearchTask = { kind: "shrink", sought: found.sought, trial, failure, attempts };
    findings[index] = { ...found, ...((await workers.perform(FAULT_SEARCH, task)) as SmallTrial) };
  });
  return {
    scenario: scenario.name,
    seed,
    variants: sought.map(({ variant }, of) => {
      const { runs: done, failed, faults } = tallies[of]!;
      return { variant, runs: done, failedRuns: failed.length, failures: countOf(failed), faults };
    }),
    fromNanos: sought[0]!.fromNanos,
    healNanos: sought[0]!.healNanos,
    events: sumOf((each) => each.events),
    wallMillis,
    findings,
    stopped: sumOf((each) => each.runs) < runs * sought.length,
  };
}

function add(tally: Tally, { runs, events, failed, faults }: Stretch): void {
  tally.runs += runs;
  tally.events += events;
  tally.failed.push(...failed);
  for (const [label, { drawn, struck }] of Object.entries(faults)) {
    const all = (tally.faults[label] ??= { drawn: 0, struck: 0 });
    all.drawn += drawn;
    all.struck += struck;
  }
}

function countOf(failed: readonly FailedTrial[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const kind of failed.flatMap(({ broken }) => broken.map(kindOf)))
    counts[kind] = (counts[kind] ?? 0) + 1;
  return counts;
}

function firstOfEach(sought: Sought, failed: readonly FailedTrial[], seed: number): FoundTrial[] {
  const counts = countOf(failed);
  return Object.keys(counts).map((kind) => {
    const isIt = (each: Broken): boolean => kindOf(each) === kind;
    const { run, broken } = failed.find((each) => each.broken.some(isIt))!;
    const trial = drawTrial(sought, seed, run);
    const runs = counts[kind]!;
    return { sought, run, runs, kind, original: trial, trial, broken: broken.find(isIt)!, attempts: 0 };
  });
}
