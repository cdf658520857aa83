/** Turns the replications of a comparison's variants into estimates and paired differences. */

import type { WarningDetail } from "../../models/system/run/warning.ts";
import {
  COST_METRICS,
  FAULT_METRICS,
  isOfSuccesses,
  type Metric,
  type OperationMetric,
} from "../../scenarios/format/metrics.ts";
import { estimate, relativeDifference } from "../../sim/metrics/statistics.ts";
import type {
  Estimate,
  InstanceFigures,
  OperationFailures,
  ReplicationSummary,
  RunTimeline,
  VariedSettings,
  Violated,
} from "../result/result.ts";
import { combinedFailures } from "../run/failures.ts";
import { assess, type Finding, hasStoppedServing } from "../run/health.ts";
import { figuresOf } from "../run/instances.ts";
import { isLowerBound, measureRun } from "../run/metrics.ts";
import { violatedIn } from "../run/violated.ts";
import { distinctWarnings } from "../warnings/merge.ts";
import { storeWarnings } from "../warnings/stored.ts";
import { worstFailures } from "./caveats.ts";
import { costliestOperation, hasCosts, leadingMetric, serviceOf } from "./fault-costs.ts";

export type ComparedMetric = Metric;

/** One metric of one operation. */
export interface ComparedValue {
  readonly operation: string;
  readonly metric: ComparedMetric;
  /** Only for `success` with a deadline. */
  readonly deadlineNanos?: number;
  /** The mean of `values`, in nanoseconds, per second, as a count or as a fraction. */
  readonly value: Estimate;
  /** The value of each replication, in seed order. */
  readonly values: readonly number[];
  /**
   * The paired difference from the first variant, as a fraction of that variant's value. If the runs do not bound
   * the ratio, `low` is -1 or `high` is null. Null for the first variant, and if that variant's value is 0.
   */
  readonly difference: Estimate | null;
  /** The paired difference in the metric's unit. Absent for the first variant, and in results before 0.12.0. */
  readonly absoluteDifference?: Estimate;
  /** Set if the value is only a lower bound, because the operation had not recovered when a run ended. */
  readonly isLowerBound?: true;
  /** Set for a latency that covers only the operations before the variant stopped serving. */
  readonly ofSurvivors?: true;
}

export interface ComparedVariant extends Violated, VariedSettings {
  readonly variant: string;
  readonly file: string;
  /** Only for a saved result that records it: the version and the hash of the code that produced the result. */
  readonly code?: string;
  /** The fields that the variant overrides. */
  readonly settings: Readonly<Record<string, unknown>>;
  /**
   * The primary metric, then the others. Apart from the variant's main operation, only operations that completed
   * in every run of every variant are included.
   */
  readonly compared: readonly ComparedValue[];
  /**
   * The fault metrics that every run measured, with the most severe cost of the most affected operation first. Absent
   * if no variant has faults, and in results before 0.34.0.
   */
  readonly faultCosts?: readonly ComparedValue[];
  /** The first replication over time. Present only with `faultCosts`. */
  readonly timeline?: RunTimeline;
  readonly digests: readonly string[];
  /** The findings of the runs, worst first. Absent if there are none, and in results before 0.12.0. */
  readonly findings?: readonly Finding[];
  /**
   * The number of replications that did not serve the offered load. Their latencies depend on the length of
   * the run. Absent if zero.
   */
  readonly overloaded?: number;
  /**
   * The fraction of the compared operation's calls that failed or had an unknown outcome, and so have no
   * latency. Absent if zero.
   */
  readonly unsuccessfulShare?: number;
  /** The unsuccessful calls of the compared operation and their causes. Absent if there were none. */
  readonly failures?: OperationFailures;
  /** The unsuccessful requests of clients, if their rate is higher than that of the compared operation. */
  readonly requestFailures?: OperationFailures;
  /** Each warning of the runs, with the figures of the first run that raised it. Absent if there are none. */
  readonly warnings?: readonly string[];
  /** The kind and subject of each of the `warnings`. Absent if there are none, and in earlier versions. */
  readonly warningDetails?: readonly WarningDetail[];
  /** The fewest completions of the compared operation in any replication. Absent in results before 0.10.0. */
  readonly samplesMin?: number;
  /** The cold starts and memory cost of all functions. Absent if no function has instance settings. */
  readonly instances?: InstanceFigures;
}

/** The metrics reported for every operation, in addition to the requested one. */
const REPORTED_METRICS: readonly Metric[] = ["throughput", "p50", "p99"];

/** The replications of each variant, in seed order. @internal */
export type Replications = readonly (readonly ReplicationSummary[])[];

/**
 * Returns the operations that completed in every run of every variant, in the order of the first run.
 * @internal
 */
export function commonOperations(results: Replications): string[] {
  const runs = results.flat();
  const completed = ({ operations }: ReplicationSummary): string[] =>
    operations.filter(({ count }) => count > 0).map(({ operation }) => operation);
  return completed(runs[0]!).filter((name) => runs.every((run) => completed(run).includes(name)));
}

/**
 * Compares each variant with the first, by `metric` of the operation that `primary` has for that variant.
 * @internal
 */
export function summarise(
  results: Replications,
  primary: readonly string[],
  { operation: _, ...measured }: OperationMetric,
): Omit<ComparedVariant, "variant" | "file" | "settings">[] {
  const common = commonOperations(results);
  const isShared = primary.every((name) => name === primary[0]);
  // An operation that is primary in only some variants covers a shorter interval in the others.
  const alike = common.filter((name) => isShared || !primary.includes(name));
  const wantedOf = (own: string): OperationMetric[] => [
    { operation: own, ...measured },
    ...(isShared ? alike : [own, ...alike])
      .flatMap((operation) => REPORTED_METRICS.map((each) => ({ operation, metric: each })))
      .filter((each) => each.operation !== own || each.metric !== measured.metric),
  ];
  const reference = wantedOf(primary[0]!).map((wanted) => comparedValue(wanted, results[0]!, undefined));
  // Saved results before 0.34.0 have their outages, but no other costs.
  const hasOutage = leadingMetric(serviceOf(results.flat(), primary[0]!)) === "outage";
  const costs = hasOutage || hasCosts(results.flat()) ? faultCostsOf(results, primary, alike) : [];
  return results.map((runs, which) => {
    const own = primary[which]!;
    return {
      compared:
        which === 0
          ? reference
          : wantedOf(own).map((wanted, i) => comparedValue(wanted, runs, reference[i]!.values)),
      ...(costs.length > 0 && { faultCosts: costs.map((values) => values[which]!) }),
      digests: runs.flatMap(({ digests }) => digests),
      ...findingsIn(runs),
      ...storeWarnings(distinctWarnings(runs)),
      ...instancesIn(runs),
      ...overloadedIn(runs),
      ...unsuccessfulIn(runs, own),
      samplesMin: Math.min(
        ...runs.map(({ operations }) => operations.find((each) => each.operation === own)?.count ?? 0),
      ),
      ...violatedIn(runs),
    };
  });
}

/** Returns the variants' values of each fault metric. `alike` lists the operations that all variants share. */
function faultCostsOf(
  results: Replications,
  primary: readonly string[],
  alike: readonly string[],
): ComparedValue[][] {
  const inAll = (name: string): string[] => results.map(() => name);
  const costliest = costliestOperation(results.flat(), primary[0]!);
  const first = alike.includes(costliest) ? inAll(costliest) : primary;
  const subjects = new Map([first, primary, ...alike.map(inAll)].map((names) => [names[0], names]));
  const leading = leadingMetric(results.flatMap((runs, which) => serviceOf(runs, first[which]!)));
  return [...subjects.values()].flatMap((names) =>
    [...new Set([leading, ...FAULT_METRICS, ...COST_METRICS])].flatMap((metric) => {
      const wanted = names.map((operation) => ({ operation, metric }));
      const values = results.map((runs, which) =>
        runs.flatMap((run) => measureRun(run, wanted[which]!) ?? []),
      );
      if (values.some(({ length }) => length < results[0]!.length)) return [];
      return [
        results.map((runs, which) =>
          comparedValue(wanted[which]!, runs, which === 0 ? undefined : values[0]),
        ),
      ];
    }),
  );
}

function comparedValue(
  wanted: OperationMetric,
  runs: readonly ReplicationSummary[],
  reference: readonly number[] | undefined,
): ComparedValue {
  const { operation, metric } = wanted;
  const values = runs.map((run) => measureRun(run, wanted)!);
  return {
    ...wanted,
    value: estimate(values),
    values,
    difference: reference?.some((each) => each > 0) ? storable(relativeDifference(values, reference)) : null,
    ...(reference && { absoluteDifference: estimate(values.map((value, i) => value - reference[i]!)) }),
    ...(runs.some(({ service }) => isLowerBound(service, wanted)) && { isLowerBound: true }),
    ...(isOfSuccesses(metric) && hasStoppedServing(runs, operation) && { ofSurvivors: true }),
  };
}

function findingsIn(runs: readonly ReplicationSummary[]): Pick<ComparedVariant, "findings"> {
  const findings = assess(runs);
  return findings.length === 0 ? {} : { findings };
}

/** JSON has no infinity. */
const storable = (difference: Estimate): Estimate =>
  difference.high === Infinity ? { ...difference, high: null } : difference;

function instancesIn(runs: readonly ReplicationSummary[]): Pick<ComparedVariant, "instances"> {
  const totals = runs.flatMap(({ instances }) => (instances === undefined ? [] : [[instances]]));
  return totals.length === 0 ? {} : { instances: figuresOf(totals) };
}

function overloadedIn(runs: readonly ReplicationSummary[]): Pick<ComparedVariant, "overloaded"> {
  const overloaded = runs.filter(({ shortfall }) => shortfall !== undefined).length;
  return overloaded === 0 ? {} : { overloaded };
}

function unsuccessfulIn(
  runs: readonly ReplicationSummary[],
  name: string,
): Pick<ComparedVariant, "unsuccessfulShare" | "failures" | "requestFailures"> {
  const failures = combinedFailures(runs, name);
  const worst = worstFailures(runs, name);
  const own = runs.flatMap(({ operations }) => operations.filter(({ operation }) => operation === name));
  const completed = own.reduce((sum, { count }) => sum + count, 0);
  const unsuccessful = own.reduce((sum, { failed, unknown }) => sum + failed + unknown, 0);
  return {
    ...(unsuccessful > 0 && { unsuccessfulShare: unsuccessful / (completed + unsuccessful) }),
    ...(failures && { failures }),
    ...(worst && worst.operation !== name && { requestFailures: worst }),
  };
}
