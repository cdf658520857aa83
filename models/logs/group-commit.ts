/**
 * Group commit: defers actions, such as replies, until earlier writes are on disk. One sync covers everything
 * written before it starts. Writes made during a sync wait for the next one.
 */

import type { Effects, Tagged } from "../../sim/machine.ts";

/** The part of a process's state that tracks deferred actions. */
export interface GroupCommit<Action> {
  /** Actions that the sync in progress will release, or undefined if no sync is in progress. */
  syncing: Action[] | undefined;
  /** Actions that wait for the next sync. */
  waiting: Action[];
}

/** A sync ends by firing the timer `synced`, whose handler must call `onSynced`. */
type Out = Pick<Effects<Tagged, "synced">, "sync">;

/** Defers `action` until everything written so far is durable. */
export function whenSynced<Action>(state: GroupCommit<Action>, action: Action, out: Out): void {
  state.waiting.push(action);
  if (state.syncing === undefined) startSync(state, out);
}

/**
 * Delivers the actions that the finished sync covered, and starts the next sync if more actions are waiting.
 */
export function onSynced<Action>(
  state: GroupCommit<Action>,
  out: Out,
  deliver: (action: Action) => void,
): void {
  for (const action of state.syncing!) deliver(action);
  state.syncing = undefined;
  if (state.waiting.length > 0) startSync(state, out);
}

function startSync<Action>(state: GroupCommit<Action>, out: Out): void {
  state.syncing = state.waiting;
  state.waiting = [];
  out.sync("synced");
}
