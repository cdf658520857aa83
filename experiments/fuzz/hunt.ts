/**
 * Searches for one injected bug with the ordinary case generator, and shrinks the first case that exposes it.
 */

import { fuzzTargetOf } from "../../models/registry.ts";
import type { Campaign } from "../../models/system/fuzz/case.ts";
import { kindOf } from "../../models/system/fuzz/verdict.ts";
import { drawCase } from "../../scenarios/cases/generate-case.ts";
import { shrinkCase } from "../../scenarios/cases/shrink.ts";
import { sizeOf } from "../../scenarios/cases/size.ts";
import { runBatch } from "./batch.ts";

export interface Hunt {
  readonly campaign: Campaign;
  /** The first run. Default: 0. */
  readonly from?: number;
  readonly runs: number;
  readonly shrinkAttempts: number;
}

/** The outcome of a search for one bug: the run that exposed it and the size of the shrunk case. */
export interface HuntResult {
  /** The number of runs up to and including the failing one, or all runs if none failed. */
  readonly runs: number;
  readonly found:
    | {
        readonly first: string;
        /** The names of all failures of that run. */
        readonly names: readonly string[];
        readonly shrunk: Readonly<Record<string, number>>;
      }
    | undefined;
  readonly millis: number;
}

export function hunt({ campaign, from = 0, runs, shrinkAttempts }: Hunt): HuntResult {
  const system = fuzzTargetOf(campaign);
  const startedMillis = performance.now();
  const { failed, runs: made } = runBatch(campaign, from, runs, true);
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
