/**
 * A server's snapshot tasks: saving snapshots, trimming the log below them, and restoring from them. A server
 * runs one save at a time, because saves would otherwise pile up on a slow log.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { type RecordItem, type ReplicaSnapshot, type Saved, snapshotOf, UNSAVED } from "./commands.ts";
import type { Out, ServerState, ServerTask } from "./server-state.ts";
import type { RestoreInput, SaveInput } from "./snapshot-client.ts";

/** `begin` starts a coroutine of the server, and `appendRecord` appends one record. */
export function createSnapshotTasks(
  begin: (state: ServerState, task: ServerTask, input: unknown, out: Out) => void,
  appendRecord: (state: ServerState, items: readonly RecordItem[], out: Out) => void,
) {
  return { saveIfDue, save, append, trim, restore };

  /** Saves snapshots if any are due. */
  function saveIfDue(state: ServerState, out: Out): void {
    const { config, applied, inLog, isSaving } = state;
    const { snapshots: store, requestTimeoutNanos } = config;
    if (isSaving || store === undefined) return;
    state.isSaving = true;
    if (store === "log") save(state, applied, (machine) => inLog.saved.get(machine), out);
    else begin(state, { kind: "list", applied }, { store, requestTimeoutNanos }, out);
  }

  /**
   * Saves each replica that no server has saved recently, if the log has had any command since. That includes
   * idle state machines, which would otherwise prevent trimming. Snapshots in the log do not count as
   * commands.
   */
  function save(
    state: ServerState,
    noted: number,
    savedOf: (machine: number) => Saved | undefined,
    out: Out,
  ): void {
    const { replicas, config, applied, changed, isRestoring, inLog } = state;
    const { snapshots: store, snapshotEveryNanos, snapshotBytes, requestTimeoutNanos, mutation } = config;
    const snapshots: ReplicaSnapshot[] = [];
    for (const [machine, replica] of replicas) {
      const saved = savedOf(machine) ?? UNSAVED;
      const isRecent = saved.atNanos >= 0 && out.now - saved.atNanos < snapshotEveryNanos / 2;
      if (isRecent || changed <= saved.next) continue;
      const next = mutation === "notesEarly" ? noted : Math.max(applied, replica.next);
      const snapshot = snapshotOf(machine, replica, next);
      snapshots.push(mutation === "forgetsIds" ? { ...snapshot, results: [], olderResults: [] } : snapshot);
    }
    const bytes = snapshots.length * snapshotBytes;
    if (snapshots.length === 0 || isRestoring || applied < inLog.first || store === undefined)
      state.isSaving = false;
    else if (store === "log") append(state, Math.ceil(bytes / config.recordBytes), snapshots, out);
    else
      begin(
        state,
        { kind: "save" },
        { store, requestTimeoutNanos, snapshots, bytes } satisfies SaveInput,
        out,
      );
  }

  /**
   * Appends the records of a snapshot one at a time, so that commands can go in between. The last record
   * contains the data; the others only account for its size.
   */
  function append(state: ServerState, parts: number, snapshots: readonly ReplicaSnapshot[], out: Out): void {
    if (parts <= 1) appendRecord(state, snapshots, out);
    else begin(state, { kind: "appendPart", partsLeft: parts - 1, snapshots }, { value: [] }, out);
  }

  /** Trims the log below the position that snapshots cover, which ends the save. */
  function trim(state: ServerState, covered: number, out: Out): void {
    const below = state.config.mutation === "trimsPlayed" ? state.applied : covered;
    if (below <= state.trimmed) {
      state.isSaving = false;
      return;
    }
    state.trimmed = below;
    out.observe?.({ kind: "trims", below });
    begin(state, { kind: "trim" }, below, out);
  }

  /** Starts restoring from snapshots. Snapshots in the log are searched from the start of the log. */
  function restore(state: ServerState, out: Out): void {
    const { config, inLog, isRestoring, restoredAt, applied } = state;
    const { snapshots: store, machines, requestTimeoutNanos } = config;
    if (store === undefined || isRestoring || inLog.isSeeking) return;
    if (store === "log") {
      inLog.isSeeking = true;
      begin(state, { kind: "seek" }, "next", out);
      return;
    }
    state.isRestoring = true;
    // If the last snapshots did not help, wait for newer ones.
    const afterNanos = restoredAt === applied ? requestTimeoutNanos : 0;
    begin(
      state,
      { kind: "restore" },
      { store, requestTimeoutNanos, machines, afterNanos } satisfies RestoreInput,
      out,
    );
  }
}
