/**
 * The state picture of Boki's log (docs/guides/play.md). From top to bottom it follows a record: the shards
 * store it, a cut in the metalog orders it, and the engines index it under its seqnum.
 */

import { countedPlain } from "../../../sim/counts.ts";
import type { LiveProcess } from "../../system/invariant-forms.ts";
import { type Picture, type PictureCell, type PictureRow, picture } from "../../system/picture.ts";
import { engine } from "../engine/engine.ts";
import { type EngineState, indexSetOf, participatesIn } from "../engine/state.ts";
import { entryAt } from "../metalog/window.ts";
import type { NodeId } from "../protocol/identifiers.ts";
import type { View } from "../protocol/view.ts";
import { belongsTo, type ViewGate } from "../protocol/view-gate.ts";
import { type SequencerState, sequencer } from "../sequencer/sequencer.ts";
import type { StorageState } from "../storage/state.ts";
import { storage } from "../storage/storage.ts";
import { cutCell, recordCell, shardName } from "./cells.ts";
import {
  countAfter,
  issuedCount,
  type LogNodes,
  type LogSnapshot,
  lastOrdered,
  newestEntry,
  type OrderedRecord,
  snapshotOf,
} from "./log-snapshot.ts";
import { shardRows } from "./shard-rows.ts";

const RECORDS_SHOWN = 10;
const INDEXES_MAX = 6;
/** The cut vectors of a row have at most about this many characters in total, and there are at least two. */
const VECTOR_CHARACTERS = 66;
const CUTS_MAX = 6;
/** The row of a sealed view shows this many of its last records, and this many that it discarded. */
const SEALED_SHOWN = 3;
const DISCARDED_SHOWN = 3;

export const LOG_PICTURE: Picture = picture({ engine, storage, sequencer }, (up) =>
  logRows(
    up.storage,
    up.sequencer,
    up.engine.map(({ state }) => state),
  ),
);

/** The picture of a deployment whose engines are only sources of records. */
export const CORE_PICTURE: Picture = picture({ storage, sequencer }, (up) =>
  logRows(up.storage, up.sequencer),
);

/** Returns the rows of each physical log in the newest view that a node has installed. */
export function logRows(
  storages: readonly LiveProcess<StorageState>[],
  sequencers: readonly LiveProcess<SequencerState>[],
  engines?: readonly EngineState[],
): PictureRow[] {
  const byId = <State extends ViewGate>(states: readonly State[]): Map<NodeId, State> =>
    new Map(states.map((state) => [state.session.id, state]));
  const nodes: LogNodes = {
    storages: byId(storages.map(({ state }) => state)),
    sequencers: byId(sequencers.map(({ state }) => state)),
    engines: engines && byId(engines),
  };
  const gates: ViewGate[] = [...nodes.sequencers.values(), ...nodes.storages.values(), ...(engines ?? [])];
  const newest = gates.reduce((most, { view }) => Math.max(most, view?.viewId ?? -1), -1);
  const viewAt = (id: number): View | undefined => gates.find(({ views }) => views.has(id))?.views.get(id);
  const [view, previous] = [viewAt(newest), viewAt(newest - 1)];
  if (view === undefined) return [{ label: "", cells: [], note: "No node has installed a view yet." }];
  const sections = view.logspaces.flatMap((logspace, i) => {
    const log = snapshotOf(nodes, view, logspace);
    const rows = [...shardRows(log), ...metalogRows(log), ...orderRows(log)];
    if (view.logspaces.length === 1) return rows;
    return rows.map((row) => (row.heading ? { ...row, heading: `Log ${i + 1}: ${row.heading}` } : row));
  });
  const sealed = (previous?.logspaces ?? []).flatMap((logspace) =>
    sealedRow(snapshotOf(nodes, previous!, logspace)),
  );
  return [...sections, ...sealed];
}

function metalogRows(log: LogSnapshot): PictureRow[] {
  const { view, replicas, committed, end } = log;
  const length = Math.max(committed, ...replicas.map(({ window }) => window?.end ?? 0));
  const newest = newestEntry(log);
  const characters = newest === undefined ? 1 : String(cutCell(log, newest).label).length + 2;
  const count = Math.max(2, Math.min(CUTS_MAX, Math.floor(VECTOR_CHARACTERS / characters)));
  const first = Math.max(0, length - count);
  const positions = Array.from({ length: length - first }, (_, i) => first + i);
  const line = { after: committed - first };
  const names =
    view.engines.length > 3 ? "A, B, …" : view.engines.map((_, shard) => shardName(shard)).join(", ");
  const head: PictureRow = {
    heading: `Metalog of view ${view.viewId}`,
    caption: `Each cut counts the records of ${names} that are ordered so far.`,
    label: "cut",
    cells: positions.map((position) => ({ label: `#${position}`, style: "text" })),
    markers: [{ ...line, label: end === undefined ? "quorum" : "final position" }],
  };
  const rows = replicas.map(({ id, window }, i): PictureRow => {
    const entries = positions.map((position) => window && entryAt(window, position));
    return {
      label: `sequencer-${id}`,
      cells: window === undefined ? [] : entries.map((entry) => entry && cutCell(log, entry)),
      markers: window === undefined ? [] : [line],
      note: sequencerNote(
        log,
        id,
        i === 0,
        window !== undefined && window.end <= first ? length - window.end : 0,
      ),
    };
  });
  return [head, ...rows];
}

/** `lag` is the number of entries that a node lacks, if it has none of those that are shown. */
function sequencerNote({ nodes, view }: LogSnapshot, id: NodeId, isPrimary: boolean, lag: number): string {
  const node = nodes.sequencers.get(id);
  const notes = isPrimary ? ["primary"] : [];
  if (node === undefined) notes.push("down");
  else if (node.aborted !== undefined) notes.push("aborted");
  else if (!belongsTo(node, "sequencers", view)) notes.push("restarted without its metalog");
  else if (node.view?.viewId !== view.viewId) notes.push("has not installed this view");
  else if (node.phase !== "normal") notes.push("sealed");
  if (lag > 0) notes.push(`${countedPlain(lag, "cut")} behind`);
  return notes.join(", ");
}

function orderRows(log: LogSnapshot): PictureRow[] {
  const records = lastOrdered(log, RECORDS_SHOWN);
  const cells = records.map((record) => recordCell(log, record, "filled"));
  const endsCut = (i: number): boolean => records[i + 1]?.cut !== records[i]!.cut;
  const lines = [...records.keys()].filter(endsCut).map((i) => ({ after: i + 1 }));
  const replicas = log.nodes.engines === undefined ? [] : indexSetOf(log.view, log.logspace);
  return [
    {
      heading: "Total order",
      caption: "Each cut adds its new records shard by shard. The engines then index them.",
      label: "from cut",
      // The rows of the metalog show fewer cuts than these records may have come from.
      cells: records.map(({ cut }, i) =>
        endsCut(i) ? { ...cutCell(log, cut), label: `#${cut.position}`, style: "text" } : undefined,
      ),
      markers: lines,
      note:
        log.committed > 0 && log.entryAt(log.committed - 1) === undefined
          ? "No node that is up has the latest cut."
          : undefined,
    },
    {
      label: "seqnum",
      cells: records.map(({ position }, i) => ({ ...cells[i]!, label: position, style: "text" })),
      markers: lines,
    },
    { label: "record", cells, markers: lines },
    ...replicas
      .toSorted((a, b) => a - b)
      .slice(0, INDEXES_MAX)
      .map((id) => indexRow(log, id, records, cells)),
  ];
}

function indexRow(
  { nodes, view, logspace }: LogSnapshot,
  id: NodeId,
  records: readonly OrderedRecord[],
  cells: readonly PictureCell[],
): PictureRow {
  const label = `engine-${id}`;
  const node = nodes.engines!.get(id);
  if (node === undefined) return { label, cells: [], note: "down" };
  if (!participatesIn(node, view)) return { label, cells: [], note: "restarted without its index" };
  const index = node.indexes.get(logspace);
  const indexed = index?.indexedSeqnum ?? 0;
  const waiting = [...(index?.waiting ?? [])];
  const reads = waiting.reduce((sum, [, { length }]) => sum + length, 0);
  const awaited = waiting.reduce((most, [position]) => Math.max(most, position - 1), 0);
  const lag = (records.at(-1)?.position ?? -1) + 1 - indexed;
  const notes = [
    ...(node.aborted === undefined ? [] : ["aborted"]),
    ...(lag > records.length ? [`${countedPlain(lag, "record")} behind`] : []),
    ...(reads > 0 ? [`${reads === 1 ? "a read waits" : `${reads} reads wait`} for cut ${awaited}`] : []),
  ];
  return {
    label,
    cells: records.map(({ position }, i) => ({
      ...cells[i]!,
      style: position < indexed ? "filled" : "dashed",
    })),
    note: notes.join(", "),
  };
}

/** Returns the end of an earlier view's log, which stays in the picture until the next view change. */
function sealedRow(log: LogSnapshot): PictureRow[] {
  const { view, end } = log;
  if (end === undefined) return [];
  const last = log.entryAt(end.final - 1);
  const spans = view.engines.map((_, shard) => ({
    shard,
    from: countAfter(last, shard),
    to: issuedCount(log, shard),
  }));
  const total = spans.reduce((sum, { from, to }) => sum + to - from, 0);
  const perShard = Math.ceil(DISCARDED_SHOWN / Math.max(1, spans.filter(({ from, to }) => to > from).length));
  const discarded = spans
    .flatMap(({ shard, from, to }) =>
      Array.from({ length: Math.min(perShard, to - from) }, (_, i) => ({ shard, counter: from + i })),
    )
    .slice(0, DISCARDED_SHOWN);
  const ordered = lastOrdered(log, SEALED_SHOWN);
  return [
    {
      // An empty heading keeps the row out of the columns of the current view's seqnums.
      heading: "",
      label: `view ${view.viewId}`,
      cells: [
        ...ordered.map((record) => recordCell(log, record, "filled")),
        ...discarded.map((record) => recordCell(log, record, "crossed")),
      ],
      markers: [{ after: ordered.length }],
      note: `sealed at position ${end.final}, with ${countedPlain(total, "record")} to append again`,
    },
  ];
}
