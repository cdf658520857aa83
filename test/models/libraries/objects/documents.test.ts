import { describe, expect, test } from "vitest";
import { RequestError } from "../../../../models/boki/client/log-api.ts";
import { openObjects } from "../../../../models/libraries/objects/objects.ts";
import {
  applyChange,
  type Change,
  type Document,
  type DocumentDefects,
  valueAt,
} from "../../../../models/stores/documents.ts";
import { createWorld } from "../driver.ts";

const user: Document = { name: "ann", posts: [1, 2, 3], follows: { 7: true }, age: 30 };
const changed = (change: Change, defects?: DocumentDefects) => applyChange(user, change, defects).document;

describe("a change to a document", () => {
  test.each<[string, Change, unknown, unknown]>([
    ["sets a field", { change: "set", path: "follows.8", value: true }, { 7: true, 8: true }, undefined],
    ["deletes a field", { change: "delete", path: "follows.7" }, {}, undefined],
    ["adds to a number", { change: "add", path: "age", by: 2 }, 32, 30],
    ["adds to a missing field", { change: "add", path: "fame", by: 2 }, 2, 0],
    ["appends to an array", { change: "push", path: "posts", value: 4 }, [1, 2, 3, 4], undefined],
    [
      "keeps the newest values of a bounded array",
      { change: "push", path: "posts", value: 4, limit: 2 },
      [3, 4],
      undefined,
    ],
    ["pops the last value of an array", { change: "pop", path: "posts" }, [1, 2], 3],
    ["makes an array", { change: "makeArray", path: "likes" }, [], undefined],
    ["makes an object", { change: "makeObject", path: "__proto__" }, {}, undefined],
  ])("%s", (_, change, value, result) => {
    const before = structuredClone(user);
    const after = applyChange(user, change);
    const at = change.path.startsWith("follows") ? "follows" : change.path;
    expect([valueAt(after.document, at), after.result, after.fits]).toEqual([value, result, true]);
    expect(user).toEqual(before);
  });

  test.each<[string, Change]>([
    ["the path passes through a string", { change: "set", path: "name.first", value: "ann" }],
    ["the field already exists", { change: "makeArray", path: "posts" }],
    ["the field to delete is missing", { change: "delete", path: "toString" }],
    ["the field is not a number", { change: "add", path: "name", by: 1 }],
    ["the field is not an array", { change: "push", path: "age", value: 1 }],
    ["the field is not an array", { change: "pop", path: "follows" }],
  ])("has no effect if %s", (_, change) => {
    expect(applyChange(user, change)).toEqual({ document: user, fits: false });
  });
});

test.each<[string, object]>([
  ["unknown kind puhs", { change: "puhs", path: "n" }],
  ['needs a path, such as "followers.12"', { change: "pop" }],
  ["`by`, but got NaN", { change: "add", path: "n", by: Number.NaN }],
  ["`value`, but got undefined", { change: "set", path: "n" }],
])("an invalid change is rejected when it is written: %s", (message, change) => {
  expect(() => createWorld().run(openObjects().write("a", change as Change))).toThrow(message);
});

describe("as released,", () => {
  test("a push to a full array loses the oldest value and the new one", () => {
    const push: Change = { change: "push", path: "posts", value: 4, limit: 3 };
    expect(changed(push, { fullArrayLosesPush: true }).posts).toEqual([2, 3]);
  });

  test("nothing is ever deleted", () => {
    expect(changed({ change: "delete", path: "age" }, { deleteMisses: true })).toEqual(user);
  });

  test("a snapshot of an empty log cannot be read", () => {
    const read = (emptySnapshotFails: boolean) =>
      createWorld().run(
        (function* () {
          const snapshot = yield* openObjects({ defects: { emptySnapshotFails } }).snapshot();
          return yield* snapshot.get("a");
        })(),
      );
    expect(read(false)).toEqual({});
    expect(() => read(true)).toThrow(RequestError);
  });

  test("a large view is cached although it does not fit in a message with its record", () => {
    const largest = (largeViewsFail: boolean) => {
      const objects = openObjects({ defects: { largeViewsFail } });
      const world = createWorld();
      const sizes: number[] = [];
      world.run(
        (function* () {
          for (const path of ["one", "two"])
            yield* objects.write("a", { change: "set", path, value: "x".repeat(3_000) });
          const steps = openObjects({ defects: { largeViewsFail } }).get("a");
          let step = steps.next();
          while (step.done !== true) {
            if (step.value.op === "setAuxData") sizes.push(step.value.aux.sizeBytes);
            step = steps.next(yield step.value as never);
          }
          expect(Object.keys(step.value)).toEqual(["one", "two"]);
        })(),
      );
      return Math.max(0, ...sizes);
    };
    expect(largest(true)).toBeGreaterThan(2_496);
    expect(largest(false)).toBe(0);
  });
});

test.each([5, "text", null, undefined])("a bulk load rejects %s as a document", (document) => {
  expect(() =>
    openObjects()
      .load({ a: {}, b: document as never })
      .next(),
  ).toThrow("the document of b");
});
