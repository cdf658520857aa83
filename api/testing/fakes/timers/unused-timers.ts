/**
 * `external` calls `create` before the first run, to see whether the fake is callable. The timers of that fake are real, and an
 * interval would keep the process alive. They are unrefed when a run replaces the fake, because until then code may be waiting for one.
 */

import { createHook } from "node:async_hooks";
import { OwnStorage } from "../../../../scenarios/sandbox/async-context.ts";

/** A fake's pending timers. It is undefined once a run has replaced that fake. */
interface Owner {
  timers: Set<NodeJS.Timeout> | undefined;
}

const inCreate = new OwnStorage<Owner>();
const owners: Owner[] = [];
let hasTimers = false;

/** It also sees a timer that the callback of an earlier one sets, as in a loop with `sleep`. */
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
  owners.push(owner);
  hook.enable();
  try {
    return inCreate.run(owner, create);
  } finally {
    if (!hasTimers) hook.disable();
  }
}

export function unrefUnusedTimers(): void {
  for (const owner of owners.splice(0)) {
    for (const timer of owner.timers ?? []) timer.unref();
    owner.timers = undefined;
  }
}
