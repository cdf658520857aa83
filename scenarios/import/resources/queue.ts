/**
 * Replays the arrivals at one station through a first-come, first-served queue. A replay takes about a
 * millisecond, so a fit can try hundreds of limits before it runs the simulator.
 */

import { streamFor } from "../../../sim/random/streams.ts";
import { exponential } from "../../../sim/random/ziggurat.ts";
import { hasAllArrivals, startsOf } from "../recording.ts";
import type { Load, Visit } from "./stations.ts";

export interface Arrival {
  readonly visit: Visit;
  readonly atNanos: number;
  readonly replica: number;
}

/** One pass over a recording, in order of arrival. The queue is empty at its start. */
export type Pass = readonly Arrival[];

export interface Queue {
  /** The servers of each replica. */
  readonly servers: number;
  /** The fraction of its own time for which a visit occupies a server. */
  readonly share: number;
  /** Whether a visit also occupies the server during its calls. */
  readonly holdsDuringCalls: boolean;
}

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
  const times = new Float64Array(needed.length);
  serve(passes, queue, (i, waitNanos) => {
    times[i] = waitNanos + needed[i]!;
    return needed[i]!;
  });
  return times;
}

/** The inverse of `replay`: returns the time that each visit must have needed to leave this queue when it did. */
export function impliedTimes(pass: Pass, queue: Queue): number[] {
  const times: number[] = [];
  serve([pass], queue, (i, waitNanos) => {
    times[i] = Math.max(0, pass[i]!.visit.nanos - waitNanos);
    return times[i];
  });
  return times;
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
