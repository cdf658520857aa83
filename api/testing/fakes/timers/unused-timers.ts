/**
 * `external` calls `create` before the first run, to see whether the fake is callable. That fake has real timers, and its intervals
 * would keep the process alive forever. Its timeouts stay referenced, because a script may await the start-up of a shared database.
 */

import { createHook } from "node:async_hooks";
import { setTimeout as setRealTimeout } from "node:timers";

/** `_repeat` is the period of an interval, and null for a timeout. Node.js does not document it. */
type RealTimer = NodeJS.Timeout & { readonly _repeat?: number | null };

/** A shared database may also poll with an interval during its start-up, so the intervals stay referenced for this long. */
const GRACE_MILLIS = 2_000;

/** The sandbox and fake timers replace `setTimeout`, so this saves the real one. */
const later = setRealTimeout;

/** The intervals that `create` functions have set since the last run began. */
const intervals: RealTimer[] = [];

/** Calls `create` while no run is in progress, and records the intervals that it sets. */
export function createdOutsideRun(create: () => unknown): unknown {
  function init(_id: number, type: string, _cause: number, timer: object): void {
    if (type === "Timeout" && typeof (timer as RealTimer)._repeat === "number")
      intervals.push(timer as RealTimer);
  }
  const hook = createHook({ init, trackPromises: false }).enable();
  try {
    return create();
  } finally {
    hook.disable();
  }
}

/** Lets the process exit despite the intervals of earlier fakes. Call it when a run begins. */
export function unrefUnusedTimers(): void {
  const unused = intervals.splice(0);
  function unref(): void {
    for (const interval of unused) interval.unref();
  }
  if (unused.length > 0) later(unref, GRACE_MILLIS).unref();
}
