/** Combines the replications' measurements of each workload. */

import { sum } from "../../sim/metrics/sum.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { WorkloadResult } from "../result/result.ts";
import { operationResults } from "./aggregate.ts";

/** Returns an empty list unless the scenario has several workloads. */
export function workloadResults(
  replications: readonly Pick<ReplicationResult, "workloads">[],
  seconds: number,
): WorkloadResult[] {
  return (replications[0]?.workloads ?? []).map(({ workload }, i) => {
    const runs = replications.map(({ workloads }) => workloads![i]!);
    // A workload that never got a response has no measurements, but needs its row most of all.
    const waiting = runs.flatMap(({ unanswered }) => Object.keys(unanswered));
    return {
      workload,
      operations: operationResults(runs, seconds, waiting).map((result) => ({
        ...result,
        unanswered: sum(runs.map(({ unanswered }) => unanswered[result.operation] ?? 0)),
      })),
    };
  });
}
