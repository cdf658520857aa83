/**
 * How BokiStore and BokiFlow use a log that is garbage-collected (collection/). Without collection, none of these
 * functions adds a request.
 *
 * Boki's reads skip trimmed records silently, so the controller announces each trim with a marker. A call's reads
 * are monotonic. If it reads the marker after its records, it therefore learns of every trim that has affected them.
 */

import { type LogEntry, LogError, OperationError, readNext } from "../boki/client/log-api.ts";
import { type Seqnum, TAG_ALL, type Tag } from "../boki/protocol/identifiers.ts";
import { currentCollection } from "../functions/collection-settings.ts";
import type { FunctionSteps as Steps } from "../functions/requests.ts";
import { injected } from "./collection-mutations.ts";
import { idOf } from "./workflows/invocation.ts";

/** The libraries' hashed tags are below this one. The collectors' tags follow it. */
export const MARKERS: Tag = 2 ** 52;
export const collectorTag = (collector: number): Tag => MARKERS + 1 + collector;
export const collectorOf = (name: string): number => idOf(name) % currentCollection()!.collectors;

/** Returns the tags that show a record of these objects or locks to their collectors. */
export const collectorTags = (names: readonly string[]): Tag[] =>
  [...new Set(names.map(collectorOf))].map(collectorTag);

const COLLECTABLE = "bokisim.collectable";

/**
 * Marks a record as one that the controller understands. It never trims past any other record. The mark names the
 * record's first tag, so that it does not apply to a copy that the application appends under a tag of its own.
 */
export const collectable = <Value extends object>(value: Value, tags: readonly Tag[]): Value => ({
  ...value,
  [COLLECTABLE]: tags[0] ?? TAG_ALL,
});

export const isCollectable = ({ record: { value, tags } }: Pick<LogEntry, "record">): boolean =>
  Object(value)[COLLECTABLE] === (tags[0] ?? TAG_ALL);

/** The announcement of a trim. */
export interface TrimMarker {
  /** The records below this seqnum are trimmed. */
  readonly bound: Seqnum;
  /** The checkpoints that replace those records are below this seqnum, so a backward scan from here finds them. */
  readonly horizon: Seqnum;
  /** The commit records between the bound and the horizon whose transactions began below the bound and aborted. */
  readonly aborted: readonly Seqnum[];
}

const NO_TRIM: TrimMarker = { bound: 0, horizon: 0, aborted: [] };

/** A marker takes effect when the older ones are trimmed, because the newest could be that of a slow controller. */
export function* currentTrim(): Steps<TrimMarker> {
  return ((yield* readLive(readNext, MARKERS, 0))?.record.value as TrimMarker | undefined) ?? NO_TRIM;
}

/** Thrown if a trim may have removed records that a read needs. */
export class Overtaken extends OperationError {
  readonly #trim: TrimMarker;

  constructor(trim: TrimMarker) {
    super(
      "the snapshot is too old: it has outlived collection.snapshotLifetime, and its records are trimmed",
    );
    this.#trim = trim;
  }

  get trim(): TrimMarker {
    return this.#trim;
  }
}

/** Checks a backward scan that needs the records in [floor, end), and has reached the start of its stream. */
export function* expectComplete(floor: Seqnum, end: Seqnum): Steps<void> {
  if (currentCollection() === undefined) return;
  if (injected("ignoresTrim")) return;
  const trim = yield* currentTrim();
  if (floor < trim.bound && end < trim.horizon) throw new Overtaken(trim);
}

/** Repeats a scan from the tail while trims overtake it. `scan` gets a position that the tail has reached. */
export const scanFromTail = <Value>(scan: (reached: Seqnum) => Steps<Value>): Steps<Value> =>
  currentCollection() === undefined ? scan(0) : scanAgain(scan, 0);

function* scanAgain<Value>(scan: (reached: Seqnum) => Steps<Value>, reached: Seqnum): Steps<Value> {
  try {
    return yield* scan(reached);
  } catch (error) {
    if (!(error instanceof Overtaken && error.trim.horizon > reached)) throw error;
    return yield* scanAgain(scan, error.trim.horizon);
  }
}

type Read = (tag: Tag, seqnum: Seqnum) => Steps<LogEntry | undefined>;
const READ_RETRIES = 3;

/** Retries a read whose record a storage node has deleted just before the reader's index applied the trim. */
export const readLive = (read: Read, tag: Tag, seqnum: Seqnum): ReturnType<Read> =>
  currentCollection() === undefined ? read(tag, seqnum) : readAgain(read, tag, seqnum);

function* readAgain(read: Read, tag: Tag, seqnum: Seqnum): ReturnType<Read> {
  for (let retries = 0; ; retries++) {
    try {
      return yield* read(tag, seqnum);
    } catch (error) {
      if (!(error instanceof LogError && error.outcome === "trimmed" && retries < READ_RETRIES)) throw error;
    }
  }
}
