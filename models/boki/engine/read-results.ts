/** Delivers the result of a read from an index or a storage node to the worker that issued the read. */

import { find, remove } from "../../../sim/structures/in-flight.ts";
import { lruPut } from "../../../sim/structures/lru.ts";
import type { NodeId } from "../protocol/identifiers.ts";
import type { BokiMessage, OperationOutcome } from "../protocol/messages.ts";
import type { Observation } from "../protocol/observations.ts";
import { directoryOf } from "../protocol/view-gate.ts";
import { raiseProgress } from "./dispatch.ts";
import { cacheKey, cacheRecord, type EngineEffects, type EngineState } from "./state.ts";

export type ReadResult = Omit<Extract<BokiMessage, { kind: "readResult" }>, "kind">;

/** Returns a read result without a record. */
export function withoutRecord(
  op: number,
  outcome: Exclude<ReadResult["outcome"], "ok">,
  seqnum = 0,
  progress = 0,
): ReadResult {
  return { op, outcome, seqnum, record: undefined, aux: undefined, progress };
}

/** Delivers a read result to the origin engine, whose worker issued the read. */
export function deliver(state: EngineState, origin: NodeId, result: ReadResult, out: EngineEffects): void {
  if (origin === state.config.id) {
    finishRead(state, result, out);
    return;
  }
  const address = directoryOf(state)?.engine[origin];
  if (address !== undefined) out.send(address, { kind: "readResult", ...result });
}

/**
 * Completes a read of one of this engine's workers. A result for an unknown operation is only counted. If the
 * result is `notHere`, the read stays open and is retried later; the released code fails it with `dataLost`
 * instead.
 */
export function finishRead(
  state: EngineState,
  result: Omit<ReadResult, "outcome"> & { readonly outcome: OperationOutcome | "notHere" },
  out: EngineEffects,
): void {
  const { op, seqnum, record, aux, progress } = result;
  let { outcome } = result;
  const read = find(state.reads, op);
  if (read === undefined) {
    out.count("engine.unknownRead");
    return;
  }
  if (state.config.defects.noRetransmission && outcome === "notHere") outcome = "dataLost";
  // The read stays open, and the repair timer sends it again.
  if (outcome === "notHere") return;
  remove(state.reads, op);
  out.observe?.({
    kind: "readDone",
    engine: state.config.id,
    op,
    outcome,
    seqnum,
    record,
    aux,
    progress,
  } satisfies Observation);
  out.send(read.worker, { kind: "opResult", client: read.client, outcome, seqnum, record, aux, progress });
  if (outcome !== "ok" && outcome !== "empty") return;
  raiseProgress(state, read.call, progress);
  if (record === undefined) return;
  cacheRecord(state, seqnum, record);
  if (aux !== undefined && state.cache !== undefined)
    lruPut(state.cache, -cacheKey(state, seqnum), aux, aux.sizeBytes);
}
