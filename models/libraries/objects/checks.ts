/**
 * What must hold of objects on the log, decided on what clients saw and on the whole log, which is folded here once more without any cache.
 *
 * All writes push an identity to the array `ids` of an object, so a document says which writes it has.
 */

import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import { applyChange, type Document, EMPTY } from "./documents.ts";
import type { Attached, ObjectsRecord } from "./records.ts";

/** What clients did and were told. */
export type Seen =
  | { readonly kind: "attached"; readonly seqnum: Seqnum; readonly attached: Attached }
  /** Objects that were read as of one moment: the beginning of a transaction, or some moment that a snapshot took. */
  | {
      readonly kind: "read";
      readonly begun: Seqnum | undefined;
      readonly documents: Readonly<Record<string, Document>>;
    }
  | { readonly kind: "ended"; readonly begun: Seqnum; readonly committed: boolean }
  /** A number that was added to by the record `seqnum`, and what it was before. */
  | { readonly kind: "added"; readonly seqnum: Seqnum; readonly found: unknown }
  /** What is left of an array that keeps its newest. */
  | {
      readonly kind: "kept";
      readonly begun: Seqnum;
      readonly object: string;
      readonly document: Document;
      readonly limit: number;
    };

/** Records of the log, of which only what they say counts. */
export type Said = readonly { readonly value?: unknown }[];

interface Folded {
  readonly seqnum: Seqnum;
  readonly record: ObjectsRecord;
  readonly counts: boolean;
  /** All objects right behind it. */
  readonly after: Readonly<Record<string, Document>>;
}

const writesOf = (record: ObjectsRecord) => ("writes" in record ? record.writes : []);
const objectsIn = (record: ObjectsRecord) => new Set(writesOf(record).map(({ object }) => object));
const share = (a: ObjectsRecord, b: ObjectsRecord) => {
  const objects = objectsIn(b);
  return [...objectsIn(a)].some((object) => objects.has(object));
};

/** The log from its beginning to its end. */
function fold(records: Said, first: Seqnum): readonly Folded[] {
  const folded: Folded[] = [];
  let after: Readonly<Record<string, Document>> = {};
  records.forEach(({ value }, i) => {
    const record = value as ObjectsRecord;
    const counts =
      record.store === "write" ||
      (record.store === "commit" &&
        !folded.some((each) => each.counts && each.seqnum > record.begun && share(each.record, record)));
    if (counts)
      for (const { object, change } of writesOf(record))
        after = { ...after, [object]: applyChange(after[object] ?? EMPTY, change).document };
    folded.push({ seqnum: first + i, record, counts, after });
  });
  return folded;
}

const isSame = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);
export const idsOf = (document: Document | undefined) => (document?.ids ?? []) as readonly number[];

export const OBJECT_PROMISES = {
  S1: "what is attached to a record as an object is that object right behind the record",
  S3: "a transaction reads objects as they were when it began",
  S4: "of two transactions that write the same object at the same time only the first commits",
  S5: "a transaction does not commit over a write that came after its beginning",
  S6: "a transaction is aborted only where somebody else has written one of its objects",
  S7: "everybody comes to the same outcome of a transaction",
  S8: "who sees one effect of a transaction sees all of them",
  S9: "who adds to a number is told what it was right before",
  S10: "a snapshot shows all objects at one moment",
  S11: "a bounded array has the newest values, in order",
} as const;
export type ObjectPromise = keyof typeof OBJECT_PROMISES;

/** Which of the invariants S1 to S11 do not hold. */
export function violatedInvariants(
  records: Said,
  first: Seqnum,
  seen: readonly Seen[],
): ReadonlySet<ObjectPromise> {
  const log = fold(records, first);
  const found = new Set<ObjectPromise>();
  const expect = (invariant: ObjectPromise, holds: boolean) => void (holds || found.add(invariant));
  const before = (seqnum: Seqnum) => log[seqnum - first - 1]?.after ?? {};
  const between = (from: Seqnum, to: Seqnum) => log.slice(from - first + 1, to - first);
  const shows = (documents: Readonly<Record<string, Document>>, state: Readonly<Record<string, Document>>) =>
    Object.entries(documents).every(([object, document]) => isSame(document, state[object] ?? EMPTY));

  for (const event of seen) {
    switch (event.kind) {
      case "attached": {
        const { after, counts } = log[event.seqnum - first]!;
        const { views, committed } = event.attached;
        expect("S1", shows(views, after));
        expect("S7", committed === undefined || committed === counts);
        break;
      }
      case "read": {
        const { begun, documents } = event;
        if (begun !== undefined) expect("S3", shows(documents, before(begun)));
        else expect("S10", shows(documents, {}) || log.some(({ after }) => shows(documents, after)));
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
        const others = between(begun, own.seqnum).filter(({ record }) => share(record, own.record));
        const kinds = others.filter(({ counts }) => counts).map(({ record }) => record.store);
        if (committed) expect("S4", !kinds.includes("commit"));
        if (committed) expect("S5", !kinds.includes("write"));
        if (!committed) expect("S6", kinds.length > 0);
        break;
      }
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
