/** Warns of faults that a case lists, but that do not happen as written. Hand-written cases often have them. */

import type { Case } from "../../models/system/fuzz/case.ts";
import { planOf } from "./run-case.ts";

export function planWarnings(subject: Case): string[] {
  const { healNanos, staysDown } = subject;
  const { timed, repeated = [], healAtNanos } = planOf(subject, 0);
  const starts = [
    ...timed.map(({ atNanos }) => atNanos),
    // A recurring fault first occurs after one gap. A random gap is not known before the run.
    ...repeated.map(
      ({ fromNanos, everyNanos: gap }) => fromNanos + (gap.kind === "constant" ? gap.value : 0),
    ),
  ];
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
