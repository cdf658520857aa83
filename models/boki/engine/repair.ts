/**
 * Runs an engine's repair tick, which retransmits or fetches whatever is overdue
 * (docs/models/boki-recovery.md, "Catching up"). The timer is set while any work is pending. It acts only on
 * work that was already pending at the previous tick, so it rarely sends anything in a fault-free run.
 */

import type { IndexState } from "../index/state.ts";
import { repairAppends } from "./appends.ts";
import { fetchEntries, fetchIndexData } from "./fetch.ts";
import { isBehind } from "./index-service.ts";
import { repairReads } from "./reads.ts";
import { repairRebuilds } from "./rebuild.ts";
import { armRepair, type EngineEffects, type EngineState } from "./state.ts";
import { repairTrims } from "./trims.ts";

export function repair(state: EngineState, out: EngineEffects): void {
  state.repairArmed = false;
  let isOpen = false;
  for (const producer of state.producers.values()) {
    if (repairAppends(state, producer, out)) isOpen = true;
  }
  for (const index of state.indexes.values()) {
    if (!isBehind(index)) continue;
    repairIndex(state, index, out);
    isOpen = true;
  }
  repairRebuilds(state, out);
  if (state.rebuilds.size > 0) isOpen = true;
  if (repairTrims(state, out)) isOpen = true;
  if (repairReads(state, out)) isOpen = true;
  if (isOpen) armRepair(state, out);
}

/**
 * If an index has not advanced since the previous tick, fetches the metalog entries or index data that it is
 * waiting for.
 */
function repairIndex(state: EngineState, index: IndexState, out: EngineEffects): void {
  const { atLastRepair, applier, indexedMetalog, cuts } = index;
  const { metalogPosition, logspace } = applier;
  if (atLastRepair.indexedMetalog === indexedMetalog) {
    if (cuts.length > 0) fetchIndexData(state, index, out);
    if (atLastRepair.metalogPosition === metalogPosition) fetchEntries(state, logspace, metalogPosition, out);
  }
  index.atLastRepair = { metalogPosition, indexedMetalog };
}
