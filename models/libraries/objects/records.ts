/** BokiStore's log records, their tags and sizes, and the aux data that caches object views. */

import type { LogEntry } from "../../boki/client/log-api.ts";
import type { Seqnum, Tag } from "../../boki/protocol/identifiers.ts";
import type { AuxData } from "../../boki/protocol/messages.ts";
import type { Change, Document } from "../../stores/documents.ts";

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
  | { readonly store: "abort"; readonly begun: Seqnum };
export type WritingRecord = Extract<ObjectsRecord, { store: "write" | "commit" }>;

/** Returns a record's write set: the distinct objects that it changes. */
export function objectsOf({ writes }: WritingRecord): readonly string[] {
  const objects = writes.map(({ object }) => object);
  if (objects.length > LINEAR_SEARCH_MAX) return [...new Set(objects)];
  return objects.filter((object, i) => objects.indexOf(object) === i);
}

/** Up to this many writes, a linear search is faster than building a Set. */
const LINEAR_SEARCH_MAX = 32;

/**
 * The contents of a record's aux data: the commit outcome, and views of objects as of just after the record.
 */
export interface CachedState {
  readonly committed?: boolean | undefined;
  readonly views: Readonly<Record<string, Document>>;
}

export const NOTHING_CACHED: CachedState = { views: {} };

/** A decoded write or commit record, with its aux data. */
export interface DecodedRecord {
  readonly seqnum: Seqnum;
  readonly record: WritingRecord;
  readonly recordBytes: number;
  attached: CachedState;
}

/**
 * Decodes a log entry. Returns undefined if it is not a BokiStore write or commit, as happens when another
 * application uses the same tag.
 */
export function decodedOf({ seqnum, record, aux }: LogEntry): DecodedRecord | undefined {
  const written = record.value as ObjectsRecord | undefined;
  if (written?.store !== "write" && written?.store !== "commit") return undefined;
  const recordBytes = record.dataBytes + TAG_BYTES * record.tags.length;
  return {
    seqnum,
    record: written,
    recordBytes,
    attached: (aux?.value as CachedState | undefined) ?? NOTHING_CACHED,
  };
}

/** Builds the decoded form of a record that this client has just appended, without reading it back. */
export const justAppended = (
  seqnum: Seqnum,
  record: WritingRecord,
  attached: CachedState,
): DecodedRecord => ({
  seqnum,
  record,
  recordBytes: storedBytes(record) + TAG_BYTES * tagsOf(record).length,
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

export function tagsOf(record: ObjectsRecord): readonly Tag[] {
  const ofTransaction = "begun" in record ? [TRANSACTIONS, transactionTag(record.begun)] : [TRANSACTIONS];
  switch (record.store) {
    case "write":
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

/**
 * Caches JSON lengths. Documents are immutable, and each is measured again whenever its record's aux data is
 * rewritten.
 */
const LENGTHS = new WeakMap<Document, number>();

function lengthOf(document: Document): number {
  let length = LENGTHS.get(document);
  if (length === undefined) {
    length = JSON.stringify(document).length;
    LENGTHS.set(document, length);
  }
  return length;
}

/** Returns the length of `{ committed, ...views }` as JSON. */
function attachedLength({ committed, views }: CachedState): number {
  const hasOutcome = committed !== undefined && !Object.hasOwn(views, "committed");
  // Each field is followed by a comma or the closing brace.
  let fields = hasOutcome ? `"committed":${committed},`.length : 0;
  for (const [object, view] of Object.entries(views))
    fields += JSON.stringify(object).length + 1 + lengthOf(view) + 1;
  return 1 + Math.max(1, fields);
}

/**
 * Returns a record's compressed payload size. It counts the values of each change, but not this model's field
 * names.
 */
export function storedBytes(record: ObjectsRecord): number {
  if (!("writes" in record)) return compressed(JSON.stringify(record).length);
  return compressed(
    JSON.stringify(record.writes.map(({ object, change }) => [object, ...Object.values(change)])).length,
  );
}

/**
 * Builds a record's aux data: the commit outcome and, if `object` is given, that object's view. A read
 * returns aux data only if it fits in one message with its record, so the other views are dropped if
 * necessary. Returns undefined if it still does not fit. `unbounded` disables the size limit.
 */
export function auxOf(
  { record, recordBytes, attached }: DecodedRecord,
  object: string | undefined,
  unbounded: boolean,
): { readonly aux: AuxData; readonly attached: CachedState } | undefined {
  const { committed, views } = attached;
  const least = object === undefined ? {} : { [object]: views[object]! };
  for (const each of [views, least]) {
    const kept: CachedState = { committed, views: each };
    const sizeBytes = compressed(attachedLength(kept));
    if (!unbounded && recordBytes + sizeBytes > MESSAGE_BYTES_MAX) continue;
    const included = objectsOf(record).map((name) => Object.hasOwn(each, name));
    // The outcome and the views are functions of the log prefix, so a bitmask of which are present identifies
    // the aux data.
    const data = included.reduce((sum, has, i) => sum + (has ? 2 ** (i + 2) : 0), committed ? 1 : 0);
    return { aux: { data, sizeBytes, value: kept }, attached: kept };
  }
  return undefined;
}

/**
 * Packs documents into as few consecutive records as possible, leaving room in each for the views as aux
 * data.
 */
export function packed(documents: Readonly<Record<string, Document>>): readonly WritingRecord[] {
  const groups: ObjectWrite[][] = [];
  let room = 0;
  for (const [object, value] of Object.entries(documents)) {
    const write: ObjectWrite = { object, change: { change: "set", path: "", value } };
    const bytes = TAG_BYTES + 2 * storedBytes({ store: "write", writes: [write] });
    if (groups.length === 0 || bytes > room) {
      groups.push([]);
      room = MESSAGE_BYTES_MAX;
    }
    groups.at(-1)!.push(write);
    room -= bytes;
  }
  return groups.map((writes) => ({ store: "write", writes }));
}
