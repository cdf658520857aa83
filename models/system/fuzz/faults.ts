/** Whom the faults of a case strike. */

import type { Fault, FaultPlan, RepeatedFault, Selector, TimedFault } from "../../../sim/faults/fault.ts";
import type { Case } from "./case.ts";

/** The ends of a fault that select processes. */
const ENDS = ["of", "from", "to", "and"] as const;
type Ends = Partial<Record<(typeof ENDS)[number], Selector>>;

/** All processes that a fault names. */
export const namesOf = (fault: Fault): string[] => ENDS.flatMap((end) => (fault as Ends)[end]?.names ?? []);

/** All parts that a fault strikes. */
export const partsOf = (fault: Fault): string[] => ENDS.flatMap((end) => (fault as Ends)[end]?.part ?? []);

/** A plan in which nothing comes again and again does not speak of it. */
export const planWith = (
  { repeated: _, ...rest }: FaultPlan,
  timed: readonly TimedFault[],
  repeated: readonly RepeatedFault[],
): FaultPlan => ({ ...rest, timed, ...(repeated.length > 0 && { repeated }) });

/** Without faults that strike only processes that there are not, and without naming these in others. */
export function aimedAt<Subject extends Case>(subject: Subject, names: readonly string[]): Subject {
  const there = new Set(names);
  const aimed = <T extends { readonly fault: Fault }>(each: T): T[] => {
    const fault: Record<string, unknown> = { ...each.fault };
    for (const end of ENDS) {
      const selector = fault[end] as Selector | undefined;
      if (selector?.names === undefined) continue;
      const left = selector.names.filter((name) => there.has(name));
      if (left.length === 0) return [];
      fault[end] = { ...selector, names: left };
    }
    return [{ ...each, fault: fault as unknown as Fault }];
  };
  const { timed, repeated = [] } = subject.faults;
  return {
    ...subject,
    faults: planWith(subject.faults, timed.flatMap(aimed), repeated.flatMap(aimed)),
    staysDown: subject.staysDown.filter((name) => there.has(name)),
  };
}
