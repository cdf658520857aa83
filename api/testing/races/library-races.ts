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
  const run = await runTest();
  const { leftover, outcome, schedule } = run;
  if (!("error" in outcome) || !leftover?.rivals.length || racers.has(leftover.key)) return run;
  const packages = new RacePackages();
  await probed({ leftover, planned: [], packages }, schedule, runProbe);
  const losers = packages.openBranches();
  const isRacer = losers.size > 0 && (await canWin(leftover, losers, schedule, runProbe));
  racers.set(leftover.key, isRacer);
  if (!isRacer) return run;
  const repeated = await withLibraryRaces(runTest, runProbe, { racers });
  if (!packages.havePendingEffect) return repeated;
  // An `Effect.runPromise` lacks its `await`, so the run must fail. Another leftover is more likely to belong to it than a possible winner.
  racers.delete(leftover.key);
  return "error" in repeated.outcome && repeated.leftover !== undefined ? repeated : run;
}

async function probed(
  plan: Pick<Probe, "leftover" | "planned" | "packages">,
  schedule: Schedule,
  runProbe: RunProbe,
): Promise<Probe> {
  const probe: Probe = { ...plan, withheld: new Set(), hasReturned: false };
  await runProbe({ ...schedule, probe }).finally(() => plan.packages?.stop());
  return probe;
}

/** Whether the function can return with the leftover's result when it could not without it, because one of the branches `losers` then wins. */
async function canWin(
  leftover: Leftover,
  losers: ReadonlySet<number>,
  schedule: Schedule,
  runProbe: RunProbe,
): Promise<boolean> {
  // A fault can make an operation fail or miss a deadline, although it could otherwise win the race.
  const faults = schedule.faults.filter(
    ({ method, call }) => method !== leftover.method || call !== leftover.call,
  );
  const probeWithout = (planned: Started[], packages?: RacePackages): Promise<Probe> =>
    probed({ leftover, planned, packages }, { ...schedule, faults }, runProbe);
  // These are the other participants of a larger race, or other operations without an `await`.
  const needless: Started[] = [];
  for (const rival of leftover.rivals.slice(0, RIVALS_MAX)) {
    // The probe without the leftover comes first. If it leaves a module in a state that blocks the second probe, that looks like no race.
    const control = await probeWithout([...needless, rival, leftover.operation]);
    if (control.hasReturned) needless.push(rival);
    else if (control.withheld.delete(leftover.operation)) {
      const packages = new RacePackages();
      const { hasReturned, withheld } = await probeWithout([...needless, rival], packages);
      const isComparable = hasReturned && withheld.isSupersetOf(control.withheld);
      if (isComparable && !losers.isSubsetOf(packages.openBranches())) return true;
    }
  }
  return false;
}
