/**
 * `external` calls `create` before the first run, to see whether the fake is callable. The timers of that fake are real, and an
 * interval would keep the process alive. They are unrefed only after a run has replaced the fake, because code may be waiting for one.
 */

import { createHook } from "node:async_hooks";
import { setTimeout as setRealTimeout } from "node:timers";
import { OwnStorage } from "../../../../scenarios/sandbox/async-context.ts";

/** A fake that was created outside a run. */
interface Owner {
  /** The real timers that it has set. The field is undefined once they have been unrefed. */
  timers: Set<NodeJS.Timeout> | undefined;
}

/** `create` may have started a database that all runs share, and a script may still wait for its start-up after the first run. */
const GRACE_MILLIS = 2_000;

/** The sandbox and fake timers replace `setTimeout`, so this saves the real one. */
const later = setRealTimeout;

const inCreate = new OwnStorage<Owner>();
const owners: Owner[] = [];
let hasTimers = false;

/** The hook also sees a timer that the callback of an earlier one sets, as in a loop with `sleep`. */
const hook = createHook({
  init(_id, type, _cause, resource) {
    const owner = type === "Timeout" ? inCreate.getStore() : undefined;
    if (owner === undefined) return;
    hasTimers = true;
    if (owner.timers === undefined) (resource as NodeJS.Timeout).unref();
    else owner.timers.add(resource as NodeJS.Timeout);
  },
  trackPromises: false,
});

export function createdOutsideRun(create: () => unknown): unknown {
  const owner = { timers: new Set<NodeJS.Timeout>() };
  hook.enable();
  try {
    return inCreate.run(owner, create);
  } finally {
    if (owner.timers.size > 0) owners.push(owner);
    if (!hasTimers) hook.disable();
  }
}

/** Lets the process exit despite the timers of earlier fakes. Call it when a run begins. */
export function unrefUnusedTimers(): void {
  const replaced = owners.splice(0);
  function unref(): void {
    for (const owner of replaced) {
      for (const timer of owner.timers!) timer.unref();
      owner.timers = undefined;
    }
  }
  if (replaced.length > 0) later(unref, GRACE_MILLIS).unref();
}
