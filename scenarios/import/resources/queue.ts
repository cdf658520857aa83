/**
 * Replays the arrivals at one station through a queue. A replay takes about a millisecond, so a fit can try
 * hundreds of limits before it runs the simulator.
 */

import { mean } from "../../../sim/metrics/sum.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { exponential } from "../../../sim/random/ziggurat.ts";
import { hasAllArrivals, startsOf } from "../recording.ts";
import type { Load, Visit } from "./stations.ts";
import { type Jobs, PERIOD_NANOS, SharedCores, type TimeSharing } from "./time-sharing.ts";

export interface Arrival {
  readonly visit: Visit;
  readonly atNanos: number;
  readonly replica: number;
}

/** One pass over a recording, in order of arrival. The queue is empty at its start. */
export type Pass = readonly Arrival[];

/** The order of service. With `fifo`, a visit keeps its server until it has finished. */
export type Discipline = "fifo" | TimeSharing;

export interface Queue {
  readonly discipline: Discipline;
  /** The servers of each replica. */
  readonly servers: number;
  /** The fraction of its own time for which a visit occupies a server. */
  readonly share: number;
  /** Whether a visit also occupies the server during its calls. Only for `fifo`. */
  readonly holdsDuringCalls: boolean;
}

interface Implied {
  readonly times: number[];
  /**
   * The variance of the times, to which wrong waits add. Undoing time sharing shrinks every difference by the speed
   * at which a visit ended. The variance is scaled back by that factor, so that it can rank different disciplines.
   */
  readonly variance: number;
}

/** The speed that counts for a visit that was recorded to end while the queue would not have run it. */
const SPEED_MIN = 0.05;
const PHASES = 20;
/** A recording is repeated until a replay has this many arrivals, which averages out the sampled times. */
const ARRIVALS_WANTED = 6_000;

/** Uses the recorded arrivals if they are complete, and otherwise Poisson arrivals at the real rate. */
export function passesOf({ recording, visits, replicas }: Load): Pass[] {
  const { requests, perSecond } = recording;
  if (visits.length === 0 || perSecond === undefined) return [];
  const repeats = Math.ceil(ARRIVALS_WANTED / visits.length);
  const timed = (starts: readonly number[]): Omit<Arrival, "replica">[] =>
    visits.map((visit) => ({ visit, atNanos: starts[visit.trace]! + visit.offsetNanos }));
  const balanced = (all: Omit<Arrival, "replica">[], instances: readonly string[]): Pass =>
    all
      .sort((a, b) => a.atNanos - b.atNanos)
      .map(({ visit, atNanos }, i) => ({
        visit,
        atNanos,
        replica: instances.length === replicas ? instances.indexOf(visit.instance) : i % replicas,
      }));
  if (hasAllArrivals(recording)) {
    const instances = [...new Set(visits.map(({ instance }) => instance))];
    return new Array<Pass>(repeats).fill(balanced(timed(startsOf(requests)), instances));
  }
  const random = streamFor(1, "arrivals");
  let nowNanos = 0;
  const next = (): number => {
    nowNanos += (exponential(random) * 1e9) / perSecond;
    return nowNanos;
  };
  return [balanced(Array.from({ length: repeats }, () => timed(requests.map(next))).flat(), [])];
}

/** `needed` has the time of each arrival without queueing, pass after pass. Returns the times with queueing. */
export function replay(passes: readonly Pass[], needed: Float64Array, queue: Queue): Float64Array {
  const { discipline, servers, share } = queue;
  const times = new Float64Array(needed.length);
  if (discipline === "fifo") {
    serve(passes, queue, (i, waitNanos) => {
      times[i] = waitNanos + needed[i]!;
      return needed[i]!;
    });
    return times;
  }
  const goals = { goalNanos: needed, cpuWeight: 1 / share, elapsedWeight: 0 };
  const { atNanos, endNanos } = timeShared(passes, goals, servers, discipline);
  for (let i = 0; i < times.length; i++) times[i] = endNanos[i]! - atNanos[i]! + (1 - share) * needed[i]!;
  return times;
}

/** The inverse of `replay`: finds the time that each visit must have needed to leave this queue when it did. */
export function impliedTimes(pass: Pass, queue: Queue): Implied {
  const { discipline, servers, share } = queue;
  if (discipline === "fifo") {
    const times: number[] = [];
    serve([pass], queue, (i, waitNanos) => {
      times[i] = Math.max(0, pass[i]!.visit.nanos - waitNanos);
      return times[i];
    });
    return { times, variance: varianceOf(times) };
  }
  // A visit has finished computing when the rest of its recorded time is the waiting that goes with its CPU time.
  const goalNanos = Float64Array.from(pass, ({ visit }) => visit.nanos);
  const goals = { goalNanos, cpuWeight: (1 - share) / share, elapsedWeight: 1 };
  // Traces do not show when the periods of a quota begin.
  return Array.from({ length: discipline === "quota" ? PHASES : 1 }, (_, phase): Implied => {
    const { cpuNanos, speeds } = timeShared(
      [pass],
      goals,
      servers,
      discipline,
      (phase / PHASES) * PERIOD_NANOS,
    );
    const times = Array.from(cpuNanos, (nanos) => nanos / share);
    const logStretch = mean(speeds.map((speed) => Math.log(share / Math.max(SPEED_MIN, speed) + 1 - share)));
    return { times, variance: varianceOf(times) * Math.exp(2 * logStretch) };
  }).reduce((best, each) => (each.variance < best.variance ? each : best));
}

function varianceOf(values: readonly number[]): number {
  const centre = mean(values);
  return mean(values.map((value) => (value - centre) ** 2));
}

function timeShared(
  passes: readonly Pass[],
  goals: Pick<Jobs, "goalNanos" | "cpuWeight" | "elapsedWeight">,
  cores: number,
  rule: TimeSharing,
  startNanos = 0,
): Jobs {
  const { goalNanos, cpuWeight, elapsedWeight } = goals;
  const zeros = (): Float64Array => new Float64Array(goalNanos.length);
  const atNanos = zeros();
  const jobs = {
    atNanos,
    goalNanos,
    cpuWeight,
    elapsedWeight,
    cpuNanos: zeros(),
    endNanos: zeros(),
    speeds: zeros(),
  };
  const shared = new SharedCores(jobs, cores, rule);
  let i = 0;
  for (const pass of passes) {
    const replicas: number[][] = [];
    for (const arrival of pass) {
      atNanos[i] = startNanos + arrival.atNanos - pass[0]!.atNanos;
      replicas[arrival.replica] ??= [];
      replicas[arrival.replica]!.push(i++);
    }
    for (const indices of Object.values(replicas)) shared.run(indices);
  }
  return jobs;
}

function serve(
  passes: readonly Pass[],
  { servers, share, holdsDuringCalls }: Queue,
  neededBy: (arrival: number, waitNanos: number) => number,
): void {
  let i = 0;
  for (const pass of passes) {
    // For each replica, the times at which its servers become free, in ascending order.
    const replicas: Float64Array[] = [];
    for (const { visit, atNanos, replica } of pass) {
      replicas[replica] ??= new Float64Array(servers);
      const free = replicas[replica];
      const startNanos = Math.max(atNanos, free[0]!);
      const endNanos =
        startNanos + share * neededBy(i++, startNanos - atNanos) + (holdsDuringCalls ? visit.callsNanos : 0);
      let at = 0;
      for (; at + 1 < servers && free[at + 1]! < endNanos; at++) free[at] = free[at + 1]!;
      free[at] = endNanos;
    }
  }
}
