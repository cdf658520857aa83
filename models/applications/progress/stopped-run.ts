/** A run whose load has stopped, and the ways to wait for it. */

import type { OperationStats } from "../../../sim/metrics/recorder.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import type { ResourcePool } from "../../system/resource-pools.ts";
import type { ProgramInProgress } from "../../system/run/progress.ts";
import type { Running } from "../../system/run/running.ts";
import { awaitedRequests, stopLoad } from "../client/control.ts";
import { requestKinds } from "../hosting/measured-operations.ts";
import type { ApplicationScenario } from "../hosting/scenario.ts";

export type Deployed = Pick<Running, "simulation" | "programs" | "resourcePools">;

export const ADVICE = "If recovery is meant to take longer, raise `progressWithin`";

/** Calls that poll without a pause would make the wait take minutes, so it is also limited in events. */
const EVENTS_PER_SECOND = 50_000;
/** An overloaded system can need several times the events of the run to work off its backlog. */
const BACKLOG_FACTOR = 10;
/** The limit on events applies only after this time. */
const WAIT_NANOS_MIN: Nanos = 2 * SECOND;
const SLOW_NANOS_MIN: Nanos = 100 * MILLISECOND;

export interface Stopped {
  readonly simulation: Simulation;
  readonly programs: () => readonly ProgramInProgress[];
  readonly resourcePools: () => readonly ResourcePool[];
  readonly withinNanos: Nanos;
  readonly eventsMax: number;
  /** Twice the longest latency so far. A call that takes longer is waiting for something. */
  readonly slowNanos: Nanos;
  /** The kinds of request that have succeeded. */
  readonly answeredKinds: readonly string[];
  /** The requests that are meant to run for as long as the load, such as queue consumers, and their kinds. */
  readonly loops: ReadonlySet<number>;
  readonly loopKinds: ReadonlySet<string>;
  /** The unanswered requests of the kinds that have succeeded before. */
  readonly overdue: ReadonlySet<number>;
}

/** Stops the load of a run. */
export function stopped(
  scenario: ApplicationScenario,
  { simulation, programs, resourcePools }: Deployed,
): Stopped {
  simulation.periods.endSeries();
  stopLoad(simulation);
  const awaited = awaitedRequests(simulation);
  const isAnswered = (kind: string): boolean => successesOf(simulation, kind) > 0;
  const open = awaited.filter(({ kind, isClosedLoop }) => isClosedLoop && !isAnswered(kind));
  const held = new Set(awaited.map(({ request }) => request));
  const detached = programs!().filter(
    ({ request, roundNanos }) => roundNanos !== undefined && !held.has(request),
  );
  const longestNanos = Math.max(
    0,
    ...requestKinds(scenario.application).map((kind) => statsOf(simulation, kind)?.maxNanos ?? 0),
  );
  const withinNanos = Math.max(scenario.progressNanos!, 2 * longestNanos);
  return {
    simulation,
    programs: programs!,
    resourcePools: resourcePools!,
    withinNanos,
    slowNanos: Math.max(SLOW_NANOS_MIN, 2 * longestNanos),
    answeredKinds: requestKinds(scenario.application).filter(isAnswered),
    eventsMax: (EVENTS_PER_SECOND * withinNanos) / SECOND + BACKLOG_FACTOR * simulation.events,
    loops: new Set([...open, ...detached].map(({ request }) => request)),
    loopKinds: new Set(open.map(({ kind }) => kind)),
    overdue: new Set(awaited.flatMap(({ request, kind }) => (isAnswered(kind) ? request : []))),
  };
}

export const statsOf = ({ recorder }: Simulation, operation: string): OperationStats | undefined =>
  recorder.results().find(({ name }) => name === operation);

export const successesOf = (simulation: Simulation, operation: string): number =>
  statsOf(simulation, operation)?.count ?? 0;

/** Returns a function that tells whether a wait that begins now has reached its limit of events. */
export function eventLimit({ simulation, eventsMax }: Stopped): () => boolean {
  const { nowNanos, events } = simulation;
  return () => simulation.nowNanos - nowNanos >= WAIT_NANOS_MIN && simulation.events - events > eventsMax;
}

/** Continues the run for up to `nanos`, and returns whether the condition became true. */
export function waitUntil(run: Stopped, nanos: Nanos, isDone: () => boolean): boolean {
  const { simulation } = run;
  const fromNanos = simulation.nowNanos;
  const isExhausted = eventLimit(run);
  for (let waitedNanos = 0; waitedNanos < nanos && !isExhausted();) {
    waitedNanos = Math.min(nanos, waitedNanos + Math.max(MILLISECOND, Math.ceil(waitedNanos / 4)));
    simulation.run(fromNanos + waitedNanos);
    if (isDone()) return true;
  }
  return false;
}
