/** Records the operations of each workload separately (docs/reference/results.md, "Workloads"). */

import type { Running } from "../../models/system/run/running.ts";
import type { OperationId } from "../../sim/machine.ts";
import { Recorder } from "../../sim/metrics/recorder.ts";
import { add, createInFlight, find, remove } from "../../sim/structures/in-flight.ts";

export interface WorkloadRecord {
  readonly workload: string;
  readonly recorder: Recorder;
  /** The name of each of the workload's unanswered operations. */
  readonly unanswered: readonly string[];
}

/**
 * Call it before the simulation starts. Returns a function that takes the run's unanswered operations and returns
 * the records. Returns undefined for a single workload, whose results are those of the run.
 */
export function watchWorkloads(
  { simulation, workloadAt }: Running,
  workloads: readonly string[],
): ((unanswered: readonly OperationId[]) => WorkloadRecord[]) | undefined {
  if (workloads.length < 2) return undefined;
  const { warmupNanos } = simulation.recorder.options;
  const recorders = new Map(
    workloads.map((name) => [name, new Recorder({ history: false, seriesIntervalNanos: 0, warmupNanos })]),
  );
  // A scenario may have hundreds of workloads, and a histogram is large.
  for (const recorder of recorders.values()) recorder.deferHistograms();
  const byClient = new Map(workloads.map((name) => [`client-${name}`, name]));
  const open = createInFlight<{ recorder: Recorder; name: string; own: OperationId }>();
  simulation.recorder.listener = {
    begun(operation, name, process, timeNanos) {
      const workload = byClient.get(simulation.processes[process]!.name) ?? workloadAt?.(process);
      const recorder = workload === undefined ? undefined : recorders.get(workload);
      if (recorder === undefined) return;
      add(open, operation, { recorder, name, own: recorder.begin(name, process, timeNanos, undefined) });
    },
    completed(operation, timeNanos, outcome) {
      const begun = remove(open, operation);
      begun?.recorder.complete(begun.own, timeNanos, outcome, undefined);
    },
  };
  return (unanswered) => {
    const records = new Map(
      [...recorders].map(([workload, recorder]) => [
        recorder,
        { workload, recorder, unanswered: [] as string[] },
      ]),
    );
    for (const operation of unanswered) {
      const begun = find(open, operation);
      if (begun !== undefined) records.get(begun.recorder)!.unanswered.push(begun.name);
    }
    return [...records.values()];
  };
}
