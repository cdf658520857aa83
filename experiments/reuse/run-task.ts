/**
 * Reduces a run to the input that determines it. Workers receive only this task, and the cache key is its hash.
 * A field that is left out of the key therefore cannot affect a result.
 */

import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { measuredHandlers } from "../inputs/run-inputs.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { ReplicationSpec } from "../replication/spec.ts";

/** Every task is replication 0, because one seed can be any replication of a command. @internal */
export function taskOf(spec: ReplicationSpec): ReplicationSpec {
  const { scenario, seed, mode, history, callHistory, trace, recordsOperations, findsBlocked } = spec;
  const { points, stopAtMiss = [] } = spec;
  // The fields have a fixed order, and defaults are omitted, so that equal tasks have equal JSON.
  return {
    // A trace includes the scenario's name.
    scenario: simulatedPart(scenario, trace === undefined ? "" : scenario.name),
    seed,
    replication: 0,
    mode,
    ...(history && { history }),
    ...(callHistory && { callHistory }),
    ...(trace && { trace }),
    ...(recordsOperations && { recordsOperations }),
    ...(findsBlocked && { findsBlocked }),
    ...(points !== undefined && { points }),
    ...(stopAtMiss.length > 0 && { stopAtMiss }),
  };
}

function simulatedPart(scenario: AnyScenario, name: string): AnyScenario {
  const { source, remarks, inertSettings, expectations, variants, ...others } = scenario;
  const { measurements, measuredValues, measuredAnywhere, ...rest } = others;
  return {
    ...rest,
    name,
    summary: "",
    file: "",
    seed: 0,
    replications: 1,
    written: {},
    variants: [],
    expectations: [],
    // A run records a handler's latency only if the scenario names the handler.
    measurements: measuredHandlers({ ...scenario, variants: [] }).map((operation) => ({
      operation,
      metric: "mean",
      nanos: 0,
    })),
  };
}

/** Numbers a task's result, and drops the details that reports show only for replication 0. @internal */
export function asReplication(result: ReplicationResult, replication: number): ReplicationResult {
  if (replication === 0) return result;
  const numbered = <Row>(rows: readonly Row[]): Row[] => rows.map((row) => ({ ...row, replication }));
  const { faults, violations, operationTrace, ...rest } = result;
  return {
    ...rest,
    violations: numbered(violations),
    ...(result.windows && { windows: numbered(result.windows) }),
    faults: faults && {
      ...faults,
      periods: numbered(faults.periods),
      service: numbered(faults.service),
      viewChanges: numbered(faults.viewChanges),
      closeUps: [],
    },
  };
}
