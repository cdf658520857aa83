/** Warns of faults that a case lists, but that do not happen as written. Hand-written cases often have them. */

import type { Case } from "../../models/system/fuzz/case.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import type { FaultPeriod } from "../../sim/faults/fault.ts";
import { planOf } from "./run-case.ts";

export function planWarnings(subject: Case): string[] {
  const { healNanos, staysDown } = subject;
  const { timed, repeated = [], healAtNanos } = planOf(subject, 0);
  const starts = startsOf(subject);
  const late = starts.filter((nanos) => nanos >= healNanos).length;
  const warnings: string[] = [];
  if (late > 0) {
    const effect =
      healAtNanos === undefined
        ? "late, and may last no time or never start, because faults heal"
        : "not injected, because all faults end";
    warnings.push(
      `${late === 1 ? "1 fault is" : `${late} faults are`} ${effect} at healNanos, which is ${healNanos}. Raise it above ${Math.max(...starts)}.`,
    );
  }
  if (staysDown.length > 0 && repeated.length > 0)
    warnings.push("The nodes in staysDown restart at healNanos, because the case has a recurring fault.");
  const crashed = timed.flatMap(({ fault }) => (fault.kind === "crash" ? (fault.of.names ?? []) : []));
  for (const name of staysDown.filter((each) => !crashed.includes(each)))
    warnings.push(`"${name}" does not stay down, because no timed crash names it. Check staysDown.`);
  return warnings;
}

/** Returns the earliest time of each fault, in the order of `FaultPeriod.index`. */
function startsOf({ faults: { timed, repeated = [] } }: Case): number[] {
  return [
    ...timed.map(({ atNanos }) => atNanos),
    // A recurring fault first occurs after one gap. A random gap is not known before the run.
    ...repeated.map(
      ({ fromNanos, everyNanos: gap }) => fromNanos + (gap.kind === "constant" ? gap.value : 0),
    ),
  ];
}

/** Returns the warnings that only a run can give: about faults that did not occur, or that break an assumption. */
export function occurrenceWarnings(
  { name, fuzz }: FuzzTarget,
  subject: Case,
  periods: readonly FaultPeriod[],
  hasPassed = true,
): string[] {
  const { timed, repeated = [] } = subject.faults;
  const starts = startsOf(subject);
  const absent = [...timed, ...repeated].flatMap(({ fault }, i) => {
    // `planWarnings` covers a late fault.
    if (starts[i]! >= subject.healNanos || periods.some(({ index }) => index === i)) return [];
    return i < timed.length
      ? `faults.timed.${i} (${fault.kind}) never occurred, because no process matched its target.`
      : `faults.repeated.${i - timed.length} (${fault.kind}) never occurred. It needs a target, and one gap of everyNanos between fromNanos and both untilNanos and healNanos.`;
  });
  const crashed = (fuzz.neverFailingIn?.(subject) ?? []).filter((process) =>
    periods.some(({ fault, struck }) => fault.kind === "crash" && struck.includes(process)),
  );
  return [
    ...(hasPassed ? absent : []),
    ...crashed.map(
      (process) =>
        `${process} crashes, but ${name} assumes that it never fails. A failure that follows is not a bug of ${name}.`,
    ),
  ];
}
