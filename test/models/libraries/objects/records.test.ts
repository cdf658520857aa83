import fc from "fast-check";
import { expect, test } from "vitest";
import {
  auxOf,
  justAppended,
  objectsOf,
  textBytes,
  type WritingRecord,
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

test("the size of aux data follows the length of its JSON", () => {
  const name = fc.oneof(fc.string({ unit: "binary" }), fc.constant("committed"));
  const document = fc.dictionary(fc.string(), fc.jsonValue()) as fc.Arbitrary<Document>;
  const outcome = fc.constantFrom(true, false, undefined);
  fc.assert(
    fc.property(outcome, fc.dictionary(name, document, { maxKeys: 4 }), (committed, views) => {
      const read = justAppended(1, recordOf(Object.keys(views)), { committed, views });
      const { length } = JSON.stringify({ committed, ...views });
      // The compressed size is rounded up to a byte, which corresponds to two uncompressed bytes.
      expect([length, length + 1]).toContain(textBytes(auxOf(read, undefined, true)!.aux.sizeBytes));
    }),
  );
});
