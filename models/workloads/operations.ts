/**
 * What a workload can mix: the operations of the function-side API, and those of queues on the log. All that is known of one stands here, and
 * scenario fields, their docs and remarks follow from it.
 */

import type { Distribution } from "../../sim/random/distribution.ts";
import type { Bytes } from "../../sim/units.ts";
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
} from "../boki/client/log-api.ts";
import { positionOf, SEQNUM_MAX, type Seqnum, TAG_ALL } from "../boki/protocol/identifiers.ts";
import type { QueueView } from "../libraries/queue/queue.ts";
import { firstTurn, nextTurn, type ShardTurn, shardOf } from "../libraries/queue/shards.ts";
import { popMessage, pushMessage } from "./queues.ts";

/** How often each of n things is chosen: exponent 0 is uniform, about 1 is the classic web skew. */
export interface Popularity {
  readonly count: number;
  readonly zipfExponent: number;
}

/** Where in the log a read looks. */
export type ReadPosition =
  /** Uniformly among the newest `records` that the client knows of. */
  | { readonly kind: "recent"; readonly records: number }
  /** Uniformly over the whole log that the client knows of. */
  | { readonly kind: "anywhere" }
  /** The record after the last one this client read: it follows the tail. */
  | { readonly kind: "next" };

/** What operations read of their workload. */
export interface OperationSettings {
  /** Where there are pushes and pops: the shards of their queue. */
  readonly tags: Popularity;
  readonly tagsPerRecord: number;
  /** Payload of an appended record in bytes. */
  readonly recordBytes: Distribution;
  readonly auxBytes: Distribution;
  readonly readPosition: ReadPosition;
  /** A trim gives up what lies further than so many places of the log behind the newest record of the LogBook. */
  readonly keepRecords: number;
}

/** What a looping client remembers of the log from round to round. */
export interface Knowledge {
  /** Its number among the clients of its workload. */
  readonly index?: number;
  /** The newest record it knows of. */
  readonly newest?: Seqnum | undefined;
  /** The record it read last, when it follows the log. */
  readonly cursor?: Seqnum | undefined;
  /** What it knows of the shard that it consumes. */
  readonly queue?: QueueView | undefined;
  /** Which shard it pushes to next. */
  readonly turn?: ShardTurn | undefined;
}

/** Settings with distributions as objects that stay the same, so that their samplers are found again. */
export interface OperationPlan {
  readonly config: OperationSettings;
  readonly tag: Distribution;
  /** One list per tag, shared by all records that carry just that tag: ten million lists of one take half a gigabyte. */
  readonly single: Map<number, readonly number[]>;
}

export type Steps<Result> = Generator<LogRequest, Result, RequestResult>;

/** Fields of a workload in a scenario that only some operations have a use for. */
export type OperationField = "recordSize" | "tagsPerRecord" | "auxSize" | "read" | "keepRecords";

export interface Operation {
  /** What it is, in a sentence. */
  readonly description: string;
  readonly uses?: readonly OperationField[];
  /** Carries it out, and returns what the client has learned: what that leaves out stays as it was. */
  readonly steps: (plan: OperationPlan, known: Knowledge) => Steps<Knowledge>;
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
    description: "Read the first record at or after a place in the log.",
    uses: ["read"],
    *steps(plan, known) {
      const from = yield* positionFor(plan, known, 0);
      return learn(known, yield* readNext(yield* tagOf(plan), from));
    },
  },
  readPrev: {
    description: "Read the last record at or before a place in the log.",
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
    description: "Read the first record at or after a place, and wait for one if there is none.",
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
    description: "Give up all but the newest records; see `keepRecords`.",
    uses: ["keepRecords"],
    *steps({ config: { keepRecords } }, known) {
      const tail = yield* checkTail(TAG_ALL);
      if (tail === undefined) return known;
      // Positions begin anew in each view: a log that is shorter than what is to be kept is left alone.
      if (positionOf(tail.seqnum) >= keepRecords) yield* trim(TAG_ALL, tail.seqnum - keepRecords + 1);
      return { ...known, newest: Math.max(known.newest ?? 0, tail.seqnum) };
    },
  },
  push: {
    description:
      "Put a message into a queue on the log. A looping client takes the shards, `tags`, in turn; who pushes once, or where some are more popular, draws one.",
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
    description: "Take a message from the client's shard of that queue, if there is one.",
    uses: ["recordSize", "auxSize"],
    *steps({ config, tag }, known) {
      // A looping client consumes one shard.
      const shard = known.index === undefined ? yield* sample(tag) : known.index % config.tags.count;
      return { queue: (yield* popMessage(shard, known.queue)).view };
    },
  },
} as const satisfies Readonly<Record<string, Operation>>;

export type OperationName = keyof typeof OPERATIONS;

/** In the order of the docs, in which campaigns and clients draw from them too. */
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

/** The tag a read asks for; a client that follows the log, or reads by position, reads every record. */
function* tagOf({ config, tag }: OperationPlan): Steps<number> {
  const { tags, tagsPerRecord, readPosition } = config;
  const isOfAll = tags.count === 0 || tagsPerRecord === 0 || readPosition.kind !== "recent";
  return isOfAll ? TAG_ALL : 1 + (yield* sample(tag));
}

/** Where a read begins; a client that knows of no record yet begins at `end`, the end of the log it reads away from. */
function* positionFor({ config }: OperationPlan, known: Knowledge, end: Seqnum): Steps<Seqnum> {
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

/** What a client knows after a read. */
export function learn(known: Knowledge, entry: LogEntry | undefined): Knowledge {
  if (entry === undefined) return known;
  const newest = Math.max(known.newest ?? 0, entry.seqnum);
  return { newest, cursor: entry.seqnum };
}
