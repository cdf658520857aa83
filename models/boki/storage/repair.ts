/**
 * Runs a storage node's repair tick, which repeats progress reports and fetches missing entries
 * (docs/models/boki-recovery.md, "Catching up"). The timer is set while any work is pending. It acts only on
 * work that was already pending at the previous tick.
 */

import { isRetransmissionDue } from "../protocol/backoff.ts";
import { type LogspaceId, sequencerOf, viewOf } from "../protocol/identifiers.ts";
import { backupsOf } from "../protocol/view.ts";
import { directoryOf } from "../protocol/view-gate.ts";
import { openRecoveries } from "./journal.ts";
import type { LogStorageState } from "./shards.ts";
import { armRepair, markDirty, type StorageEffects, type StorageState } from "./state.ts";

export function repair(state: StorageState, out: StorageEffects): void {
  state.repairArmed = false;
  let isOpen = false;
  for (const log of state.logs.values()) if (repairLog(state, log, out)) isOpen = true;
  for (const [logspace, { next }] of openRecoveries(state)) {
    fetchEntries(state, logspace, next, out);
    isOpen = true;
  }
  if (isOpen) armRepair(state, out);
}

/** Repairs one log. Returns whether the log needs another tick. */
function repairLog(state: StorageState, log: LogStorageState, out: StorageEffects): boolean {
  if (log.complete) return false;
  const { applier, counts, atLastRepair } = log;
  const { logspace, metalogPosition, progress } = applier;
  if (log.end !== undefined) {
    fetchEntries(state, logspace, metalogPosition, out);
    return true;
  }
  const waits = isWaiting(log);
  const isUnordered = counts.some((count, i) => count > progress[i]!);
  if (atLastRepair.counts.some((count, i) => count > progress[i]!)) {
    if (isRetransmissionDue(log.backoff, metalogPosition, state.config.retransmitBackoffMax)) {
      out.count("storage.reportedAgain");
      markDirty(state, logspace, out);
      fetchEntries(state, logspace, metalogPosition, out);
    }
  } else if (waits && atLastRepair.waited && atLastRepair.metalogPosition === metalogPosition) {
    fetchEntries(state, logspace, metalogPosition, out);
  }
  log.atLastRepair = { counts: [...counts], metalogPosition, waited: waits };
  return waits || isUnordered;
}

/** Whether parked reads or out-of-order entries are waiting for a missing metalog entry. */
export function isWaiting({ parked, applier }: LogStorageState): boolean {
  return parked.size > 0 || applier.early.size > 0;
}

/**
 * Requests a log's entries from position `from` on. While the log is open, only the primary knows what is
 * committed, so the request goes there. For a finalized log, requests go round-robin to all its sequencers.
 */
export function fetchEntries(
  state: StorageState,
  logspace: LogspaceId,
  from: number,
  out: StorageEffects,
): void {
  const view = state.views.get(viewOf(logspace))!;
  const primary = sequencerOf(logspace);
  const hasEnded = view.viewId !== state.view?.viewId || state.phase === "finalized";
  const holders = hasEnded ? [primary, ...backupsOf(view, view.sequencerPositions.get(primary)!)] : [primary];
  const address = directoryOf(state)?.sequencer[holders[state.turn++ % holders.length]!];
  if (address === undefined) return;
  out.count("storage.entriesAskedFor");
  out.send(address, { kind: "metalogFetch", logspace, from });
}
