/** Reads and edits the targets of a case's faults. */

import type { Fault, FaultPlan, RepeatedFault, Selector, TimedFault } from "../../../sim/faults/fault.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { Case } from "./case.ts";

/** The fields of a fault that select processes. */
const ENDS = ["of", "from", "to", "and"] as const;
type Ends = Partial<Record<(typeof ENDS)[number], Selector>>;

/** All processes that a fault names. */
export const namesOf = (fault: Fault): string[] => ENDS.flatMap((end) => (fault as Ends)[end]?.names ?? []);

/** The named senders and receivers of a partition or a link fault. @internal */
export function endsOf(fault: Fault): {
  readonly from: readonly string[];
  readonly to: readonly string[];
  readonly isTwoWay: boolean;
} {
  const { of, from, to = from } = fault as Ends;
  const isTwoWay =
    fault.kind === "link" ? fault.bothWays === true : "shape" in fault && fault.shape !== "oneWay";
  return { from: of?.names ?? [], to: to?.names ?? [], isTwoWay };
}

/** Returns the fault with other names for its processes. @internal */
export function renamed(fault: Fault, nameOf: (name: string) => string): Fault {
  const ends = ENDS.flatMap((end) => {
    const selector = (fault as Ends)[end];
    return selector?.names === undefined ? [] : [[end, { ...selector, names: selector.names.map(nameOf) }]];
  });
  return { ...fault, ...Object.fromEntries(ends) };
}

/** Returns the timed faults, and each recurring fault as if it lasted from its start. @internal */
export const begunFaults = ({ timed, repeated = [] }: FaultPlan): TimedFault[] => [
  ...timed,
  ...repeated.map(({ fromNanos, fault }) => ({ atNanos: fromNanos, fault })),
];

/** All roles, such as `primary`, that a fault targets. */
export const partsOf = (fault: Fault): string[] => ENDS.flatMap((end) => (fault as Ends)[end]?.part ?? []);

/** Returns the plan with other faults. Omits `repeated` if it is empty, to keep case files short. */
export const planWith = (
  { repeated: _, ...rest }: FaultPlan,
  timed: readonly TimedFault[],
  repeated: readonly RepeatedFault[],
): FaultPlan => ({ ...rest, timed, ...(repeated.length > 0 && { repeated }) });

/** Restricts a case's faults to the named processes. Drops a fault if none of its targets remains. */
export function restrictFaults<Subject extends Case>(subject: Subject, names: readonly string[]): Subject {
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

/** Returns the constant delay that a fault adds to messages, or 0. @internal */
export const holdOf = (fault: Fault): Nanos =>
  fault.kind === "link" && fault.rule.extraLatency?.kind === "constant" ? fault.rule.extraLatency.value : 0;

/** Returns an upper bound for the time that a message is held. The delays of overlapping faults add up. @internal */
export function longestHold(timed: readonly TimedFault[]): Nanos {
  const holding = timed.filter(({ fault }) => holdOf(fault) > 0);
  const heldAt = (nanos: Nanos): Nanos =>
    holding
      .filter(({ atNanos, forNanos = Infinity }) => atNanos <= nanos && nanos <= atNanos + forNanos)
      .reduce((sum, { fault }) => sum + holdOf(fault), 0);
  return Math.max(0, ...holding.map(({ atNanos }) => heldAt(atNanos)));
}
