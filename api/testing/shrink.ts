/** Shrinks the schedule of a failing run. */

import type { Run } from "./run.ts";
import type { Schedule } from "./schedule.ts";

/** The interleavings in which shrinking looks for the same failure without any fault. */
const FAULT_FREE_ATTEMPTS = 8;

export const hasFailed = ({ outcome, inconclusive }: Run): boolean =>
  "error" in outcome && inconclusive === undefined;

/** Removes faults and delays from a failing run, for as long as it still fails. */
export async function shrunk(
  failed: Run,
  run: (schedule: Schedule) => Promise<Run>,
  mayRace: boolean,
): Promise<Run> {
  const { seed, hasDelays, isSpread, faults } = failed.schedule;
  const races = Array.from(
    { length: mayRace && faults.length > 0 ? FAULT_FREE_ATTEMPTS : 0 },
    (_, i) => seed + 1 + i,
  );
  const smaller: Schedule[] = [
    ...(faults.length > 1 || hasDelays
      ? faults.map((fault) => ({ ...failed.schedule, faults: faults.filter((each) => each !== fault) }))
      : []),
    ...races.map((other) => ({ seed: other, hasDelays: true, faults: [] })),
    ...(hasDelays ? [{ ...failed.schedule, hasDelays: false }] : []),
    ...(isSpread ? [{ ...failed.schedule, isSpread: false }] : []),
    // A failure names an overlap only if the stall alone does not cause it.
    ...faults.flatMap((fault, i) =>
      fault.kind === "overlap"
        ? { ...failed.schedule, faults: faults.with(i, { ...fault, kind: "stall" }) }
        : [],
    ),
  ];
  for (const schedule of smaller) {
    const result = await run(schedule);
    if (hasFailed(result)) return shrunk(result, run, false);
  }
  return failed;
}
