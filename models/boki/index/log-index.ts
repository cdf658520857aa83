/**
 * The index of one physical log, kept on each index replica: lists the records of each LogBook and of each
 * tag (docs/models/boki.md, "The index"). Its state is in state.ts and its queries are in reads.ts.
 *
 * To index a record, the index needs the metalog entry that ordered it and the record's index data (LogBook
 * and tags), which every storage replica sends. The index advances one whole cut at a time, once it has the
 * data of all records in that cut. It therefore always shows exactly the log up to some metalog position. A
 * read whose progress is ahead of that position waits.
 *
 * When the view is finalized, the index advances to the final position and never changes again
 * (docs/models/boki-recovery.md).
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Effects } from "../../../sim/machine.ts";
import { entries, get, growMap, remove as removeKey, set } from "../../../sim/structures/grow-map.ts";
import { add, has, remove } from "../../../sim/structures/in-flight.ts";
import { append, last } from "../../../sim/structures/int-list.ts";
import { type FinalizeStatus, finish, provide } from "../metalog/applier.ts";
import type { MetalogEntry } from "../metalog/entry.ts";
import { highOf, join, type LogBookId, TAG_ALL } from "../protocol/identifiers.ts";
import type { BokiMessage, FinalLog, LogRecord } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import {
  type QueryResult,
  releaseBlocked,
  releaseContinuations,
  releaseEverything,
  releaseWaiting,
} from "./reads.ts";
import type { BookIndex, IndexState } from "./state.ts";
import { applyTrim, boundOf } from "./trims.ts";

/**
 * Adds index data from a storage node, ignoring duplicates from the other replicas. Returns the reads that
 * can now be answered.
 */
export function addIndexData(
  state: IndexState,
  positions: readonly number[],
  records: readonly LogRecord[],
  out: Effects<BokiMessage>,
): QueryResult[] {
  const { mutation } = state.applier;
  for (let i = 0; i < positions.length; i++) {
    const position = positions[i]!;
    const record = records[i]!;
    const isIndexed = position < state.indexedSeqnum;
    if (mutation === Mutation.indexWithoutDedup && isIndexed) indexRecord(state, position, record);
    if (mutation === Mutation.earlyIndexDataDropped && position >= state.applier.seqnumPosition) continue;
    if (!isIndexed && !has(state.received, position)) add(state.received, position, record);
  }
  while (has(state.received, state.dataPosition)) state.dataPosition++;
  return advance(state, out);
}

/** Applies a metalog entry. Returns the reads that can now be answered. */
export function applyEntryToIndex(
  state: IndexState,
  entry: MetalogEntry,
  out: Effects<BokiMessage>,
): QueryResult[] {
  provide(state.applier, entry, (applied) => queueEntry(state, applied, out));
  return advance(state, out);
}

/**
 * Applies the sealed tail. Returns whether the index reached the final position, and the reads that can now
 * be answered.
 */
export function finalizeIndex(
  state: IndexState,
  end: FinalLog,
  out: Effects<BokiMessage>,
): { readonly standing: FinalizeStatus; readonly answers: QueryResult[] } {
  const { applier } = state;
  if (applier.mutation === Mutation.finalizeSkippedWhenThere && isAt(state, end)) return skippedEnd();
  state.end = end;
  const standing = finish(applier, end, (applied) => queueEntry(state, applied, out));
  const answers = [...advance(state, out), ...completeIfFinal(state, out)];
  if (state.defects.releasesUnfinishedAtFinalize) answers.push(...releaseEverything(state, out));
  return { standing, answers };
}

function queueEntry(state: IndexState, entry: MetalogEntry, out: Effects<BokiMessage>): void {
  out.observe?.({ kind: "applied", role: "index", node: state.engine, entry } satisfies Observation);
  state.cuts.push(entry);
  if (state.applier.mutation === Mutation.trimBoundEarly) trimImmediately(state, entry);
}

function advance(state: IndexState, out: Effects<BokiMessage>): QueryResult[] {
  const { applier } = state;
  const before = state.indexedMetalog;
  if (applier.mutation === Mutation.indexPerRecord) indexPartialCuts(state);
  while (state.cuts.length > 0 && endOf(state.cuts[0]!) <= state.dataPosition)
    indexCut(state, endOf(state.cuts[0]!));
  // The released code re-evaluates blocked reads even if the index did not advance, so the cost is always
  // charged.
  if (state.blocked.length > 0) out.work("blockedReadCheck", state.blocked.length);
  const isUnchanged = state.indexedMetalog === before;
  if (applier.mutation === Mutation.admitsByApplied && isUnchanged) return releaseWaiting(state, out);
  if (isUnchanged) return [];
  out.observe?.({
    kind: "indexAdvanced",
    engine: state.engine,
    logspace: applier.logspace,
    metalogPosition: state.indexedMetalog,
    seqnumPosition: state.indexedSeqnum,
  } satisfies Observation);
  const answers = releaseBlocked(state, out);
  for (const answer of releaseWaiting(state, out)) answers.push(answer);
  if (state.end !== undefined) answers.push(...completeIfFinal(state, out));
  return answers;
}

/**
 * Marks the index complete once it has reached the final position, and releases the queries that continue
 * from newer views.
 */
function completeIfFinal(state: IndexState, out: Effects<BokiMessage>): QueryResult[] {
  const { end, engine, indexedMetalog } = state;
  if (end === undefined || state.complete || indexedMetalog !== end.final) return [];
  state.complete = true;
  out.observe?.({
    kind: "ended",
    role: "index",
    node: engine,
    log: end,
    position: indexedMetalog,
  } satisfies Observation);
  return releaseContinuations(state, out);
}

/** Returns the seqnum position after the last record that an entry orders. */
export function endOf(entry: MetalogEntry): number {
  return entry.startSeqnum + entry.total;
}

/**
 * Indexes the oldest queued entry's records before `endSeqnum`, and dequeues the entry if that covers all of
 * them.
 */
function indexCut(state: IndexState, endSeqnum: number): void {
  const cut = state.cuts[0]!;
  const end = Math.min(endSeqnum, endOf(cut));
  for (let position = state.indexedSeqnum; position < end; position++) {
    const record = remove(state.received, position)!;
    indexRecord(state, position, record);
  }
  state.indexedSeqnum = end;
  state.indexedMetalog = cut.position + 1;
  if (end !== endOf(cut)) return;
  if (cut.trim !== undefined) applyTrim(state.trims, cut.trim, join(state.applier.logspace, end));
  if (cut.trim?.tag === TAG_ALL) dropTrimmedTags(state, cut.trim.logBook);
  state.cuts.shift();
}

const TAGS_KEPT_MIN = 8;

/**
 * Frees the lists of the tags whose records are all trimmed, since each transaction and workflow has tags of its own.
 * It waits until the number of tags has doubled, so the cost per tag is constant.
 */
function dropTrimmedTags(state: IndexState, logBook: LogBookId): void {
  const book = get(state.books, logBook);
  if (book === undefined || book.byTag.size < 2 * (book.tagsKept ?? TAGS_KEPT_MIN)) return;
  const bound = boundOf(state.trims, logBook, TAG_ALL);
  for (const [tag, positions] of [...entries(book.byTag)]) {
    if (join(state.applier.logspace, last(positions)!) >= bound) continue;
    removeKey(book.byTag, tag);
    state.shared.release(listName(state, logBook), tag, positions);
  }
  book.tagsKept = Math.max(book.byTag.size, TAGS_KEPT_MIN);
}

function indexRecord(state: IndexState, position: number, record: LogRecord): void {
  const { mutation } = state.applier;
  if (position === state.engineOf.length) append(state.engineOf, highOf(record.localid));
  const book = bookOf(state, record.logBook);
  append(book.all, position);
  let { tags } = record;
  let tagBook = book;
  if (mutation === Mutation.onlyFirstTagIndexed) tags = tags.slice(0, 1);
  if (mutation === Mutation.tagsSharedByLogBooks) tagBook = bookOf(state, 0);
  for (const tag of tags) {
    const known = get(tagBook.byTag, tag);
    const positions = known ?? state.shared.handle(listName(state, record.logBook), tag);
    append(positions, position);
    if (known === undefined) set(tagBook.byTag, tag, positions);
  }
}

/** Returns the first part of a list's key in `SharedLists`. The second part is the tag. */
function listName(state: IndexState, logBook: LogBookId): number {
  return join(state.applier.logspace, logBook);
}

function bookOf(state: IndexState, logBook: LogBookId): BookIndex {
  let book = get(state.books, logBook);
  if (book === undefined) {
    const all = state.shared.handle(listName(state, logBook), TAG_ALL);
    set(state.books, logBook, { all, byTag: growMap() } as BookIndex);
    book = get(state.books, logBook)!;
  }
  return book;
}

// ---- Rebuilding (engine/rebuild.ts) -----------------------------------------------------------------------

/** Returns the number of records in a finalized log. */
export function recordCountOf({ tail }: FinalLog): number {
  const last = tail.at(-1);
  return last === undefined ? 0 : endOf(last);
}

/** Adds index data to an index that is being rebuilt, and indexes the gap-free prefix. */
export function addScannedRecords(
  state: IndexState,
  positions: readonly number[],
  records: readonly LogRecord[],
): void {
  positions.forEach((position, i) => {
    if (position >= state.indexedSeqnum && !has(state.received, position))
      add(state.received, position, records[i]!);
  });
  for (; has(state.received, state.indexedSeqnum); state.indexedSeqnum++)
    indexRecord(state, state.indexedSeqnum, remove(state.received, state.indexedSeqnum)!);
}

/** Applies the log's trims to a rebuilt index that has all records, and moves it to the final position. */
export function completeRebuilt(state: IndexState, end: FinalLog, out: Effects<BokiMessage>): void {
  const { applier, engine, indexedSeqnum } = state;
  const { logspace, final } = end;
  let { trims = [] } = end;
  if (applier.mutation === Mutation.rebuildForgetsTrims) trims = [];
  for (const entry of trims) applyTrim(state.trims, entry.trim!, join(logspace, endOf(entry)));
  applier.metalogPosition = state.indexedMetalog = final;
  applier.seqnumPosition = state.dataPosition = indexedSeqnum;
  state.end = end;
  state.complete = true;
  out.observe?.({ kind: "indexRebuilt", engine, logspace } satisfies Observation);
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

const isAt = ({ applier }: IndexState, end: FinalLog): boolean => applier.metalogPosition === end.final;

const skippedEnd = (): ReturnType<typeof finalizeIndex> => ({ standing: "there", answers: [] });

/** Applies a trim in full before the index has reached it. */
function trimImmediately(state: IndexState, { trim }: MetalogEntry): void {
  if (trim !== undefined) applyTrim(state.trims, trim, trim.seqnum);
}

/** Exposes the records of a cut, and the cut's position, as soon as the first of them are known. */
function indexPartialCuts(state: IndexState): void {
  while (state.cuts.length > 0 && state.dataPosition > state.indexedSeqnum)
    indexCut(state, state.dataPosition);
}
