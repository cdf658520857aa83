/**
 * Function programs for tests of the log: one that runs random operations, and small ones with a single
 * purpose.
 */

import {
  all,
  append,
  checkTail,
  choose,
  invoke,
  type LogEntry,
  type LogProgram,
  type LogRequest,
  type ProgramEnd,
  type RequestResult,
  readNext,
  readNextBlock,
  readPrev,
  setAuxData,
  sleep,
} from "../../../models/boki/client/log-api.ts";
import { MICROSECOND } from "../../../sim/units.ts";

type Steps<Result> = Generator<LogRequest, Result, RequestResult>;

export interface MixArgs {
  /** The number of operations left. */
  readonly rounds: number;
  /** Tags range from 1 to this value. */
  readonly tags: number;
  /** The maximum nesting depth of calls. */
  readonly depth: number;
  readonly pauseNanos: number;
  /** The newest seqnum seen so far. */
  readonly known?: number;
}

/** Runs random operations of every kind, one per round. Each round restarts the program. */
function* mix(args: MixArgs): Steps<ProgramEnd> {
  const { rounds, tags, depth, pauseNanos } = args;
  if (rounds === 0) return { output: args.known ?? null };
  if (pauseNanos > 0) yield* sleep(yield* choose(pauseNanos));
  const known = newest(args.known, yield* operation(args, tags, depth));
  return {
    again: known === undefined ? { ...args, rounds: rounds - 1 } : { ...args, rounds: rounds - 1, known },
  };
}

function newest(known: number | undefined, found: number | undefined): number | undefined {
  if (known === undefined || found === undefined) return known ?? found;
  return Math.max(known, found);
}

/** Runs one operation and returns a seqnum that it saw. */
function* operation(args: MixArgs, tags: number, depth: number): Steps<number | undefined> {
  const known = args.known ?? 0;
  switch (yield* choose(12)) {
    case 0:
    case 1:
    case 2:
      return yield* append(yield* someTags(tags), 1 + (yield* choose(1_000)));
    case 3:
      return seqnumOf(yield* readPrev(yield* choose(tags + 1), known));
    case 4:
      return seqnumOf(yield* readNext(yield* choose(tags + 1), Math.max(0, known - (yield* choose(20)))));
    case 5:
      return seqnumOf(yield* checkTail(yield* choose(tags + 1)));
    case 6:
      return seqnumOf(yield* readNextBlock(yield* choose(tags + 1), known + 1));
    case 7: {
      if (args.known === undefined) return undefined;
      yield* setAuxData(known, { data: known + 1_000_000 * (yield* choose(3)), sizeBytes: 50 });
      return seqnumOf(yield* readPrev(0, known));
    }
    case 8: {
      // Concurrent operations. The reads may or may not see the appends.
      const ownTags = yield* someTags(tags);
      const results = yield* all([
        { op: "append", tags: ownTags, dataBytes: 100 },
        { op: "checkTail", tag: 0, seqnum: 0 },
        { op: "append", tags: [], dataBytes: 100 },
        { op: "readPrev", tag: ownTags[0] ?? 0, seqnum: known },
      ]);
      return Math.max(...results.map((result) => result.seqnum));
    }
    case 9:
    case 10: {
      // Read the appended record back immediately, by seqnum and by tag.
      const tag = 1 + (yield* choose(tags));
      const seqnum = yield* append([tag], 200);
      yield* readPrev(tag, seqnum);
      yield* readNext(0, seqnum);
      return seqnum;
    }
    default: {
      if (depth === 0) return yield* append([], 10);
      const seqnum = yield* append([1], 10);
      const child: MixArgs = { rounds: 3, tags, depth: depth - 1, pauseNanos: 0, known: seqnum };
      const output = yield* invoke({ program: "mix", args: child });
      return typeof output === "number" ? output : seqnum;
    }
  }
}

function* someTags(tags: number): Steps<number[]> {
  const count = yield* choose(4);
  const drawn: number[] = [];
  for (let i = 0; i < count; i++) drawn.push(1 + (yield* choose(tags)));
  return drawn;
}

function seqnumOf(entry: LogEntry | undefined): number | undefined {
  return entry?.seqnum;
}

/** Appends a record and reads it back immediately, `rounds` times. */
function* appendAndRead({ rounds, tag }: { rounds: number; tag: number }): Steps<ProgramEnd> {
  for (let i = 0; i < rounds; i++) {
    const seqnum = yield* append([tag], 100);
    yield* readPrev(tag, seqnum);
    yield* checkTail(tag);
  }
  return { output: null };
}

/** Runs `rounds` rounds of `width` concurrent appends. */
function* appendOnly({
  rounds,
  width,
  tag,
}: {
  rounds: number;
  width: number;
  tag: number;
}): Steps<ProgramEnd> {
  const requests = Array.from({ length: width }, () => ({
    op: "append" as const,
    tags: [tag],
    dataBytes: 100,
  }));
  for (let i = 0; i < rounds; i++) yield* all(requests);
  return { output: null };
}

/** Appends, then waits for a later record that only another call can append. */
function* appendAndWait({ tag }: { tag: number }): Steps<ProgramEnd> {
  const seqnum = yield* append([tag], 100);
  const entry = yield* readNextBlock(tag, seqnum + 1);
  return { output: entry?.seqnum ?? null };
}

/** Reads the tail repeatedly, each time concurrently with an append. */
function* readBeside({ rounds, tag }: { rounds: number; tag: number }): Steps<ProgramEnd> {
  for (let i = 0; i < rounds; i++) {
    yield* all([
      { op: "checkTail", tag, seqnum: 0 },
      { op: "append", tags: [tag], dataBytes: 100 },
      { op: "checkTail", tag, seqnum: 0 },
    ]);
    yield* checkTail(tag);
  }
  return { output: null };
}

/** The parent reads a record that its child appended, and the child reads one that the parent appended. */
function* nest({ rounds, tag }: { rounds: number; tag: number }): Steps<ProgramEnd> {
  for (let i = 0; i < rounds; i++) {
    yield* append([tag], 100);
    yield* invoke({ program: "tail", args: { tag } });
  }
  return { output: null };
}

/** The parent reads a record that its child appended. */
function* adopt({ rounds, tag }: { rounds: number; tag: number }): Steps<ProgramEnd> {
  for (let i = 0; i < rounds; i++) {
    yield* invoke({ program: "appendOnly", args: { rounds: 1, width: 1, tag } });
    yield* checkTail(tag);
  }
  return { output: null };
}

function* tail({ tag }: { tag: number }): Steps<ProgramEnd> {
  return { output: (yield* checkTail(tag))?.seqnum ?? null };
}

/** Appends a record every `nanos`. */
function* appendLater({
  nanos,
  tag,
  rounds,
}: {
  nanos: number;
  tag: number;
  rounds: number;
}): Steps<ProgramEnd> {
  for (let i = 0; i < rounds; i++) {
    yield* sleep(nanos);
    yield* append([tag], 100);
  }
  return { output: null };
}

/** Tails the records with a tag, using blocking reads. */
function* wait({ tag, rounds }: { tag: number; rounds: number }): Steps<ProgramEnd> {
  let next = 0;
  for (let i = 0; i < rounds; i++) {
    const entry = yield* readNextBlock(tag, next);
    if (entry !== undefined) next = entry.seqnum + 1;
  }
  return { output: next };
}

/** Attaches auxiliary data to every other record that it appends, and reads all of them. */
function* attach({ rounds }: { rounds: number }): Steps<ProgramEnd> {
  for (let i = 0; i < rounds; i++) {
    const first = yield* append([1], 100);
    yield* append([1], 100);
    yield* setAuxData(first, { data: first, sizeBytes: 10 });
    yield* readNext(0, first);
    yield* readNext(0, first + 1);
  }
  return { output: null };
}

export interface TurnoverArgs {
  readonly rounds: number;
  readonly tag: number;
  readonly pauseNanos: number;
  /** Trims the log up to the newest known record after this many rounds. 0 disables trims. */
  readonly trimEvery?: number;
}

/** Appends, reads the oldest and the newest record, and trims old records. */
function* turnover({ rounds, tag, pauseNanos, trimEvery = 0 }: TurnoverArgs): Steps<ProgramEnd> {
  for (let i = 1; i <= rounds; i++) {
    yield* all([{ op: "checkTail", tag, seqnum: 0 }]);
    // Continue after an operation that a view change discarded or left with an unknown outcome.
    const [appended] = yield* all([{ op: "append", tags: [tag], dataBytes: 100 }]);
    yield* all([
      { op: "readNext", tag, seqnum: 0 },
      { op: "checkTail", tag, seqnum: 0 },
    ]);
    if (appended!.outcome === "ok" && trimEvery > 0 && i % trimEvery === 0) {
      yield* all([
        { op: "trim", tag: 0, seqnum: appended!.seqnum + 5 },
        { op: "checkTail", tag, seqnum: 0 },
      ]);
      yield* all([{ op: "readNext", tag, seqnum: 0 }]);
    }
    if (pauseNanos > 0) yield* sleep(yield* choose(pauseNanos));
  }
  return { output: null };
}

export const PROGRAMS: Readonly<Record<string, LogProgram<never>>> = {
  mix,
  appendAndRead,
  appendOnly,
  appendAndWait,
  readBeside,
  nest,
  adopt,
  tail,
  appendLater,
  wait,
  attach,
  turnover,
};

/**
 * Returns `count` calls of a program, spread over the LogBooks and over the first microseconds of the run.
 */
export function callsOf(
  program: string,
  args: unknown,
  { count = 6, logBooks = 2, everyNanos = 37 * MICROSECOND, fromNanos = 0 } = {},
) {
  return Array.from({ length: count }, (_, i) => ({
    atNanos: fromNanos + i * everyNanos,
    logBook: 1 + (i % logBooks),
    program,
    args,
  }));
}
