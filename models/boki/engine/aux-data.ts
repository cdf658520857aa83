/**
 * Auxiliary data at an engine: a per-record cache entry that is neither ordered nor durable
 * (docs/models/boki.md, "The API").
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address } from "../../../sim/machine.ts";
import { lruPeek, lruPut } from "../../../sim/structures/lru.ts";
import { highOf, viewOfJoined } from "../protocol/identifiers.ts";
import type { BokiMessage, LogRecord } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { directoryOf } from "../protocol/view-gate.ts";
import { contextOf } from "./dispatch.ts";
import { cacheKey, type EngineEffects, type EngineState } from "./state.ts";

/**
 * Stores auxiliary data in the engine's cache and replies immediately. With `propagateAuxData`, also sends it
 * to the record's storage nodes.
 */
export function setAux(
  state: EngineState,
  worker: Address,
  message: Extract<BokiMessage, { kind: "setAux" }>,
  out: EngineEffects,
): void {
  const { call, client, seqnum, aux } = message;
  if (contextOf(state, worker, call, client, out) === undefined) return;
  const { config } = state;
  const cache = config.dropsAuxData ? undefined : state.cache;
  out.observe?.({ kind: "auxSet", seqnum, aux } satisfies Observation);
  let filedUnder = seqnum;
  if (config.mutation === Mutation.auxOffByOne) filedUnder++;
  if (cache !== undefined) lruPut(cache, -cacheKey(state, filedUnder), aux, aux.sizeBytes);
  const done = {
    kind: "opResult",
    client,
    outcome: "ok",
    seqnum,
    record: undefined,
    aux: undefined,
    progress: 0,
  } as const;
  out.send(worker, done);
  if (!config.propagateAuxData || cache === undefined) return;
  const record = lruPeek(cache, cacheKey(state, seqnum)) as LogRecord | undefined;
  const view = state.views.get(viewOfJoined(seqnum));
  if (record === undefined || view === undefined) return;
  const shard = view.enginePositions.get(highOf(record.localid));
  if (shard === undefined) return;
  for (const storage of view.storageSets[shard]!) {
    const address = directoryOf(state)?.storage[storage];
    if (address !== undefined) out.send(address, { kind: "storeAux", seqnum, aux });
  }
}
