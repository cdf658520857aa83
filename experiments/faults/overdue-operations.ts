/**
 * Finds the pending operations that count as unanswered, although they are too young to be stuck
 * (docs/reference/results.md, "Success").
 *
 * The latencies so far only suggest that an operation is late, and a few of them say little. The evidence is
 * therefore the comparison with the twin run, or else what becomes of the operation after the end of the run.
 */

import type { OperationId } from "../../sim/machine.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { Nanos } from "../../sim/units.ts";
import { type EndedRun, type FollowEffort, follow } from "./follow.ts";
import type { MeasuredFaults } from "./measure-faults.ts";
import { type Pending, STUCK_NANOS, selectByKind, unansweredIn } from "./pending-operations.ts";

const EFFORT: FollowEffort = { nanosMin: STUCK_NANOS, events: 100_000 };

export interface OverdueEvidence {
  readonly faults: MeasuredFaults | undefined;
  /** The age at which an operation is stuck. */
  readonly stuckNanos: Nanos;
  /** Repeats the run up to its end. Continuing the run itself would disturb the checks that follow it. */
  readonly repeat: () => EndedRun;
}

/** Returns those of the waiting operations that are overdue. */
export function overdueIn(
  { recorder, nowNanos }: Simulation,
  waiting: Pending,
  { faults, stuckNanos, repeat }: OverdueEvidence,
): Pending {
  const byFaults = new Map(faults?.overdue?.map(({ operation, afterNanos }) => [operation, afterNanos]));
  const longestNanos = new Map(recorder.results().map(({ name, maxNanos }) => [name, maxNanos]));
  return selectByKind(waiting, (judged) => {
    const late = judged.filter(
      ({ name, startNanos }) =>
        nowNanos - startNanos > (byFaults.get(name) ?? 2 * (longestNanos.get(name) ?? 0)),
    );
    const doubtful = late.filter(({ name }) => !byFaults.has(name));
    const doomed = doubtful.length === 0 ? undefined : unsuccessfulAfter(repeat(), doubtful, stuckNanos);
    return late.filter(({ name, operation }) => byFaults.has(name) || doomed!.has(operation));
  });
}

/** Follows pending operations. The result includes each one that fails, is killed or becomes stuck. */
function unsuccessfulAfter(run: EndedRun, pending: Pending, stuckNanos: Nanos): Set<OperationId> {
  const unsuccessful = new Set<OperationId>();
  run.running.simulation.recorder.listener = {
    begun() {},
    completed(operation, _, outcome) {
      if (outcome !== "ok") unsuccessful.add(operation);
    },
  };
  follow(run, pending, EFFORT);
  for (const { operation } of unansweredIn(run.running, run.killed(), stuckNanos))
    unsuccessful.add(operation);
  return unsuccessful;
}
