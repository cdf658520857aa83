/**
 * An engine's producer for one physical log: assigns localids to the engine's appends and derives their
 * seqnums from the metalog (docs/models/boki.md, "The append path"). Once it has applied the sealed tail, any
 * append that is still pending is guaranteed not to be in the log (docs/models/boki-recovery.md, "Phases of a
 * view").
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Effects } from "../../../sim/machine.ts";
import { createInFlight, type InFlight, remove, removeAll } from "../../../sim/structures/in-flight.ts";
import {
  type ApplierState,
  createApplier,
  type FinalizeStatus,
  finish,
  firstPosition,
  provide,
} from "../metalog/applier.ts";
import { indexInEntry, type MetalogEntry, vectorAt } from "../metalog/entry.ts";
import { type Backoff, createBackoff } from "../protocol/backoff.ts";
import type { Defects } from "../protocol/defects.ts";
import {
  join,
  type LogspaceId,
  type MetalogProgress,
  type NodeId,
  type Seqnum,
} from "../protocol/identifiers.ts";
import type { BokiMessage, CallId, FinalLog, LogRecord } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";

/** An append that has not been ordered yet. */
export interface PendingAppend {
  readonly worker: Address;
  readonly client: number;
  readonly call: CallId;
  readonly record: LogRecord;
}

export interface ProducerState {
  readonly applier: ApplierState;
  readonly engine: NodeId;
  /** The engine's shard, which is its position in the view's engine list. */
  readonly shard: number;
  nextCounter: number;
  /** Keyed and sorted by the counter in the localid. */
  pending: InFlight<PendingAppend>;
  /** The value of `nextCounter` at the previous repair tick. Pending appends below it are overdue. */
  atLastRepair: number;
  readonly backoff: Backoff;
  /** The log's final position and tail, once the view is finalized. */
  end: FinalLog | undefined;
  /** Whether all entries up to the final position are applied and no append is pending. */
  complete: boolean;
  /** The first ordered localid that had no pending append, because an earlier incarnation issued it. */
  strayLocalid: number | undefined;
}

/** An append that has been assigned its seqnum. */
export interface OrderedAppend {
  readonly append: PendingAppend;
  readonly seqnum: Seqnum;
  /**
   * The metalog progress that the result gives the caller: the position after the entry that ordered the
   * append.
   */
  readonly progress: MetalogProgress;
}

export function createProducer(
  logspace: LogspaceId,
  engine: NodeId,
  shard: number,
  mutation: number,
  defects: Defects,
): ProducerState {
  return {
    applier: createApplier(logspace, "lite", [shard], mutation, defects.liteIgnoresTrim),
    engine,
    shard,
    nextCounter: 0,
    pending: createInFlight(),
    atLastRepair: 0,
    backoff: createBackoff(),
    end: undefined,
    complete: false,
    strayLocalid: undefined,
  };
}

/** Allocates the localid for the engine's next append to this log. */
export function nextLocalid(state: ProducerState): number {
  let counter = state.nextCounter++;
  if (state.applier.mutation === Mutation.localidsSwapped) counter += counter % 2 === 0 ? 1 : -1;
  return join(state.engine, counter);
}

/**
 * Applies an entry and any buffered entries that it unblocks. Returns the engine's appends that they order.
 */
export function orderAppends(
  state: ProducerState,
  entry: MetalogEntry,
  out: Effects<BokiMessage>,
): OrderedAppend[] {
  const ordered: OrderedAppend[] = [];
  provide(state.applier, entry, (applied) => placeAppends(state, applied, ordered, out));
  return ordered;
}

/**
 * Applies the sealed tail. Returns whether the producer reached the final position, and the appends that the
 * tail orders.
 */
export function orderTail(
  state: ProducerState,
  end: FinalLog,
  out: Effects<BokiMessage>,
): { readonly standing: FinalizeStatus; readonly ordered: readonly OrderedAppend[] } {
  const ordered: OrderedAppend[] = [];
  state.end = end;
  const standing = finish(state.applier, end, (applied) => placeAppends(state, applied, ordered, out));
  return { standing, ordered };
}

function placeAppends(
  state: ProducerState,
  entry: MetalogEntry,
  ordered: OrderedAppend[],
  out: Effects<BokiMessage>,
): void {
  const { applier, engine, shard } = state;
  out.observe?.({ kind: "applied", role: "producer", node: engine, entry } satisfies Observation);
  const index = indexInEntry(entry, shard);
  if (index < 0) return;
  const start = vectorAt(entry.starts, shard);
  const first = firstPosition(applier, entry, index);
  // A caller that gets the result has seen the metalog up to and including this entry.
  let progress = join(applier.logspace, entry.position + 1);
  if (applier.mutation === Mutation.appendProgressOffByOne) progress--;
  for (let j = 0; j < entry.deltas[index]!; j++) {
    const append = remove(state.pending, start + j);
    const localid = join(engine, start + j);
    const seqnum = join(applier.logspace, first + j);
    out.observe?.({
      kind: "ordered",
      role: "producer",
      node: engine,
      localid,
      seqnum,
    } satisfies Observation);
    if (append === undefined) state.strayLocalid ??= localid;
    else ordered.push({ append, seqnum, progress });
  }
}

/** Removes and returns the appends that were not ordered. */
export function removePending(state: ProducerState): PendingAppend[] {
  return removeAll(state.pending);
}
