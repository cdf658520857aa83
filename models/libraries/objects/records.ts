/** BokiStore's log records, their tags and sizes, and the aux data that caches object views. */

import type { LogEntry } from "../../boki/client/log-api.ts";
import type { Seqnum, Tag } from "../../boki/protocol/identifiers.ts";
import type { AuxData } from "../../boki/protocol/messages.ts";
import { currentCollection } from "../../functions/collection-settings.ts";
import type { Change, Document } from "../../stores/documents.ts";
import { collectable, collectorTags } from "../collected-log.ts";

/** One change to one object. */
export interface ObjectWrite {
  readonly object: string;
  readonly change: Change;
}

/** A BokiStore log record. `begun` is the transaction ID, which is the seqnum of its begin record. */
export type ObjectsRecord =
  | { readonly store: "write"; readonly writes: readonly ObjectWrite[] }
  | { readonly store: "begin" }
  | { readonly store: "commit"; readonly begun: Seqnum; readonly writes: readonly ObjectWrite[] }
  | { readonly store: "abort"; readonly begun: Seqnum }
  | ObjectCheckpoint;
export type WritingRecord = Extract<ObjectsRecord, { store: "write" | "commit" }>;

/** An object's document after all records below `reflects`. Further writes can precede the checkpoint's record. */
export interface ObjectCheckpoint {
  readonly store: "checkpoint";
  readonly object: string;
  readonly document: Document;
  readonly reflects: Seqnum;
  /** The last effective write that the document includes, or -1. It decides the conflicts of older transactions. */
  readonly written: Seqnum;
}

/** Returns a record's write set: the distinct objects that it changes. */
export function objectsOf(record: WritingRecord | ObjectCheckpoint): readonly string[] {
  if (record.store === "checkpoint") return [record.object];
  const objects = record.writes.map(({ object }) => object);
  if (objects.length > LINEAR_SEARCH_MAX) return [...new Set(objects)];
  return objects.filter((object, i) => objects.indexOf(object) === i);
}

/** Up to this many writes, a linear search is faster than building a Set. */
const LINEAR_SEARCH_MAX = 32;

/** An object's document in aux data. */
export interface CachedView {
  readonly object: string;
  readonly document: Document;
  /** The length of `"object":document` as JSON. It is needed again whenever the aux data is rewritten. */
  readonly fieldLength: number;
}

export const cachedView = (object: string, document: Document): CachedView => ({
  object,
  document,
  fieldLength: jsonLength(object) + ":".length + jsonLength(document),
});

/**
 * The contents of a record's aux data: the commit outcome, and views of objects as of just after the record.
 */
export interface CachedState {
  readonly committed: boolean | undefined;
  /** At most one for each object of the write set. */
  readonly views: readonly CachedView[];
}

export const NOTHING_CACHED: CachedState = { committed: undefined, views: [] };

export const viewOf = ({ views }: CachedState, object: string): CachedView | undefined =>
  views.find((view) => view.object === object);

/** Adds a view, or replaces the view of the same object. */
export function withView({ committed, views }: CachedState, view: CachedView): CachedState {
  const place = views.findIndex(({ object }) => object === view.object);
  return { committed, views: place === -1 ? [...views, view] : views.with(place, view) };
}

/** A decoded write, commit or checkpoint, with its aux data. */
export interface DecodedRecord {
  readonly seqnum: Seqnum;
  readonly record: WritingRecord | ObjectCheckpoint;
  /** The write set. */
  readonly objects: readonly string[];
  readonly recordBytes: number;
  attached: CachedState;
}

/**
 * Decodes a log entry. Returns undefined if it is not a BokiStore write, commit or checkpoint, as happens
 * when another application uses the same tag.
 */
export function decodedOf({ seqnum, record, aux }: LogEntry): DecodedRecord | undefined {
  const written = record.value as ObjectsRecord | undefined;
  if (written?.store !== "write" && written?.store !== "commit" && written?.store !== "checkpoint")
    return undefined;
  const recordBytes = record.dataBytes + TAG_BYTES * record.tags.length;
  return {
    seqnum,
    record: written,
    objects: objectsOf(written),
    recordBytes,
    attached: (aux?.value as CachedState | undefined) ?? NOTHING_CACHED,
  };
}

/** A record with the tags and the payload size that it is appended with. */
export interface EncodedRecord<Kind extends ObjectsRecord = ObjectsRecord> {
  readonly record: Kind;
  readonly tags: readonly Tag[];
  readonly dataBytes: number;
}

export function encoded<Kind extends ObjectsRecord>(
  record: Kind,
  dataBytes: number = storedBytes(record),
): EncodedRecord<Kind> {
  const tags = tagsOf(record);
  if (!currentCollection()?.objects) return { record, tags, dataBytes };
  const objects = record.store === "begin" || record.store === "abort" ? [] : objectsOf(record);
  return { record: collectable(record, tags), tags: [...tags, ...collectorTags(objects)], dataBytes };
}

/** Builds the decoded form of a record that this client has just appended, without reading it back. */
export const justAppended = (
  seqnum: Seqnum,
  { record, tags, dataBytes }: EncodedRecord<WritingRecord>,
  attached: CachedState,
): DecodedRecord => ({
  seqnum,
  record,
  objects: objectsOf(record),
  recordBytes: dataBytes + TAG_BYTES * tags.length,
  attached,
});

// ---- Tags -------------------------------------------------------------------------------------------------

/**
 * Every transaction record has this tag, and commits and aborts also have their transaction's tag. Only
 * object tags are ever read.
 */
const TRANSACTIONS: Tag = tagOf(1, "transactions");
const transactionTag = (begun: Seqnum): Tag => tagOf(3, String(begun));
export const objectTag = (object: string): Tag => tagOf(2, object);

function tagsOf(record: ObjectsRecord): readonly Tag[] {
  const ofTransaction = "begun" in record ? [TRANSACTIONS, transactionTag(record.begun)] : [TRANSACTIONS];
  switch (record.store) {
    case "write":
    case "checkpoint":
      return objectsOf(record).map(objectTag);
    case "commit":
      return [...ofTransaction, ...objectsOf(record).map(objectTag)];
    case "begin":
    case "abort":
      return ofTransaction;
  }
}

/**
 * A 49-bit hash of the name, with the kind in the low 3 bits. Collisions are harmless, because readers check
 * the names in each record.
 */
function tagOf(kind: number, name: string): Tag {
  let high = 0x811c9dc5;
  let low = 0x2f0b4c47;
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i);
    high = Math.imul(high ^ code, 0x01000193);
    low = Math.imul(low ^ code, 0x85ebca6b);
    low ^= low >>> 13;
  }
  return ((high >>> 0) * 2 ** 17 + (low >>> 15)) * 8 + kind;
}

// ---- Sizes ------------------------------------------------------------------------------------------------

const TAG_BYTES = 8;
/**
 * Records and views are snappy-compressed JSON. The model leaves the first 160 bytes uncompressed and halves
 * the rest. Compressed sizes measured on Retwis documents: 141 of 146 bytes for a post, 528 of 831 for a
 * user, 964 of 1,835 for a timeline, and 1,862 of 3,570 for five users.
 */
const UNCOMPRESSED_BYTES = 160;
const COMPRESSED = 0.5;
/** The limit on a record's payload, tags and aux data together in one message. */
const MESSAGE_BYTES_MAX = 2_496;

/** Returns the uncompressed size of `storedBytes` of compressed JSON. */
export const textBytes = (storedBytes: number): number =>
  storedBytes + Math.round(Math.max(0, storedBytes - UNCOMPRESSED_BYTES) * (1 / COMPRESSED - 1));

const compressed = (length: number): number =>
  Math.ceil(length - Math.max(0, length - UNCOMPRESSED_BYTES) * (1 - COMPRESSED));

const jsonLength = (value: unknown): number => JSON.stringify(value).length;

/** Returns the length of the JSON object that has the field `committed` and a field for each view. */
function attachedLength({ committed, views }: CachedState): number {
  // Each field is followed by a comma or the closing brace.
  let fields = 0;
  let hasOutcome = committed !== undefined;
  for (const view of views) {
    fields += view.fieldLength + 1;
    if (view.object === "committed") hasOutcome = false;
  }
  if (hasOutcome) fields += `"committed":${committed},`.length;
  return 1 + Math.max(1, fields);
}

/**
 * Returns a record's compressed payload size. It counts the values of each change, but not this model's field
 * names.
 */
function storedBytes(record: ObjectsRecord): number {
  if (record.store === "checkpoint") return compressed(jsonLength(Object.values(record)));
  if (!("writes" in record)) return compressed(jsonLength(record));
  return compressed(
    jsonLength(record.writes.map(({ object, change }) => [object, ...Object.values(change)])),
  );
}

/**
 * Builds a record's aux data: the commit outcome and, if `object` is given, that object's view. A read
 * returns aux data only if it fits in one message with its record, so the other views are dropped if
 * necessary. Returns undefined if it still does not fit. `unbounded` disables the size limit.
 */
export function auxOf(
  { objects, recordBytes, attached }: DecodedRecord,
  object: string | undefined,
  unbounded: boolean,
): { readonly aux: AuxData; readonly attached: CachedState } | undefined {
  const { committed, views } = attached;
  const fitting = (kept: CachedState): ReturnType<typeof auxOf> => {
    const sizeBytes = compressed(attachedLength(kept));
    if (!unbounded && recordBytes + sizeBytes > MESSAGE_BYTES_MAX) return undefined;
    // The outcome and the views are functions of the log prefix, so a bitmask of which are present identifies
    // the aux data.
    const data = objects.reduce(
      (sum, name, i) => sum + (viewOf(kept, name) ? 2 ** (i + 2) : 0),
      committed ? 1 : 0,
    );
    return { aux: { data, sizeBytes, value: kept }, attached: kept };
  };
  return fitting(attached) ?? fitting({ committed, views: views.filter((view) => view.object === object) });
}

/**
 * `storedBytes` counts a write of a whole document as `["object","set","",document]` and a separator. That is
 * this much longer than the document's field in aux data.
 */
const SET_OVERHEAD_LENGTH = '[,"set","",],'.length - ":".length;

/** A record that sets whole documents, and the views of those documents. */
export interface PackedRecord extends EncodedRecord<WritingRecord> {
  readonly views: readonly CachedView[];
}

/**
 * Packs documents into as few consecutive records as possible, leaving room in each for the views as aux
 * data. Serializing dominates the cost of a bulk load, so all sizes are derived from the lengths of the views.
 */
export function packed(documents: Readonly<Record<string, Document>>): readonly PackedRecord[] {
  const groups: { writes: ObjectWrite[]; views: CachedView[]; length: number }[] = [];
  let room = 0;
  for (const object of Object.keys(documents)) {
    const view = cachedView(object, documents[object]!);
    const length = view.fieldLength + SET_OVERHEAD_LENGTH;
    const bytes = TAG_BYTES + 2 * compressed("[".length + length);
    if (groups.length === 0 || bytes > room) {
      groups.push({ writes: [], views: [], length: "[".length });
      room = MESSAGE_BYTES_MAX;
    }
    const group = groups.at(-1)!;
    group.writes.push({ object, change: { change: "set", path: "", value: view.document } });
    group.views.push(view);
    group.length += length;
    room -= bytes;
  }
  return groups.map(({ writes, views, length }) => {
    const record: WritingRecord = { store: "write", writes };
    return { ...encoded(record, compressed(length)), views };
  });
}
