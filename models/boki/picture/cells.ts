/** The cells of records and cuts, with the sentences that explain how a record gets its seqnum. */

import { countedPlain } from "../../../sim/counts.ts";
import type { PictureCell } from "../../system/picture.ts";
import { type MetalogEntry, vectorAt } from "../metalog/entry.ts";
import { formatSeqnum, join } from "../protocol/identifiers.ts";
import { committedCount, countAfter, cutOf, type LogSnapshot, type ShardRecord } from "./log-snapshot.ts";

/** A shard is named by a letter, so the picture shows only this many. */
export const SHARDS_MAX = 26;
/** A longer cut vector is abbreviated. */
const VECTOR_LENGTH_MAX = 8;

/** A cut orders its shards by position, so the letters also give that order. */
export const shardName = (shard: number): string =>
  shard < SHARDS_MAX ? String.fromCharCode("A".charCodeAt(0) + shard) : `S${shard + 1}.`;

const recordName = ({ shard, counter }: ShardRecord): string => `${shardName(shard)}${counter}`;
const cutId = ({ logspace, position }: MetalogEntry): string => `cut ${position} of log ${logspace}`;

export const recordId = ({ logspace, view }: LogSnapshot, { shard, counter }: ShardRecord): string =>
  `record ${counter} of engine ${view.engines[shard]} in log ${logspace}`;

export function recordCell(log: LogSnapshot, record: ShardRecord, style: PictureCell["style"]): PictureCell {
  const cut = cutOf(log, record);
  return {
    label: recordName(record),
    style,
    colour: record.shard,
    id: recordId(log, record),
    related: cut && [cutId(cut)],
    description: describeRecord(log, record, cut),
  };
}

function describeRecord(log: LogSnapshot, record: ShardRecord, cut: MetalogEntry | undefined): string {
  const { shard, counter } = record;
  const name = `${recordName(record)}, from engine-${log.view.engines[shard]},`;
  if (cut === undefined) {
    if (counter < committedCount(log, shard))
      return `${name} was ordered by a cut that no running sequencer still has.`;
    return log.end === undefined
      ? `${name} has no seqnum yet. A cut can order it once all replicas of shard ${shardName(shard)} have reported it.`
      : `${name} was not ordered before the final position. It is discarded, and must be appended again in the next view.`;
  }
  const start = vectorAt(cut.starts, shard);
  const position = cut.firsts[cut.shards.indexOf(shard)]! + counter - start;
  const raises = `Cut ${cut.position} raises the count of shard ${shardName(shard)} from ${start} to ${countAfter(cut, shard)}`;
  if (cut.position >= log.committed)
    return `${name} has no seqnum yet. ${raises}, but no node knows yet that a quorum has that cut.`;
  return (
    `${name} has seqnum ${position} (${formatSeqnum(join(log.logspace, position))}). ${raises}, and so orders it. ` +
    `Earlier cuts order ${countedPlain(cut.startSeqnum, "record")}, and this cut puts ${position - cut.startSeqnum} before it.`
  );
}

/** Returns the cell of a metalog entry, whose label is its cut vector. */
export function cutCell(log: LogSnapshot, entry: MetalogEntry): PictureCell {
  const { position, shardCount, shards, deltas, startSeqnum, total, trim } = entry;
  const length = Math.min(shardCount, VECTOR_LENGTH_MAX);
  const vector = Array.from({ length }, (_, shard) => countAfter(entry, shard));
  const counts = `${vector.join(", ")}${length < shardCount ? ", …" : ""}`;
  const added = shards.map((shard, i) => `${deltas[i]} of shard ${shardName(shard)}`).join(", ");
  const seqnums =
    total === 1 ? `seqnum ${startSeqnum}` : `seqnums ${startSeqnum} to ${startSeqnum + total - 1}`;
  const cell = { label: trim === undefined ? counts : "trim", id: cutId(entry) };
  if (log.end !== undefined && position >= log.end.final)
    return {
      ...cell,
      style: "crossed",
      description: `Entry ${position} lies after the final position, so the seal drops it.`,
    };
  // A sequencer that has lost its memory may have had the entry.
  const holders = log.replicas.filter(({ window }) => window === undefined || window.end > position).length;
  if (log.end === undefined && position < log.committed && 2 * holders <= log.replicas.length) {
    const description = `Entry ${position} counts as committed, but no quorum of the sequencers has it.`;
    return { ...cell, style: "alert", description };
  }
  return {
    ...cell,
    style: position < log.committed ? "filled" : "outlined",
    description:
      trim === undefined
        ? `Cut ${position} is (${counts}). It orders ${countedPlain(total, "further record")}, as ${seqnums}: ${added}.`
        : `Entry ${position} trims LogBook ${trim.logBook}, and orders no record.`,
  };
}
