/**
 * Reads a log stream that other functions keep appending to. The log returns one record per read, so a single
 * reader is slower than a busy stream grows. A long stream is therefore read up to a fixed tail, in several
 * ranges of seqnums concurrently.
 */

import { checkTail, type LogEntry, readNext } from "../../boki/client/log-api.ts";
import type { Seqnum, Tag } from "../../boki/protocol/identifiers.ts";
import { all, type FunctionSteps } from "../../functions/requests.ts";

/** Concurrent reads waste one read at the end of each range, which does not pay for a shorter stream. */
const SEQUENTIAL_RECORDS_MAX = 64;
const CONCURRENT_READS_MAX = 16;

/** Both ends are inclusive. */
export interface Range {
  readonly from: Seqnum;
  readonly to: Seqnum;
}

/** Returns the records from `start` on, in log order: at least those that were visible at the call. */
export function* readStream(tag: Tag, start: Seqnum = 0): FunctionSteps<readonly LogEntry[]> {
  const entries: LogEntry[] = [];
  let from = start;
  while (entries.length < SEQUENTIAL_RECORDS_MAX) {
    const entry = yield* readNext(tag, from);
    if (entry === undefined) return entries;
    entries.push(entry);
    from = entry.seqnum + 1;
  }
  const to = (yield* checkTail(tag))?.seqnum ?? 0;
  let ranges: readonly Range[] = from <= to ? [{ from, to }] : [];
  while (ranges.length > 0) ranges = yield* readFirstOfEach(tag, ranges, entries);
  return entries.sort((one, other) => one.seqnum - other.seqnum);
}

/** Adds the first record of each range to `entries`, and returns the ranges that remain to be read. */
export function* readFirstOfEach(
  tag: Tag,
  ranges: readonly Range[],
  entries: LogEntry[],
): FunctionSteps<readonly Range[]> {
  const found = yield* all(ranges.map((range) => readNext(tag, range.from)));
  const unread: Range[] = [];
  for (const [i, { to }] of ranges.entries()) {
    const entry = found[i];
    if (entry === undefined || entry.seqnum > to) continue;
    entries.push(entry);
    if (entry.seqnum < to) unread.push({ from: entry.seqnum + 1, to });
  }
  return withWidestSplit(unread);
}

/** Seqnums jump at a view change, so ranges are split as reads become free and not evenly at the start. */
function withWidestSplit(ranges: readonly Range[]): readonly Range[] {
  const spare = CONCURRENT_READS_MAX - ranges.length;
  return ranges
    .toSorted((one, other) => other.to - other.from - (one.to - one.from))
    .flatMap(({ from, to }, i) => {
      if (i >= spare || from === to) return [{ from, to }];
      const middle = from + Math.floor((to - from) / 2);
      return [
        { from, to: middle },
        { from: middle + 1, to },
      ];
    });
}
