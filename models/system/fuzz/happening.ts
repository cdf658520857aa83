/** The entries of a case's timeline, and the hooks for observing its run. */

import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import type { OperationId } from "../../../sim/machine.ts";
import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { Failure } from "./verdict.ts";

/** An entry of the timeline. Times count from the end of the deployment's start-up. */
export interface TimelineEntry {
  readonly fromNanos: Nanos;
  /** Undefined if the event is instantaneous or never ended. */
  readonly untilNanos: Nanos | undefined;
  /** The client, the function worker, or the target of a fault. */
  readonly who: string;
  /** The action, such as `append [2, 3]`. */
  readonly what: string;
  /** The output, such as `0000000100000001`, or else the outcome. */
  readonly result: string;
  /** Set if the entry is an operation. */
  readonly operation?: OperationId;
}

/** Hooks for observing the run of a case. */
export interface CaseWatcher {
  /** Called before the simulation starts. It may attach a tracer. */
  readonly onBuilt?: (simulation: Simulation) => void;
  /** Called before the simulation starts, with a function that returns the failures found so far. @internal */
  readonly watchFailures?: (failuresSoFar: () => readonly Failure[]) => void;
  /**
   * Called when the case's own events have ended, before the recovery check. Without this hook, a simulation that
   * `onBuilt` received goes through that check only if the check fails. @internal
   */
  readonly beforeRecovery?: (simulation: Simulation) => void;
  /** Receives the faults that occurred, like `onEnd`, but without the cost of recording the history. */
  readonly onFaults?: (periods: readonly FaultPeriod[]) => void;
  /** Called at the end with the faults that occurred. */
  readonly onEnd?: (periods: readonly FaultPeriod[]) => void;
  /** Whether to record the clients' history. By default it is recorded only if `onEnd` is set. */
  readonly history?: boolean;
}

/** Describes an operation by its name, input and output. */
export function describeOperation({ name, value }: HistoryEvent, ended: HistoryEvent | undefined) {
  const result = wordsOf(ended?.value);
  return {
    what: [name, ...wordsOf(value)].join(" "),
    result:
      ended === undefined
        ? "did not complete"
        : [...(ended.type === "ok" && result.length > 0 ? [] : [ended.type]), ...result].join(" "),
  };
}

/** Formats a value: `{ id: 3 }` becomes `id 3`. */
function wordsOf(value: unknown): string[] {
  if (value === undefined) return [];
  if (typeof value !== "object" || value === null || Array.isArray(value)) return [JSON.stringify(value)];
  const fields = Object.entries(value).filter(([, each]) => each !== undefined);
  return [fields.map(([name, each]) => `${name} ${JSON.stringify(each)}`).join(", ")];
}
