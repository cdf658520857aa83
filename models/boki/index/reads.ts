/**
 * Queries against the index of one physical log: what they return, when they wait, and when they continue in
 * another view (docs/models/boki.md, "The read path"; docs/models/boki-recovery.md, "Reads across views").
 *
 * An initial query waits until the index has reached the reader's metalog progress. A continuation, which is
 * a query that comes from a newer view, waits until the index is complete, so that it cannot miss a record of
 * this view.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Effects } from "../../../sim/machine.ts";
import { get } from "../../../sim/structures/grow-map.ts";
import { at, type IntList, last, lowerBound } from "../../../sim/structures/int-list.ts";
import type { Nanos } from "../../../sim/units.ts";
import {
  highOf,
  join,
  type LogspaceId,
  type MetalogProgress,
  positionOf,
  type Seqnum,
  TAG_ALL,
  viewOf,
  viewOfJoined,
} from "../protocol/identifiers.ts";
import type { BokiMessage, FoundRecord, ReadDirection, ReadQuery } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { acceptsContinuations, type IndexState } from "./state.ts";
import { boundOf } from "./trims.ts";

/** The result of a query at one index. */
export interface QueryResult {
  readonly query: ReadQuery;
  /** The best match in this view and in the views searched before it. */
  readonly found: FoundRecord | undefined;
  /** The metalog position that the result reflects. */
  readonly progress: MetalogProgress;
  /**
   * The view in which the query continues. `older` is the previous view. `newest` is the view where the query
   * started, for a blocking read that found nothing in the older views. Undefined means that the result is
   * final.
   */
  readonly continuesIn: "older" | "newest" | undefined;
  /** The highest trim bound in the views searched so far. Records below it are not returned. */
  readonly bound: Seqnum;
}

/**
 * Submits a query. Returns its result, or an empty list if it must wait for the index to advance or for a
 * match.
 */
export function submitQuery(state: IndexState, query: ReadQuery, out: Effects<BokiMessage>): QueryResult[] {
  if (!query.initial) {
    if (acceptsContinuations(state)) return evaluate(state, query, out);
    if (state.applier.mutation === Mutation.continuationBeforeComplete) return evaluate(state, query, out);
    out.count("index.continuationWaited");
    if (state.defects.finalizedNeverEntered && state.end !== undefined) return [];
    state.continuations.push(query);
    return [];
  }
  const needed = positionOf(query.progress);
  const sameView = highOf(query.progress) === state.applier.logspace;
  if (sameView && needed > admittedPosition(state)) {
    const waiting = state.waiting.get(needed);
    if (waiting === undefined) state.waiting.set(needed, [query]);
    else waiting.push(query);
    out.count("index.readWaited");
    return [];
  }
  return evaluate(state, query, out);
}

function admittedPosition(state: IndexState): number {
  let position = state.indexedMetalog;
  if (state.applier.mutation === Mutation.admitsByApplied) position = state.applier.metalogPosition;
  return position;
}

function evaluate(state: IndexState, query: ReadQuery, out: Effects<BokiMessage>): QueryResult[] {
  const answer = lookUp(state, query);
  // A query for a seqnum in a later view can never match in this view, so it does not block.
  const mayAppear = viewOfJoined(query.seqnum) <= viewOf(state.applier.logspace);
  const isFinal = answer.found === undefined && answer.continuesIn === undefined;
  if (isFinal && query.direction === "nextBlock" && mayAppear) {
    state.blocked.push({ query, since: out.now });
    const { origin, op } = query;
    out.observe?.({ kind: "readBlocked", engine: state.engine, origin, op } satisfies Observation);
    return [];
  }
  return [answer];
}

/** Evaluates a query against the current index, without checking the reader's progress. */
export function lookUp(state: IndexState, query: ReadQuery): QueryResult {
  const { logspace, mutation } = state.applier;
  const { direction, initial, logBook, tag } = query;
  let progress = initial ? join(logspace, state.indexedMetalog) : query.progress;
  if (mutation === Mutation.readReturnsOwnProgress) progress = query.progress;
  const bound = Math.max(query.bound, boundOf(state.trims, logBook, tag));
  const view = viewOf(logspace);
  let book = get(state.books, logBook);
  if (mutation === Mutation.tagsSharedByLogBooks && tag !== TAG_ALL) book = get(state.books, 0);
  const positions = tag === TAG_ALL ? book?.all : book && get(book.byTag, tag);

  if (direction === "prev") {
    const position = positions && find(positions, direction, query.seqnum, logspace, mutation);
    const hit = foundAt(state, position);
    if (hit !== undefined) {
      const found = hit.seqnum >= bound ? hit : undefined;
      return { query, found, progress, continuesIn: undefined, bound };
    }
    // Views older than the trim bound's view are fully trimmed and need not be searched.
    const continuesIn = view > 0 && viewOfJoined(bound) < view ? "older" : undefined;
    return { query, found: undefined, progress, continuesIn, bound };
  }

  const from = Math.max(query.seqnum, bound);
  const position = positions && find(positions, direction, from, logspace, mutation);
  const hit = foundAt(state, position);
  // A match in this view precedes any match from a newer view.
  let found = hit ?? query.foundBefore;
  if (mutation === Mutation.newerHitKept) found = query.foundBefore ?? hit;
  if (viewOfJoined(from) < view) return { query, found, progress, continuesIn: "older", bound };
  const blocksAgain = direction === "nextBlock" && !initial && found === undefined;
  return { query, found, progress, continuesIn: blocksAgain ? "newest" : undefined, bound };
}

function foundAt(state: IndexState, position: number | undefined): FoundRecord | undefined {
  if (position === undefined) return undefined;
  return { seqnum: join(state.applier.logspace, position), engine: at(state.engineOf, position) };
}

function find(
  positions: IntList,
  direction: ReadDirection,
  seqnum: Seqnum,
  logspace: LogspaceId,
  mutation: number,
): number | undefined {
  const base = join(logspace, 0);
  if (direction !== "prev") {
    const from = seqnum <= base ? 0 : lowerBound(positions, Math.min(seqnum - base, 0xffffffff));
    return from < positions.length ? at(positions, from) : undefined;
  }
  if (seqnum < base) return undefined;
  const bound = seqnum - base;
  if (positions.length > 0 && bound > last(positions)!) return last(positions);
  // The newest record at or before the bound is the predecessor of the first record after the bound.
  let after = lowerBound(positions, bound + 1);
  if (mutation === Mutation.readPrevStrict) after = lowerBound(positions, bound);
  return after > 0 ? at(positions, after - 1) : undefined;
}

// ---- Releasing waiting reads ------------------------------------------------------------------------------

/** Releases the blocking reads that now have a match. */
export function releaseBlocked(state: IndexState, out: Effects<BokiMessage>): QueryResult[] {
  if (state.blocked.length === 0) return [];
  if (state.applier.mutation === Mutation.blockingOnlyOnArrival) return [];
  const answers: QueryResult[] = [];
  const still: IndexState["blocked"] = [];
  for (const blocked of state.blocked) {
    const answer = lookUp(state, blocked.query);
    if (answer.found !== undefined) answers.push(answer);
    else still.push(blocked);
  }
  if (answers.length > 0) {
    state.blocked = still;
    out.count("index.blockedReadWoken", answers.length);
  }
  return answers;
}

/** Releases the reads whose metalog progress the index has now reached. */
export function releaseWaiting(state: IndexState, out: Effects<BokiMessage>): QueryResult[] {
  if (state.waiting.size === 0) return [];
  return releaseUpTo(state, admittedPosition(state), out);
}

/** Releases all waiting reads and continuations, whether or not the index is ready for them (defect P3). */
export function releaseEverything(state: IndexState, out: Effects<BokiMessage>): QueryResult[] {
  return [...releaseUpTo(state, Number.POSITIVE_INFINITY, out), ...releaseContinuations(state, out)];
}

function releaseUpTo(state: IndexState, limit: number, out: Effects<BokiMessage>): QueryResult[] {
  const reached = [...state.waiting.keys()].filter((position) => position <= limit);
  const answers: QueryResult[] = [];
  for (const position of reached.sort((a, b) => a - b)) {
    for (const query of state.waiting.get(position)!) answers.push(...evaluate(state, query, out));
    state.waiting.delete(position);
  }
  return answers;
}

/** Releases the queries that continue from a newer view. */
export function releaseContinuations(state: IndexState, out: Effects<BokiMessage>): QueryResult[] {
  const { continuations } = state;
  state.continuations = [];
  return continuations.flatMap((query) => evaluate(state, query, out));
}

/** Completes the blocking reads whose limit has expired, with an empty result. */
export function expireBlocked(state: IndexState, limitNanos: Nanos, nowNanos: Nanos): QueryResult[] {
  const expired = state.blocked.filter(({ since }) => nowNanos - since >= limitNanos);
  if (expired.length === 0) return [];
  state.blocked = state.blocked.filter(({ since }) => nowNanos - since < limitNanos);
  return expired.map(({ query }) => lookUp(state, query));
}

/** Returns the time at which the oldest blocking read expires. */
export function nextExpiryNanos(state: IndexState, limitNanos: Nanos): Nanos | undefined {
  return state.blocked.length === 0 ? undefined : state.blocked[0]!.since + limitNanos;
}

/** Removes and returns the blocking reads, so that they can move to another view. */
export function removeBlocked(state: IndexState): ReadQuery[] {
  const queries = state.blocked.map(({ query }) => query);
  state.blocked = [];
  return queries;
}
