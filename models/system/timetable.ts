/**
 * The published load generator's clock: a modified wrk2 whose connections each have a timetable of their own
 * (docs/models/boki.md, "Workloads"; docs/models/applications.md, "Clients"). Connection by connection: when its requests are due,
 * how fast it may catch up, and how late its timer wakes it.
 */

import type { Effects } from "../../sim/machine.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import { MICROSECOND, MILLISECOND, type Nanos, SECOND } from "../../sim/units.ts";
import { fitted } from "./provenance.ts";
import { times } from "./settings.ts";

/** A connection that has fallen behind goes through its timetable so many times as fast until it is on time again. */
const CATCH_UP = 1.2;
/** Threads of the generator in the published experiments of Nightcore. */
export const TIMETABLE_THREADS = 4;
/** Connections of one thread start this far apart. */
const CONNECTION_STAGGER_NANOS: Nanos = 5 * MILLISECOND;
export const POLL_DELAY = times(
  { kind: "uniform", low: 0, high: 560 * MICROSECOND },
  "wrk2: how late its event loop notices a due timer, because it polls in whole milliseconds.",
  fitted("Requests then leave 0.78 ms late on average; the authors' logs show 0.67 to 0.88 ms."),
);
const POLL: Distribution = POLL_DELAY.byDefault;

/** Where a connection is on its timetable. */
export interface Progress {
  sent: number;
  /** When it fell behind, and when the request that it made then had been due; ON_TIME: it has caught up. */
  behindSinceNanos: Nanos;
  behindFromNanos: Nanos;
}
const ON_TIME: Nanos = -1;

export function newProgress(): Progress {
  return { sent: 0, behindSinceNanos: ON_TIME, behindFromNanos: 0 };
}

/**
 * When the first request of a connection is due. Connections are dealt to threads in blocks, and connection i of every thread
 * shares its phase, as the threads start together.
 */
export function firstDueNanos(startNanos: Nanos, index: number, connections: number, threads: number): Nanos {
  return startNanos + (index % Math.ceil(connections / threads)) * CONNECTION_STAGGER_NANOS;
}

/** How many requests are due between two moments, counted from the beginning of the load. */
export function dueBetween(
  { perSecond, connections, threads }: Readonly<Record<"perSecond" | "connections" | "threads", number>>,
  fromNanos: Nanos,
  toNanos: Nanos,
): number {
  const periodNanos = (connections * SECOND) / perSecond;
  const before = (nanos: Nanos, index: number): number =>
    Math.max(0, Math.ceil((nanos - firstDueNanos(0, index, connections, threads)) / periodNanos));
  let due = 0;
  for (let i = 0; i < connections; i++) due += before(toNanos, i) - before(fromNanos, i);
  return due;
}

/** When request `sent` of a connection is due, counted from 0. */
export function dueNanos(firstNanos: Nanos, sent: number, periodNanos: number): Nanos {
  return firstNanos + Math.floor(sent * periodNanos);
}

/**
 * When a connection that is free makes the request that is due at a moment: now, if that has passed, but not faster than it may catch
 * up. The pace counts from when the connection fell behind, so that a request that leaves late does not make all later ones late.
 */
export function sendNanos(progress: Progress, due: Nanos, now: Nanos): Nanos {
  if (due > now) {
    progress.behindSinceNanos = ON_TIME;
    return due;
  }
  if (progress.behindSinceNanos === ON_TIME) {
    progress.behindSinceNanos = now;
    progress.behindFromNanos = due;
  }
  const { behindSinceNanos, behindFromNanos } = progress;
  return Math.max(now, behindSinceNanos + Math.floor((due - behindFromNanos) / CATCH_UP));
}

/** How many requests of a connection are overdue, by more than its timer makes every one of them late. */
export function overdue(due: Nanos, nowNanos: Nanos, periodNanos: number): number {
  const lateNanos = nowNanos - due;
  return lateNanos <= TIMER_NANOS_MAX ? 0 : 1 + Math.floor(lateNanos / periodNanos);
}
const TIMER_NANOS_MAX: Nanos = 2 * MILLISECOND;

/** The generator waits with a timer of whole milliseconds in a loop that polls in whole milliseconds, so a request leaves late. */
export function waitNanos(timeNanos: Nanos, out: Pick<Effects, "now" | "sample">): Nanos {
  return (
    Math.max(0, timeNanos - out.now) + Math.floor(out.sample() * MILLISECOND) + Math.floor(out.sample(POLL))
  );
}
