/**
 * Explains a latency percentile. It traces one replication and compares the critical paths of the operations
 * near that percentile with those of the operations near the median.
 */

import { suggestion } from "../../scenarios/format/problems.ts";
import {
  type ExplainedPiece,
  type Explanation,
  ExplanationError,
  type OperationGroup,
} from "../../scenarios/tracing/explanation.ts";
import { type CollectedPath, PathCollector } from "../../scenarios/tracing/paths.ts";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";
import type { Traceable } from "../replication/build.ts";
import { measureReplication } from "../replication/replication.ts";
import type { ReplicationProgress, ReplicationSpec } from "../replication/spec.ts";

export interface ExplainSpec extends Omit<ReplicationSpec, "history" | "mode"> {
  readonly variant: string;
  readonly operation: string;
  readonly percentile: number;
  /** The baseline percentile, such as 50 for the median. */
  readonly usualPercentile: number;
  /** The digest that the run had in the result being explained. */
  readonly digest?: string;
}

/** The size of the trace buffer, which must reach back to the start of an operation. It takes 80 MB. */
const RECORDS_MAX = 2 ** 19;
/** The minimum sample size for a percentile. */
const OPERATIONS_MIN = 30;
/** A percentile's group extends this many percentage points to each side. */
const HALF_WIDTH_PERCENT = 0.5;

export function explain(
  spec: ExplainSpec,
  report: (progress: ReplicationProgress) => void = () => {},
): Explanation {
  const { scenario, seed, replication, variant, operation, percentile, usualPercentile } = spec;
  let collector: PathCollector | undefined;
  const attach = (running: Traceable): void => {
    const { simulation, startUpNanos, phases } = running;
    const paths = new PathCollector(running, operation, startUpNanos + scenario.warmupNanos);
    collector = paths;
    const tracer = simulation.trace({
      recordsMax: RECORDS_MAX,
      keyOf: phases.keyOf,
      onOperation: (each) => paths.take(tracer, each),
    });
  };
  const { digest, operations } = measureReplication(
    { scenario, seed, replication, mode: "fast" },
    report,
    attach,
  ).measured;
  const { paths, names, completed, counts } = collector!;
  if (completed === 0)
    throw new ExplanationError(noSamplesMessage(operation, [...counts.keys()], operations));
  if (paths.length < 2 * OPERATIONS_MIN) {
    throw new ExplanationError(
      `only ${completed} ${operation} operations completed after the warm-up, but a percentile needs ${2 * OPERATIONS_MIN}; increase the duration`,
    );
  }
  paths.sort((a, b) => a.latencyNanos - b.latencyNanos);
  const slow = groupAround(paths, percentile);
  const usual = groupAround(paths, usualPercentile);
  const slowNanos = meansByName(slow, names.length);
  const usualNanos = meansByName(usual, names.length);
  const pieces = names
    .map((name, i): ExplainedPiece => ({ ...name, slowNanos: slowNanos[i]!, usualNanos: usualNanos[i]! }))
    .filter((piece) => piece.slowNanos > 0 || piece.usualNanos > 0)
    .sort((a, b) => b.slowNanos - b.usualNanos - (a.slowNanos - a.usualNanos));
  const both = [...slow, ...usual];
  return {
    format: "bokisim-explanation-1",
    bokisimVersion: BOKISIM_VERSION,
    scenario: scenario.name,
    file: scenario.file,
    variant,
    replication,
    seed,
    digest,
    digestConfirmed: spec.digest === undefined ? null : spec.digest === digest,
    operation,
    completed,
    followed: paths.length,
    completeShare: both.filter(({ complete }) => complete).length / both.length,
    ...(scenario.designCaveats?.length ? { designCaveats: scenario.designCaveats } : {}),
    slow: summary(paths, slow, percentile),
    usual: summary(paths, usual, usualPercentile),
    pieces,
  };
}

function noSamplesMessage(
  operation: string,
  followed: readonly string[],
  operations: readonly { readonly operation: string; readonly count: number }[],
): string {
  const known = operations.find((each) => each.operation === operation);
  if (known !== undefined && known.count > 0) {
    return `operation ${operation} cannot be traced, because its latency is reported by function workers${suggestion(operation, followed, "operations")}`;
  }
  if (known !== undefined) return `no ${operation} operation completed after the warm-up`;
  return `there is no operation "${operation}"${suggestion(operation, followed, "operations")}`;
}

/**
 * Returns the operations ranked near a percentile. The window narrows near 0 and 100, and widens if it has
 * fewer than `OPERATIONS_MIN` operations.
 */
function groupAround(sorted: readonly CollectedPath[], percentile: number): readonly CollectedPath[] {
  const count = sorted.length;
  const half = Math.min(HALF_WIDTH_PERCENT, (100 - percentile) / 2, percentile / 2);
  let from = Math.round(((percentile - half) / 100) * count);
  let to = Math.round(((percentile + half) / 100) * count);
  const missing = Math.max(0, OPERATIONS_MIN - (to - from));
  to = Math.min(count, to + Math.ceil(missing / 2));
  from = Math.max(0, Math.min(from, to - OPERATIONS_MIN));
  return sorted.slice(from, Math.max(to, from + OPERATIONS_MIN));
}

function meansByName(group: readonly CollectedPath[], count: number): number[] {
  const sums = new Array<number>(count).fill(0);
  for (const { names, nanos } of group) {
    names.forEach((name, i) => {
      sums[name]! += nanos[i]!;
    });
  }
  return sums.map((sum) => sum / group.length);
}

function summary(
  sorted: readonly CollectedPath[],
  group: readonly CollectedPath[],
  percentile: number,
): OperationGroup {
  const first = sorted.indexOf(group[0]!);
  return {
    percentile,
    fromPercentile: (first / sorted.length) * 100,
    toPercentile: ((first + group.length) / sorted.length) * 100,
    operations: group.length,
    meanNanos: group.reduce((sum, { latencyNanos }) => sum + latencyNanos, 0) / group.length,
    minNanos: group[0]!.latencyNanos,
    maxNanos: group.at(-1)!.latencyNanos,
  };
}
