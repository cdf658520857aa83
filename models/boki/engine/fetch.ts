/**
 * An engine's catch-up requests: for committed metalog entries, and for index data that its index lacks
 * (docs/models/boki-recovery.md, "Catching up").
 */

import { has } from "../../../sim/structures/in-flight.ts";
import type { IndexState } from "../index/state.ts";
import { type LogspaceId, sequencerOf, viewOf } from "../protocol/identifiers.ts";
import { thresholdsOf } from "../protocol/thresholds.ts";
import { backupsOf } from "../protocol/view.ts";
import { directoryOf } from "../protocol/view-gate.ts";
import { armRepair, type EngineEffects, type EngineState, nextRoundRobin } from "./state.ts";

/**
 * Requests a log's entries from position `from` on. While the log is open, only the primary knows what is
 * committed, so the request goes there. For a finalized log, requests go round-robin to all its sequencers.
 */
export function fetchEntries(
  state: EngineState,
  logspace: LogspaceId,
  from: number,
  out: EngineEffects,
): void {
  armRepair(state, out);
  const view = state.views.get(viewOf(logspace))!;
  const primary = sequencerOf(logspace);
  let node = primary;
  if (view.viewId !== state.view!.viewId || state.phase === "finalized") {
    const holders = [primary, ...backupsOf(view, view.sequencerPositions.get(primary) ?? 0)];
    node = holders[nextRoundRobin(state, `entries ${logspace}`, holders.length)]!;
  }
  const address = directoryOf(state)?.sequencer[node];
  if (address === undefined) return;
  out.count("engine.entriesAskedFor");
  out.send(address, { kind: "metalogFetch", logspace, from });
}

/**
 * Requests the index data that the oldest unindexed entries lack. Each shard's storage nodes are used
 * round-robin.
 */
export function fetchIndexData(state: EngineState, index: IndexState, out: EngineEffects): void {
  const { logspace } = index.applier;
  const view = state.views.get(viewOf(logspace))!;
  for (const entry of index.cuts.slice(0, thresholdsOf(state.config).batch)) {
    entry.shards.forEach((shard, i) => {
      let from = entry.firsts[i]!;
      const end = from + entry.deltas[i]!;
      while (from < end && (from < index.dataPosition || has(index.received, from))) from++;
      if (from === end) return;
      const set = view.storageSets[shard]!;
      const node = set[nextRoundRobin(state, `records ${view.viewId}.${shard}`, set.length)]!;
      const address = directoryOf(state)?.storage[node];
      if (address === undefined) return;
      out.count("engine.recordsAskedFor");
      out.send(address, { kind: "indexFetch", logspace, from, end });
    });
  }
}
