import { operationsOfClients } from "../../../models/system/run/operation-names.ts";
import type { ScenarioFields } from "./schema.ts";

/** Returns the names of the operations that these Boki workloads measure. */
export function operationsOf(workloads: ScenarioFields["workload"]): string[] {
  const operations = workloads.flatMap(({ name, mix, arrival }) =>
    operationsOfClients(name, mix, arrival.closedLoop === undefined && arrival.paced === undefined),
  );
  return [...new Set(operations)];
}
