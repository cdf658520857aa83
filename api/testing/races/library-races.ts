/**
 * Recognises a race that a library such as Effect or RxJS makes without `Promise.race`. A function never waits for an operation whose
 * `await` is missing, but it does wait for the loser of a race if the other operations give no result.
 */

import type { Outcome } from "../../../models/system/operations/trace.ts";
import type { Schedule } from "../schedule.ts";
import { RacePackages } from "./race-packages.ts";
import type { Leftover, Probe, RaceMemory, Started } from "./referees.ts";

export interface RacedRun {
  readonly outcome: Outcome;
  readonly schedule: Schedule;
  /** See `Referees`. */
  readonly leftover: Leftover | undefined;
}

type RunProbe = (schedule: Schedule) => Promise<void>;

/** Each rival costs up to two probes, which delay the report of a real forgotten `await`. */
const RIVALS_MAX = 20;

/** Repeats a run that has failed only because a function has abandoned the loser of a library's race. */
export async function withLibraryRaces<Run extends RacedRun>(
  runTest: () => Promise<Run>,
  runProbe: RunProbe,
  { racers }: RaceMemory,
): Promise<Run> {
  for (;;) {
    const run = await runTest();
    const { leftover, outcome, schedule } = run;
    if (!("error" in outcome) || !leftover?.rivals.length || racers.has(leftover.operation.origin))
      return run;
    const isRacer =
      (await leavesRace(leftover, schedule, runProbe)) && (await canWin(leftover, schedule, runProbe));
    racers.set(leftover.operation.origin, isRacer);
    if (!isRacer) return run;
  }
}

/** Whether the function returns while a race still has an open branch. That branch need not be the leftover's. */
async function leavesRace(leftover: Leftover, schedule: Schedule, runProbe: RunProbe): Promise<boolean> {
  const packages = new RacePackages();
  const probe: Probe = { leftover, planned: [], withheld: new Set(), packages, hasReturned: false };
  await runProbe({ ...schedule, probe }).finally(() => packages.stop());
  return packages.haveLoser;
}

/** Whether the function can return with the leftover's result when it could not without that result. */
async function canWin(leftover: Leftover, schedule: Schedule, runProbe: RunProbe): Promise<boolean> {
  // A fault can make an operation fail or miss a deadline, although it could otherwise win the race.
  const faults = schedule.faults.filter(
    ({ method, call }) => method !== leftover.method || call !== leftover.call,
  );
  async function probeWithout(...planned: Started[]): Promise<Probe> {
    const probe: Probe = { leftover, planned, withheld: new Set(), hasReturned: false };
    await runProbe({ ...schedule, faults, probe });
    return probe;
  }
  // These are the other participants of a larger race, or other operations without an `await`.
  const needless: Started[] = [];
  for (const rival of leftover.rivals.slice(0, RIVALS_MAX)) {
    // A probe can leave a module in a state that makes later probes wait. In this order, that cannot look like a race.
    const control = await probeWithout(...needless, rival, leftover.operation);
    if (control.hasReturned) needless.push(rival);
    else if (control.withheld.delete(leftover.operation)) {
      const { hasReturned, withheld } = await probeWithout(...needless, rival);
      if (hasReturned && withheld.isSupersetOf(control.withheld)) return true;
    }
  }
  return false;
}
