/** Looks for one bug with the generator of all campaigns, until a run shows it, and makes that run small. */

import { fuzzTargetOf } from "../../models/registry.ts";
import type { Campaign } from "../../models/system/fuzz/case.ts";
import { kindOf } from "../../models/system/fuzz/verdict.ts";
import { drawCase } from "../../scenarios/cases/draw-case.ts";
import { shrinkCase } from "../../scenarios/cases/shrink.ts";
import { sizeOf } from "../../scenarios/cases/size.ts";
import { runBatch } from "./batch.ts";

export interface Hunt {
  readonly campaign: Campaign;
  readonly runs: number;
  readonly shrinkAttempts: number;
}

/** What the hunt for one bug brought home: the run that showed it, and how small its case became. */
export interface Quarry {
  /** Runs until it showed, that one included; without a find: all that were made. */
  readonly runs: number;
  readonly found:
    | {
        readonly first: string;
        /** Everything that the run broke. */
        readonly names: readonly string[];
        readonly shrunk: Readonly<Record<string, number>>;
      }
    | undefined;
  readonly millis: number;
}

export function hunt({ campaign, runs, shrinkAttempts }: Hunt): Quarry {
  const system = fuzzTargetOf(campaign);
  const startedMillis = performance.now();
  const { failed, runs: made } = runBatch(campaign, 0, runs, true);
  const [first] = failed;
  const shrunk =
    first &&
    shrinkCase(system, drawCase(system, campaign, first.run), kindOf(first.first), {
      attempts: shrinkAttempts,
    });
  return {
    runs: made,
    found: first && {
      first: first.first.name,
      names: first.names,
      shrunk: sizeOf(system, shrunk!.case),
    },
    millis: performance.now() - startedMillis,
  };
}
