/**
 * The forms in which a system declares an invariant (docs/guides/custom-protocol.md). They are plain
 * values that know nothing of a simulation. checker.ts evaluates them during a run.
 */

import type { Address } from "../../sim/machine.ts";
import type { HistoryEvent } from "../../sim/metrics/recorder.ts";

/** The roles that a predicate reads, each with its machine. The machine supplies the type of the state. */
export type Roles = Readonly<Record<string, { start(config: never, out: never): unknown }>>;

/** A process that is up. Do not modify its state. */
export interface LiveProcess<State> {
  /** The name that reports use, such as `participant-2`. */
  readonly name: string;
  readonly address: Address;
  readonly state: State;
}

/** For each role, its processes that are up, in the order in which they were added. */
export type LiveProcesses<R extends Roles> = {
  readonly [Role in keyof R]: readonly LiveProcess<ReturnType<R[Role]["start"]>>[];
};

/** The result of a predicate: true if the invariant holds, and otherwise false or a message. */
export type PredicateResult = boolean | string;

/** Returns the message of the violation, or undefined if the predicate held. */
export const violationIn = (result: PredicateResult): string | undefined =>
  result === true ? undefined : result || "the predicate is false";

/** An invariant over the states of processes. Create one with `always` or `eventually`. */
export interface StateInvariant {
  readonly form: "always" | "eventually";
  readonly description: string;
  readonly roles: Roles;
  holds(processes: LiveProcesses<Roles>): PredicateResult;
}

/** An invariant over the client history. Create one with `history`. */
export interface HistoryInvariant {
  readonly form: "history";
  readonly description: string;
  holds(events: readonly HistoryEvent[], nameOf: (address: Address) => string): PredicateResult;
}

/** A situation that a campaign must reach. Create one with `sometimes`. */
export interface Situation {
  readonly form: "sometimes";
  readonly description: string;
  readonly roles: Roles;
  holds(processes: LiveProcesses<Roles>): boolean;
}

/** An invariant with its predicate. */
export type Invariant = StateInvariant | HistoryInvariant;

/** A system's invariants by name. A string describes an invariant that the `check` callback reports. */
export type Invariants = Readonly<Record<string, string | Invariant | Situation>>;

/** Declares a safety property. It is evaluated whenever a process of `roles` steps, starts or crashes. */
export const always = <R extends Roles>(
  description: string,
  roles: R,
  holds: (processes: LiveProcesses<R>) => PredicateResult,
): StateInvariant => ({ form: "always", description, roles, holds });

/**
 * Declares a liveness property. After faults and load have stopped, the property must become true, and must
 * not become permanently false. The load can stop at any moment, even before the first operation.
 */
export const eventually = <R extends Roles>(
  description: string,
  roles: R,
  holds: (processes: LiveProcesses<R>) => PredicateResult,
): StateInvariant => ({ form: "eventually", description, roles, holds });

/**
 * Declares a property of the client history, such as linearizability. It must hold wherever a run can end, so
 * it must allow operations that end as `unknown` because their client crashed or gave up.
 */
export const history = (description: string, holds: HistoryInvariant["holds"]): HistoryInvariant => ({
  form: "history",
  description,
  holds,
});

/**
 * Declares a situation that some run must reach, such as a third leader, for a pass to mean something. It is
 * evaluated like `always`. No single run violates it.
 */
export const sometimes = <R extends Roles>(
  description: string,
  roles: R,
  holds: (processes: LiveProcesses<R>) => boolean,
): Situation => ({ form: "sometimes", description, roles, holds });

/** Returns the description of each invariant that a run can violate. */
export const descriptionsOf = (invariants: Invariants = {}): Record<string, string> =>
  Object.fromEntries(
    Object.entries(invariants)
      .filter(([, each]) => !isSituation(each))
      .map(([name, each]) => [name, isDeclared(each) ? each.description : (each as string)]),
  );

/** Returns the invariants that have a predicate, with their names. */
export const predicatesOf = (invariants: Invariants = {}): [name: string, invariant: Invariant][] =>
  Object.entries(invariants).flatMap(([name, each]) => (isDeclared(each) ? [[name, each]] : []));

export const situationsOf = (invariants: Invariants = {}): [name: string, situation: Situation][] =>
  Object.entries(invariants).flatMap(([name, each]) => (isSituation(each) ? [[name, each]] : []));

const isSituation = (each: Invariants[string]): each is Situation =>
  (each as Situation)?.form === "sometimes";

const isDeclared = (each: Invariants[string]): each is Invariant =>
  typeof each === "object" && each !== null && !isSituation(each);
