/** Applies the recovery check (models/system/fuzz/recovery.ts) to a case that has settled without a failure. */

import { type Case, EMPTY } from "../../models/system/fuzz/case.ts";
import type { Deployed } from "../../models/system/fuzz/fuzzing.ts";
import { type MissedGoal, pursueGoals, usuallySucceeds } from "../../models/system/fuzz/recovery.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";

const NEVER_NANOS: Nanos = 1_000_000 * SECOND;

export function checkRecovery<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  { simulation, recovery }: Deployed,
): MissedGoal | undefined {
  const required = recovery?.();
  if (required === undefined) return undefined;
  // The author of a user's system has declared that its operations succeed.
  let canServe = system.explored?.isUserDefined === true ? true : undefined;
  const isExcused = (): boolean =>
    required.isPossible?.() === false || !(canServe ??= servesWhenNew(system, subject));
  return pursueGoals(simulation, required, isExcused);
}

/**
 * Whether the probes succeed on a new, idle deployment with the built-in rules. If they do not, the settings
 * prevent it, as a timeout below the network's latency does, and the case shows nothing about recovery.
 */
function servesWhenNew<Subject extends Case>({ fuzz }: FuzzTarget<Subject>, subject: Subject): boolean {
  // The requests determine the clients, so they are postponed instead of removed.
  const postponed = (fuzz.lists ?? ["requests"]).map((name) => [
    name,
    (subject[name as keyof Case] as readonly object[]).map((each) => ({ ...each, atNanos: NEVER_NANOS })),
  ]);
  const { mutation, faults, staysDown } = EMPTY;
  const { simulation, recovery } = fuzz.deploy(
    {
      ...subject,
      ...Object.fromEntries(postponed),
      design: undefined,
      defects: [],
      mutation,
      faults,
      staysDown,
    },
    { quietNanos: 0, history: false, isUnchecked: true, periods: () => [], fail() {} },
  );
  simulation.start();
  simulation.run(fuzz.startUpOf(subject));
  const { goals, withinNanos } = recovery!()!;
  return goals.every(({ probe }) => probe === undefined || usuallySucceeds(simulation, probe, withinNanos));
}
