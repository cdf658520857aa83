/** Classifies the operations that are still pending when a run ends: killed, stuck or waiting. */

import { hasCrashedSince } from "../../models/system/fuzz/settling.ts";
import { ALL_REQUESTS, isKindOfRequest } from "../../models/system/run/operation-names.ts";
import type { Running } from "../../models/system/run/running.ts";
import type { FaultPeriod } from "../../sim/faults/fault.ts";
import type { OperationId } from "../../sim/machine.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import type { UnsuccessfulStarts } from "../result/time-bins.ts";

/** A pending operation is stuck after this time, and after this multiple of its lowest median latency. */
export const STUCK_NANOS: Nanos = SECOND;
const STUCK_MEDIANS = 10;

/** Returns the operations that are still pending because a fault killed their function. */
export function killedIn(
  { simulation, hasForgotten }: Running,
  periods: readonly FaultPeriod[],
): Set<OperationId> {
  const killed = simulation.recorder
    .pending()
    .filter(
      ({ process, stepNanos, operation }) =>
        hasCrashedSince(periods, simulation.processes[process]!.name, stepNanos) ||
        hasForgotten?.(process, operation),
    );
  return new Set(killed.map(({ operation }) => operation));
}

/** Returns twice the longest latency so far, but at least `STUCK_NANOS`. */
export const longWaitOf = ({ recorder }: Simulation): Nanos =>
  recorder.results().reduce((longest, { maxNanos }) => Math.max(longest, 2 * maxNanos), STUCK_NANOS);

export type Pending = ReturnType<Running["simulation"]["recorder"]["pending"]>;

/**
 * Selects pending operations, and judges each request by its own kind. A client begins two operations for a request, one
 * directly after the other: `request`, and then that of its kind.
 */
export function selectByKind(all: Pending, select: (judged: Pending) => Pending): Pending {
  const kinds = new Set(all.flatMap(({ name, operation }) => (isKindOfRequest(name) ? operation : [])));
  const judgedAs = ({ name, operation }: Pending[number]): OperationId =>
    name === ALL_REQUESTS && kinds.has(operation + 1) ? operation + 1 : operation;
  const selected = new Set(select(all.filter((each) => judgedAs(each) === each.operation)).map(judgedAs));
  return all.filter((each) => selected.has(judgedAs(each)));
}

/** Returns the operations pending at the end that were killed, or have waited too long to be in progress. */
export function unansweredIn(
  { simulation, loopingSince }: Running,
  killed: ReadonlySet<OperationId>,
  stuckNanos: Nanos,
): Pending {
  const stuckBeforeNanos = simulation.nowNanos - stuckNanos;
  const looping = new Set(loopingSince?.(stuckBeforeNanos));
  // An operation that takes seconds even at its best is not stuck after one.
  const usualNanos = new Map(
    simulation.recorder.results().map(({ name, p50Nanos }) => {
      const medians = p50Nanos.filter((each) => each !== null);
      return [name, medians.length === 0 ? 0 : medians.reduce((least, each) => Math.min(least, each))];
    }),
  );
  const isStuck = (name: string, startNanos: Nanos): boolean =>
    startNanos <
    Math.min(stuckBeforeNanos, simulation.nowNanos - STUCK_MEDIANS * (usualNanos.get(name) ?? 0));
  return selectByKind(simulation.recorder.pending(), (judged) =>
    judged.filter(
      ({ operation, name, startNanos }) =>
        !looping.has(operation) && (killed.has(operation) || isStuck(name, startNanos)),
    ),
  );
}

export function unsuccessfulStartsOf(
  { simulation, startUpNanos }: Running,
  unanswered: Pending,
): UnsuccessfulStarts {
  const starts = new Map<string, Nanos[]>();
  for (const { name, unsuccessfulStartsNanos } of simulation.recorder.results())
    starts.set(
      name,
      unsuccessfulStartsNanos.map((nanos) => nanos - startUpNanos),
    );
  for (const { name, startNanos } of unanswered) starts.get(name)?.push(startNanos - startUpNanos);
  return starts;
}

/** Returns the pending operations, except those that loop by design. */
export function awaitedIn({ simulation, loopingSince }: Running): Pending {
  const looping = new Set(loopingSince?.(simulation.nowNanos - STUCK_NANOS));
  return simulation.recorder.pending().filter(({ operation }) => !looping.has(operation));
}

/** Returns those of them that a fault has not killed. */
export const waitingIn = (running: Running, killed: ReadonlySet<OperationId>): Pending =>
  awaitedIn(running).filter(({ operation }) => !killed.has(operation));

export const agesOf = (
  { nowNanos }: Simulation,
  waiting: Pending,
): { operation: string; agesNanos: Nanos[] }[] =>
  [...Map.groupBy(waiting, ({ name }) => name)].map(([operation, own]) => ({
    operation,
    agesNanos: own.map(({ startNanos }) => nowNanos - startNanos),
  }));

export const countsOf = (names: readonly string[]): [name: string, count: number][] =>
  [...Map.groupBy(names, (name) => name)].map(([name, all]) => [name, all.length]);

/**
 * Counts the operations pending at the end: `stuck` if their function is still waiting, `lost` if it was
 * killed.
 */
export function unfinished(
  unanswered: Pending,
  killed: ReadonlySet<OperationId>,
): Record<"stuck" | "lost", { operation: string; count: number }[]> {
  const stuck = new Map<string, number>();
  const lost = new Map<string, number>();
  for (const { name, operation } of unanswered) {
    if (killed.has(operation)) lost.set(name, (lost.get(name) ?? 0) + 1);
    else stuck.set(name, (stuck.get(name) ?? 0) + 1);
  }
  const rows = (counts: ReadonlyMap<string, number>) =>
    [...counts].map(([operation, count]) => ({ operation, count }));
  return { stuck: rows(stuck), lost: rows(lost) };
}
