/**
 * The append path at an engine (docs/models/boki.md, "The append path"). The engine assigns the record a
 * localid, replicates it to every storage node of its shard, and replies to the worker when a metalog entry
 * orders the record. Storage nodes send no acknowledgement to the engine: the metalog entry serves as one.
 *
 * When a view is finalized, the engine first applies the metalog's sealed tail. Only then is an append that
 * is still unordered guaranteed not to be in the log. The engine discards it, and the worker may safely retry
 * (docs/models/boki-recovery.md, "Phases of a view").
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address } from "../../../sim/machine.ts";
import { add, find, numbersOf } from "../../../sim/structures/in-flight.ts";
import type { MetalogEntry } from "../metalog/entry.ts";
import { isRetransmissionDue } from "../protocol/backoff.ts";
import { type LogspaceId, positionOf, viewOf } from "../protocol/identifiers.ts";
import type { BokiMessage, FinalLog, LogRecord } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { thresholdsOf } from "../protocol/thresholds.ts";
import { logspaceOfLogBook, type View } from "../protocol/view.ts";
import { abort, belongsTo, directoryOf } from "../protocol/view-gate.ts";
import { contextOf, raiseProgress } from "./dispatch.ts";
import { fetchEntries } from "./fetch.ts";
import {
  createProducer,
  nextLocalid,
  type OrderedAppend,
  orderAppends,
  orderTail,
  type ProducerState,
  removePending,
} from "./producer.ts";
import {
  armRepair,
  cacheRecord,
  type EngineEffects,
  type EngineState,
  participatesIn,
  replyWithoutRecord,
} from "./state.ts";

export function startAppend(
  state: EngineState,
  worker: Address,
  message: Extract<BokiMessage, { kind: "append" }>,
  out: EngineEffects,
): void {
  const { call, client, tags, dataBytes, data, value } = message;
  const context = contextOf(state, worker, call, client, out);
  if (context === undefined) return;
  const { view } = state;
  if (view === undefined || !state.active) {
    replyWithoutRecord(worker, client, "discarded", out);
    return;
  }
  const logspace = logspaceOfLogBook(view, context.logBook);
  const producer = producerOf(state, logspace);
  const localid = nextLocalid(producer);
  const common = { localid, logBook: context.logBook, tags, dataBytes, data };
  const record: LogRecord = value === undefined ? common : { ...common, value };
  add(producer.pending, positionOf(localid), { worker, client, call, record });
  const engine = state.config.id;
  out.observe?.({ kind: "appendIssued", engine, logspace, record, call } satisfies Observation);
  replicate(state, producer, record, out);
  armRepair(state, out);
}

function replicate(state: EngineState, producer: ProducerState, record: LogRecord, out: EngineEffects): void {
  const { logspace } = producer.applier;
  const directory = directoryOf(state);
  const view = state.views.get(viewOf(logspace))!;
  for (const storage of view.storageSets[producer.shard]!) {
    const address = directory?.storage[storage];
    if (address !== undefined) out.send(address, { kind: "replicate", logspace, record });
  }
}

function producerOf(state: EngineState, logspace: LogspaceId): ProducerState {
  const known = state.producers.get(logspace);
  if (known !== undefined) return known;
  const { id, mutation, defects } = state.config;
  const shard = state.view!.enginePositions.get(id)!;
  const producer = createProducer(logspace, id, shard, mutation, defects);
  if (mutation === Mutation.countersCarriedOver) producer.nextCounter = highestCounter(state);
  state.producers.set(logspace, producer);
  return state.producers.get(logspace)!;
}

/**
 * Applies a metalog entry and completes the appends that it orders. Each record is cached before its worker
 * gets the result.
 */
export function applyEntryToProducer(state: EngineState, entry: MetalogEntry, out: EngineEffects): void {
  const producer = state.producers.get(entry.logspace);
  if (producer === undefined) return;
  completeAppends(state, producer, orderAppends(producer, entry, out), out);
  if (state.aborted !== undefined) return;
  const { end, complete, applier } = producer;
  // The entry may be the last one that was missing from a finalized log. If more are missing, the caller
  // fetches them, once per message.
  if (end !== undefined && !complete && applier.metalogPosition >= end.final)
    finalizeProducer(state, producer, end, out);
}

function completeAppends(
  state: EngineState,
  producer: ProducerState,
  ordered: readonly OrderedAppend[],
  out: EngineEffects,
): void {
  const { logspace, mutation } = producer.applier;
  if (state.config.defects.noFailureDetection && abortOnStray(state, producer, out)) return;
  const outcome = "ok";
  out.work("complete", ordered.length);
  ordered.forEach(({ append, seqnum, progress }, i) => {
    const { worker, client, call, record } = append;
    let cached = record;
    if (mutation === Mutation.cachedAfterRecycle) cached = ordered[i + 1]?.append.record ?? record;
    cacheRecord(state, seqnum, cached);
    out.observe?.({
      kind: "appendDone",
      engine: state.config.id,
      call,
      outcome,
      logspace,
      record,
      seqnum,
      progress,
    } satisfies Observation);
    out.send(worker, {
      kind: "opResult",
      client,
      outcome,
      seqnum,
      record: undefined,
      aux: undefined,
      progress,
    });
    raiseProgress(state, call, progress);
  });
}

// ---- Finalizing a view ------------------------------------------------------------------------------------

/**
 * Finalizes a producer: completes the appends that the sealed tail orders and discards the rest. If the tail
 * does not reach back far enough, it fetches the missing entries first.
 */
export function finalizeProducer(
  state: EngineState,
  producer: ProducerState,
  end: FinalLog,
  out: EngineEffects,
): void {
  const { mutation, defects, id } = state.config;
  if (mutation === Mutation.failsBeforeTail) discardAppends(state, producer, out);
  const { standing, ordered } = orderTail(producer, end, out);
  completeAppends(state, producer, ordered, out);
  if (state.aborted !== undefined) return;
  const { metalogPosition: position, logspace } = producer.applier;
  if (mutation === Mutation.finalizeSkippedWhenThere && standing === "there") return;
  let canCatchUp = standing === "behind";
  if (defects.noFetchAtFinalize) canCatchUp = false;
  if (canCatchUp) {
    fetchEntries(state, logspace, position, out);
    return;
  }
  if (standing !== "there" && standing !== "reached") {
    abort(
      state,
      `the producer of log ${logspace} is at position ${position}, but the final position is ${end.final}`,
      out,
    );
    return;
  }
  producer.complete = true;
  discardAppends(state, producer, out);
  out.observe?.({ kind: "ended", role: "producer", node: id, log: end, position } satisfies Observation);
}

function discardAppends(state: EngineState, producer: ProducerState, out: EngineEffects): void {
  const { logspace } = producer.applier;
  for (const { worker, client, call, record } of removePending(producer)) {
    out.observe?.({
      kind: "appendDone",
      engine: state.config.id,
      call,
      outcome: "discarded",
      logspace,
      record,
      seqnum: 0,
      progress: 0,
    } satisfies Observation);
    out.count("engine.appendDiscarded");
    replyWithoutRecord(worker, client, "discarded", out);
  }
}

// ---- Catching up ------------------------------------------------------------------------------------------

/**
 * Retransmits the appends that were already pending at the previous repair tick, and fetches metalog entries,
 * because either the record or the entry may have been lost. Returns whether the producer needs another tick.
 */
export function repairAppends(state: EngineState, producer: ProducerState, out: EngineEffects): boolean {
  const { pending, end, complete, atLastRepair, applier } = producer;
  if (complete) return false;
  // The counters are in ascending order, so the oldest appends come first.
  const overdue = numbersOf(pending)
    .slice(0, thresholdsOf(state.config).batch)
    .filter((counter) => counter < atLastRepair);
  const isDue =
    end === undefined &&
    overdue.length > 0 &&
    isRetransmissionDue(producer.backoff, overdue[0]!, state.config.retransmitBackoffMax);
  for (const counter of isDue ? overdue : []) {
    out.count("engine.recordSentAgain");
    replicate(state, producer, find(pending, counter)!.record, out);
  }
  producer.atLastRepair = producer.nextCounter;
  if (isDue || end !== undefined) fetchEntries(state, applier.logspace, applier.metalogPosition, out);
  return pending.count > 0 || end !== undefined;
}

/**
 * Whether the producer still needs to fetch entries, because its log was finalized or an append is overdue.
 */
export function lacksEntries({ pending, end, complete, atLastRepair }: ProducerState): boolean {
  if (complete) return false;
  if (end !== undefined) return true;
  return pending.count > 0 && numbersOf(pending)[0]! < atLastRepair;
}

// ---- A restarted engine in the release (P8) ---------------------------------------------------------------

/**
 * A restarted engine numbers its records from 0 again, so the sealed tail appears to order them. It takes an
 * old record for the pending append with the same localid, and aborts if there is none. Results that were
 * waiting to be written to the workers are lost with the process. Returns whether the engine aborted.
 */
function abortOnStray(state: EngineState, { strayLocalid }: ProducerState, out: EngineEffects): boolean {
  if (strayLocalid === undefined) return false;
  abort(
    state,
    `the metalog orders its record ${positionOf(strayLocalid)}, but no such append is pending`,
    out,
  );
  return true;
}

/**
 * Returns the producer that must apply a log's sealed tail. An engine that has not appended needs none, unless
 * it has taken the place of an earlier incarnation, whose records the tail may contain.
 */
export function producerToFinalize(
  state: EngineState,
  view: View,
  logspace: LogspaceId,
): ProducerState | undefined {
  const isMistaken = participatesIn(state, view) && !belongsTo(state, "engines", view);
  return isMistaken ? producerOf(state, logspace) : state.producers.get(logspace);
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

/** Returns the highest append counter of the engine's earlier logs. */
function highestCounter({ producers }: EngineState): number {
  return Math.max(0, ...[...producers.values()].map(({ nextCounter }) => nextCounter));
}
