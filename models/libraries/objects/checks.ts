/**
 * BokiStore's invariants and their checker. The checker replays the whole log without using aux data, and
 * compares the result with what clients observed.
 *
 * Every test write pushes a unique ID onto an object's `ids` array, so a document shows which writes it
 * includes.
 */

import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import { applyChange, type Document, EMPTY } from "../../stores/documents.ts";
import type { ObjectsRecord } from "./records.ts";

/** One thing that a client did or observed. `attached` is a write of aux data. */
export type ObjectObservation =
  | {
      readonly kind: "attached";
      readonly seqnum: Seqnum;
      readonly attached: {
        readonly committed: boolean | undefined;
        readonly views: Readonly<Record<string, Document>>;
      };
    }
  /**
   * Objects read from one consistent state: the start of the transaction `begun`, or a snapshot if that is
   * undefined.
   */
  | {
      readonly kind: "read";
      readonly begun: Seqnum | undefined;
      /** A record that was in the log before the read began. */
      readonly since?: Seqnum;
      readonly documents: Readonly<Record<string, Document>>;
    }
  | { readonly kind: "ended"; readonly begun: Seqnum; readonly committed: boolean }
  | { readonly kind: "aborted"; readonly begun: Seqnum }
  | { readonly kind: "readOnly"; readonly committed: boolean }
  /** The result of a fetch-and-add. `seqnum` is its record, and `found` is the previous value. */
  | { readonly kind: "added"; readonly seqnum: Seqnum; readonly found: unknown }
  /** The contents of a bounded array, read by the transaction `begun`. */
  | {
      readonly kind: "kept";
      readonly begun: Seqnum;
      readonly object: string;
      readonly document: Document;
      readonly limit: number;
    };

/** BokiStore's records, in the order of the log. */
export type LogValues = readonly { readonly seqnum: Seqnum; readonly value?: unknown }[];

interface Folded {
  readonly seqnum: Seqnum;
  readonly record: ObjectsRecord;
  readonly counts: boolean;
  /** The state of all objects immediately after this record. */
  readonly after: Readonly<Record<string, Document>>;
}

const writesOf = (record: ObjectsRecord) => ("writes" in record ? record.writes : []);
const objectsIn = (record: ObjectsRecord) => new Set(writesOf(record).map(({ object }) => object));
const writeSetsOverlap = (a: ObjectsRecord, b: ObjectsRecord) => {
  const objects = objectsIn(b);
  return [...objectsIn(a)].some((object) => objects.has(object));
};

/** Replays the whole log, and returns for each record whether it took effect and the resulting state. */
function fold(records: LogValues): readonly Folded[] {
  const folded: Folded[] = [];
  let after: Readonly<Record<string, Document>> = {};
  for (const { seqnum, value } of records) {
    const record = value as ObjectsRecord;
    const counts =
      record.store === "write" ||
      (record.store === "commit" &&
        !folded.some(
          (each) => each.counts && each.seqnum > record.begun && writeSetsOverlap(each.record, record),
        ));
    if (counts)
      for (const { object, change } of writesOf(record))
        after = { ...after, [object]: applyChange(after[object] ?? EMPTY, change).document };
    folded.push({ seqnum, record, counts, after });
  }
  return folded;
}

const isSame = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);
export const idsOf = (document: Document | undefined) => (document?.ids ?? []) as readonly number[];

export const OBJECT_INVARIANTS = {
  S1: "an object view cached in a record's aux data equals the object's state after that record",
  S3: "a transaction reads objects as of its start",
  S4: "if two concurrent transactions write the same object, only the first committer succeeds",
  S5: "a transaction aborts if a non-transactional write changed one of its written objects after it started",
  S6: "a transaction aborts only if another client wrote an object in its write set",
  S7: "all clients compute the same outcome for a transaction",
  S8: "a reader sees either all writes of a transaction or none",
  S9: "a fetch-and-add returns the value immediately before it",
  S10: "a snapshot shows all objects as of one log position",
  S11: "a bounded array holds its newest values, in order",
} as const;
export type ObjectInvariant = keyof typeof OBJECT_INVARIANTS;

/** Returns the invariants that the observations violate. */
export function violatedInvariants(
  records: LogValues,
  seen: readonly ObjectObservation[],
): ReadonlySet<ObjectInvariant> {
  const log = fold(records);
  const found = new Set<ObjectInvariant>();
  const expect = (invariant: ObjectInvariant, holds: boolean) => void (holds || found.add(invariant));
  const before = (seqnum: Seqnum) => log.findLast((each) => each.seqnum < seqnum)?.after ?? {};
  const between = (from: Seqnum, to: Seqnum) => log.filter(({ seqnum }) => from < seqnum && seqnum < to);
  const shows = (documents: Readonly<Record<string, Document>>, state: Readonly<Record<string, Document>>) =>
    Object.entries(documents).every(([object, document]) => isSame(document, state[object] ?? EMPTY));

  for (const event of seen) {
    switch (event.kind) {
      case "attached": {
        const { after, counts } = log.find(({ seqnum }) => seqnum === event.seqnum)!;
        const { views, committed } = event.attached;
        expect("S1", shows(views, after));
        expect("S7", committed === undefined || committed === counts);
        break;
      }
      case "read": {
        const { begun, since = -1, documents } = event;
        if (begun !== undefined) expect("S3", shows(documents, before(begun)));
        else
          expect(
            "S10",
            shows(documents, before(since + 1)) ||
              log.some(({ seqnum, after }) => seqnum > since && shows(documents, after)),
          );
        for (const { record, counts } of log) {
          const pushed = writesOf(record).filter(
            ({ object, change }) => change.change === "push" && Object.hasOwn(documents, object),
          );
          const isThere = pushed.map(
            ({ object, change }) =>
              change.change === "push" && idsOf(documents[object]).includes(change.value as number),
          );
          if (record.store === "commit")
            expect("S8", counts ? new Set(isThere).size < 2 : !isThere.includes(true));
        }
        break;
      }
      case "ended": {
        const { begun, committed } = event;
        const own = log.find(({ record }) => record.store === "commit" && record.begun === begun)!;
        const others = between(begun, own.seqnum).filter(({ record }) =>
          writeSetsOverlap(record, own.record),
        );
        const kinds = others.filter(({ counts }) => counts).map(({ record }) => record.store);
        if (committed) expect("S4", !kinds.includes("commit"));
        if (committed) expect("S5", !kinds.includes("write"));
        if (!committed) expect("S6", kinds.length > 0);
        break;
      }
      case "aborted":
        expect("S7", !log.some(({ record }) => record.store === "commit" && record.begun === event.begun));
        break;
      case "readOnly":
        expect("S6", event.committed);
        break;
      case "kept": {
        const changes = log.flatMap(({ seqnum, record, counts }) =>
          counts && seqnum < event.begun ? writesOf(record) : [],
        );
        const pushed = changes.flatMap(({ object, change }) =>
          object === event.object && change.change === "push" ? [change.value] : [],
        );
        expect("S11", isSame(idsOf(event.document), pushed.slice(-event.limit)));
        break;
      }
      case "added":
        expect("S9", event.found === (before(event.seqnum).counter?.n ?? 0));
        break;
    }
  }
  return found;
}
