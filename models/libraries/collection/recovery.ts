/**
 * How a collector or the controller recovers from a failed round, which has lost its memory.
 *
 * A role waits until records are old enough, so a role that kept failing would never act if it took every record for
 * new. It therefore appends a sighting after each failure, and dates records by the earlier sightings. A sighting
 * can only understate a record's age, so no lifetime ends early.
 */

import type { Nanos } from "../../../sim/units.ts";
import { append, type LogEntry, now } from "../../boki/client/log-api.ts";
import type { Seqnum, Tag } from "../../boki/protocol/identifiers.ts";
import type { FunctionSteps as Steps } from "../../functions/requests.ts";
import { collectable } from "../collected-log.ts";
import { type Range, readFirstOfEach } from "../workflows/read-stream.ts";
import { CONTROL_RECORD_BYTES, collectedValueOf, type Sighting } from "./records.ts";

/** The part of its stream that a recovering role has read, and the rest. */
export interface Backlog {
  readonly entries: readonly LogEntry[];
  readonly unread: readonly Range[];
}

/** Records that the log has reached `end`, for the role that reads `tags`. */
export function* appendSighting(tags: readonly Tag[], end: Seqnum): Steps<void> {
  const sighting: Sighting = { sighted: end, atNanos: yield* now() };
  yield* append(tags, CONTROL_RECORD_BYTES, collectable(sighting, tags));
}

/** Reads for about `forNanos`. One round cannot read a large live log without timing out, and failing again. */
export function* readBacklog(tag: Tag, backlog: Backlog, forNanos: Nanos): Steps<Backlog> {
  const untilNanos = (yield* now()) + forNanos;
  const entries = [...backlog.entries];
  let { unread } = backlog;
  do unread = yield* readFirstOfEach(tag, unread, entries);
  while (unread.length > 0 && (yield* now()) < untilNanos);
  return { entries: entries.sort((one, other) => one.seqnum - other.seqnum), unread };
}

/** Returns a function that gives the earliest time at which one of the entries is known to have existed. */
export function datingOf(entries: readonly LogEntry[], nowNanos: Nanos): (seqnum: Seqnum) => Nanos {
  const sightings = entries.flatMap((entry) => {
    const value = collectedValueOf(entry);
    return value !== undefined && "sighted" in value ? value : [];
  });
  return (seqnum) =>
    Math.min(nowNanos, sightings.find(({ sighted }) => seqnum < sighted)?.atNanos ?? nowNanos);
}
