import type { Case } from "../../models/system/fuzz/case.ts";
import type { FuzzTarget } from "../../models/system/system.ts";

/** Returns the size of a case: its faults and reconfigurations, plus the system's own counts. */
export const sizeOf = <Subject extends Case>(
  { fuzz: { sizeOf: countedIn, otherEvents } }: FuzzTarget<Subject>,
  subject: Subject,
): Readonly<Record<string, number>> => ({
  faults:
    subject.faults.timed.length +
    (subject.faults.repeated?.length ?? 0) +
    (otherEvents?.(subject) ?? []).length,
  ...countedIn(subject),
});

/** Formats a size as `2 faults, 7 operations, 1 node`. */
export const describeSize = (size: Readonly<Record<string, number>>): string =>
  Object.entries(size)
    .map(([what, count]) => `${count} ${count === 1 ? what.slice(0, -1) : what}`)
    .join(", ");
