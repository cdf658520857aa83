/** A load that is silent for long though its rate says otherwise. */

import { dueBetween, TIMETABLE_THREADS } from "../../models/system/timetable.ts";
import type { Finding } from "./findings.ts";
import { formatQuantity, RATE, TIME } from "./quantity.ts";
import { type CommonFields, WARMUP_AUTO } from "./schema-common.ts";

/** Of the requests that a rate promises in the measured time, this share may be missing or too many. */
const REQUESTS_MISSED_MAX = 0.1;

/** Connections of a timetable make their first requests together, and the next a period later: many of them at a low rate are silent in between. */
interface Load {
  readonly arrival: {
    readonly timetable?:
      | { readonly rate: unknown; readonly connections: number; readonly threads?: number | undefined }
      | undefined;
  };
  readonly stop?: number | undefined;
}

export function rarelyDue({
  warmup,
  duration,
  workload,
}: Pick<CommonFields, "warmup" | "duration"> & { readonly workload: readonly Load[] }): Finding[] {
  if (warmup === WARMUP_AUTO) return [];
  return workload.flatMap(({ arrival: { timetable }, stop = warmup + duration }, i) => {
    if (timetable === undefined || typeof timetable.rate !== "number") return [];
    const { rate, connections, threads = Math.min(TIMETABLE_THREADS, connections) } = timetable;
    const untilNanos = Math.min(stop, warmup + duration);
    const expected = Math.round((rate * (untilNanos - warmup)) / 1e9);
    const due = dueBetween({ perSecond: rate, connections, threads }, warmup, untilNanos);
    if (Math.abs(due - expected) <= Math.max(1, REQUESTS_MISSED_MAX * expected)) return [];
    const every = formatQuantity(TIME, Math.round((connections / rate) * 1e9));
    const message = `${connections} connections that share ${formatQuantity(RATE, rate)} make a request every ${every} each, all at nearly the same time: ${due} are due in the measured time, not ${expected}; take fewer connections, or poisson`;
    return [{ path: ["workload", i, "arrival", "timetable", "connections"], message }];
  });
}
