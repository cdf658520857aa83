/** What a run of a case shows, and to whom. */

import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import type { OperationId } from "../../../sim/machine.ts";
import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";

/** Times count from the moment the deployment is up. */
export interface Happening {
  readonly fromNanos: Nanos;
  /** Undefined: it is a moment, or had no end. */
  readonly untilNanos: Nanos | undefined;
  /** A client, a function worker, or what a fault struck. */
  readonly who: string;
  /** `append [2, 3]` */
  readonly what: string;
  /** `0000000100000001`, or how it ended otherwise. */
  readonly result: string;
  /** Of an operation. */
  readonly operation?: OperationId;
}

/** Who wants to see more of a run. */
export interface CaseWatcher {
  /** Is shown what was built before it begins, and may attach a tracer. */
  readonly onBuilt?: (simulation: Simulation) => void;
  /** Is shown the faults that happened; without it no history is kept. */
  readonly onEnd?: (periods: readonly FaultPeriod[]) => void;
}

/** Describes an operation by its name, input and output. */
export function inWords({ name, value }: HistoryEvent, ended: HistoryEvent | undefined) {
  const result = wordsOf(ended?.value);
  return {
    what: [name, ...wordsOf(value)].join(" "),
    result:
      ended === undefined
        ? "has not ended"
        : [...(ended.type === "ok" && result.length > 0 ? [] : [ended.type]), ...result].join(" "),
  };
}

/** `{ id: 3 }` as `id 3`. */
function wordsOf(value: unknown): string[] {
  if (value === undefined) return [];
  if (typeof value !== "object" || value === null || Array.isArray(value)) return [JSON.stringify(value)];
  const fields = Object.entries(value).filter(([, each]) => each !== undefined);
  return [fields.map(([name, each]) => `${name} ${JSON.stringify(each)}`).join(", ")];
}
