/** Combines the replications' CPU time by kind of work. */

import { CPU_KINDS } from "../../sim/cpu-kinds.ts";
import { sum } from "../../sim/metrics/sum.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { CpuTimeResult, CpuUsage } from "../result/result.ts";
import { measuredOver } from "./aggregate.ts";

/** Returns an empty list if the system does not label its costs. `main` is the main operation. */
export function cpuTimeResults(
  replications: readonly Pick<ReplicationResult, "cpuTime" | "operations">[],
  main: string | undefined,
): CpuTimeResult[] {
  if (replications.some(({ cpuTime }) => cpuTime === undefined)) return [];
  return (replications[0]?.cpuTime ?? []).map(({ hosts }, group) => {
    const runs = replications.map(({ cpuTime, operations }) => ({
      ...cpuTime![group]!,
      requests: operations.find(({ operation }) => operation === main)?.count ?? 0,
    }));
    const serving = runs.filter(({ requests }) => requests > 0);
    const usageOf = (nanosOf: (busyNanos: readonly number[]) => number): CpuUsage => ({
      busyCores: measuredOver(runs.map((run) => nanosOf(run.busyNanos) / run.windowNanos)),
      ...(serving.length > 0 && {
        nanosPerRequest: measuredOver(serving.map((run) => nanosOf(run.busyNanos) / run.requests)),
      }),
    });
    return {
      hosts,
      requests: sum(runs.map(({ requests }) => requests)),
      total: usageOf(sum),
      kinds: CPU_KINDS.map((kind, i) => ({ kind, ...usageOf((busyNanos) => busyNanos[i]!) })),
    };
  });
}
