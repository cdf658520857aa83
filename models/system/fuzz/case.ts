/**
 * A case is plain data that fully determines one fuzz run of any system. scenarios/cases/ generates it from a
 * seed, runs it, shrinks it and saves it. The system contributes its own parts through `Fuzzing`
 * (fuzzing.ts).
 *
 * A case lists only the values that differ from the defaults, so that a shrunk case is a short file.
 */

import type { FaultPlan } from "../../../sim/faults/fault.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import { MICROSECOND, type Nanos } from "../../../sim/units.ts";
import type { CampaignFault, OptionalFault } from "./fault-kinds.ts";

/** The fields that have the same meaning for every system. */
export interface CommonCase {
  readonly seed: number;
  /** Whether simultaneous events run in random order instead of the order in which they were scheduled. */
  readonly shuffleTies: boolean;
  /**
   * Whether steps use CPU time and messages have sizes. Otherwise only links, disks and timers cause delay.
   */
  readonly costs: boolean;
  /** All times in a case count from the end of the deployment's start-up. */
  readonly faults: FaultPlan;
  /** The time at which all faults heal. Crashed processes restart, except those in `staysDown`. */
  readonly healNanos: Nanos;
  /** The processes that never restart after a crash. */
  readonly staysDown: readonly string[];
}

/** A client request. */
export interface CaseRequest {
  readonly atNanos: Nanos;
}

export interface Case extends CommonCase {
  readonly system: string;
  /** The name of a loaded design. Default: the built-in rules. */
  readonly design?: string | undefined;
  /** The name of the injected bug, or `none`. */
  readonly mutation: string;
  /**
   * The number of processes of each role, unless settings determine it. Here and in `settings` and `network`,
   * an omitted value has its default.
   */
  readonly population: object;
  readonly settings: object;
  readonly network: object;
  /** The client requests, in the system's own format. */
  readonly requests: readonly CaseRequest[];
}

/** Fixed values for the cases of a campaign. Each system decides which of them it uses. */
export interface Given extends Partial<Pick<Case, "population" | "settings" | "network">> {
  readonly defects?: readonly string[];
}

/** The parameters of a campaign, from which all its cases are generated. */
export interface Campaign {
  readonly system: string;
  /** The name of a loaded design. Default: the built-in rules. */
  readonly design?: string | undefined;
  readonly seed: number;
  /** The name of the injected bug, or `none`. */
  readonly mutation: string;
  /** Whether to generate fault-free cases. */
  readonly calm: boolean;
  /** Kinds of fault to inject in addition to the system's own fault model, as with `fuzz --faults`. */
  readonly faults?: readonly OptionalFault[] | undefined;
  /** The kinds of fault that the campaign's scenario lists. The optional ones are injected like `faults`. */
  readonly scenarioFaults?: readonly CampaignFault[] | undefined;
  /**
   * The parts of cases that are fixed instead of generated, and any other parameters of the system's
   * generator.
   */
  readonly given: Given;
  /** The `Drawing.spanNanos` of every case. Default: random. */
  readonly spanNanos?: Nanos | undefined;
  /** In a short run, faults begin within this time. Default: the time that the requests take. */
  readonly faultSpanNanos?: Nanos | undefined;
  /** The maximum number of faults that a short run draws from the system's `risks`. */
  readonly faultsMax?: number | undefined;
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

/** The default link latency of a case. @internal */
export const LATENCY: Distribution = { kind: "exponential", mean: 60 * MICROSECOND, floor: 20 * MICROSECOND };

/** @internal */
export const hasFaults = ({ timed, repeated = [] }: FaultPlan): boolean => timed.length + repeated.length > 0;
