/** A value that works in plain Node.js must not fail a call because bokisim shows, copies or searches it. */

import { deepStrictEqual } from "node:assert";
import { EventEmitter } from "node:events";
import { Readable } from "node:stream";
import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import { checkEveryFault, external } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const keyOf = (object) => fc.constantFrom(...Object.keys(object));

const KINDS = {
  options: () => ({}),
  instance: () => new (class Settings {})(),
  list: () => [],
  map: () => new Map(),
  emitter: () => new EventEmitter(),
  error: () => new Error("declined"),
  "error without a text": () => Object.assign(new Error(), { message: { reason: "declined" } }),
};

const CONTAINERS = {
  none: [(value) => value, (value) => value],
  options: [(value) => ({ value }), ({ value }) => value],
  list: [(value) => [value], ([value]) => value],
};

/** Each sends a value between a function and a fake, and returns the `id` that the other side has read. */
const ROUTES = {
  argument: (db, make) => db.send(make()),
  "synchronous argument": (db, make) => db.set(make()),
  result: async (db, _make, idOf) => idOf(await db.load()),
  property: (db, _make, idOf) => idOf(db.value),
  thrown: (db, _make, idOf) => db.raise().catch(idOf),
  error: (db, _make, idOf) => db.fail().catch(({ detail }) => idOf(detail)),
};

const programs = fc.record({
  kind: keyOf(KINDS),
  container: keyOf(CONTAINERS),
  route: keyOf(ROUTES),
  isFrozen: fc.boolean(),
});

test("a getter that throws does not fail code that never reads it", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async ({ kind, container, route, isFrozen }) => {
      const [pack, unpack] = CONTAINERS[container];
      function make() {
        const value = Object.defineProperty(Object.assign(KINDS[kind](), { id: 7 }), "secret", {
          enumerable: true,
          get() {
            throw new Error("the secret is not set");
          },
        });
        return pack(isFrozen ? Object.freeze(value) : value);
      }
      const idOf = (value) => unpack(value).id;
      const create = () => ({
        value: make(),
        set: idOf,
        send: async (value) => idOf(value),
        load: async () => make(),
        raise: () => Promise.reject(make()),
        async fail() {
          throw Object.assign(new Error("failed"), { detail: make() });
        },
      });
      const perform = async (db) => [await db.send(make()), await ROUTES[route](db, make, idOf)];
      const [expected, db] = [await perform(create()), external("db", create)];
      const body = async (cluster) => expect(await cluster.call("f")).toEqual(expected);
      await checkEveryFault({ f: () => perform(db) }, body, { faults: [], runs: 2 });
    }),
    { seed: 1, numRuns: Number(process.env.OBJECT_RUNS ?? 200) },
  ),
);

test("a failure shows a message that is not a string", async () => {
  const body = () => Promise.reject(KINDS["error without a text"]());
  await expect(checkEveryFault({ f: async () => {} }, body)).rejects.toThrow(/^{ reason: "declined" }/);
});

class Vector extends Float32Array {
  constructor(...values) {
    super(values);
  }
}

const HOLDERS = {
  buffer: (length) => Buffer.alloc(length, 7),
  floats: (length) => new Float64Array(length).fill(0.5),
  subclass: (length) => new (class Frame extends Uint8Array {})(length),
  vector: (length) => new Vector(...Array(length).fill(1)),
  bytes: (length) => new ArrayBuffer(length),
  list: (length) => Array(length).fill(1),
  map: () => new Map([[1, 2]]),
};

/** Each has the descriptor of a field, and the code that reads that field. */
const FIELDS = {
  text: [() => ({ value: "a.png\n  other: 1" }), (value) => value],
  options: [() => ({ value: { size: [1] } }), (value) => value?.size],
  method: [
    () => ({
      value() {
        return this.length;
      },
    }),
    (value, holder) => value?.call(holder),
  ],
  getter: [() => ({ get: () => 3 }), (value) => value],
  cycle: [(holder) => ({ value: holder }), (value, holder) => value === holder],
};

/** Each passes a value between a function and a fake, and returns what `read` has seen on the other side. */
const CROSSINGS = {
  argument: (db, { make }) => db.send(make()),
  result: async (db, { read }) => read(await db.load()),
  "twice in a result": async (db, { read }) => db.twice().then(([a, b]) => [read(a), a === b]),
  "field of a row": async (db, { read }) => read((await db.rows())[0].value),
  "argument of a callback": (db, { read }) => db.visit(async (value) => read(value)),
  "result of a callback": (db, { make }) => db.ask(async () => make()),
  async "new field of an argument"(db, { read }) {
    const request = {};
    await db.fill(request);
    return read(request.value);
  },
  async "changed argument"(db, { blank, read }) {
    const value = blank();
    await db.label(value);
    return read(value);
  },
};

const crossings = fc
  .record({
    holder: keyOf(HOLDERS),
    length: fc.constantFrom(0, 3, 101, 2000),
    key: fc.constantFrom("name", "$meta", "content-type", "größe", "a: b", "parent", Symbol("origin")),
    field: keyOf(FIELDS),
    enumerable: fc.boolean(),
    crossing: keyOf(CROSSINGS),
  })
  // bokisim returns only data fields from a changed argument, so these cases omit methods and getters.
  .filter(
    ({ crossing, field }) =>
      !/(new field of an|changed) argument/.test(crossing) || !/method|getter/.test(field),
  );

test("a buffer or a collection keeps its fields between a function and a fake", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(crossings, async ({ holder, length, key, field, enumerable, crossing }) => {
      const [descriptorFor, show] = FIELDS[field];
      const blank = () => HOLDERS[holder](length);
      const label = (value) =>
        Object.defineProperty(value, key, { ...descriptorFor(value), enumerable, configurable: true });
      const make = () => label(blank());
      const read = (value) => [Object.hasOwn(value, key), show(value[key], value), value.length ?? 0];
      const create = () => ({
        send: async (value) => read(value),
        load: async () => make(),
        twice: async () => Array(2).fill(make()),
        rows: async () => [{ value: make(), async save() {} }],
        visit: async (callback) => await callback(make()),
        ask: async (callback) => read(await callback()),
        fill: async (request) => void (request.value = make()),
        label: async (value) => void label(value),
      });
      const perform = async (db) => JSON.stringify(await CROSSINGS[crossing](db, { blank, make, read }));
      const [expected, db] = [await perform(create()), external("db", create, { changesArguments: true })];
      const body = async (cluster) => expect(await cluster.call("f")).toBe(expected);
      await checkEveryFault({ f: () => perform(db) }, body, { faults: [], runs: 2 });
    }),
    { seed: 1, numRuns: Number(process.env.OBJECT_RUNS ?? 300) },
  ),
);

test("an instance that a client stores in an argument keeps its compiled private fields", async () => {
  const amounts = new WeakMap();
  class Money {
    currency = "EUR";
    constructor(amount) {
      amounts.set(this, amount);
    }
    amount() {
      return amounts.get(this);
    }
  }
  const create = () => ({ price: async (order) => void (order.total = new Money(5)) });
  const shop = external("shop", create, { changesArguments: true });
  async function f() {
    const order = {};
    await shop.price(order);
    return order.total.amount();
  }
  const body = async (cluster) => expect(await cluster.call("f")).toBe(5);
  await checkEveryFault({ f }, body, { faults: [], runs: 2 });
});

test("a trace shows the first bytes of a buffer as a list", async () => {
  const files = external("files", () => ({ put: async () => Buffer.alloc(1_000_000, 9) }));
  const f = async () => void (await files.put(Uint8Array.of(1, 2)));
  const body = (cluster) => cluster.call("f").then(() => expect.unreachable());
  await expect(checkEveryFault({ f }, body)).rejects.toThrow(
    "files.put(Uint8Array([1, 2])) -> Buffer([9, 9, ",
  );
});

test.each([
  ['Buffer([97], { name: "a" })', () => Object.assign(Buffer.from("a"), { name: "a" })],
  ['URL("https://shop.test/a")', () => new URL("https://shop.test/a")],
  ['URLSearchParams("a=1")', () => new URLSearchParams({ a: "1" })],
  ['Headers({ key: "1" })', () => new Headers({ key: "1" })],
  [
    'Request("PUT https://shop.test/", { key: "1" })',
    () => new Request("https://shop.test", { method: "PUT", headers: { key: "1" } }),
  ],
  ["Response(404)", () => new Response(null, { status: 404 })],
  ["Blob({ size: 2 })", () => new Blob(["ab"])],
  ['PutItemCommand({ TableName: "orders" })', () => new PutItemCommand({ TableName: "orders" })],
  ["Readable()", () => Readable.from([])],
  [
    "{ url: 1 }",
    () => ({
      url: 1,
      get [Symbol.toStringTag]() {
        return "Request";
      },
    }),
  ],
])("a trace shows an argument as %s", async (shown, make) => {
  const api = external("api", () => ({ async send() {} }));
  const body = (cluster) => cluster.call("f").then(() => expect.unreachable());
  await expect(checkEveryFault({ f: () => api.send(make()) }, body)).rejects.toThrow(`api.send(${shown})`);
});

test("a counter in a header does not make two runs differ", async () => {
  const api = external("api", () => ({ async send() {} }));
  let requests = 0;
  const f = () => api.send(new Headers({ "request-id": String(++requests) }));
  await checkEveryFault({ f }, (cluster) => cluster.call("f"), { faults: [], runs: 2 });
  expect(requests).toBe(2);
});

test("a stored buffer equals its bytes, and a decoder's cached view does not go stale", async () => {
  const read = (bytes) => (bytes.view ??= new DataView(bytes.buffer, bytes.byteOffset)).getUint8(0);
  const create = () => ({
    stored: undefined,
    async put(bytes) {
      this.stored = bytes;
    },
    increment: async (bytes) => [bytes.fill(bytes[0] + 1), read(bytes)][1],
  });
  const files = external("files", create, { changesArguments: true });
  async function f() {
    const bytes = Object.assign(Buffer.from([1]), { name: "a" });
    const seen = [await files.increment(bytes), read(bytes), await files.increment(bytes)];
    await files.put(bytes);
    return [...seen, read(bytes.fill(9))];
  }
  async function body(cluster) {
    expect(await cluster.call("f")).toEqual([2, 2, 3, 9]);
    deepStrictEqual(files.stored, Buffer.from([3]));
  }
  await checkEveryFault({ f }, body, { faults: [], runs: 2 });
});
