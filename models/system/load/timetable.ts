/**
 * The timing of the papers' load generator, a modified wrk2 in which each connection follows its own
 * timetable (docs/models/applications.md). This module computes when a connection's requests are due, how
 * fast it may catch up, and how late its timer fires.
 */

import type { Effects } from "../../../sim/machine.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import { MICROSECOND, MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import { fitted } from "../constants/provenance.ts";
import { time, times } from "../settings.ts";

/** A connection that is behind its timetable sends at this multiple of its rate until it has caught up. */
const CATCH_UP = 1.2;
/** The generator's thread count in the Nightcore paper's experiments. */
export const TIMETABLE_THREADS = 4;
/** Connections of one thread start this far apart. */
const CONNECTION_STAGGER_NANOS: Nanos = 5 * MILLISECOND;
export const POLL_DELAY = times(
  { kind: "uniform", low: 0, high: 560 * MICROSECOND },
  "wrk2: how late its event loop notices a due timer, because it polls in whole milliseconds.",
  fitted("Requests then leave 0.78 ms late on average; the authors' logs show 0.67 to 0.88 ms."),
);
const POLL: Distribution = POLL_DELAY.byDefault;
export const THREAD_STAGGER = time(
  MILLISECOND,
  "wrk2: the time between the starts of two threads. It loads the Lua script for each before it starts the next.",
  fitted("Nightcore's applications, at the rates at which the connections' timetables coincide."),
);

/** A connection's position in its timetable. */
export interface Progress {
  sent: number;
  /**
   * When the connection fell behind, or `ON_TIME`. `behindFromNanos` is when the request that it sent then
   * was due.
   */
  behindSinceNanos: Nanos;
  behindFromNanos: Nanos;
}
const ON_TIME: Nanos = -1;

export function newProgress(): Progress {
  return { sent: 0, behindSinceNanos: ON_TIME, behindFromNanos: 0 };
}

/**
 * Returns when a connection's first request is due. Connections are assigned to threads in blocks. The
 * threads start in quick succession, so connection i of every thread has nearly the same phase.
 */
export function firstDueNanos(startNanos: Nanos, index: number, connections: number, threads: number): Nanos {
  const perThread = Math.ceil(connections / threads);
  const threadNanos = Math.floor(index / perThread) * THREAD_STAGGER.byDefault;
  return startNanos + threadNanos + (index % perThread) * CONNECTION_STAGGER_NANOS;
}

/** Returns how many requests are due between two times, which count from the start of the load. */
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

/** Returns when a connection's request number `sent`, counted from 0, is due. */
export function dueNanos(firstNanos: Nanos, sent: number, periodNanos: number): Nanos {
  return firstNanos + Math.floor(sent * periodNanos);
}

/**
 * Returns when an idle connection sends the request that is due at `due`. An overdue request is sent as soon
 * as the catch-up rate allows. That rate counts from when the connection fell behind, so one late request
 * does not delay all later ones.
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

/** Returns how many requests of a connection are overdue by more than the timer's usual delay. */
export function overdue(due: Nanos, nowNanos: Nanos, periodNanos: number): number {
  const lateNanos = nowNanos - due;
  return lateNanos <= TIMER_NANOS_MAX ? 0 : 1 + Math.floor(lateNanos / periodNanos);
}
const TIMER_NANOS_MAX: Nanos = 2 * MILLISECOND;

/**
 * Returns the delay until a request is sent. wrk2's timer and event loop have millisecond resolution, so
 * every request leaves late.
 */
export function waitNanos(timeNanos: Nanos, out: Pick<Effects, "now" | "sample">): Nanos {
  return (
    Math.max(0, timeNanos - out.now) + Math.floor(out.sample() * MILLISECOND) + Math.floor(out.sample(POLL))
  );
}
