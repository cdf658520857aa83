/** Counts the operations that did not succeed, and finds the causes. Latencies exclude these operations. */

import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { shortfall } from "../bottlenecks/demand.ts";
import { episodesOf } from "../faults/episodes.ts";
import { counterSums, sum } from "./aggregate.ts";
import type { ReplicationResult } from "./replication.ts";
import type { FaultsResult, OperationFailures, OperationResult } from "./result.ts";

/** Returns the operations with each one's aborts added to its `count`, because the system served them. */
export function servedCounts(
  operations: readonly OperationResult[],
  replications: readonly ReplicationResult[],
): { operation: string; count: number }[] {
  const counters = counterSums(replications);
  return operations.map(({ operation, count, failed }) => ({
    operation,
    count: count + Math.min(failed, counters.get(`aborted.${operation}`) ?? 0),
  }));
}

export function failureResults(
  scenario: AnyScenario,
  operations: readonly OperationResult[],
  replications: readonly ReplicationResult[],
  faults: FaultsResult | undefined,
): OperationFailures[] {
  const counters = counterSums(replications);
  const pending = replications.flatMap(({ stuck, lost, overdue = [] }) => [...stuck, ...lost, ...overdue]);
  const rows = [...new Set([...operations, ...pending].map(({ operation }) => operation))].map(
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
  return rows.flatMap((row): OperationFailures[] => {
    const { operation, failed, unknown, unanswered } = row;
    const backlog = backlogOf(scenario, rows, operation, replications.length);
    if (failed + unknown + unanswered + backlog === 0) return [];
    const aborted = Math.min(failed, counters.get(`aborted.${operation}`) ?? 0);
    const statuses = [...counters.keys()].flatMap((name) =>
      operation === "request" && name.startsWith("client.http") ? [Number(name.slice(-3))] : [],
    );
    const total = row.total + backlog;
    return [
      { ...row, total, aborted, backlog, httpStatuses: statuses.sort(), faults: causesOf(operation, faults) },
    ];
  });
}

/**
 * Estimates the offered requests that are still queued. Many wait at the client, where no operation records
 * them. A request type gets its proportion of the backlog of all requests.
 */
function backlogOf(
  scenario: AnyScenario,
  rows: readonly { readonly operation: string; readonly total: number }[],
  operation: string,
  replications: number,
): number {
  const counts = rows.map((row) => ({ operation: row.operation, count: row.total }));
  const short = shortfall(scenario, counts, replications);
  if (short === undefined) return 0;
  const name = operation.startsWith("request ") ? "request" : operation;
  const others = shortfall(
    scenario,
    counts.filter((each) => each.operation !== name),
    replications,
  );
  // The served rate depends only on operations that clients offer directly.
  if (others?.servedPerSecond === short.servedPerSecond) return 0;
  const own = counts.find((each) => each.operation === operation)!.count;
  return Math.round(own * (short.offeredPerSecond / short.servedPerSecond - 1));
}

/** Returns the faults after which significantly more operations went unserved, or that had no baseline. */
function causesOf(operation: string, faults: FaultsResult | undefined): string[] {
  const episodes = episodesOf(faults?.periods ?? []).filter(({ operations }) =>
    operations.some(
      (each) => each.operation === operation && (each.unserved !== undefined || each.before === null),
    ),
  );
  return [...new Set(episodes.flatMap(({ periods }) => periods.map(({ fault }) => fault)))];
}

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
  const of = (field: "total" | "failed" | "aborted" | "unknown" | "unanswered" | "backlog"): number =>
    sum(rows.map((row) => row[field] ?? 0));
  const combined = {
    operation,
    total: of("total"),
    failed: of("failed"),
    aborted: of("aborted"),
    unknown: of("unknown"),
    unanswered: of("unanswered"),
    backlog: of("backlog"),
    httpStatuses: [...new Set(rows.flatMap((row) => row.httpStatuses ?? []))],
    faults: [...new Set(rows.flatMap((row) => row.faults ?? []))],
  };
  return missingShare(combined) > 0 ? combined : undefined;
}

/** Returns the fraction of operations that have no latency sample. */
export const missingShare = ({ total, failed, unknown, unanswered, backlog }: OperationFailures): number =>
  (failed + unknown + unanswered + backlog) / total;
