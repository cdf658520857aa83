/** What BokiStore writes into the log, and what it attaches to its records as aux data (objects.ts). */

import type { LogEntry } from "../../boki/client/log-api.ts";
import type { Seqnum, Tag } from "../../boki/protocol/identifiers.ts";
import type { AuxData } from "../../boki/protocol/messages.ts";
import type { Change, Document } from "./documents.ts";

/** One change of one object. */
export interface Write {
  readonly object: string;
  readonly change: Change;
}

/** `begun`: the transaction, by the seqnum of the record that began it. */
export type ObjectsRecord =
  | { readonly store: "write"; readonly writes: readonly Write[] }
  | { readonly store: "begin" }
  | { readonly store: "commit"; readonly begun: Seqnum; readonly writes: readonly Write[] }
  | { readonly store: "abort"; readonly begun: Seqnum };
export type WritingRecord = Extract<ObjectsRecord, { store: "write" | "commit" }>;

/** The objects that a record changes, each once. */
export function objectsOf({ writes }: WritingRecord): readonly string[] {
  const objects = writes.map(({ object }) => object);
  if (objects.length > WRITES_FEW) return [...new Set(objects)];
  return objects.filter((object, i) => objects.indexOf(object) === i);
}

/** To look through so many is quicker than to make a set. */
const WRITES_FEW = 32;

/** What is worked out of a record and kept beside it: whether its transaction has committed, and what objects are right behind it. */
export interface Attached {
  readonly committed?: boolean | undefined;
  readonly views: Readonly<Record<string, Document>>;
}

export const NOTHING_ATTACHED: Attached = { views: {} };

/** A record that changes objects, as it was read. */
export interface Read {
  readonly seqnum: Seqnum;
  readonly record: WritingRecord;
  readonly recordBytes: number;
  attached: Attached;
}

/** Undefined: the record is somebody else's, who has the same tag. */
export function readOf({ seqnum, record, aux }: LogEntry): Read | undefined {
  const written = record.value as ObjectsRecord | undefined;
  if (written?.store !== "write" && written?.store !== "commit") return undefined;
  const recordBytes = record.dataBytes + TAG_BYTES * record.tags.length;
  return {
    seqnum,
    record: written,
    recordBytes,
    attached: (aux?.value as Attached | undefined) ?? NOTHING_ATTACHED,
  };
}

/** A record as whoever has appended it knows it. */
export const justAppended = (seqnum: Seqnum, record: WritingRecord, attached: Attached): Read => ({
  seqnum,
  record,
  recordBytes: storedBytes(record) + TAG_BYTES * tagsOf(record).length,
  attached,
});

// ---- Tags --------------------------------------------------------------------------------------------------------------

/** All records of transactions; the records of one; and those that change an object. Nobody reads the first two. */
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

/** A hash of 49 bits with the kind behind it. Names that share one are told apart by what their records say. */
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

// ---- Sizes -------------------------------------------------------------------------------------------------------------

const TAG_BYTES = 8;
/**
 * Records and views are JSON that snappy has compressed: it finds nothing to leave out in the first words, and half of what follows. Measured with
 * documents of Retwis: 141 of 146 bytes of a post, 528 of 831 of a user, 964 of 1,835 of a timeline, 1,862 of 3,570 of five users.
 */
const FIRST_WORDS = 160;
const COMPRESSED = 0.5;
/** What one message carries beside a record's tags and payload. */
const MESSAGE_BYTES_MAX = 2_496;

/** Of what takes so many bytes in the log. */
export const textBytes = (storedBytes: number): number =>
  storedBytes + Math.round(Math.max(0, storedBytes - FIRST_WORDS) * (1 / COMPRESSED - 1));

const compressed = (length: number): number =>
  Math.ceil(length - Math.max(0, length - FIRST_WORDS) * (1 - COMPRESSED));

/** Documents never change, and each is attached again with every other view of its record. */
const LENGTHS = new WeakMap<Document, number>();

function lengthOf(document: Document): number {
  let length = LENGTHS.get(document);
  if (length === undefined) {
    length = JSON.stringify(document).length;
    LENGTHS.set(document, length);
  }
  return length;
}

/** Of `{ committed, ...views }` as JSON. */
function attachedLength({ committed, views }: Attached): number {
  const hasOutcome = committed !== undefined && !Object.hasOwn(views, "committed");
  // A field has its comma or the closing brace behind it.
  let fields = hasOutcome ? `"committed":${committed},`.length : 0;
  for (const [object, view] of Object.entries(views))
    fields += JSON.stringify(object).length + 1 + lengthOf(view) + 1;
  return 1 + Math.max(1, fields);
}

/** Payload of a record: of each change its words and values, without the names that this file has for them. */
export function storedBytes(record: ObjectsRecord): number {
  if (!("writes" in record)) return compressed(JSON.stringify(record).length);
  return compressed(
    JSON.stringify(record.writes.map(({ object, change }) => [object, ...Object.values(change)])).length,
  );
}

/**
 * What is attached, as aux data: an outcome, or with `object` its view. It comes back only in a message with its record, so other views are left out
 * that have no room there. Undefined: there is none at all. `unbounded`: nothing is left out.
 */
export function auxOf(
  { record, recordBytes, attached }: Read,
  object: string | undefined,
  unbounded: boolean,
): { readonly aux: AuxData; readonly attached: Attached } | undefined {
  const { committed, views } = attached;
  const least = object === undefined ? {} : { [object]: views[object]! };
  for (const each of [views, least]) {
    const kept: Attached = { committed, views: each };
    const sizeBytes = compressed(attachedLength(kept));
    if (!unbounded && recordBytes + sizeBytes > MESSAGE_BYTES_MAX) continue;
    const included = objectsOf(record).map((name) => Object.hasOwn(each, name));
    // Which outcome and views there are says what they are: they follow from the log up to their record.
    const data = included.reduce((sum, has, i) => sum + (has ? 2 ** (i + 2) : 0), committed ? 1 : 0);
    return { aux: { data, sizeBytes, value: kept }, attached: kept };
  }
  return undefined;
}

/** Objects in groups that each have room in a record, and their views beside it. */
export function packed(documents: Readonly<Record<string, Document>>): readonly WritingRecord[] {
  const groups: Write[][] = [];
  let room = 0;
  for (const [object, value] of Object.entries(documents)) {
    const write: Write = { object, change: { change: "set", path: "", value } };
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
