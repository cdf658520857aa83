/** The result of an import: what was read and skipped, and the recorded latencies next to the simulated ones. */

import type { Imported } from "../../scenarios/import/import-traces.ts";
import { quantile } from "../../scenarios/import/numbers.ts";
import type { ImportOptions } from "../../scenarios/import/options.ts";
import type { ScenarioResult } from "../run/result.ts";

/** A percentile is null if it has too few samples. */
export interface Latencies {
  readonly count: number;
  readonly p50Nanos: number | null;
  readonly p99Nanos: number | null;
}

export interface ComparedRequest {
  readonly request: string;
  readonly method: string;
  readonly recorded: Latencies;
  readonly simulated: Latencies;
  /** The simulated median relative to the recorded one: 0.1 means 10% slower. */
  readonly medianError: number | null;
}

export interface ImportSummary
  extends Pick<Imported, "files" | "spans" | "skippedFiles" | "skippedTraces" | "notes">,
    Pick<ImportOptions, "system" | "selfTime"> {
  readonly format: "bokisim-import-1";
  readonly traces: number;
  readonly functions: readonly string[];
  readonly stores: readonly string[];
  readonly queues: readonly string[];
  readonly requests: readonly ComparedRequest[];
  /** The warnings of the simulation. */
  readonly warnings: readonly string[];
}

const P99_TRACES_MIN = 100;

/** `result` is a run of the imported scenario. */
export function summarizeImport(
  { application, files, spans, skippedFiles, skippedTraces, notes }: Imported,
  { system, selfTime }: ImportOptions,
  result: ScenarioResult,
): ImportSummary {
  const { operations, warnings } = result.variants[0]!;
  const requests = application.requests.map(({ name, method, latencies }): ComparedRequest => {
    // Results name the kinds of request only if there are several.
    const wanted = application.requests.length === 1 ? "request" : `request ${name}`;
    const { count = 0, pooled } = operations.find(({ operation }) => operation === wanted) ?? {};
    const recordedNanos = quantile(latencies, 0.5);
    const simulatedNanos = pooled?.p50Nanos?.value ?? null;
    return {
      request: name,
      method,
      recorded: {
        count: latencies.length,
        p50Nanos: recordedNanos,
        p99Nanos: latencies.length < P99_TRACES_MIN ? null : quantile(latencies, 0.99),
      },
      simulated: { count, p50Nanos: simulatedNanos, p99Nanos: pooled?.p99Nanos?.value ?? null },
      medianError: simulatedNanos === null || recordedNanos === 0 ? null : simulatedNanos / recordedNanos - 1,
    };
  });
  return {
    format: "bokisim-import-1",
    system,
    selfTime,
    files,
    spans,
    traces: application.traces,
    functions: application.functions.map(({ name }) => name),
    stores: application.stores,
    queues: application.queues.map(({ name }) => name),
    requests,
    skippedFiles,
    skippedTraces,
    notes,
    warnings,
  };
}
