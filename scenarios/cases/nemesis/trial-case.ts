/** Turns a trial run that injects faults into the case that repeats it. */

import type { Case } from "../../../models/system/fuzz/case.ts";
import { holdOf, planWith } from "../../../models/system/fuzz/faults.ts";
import type { Deployed } from "../../../models/system/fuzz/fuzzing.ts";
import type { FuzzTarget } from "../../../models/system/system.ts";
import type { TimedFault } from "../../../sim/faults/fault.ts";
import type { Nanos } from "../../../sim/units.ts";
import { planOf } from "../run-case.ts";
import { type Recorded, Recording } from "./recording.ts";
import { type Guard, type Trial, trialRun } from "./trial-run.ts";

/** Runs `planned` until just before it heals, with a trial that adds faults. */
export function recordTrial<Subject extends Case, Result>(
  system: FuzzTarget<Subject>,
  planned: Subject,
  isChecked: boolean,
  attach: (deployed: Deployed, recording: Recording, guard: Guard) => Trial<Result>,
): Result {
  const { healNanos, requests } = planned;
  const startUpNanos = system.fuzz.startUpOf(planned);
  const faults = planOf(planned, startUpNanos);
  const requestNanos = requests.map(({ atNanos }) => atNanos);
  return trialRun(system, planned, { untilNanos: healNanos - 1, isChecked }, (deployed, guard) =>
    attach(deployed, new Recording(deployed, { startUpNanos, healNanos, faults, requestNanos }), guard),
  );
}

/** Adds what the trial recorded, and cuts the case off where the trial run ended. */
export function caseOf<Subject extends Case>(
  system: FuzzTarget<Subject>,
  planned: Subject,
  { faults, requestNanos, endNanos }: Recorded,
): Subject {
  const timed = [...planned.faults.timed, ...faults].sort((a, b) => a.atNanos - b.atNanos);
  const requests = planned.requests.map((request, index) => ({ ...request, atNanos: requestNanos[index]! }));
  return endedAt(system, { ...planned, requests, faults: { ...planned.faults, timed } }, endNanos);
}

/**
 * Drops the faults and requests that begin after a time, and heals the other faults then. The run stays the same
 * until that time.
 */
export function endedAt<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  endNanos: Nanos,
): Subject {
  if (endNanos >= subject.healNanos) return subject;
  const { timed, repeated = [] } = subject.faults;
  const faults = planWith(
    subject.faults,
    timed.filter(({ atNanos }) => atNanos < endNanos).map((each) => heldAtMost(each, endNanos)),
    repeated.filter(({ fromNanos }) => fromNanos <= endNanos),
  );
  // The deployment depends on the requests, so it keeps some of the late ones, at the end.
  const processesWith = (requests: Subject["requests"]): number =>
    system.fuzz.namesIn({ ...subject, requests }).length;
  const { hasOpenings = false } = system.fuzz.longRuns!;
  const all = processesWith(subject.requests);
  const requests = subject.requests.filter(({ atNanos }) => atNanos < endNanos);
  for (const request of subject.requests.filter(({ atNanos }) => atNanos >= endNanos)) {
    const before = processesWith(requests);
    if (hasOpenings && before === all) break;
    if (!hasOpenings || processesWith([...requests, request]) > before)
      requests.push({ ...request, atNanos: endNanos });
  }
  return { ...subject, requests, faults, healNanos: endNanos };
}

/**
 * A busy system uses up its events early, and could not afford to wait for messages that are held many times
 * longer than the case lasts. The messages still arrive after the end, so nothing changes before it.
 */
function heldAtMost(timed: TimedFault, nanos: Nanos): TimedFault {
  const { fault } = timed;
  if (fault.kind !== "link" || holdOf(fault) <= nanos) return timed;
  const rule = { ...fault.rule, extraLatency: { kind: "constant", value: nanos } } as const;
  return { ...timed, fault: { ...fault, rule } };
}
