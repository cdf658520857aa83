/** Warns about a `timetable` load whose actual request count differs from what its rate implies. */

import { dueBetween, TIMETABLE_THREADS } from "../../models/system/load/timetable.ts";
import type { FieldFinding } from "./findings.ts";
import { formatQuantity, RATE, TIME } from "./quantity.ts";
import { type CommonFields, WARMUP_AUTO } from "./schema-common.ts";

/** The tolerated relative difference between the scheduled and the nominal number of requests. */
const REQUESTS_MISSED_MAX = 0.1;

/**
 * All connections send their first request together, and the next one a period later. With many connections
 * at a low rate, the load is idle in between.
 */
interface Load {
  readonly arrival: {
    readonly timetable?:
      | { readonly rate: unknown; readonly connections: number; readonly threads?: number | undefined }
      | undefined;
  };
  readonly stop?: number | undefined;
}

export function timetableWarnings({
  warmup,
  duration,
  workload,
}: Pick<CommonFields, "warmup" | "duration"> & { readonly workload: readonly Load[] }): FieldFinding[] {
  if (warmup === WARMUP_AUTO) return [];
  return workload.flatMap(({ arrival: { timetable }, stop = warmup + duration }, i) => {
    if (timetable === undefined || typeof timetable.rate !== "number") return [];
    const { rate, connections, threads = Math.min(TIMETABLE_THREADS, connections) } = timetable;
    const untilNanos = Math.min(stop, warmup + duration);
    const expected = Math.round((rate * (untilNanos - warmup)) / 1e9);
    const due = dueBetween({ perSecond: rate, connections, threads }, warmup, untilNanos);
    if (Math.abs(due - expected) <= Math.max(1, REQUESTS_MISSED_MAX * expected)) return [];
    const every = formatQuantity(TIME, Math.round((connections / rate) * 1e9));
    const message = `${connections} connections that share ${formatQuantity(RATE, rate)} make a request every ${every} each, all at nearly the same time: ${due} are due in the measured time, not ${expected}; use fewer connections, or poisson`;
    return [{ path: ["workload", i, "arrival", "timetable", "connections"], message }];
  });
}
