/**
 * Group commit: defers actions, such as replies, until earlier writes are on disk. One sync covers everything
 * written before it starts. Writes made during a sync wait for the next one.
 */

import type { Effects, Tagged } from "../../sim/machine.ts";

/** The part of a process's state that tracks deferred actions. */
export interface Syncing<Due> {
  /** Actions that the sync in progress will release, or undefined if no sync is in progress. */
  syncing: Due[] | undefined;
  /** Actions that wait for the next sync. */
  waiting: Due[];
}

/** A sync ends by firing the timer `synced`, whose handler must call `onSynced`. */
type Out = Pick<Effects<Tagged, "synced">, "sync">;

/** Defers `action` until everything written so far is durable. */
export function whenSynced<Due>(state: Syncing<Due>, due: Due, out: Out): void {
  state.waiting.push(due);
  if (state.syncing === undefined) begin(state, out);
}

/**
 * Delivers the actions that the finished sync covered, and starts the next sync if more actions are waiting.
 */
export function takeSynced<Due>(state: Syncing<Due>, out: Out, deliver: (due: Due) => void): void {
  for (const due of state.syncing!) deliver(due);
  state.syncing = undefined;
  if (state.waiting.length > 0) begin(state, out);
}

function begin<Due>(state: Syncing<Due>, out: Out): void {
  state.syncing = state.waiting;
  state.waiting = [];
  out.sync("synced");
}
