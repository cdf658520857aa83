/**
 * Assesses the health of runs. `run`, `compare`, `sweep` and `capacity` all use this assessment, and lead with
 * its worst finding (docs/reference/results.md, "Assessment").
 */

import { mean, sum } from "../../sim/metrics/sum.ts";
import { serviceIn } from "../faults/service.ts";
import type {
  AsyncCallResult,
  BacklogResult,
  OperationFailures,
  RunHealth,
  ServiceResult,
  VariantResult,
} from "../result/result.ts";
import type { WindowChange } from "../result/windows.ts";
import { largestOf, sizeOf } from "../windows/changes.ts";
import { slowdownsIn } from "../windows/slowdowns.ts";
import { mainOperation } from "./operation-order.ts";
import { violatedIn } from "./violated.ts";

/** Returns the facts about a variant. A variant that has no faults has an empty `service`. */
export const healthOf = (variant: VariantResult): RunHealth => ({
  ...violatedIn([variant]),
  ...(variant.operations.length > 0 && { main: mainOperation(variant)! }),
  ...(variant.failures && { failures: variant.failures }),
  ...(variant.shortfall && { shortfall: variant.shortfall }),
  ...(variant.backlog && { backlog: variant.backlog }),
  ...(variant.asyncCalls && { asyncCalls: variant.asyncCalls }),
  service: serviceIn(variant.faults),
  ...(variant.faults && { changes: slowdownsIn(variant) }),
  ...(variant.extrapolation !== undefined && { extrapolation: variant.extrapolation }),
});

/** A finding about the operation that was affected most. */
export interface ServiceFinding {
  readonly kind: "notRecovered" | "outage" | "slowdown";
  /** The operation in its worst replication. */
  readonly worst: ServiceResult;
  /** The longest total outage, if `worst` has only a partial one. */
  readonly total?: ServiceResult;
  /** The operation's largest change in the table of windows. Null if it has none, and absent before 0.28.0. */
  readonly change?: WindowChange | null;
  /** The change of another operation that was only slower, if it is much larger than `change`. */
  readonly largerChange?: WindowChange;
  /** The operation's mean availability over all replications. Absent in results before 0.12.0. */
  readonly availability?: number;
  /** The number of replications with this finding, out of `replications`. */
  readonly affected: number;
  readonly replications: number;
  /** The other operations with the same finding. */
  readonly others: readonly string[];
}

/** The asynchronous calls of all runs to the functions at which some did not succeed. */
export interface AsyncFailuresFinding extends Omit<AsyncCallResult, "target" | "retries"> {
  readonly kind: "asyncFailures";
  /** The function with the most unsuccessful calls comes first. */
  readonly targets: readonly string[];
}

/** Says how many of a study's runs had a finding. Absent for a single run, and in results before 0.34.0. */
interface InRuns {
  readonly runs?: { readonly affected: number; readonly total: number };
}

/** The rates are means of the overloaded runs. */
interface OverloadFinding extends InRuns {
  readonly kind: "overload";
  readonly offeredPerSecond: number;
  readonly servedPerSecond: number;
  /** The lowest and the highest served rate, if several runs were overloaded. */
  readonly servedRange?: { readonly minPerSecond: number; readonly maxPerSecond: number };
}

export type Finding =
  | { readonly kind: "violation"; readonly invariants: readonly string[] }
  | ServiceFinding
  | OverloadFinding
  | ({ readonly kind: "backlog" } & BacklogResult & InRuns)
  | { readonly kind: "failures"; readonly operations: readonly string[] }
  | AsyncFailuresFinding
  | { readonly kind: "extrapolation"; readonly reason: string };

/** Returns everything that went wrong in the runs of one configuration, worst first. Healthy runs have nothing. */
export function assess(runs: readonly RunHealth[]): Finding[] {
  const invariants = [...new Set(runs.flatMap(({ violated = [] }) => violated))].sort();
  const overloaded = overloadIn(runs);
  const failing = [
    ...new Set(runs.flatMap(({ failures = [] }) => failures.map(({ operation }) => operation))),
  ];
  const reason = runs.find(({ extrapolation }) => extrapolation !== undefined)?.extrapolation;
  const mains = runs.flatMap(({ main }) => main ?? []);
  const findings: (Finding | false | undefined)[] = [
    invariants.length > 0 && { kind: "violation", invariants },
    serviceFinding("notRecovered", runs, mains, (each) => finalBadnessOf(each, mains)),
    serviceFinding("outage", runs, mains, (each) => (isStillDown(each) ? 0 : lostNanosIn(each))),
    overloaded ?? backlogIn(runs),
    failing.length > 0 && { kind: "failures", operations: failing },
    asyncFailuresIn(runs),
    serviceFinding("slowdown", runs, mains, slowdownFactorOf),
    reason !== undefined && { kind: "extrapolation", reason },
  ];
  return findings.filter((each) => each !== false && each !== undefined);
}

const inRuns = (affected: readonly unknown[], all: readonly RunHealth[]): InRuns =>
  all.length > 1 ? { runs: { affected: affected.length, total: all.length } } : {};

function overloadIn(runs: readonly RunHealth[]): OverloadFinding | undefined {
  const shortfalls = runs.filter(isOverloaded).map(({ shortfall }) => shortfall!);
  if (shortfalls.length === 0) return undefined;
  const served = shortfalls.map(({ servedPerSecond }) => servedPerSecond).sort((a, b) => a - b);
  return {
    kind: "overload",
    offeredPerSecond: mean(shortfalls.map(({ offeredPerSecond }) => offeredPerSecond)),
    servedPerSecond: mean(served),
    ...(served.length > 1 && { servedRange: { minPerSecond: served[0]!, maxPerSecond: served.at(-1)! } }),
    ...inRuns(shortfalls, runs),
  };
}

/** Returns the backlog that grows fastest. */
function backlogIn(runs: readonly RunHealth[]): Finding | undefined {
  const all = runs
    .flatMap(({ backlog }) => backlog ?? [])
    .sort((a, b) => b.growthPerSecond - a.growthPerSecond);
  return all[0] && { kind: "backlog", ...all[0], ...inRuns(all, runs) };
}

function asyncFailuresIn(runs: readonly RunHealth[]): AsyncFailuresFinding | undefined {
  const unsuccessful = (calls: readonly AsyncCallResult[]): number =>
    sum(calls.map(({ failed, lost, retrying }) => failed + lost + retrying));
  const all = runs.flatMap(({ asyncCalls = [] }) => asyncCalls);
  const affected = [...Map.groupBy(all, ({ target }) => target)]
    .filter(([, calls]) => unsuccessful(calls) > 0)
    .sort(([, a], [, b]) => unsuccessful(b) - unsuccessful(a));
  if (affected.length === 0) return undefined;
  const total = (outcome: Exclude<keyof AsyncCallResult, "target">): number =>
    sum(affected.flatMap(([, calls]) => calls.map((each) => each[outcome])));
  return {
    kind: "asyncFailures",
    targets: affected.map(([target]) => target),
    succeeded: total("succeeded"),
    failed: total("failed"),
    lost: total("lost"),
    retrying: total("retrying"),
  };
}

/** Returns how long a total outage would have to last to lose as much demand as an operation's outages did. */
export const lostNanosIn = ({ outageNanos, outages, partial }: ServiceResult): number =>
  (outages?.totalNanos ?? outageNanos) + (partial === undefined ? 0 : partial.share * partial.totalNanos);

/** Whether the finding "not recovered" already describes the operation's outages. */
const isStillDown = ({ notRecovered = "slow" }: ServiceResult): boolean => notRecovered !== "slow";

export const slowdownFactorOf = ({ slowdown }: ServiceResult): number =>
  slowdown === undefined
    ? 0
    : Math.max(
        slowdown.degradedP99Nanos / Math.max(1, slowdown.baselineP99Nanos),
        (slowdown.degradedP50Nanos ?? 0) / (slowdown.baselineP50Nanos || 1),
      );

/**
 * Whether a finding is only a slowdown under faults that last to the end. That is the faults' cost, and nothing
 * could have recovered from it, so tables and figures do not mark it as "not recovered".
 */
export const isLastingCost = (finding: Pick<Finding, "kind"> & { readonly worst?: ServiceResult }): boolean =>
  finding.kind === "notRecovered" &&
  finding.worst?.notRecovered === "slow" &&
  finding.worst.faultsLast === true;

/** A lasting slowdown ranks above an outage only if it has doubled the median of the main operation. */
function finalBadnessOf(
  { operation, notRecovered, faultsLast, slowdown }: ServiceResult,
  mains: readonly string[],
): number {
  const { baselineP50Nanos = 0, degradedP50Nanos = 0 } = slowdown ?? {};
  const isSevere =
    (mains.length === 0 || mains.includes(operation)) && degradedP50Nanos >= 2 * baselineP50Nanos;
  if (notRecovered === undefined || (notRecovered === "slow" && !isSevere)) return 0;
  return { slow: faultsLast ? 0.5 : 1, reduced: 1, failing: 2, stopped: 3 }[notRecovered];
}

/** The main operation stands for the others if it reaches this fraction of the worst one's badness. */
export const MAIN_LOSS_MIN = 0.5;
const ALIKE = { notRecovered: 1, outage: MAIN_LOSS_MIN, slowdown: 0 } as const;

/** The main operation also stands for another one whose change is up to this many times as large. */
const ALIKE_CHANGES = 2;

function changesFor(
  { operation }: ServiceResult,
  runs: readonly RunHealth[],
): Pick<ServiceFinding, "change" | "largerChange"> {
  if (runs.every(({ changes }) => changes === undefined)) return {};
  const all = runs.flatMap(({ changes = [] }) => changes);
  const down = runs.flatMap(({ service = [] }) => service).filter((each) => lostNanosIn(each) > 0);
  const change = largestOf(all.filter((each) => each.operation === operation)) ?? null;
  const largest = largestOf(all.filter((each) => down.every((one) => one.operation !== each.operation)));
  const isLarger = largest !== undefined && sizeOf(largest) > ALIKE_CHANGES * (change ? sizeOf(change) : 0);
  return { change, ...(isLarger && { largerChange: largest }) };
}

const lostOf = ({ lostOperations = 0 }: ServiceResult): number => lostOperations;

function serviceFinding(
  kind: ServiceFinding["kind"],
  runs: readonly RunHealth[],
  mains: readonly string[],
  badness: (each: ServiceResult) => number,
): ServiceFinding | undefined {
  const service = runs.flatMap((run) => run.service ?? []);
  const bad = service
    .filter((each) => badness(each) > 0)
    .sort((a, b) => badness(b) - badness(a) || lostOf(b) - lostOf(a) || lostNanosIn(b) - lostNanosIn(a));
  if (bad.length === 0) return undefined;
  const alike = bad.filter((each) => badness(each) >= ALIKE[kind] * badness(bad[0]!));
  const [largest] = kind === "outage" ? alike.toSorted((a, b) => lostOf(b) - lostOf(a)) : alike;
  const name = mains.find((each) => alike.some(({ operation }) => operation === each)) ?? largest!.operation;
  const worst = alike.find(({ operation }) => operation === name)!;
  const own = service.filter(({ operation }) => operation === worst.operation);
  const known = own.flatMap(({ availability }) => availability ?? []);
  const byOperation = Map.groupBy(bad, ({ operation }) => operation);
  const [longest] = bad.toSorted((a, b) => b.outageNanos - a.outageNanos);
  return {
    kind,
    worst,
    ...(kind === "outage" && worst.outageNanos === 0 && longest!.outageNanos > 0 && { total: longest! }),
    ...changesFor(worst, runs),
    ...(known.length > 0 && { availability: known.reduce((sum, each) => sum + each, 0) / known.length }),
    affected: byOperation.get(worst.operation)!.length,
    replications: own.length,
    others: [...byOperation.keys()].filter((other) => other !== name && !other.startsWith(`${name} `)),
  };
}

/**
 * Whether the load left operations waiting. Operations that failed promptly do not indicate overload, and
 * neither do those that a fault left hanging.
 */
export const isLoadBacklog = ({ backlog, unanswered, faults }: OperationFailures): boolean =>
  backlog + unanswered > 0 && faults.length === 0;

/** Whether a run was overloaded. Runs of earlier versions record only the shortfall. */
export const isOverloaded = ({ shortfall, failures }: RunHealth): boolean =>
  shortfall !== undefined && (failures?.some(isLoadBacklog) ?? true);

/**
 * Whether the latencies of an operation describe only its survivors, because it was no longer being served
 * when some run ended.
 */
export const hasStoppedServing = (runs: readonly RunHealth[], operation: string): boolean =>
  runs.some(({ service = [] }) =>
    service.some(
      (each) =>
        each.operation === operation && (each.notRecovered === "stopped" || each.notRecovered === "failing"),
    ),
  );
