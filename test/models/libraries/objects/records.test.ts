import fc from "fast-check";
import { expect, test } from "vitest";
import {
  auxOf,
  cachedView,
  encoded,
  justAppended,
  NOTHING_CACHED,
  objectsOf,
  packed,
  type WritingRecord,
  withView,
} from "../../../../models/libraries/objects/records.ts";
import type { Document } from "../../../../models/stores/documents.ts";

const recordOf = (objects: readonly string[]): WritingRecord => ({
  store: "write",
  writes: objects.map((object) => ({ object, change: { change: "delete", path: "a" } })),
});

test("a record's write set lists each object once, in order of first write", () => {
  fc.assert(
    fc.property(fc.array(fc.nat(40).map(String), { maxLength: 80, size: "max" }), (objects) => {
      expect(objectsOf(recordOf(objects))).toEqual([...new Set(objects)]);
    }),
  );
});

const SEEDED = { seed: 1, endOnFailure: true };

const name = fc.oneof(fc.string({ unit: "binary" }), fc.constantFrom("committed", "__proto__", "7"));
const document = fc
  .tuple(fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 2 }), { maxKeys: 3 }), fc.nat(2_000))
  .map(([fields, padding]) => ({ ...fields, padding: "x".repeat(padding) }) as Document);
const namedDocuments = fc.uniqueArray(fc.tuple(name, document), { selector: ([object]) => object });

/** The first 160 bytes are stored as they are, and the rest is halved. */
function compressedBytes(value: unknown): number {
  const { length } = JSON.stringify(value);
  return length <= 160 ? length : 160 + Math.ceil((length - 160) / 2);
}

test("aux data holds all views if they fit in a message, or else only the newest view", () => {
  const outcome = fc.constantFrom(true, false, undefined);
  const absent = fc.array(fc.nat(9), { maxLength: 4 });
  fc.assert(
    fc.property(
      outcome,
      namedDocuments,
      absent,
      fc.nat(9),
      fc.boolean(),
      (committed, all, gaps, at, unbounded) => {
        const present = all.filter((_, i) => !gaps.includes(i));
        const newest = present[at];
        const views = present.map((each) => cachedView(...each));
        const read = justAppended(1, encoded(recordOf(all.map(([object]) => object))), { committed, views });

        const expected = [present, newest === undefined ? [] : [newest]]
          .map((kept) => ({
            kept,
            sizeBytes: compressedBytes({ committed, ...Object.fromEntries(kept) }),
            data: kept.reduce((sum, each) => sum + (4 << all.indexOf(each)), committed ? 1 : 0),
          }))
          .find(({ sizeBytes }) => unbounded || read.recordBytes + sizeBytes <= 2_496);
        const found = auxOf(read, newest?.[0], unbounded);
        expect(
          found && {
            kept: found.attached.views.map((view) => [view.object, view.document]),
            sizeBytes: found.aux.sizeBytes,
            data: found.aux.data,
          },
        ).toEqual(expected);
      },
    ),
    SEEDED,
  );
});

test("a bulk load fills each record in turn, and sizes it like any other write", () => {
  fc.assert(
    fc.property(namedDocuments, (named) => {
      const documents = Object.fromEntries(named);
      const needed = (group: readonly [string, Document][]): number =>
        group.reduce(
          (sum, [object, value]) => sum + 8 + 2 * compressedBytes([[object, "set", "", value]]),
          0,
        );
      const groups: [string, Document][][] = [];
      for (const entry of Object.entries(documents)) {
        const last = groups.at(-1);
        if (last !== undefined && needed([...last, entry]) <= 2_496) last.push(entry);
        else groups.push([entry]);
      }
      expect(packed(documents)).toEqual(
        groups.map((group) => ({
          ...encoded({
            store: "write",
            writes: group.map(([object, value]) => ({ object, change: { change: "set", path: "", value } })),
          }),
          views: group.map((entry) => cachedView(...entry)),
        })),
      );
    }),
    SEEDED,
  );
});

test("aux data keeps the newest view of each object, in order of first caching", () => {
  fc.assert(
    fc.property(fc.array(fc.constantFrom("a", "b", "c")), (objects) => {
      const views = objects.map((object, version) => cachedView(object, { version }));
      const newest = new Map(views.map((view) => [view.object, view]));
      expect(views.reduce(withView, NOTHING_CACHED).views).toEqual([...newest.values()]);
    }),
    SEEDED,
  );
});
