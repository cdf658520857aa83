/** What runs of the log measure. */

import { operationsOfClients } from "../../../models/system/run/operation-names.ts";
import type { ScenarioFields } from "./schema.ts";

/** The operations that a run of these workloads measures. */
export function operationsOf(workloads: ScenarioFields["workload"]): string[] {
  const operations = workloads.flatMap(({ name, mix, arrival }) =>
    operationsOfClients(name, mix, arrival.closedLoop === undefined && arrival.paced === undefined),
  );
  return [...new Set(operations)];
}
