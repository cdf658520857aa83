/**
 * The controller of garbage collection: trims the LogBook to the oldest position that is still needed
 * (docs/models/libraries.md, "Garbage collection"). That is the minimum of
 *
 * - each collector's safe position, as reported at least `snapshotLifetime` ago,
 * - the origin of each workflow that is unfinished, or finished less than `executionLifetime` ago, and
 * - the first record of anything else that the application has not trimmed itself.
 *
 * The lifetimes only keep slow readers from failing. Safety rests on the marker (collected-log.ts), not on clocks.
 */

import { tabulate } from "../../../sim/structures/short-arrays.ts";
import type { Nanos } from "../../../sim/units.ts";
import { append, type LogEntry, readNext, trim } from "../../boki/client/log-api.ts";
import { type Seqnum, TAG_ALL, type Tag } from "../../boki/protocol/identifiers.ts";
import type { FunctionSteps as Steps } from "../../functions/requests.ts";
import { collectable, MARKERS, type TrimMarker } from "../collected-log.ts";
import { injected } from "../collection-mutations.ts";
import { abortedAmong, crosses, type TransactionSpan } from "../objects/replay.ts";
import { trimBook } from "../queue/vacuum.ts";
import type { Id } from "../workflows/invocation.ts";
import { readStream } from "../workflows/read-stream.ts";
import { CONTROL_RECORD_BYTES, collectedValueOf, type Report, type Round } from "./records.ts";

/** A summary of the live log. */
interface Summary {
  readonly reports: (Report & { readonly seqnum: Seqnum; readonly seenNanos: Nanos })[];
  readonly commits: (LogEntry & TransactionSpan)[];
  /** The external and asynchronous calls of workflows. Their synchronous callees end before they do. */
  readonly workflows: Map<Id, { readonly origin: Seqnum; readonly endedNanos?: Nanos }>;
  /** For each tag of the records that are not collected, a position at or before its first live record. */
  readonly others: Map<Tag, Seqnum>;
}

export interface ControllerMemory extends Partial<Summary> {
  /** The tag of the record that is not collected, if one has limited the latest round. */
  readonly blockingTag?: Tag | undefined;
}

export function* control(memory: ControllerMemory, round: Round): Steps<ControllerMemory> {
  const { settings, nowNanos } = round;
  const summary = summarize(memory, round);
  const aged = summary.reports.filter(
    ({ seenNanos }) => nowNanos - seenNanos >= settings.snapshotLifetimeNanos,
  );
  // A slow duplicate of a collector can report an old position last.
  aged.sort((a, b) => b.safe - a.safe);
  const reports = tabulate(settings.collectors, (i) => aged.find(({ collector }) => collector === i));
  if (!reports.every((each) => each !== undefined)) return summary;

  const horizon = Math.max(...reports.map(({ seqnum }) => seqnum));
  let bound = Math.min(...reports.map(({ safe }) => safe));
  if (injected("trimsBeyondSafe")) bound = horizon;
  for (const { origin, endedNanos = Infinity } of summary.workflows.values()) {
    if (injected("trimsUnfinished") && endedNanos === Infinity) continue;
    if (nowNanos - endedNanos < settings.executionLifetimeNanos) bound = Math.min(bound, origin);
  }
  let blockingTag: Tag | undefined;
  for (const [tag, from] of summary.others) {
    const first = from < bound ? (yield* readNext(tag, from))?.seqnum : from;
    if (first === undefined) summary.others.delete(tag);
    else if (first < bound) [bound, blockingTag] = [first, tag];
  }

  if (bound > round.bound) {
    const aborted = yield* abortedAmong(summary.commits.filter((each) => crosses(each, { bound, horizon })));
    if (injected("forgetsAborts")) aborted.length = 0;
    yield* announceAndTrim({ bound, horizon, aborted });
  }
  return { ...summary, blockingTag };
}

/** Adds the round's records to a copy of the summary, and drops those that are trimmed. */
function summarize(memory: ControllerMemory, { entries, bound, seenAt }: Round): Summary {
  const isLive = ({ seqnum }: { readonly seqnum: Seqnum }): boolean => seqnum >= bound;
  const reports = memory.reports?.filter(isLive) ?? [];
  const commits = memory.commits?.filter(isLive) ?? [];
  const workflows = new Map(memory.workflows);
  const others = new Map(memory.others);
  for (const entry of entries) {
    const { seqnum, record } = entry;
    const value = collectedValueOf(entry);
    if (value === undefined) {
      for (const tag of record.tags.length > 0 ? record.tags : [TAG_ALL])
        if (!others.has(tag)) others.set(tag, seqnum);
    } else if ("collector" in value) reports.push({ ...value, seqnum, seenNanos: seenAt(seqnum) });
    else if ("store" in value && value.store === "commit") commits.push({ ...entry, begun: value.begun });
    else if ("intent" in value) {
      const { instance, begun, hasEnded } = value.intent;
      const known = workflows.get(instance);
      if (begun && !known) workflows.set(instance, { origin: begun.invocation.origin ?? seqnum });
      if (hasEnded && known) workflows.set(instance, { endedNanos: seenAt(seqnum), ...known });
    }
  }
  for (const [instance, { origin }] of workflows) if (origin < bound) workflows.delete(instance);
  return { reports, commits, workflows, others };
}

function* announceAndTrim(marker: TrimMarker): Steps<void> {
  // The seqnums are close together, so each difference takes about a byte.
  const seqnum = yield* append(
    [MARKERS],
    CONTROL_RECORD_BYTES + marker.aborted.length,
    collectable(marker, [MARKERS]),
  );
  // If another controller has got further, this marker would understate the trim.
  for (const { record } of yield* readStream(MARKERS))
    if ((record.value as TrimMarker).bound > marker.bound) return;
  yield* trim(MARKERS, seqnum);
  yield* trimBook(marker.bound);
}
