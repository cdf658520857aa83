import type { Case } from "../../models/system/fuzz/case.ts";
import type { FuzzTarget } from "../../models/system/system.ts";

/** What people compare cases by: faults and orders, and what its system counts. */
export const sizeOf = <Subject extends Case>(
  { fuzz: { sizeOf: countedIn, ordersIn } }: FuzzTarget<Subject>,
  subject: Subject,
): Readonly<Record<string, number>> => ({
  faults:
    subject.faults.timed.length + (subject.faults.repeated?.length ?? 0) + (ordersIn?.(subject) ?? []).length,
  ...countedIn(subject),
});

/** `2 faults, 7 operations, 1 node` */
export const describeSize = (size: Readonly<Record<string, number>>): string =>
  Object.entries(size)
    .map(([what, count]) => `${count} ${count === 1 ? what.slice(0, -1) : what}`)
    .join(", ");
