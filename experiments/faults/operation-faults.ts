/** Injects a scenario's `operationFaults` into a run, and explains what its function code did. */

import { explainOperations, type OperationsExplanation } from "../../models/system/operations/explanation.ts";
import { isSamePoint } from "../../models/system/operations/faults.ts";
import { OperationMonitor } from "../../models/system/operations/monitor.ts";
import type { Running } from "../../models/system/run/running.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { FaultPeriod } from "../../sim/faults/fault.ts";
import type { Nanos } from "../../sim/units.ts";

/** Returns when faults at operations end, counted from the start of the warm-up. */
export const operationFaultsEnd = ({ faults, warmupNanos, durationNanos }: AnyScenario): Nanos =>
  faults.plan.healAtNanos ?? warmupNanos + durationNanos;

/** Attaches a monitor to a run that has not started, if the run needs one. */
export function monitorOperations(
  scenario: AnyScenario,
  { simulation, startUpNanos }: Running,
  records: boolean,
): OperationMonitor | undefined {
  const { operationFaults: faults = [] } = scenario;
  if (faults.length === 0 && !records) return undefined;
  const healNanos = startUpNanos + operationFaultsEnd(scenario);
  const monitor = new OperationMonitor(simulation, { faults, records, healNanos });
  if (monitor.trace !== undefined) monitor.trace.keepsLatest = true;
  return monitor;
}

/** Explains a run so far, including its timed faults. Returns undefined if it has recorded no function code. */
export function explainRun(
  { faults: { labels } }: AnyScenario,
  run: {
    readonly running: Running;
    readonly periods: readonly FaultPeriod[];
    readonly monitor: OperationMonitor | undefined;
  },
): OperationsExplanation | undefined {
  const trace = run.monitor?.trace;
  if (trace === undefined || trace.entries.length === 0) return undefined;
  const events = run.periods.flatMap(({ index, struck: targets, fromNanos, untilNanos }) => [
    { atNanos: fromNanos, text: `*** ${labels[index]} (${targets.slice(0, 3).join(", ")})` },
    ...(untilNanos === undefined ? [] : [{ atNanos: untilNanos, text: `*** end of ${labels[index]}` }]),
  ]);
  return explainOperations(trace, { startNanos: run.running.startUpNanos, events, focusesOnFaults: true });
}

/** Returns whether each of the scenario's faults at operations has been injected. */
export const firedIn = ({ operationFaults = [] }: AnyScenario, { injected }: OperationMonitor): boolean[] =>
  operationFaults.map((each) => injected.some(({ fault }) => isSamePoint(fault, each)));
