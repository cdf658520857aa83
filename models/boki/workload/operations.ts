/**
 * The operations that a workload of Boki's log can mix: the log API, and BokiQueue's push and pop. Scenario
 * fields, their documentation and their warnings are derived from this table.
 */

import type { Distribution } from "../../../sim/random/distribution.ts";
import type { Bytes } from "../../../sim/units.ts";
import { popMessage, pushMessage } from "../../libraries/queue/measured.ts";
import type { QueueView } from "../../libraries/queue/queue.ts";
import { firstTurn, nextTurn, type ShardTurn, shardOf } from "../../libraries/queue/shards.ts";
import {
  append,
  checkTail,
  choose,
  type LogEntry,
  type LogRequest,
  type RequestResult,
  readNext,
  readNextBlock,
  readPrev,
  sample,
  setAuxData,
  trim,
} from "../client/log-api.ts";
import { positionOf, SEQNUM_MAX, type Seqnum, TAG_ALL } from "../protocol/identifiers.ts";

/** A Zipf distribution over `count` items. Exponent 0 is uniform, and about 1 is typical of web traffic. */
export interface Popularity {
  readonly count: number;
  readonly zipfExponent: number;
}

/** The position at which a read starts. */
export type ReadPosition =
  /** Uniformly among the newest `records` that the client knows of. */
  | { readonly kind: "recent"; readonly records: number }
  /** Uniformly over the whole log that the client knows of. */
  | { readonly kind: "anywhere" }
  /** The record after the last one this client read: it follows the tail. */
  | { readonly kind: "next" };

/** The workload settings that operations use. */
export interface OperationSettings {
  /** For `push` and `pop`, the tags are the shards of the queue. */
  readonly tags: Popularity;
  readonly tagsPerRecord: number;
  /** Payload of an appended record in bytes. */
  readonly recordBytes: Distribution;
  readonly auxBytes: Distribution;
  readonly readPosition: ReadPosition;
  /** A trim keeps this many log positions before the LogBook's newest record. */
  readonly keepRecords: number;
}

/** The state that a looping client keeps between rounds. */
export interface LoopState {
  /** The client's index within its workload. */
  readonly index?: number;
  /** The newest record that the client has seen. */
  readonly newest?: Seqnum | undefined;
  /** The record that the client read last, for a client that follows the log. */
  readonly cursor?: Seqnum | undefined;
  /** The client's view of the queue shard that it consumes. */
  readonly queue?: QueueView | undefined;
  /** The shard that the client pushes to next. */
  readonly turn?: ShardTurn | undefined;
}

/** Settings with their distributions, which are created once because samplers are cached by identity. */
export interface OperationPlan {
  readonly config: OperationSettings;
  readonly tag: Distribution;
  /** One shared list per tag, for records with only that tag. Ten million separate lists would use 0.5 GB. */
  readonly single: Map<number, readonly number[]>;
}

export type Steps<Result> = Generator<LogRequest, Result, RequestResult>;

/** The workload fields that only some operations use. */
export type OperationField = "recordSize" | "tagsPerRecord" | "auxSize" | "read" | "keepRecords";

export interface Operation {
  /** A description in one sentence. */
  readonly description: string;
  readonly uses?: readonly OperationField[];
  /** Performs the operation and returns the client's new state. Omitted fields keep their values. */
  readonly steps: (plan: OperationPlan, known: LoopState) => Steps<LoopState>;
}

export const OPERATIONS = {
  append: {
    description: "Append a record.",
    uses: ["recordSize", "tagsPerRecord"],
    *steps(plan) {
      const tags = yield* drawTags(plan);
      return { newest: yield* append(tags, wholeBytes(yield* sample(plan.config.recordBytes))) };
    },
  },
  readNext: {
    description: "Read the first record at or after a position in the log.",
    uses: ["read"],
    *steps(plan, known) {
      const from = yield* positionFor(plan, known, 0);
      return learn(known, yield* readNext(yield* tagOf(plan), from));
    },
  },
  readPrev: {
    description: "Read the last record at or before a position in the log.",
    uses: ["read"],
    *steps(plan, known) {
      const from = yield* positionFor(plan, known, SEQNUM_MAX);
      return learn(known, yield* readPrev(yield* tagOf(plan), from));
    },
  },
  checkTail: {
    description: "Read the newest record.",
    *steps(plan, known) {
      return learn(known, yield* checkTail(yield* tagOf(plan)));
    },
  },
  readNextBlock: {
    description: "Read the first record at or after a position, blocking until there is one.",
    uses: ["read"],
    *steps(plan, known) {
      const from = yield* positionFor(plan, known, 0);
      return learn(known, yield* readNextBlock(yield* tagOf(plan), from));
    },
  },
  setAuxData: {
    description: "Attach auxiliary data to a record.",
    uses: ["auxSize", "read"],
    *steps({ config }, known) {
      const sizeBytes = wholeBytes(yield* sample(config.auxBytes));
      const seqnum = known.newest ?? 0;
      yield* setAuxData(seqnum, { data: seqnum, sizeBytes });
      return known;
    },
  },
  trim: {
    description: "Trim all but the newest records; see `keepRecords`.",
    uses: ["keepRecords"],
    *steps({ config: { keepRecords } }, known) {
      const tail = yield* checkTail(TAG_ALL);
      if (tail === undefined) return known;
      // Positions restart in each view, so skip the trim while the view has fewer records than are kept.
      if (positionOf(tail.seqnum) >= keepRecords) yield* trim(TAG_ALL, tail.seqnum - keepRecords + 1);
      return { ...known, newest: Math.max(known.newest ?? 0, tail.seqnum) };
    },
  },
  push: {
    description:
      "Push a message to a BokiQueue with one shard per tag. A looping client uses the shards round-robin. A single push, or one with skewed `tags`, picks a random shard.",
    uses: ["recordSize"],
    *steps({ config, tag }, known) {
      const { count, zipfExponent } = config.tags;
      const takesTurns = known.index !== undefined && zipfExponent === 0;
      const turn = takesTurns ? (known.turn ?? (yield* firstTurn())) : undefined;
      const shard = turn === undefined ? yield* sample(tag) : shardOf(turn, count);
      const sizeBytes = wholeBytes(yield* sample(config.recordBytes));
      const newest = yield* pushMessage(shard, sizeBytes);
      return { newest, turn: turn && nextTurn(turn) };
    },
  },
  pop: {
    description: "Pop a message from the client's shard of that queue, if there is one.",
    uses: ["recordSize", "auxSize"],
    *steps({ config, tag }, known) {
      // A looping client consumes one shard.
      const shard = known.index === undefined ? yield* sample(tag) : known.index % config.tags.count;
      return { queue: (yield* popMessage(shard, known.queue)).view };
    },
  },
} as const satisfies Readonly<Record<string, Operation>>;

export type OperationName = keyof typeof OPERATIONS;

/** The order matters: clients and the fuzzer sample operations by index. */
export const OPERATION_NAMES = Object.keys(OPERATIONS) as readonly OperationName[];

const wholeBytes = (drawn: number): Bytes => Math.max(1, Math.round(drawn));

function* drawTags({ config: { tagsPerRecord }, tag, single }: OperationPlan): Steps<readonly number[]> {
  const tags: number[] = [];
  for (let i = 0; i < tagsPerRecord; i++) tags.push(1 + (yield* sample(tag)));
  if (tags.length !== 1) return tags;
  let shared = single.get(tags[0]!);
  if (shared === undefined) {
    shared = tags;
    single.set(tags[0]!, shared);
  }
  return shared;
}

/** Returns the tag to read. A client that follows the log or reads at any position uses `TAG_ALL`. */
function* tagOf({ config, tag }: OperationPlan): Steps<number> {
  const { tags, tagsPerRecord, readPosition } = config;
  const isOfAll = tags.count === 0 || tagsPerRecord === 0 || readPosition.kind !== "recent";
  return isOfAll ? TAG_ALL : 1 + (yield* sample(tag));
}

/** Returns the seqnum at which a read starts. A client that has not seen a record yet starts at `end`. */
function* positionFor({ config }: OperationPlan, known: LoopState, end: Seqnum): Steps<Seqnum> {
  const { readPosition } = config;
  const { newest, cursor } = known;
  if (readPosition.kind === "next") return cursor === undefined ? 0 : cursor + 1;
  if (newest === undefined) return end;
  const records = positionOf(newest) + 1;
  const back = yield* choose(
    readPosition.kind === "recent" ? Math.min(readPosition.records, records) : records,
  );
  return newest - back;
}

/** Returns the client's state after a read. */
export function learn(known: LoopState, entry: LogEntry | undefined): LoopState {
  if (entry === undefined) return known;
  const newest = Math.max(known.newest ?? 0, entry.seqnum);
  return { newest, cursor: entry.seqnum };
}
