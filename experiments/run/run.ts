/** Runs every variant and replication of a scenario in parallel, and combines them into one result. */

import { systemOf } from "../../models/registry.ts";
import { generatorWaitNanos } from "../../models/system/run/wait-counters.ts";
import { warning } from "../../models/system/run/warning.ts";
import { deadlinesOf, type WithDeadline } from "../../scenarios/format/metrics.ts";
import type { AnyScenario, VariantOf } from "../../scenarios/format/scenario.ts";
import { variantsOf } from "../../scenarios/format/variants.ts";
import { programsHash } from "../../scenarios/programs/programs.ts";
import type { Trace, TraceRequest } from "../../scenarios/tracing/trace.ts";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";
import { awaitedStations } from "../bottlenecks/awaited-stations.ts";
import { backlogResult } from "../bottlenecks/backlog.ts";
import { describeBottleneck } from "../bottlenecks/bottleneck.ts";
import { dropsMessages } from "../faults/blocked-operations.ts";
import { disturbedBy } from "../faults/results.ts";
import { offeredSteps } from "../inputs/demand.ts";
import {
  declaredOperations,
  hasInvariants,
  replaysRecording,
  runsApplication,
  runsUserCode,
} from "../inputs/system-queries.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { ReplicationSummary, ScenarioResult, SettledSeries, VariantResult } from "../result/result.ts";
import { codeVersion } from "../runner/code-version.ts";
import { storeWarnings, warningsIn } from "../warnings/stored.ts";
import { windowsIn } from "../windows/combine.ts";
import {
  anatomyResults,
  asyncCallResults,
  cacheResults,
  callResults,
  counterSums,
  faultsResult,
  messageResults,
  operationResults,
  otherCounters,
  seriesResult,
  stationResults,
  violationCounts,
} from "./aggregate.ts";
import { cpuTimeResults } from "./cpu-time.ts";
import { evaluateExpectations } from "./expectations.ts";
import { extrapolationOf } from "./extrapolation.ts";
import { deadlineResults, failureResults, shortfallOf } from "./failures.ts";
import { blockedWarnings, unfiredFaultWarnings } from "./fault-warnings.ts";
import { isOverloaded } from "./health.ts";
import { instancesResult } from "./instances.ts";
import { measuredValueResults } from "./measured-values.ts";
import { measurementResults } from "./measurements.ts";
import { replicationSummary } from "./metrics.ts";
import { inDeclaredOrder, mainOperation } from "./operation-order.ts";
import { type Run, runUntilStopped, type ThreadOptions } from "./replications.ts";
import { omittedWaitWarnings, sampleWarnings, undecidedWarnings } from "./sample-warnings.ts";
import { studyWarnings } from "./study-warnings.ts";
import { variedSettingsOf } from "./varied-settings.ts";
import { settleWarmup, unsteadyWarnings } from "./warmup.ts";
import { warningsOf } from "./warnings.ts";
import { workloadResults } from "./workloads.ts";

export interface RunOptions extends ThreadOptions {
  /** Runs in checked mode, in which every state is immutable. It is at least 20 times slower. */
  readonly checked: boolean;
  /**
   * Called after all runs with the history of the first variant's first replication, one line per operation.
   * The operations are those of the shared log. Without one, they are the clients' operations or calls.
   */
  readonly onHistory?: ((lines: readonly string[]) => void) | undefined;
  /** Like `onHistory`, with one line for each call that a client made to an application. */
  readonly onCallHistory?: ((lines: readonly string[]) => void) | undefined;
  /** The trace to record for the first variant's first replication. `onTrace` receives it after all runs. */
  readonly trace?: TraceRequest | undefined;
  /** Receives the trace that `trace` requested. */
  readonly onTrace?: ((trace: Trace) => void) | undefined;
}

/**
 * Runs a scenario. Variants use the same seeds, so they get the same arrivals and link delays and can be
 * compared in pairs. If the signal aborts, returns the finished runs, or throws if there are none. The
 * deadlines of `metrics` are measured in addition to those of the scenario's expectations.
 * @internal
 */
export async function runScenario(
  given: AnyScenario,
  options: RunOptions,
  metrics: readonly WithDeadline[] = [],
): Promise<ScenarioResult> {
  // Hashed first, because the user may edit the programs during the run.
  const programs = runsUserCode(given) ? programsHash() : undefined;
  const code = codeVersion();
  const { scenario, found } = await settleWarmup(given, options);
  const variants = variantsOf(scenario);
  const isCheckable = variants.some((variant) => hasInvariants(variant.scenario));
  const mode = options.checked ? "checked" : "fast";
  const { historyLines, recordCalls } = systemOf(variants[0]!.scenario);
  const hasOnlyCalls = historyLines === undefined && recordCalls !== undefined;
  const runs: Run[] = variants.flatMap((variant, i) =>
    Array.from({ length: variant.scenario.replications }, (_, replication) => {
      const alone = variant.scenario;
      const seed = variant.scenario.seed + replication;
      const isFirst = i === 0 && replication === 0;
      const history = isFirst && !hasOnlyCalls && options.onHistory !== undefined;
      const callHistory =
        isFirst && (options.onCallHistory !== undefined || (hasOnlyCalls && options.onHistory !== undefined));
      const trace = isFirst ? options.trace : undefined;
      // Reports show these for the first replication, which a later command may choose by its seed.
      const recordsOperations = mode === "fast" && alone.operationFaults !== undefined;
      const spec = {
        scenario: alone,
        seed,
        replication,
        mode,
        history,
        trace,
        ...(callHistory && { callHistory }),
        ...(recordsOperations && { recordsOperations }),
        ...(dropsMessages(alone) && { findsBlocked: true }),
      } as const;
      return { variant: variant.name, spec, source: scenario.source };
    }),
  );
  const summaries = new Map<Run, ReplicationSummary>();
  const results = await runUntilStopped(runs, options, (run, result) => {
    if (run.spec.scenario.replications > 1) summaries.set(run, summariseAlone(run, result));
  });
  const runsDone = results.filter((each) => each !== undefined).length;
  if (runsDone === 0) throw options.signal!.reason;
  const [first] = results;
  if (first !== undefined) {
    options.onHistory?.(first.history ?? first.callHistory ?? []);
    options.onCallHistory?.(first.callHistory ?? []);
  }
  if (first?.trace !== undefined) options.onTrace?.(first.trace);
  const varied = variedSettingsOf(variants);
  const variantResults = variants.flatMap((variant, which) => {
    const own = results.flatMap((each, i) =>
      each === undefined || runs[i]!.variant !== variant.name ? [] : [each],
    );
    if (own.length === 0) return [];
    const result = variantResult(variant, own, found, metrics);
    // Like other warnings that concern all variants, these are attached to the first.
    const shared = variant === variants[0] ? studyWarnings(variants.map((each) => each.scenario)) : [];
    const summarised = runs.flatMap((run) => (run.variant === variant.name && summaries.get(run)) || []);
    return [
      {
        ...result,
        ...varied[which],
        ...(own.length > 1 && { runs: summarised }),
        ...storeWarnings([
          ...shared.map((text) => warning("inertSetting", text, text)),
          ...warningsIn(result),
        ]),
      },
    ];
  });
  return {
    format: "bokisim-result-1",
    bokisimVersion: BOKISIM_VERSION,
    scenario: scenario.name,
    summary: scenario.summary,
    file: scenario.file,
    ...(scenario.source && {
      source: { ...scenario.source, ...(programs && { programs }), code },
    }),
    seed: scenario.seed,
    warmupNanos: scenario.warmupNanos,
    ...(found === undefined ? {} : { settled: found }),
    durationNanos: scenario.durationNanos,
    checked: options.checked,
    invariantsChecked: scenario.check && isCheckable,
    ...(isCheckable ? {} : { withoutInvariants: true }),
    variants: variantResults,
    ...(runsDone === runs.length ? {} : { stopped: { runsDone, runs: runs.length } }),
    held: variantResults.every(
      ({ expectations, violations }) => violations.length === 0 && expectations.every(({ held }) => held),
    ),
  };
}

/** Evaluates a replication as `compare` does. Expectations concern all replications, so only their deadlines count. */
function summariseAlone({ variant, spec }: Run, result: ReplicationResult): ReplicationSummary {
  const alone = { name: variant, settings: {}, scenario: { ...spec.scenario, expectations: [] } };
  return replicationSummary(variantResult(alone, [result], undefined, spec.scenario.expectations));
}

/** Combines the replications of one variant. @internal */
export function variantResult(
  { name: variant, settings, ignored = [], scenario }: VariantOf<AnyScenario>,
  replications: readonly ReplicationResult[],
  found: readonly SettledSeries[] | undefined,
  metrics: readonly WithDeadline[] = [],
): VariantResult {
  const seconds = scenario.durationNanos / 1e9;
  const declared = declaredOperations(scenario);
  const operations = inDeclaredOrder(operationResults(replications, seconds), declared);
  const main = mainOperation({ operations }, runsApplication(scenario));
  const workloads = workloadResults(replications, seconds).map((workload) => ({
    ...workload,
    operations: inDeclaredOrder(workload.operations, declared),
  }));
  const stations = stationResults(replications);
  const cpuTime = cpuTimeResults(replications, main);
  const faults = faultsResult(replications);
  const first = replications[0]!;
  const short = shortfallOf(scenario, operations, replications);
  const failures = failureResults(scenario, operations, replications, faults);
  const deadlinesNanos = deadlinesOf([
    ...scenario.expectations,
    ...(scenario.measuredValues ?? []),
    ...metrics,
  ]);
  const deadlines = deadlineResults(scenario, replications, failures, deadlinesNanos);
  const instances = instancesResult(replications);
  const expectations = evaluateExpectations(
    scenario.expectations,
    operations,
    faults,
    failures,
    instances,
    deadlines,
  );
  const offered = offeredSteps(scenario) ?? [];
  const calls = callResults(replications);
  const asyncCalls = asyncCallResults(replications);
  const extrapolation = extrapolationOf(scenario, replications);
  // In an overloaded run the clients' own calls pile up, and the served rate is already the sustainable one.
  const backlog = isOverloaded({ ...(short && { shortfall: short }), failures })
    ? undefined
    : backlogResult(
        scenario,
        replications,
        operations.find(({ operation }) => operation === main),
      );
  const windows = replications.flatMap((each) => each.windows ?? []);
  const result: VariantResult = {
    variant,
    settings,
    replications: replications.length,
    digests: replications.map(({ digest }) => digest),
    seeds: replications.map(({ seed }) => seed),
    events: replications.reduce((sum, { events }) => sum + events, 0),
    operations,
    ...(main !== undefined && { main }),
    ...(workloads.length > 0 && { workloads }),
    ...(failures.length > 0 && { failures }),
    stations,
    ...(cpuTime.length > 0 && { cpuTime }),
    bottleneck: describeBottleneck({
      stations,
      awaited: awaitedStations({ stations, operations, failures, ...(backlog && { backlog }) }),
      windows: windowsIn({ windows }),
      warmupNanos: scenario.warmupNanos,
      series: first.series,
      occupancy: first.occupancy,
      disturbed: disturbedBy(first.faults),
      instances,
      calls,
      rejectingLimit: systemOf(scenario).rejectingLimit?.(counterSums(replications)),
      throttlingLimit: systemOf(scenario).throttlingLimit?.(first.counters, scenario),
      generatorWait: { nanos: generatorWaitNanos(first.counters), ofNanos: scenario.durationNanos },
      isRecorded: replaysRecording(scenario),
      isStalled: operations.every(({ count }) => count === 0),
      short,
      backlog,
    }),
    ...(short === undefined ? {} : { shortfall: short }),
    ...(backlog && { backlog }),
    ...(instances && { instances }),
    ...(calls.length > 0 && { calls }),
    ...(asyncCalls.length > 0 && { asyncCalls }),
    ...(extrapolation !== undefined && { extrapolation }),
    messages: messageResults(replications, seconds),
    caches: cacheResults(replications),
    counters: otherCounters(replications),
    series: { ...seriesResult(first), ...(offered.length > 1 && { offered }) },
    anatomy: anatomyResults(replications),
    ...(faults === undefined ? {} : { faults }),
    ...((faults !== undefined || windows.length > 0) && { windows }),
    ...(first.operationTrace && { operationTrace: first.operationTrace }),
    ...(scenario.measurements.length > 0 && {
      measurements: measurementResults(scenario.measurements, operations, replications),
    }),
    ...(deadlines.length > 0 && { deadlines }),
    expectations,
    violations: replications.flatMap(({ violations }) => violations),
    violationCounts: violationCounts(replications),
    warnings: [],
    ...storeWarnings([
      ...(scenario.remarks ?? []).map(({ path, message }) => warning("field", path, `${path} ${message}`)),
      ...(scenario.designCaveats ?? []).map((text) => warning("design", text, text)),
      ...ignored.map((given) =>
        warning("ignoredOverride", given, `${given} has no effect here: the variant sets this field itself.`),
      ),
      ...sampleWarnings(scenario.expectations, operations, expectations),
      ...undecidedWarnings(scenario.expectations, failures, deadlines),
      ...omittedWaitWarnings(operations, main),
      ...unsteadyWarnings(variant, scenario, found ?? []),
      ...unfiredFaultWarnings(scenario, replications),
      ...blockedWarnings(scenario, replications),
      ...warningsOf(scenario, replications),
    ]),
  };
  const { measuredValues } = scenario;
  return measuredValues
    ? {
        ...result,
        measuredValues: measuredValueResults(
          measuredValues,
          result,
          scenario.warmupNanos + scenario.durationNanos,
        ),
      }
    : result;
}
