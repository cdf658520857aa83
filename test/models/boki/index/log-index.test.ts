import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { addIndexData, applyEntryToIndex } from "../../../../models/boki/index/log-index.ts";
import {
  expireBlocked,
  lookUp,
  nextExpiryNanos,
  type QueryResult,
  submitQuery,
} from "../../../../models/boki/index/reads.ts";
import { createIndex, type IndexState } from "../../../../models/boki/index/state.ts";
import { type CutEntry, cutEntry, vectorOfZeros, vectorPlus } from "../../../../models/boki/metalog/entry.ts";
import { NO_DEFECTS } from "../../../../models/boki/protocol/defects.ts";
import { join, logspaceId, SEQNUM_MAX } from "../../../../models/boki/protocol/identifiers.ts";
import type { LogRecord, ReadDirection, ReadQuery } from "../../../../models/boki/protocol/messages.ts";
import { Mutation } from "../../../../models/boki/protocol/mutations.ts";
import { get } from "../../../../sim/structures/grow-map.ts";
import { SharedLists } from "../../../../sim/structures/int-list.ts";
import { type FakeEffects, fakeEffects } from "../fake-effects.ts";

const LOGSPACE = logspaceId(2, 1);
const ENGINE = 4;

function recordOf(counter: number, tags: readonly number[] = [], logBook = 1): LogRecord {
  return { localid: join(ENGINE, counter), logBook, tags, dataBytes: 100, data: counter };
}

/** Returns entries for one shard that order the given numbers of records. */
function cuts(...totals: number[]): CutEntry[] {
  let starts = vectorOfZeros(1);
  let seqnum = 0;
  return totals.map((total, position) => {
    const entry = cutEntry(LOGSPACE, position, seqnum, starts, [0], [total], 1);
    starts = vectorPlus(starts, [0], [total]);
    seqnum += total;
    return entry;
  });
}

function queryOf(query: Partial<ReadQuery> = {}): ReadQuery {
  return {
    direction: "next",
    origin: ENGINE,
    op: 1,
    logspace: LOGSPACE,
    logBook: 1,
    tag: 0,
    seqnum: 0,
    progress: 0,
    initial: true,
    foundBefore: undefined,
    passedOn: 0,
    bound: 0,
    ...query,
  };
}

function createTest() {
  const out = fakeEffects();
  const index = createIndex(LOGSPACE, ENGINE, new SharedLists(), Mutation.none, NO_DEFECTS);
  return {
    out,
    index,
    data: (...positions: number[]) =>
      addIndexData(
        index,
        positions,
        positions.map((position) => recordOf(position)),
        out,
      ),
    cut: (entry: CutEntry) => applyEntryToIndex(index, entry, out),
    ask: (query: Partial<ReadQuery>) => submitQuery(index, queryOf(query), out),
  };
}

/** Returns the position of the record that each result found, or undefined for an empty result. */
function positionsOf(answers: readonly QueryResult[]): (number | undefined)[] {
  return answers.map(({ found }) => found && found.seqnum - join(LOGSPACE, 0));
}

function shown(index: IndexState): number[] {
  return [index.indexedMetalog, index.indexedSeqnum];
}

describe("the index", () => {
  test("advances by whole cuts, once it has the data of every record in the cut", () => {
    const { index, data, cut } = createTest();
    const [first, second] = cuts(2, 3) as [CutEntry, CutEntry];
    cut(first);
    data(0);
    expect(shown(index)).toEqual([0, 0]);
    data(1, 2, 3);
    expect(shown(index)).toEqual([1, 2]);
    cut(second);
    expect(shown(index)).toEqual([1, 2]);
    data(4);
    expect(shown(index)).toEqual([2, 5]);
  });

  test("hides records whose index data arrives before their entry", () => {
    const { index, data, cut } = createTest();
    data(0, 1);
    expect(positionsOf([lookUp(index, queryOf())])).toEqual([undefined]);
    cut(cuts(2)[0]!);
    expect(positionsOf([lookUp(index, queryOf())])).toEqual([0]);
  });

  test("reaches the same state for any order of entries and index data", () => {
    const [first, second, third] = cuts(1, 2, 1) as [CutEntry, CutEntry, CutEntry];
    const { index, data, cut } = createTest();
    data(3);
    cut(third);
    data(1, 2);
    cut(second);
    expect(shown(index)).toEqual([0, 0]);
    cut(first);
    expect(shown(index)).toEqual([0, 0]);
    data(0);
    expect(shown(index)).toEqual([3, 4]);
    expect(index.received.count).toBe(0);
  });

  test("ignores duplicate index data from other replicas, whenever it arrives", () => {
    const { index, data, cut } = createTest();
    data(0, 1);
    data(0, 1);
    cut(cuts(2)[0]!);
    data(0, 1);
    expect(index.received.count).toBe(0);
    expect(index.engineOf.length).toBe(2);
    expect(get(index.books, 1)!.all.length).toBe(2);
    expect(shown(index)).toEqual([1, 2]);
  });

  test("returns the engine whose shard holds a record, and its own metalog position", () => {
    const { index, data, cut } = createTest();
    data(0);
    cut(cuts(1)[0]!);
    expect(lookUp(index, queryOf())).toMatchObject({
      found: { seqnum: join(LOGSPACE, 0), engine: ENGINE },
      progress: join(LOGSPACE, 1),
    });
  });
});

describe("a read whose progress is ahead of the index", () => {
  test("waits until the index has caught up", () => {
    const { ask, data, cut, out } = createTest();
    const [first, second] = cuts(1, 1) as [CutEntry, CutEntry];
    expect(ask({ progress: join(LOGSPACE, 2), direction: "prev", seqnum: SEQNUM_MAX })).toEqual([]);
    expect(out.counters.get("index.readWaited")).toBe(1);
    cut(first);
    expect(data(0)).toEqual([]);
    cut(second);
    expect(positionsOf(data(1))).toEqual([1]);
  });

  test("is answered immediately if its progress is from another view", () => {
    const { ask } = createTest();
    expect(ask({ progress: join(logspaceId(1, 1), 7) })).toHaveLength(1);
  });

  test("then waits for a match, if it is a blocking read", () => {
    const { ask, index, data, cut } = createTest();
    const [first, second] = cuts(1, 1) as [CutEntry, CutEntry];
    const seqnum = join(LOGSPACE, 1);
    ask({ progress: join(LOGSPACE, 1), direction: "nextBlock", seqnum });
    expect(index.blocked).toEqual([]);
    data(0);
    expect(cut(first)).toEqual([]);
    expect(index.blocked).toHaveLength(1);
    data(1);
    expect(positionsOf(cut(second))).toEqual([1]);
    expect(index.blocked).toEqual([]);
  });
});

describe("a blocking read", () => {
  test("is answered immediately if a match exists", () => {
    const { ask, data, cut } = createTest();
    data(0);
    cut(cuts(1)[0]!);
    expect(positionsOf(ask({ direction: "nextBlock" }))).toEqual([0]);
  });

  test("stays blocked through advances without a match, and is re-evaluated on every message", () => {
    const { ask, index, out, cut } = createTest();
    const [first, second] = cuts(1, 1) as [CutEntry, CutEntry];
    ask({ direction: "nextBlock", tag: 9, seqnum: join(LOGSPACE, 0) });
    cut(first);
    expect(addIndexData(index, [0], [recordOf(0, [8])], out)).toEqual([]);
    expect(out.worked.get("blockedReadCheck")).toBe(2);
    cut(second);
    expect(positionsOf(addIndexData(index, [1], [recordOf(1, [8, 9])], out))).toEqual([1]);
  });

  test("does not block if it starts in a later view", () => {
    const { ask, index } = createTest();
    expect(positionsOf(ask({ direction: "nextBlock", seqnum: SEQNUM_MAX }))).toEqual([undefined]);
    expect(positionsOf(ask({ direction: "nextBlock", seqnum: join(logspaceId(3, 1), 0) }))).toEqual([
      undefined,
    ]);
    expect(index.blocked).toEqual([]);
    expect(ask({ direction: "nextBlock", seqnum: join(LOGSPACE, 0xffffffff) })).toEqual([]);
    expect(index.blocked).toHaveLength(1);
  });

  test("returns empty at its own deadline", () => {
    const { ask, index, out } = createTest();
    expect(nextExpiryNanos(index, 100)).toBeUndefined();
    out.now = 1_000;
    ask({ direction: "nextBlock", op: 1, seqnum: join(LOGSPACE, 0) });
    out.now = 1_030;
    ask({ direction: "nextBlock", op: 2, seqnum: join(LOGSPACE, 0) });
    expect(nextExpiryNanos(index, 100)).toBe(1_100);
    expect(expireBlocked(index, 100, 1_099)).toEqual([]);
    const expired = expireBlocked(index, 100, 1_100);
    expect(expired.map(({ query }) => query.op)).toEqual([1]);
    expect(positionsOf(expired)).toEqual([undefined]);
    expect(nextExpiryNanos(index, 100)).toBe(1_130);
  });
});

describe("the result of a read", () => {
  interface Written {
    readonly logBook: number;
    readonly tags: readonly number[];
  }
  const log: fc.Arbitrary<Written[]> = fc.array(
    fc.record({
      logBook: fc.integer({ min: 1, max: 2 }),
      tags: fc.uniqueArray(fc.integer({ min: 1, max: 3 }), { maxLength: 3 }),
    }),
    { maxLength: 20, size: "max" },
  );
  const query = fc.record({
    direction: fc.constantFrom<ReadDirection>("next", "prev"),
    logBook: fc.integer({ min: 1, max: 3 }),
    tag: fc.integer({ min: 0, max: 4 }),
    seqnum: fc.oneof(
      fc.integer({ min: 0, max: 22 }).map((position) => join(LOGSPACE, position)),
      fc.constantFrom(0, SEQNUM_MAX, join(logspaceId(1, 1), 3), join(logspaceId(3, 1), 3)),
    ),
  });

  /** A naive oracle that scans the log as a list. */
  function reference(written: readonly Written[], { direction, logBook, tag, seqnum }: ReadQuery) {
    const matching = written.flatMap((record, position) =>
      record.logBook === logBook && (tag === 0 || record.tags.includes(tag)) ? [position] : [],
    );
    return direction === "prev"
      ? matching.filter((position) => join(LOGSPACE, position) <= seqnum).at(-1)
      : matching.find((position) => join(LOGSPACE, position) >= seqnum);
  }

  function indexOf(written: readonly Written[], out: FakeEffects): IndexState {
    const index = createIndex(LOGSPACE, ENGINE, new SharedLists(), Mutation.none, NO_DEFECTS);
    const records = written.map(({ tags, logBook }, counter) => recordOf(counter, tags, logBook));
    addIndexData(index, [...records.keys()], records, out);
    for (const entry of cuts(...records.map(() => 1))) applyEntryToIndex(index, entry, out);
    return index;
  }

  test("is the LogBook's nearest record with the tag, inclusive, in either direction", () => {
    fc.assert(
      fc.property(log, fc.array(query, { minLength: 1, maxLength: 20, size: "max" }), (written, queries) => {
        const out = fakeEffects();
        const index = indexOf(written, out);
        for (const each of queries.map(queryOf)) {
          expect(positionsOf(submitQuery(index, each, out))).toEqual([reference(written, each)]);
        }
      }),
    );
  });
});
