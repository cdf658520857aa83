/**
 * The state of an engine, and the helpers that its files share (docs/models/boki.md, "The engine").
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Effects } from "../../../sim/machine.ts";
import type { InFlight } from "../../../sim/structures/in-flight.ts";
import type { SharedLists } from "../../../sim/structures/int-list.ts";
import { type Lru, lruPut } from "../../../sim/structures/lru.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { createIndex, type IndexState } from "../index/state.ts";
import type { Trim } from "../metalog/entry.ts";
import {
  keyOf,
  type LogBookId,
  type LogspaceId,
  type MetalogProgress,
  type NodeId,
  positionOf,
  type Seqnum,
  sequencerOf,
  type Tag,
  viewOf,
} from "../protocol/identifiers.ts";
import type {
  AuxData,
  BokiMessage,
  CallId,
  CallInput,
  FinalLog,
  LogRecord,
  NodeConfig,
  OperationOutcome,
  ReadDirection,
  ReadQuery,
} from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import { recordBytes } from "../protocol/observations.ts";
import type { View } from "../protocol/view.ts";
import { belongsTo, type ViewGate } from "../protocol/view-gate.ts";
import type { ProducerState } from "./producer.ts";

export interface EngineConfig extends NodeConfig {
  /** Function workers on this host. */
  readonly workers: readonly Address[];
  readonly cache: boolean;
  readonly cacheBytes: Bytes;
  readonly cacheEntriesMax: number;
  readonly dropsAuxData?: boolean;
  readonly propagateAuxData: boolean;
  readonly blockingReadLimitNanos: Nanos;
  /** The fraction of reads (0 to 1) that use a remote index even if there is a local one. */
  readonly remoteIndexShare: number;
  readonly resultBytesMax: Bytes;
  /** Whether the engine rebuilds an index that all its replicas have lost. */
  readonly indexRebuild: boolean;
  /** A read is retried if it has no result after this long. */
  readonly readRetryNanos: Nanos;
  /** The time after which a worker stops waiting for an operation. */
  readonly operationTimeoutNanos: Nanos;
  /** Lets the index replicas of a log share their lists, which saves the simulator memory. */
  readonly sharedLists: SharedLists;
}

export interface EngineState extends ViewGate {
  readonly config: EngineConfig;
  /** Whether the engine accepts appends: it is a member of the current view, and the view is not frozen. */
  active: boolean;
  /** A producer is created at the engine's first append to a log. */
  producers: Map<LogspaceId, ProducerState>;
  /** The indexes of the logs for which this engine is an index replica, and those that it has rebuilt. */
  indexes: Map<LogspaceId, IndexState>;
  /** The end of every finalized log, as ZooKeeper has it. */
  finalLogs: Map<LogspaceId, FinalLog>;
  rebuilds: Map<LogspaceId, Rebuild>;
  contexts: Map<CallId, CallContext>;
  idleWorkers: Address[];
  queuedCalls: QueuedCall[];
  reads: InFlight<ReadOperation>;
  trims: Map<number, TrimOperation>;
  nextOp: number;
  /**
   * Holds each record under its `cacheKey` and its auxiliary data under the negated key. Undefined if the
   * cache is disabled.
   */
  cache: Lru<number, LogRecord | AuxData> | undefined;
  /**
   * Round-robin positions for choosing among replicas. The key is a name, or `join(view, shard)` for reads
   * from storage.
   */
  turns: Map<string | number, number>;
  /**
   * Reads that arrived before the first view, or whose caller has seen a view that this engine has not
   * installed.
   */
  heldReads: number[];
  /** Whether the repair timer is set (repair.ts). */
  repairArmed: boolean;
}

export type EngineEffects = Effects<BokiMessage>;

/** An index that is being rebuilt (rebuild.ts). */
export interface Rebuild {
  readonly index: IndexState;
  readonly end: FinalLog;
  /** The position after the batch that was requested last. */
  requestedEnd: number;
  /** The number of indexed records at the previous repair tick. */
  atLastRepair: number;
  /** The queries that wait for the index, by origin and operation. */
  readonly queries: Map<string, ReadQuery>;
}

export interface CallContext {
  readonly call: CallId;
  readonly logBook: LogBookId;
  readonly parent: CallId | undefined;
  /**
   * The recipient of the output: the gateway, or the parent call's worker (`client` is then that worker's
   * operation number). Undefined if a function runtime runs the call and delivers the output itself.
   */
  readonly replyTo: Address | undefined;
  readonly client: number | undefined;
  /** The worker that runs the call. Undefined while the call is queued. */
  worker: Address | undefined;
  /** The metalog position up to which the call has seen the log. It never decreases. */
  progress: MetalogProgress;
}

export interface QueuedCall {
  readonly call: CallId;
  readonly input: CallInput;
}

/** A pending read of one of this engine's workers. */
export interface ReadOperation {
  readonly worker: Address;
  readonly client: number;
  readonly call: CallId;
  readonly logBook: LogBookId;
  readonly direction: ReadDirection;
  readonly tag: Tag;
  readonly seqnum: Seqnum;
  /** The call's metalog progress when the read began. */
  readonly progress: MetalogProgress;
  readonly begunNanos: Nanos;
  /** When the query was last sent to an index. */
  askedNanos: Nanos;
  /** The number of `notHere` results since the read began or last reached its retry timeout. */
  turnedAway: number;
}

/** A trim that is waiting for the primary's response. */
export interface TrimOperation {
  readonly worker: Address;
  readonly client: number;
  readonly call: CallId;
  readonly logspace: LogspaceId;
  readonly trim: Trim;
  /** Whether the trim was already pending at the previous repair tick. */
  seen: boolean;
}

/**
 * Returns the local index of a log, creating it on first use. Returns undefined if this engine is not an
 * index replica of the log or has restarted since the log's view was created.
 */
export function indexOf(state: EngineState, logspace: LogspaceId): IndexState | undefined {
  const known = state.indexes.get(logspace);
  if (known !== undefined) return known;
  const { id, mutation, defects, sharedLists } = state.config;
  const view = state.views.get(viewOf(logspace));
  if (view === undefined || !indexSetOf(view, logspace).includes(id)) return undefined;
  if (!participatesIn(state, view)) return undefined;
  state.indexes.set(logspace, createIndex(logspace, id, sharedLists, mutation, defects));
  return state.indexes.get(logspace);
}

/** Whether this incarnation of the engine is a member of the view. The release ignores incarnations. */
export function participatesIn(state: EngineState, view: View): boolean {
  const { id, defects } = state.config;
  let isMember = belongsTo(state, "engines", view);
  if (defects.noFailureDetection) isMember = view.enginePositions.has(id);
  return isMember;
}

/** Returns the index replicas of a log. */
export function indexSetOf(view: View, logspace: LogspaceId): readonly NodeId[] {
  const position = view.sequencerPositions.get(sequencerOf(logspace));
  return position === undefined ? [] : view.indexSets[position]!;
}

/** Returns the next value in [0, count) of the round-robin sequence `name`. */
export function nextRoundRobin(state: EngineState, name: string | number, count: number): number {
  const turn = state.turns.get(name) ?? 0;
  state.turns.set(name, (turn + 1) % count);
  return turn % count;
}

export function cacheRecord(state: EngineState, seqnum: number, record: LogRecord): void {
  if (state.cache === undefined) return;
  lruPut(state.cache, cacheKey(state, seqnum), record, RECORD_HEADER_BYTES + recordBytes(record));
}

/** The size of the header that the cache stores with a record's tags and payload. */
const RECORD_HEADER_BYTES: Bytes = 64;

/** Returns a record's cache key. Keys start at 1, because auxiliary data is stored under the negated key. */
export function cacheKey(state: EngineState, seqnum: Seqnum): number {
  let key = keyOf(seqnum);
  if (state.config.mutation === Mutation.cacheKeyedByPosition) key = positionOf(seqnum);
  return key + 1;
}

/** The name of the engine's repair timer. */
export const REPAIR = "repair";

/** Sets the repair timer unless it is already set. */
export function armRepair(state: EngineState, out: EngineEffects): void {
  if (state.repairArmed) return;
  if (state.config.defects.noRetransmission) return;
  state.repairArmed = true;
  out.setTimer(REPAIR, state.config.repairIntervalNanos);
}

/** Sends a worker a result without a record. */
export function replyWithoutRecord(
  worker: Address,
  client: number,
  outcome: OperationOutcome,
  out: EngineEffects,
  progress = 0,
): void {
  out.send(worker, {
    kind: "opResult",
    client,
    outcome,
    seqnum: 0,
    record: undefined,
    aux: undefined,
    progress,
  });
}
