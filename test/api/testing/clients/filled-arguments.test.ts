/** A client library may change its arguments, as TypeORM's `save` and a file handle's `read` do. */

import { compileFunction } from "node:vm";
import { Mutex } from "async-mutex";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";

/** Returns a copy of a function whose frames are in a library. */
const inLibrary = (code) =>
  compileFunction(`return ${code}`, [], { filename: "/app/node_modules/client/index.js" })();

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const resultOf = (f) => runOnce({ f }, (cluster) => cluster.call("f"));
const expectResult = (f, expected) =>
  runOnce({ f }, async (cluster) => expect(await cluster.call("f")).toEqual(expected));

class Order {
  total = 1;
  note = "new";
  lines = [{ count: 1 }, { count: 2 }];
  bytes = Buffer.from("abcdef").subarray(1, 5);
}

function createClient() {
  const EDITS = {
    id: (order) => (order.id = 7),
    change: (order) => order.total++,
    remove: (order) => delete order.note,
    nested: (order) => order.lines[0] && (order.lines[0].id = 8),
    push: (order) => order.lines.push({ count: 3, at: new Date(5) }),
    shorten: (order) => order.lines.pop(),
    reverse: (order) => order.lines.reverse(),
    replace: (order) => (order.lines = order.lines.slice(1)),
    cycle: (order) => (order.meta = { order }),
    bytes: (order) => order.bytes.write("xy", 1),
  };
  const wait = () => new Promise((resolve) => setTimeout(resolve, 5));
  function edit(order, edits, fails) {
    for (const each of edits) EDITS[each](order);
    if (fails) throw new Error("rejected");
  }
  return {
    async: async (...given) => edit(...given),
    late: (...given) => wait().then(() => edit(...given)),
  };
}

const programs = fc.record({
  method: fc.constantFrom("async", "late"),
  edits: fc.array(
    fc.constantFrom(..."id change remove nested push shorten reverse replace cycle bytes".split(" ")),
    { maxLength: 5 },
  ),
  fails: fc.boolean(),
  isPlain: fc.boolean(),
});

/** Describes the order after the call, with the identity of its parts. */
async function orderAfter(client, { method, edits, fails, isPlain }) {
  const order = isPlain ? { ...new Order() } : new Order();
  const lines = [...order.lines];
  const call = client[method](order, edits, fails).catch(() => {});
  order.owner = "set during the call";
  await call;
  const { meta, bytes, ...fields } = order;
  const positions = lines.map((line) => order.lines.indexOf(line));
  return { ...fields, bytes: String(bytes), positions, isCycle: meta?.order === order };
}

test("a function sees a library's changes as it does without a simulation", () =>
  fc.assert(
    fc.asyncProperty(programs, async (program) => {
      const client = external("client", inLibrary(createClient));
      const described = async (client) => JSON.parse(JSON.stringify(await orderAfter(client, program)));
      await expectResult(() => described(client), await described(createClient()));
    }),
    { numRuns: 80 },
  ));

const setId = async (order) => void (order.id = 7);

test.each([
  ["a hand-written method", () => setId],
  ["a mock", () => vi.fn(setId)],
  ["a method that uses a library", () => (order) => new Mutex().runExclusive(() => setId(order))],
])("%s cannot change its argument", async (_, create) => {
  const db = external("db", () => ({ save: create() }));
  async function f() {
    const order = {};
    await db.save(order);
    return order;
  }
  expect(await resultOf(f)).toEqual({});
  await expect(expectResult(f, { id: 7 })).rejects.toThrow("expected {} to deeply equal");
});

test("a test that passes without a change keeps its result, with a warning if it returns that result", async () => {
  const router = inLibrary((resolver) => async (input) => resolver(await input));
  const api = external("api", () => ({ save: router(setId) }));
  async function f() {
    const order = {};
    await api.save(order);
    return order;
  }
  await expectResult(f, {});
  expect(console.warn.mock.calls).toEqual([]);
  expect(await resultOf(f)).toEqual({});
  expect(console.warn.mock.calls).toEqual([[expect.stringMatching(/^api\.save.* has changed a copy/)]]);
});

test("a field that leads into the client stays there", async () => {
  const save = inLibrary(async (order) => void Object.assign(order, { id: 7, client: { send() {} } }));
  const db = external("db", () => ({ save }));
  async function f() {
    const order = {};
    await db.save(order);
    return Object.keys(order);
  }
  await expectResult(f, ["id"]);
});

test.each([
  ["a hand-written method", (code) => code],
  ["a library", inLibrary],
])("%s can transfer a buffer that it gets", async (_, compiled) => {
  const put = compiled(async (bytes) => structuredClone(bytes, { transfer: [bytes.buffer] }).length);
  const files = external("files", () => ({ put }));
  expect(await resultOf(() => files.put(new Uint8Array(4)))).toBe(4);
});

test("a change arrives only with the reply, and does not reach the next run", async () => {
  const db = external("db", () => ({ save: inLibrary(setId) }));
  const order = { item: "tea" };
  const seen = new Set();
  const f = () =>
    db.save(order).then(
      () => `saved ${order.id}`,
      () => `lost ${order.id}`,
    );
  async function body(cluster) {
    const answer = await cluster.call("f");
    expect(answer).not.toBe("saved undefined");
    seen.add(answer);
  }
  await checkEveryFault({ f }, body, { faults: ["timeout"], strict: true });
  expect([...seen]).toEqual(["saved 7", "lost undefined"]);
});
