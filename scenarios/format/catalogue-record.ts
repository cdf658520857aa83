/** The recorded outcome and cost of each built-in scenario. `npm run catalogue` writes the record. */

import record from "../catalogue-record.json" with { type: "json" };

export interface RecordedRun {
  /** The exit status of `bokisim run NAME`. */
  readonly status: number;
  /** The first paragraph of the summary. */
  readonly headline: string;
  /** Summed over all variants and replications. */
  readonly events: number;
  /** User and system time of all threads, including the start-up and the report. */
  readonly cpuSeconds: number;
}

export const CATALOGUE_RECORD: Readonly<Record<string, RecordedRun>> = record;

/**
 * Formats a scenario's CPU time, or returns "" if none is recorded. The steps are coarse, because machines
 * differ by a factor of two.
 */
export function approximateTime(cpuSeconds: number | undefined): string {
  if (cpuSeconds === undefined) return "";
  if (cpuSeconds >= 55) return `${Math.round(cpuSeconds / 60)} min`;
  const stepSeconds = cpuSeconds < 20 ? 5 : 10;
  return `${Math.max(1, Math.round(cpuSeconds / stepSeconds)) * stepSeconds} s`;
}
