/**
 * A collector: appends checkpoints of its share of BokiStore's objects and BokiFlow's locks, and reports the oldest
 * position that any of them still needs (docs/models/libraries.md, "Garbage collection").
 *
 * Every record of those objects and locks has the collector's tag. Its memory is only a summary of that stream, so
 * after a crash it reads the stream again. A report stays true forever, which makes a duplicate collector harmless.
 */

import type { Nanos } from "../../../sim/units.ts";
import { append, type LogEntry, LogError } from "../../boki/client/log-api.ts";
import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import { all, type FunctionSteps as Steps } from "../../functions/requests.ts";
import { collectable, collectorOf } from "../collected-log.ts";
import { objectsOf } from "../objects/records.ts";
import { checkpointObject } from "../objects/replay.ts";
import { checkpointLock } from "../workflows/locks.ts";
import { CONTROL_RECORD_BYTES, collectedValueOf, type Report, type Round } from "./records.ts";

/** The records of one object or lock. */
interface Stream {
  readonly kind: "object" | "lock";
  readonly name: string;
  /** The position that its latest checkpoint reflects, or else its first record. */
  readonly safe: Seqnum;
  /** The safe position before the latest checkpoint. */
  readonly previous: Seqnum;
  /** The number of records since `sinceNanos`, which is the time of the latest attempt at a checkpoint. */
  readonly records: number;
  readonly sinceNanos: Nanos;
  readonly isTooLarge?: boolean;
}

export interface CollectorMemory {
  readonly streams?: ReadonlyMap<string, Stream>;
  readonly reported?: { readonly safe: Seqnum; readonly atNanos: Nanos };
}

/** Keeps a round short, so that reports continue while many objects are due. */
const CHECKPOINTS_PER_ROUND_MAX = 1_024;
const CONCURRENT_CHECKPOINTS = 16;

const keyOf = ({ kind, name }: Pick<Stream, "kind" | "name">): string => `${kind} ${name}`;

export function* collect(collector: number, memory: CollectorMemory, round: Round): Steps<CollectorMemory> {
  const { settings, entries, end, nowNanos } = round;
  const streams = new Map(memory.streams);
  for (const entry of entries) noteRecord(streams, collector, entry, round.seenAt(entry.seqnum));

  const due = [...streams.values()].filter((each) => isDue(each, round)).sort((a, b) => a.safe - b.safe);
  for (let i = 0; i < Math.min(due.length, CHECKPOINTS_PER_ROUND_MAX); i += CONCURRENT_CHECKPOINTS) {
    const batch = due.slice(i, i + CONCURRENT_CHECKPOINTS).map((each) => checkpoint(each, round));
    for (const stream of yield* all<Stream[]>(batch)) streams.set(keyOf(stream), stream);
  }

  const safe = [...streams.values()].reduce((least, each) => Math.min(least, each.safe), end);
  const { reported } = memory;
  if (reported && (safe <= reported.safe || nowNanos - reported.atNanos < settings.reportEveryNanos))
    return { streams, reported };
  yield* append([], CONTROL_RECORD_BYTES, collectable<Report>({ collector, safe }, []));
  return { streams, reported: { safe, atNanos: nowNanos } };
}

function noteRecord(
  streams: Map<string, Stream>,
  collector: number,
  entry: LogEntry,
  seenNanos: Nanos,
): void {
  const value = collectedValueOf(entry);
  if (value === undefined || !("item" in value || "writes" in value || "object" in value)) return;
  const kind = "item" in value ? "lock" : "object";
  for (const name of "item" in value ? [value.item] : objectsOf(value)) {
    if (collectorOf(name) !== collector) continue;
    const key = keyOf({ kind, name });
    const known = streams.get(key);
    const fresh = { kind, name, previous: -1, records: 0, sinceNanos: seenNanos } as const;
    if (!("reflects" in value))
      streams.set(key, { ...fresh, safe: entry.seqnum, ...known, records: (known?.records ?? 0) + 1 });
    else if (known === undefined || value.reflects > known.safe)
      streams.set(key, { ...fresh, safe: value.reflects, previous: known?.safe ?? -1 });
  }
}

/** A forced checkpoint waits until a trim has used the last one. Copies would otherwise pile up while trims are held back. */
const isDue = ({ records, sinceNanos, previous }: Stream, { settings, nowNanos, bound }: Round): boolean =>
  records >= settings.checkpointRecords ||
  (nowNanos - sinceNanos >= settings.checkpointAfterNanos && previous < bound);

function* checkpoint(stream: Stream, { end, nowNanos }: Round): Steps<Stream> {
  const attempted = { ...stream, records: 0, sinceNanos: nowNanos };
  try {
    yield* (stream.kind === "lock" ? checkpointLock : checkpointObject)(stream.name, end);
    return { ...attempted, safe: end, previous: stream.safe, isTooLarge: false };
  } catch (error) {
    if (!(error instanceof LogError && error.outcome === "badArguments")) throw error;
    return { ...attempted, isTooLarge: true };
  }
}
