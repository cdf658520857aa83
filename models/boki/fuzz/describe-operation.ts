/** Operations of the log as a person follows them. */

import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";
import type { LogResult } from "../client/log-api.ts";
import { formatSeqnum, SEQNUM_MAX, type Seqnum, TAG_ALL, type Tag } from "../protocol/identifiers.ts";

/** What a worker puts down of an operation. */
interface Asked {
  readonly logBook?: number;
  readonly tag?: Tag;
  readonly tags?: readonly Tag[];
  readonly seqnum?: Seqnum;
}

/** Undefined: a call from outside, which is begun and ended by the operations in it. */
export function told({ name, value }: HistoryEvent, ended: HistoryEvent | undefined) {
  const asked = value as Asked | undefined;
  return asked?.logBook === undefined
    ? undefined
    : { what: describeAsked(name, asked), result: describeEnding(name, ended) };
}

function describeAsked(name: string, { logBook, tag, tags, seqnum }: Asked): string {
  const where = ` in LogBook ${logBook}`;
  if (tags !== undefined) return `${name} [${tags.join(", ")}]${where}`;
  const place = seqnum === undefined || name === "checkTail" ? "" : ` from ${describePlace(seqnum)}`;
  return `${name}${place}${tag === undefined || tag === TAG_ALL ? "" : ` with tag ${tag}`}${where}`;
}

function describePlace(seqnum: Seqnum): string {
  if (seqnum === 0) return "the start";
  return seqnum === SEQNUM_MAX ? "the end" : formatSeqnum(seqnum);
}

function describeEnding(name: string, ending: HistoryEvent | undefined): string {
  if (ending === undefined) return "has not ended";
  if (ending.type === "unknown") return "outcome unknown";
  // What a nested call returns is not an answer of the log.
  const { outcome = "ok", seqnum, record } = ending.value as Partial<LogResult>;
  if (outcome === "empty") return "nothing";
  if (outcome !== "ok") return outcome;
  return (name === "append" && seqnum !== undefined) || record !== undefined ? formatSeqnum(seqnum!) : "done";
}
