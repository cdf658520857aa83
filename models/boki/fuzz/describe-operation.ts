/** Describes log operations for the timeline of a fuzz case. */

import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";
import type { LogResult } from "../client/log-api.ts";
import { formatSeqnum, SEQNUM_MAX, type Seqnum, TAG_ALL, type Tag } from "../protocol/identifiers.ts";

/** The fields that a worker records for an invocation. */
interface Invocation {
  readonly logBook?: number;
  readonly tag?: Tag;
  readonly tags?: readonly Tag[];
  readonly seqnum?: Seqnum;
}

/**
 * Describes an operation and its result. Returns undefined for an external call, since the timeline shows its
 * operations instead.
 */
export function describeForTimeline({ name, value }: HistoryEvent, ended: HistoryEvent | undefined) {
  const invocation = value as Invocation | undefined;
  return invocation?.logBook === undefined
    ? undefined
    : { what: describeInvocation(name, invocation), result: describeResult(name, ended) };
}

function describeInvocation(name: string, { logBook, tag, tags, seqnum }: Invocation): string {
  const where = ` in LogBook ${logBook}`;
  if (tags !== undefined) return `${name} [${tags.join(", ")}]${where}`;
  const place = seqnum === undefined || name === "checkTail" ? "" : ` from ${describePlace(seqnum)}`;
  return `${name}${place}${tag === undefined || tag === TAG_ALL ? "" : ` with tag ${tag}`}${where}`;
}

function describePlace(seqnum: Seqnum): string {
  if (seqnum === 0) return "the start";
  return seqnum === SEQNUM_MAX ? "the end" : formatSeqnum(seqnum);
}

function describeResult(name: string, ending: HistoryEvent | undefined): string {
  if (ending === undefined) return "did not finish";
  if (ending.type === "unknown") return "outcome unknown";
  // The output of a nested call has no `outcome`.
  const { outcome = "ok", seqnum, record } = ending.value as Partial<LogResult>;
  if (outcome === "empty") return "nothing";
  if (outcome !== "ok") return outcome;
  return (name === "append" && seqnum !== undefined) || record !== undefined ? formatSeqnum(seqnum!) : "done";
}
