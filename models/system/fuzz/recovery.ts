/**
 * The recovery check. A dead system satisfies every safety invariant, so a case that has settled without a failure
 * continues until the system has shown that it works (docs/reference/fuzzing.md, "Recovery").
 */

import type { Simulation } from "../../../sim/simulation.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { describeNanos } from "./describe-nanos.ts";
import type { CaseVerdict } from "./verdict.ts";

export const RECOVERY_RULES = {
  recovery: "after the faults have ended, new operations succeed",
  convergence:
    "after the faults have ended, live replicas catch up, and every view has enough distinct replicas",
  reclamation: "after the faults have ended, records that are no longer needed are trimmed and freed",
} as const;
export type RecoveryRule = keyof typeof RECOVERY_RULES;

/** Whether the first failure is a missed goal. A user's invariant may have the name of one, but fails during the run. */
export const hasFailedRecovery = ({ failures: [first], simulatedNanos }: CaseVerdict): boolean =>
  first !== undefined && Object.hasOwn(RECOVERY_RULES, first.name) && first.atNanos > simulatedNanos;

/** A group of new client operations. It succeeds if `count` operations of each name do. */
export interface Probe {
  readonly operations: readonly string[];
  /** Default: 1. */
  readonly count?: number;
  send(): void;
  isPending(): boolean;
}

/** A goal is reached when its probe has succeeded and it has no obstacle. The probe is repeated until then. */
export interface Goal {
  readonly rule: RecoveryRule;
  readonly probe?: Probe;
  /** Describes what is still missing, or returns undefined. */
  obstacle?(): string | undefined;
}

export interface Recovery {
  /** The time limit of each goal. */
  readonly withinNanos: Nanos;
  /** The goals are pursued in this order. */
  readonly goals: readonly Goal[];
  /** Whether the faults have left enough of the system. It is called if attempts fail. Default: true. */
  isPossible?(): boolean;
}

export interface MissedGoal {
  readonly goal: Goal;
  readonly message: string;
}

const POLL_NANOS_MIN: Nanos = MILLISECOND / 4;
/** Polls and attempts are apart by this fraction of the time so far, so that a long wait needs few of them. */
const BACKOFF = 0.2;
/** Leaves enough attempts for an operation that a healthy system often rejects. */
const POLLS_MIN = 150;
const TRIAL = { successes: 8, failures: 4, pauseNanos: 300 * MILLISECOND };

/** Continues the simulation. Returns the first goal that the system misses, unless it is excused. */
export function pursueGoals(
  simulation: Simulation,
  { withinNanos, goals }: Recovery,
  isExcused: () => boolean,
): MissedGoal | undefined {
  for (const goal of goals) {
    const message = pursue(simulation, goal, withinNanos, isExcused);
    if (message !== undefined) return isExcused() ? undefined : { goal, message };
  }
  return undefined;
}

function pursue(
  simulation: Simulation,
  { probe, obstacle }: Goal,
  withinNanos: Nanos,
  isExcused: () => boolean,
): string | undefined {
  const fromNanos = simulation.nowNanos;
  const untilNanos = fromNanos + withinNanos;
  simulation.watchdog.renewEventLimit();
  let attempts = 0;
  let problem: string | undefined;
  do {
    attempts++;
    const failure = probe && attempt(simulation, probe, untilNanos);
    // The deadline interrupts the last attempt, so an earlier one explains more.
    if (failure !== undefined && problem !== undefined && isOver(simulation, untilNanos)) break;
    problem = failure ?? obstacle?.();
    if (problem === undefined) return undefined;
    // An excused system would use all of its attempts, which takes much longer than its case.
    if (failure !== undefined && attempts === 2 && isExcused()) break;
  } while (wait(simulation, fromNanos, untilNanos) && !(probe && isOver(simulation, untilNanos)));
  const tried = attempts > 1 && probe !== undefined ? ` and ${attempts} attempts` : "";
  const cutShort = simulation.watchdog.isOutOfEvents ? ", when the run reached its event limit" : "";
  return `${problem} (after ${describeNanos(simulation.nowNanos - fromNanos)} without faults${tried}${cutShort})`;
}

/** Sends a probe and waits for it. Returns why it did not succeed. */
function attempt(simulation: Simulation, probe: Probe, untilNanos: Nanos): string | undefined {
  const { operations, count = 1 } = probe;
  const statsOf = (operation: string) => {
    const stats = simulation.recorder.results().find(({ name }) => name === operation);
    return { ok: stats?.count ?? 0, failed: stats?.failed ?? 0, unknown: stats?.unknown ?? 0 };
  };
  const before = operations.map(statsOf);
  const fromNanos = simulation.nowNanos;
  probe.send();
  while (wait(simulation, fromNanos, untilNanos) && probe.isPending()) {}
  for (const [i, operation] of operations.entries()) {
    const { ok, failed, unknown } = statsOf(operation);
    if (ok >= before[i]!.ok + count) continue;
    if (failed > before[i]!.failed) return `a new ${operation} still fails`;
    if (unknown > before[i]!.unknown) return `a new ${operation} still ends with an unknown outcome`;
    return `a new ${operation} ${probe.isPending() ? "is still pending" : "still does not start"}`;
  }
  return undefined;
}

const isOver = ({ nowNanos, watchdog }: Simulation, untilNanos: Nanos): boolean =>
  nowNanos >= untilNanos || watchdog.isOutOfEvents;

/** Runs until the next poll. Returns false if no time or no events are left. */
function wait(simulation: Simulation, fromNanos: Nanos, untilNanos: Nanos): boolean {
  const { nowNanos } = simulation;
  if (isOver(simulation, untilNanos)) return false;
  const pauseNanos = Math.max(
    POLL_NANOS_MIN,
    Math.round(Math.min(BACKOFF * (nowNanos - fromNanos), (untilNanos - fromNanos) / POLLS_MIN)),
  );
  advance(simulation, Math.min(untilNanos, nowNanos + pauseNanos));
  return true;
}

function advance(simulation: Simulation, untilNanos: Nanos): void {
  try {
    simulation.run(untilNanos);
  } catch (error) {
    if (!simulation.watchdog.isOutOfEvents) throw error;
  }
}

/** Whether most attempts succeed. A pause after each failure lets cold starts and elections finish. */
export function usuallySucceeds(simulation: Simulation, probe: Probe, withinNanos: Nanos): boolean {
  let { successes, failures } = TRIAL;
  while (successes > 0 && failures > 0) {
    simulation.watchdog.renewEventLimit();
    if (attempt(simulation, probe, simulation.nowNanos + withinNanos) === undefined) successes--;
    else if (--failures > 0) advance(simulation, simulation.nowNanos + TRIAL.pauseNanos);
  }
  return successes === 0;
}
