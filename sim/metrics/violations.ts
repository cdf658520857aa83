/**
 * Collects the invariant violations of a run. A bug that violates an invariant once often does so at every
 * event, so only the first few violations of each invariant are kept. The rest are counted.
 */

import type { Nanos } from "../units.ts";

/** A violation: the invariant, the time, and a message with what was expected and found. */
export interface Violation<Name extends string = string> {
  readonly invariant: Name;
  readonly atNanos: Nanos;
  readonly message: string;
}

/** The violations of a run. `report` adds one. */
export interface Violations<Name extends string = string> {
  /** The first violations of each invariant, in the order in which they were found. */
  readonly list: Violation<Name>[];
  /** The total number of violations of each violated invariant. */
  readonly counts: Map<Name, number>;
  report(invariant: Name, atNanos: Nanos, message: string): void;
}

const KEPT_MAX = 20;

/** Returns an empty collection, for a checker that observes a run (`SimulationOptions.observer`). */
export function createViolations<Name extends string>(): Violations<Name> {
  const list: Violation<Name>[] = [];
  const counts = new Map<Name, number>();
  return {
    list,
    counts,
    report(invariant, atNanos, message) {
      const count = (counts.get(invariant) ?? 0) + 1;
      counts.set(invariant, count);
      if (count <= KEPT_MAX) list.push({ invariant, atNanos, message });
    },
  };
}
