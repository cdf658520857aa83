/**
 * An engine's role as an index replica: updates its indexes, runs local and remote queries against them, and
 * routes the results (docs/models/boki.md, "The read path"; docs/models/boki-recovery.md, "Reads across
 * views").
 *
 * When a query finds a seqnum, the engine looks for the record in its cache. On a miss it asks a storage node
 * of the record's shard, in the record's view, to send the record to the origin engine. A query that must
 * also search another view continues at that view's index.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address } from "../../../sim/machine.ts";
import { lruGet, lruPeek } from "../../../sim/structures/lru.ts";
import type { ReplicaChoice } from "../../system/design/decisions.ts";
import { designOf } from "../../system/design/designs.ts";
import {
  expireBlocked,
  nextExpiryNanos,
  type QueryResult,
  removeBlocked,
  submitQuery,
} from "../index/reads.ts";
import type { IndexState } from "../index/state.ts";
import { highOf, join, type LogspaceId, type Seqnum, viewOf, viewOfJoined } from "../protocol/identifiers.ts";
import type { AuxData, BokiMessage, FoundRecord, LogRecord, ReadQuery } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import { recordBytes } from "../protocol/observations.ts";
import { logspaceOfLogBook } from "../protocol/view.ts";
import { abort, directoryOf } from "../protocol/view-gate.ts";
import { deliver, withoutRecord } from "./read-results.ts";
import { continueRebuild, holdForRebuild, startRebuild } from "./rebuild.ts";
import {
  armRepair,
  cacheKey,
  type EngineEffects,
  type EngineState,
  indexOf,
  indexSetOf,
  nextRoundRobin,
} from "./state.ts";

/** The number of attempts to pick a node. A node whose address is unknown uses up one attempt. */
const TRIES = 3;

/** Runs a query against a local index and routes the result. */
export function queryLocalIndex(
  state: EngineState,
  index: IndexState,
  query: ReadQuery,
  out: EngineEffects,
): void {
  const { logspace } = index.applier;
  if (query.initial && viewOfJoined(query.progress) > viewOf(logspace)) {
    const reason = `a read that starts in view ${viewOf(logspace)} has progress from the later view ${viewOfJoined(query.progress)}`;
    abort(state, reason, out);
    return;
  }
  serve(state, submitQuery(index, query, out), out);
  if (isBehind(index)) armRepair(state, out);
  if (index.blocked.length === 0) return;
  if (viewOf(logspace) < state.view!.viewId) moveBlockedToCurrentView(state, index, out);
  else armExpiry(state, index, out);
}

/** Handles a query that another engine has sent or forwarded. */
export function handleRemoteRead(state: EngineState, query: ReadQuery, out: EngineEffects): void {
  const index = indexOf(state, query.logspace);
  if (index === undefined) {
    if (!holdForRebuild(state, query)) forwardToNextReplica(state, query, out);
    return;
  }
  if (state.config.defects.continuationTakenForInitial) query = { ...query, initial: true };
  queryLocalIndex(state, index, query, out);
}

/**
 * Forwards a query to the next index replica, because this incarnation of the engine has no index for that
 * view. Restarting the read instead would rarely succeed across many views, since it would have to pick a
 * surviving replica in every one of them.
 */
function forwardToNextReplica(state: EngineState, query: ReadQuery, out: EngineEffects): void {
  const { logspace, passedOn } = query;
  const indexSet = indexSetOf(state.views.get(viewOf(logspace))!, logspace);
  const self = indexSet.indexOf(state.config.id);
  // The query travels around the ring of index replicas, so all of them are tried before it fails.
  for (let i = 1; i < indexSet.length - passedOn; i++) {
    const address = directoryOf(state)?.engine[indexSet[(self + i) % indexSet.length]!];
    if (address === undefined) continue;
    out.count("index.passedOn");
    out.send(address, { kind: "remoteRead", query: { ...query, passedOn: passedOn + i } });
    return;
  }
  handleMissingIndex(state, query, out);
}

/** Handles a query for which no index replica is left. The engine rebuilds the index if it can. */
function handleMissingIndex(state: EngineState, query: ReadQuery, out: EngineEffects): void {
  startRebuild(state, query.logspace, out);
  const index = state.indexes.get(query.logspace);
  if (index !== undefined) queryLocalIndex(state, index, query, out);
  else if (!holdForRebuild(state, query))
    deliver(state, query.origin, withoutRecord(query.op, "notHere"), out);
}

/** Adds index data to a rebuild. If that completes the index, runs the queries that waited for it. */
export function addToRebuild(
  state: EngineState,
  { logspace, positions, records }: Extract<BokiMessage, { kind: "indexData" }>,
  out: EngineEffects,
): void {
  const rebuilt = continueRebuild(state, logspace, positions, records, out);
  for (const query of rebuilt?.queries ?? []) queryLocalIndex(state, rebuilt!.index, query, out);
}

/**
 * Applies `update` to the local index of a log, if there is one, and serves the reads that the update
 * releases.
 */
export function updateIndex(
  state: EngineState,
  logspace: LogspaceId,
  update: (index: IndexState) => QueryResult[],
  out: EngineEffects,
): void {
  const index = indexOf(state, logspace);
  if (index === undefined) return;
  const timed = index.blocked.length > 0;
  serve(state, update(index), out);
  if (isBehind(index)) armRepair(state, out);
  // A blocking read that was waiting for the index to catch up may have started to block only now.
  if (!timed && index.blocked.length > 0) armExpiry(state, index, out);
  if (expiresOnAdvance(state) && timed) expire(state, index, out);
}

/** Whether the index is waiting for a metalog entry or for index data that it knows exists. */
export function isBehind({ complete, end, applier, cuts, received, waiting }: IndexState): boolean {
  if (complete) return false;
  return (
    cuts.length > 0 ||
    received.count > 0 ||
    applier.early.size > 0 ||
    waiting.size > 0 ||
    (end !== undefined && applier.metalogPosition < end.final)
  );
}

// ---- Routing results --------------------------------------------------------------------------------------

/**
 * Routes each result of an index: continues the query in another view, or replies with the record or with
 * `empty`.
 */
export function serve(state: EngineState, answers: readonly QueryResult[], out: EngineEffects): void {
  for (const answer of answers) {
    if (answer.continuesIn === undefined) respond(state, answer, out);
    else continueQuery(state, answer, out);
    if (state.config.mutation === Mutation.foundAndEmptyBoth && answer.continuesIn)
      respond(state, answer, out);
  }
}

function respond(state: EngineState, { query, found, progress }: QueryResult, out: EngineEffects): void {
  if (found === undefined) deliver(state, query.origin, withoutRecord(query.op, "empty", 0, progress), out);
  else fetchRecord(state, query, found, progress, out);
}

function fetchRecord(
  state: EngineState,
  { origin, op }: ReadQuery,
  found: FoundRecord,
  progress: number,
  out: EngineEffects,
): void {
  const { seqnum } = found;
  const record = state.cache && (lruGet(state.cache, cacheKey(state, seqnum)) as LogRecord | undefined);
  out.count(record === undefined ? "engineCache.miss" : "engineCache.hit");
  if (record !== undefined) {
    const aux = auxThatFits(state, seqnum, record);
    deliver(state, origin, { op, outcome: "ok", seqnum, record, aux, progress }, out);
    return;
  }
  const storage = storageOf(state, found, out);
  if (storage !== undefined) out.send(storage, { kind: "readAt", seqnum, origin, op, progress });
  else deliver(state, origin, withoutRecord(op, "notHere", seqnum, progress), out);
}

const inTurn = ({ turn }: ReplicaChoice): number => turn;

/** Picks a storage node that holds the record, and picks again if that one is offline. */
function storageOf(
  state: EngineState,
  { seqnum, engine }: FoundRecord,
  out: EngineEffects,
): Address | undefined {
  let view = state.views.get(viewOfJoined(seqnum))!;
  if (state.config.mutation === Mutation.readsFromCurrentView) view = state.view!;
  const shard = view.enginePositions.get(engine);
  if (shard === undefined) return undefined;
  const replicas = view.storageSets[shard]!;
  const { readReplica = inTurn } = designOf(state.config);
  const name = join(view.viewId, shard);
  for (let attempt = 0; attempt < TRIES; attempt++) {
    const turn = nextRoundRobin(state, name, replicas.length);
    const picked = readReplica({
      replicas,
      engine: state.config.id,
      turn,
      choose: (options) => out.choose(options),
    });
    const address = directoryOf(state)?.storage[replicas[picked]!];
    if (address !== undefined) return address;
  }
  return undefined;
}

/** Picks another index replica of the log, round-robin. */
export function remoteIndex(state: EngineState, logspace: LogspaceId): Address | undefined {
  const view = state.views.get(viewOf(logspace))!;
  const indexSet = indexSetOf(view, logspace);
  for (let attempt = 0; attempt < TRIES && indexSet.length > 0; attempt++) {
    const node = indexSet[nextRoundRobin(state, `index ${logspace}`, indexSet.length)]!;
    if (node === state.config.id) continue;
    const address = directoryOf(state)?.engine[node];
    if (address !== undefined) return address;
  }
  return undefined;
}

function auxThatFits(state: EngineState, seqnum: Seqnum, record: LogRecord): AuxData | undefined {
  const aux = lruPeek(state.cache!, -cacheKey(state, seqnum)) as AuxData | undefined;
  if (aux === undefined || recordBytes(record) + aux.sizeBytes > state.config.resultBytesMax)
    return undefined;
  return aux;
}

// ---- Reads across views -----------------------------------------------------------------------------------

function continueQuery(
  state: EngineState,
  { query, found, progress, continuesIn: goesOn, bound }: QueryResult,
  out: EngineEffects,
): void {
  const { config } = state;
  if (goesOn === "newest") {
    // The older views have no match and cannot change, so the blocking read returns to the view where it
    // started.
    const logspace = highOf(progress);
    const seqnum = Math.max(query.seqnum, join(logspace, 0));
    sendQuery(
      state,
      { ...query, logspace, seqnum, progress, initial: true, foundBefore: undefined, bound, passedOn: 0 },
      out,
    );
    return;
  }
  const older = state.views.get(viewOf(query.logspace) - 1)!;
  const logspace = logspaceOfLogBook(older, query.logBook);
  const next = { ...query, logspace, progress, initial: false, foundBefore: found, bound, passedOn: 0 };
  if (config.mutation === Mutation.continuationIsInitial) next.initial = true;
  if (config.defects.olderBlockingReadDoesNotBlock && next.direction === "nextBlock") next.direction = "next";
  sendQuery(state, next, out);
}

/** Sends a query to the local index of its log, or to a remote one if there is none. */
function sendQuery(state: EngineState, query: ReadQuery, out: EngineEffects): void {
  const index = indexOf(state, query.logspace);
  if (index !== undefined) {
    out.work("indexSearch", 1);
    queryLocalIndex(state, index, query, out);
    return;
  }
  if (holdForRebuild(state, query)) return;
  const target = remoteIndex(state, query.logspace);
  if (state.config.defects.failedContinuationNotAnswered && target === undefined) return;
  if (target !== undefined) out.send(target, { kind: "remoteRead", query });
  else handleMissingIndex(state, query, out);
}

/**
 * Moves the blocked reads of an older view's index to the current view, the only one in which a match can
 * still appear.
 */
export function moveBlockedToCurrentView(state: EngineState, index: IndexState, out: EngineEffects): void {
  if (state.config.defects.blockedReadForgotten) return;
  const view = state.view!;
  for (const query of removeBlocked(index)) {
    out.count("index.blockedReadMoved");
    const logspace = logspaceOfLogBook(view, query.logBook);
    sendQuery(state, { ...query, logspace, initial: true, foundBefore: undefined, passedOn: 0 }, out);
  }
}

// ---- Expiry of blocking reads -----------------------------------------------------------------------------

/** Sets the timer for the next blocking read to expire. */
function armExpiry(state: EngineState, index: IndexState, out: EngineEffects): void {
  const at = nextExpiryNanos(index, state.config.blockingReadLimitNanos);
  if (at === undefined) return;
  if (expiresOnAdvance(state)) return;
  out.setTimer(index.applier.logspace, Math.max(0, at - out.now));
}

export function expireReads(state: EngineState, logspace: LogspaceId, out: EngineEffects): void {
  const index = state.indexes.get(logspace);
  if (index === undefined) return;
  expire(state, index, out);
  armExpiry(state, index, out);
}

function expire(state: EngineState, index: IndexState, out: EngineEffects): void {
  serve(state, expireBlocked(index, state.config.blockingReadLimitNanos, out.now), out);
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

/** Whether the limit of blocking reads is checked only when the index advances, instead of by a timer. */
function expiresOnAdvance({ config }: EngineState): boolean {
  return config.defects.blockedReadForgotten || config.mutation === Mutation.blockingLimitOnAdvance;
}
