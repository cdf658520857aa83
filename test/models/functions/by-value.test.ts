/** The copies that users' function code sends and receives. */

import { createDraft, finishDraft } from "immer";
import { expect, onTestFinished, test, vi } from "vitest";
import { serializedCopy } from "../../../models/functions/by-value.ts";
import { executeOnTables } from "../../../models/stores/items.ts";

class Cart {
  items = [1];
  total() {
    return this.items.length;
  }
}

test("a copy keeps every type, and shares nothing with the original", () => {
  const original = {
    date: new Date(5),
    map: new Map([["a", { n: 1 }]]),
    set: new Set([[1]]),
    bytes: Uint8Array.of(1, 2),
    cart: new Cart(),
    big: 2n ** 70n,
    missing: undefined,
    bare: Object.assign(Object.create(null), { list: [1] }),
    odd: JSON.parse('{ "__proto__": { "n": 1 } }'),
  };
  const before = structuredClone(original);
  const copy = serializedCopy(original);
  expect(copy).toStrictEqual(original);
  expect([copy.cart.total(), Object.keys(copy.odd)]).toEqual([1, ["__proto__"]]);
  copy.date.setTime(6);
  copy.map.get("a")!.n++;
  [...copy.set][0]!.push(2);
  copy.bytes[0] = 9;
  copy.cart.items.push(2);
  copy.bare.list.push(2);
  (Object.values(copy.odd)[0] as { n: number }).n++;
  expect(structuredClone(original)).toEqual(before);
});

test("a copy is not frozen, and an object that occurs twice becomes two", () => {
  const shared = Object.freeze({ n: 1 }) as { n: number };
  const copy = serializedCopy(Object.freeze([shared, shared]));
  copy[0]!.n++;
  expect(copy).toEqual([{ n: 2 }, { n: 1 }]);
});

test("the copy of a cyclic value is cyclic", () => {
  const nodes = Array.from({ length: 20 }, () => ({ others: [] as unknown[] }));
  for (const node of nodes) node.others = nodes;
  const copy = serializedCopy(nodes);
  expect([copy[3]!.others === copy, copy[3] === nodes[3]]).toEqual([true, false]);
});

test("the copy of an Immer draft outlives the draft", () => {
  const draft = createDraft({ list: [{ n: 1 }] });
  const copy = serializedCopy(draft);
  finishDraft(draft);
  expect(copy).toEqual({ list: [{ n: 1 }] });
});

test("a value that cannot be copied is shared, with a warning", () => {
  class Secret {
    #n = 1;
    get n() {
      return this.#n;
    }
  }
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const secret = new Secret();
  expect(serializedCopy({ secret }).secret).toBe(secret);
  expect(warn.mock.calls).toEqual([[expect.stringContaining("an instance of Secret"), "BokisimWarning"]]);
});

test("DynamoDB's conditions compare contents", () => {
  const tables = new Map();
  const item = { table: "t", key: "k" };
  executeOnTables(tables, "update", { ...item, set: { V: { a: 1n, b: [2] } } });
  const holds = (value: unknown) =>
    executeOnTables(tables, "update", { ...item, when: [{ attribute: "V", is: "equal", value }] });
  expect([{ b: [2], a: 1n }, { a: 1n, b: [3] }, { a: 1n }, { a: 1n, b: { 0: 2 } }].map(holds)).toEqual([
    true,
    false,
    false,
    false,
  ]);
});
