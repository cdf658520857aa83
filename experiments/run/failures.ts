/** Counts the operations that did not succeed, and finds the causes. Latencies exclude these operations. */

import { systemOf } from "../../models/registry.ts";
import { isKindOfRequest } from "../../models/system/run/operation-names.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { sum } from "../../sim/metrics/sum.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { NEAR_SATURATION } from "../bottlenecks/saturated-periods.ts";
import { stopsOnlyClients, stopsProcesses } from "../faults/callers.ts";
import { episodesOf } from "../faults/episodes.ts";
import { kindsOf } from "../faults/kinds.ts";
import {
  DEVIATIONS_MIN,
  demandFor,
  demandOf,
  requestsWithin,
  type Service,
  shortfall,
} from "../inputs/demand.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import { hasNotRecovered, UNSERVED_MIN } from "../result/impact.ts";
import type { DeadlineResult, FaultsResult, OperationFailures, OperationResult } from "../result/result.ts";
import { counterSums } from "./aggregate.ts";

/** The fraction of the calls that arrive which must complete. A growing queue looks fast at first. */
export const COMPLETED_FRACTION_MIN = 0.95;
/** A queue that grows by fewer calls than this in a replication may just be a burst. */
const GROWTH_MIN = 10;

/**
 * Returns the number of open-loop calls that arrived in the measured time, how many more were in flight at its
 * end than at its start, and how many of those exceed twice the number in flight without a queue.
 */
export function arrivalsIn(
  scenario: AnyScenario,
  replications: readonly ReplicationResult[],
  counted: readonly string[] = systemOf(scenario).countedOperations(scenario),
): { readonly arrived: number; readonly growth: number; readonly queued: number } {
  const growth = sum(replications.flatMap((each) => counted.map((name) => each.inFlightGrowth[name] ?? 0)));
  const ended = replications
    .flatMap(({ operations }) => operations)
    .filter(({ operation }) => counted.includes(operation))
    .map(({ count, failed, unknown }) => count + failed + unknown);
  const arrived = sum(ended) + growth;
  // By Little's law, some calls are in flight at the end even without a queue.
  const unloadedNanos = replications[0]!.series.operations
    .filter(({ operation }) => counted.includes(operation))
    .map(({ p50Nanos }) => Math.min(...p50Nanos.filter((each) => each !== null)));
  const inFlight = (arrived * Math.max(0, ...unloadedNanos)) / scenario.durationNanos;
  return { arrived, growth, queued: growth - 2 * inFlight };
}

/**
 * Returns the offered and served rates if the system did not serve its load. The calls that arrived are exact,
 * but calls that wait in the client for a connection are known only from the scenario's rate.
 */
export function shortfallOf(
  scenario: AnyScenario,
  operations: readonly OperationResult[],
  replications: readonly ReplicationResult[],
): Service | undefined {
  const counters = counterSums(replications);
  // An abort is a regular response, so the system has served that call.
  const served = operations.map(({ operation, count, failed }) => ({
    operation,
    count: count + Math.min(failed, counters.get(`aborted.${operation}`) ?? 0),
  }));
  return shortfall(scenario, served, replications.length) ?? queueShortfall(scenario, replications);
}

function queueShortfall(
  scenario: AnyScenario,
  replications: readonly ReplicationResult[],
): Service | undefined {
  const counted = systemOf(scenario).countedOperations(scenario);
  const demand = counted.flatMap((name) => demandFor(scenario, name));
  if (demand.some(({ perSecond }) => perSecond === undefined)) return undefined;
  const isGrowing = (operations: readonly string[]): boolean => {
    const { arrived, growth, queued } = arrivalsIn(scenario, replications, operations);
    const late = sum(replications.flatMap((each) => operations.map((name) => lateIn(each, name))));
    const isBurst = queued <= GROWTH_MIN * replications.length && late < UNSERVED_MIN * replications.length;
    return growth > (1 - COMPLETED_FRACTION_MIN) * arrived && !isBurst;
  };
  const { arrived, growth } = arrivalsIn(scenario, replications);
  const seconds = (scenario.durationNanos / SECOND) * replications.length;
  // The queue of a rare, slow kind of request is too short to show among all requests.
  const kinds = replications[0]!.operations.map(({ operation }) => operation).filter(isKindOfRequest);
  return growth > 0 &&
    (isGrowing(counted) || kinds.some((kind) => lateIn(replications[0]!, kind) > 0 && isGrowing([kind])))
    ? { offeredPerSecond: arrived / seconds, servedPerSecond: (arrived - growth) / seconds }
    : undefined;
}

/**
 * Counts the pending calls that will still be answered, but have waited twice as long as the slowest success. If a station is
 * nearly saturated, that success has queued too, so waiting as long is enough.
 */
function lateIn(replication: ReplicationResult, name: string): number {
  const { operations, pendingAges = [], stuck, overdue = [], stations } = replication;
  const factor = stations.some(({ utilisation }) => utilisation >= NEAR_SATURATION) ? 1 : 2;
  const isOwn = ({ operation }: { readonly operation: string }): boolean => operation === name;
  const slowestNanos = operations.find(isOwn)?.maxNanos || Infinity;
  const late = pendingAges.find(isOwn)?.agesNanos.filter((nanos) => nanos > factor * slowestNanos) ?? [];
  return Math.max(0, late.length - sum([...stuck, ...overdue].filter(isOwn).map(({ count }) => count)));
}

export function failureResults(
  scenario: AnyScenario,
  operations: readonly OperationResult[],
  replications: readonly ReplicationResult[],
  faults: FaultsResult | undefined,
): OperationFailures[] {
  const counters = counterSums(replications);
  const pending = replications.flatMap(({ stuck, lost, overdue = [] }) => [...stuck, ...lost, ...overdue]);
  const waiting = replications.flatMap(({ pendingAges = [] }) => pendingAges);
  const rows = [...new Set([...operations, ...pending, ...waiting].map(({ operation }) => operation))].map(
    (operation) => {
      const {
        count = 0,
        failed = 0,
        unknown = 0,
      } = operations.find((each) => each.operation === operation) ?? {};
      const unanswered = sum(
        pending.filter((each) => each.operation === operation).map((each) => each.count),
      );
      return { operation, total: count + failed + unknown + unanswered, failed, unknown, unanswered };
    },
  );
  const counted = systemOf(scenario).countedOperations(scenario);
  const isQueueing = queueShortfall(scenario, replications) !== undefined;
  const queuedOf = ({ operation, unanswered }: (typeof rows)[number]): number =>
    Math.max(0, sum(replications.map(({ inFlightGrowth }) => inFlightGrowth[operation] ?? 0)) - unanswered);
  const backlogs = new Map<string, number>();
  for (const row of rows.filter(({ operation }) => !isKindOfRequest(operation))) {
    const estimated = backlogOf(scenario, rows, row.operation, replications.length);
    const backlog = estimated || (isQueueing && counted.includes(row.operation) ? queuedOf(row) : 0);
    backlogs.set(row.operation, backlog);
    const kinds = kindsOf(row, rows);
    const weights = kinds.map((kind) =>
      estimated ? missingOf(scenario, kind, replications.length) : queuedOf(kind),
    );
    for (const [i, part] of divided(backlog, weights).entries()) backlogs.set(kinds[i]!.operation, part);
  }
  return rows.flatMap((row): OperationFailures[] => {
    const { operation, failed, unknown, unanswered } = row;
    const backlog = backlogs.get(operation) ?? 0;
    if (failed + unknown + unanswered + backlog === 0) return [];
    const aborted = Math.min(failed, counters.get(`aborted.${operation}`) ?? 0);
    const statuses = [...counters.keys()].flatMap((name) =>
      operation === "request" && name.startsWith("client.http") ? [Number(name.slice(-3))] : [],
    );
    const total = row.total + backlog;
    const causes = causesOf(scenario, operation, faults, unanswered + backlog > 0);
    const unsent = unsentOf(scenario, faults, { operation, total, backlog });
    const kinds = kindsOf(row, rows);
    const usualBacklog = sum(
      (kinds.length > 0 ? kinds : [row]).map((each) =>
        usualBacklogOf(each, backlogs.get(each.operation) ?? 0, replications),
      ),
    );
    const usual = causes.length === 0 ? 0 : usualOf(row, replications) + usualBacklog;
    return [
      {
        ...row,
        total,
        aborted,
        backlog,
        ...(unsent > 0 && { unsent }),
        ...(usual > 0 && { usual }),
        httpStatuses: statuses.sort(),
        faults: causes,
      },
    ];
  });
}

/** Returns how many fewer requests of one kind began and were decided than its workloads offered. */
function missingOf(
  scenario: AnyScenario,
  { operation, total }: Pick<OperationFailures, "operation" | "total">,
  replications: number,
): number {
  const offered = systemOf(scenario)
    .offeredLoad(scenario, operation)
    .map((load) => {
      const share = load.shares?.[load.requests!.indexOf(operation)] ?? 0;
      return share * (requestsWithin(demandOf(scenario, [load]), scenario.warmupNanos, Infinity) ?? 0);
    });
  return Math.max(0, sum(offered) * replications - total);
}

/** Divides a count in proportion to some weights, so that the parts add up to it. */
function divided(count: number, weights: readonly number[]): number[] {
  const upTo = (end: number): number =>
    Math.round(
      count * (sum(weights) === 0 ? end / weights.length : sum(weights.slice(0, end)) / sum(weights)),
    );
  return weights.map((_, i) => upTo(i + 1) - upTo(i));
}

/** Counts the failures that the baseline has too, for each outcome separately. */
function usualOf(
  own: Pick<OperationFailures, "operation" | "failed" | "unknown" | "unanswered">,
  replications: readonly ReplicationResult[],
): number {
  const usual = replications
    .flatMap((each) => each.usualFailures ?? [])
    .filter((each) => each.operation === own.operation);
  const counts = (["failed", "unknown", "unanswered"] as const).map((outcome) =>
    Math.min(own[outcome], sum(usual.map((each) => each[outcome]))),
  );
  return Math.round(sum(counts));
}

/** Estimates the part of a backlog that the twin does not serve either, because it is overloaded too. */
function usualBacklogOf(
  own: Pick<OperationFailures, "operation" | "total" | "failed" | "unknown" | "unanswered">,
  backlog: number,
  replications: readonly ReplicationResult[],
): number {
  const offered = (own.total + backlog) / replications.length;
  const unserved = sum(
    replications
      .flatMap(({ usualSuccesses = [] }) => usualSuccesses)
      .map(({ operation, count }) => (operation === own.operation ? offered - count : 0)),
  );
  // The offered requests are estimated from the mean rate, so a small difference is noise.
  if (unserved <= DEVIATIONS_MIN * Math.sqrt(own.total + backlog)) return 0;
  return Math.max(0, Math.min(backlog, Math.round(unserved) - usualOf(own, replications)));
}

/** Estimates the part of a backlog that was due while its client was down. */
function unsentOf(
  scenario: AnyScenario,
  faults: FaultsResult | undefined,
  { operation, total, backlog }: Pick<OperationFailures, "operation" | "total" | "backlog">,
): number {
  const stops = (faults?.periods ?? []).filter(stopsProcesses);
  const due = systemOf(scenario)
    .offeredLoad(scenario, operation)
    .flatMap((load) =>
      stops
        .filter(({ struck }) => struck.includes(`client-${load.name}`))
        .map(
          ({ fromNanos, untilNanos }) =>
            requestsWithin(
              demandOf(scenario, [load]),
              Math.max(scenario.warmupNanos, fromNanos),
              untilNanos ?? Infinity,
            ) ?? 0,
        ),
    );
  if (sum(due) === 0) return 0;
  // The backlog and the unsent requests are both estimated from the mean rate, so a small difference is noise.
  return backlog - sum(due) <= DEVIATIONS_MIN * Math.sqrt(total) ? backlog : Math.round(sum(due));
}

/** Estimates the offered requests that are still queued. Many wait at the client, where no operation records them. */
function backlogOf(
  scenario: AnyScenario,
  rows: readonly { readonly operation: string; readonly total: number }[],
  operation: string,
  replications: number,
): number {
  const counts = rows.map((row) => ({ operation: row.operation, count: row.total }));
  const short = shortfall(scenario, counts, replications);
  if (short === undefined) return 0;
  const others = shortfall(
    scenario,
    counts.filter((each) => each.operation !== operation),
    replications,
  );
  // The served rate depends only on operations that clients offer directly.
  if (others?.servedPerSecond === short.servedPerSecond) return 0;
  const own = counts.find((each) => each.operation === operation)!.count;
  const proportional = own * (short.offeredPerSecond / short.servedPerSecond - 1);
  // Another workload's shortfall says nothing about an operation that kept up with its own load.
  const { warmupNanos, durationNanos } = scenario;
  const offered =
    requestsWithin(demandFor(scenario, operation), warmupNanos, warmupNanos + durationNanos) ?? Infinity;
  return offered * replications - own < proportional / 2 ? 0 : Math.round(proportional);
}

/**
 * Returns the faults that left operations unserved, lowered the throughput or were not recovered from. Stopping the
 * operation's own client has no such impact, but it explains operations that are missing.
 */
function causesOf(
  scenario: AnyScenario,
  operation: string,
  faults: FaultsResult | undefined,
  isMissing: boolean,
): string[] {
  const clients = systemOf(scenario)
    .offeredLoad(scenario, operation)
    .map(({ name }) => `client-${name}`);
  const ofClients = (faults?.periods ?? []).filter(
    (each) => isMissing && stopsOnlyClients(each) && each.struck.some((name) => clients.includes(name)),
  );
  const episodes = episodesOf(faults?.periods ?? []).filter(({ operations }) =>
    operations.some(
      (each) =>
        each.operation === operation &&
        (each.unserved !== undefined ||
          hasNotRecovered(each) ||
          (each.recovery.kind === "recovered" && each.recovery.nanos > 0)),
    ),
  );
  return [
    ...new Set([...episodes.flatMap(({ periods }) => periods), ...ofClients].map(({ fault }) => fault)),
  ];
}

/** Counts the operations that met and missed each deadline. Pending ones that are younger count as neither. */
export function deadlineResults(
  { durationNanos }: AnyScenario,
  replications: readonly ReplicationResult[],
  failures: readonly OperationFailures[],
  deadlinesNanos: readonly Nanos[],
): DeadlineResult[] {
  if (deadlinesNanos.length === 0) return [];
  const allEnded = replications.flatMap(({ operations }) => operations);
  const allLost = replications.flatMap(({ lost }) => lost);
  const allPending = replications.flatMap(({ pendingAges = [] }) => pendingAges);
  const names = new Set([...allEnded, ...allLost, ...allPending].map(({ operation }) => operation));
  return [...names].flatMap((operation) => {
    const isOwn = (each: { readonly operation: string }): boolean => each.operation === operation;
    const ended = allEnded.filter(isOwn);
    const agesNanos = allPending.filter(isOwn).flatMap((each) => each.agesNanos);
    // An operation whose function was killed can no longer succeed, however young it is.
    const decided =
      sum(ended.map(({ count, failed, unknown }) => count + failed + unknown)) +
      sum(allLost.filter(isOwn).map(({ count }) => count));
    const { total = 0, backlog = 0 } = failures.find(isOwn) ?? {};
    const unsent = backlog === 0 ? 0 : total - decided - agesNanos.length;
    return deadlinesNanos.map((deadlineNanos): DeadlineResult => {
      const met = sum(ended.map((each) => countWithin(each, deadlineNanos)));
      const overdue = agesNanos.filter((nanos) => nanos > deadlineNanos).length;
      // Requests that wait in the client have no recorded age. They are the latest arrivals, so those that
      // arrive within one deadline at the mean rate are still undecided.
      const overdueUnsent = Math.max(0, Math.round(unsent - (total * deadlineNanos) / durationNanos));
      return { operation, deadlineNanos, met, missed: decided - met + overdue + overdueUnsent };
    });
  });
}

/** The histogram has the upper bound of each bucket, so a late operation never counts as timely. */
const countWithin = (
  { count, maxNanos, latencies, counts }: ReplicationResult["operations"][number],
  deadlineNanos: Nanos,
): number =>
  maxNanos <= deadlineNanos ? count : sum(counts.filter((_, i) => latencies[i]! <= deadlineNanos));

/** Combines the failures of one operation in several runs. Runs of earlier versions have only the counts. */
export function combinedFailures(
  runs: readonly {
    readonly operations: readonly Pick<OperationResult, "operation" | "count" | "failed" | "unknown">[];
    readonly failures?: readonly OperationFailures[] | undefined;
  }[],
  operation: string,
): OperationFailures | undefined {
  const rows = runs.map(({ operations, failures }): Partial<OperationFailures> => {
    const {
      count = 0,
      failed = 0,
      unknown = 0,
    } = operations.find((each) => each.operation === operation) ?? {};
    return (
      failures?.find((each) => each.operation === operation) ?? {
        total: count + failed + unknown,
        failed,
        unknown,
      }
    );
  });
  const of = (field: Exclude<keyof OperationFailures, "operation" | "httpStatuses" | "faults">): number =>
    sum(rows.map((row) => row[field] ?? 0));
  const combined = {
    operation,
    total: of("total"),
    failed: of("failed"),
    aborted: of("aborted"),
    unknown: of("unknown"),
    unanswered: of("unanswered"),
    backlog: of("backlog"),
    ...(of("unsent") > 0 && { unsent: of("unsent") }),
    ...(of("usual") > 0 && { usual: of("usual") }),
    httpStatuses: [...new Set(rows.flatMap((row) => row.httpStatuses ?? []))],
    faults: [...new Set(rows.flatMap((row) => row.faults ?? []))],
  };
  return missingShare(combined) > 0 ? combined : undefined;
}

/** Returns the fraction of operations that have no latency sample. */
export const missingShare = ({ total, failed, unknown, unanswered, backlog }: OperationFailures): number =>
  (failed + unknown + unanswered + backlog) / total;
