/** A value that works in plain Node.js must not fail a call because bokisim shows, copies or searches it. */

import { EventEmitter } from "node:events";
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
