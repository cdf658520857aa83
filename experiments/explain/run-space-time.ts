/** Repeats a run with tracing, to build a space-time diagram of part of it. */

import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { findNamed } from "../../scenarios/format/variants.ts";
import { ExplanationError } from "../../scenarios/tracing/explanation.ts";
import { type DiagramRequest, diagramOf, type SpaceTime } from "../../scenarios/tracing/space-time.ts";
import { OPERATIONS_MAX, type TraceRequest } from "../../scenarios/tracing/trace.ts";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";
import type { Nanos } from "../../sim/units.ts";
import type { ViewChangeResult } from "../result/result.ts";
import { runAll } from "../run/replications.ts";
import type { EarlierRuns } from "../run/stored-result.ts";
import { settleWarmup } from "../run/warmup.ts";
import {
  checkOperation,
  checkReplication,
  chooseVariant,
  digestOf,
  rejectDigestMismatch,
  type TracedRunOptions,
} from "./run-explain.ts";

export interface SpaceTimeRequest extends DiagramRequest {
  /** The variant to run. Required if the scenario has several. */
  readonly variant?: string | undefined;
  /** The replication's index, from 0. Default: 0. */
  readonly replication: number;
}

/**
 * Builds the diagram. If `result` is given, the traced run must reproduce its digest, unless another version
 * of bokisim produced it. @internal
 */
export async function runSpaceTime(
  given: AnyScenario,
  request: SpaceTimeRequest,
  result: EarlierRuns | undefined,
  options: TracedRunOptions,
): Promise<SpaceTime> {
  const threads = { jobs: 1, ...options };
  const { scenario: settled } = await settleWarmup(given, threads);
  const { name: variant, scenario } = chooseVariant(settled, request.variant);
  const { replication, of } = request;
  checkReplication(scenario, replication);
  if ("operation" in of) checkOperation(scenario, of.operation);
  const endNanos = scenario.warmupNanos + scenario.durationNanos;
  if ("fromNanos" in of && of.fromNanos >= endNanos) {
    throw new ExplanationError(
      `the time window starts after the run ends at ${endNanos / 1e9} s (including the warm-up)`,
    );
  }
  const wanted: TraceRequest =
    "fromNanos" in of
      ? { of: "steps", window: of, sample: { operations: OPERATIONS_MAX } }
      : { of: "operations", window: undefined, sample: { operations: OPERATIONS_MAX } };
  const seed = scenario.seed + replication;
  const [run] = await runAll(
    [{ variant, spec: { scenario, seed, replication, mode: "fast", trace: wanted } }],
    threads,
  );
  const { digest, trace } = run!;
  const theirs = digestOf(result && findNamed(result.variants, (each) => each.variant, variant), seed);
  if (theirs.digest !== undefined && theirs.digest !== digest) rejectDigestMismatch(digest, result!);
  const about = {
    bokisimVersion: BOKISIM_VERSION,
    scenario: given.name,
    file: given.file,
    variant,
    seed,
    digest,
  };
  const diagram = diagramOf(trace!, request);
  const marks = (run!.faults?.viewChanges ?? [])
    .flatMap(marksOf)
    .filter(({ atNanos }) => atNanos >= diagram.fromNanos && atNanos < diagram.untilNanos);
  return { format: "bokisim-space-time-1", ...about, ...diagram, marks };
}

/** Returns a mark for each stage that a view change reached. */
function marksOf({
  viewId,
  frozenNanos,
  sealedNanos,
  nextViewNanos,
  firstAppendNanos,
}: ViewChangeResult): SpaceTime["marks"] {
  const moments: readonly (readonly [name: string, atNanos: Nanos | null])[] = [
    [`view ${viewId} frozen`, frozenNanos],
    ["sealed", sealedNanos],
    [`view ${viewId + 1}`, nextViewNanos],
    ["first append", firstAppendNanos],
  ];
  return moments.flatMap(([name, atNanos]) => (atNanos === null ? [] : [{ name, atNanos, broken: false }]));
}
