/**
 * The read path at the engine whose worker issued the read (docs/models/boki.md, "The read path").
 *
 * The engine queries an index for the record's seqnum: its own index, or a remote one if it is not an index
 * replica. The index replica returns the record from its cache, or asks a storage node of the record's shard
 * to send it. The result can therefore come from the local cache, a remote engine or a storage node. A read
 * that has no result within the retry timeout starts again, using the next nodes in round-robin order.
 */

import type { Address } from "../../../sim/machine.ts";
import { add, find, has, numbersOf } from "../../../sim/structures/in-flight.ts";
import { viewOfJoined } from "../protocol/identifiers.ts";
import type { BokiMessage, ReadQuery } from "../protocol/messages.ts";
import type { Observation } from "../protocol/observations.ts";
import { logspaceOfLogBook } from "../protocol/view.ts";
import { contextOf } from "./dispatch.ts";
import { queryLocalIndex, remoteIndex } from "./index-service.ts";
import { finishRead, type ReadResult, withoutRecord } from "./read-results.ts";
import { armRepair, type EngineEffects, type EngineState, indexOf, type ReadOperation } from "./state.ts";

/** The resolution of the random choice for `remoteIndexShare`, since `choose` returns integers. */
const FRACTION_STEPS = 1_000_000;
/** The number of immediate retries after a `notHere` result. Further retries wait for the retry timeout. */
const IMMEDIATE_RETRIES_MAX = 3;

export function startRead(
  state: EngineState,
  worker: Address,
  message: Extract<BokiMessage, { kind: "read" }>,
  out: EngineEffects,
): void {
  const { call, client, direction, tag, seqnum } = message;
  const context = contextOf(state, worker, call, client, out);
  if (context === undefined) return;
  const { logBook, progress } = context;
  const op = state.nextOp++;
  add(state.reads, op, {
    worker,
    client,
    call,
    logBook,
    direction,
    tag,
    seqnum,
    progress,
    begunNanos: out.now,
    askedNanos: out.now,
    turnedAway: 0,
  });
  const engine = state.config.id;
  out.observe?.({
    kind: "readStarted",
    engine,
    op,
    call,
    direction,
    logBook,
    tag,
    seqnum,
    progress,
  } satisfies Observation);
  sendRead(state, op, out);
  if (!state.repairArmed && has(state.reads, op)) armRepair(state, out);
}

/**
 * Sends a registered read to an index. If the caller has seen a view that this engine has not installed, the
 * read is held until then.
 */
export function sendRead(state: EngineState, op: number, out: EngineEffects): void {
  const read = find(state.reads, op)!;
  const { direction, logBook, tag, seqnum, progress } = read;
  const { view, config } = state;
  read.askedNanos = out.now;
  if (view === undefined || viewOfJoined(progress) > view.viewId) {
    state.heldReads.push(op);
    return;
  }
  const logspace = logspaceOfLogBook(view, logBook);
  const query: ReadQuery = {
    direction,
    origin: config.id,
    op,
    logspace,
    logBook,
    tag,
    seqnum,
    progress,
    initial: true,
    foundBefore: undefined,
    bound: 0,
    passedOn: 0,
  };
  const index = indexOf(state, logspace);
  if (index !== undefined && !isForcedRemote(state, out)) {
    out.count("readIndex.local");
    queryLocalIndex(state, index, query, out);
    return;
  }
  out.count("readIndex.remote");
  const target = remoteIndex(state, logspace);
  if (target === undefined) finishRead(state, withoutRecord(op, "notHere"), out);
  else out.send(target, { kind: "remoteRead", query });
}

function isForcedRemote(state: EngineState, out: EngineEffects): boolean {
  const { remoteIndexShare } = state.config;
  return remoteIndexShare > 0 && out.choose(FRACTION_STEPS) < remoteIndexShare * FRACTION_STEPS;
}

/** Sends the held reads whose view is now installed. */
export function releaseHeldReads(state: EngineState, out: EngineEffects): void {
  const { viewId } = state.view!;
  const held = state.heldReads;
  state.heldReads = [];
  for (const op of held) {
    const read = find(state.reads, op);
    if (read === undefined) continue;
    if (viewOfJoined(read.progress) > viewId) {
      state.heldReads.push(op);
      continue;
    }
    if (state.config.defects.heldReadRegisteredTwice) registerAgain(state, op, out);
    sendRead(state, op, out);
  }
}

/** Handles a read result from another node. After `notHere`, the read is retried on the next node. */
export function handleReadResult(state: EngineState, result: ReadResult, out: EngineEffects): void {
  const read = find(state.reads, result.op);
  const shouldRetry =
    result.outcome === "notHere" &&
    read !== undefined &&
    read.turnedAway < IMMEDIATE_RETRIES_MAX &&
    !state.heldReads.includes(result.op);
  if (state.config.defects.noRetransmission) return void finishRead(state, result, out);
  if (!shouldRetry) {
    finishRead(state, result, out);
    return;
  }
  read.turnedAway++;
  out.count("engine.readTurnedAway");
  sendRead(state, result.op, out);
}

/** Retries or times out the overdue reads. Returns whether any read is still open. */
export function repairReads(state: EngineState, out: EngineEffects): boolean {
  const { config, heldReads } = state;
  for (const op of numbersOf(state.reads)) {
    const read = find(state.reads, op);
    if (read === undefined) continue;
    let timedOut = out.now - read.begunNanos >= config.operationTimeoutNanos;
    if (config.defects.noTimeouts) timedOut = false;
    if (timedOut) {
      // The worker has already timed out.
      finishRead(state, { ...withoutRecord(op, "empty"), outcome: "timedOut" }, out);
    } else if (out.now - read.askedNanos >= retryTimeoutNanos(state, read) && !heldReads.includes(op)) {
      out.count("engine.readAskedAgain");
      read.turnedAway = 0;
      sendRead(state, op, out);
    }
  }
  return state.reads.count > 0;
}

/** Returns the time after which a read is retried. For a blocking read, this includes the blocking limit. */
function retryTimeoutNanos({ config }: EngineState, { direction }: ReadOperation): number {
  const { readRetryNanos, blockingReadLimitNanos } = config;
  return direction === "nextBlock" ? readRetryNanos + blockingReadLimitNanos : readRetryNanos;
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

/** Registers an open read a second time, under the same number. */
function registerAgain(state: EngineState, op: number, out: EngineEffects): void {
  out.count("engine.readRegisteredTwice");
  add(state.reads, op, { ...find(state.reads, op)! });
}
