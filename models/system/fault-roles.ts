/** Describes the rows of a system's fault matrix (docs/reference/experiments.md, "Fault matrix"). */

import type { Nanos } from "../../sim/units.ts";

/** A row's name, and the fault target that represents it, in the words of a scenario file. @internal */
export interface FaultRole {
  readonly role: string;
  readonly target: string;
}

/** @internal */
export interface FaultRoles {
  /**
   * Returns the rows that a process belongs to, or undefined for the row of its own role. A busy process of a row
   * represents it.
   */
  rowsOf?(process: { readonly name: string; readonly role: string }): readonly FaultRole[] | undefined;
  /** The roles whose holders only a run can tell, by `Running.holdersOf`. They take precedence. */
  readonly dynamic?: readonly string[];
  /** The processes whose crash the model does not cover. */
  readonly neverCrashing?: readonly string[];
  /** The longest time that the system may need to notice a failure. */
  readonly detectionNanos: Nanos;
}
