/**
 * A case: everything that determines one run of a campaign, as plain data, whichever system it is of. It crosses threads, is drawn from a seed,
 * written into a file (case-file.ts), run under every check (run-case.ts) and made smaller by leaving parts out (shrink.ts). What a system adds
 * to all that is its `Fuzzing` (fuzzing.ts).
 *
 * What differs from the case of nothing is spelled out and nothing else, so that a small case is a short text.
 */

import type { FaultPlan } from "../../../sim/faults/fault.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import { MICROSECOND, type Nanos } from "../../../sim/units.ts";

/** What is the same in cases of all systems. */
export interface CommonCase {
  readonly seed: number;
  /** Whether simultaneous events take a random order instead of that in which they were scheduled. */
  readonly shuffleTies: boolean;
  /** Whether steps take CPU time and messages have sizes; else only links, disks and timers take time. */
  readonly costs: boolean;
  /** Times count from the moment the deployment is up, here and wherever a case has some. */
  readonly faults: FaultPlan;
  /** What lasts ends here, and the deployment is whole again, but for those that stay down. */
  readonly healNanos: Nanos;
  /** Processes that a crash of the plan strikes and that never come back. */
  readonly staysDown: readonly string[];
}

/** Something that clients ask for. */
export interface CaseRequest {
  readonly atNanos: Nanos;
}

export interface Case extends CommonCase {
  readonly system: string;
  /** The bug that is switched on, or `none`. */
  readonly mutation: string;
  /** How many processes there are of a kind, where settings do not say it. What is left out is as always, here and in the next two. */
  readonly population: object;
  readonly settings: object;
  readonly network: object;
  /** What clients ask for, in the words of the system. */
  readonly requests: readonly CaseRequest[];
}

/** What a system takes of these is for it to say. */
export interface Given extends Partial<Pick<Case, "population" | "settings" | "network">> {
  readonly defects?: readonly string[];
}

/** What a campaign has in common with each of its cases, and what all of these have. */
export interface Campaign {
  readonly system: string;
  readonly seed: number;
  /** The bug that is switched on, or `none`. */
  readonly mutation: string;
  /** Only requests: nothing goes wrong. */
  readonly calm: boolean;
  /** Parts of cases that are given and not drawn, and whatever else the system draws by. */
  readonly given: Given;
}

/** @internal */
export const EMPTY = {
  seed: 1,
  mutation: "none",
  shuffleTies: false,
  costs: false,
  population: {},
  settings: {},
  network: {},
  requests: [],
  faults: { timed: [] },
  healNanos: 0,
  staysDown: [],
} as const satisfies Omit<Case, "system">;

/** Delays of links where a case says nothing of them. @internal */
export const LATENCY: Distribution = { kind: "exponential", mean: 60 * MICROSECOND, floor: 20 * MICROSECOND };

/** @internal */
export const hasFaults = ({ timed, repeated = [] }: FaultPlan): boolean => timed.length + repeated.length > 0;
