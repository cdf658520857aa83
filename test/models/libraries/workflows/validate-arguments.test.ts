/** Invalid arguments of workflow operations are reported at the call. */

import { expect, test } from "vitest";
import { openObjects } from "../../../../models/libraries/objects/objects.ts";
import type { Workflow } from "../../../../models/libraries/workflows/api.ts";
import { withValidation } from "../../../../models/libraries/workflows/validate-arguments.ts";
import { openMongodb } from "../../../../models/stores/mongodb-client.ts";

const nothing = function* () {};
const flow = withValidation({
  id: 1,
  read: nothing,
  scan: nothing,
  write: nothing,
  change: nothing,
  discard: nothing,
  call: nothing,
  callAsync: nothing,
  callAll: nothing,
  transaction: (body: () => unknown) => body(),
} as unknown as Workflow);

const endless: Record<string, unknown> = {};
endless.self = endless;
const missing = undefined as unknown as number;

test.each<[misuse: () => unknown, description: string]>([
  [
    () => flow.read("stock", missing),
    'flow.read("stock", ...) needs a number or a string as its key, but got undefined',
  ],
  [() => flow.read(missing as never, 1), "flow.read(...) needs a table name"],
  [() => flow.write("stock", 1, { at: new Date(0) }), 'got an instance of Date in "at"'],
  [() => flow.write("stock", 1, 1 + missing), "got NaN"],
  [() => flow.write("stock", 1, [1n]), 'got a BigInt in "0"'],
  [() => flow.write("stock", 1, endless), "cyclic"],
  [() => flow.write("stock", 1, { ...Object.assign(nothing(), { next: nothing }) }), 'missing "yield*"'],
  [() => flow.change("till", 1, { inc: { cents: 1 } } as never), "but got inc"],
  [() => flow.change("till", 1, { add: { cents: missing } }), "undefined to cents"],
  [() => flow.call("Money.Charge", () => 1), 'flow.call("Money.Charge", ...) got a function'],
  [() => flow.transaction((() => undefined) as never), "did not return a generator"],
])("%s", (misuse, description) => {
  expect(misuse).toThrow(description);
});

test("a key that a template built from a missing value is rejected", () => {
  expect(() => flow.read("hours", `7-${missing}`)).toThrow('got "7-undefined"');
  expect(() => flow.read("titles", "what is undefined behaviour")).not.toThrow();
  expect(() => openObjects().get(`lot:${missing}`).next()).toThrow("an object read needs");
  expect(() => openMongodb("db").find("lots", { _id: missing }).next()).toThrow("_id in lots needs");
});

test("MongoDB accepts dates", () => {
  const sold = { _id: 1, at: new Date(5) } as never;
  expect(openMongodb("db").insert("lots", [sold]).next().done).toBe(false);
});

test("all kinds of data that the stores support are accepted", () => {
  const value = { name: "a", tags: ["b", null], none: undefined, isOpen: true, nested: { count: 1.5 } };
  expect(() => flow.write("stock", "a", value)).not.toThrow();
  expect(() => flow.call("Money.Charge")).not.toThrow();
});
