/** A client library may change its arguments, as TypeORM's `save` and a file handle's `read` do. */

import { inspect, isDeepStrictEqual } from "node:util";
import { compileFunction } from "node:vm";
import { Mutex } from "async-mutex";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";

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
  raw = new ArrayBuffer(2);
  due = new Date(1);
  prices = new Map<unknown, unknown>([
    ["tea", 1],
    ["jam", { net: 2 }],
    [this.lines[1], 3],
  ]);
  tags = new Set<unknown>(["a", this.lines[0], "b"]);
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
    raw: (order) => new Uint8Array(order.raw).fill(9, 1),
    hidden: (order) => Object.defineProperty(order, "version", { value: 2, configurable: true }),
    postpone: (order) => order.due.setTime(order.due.getTime() + 10),
    price: (order) => order.prices.set("tea", 5).set("oil", 6),
    tax: (order) => order.prices.get("jam") && (order.prices.get("jam").tax = 1),
    unprice: (order) => order.prices.delete([...order.prices.keys()].at(-1)),
    touch(order) {
      for (const [key, value] of [...order.prices].slice(0, 1))
        order.prices.delete(key) && order.prices.set(key, value);
    },
    tag: (order) => order.tags.add("c").add(order.lines.at(-1)),
    untag: (order) => order.tags.delete("b"),
    clear: (order) => order.tags.clear(),
    share: (order) => order.tags.add((order.coupon = { code: 1 })),
  };
  const wait = () => new Promise((resolve) => setTimeout(resolve, 5));
  function edit(order, edits, fails) {
    for (const each of edits) EDITS[each](order);
    if (fails) throw new Error("rejected");
  }
  return {
    edits: Object.keys(EDITS),
    async: async (...given) => edit(...given),
    late: (...given) => wait().then(() => edit(...given)),
  };
}

const programs = fc.record({
  method: fc.constantFrom("async", "late"),
  edits: fc.array(fc.constantFrom(...createClient().edits), { maxLength: 8 }),
  fails: fc.boolean(),
  isPlain: fc.boolean(),
});

/** Describes the order after the call, with the identity of its parts. */
async function orderAfter(client, { method, edits, fails, isPlain }) {
  const order = isPlain ? { ...new Order() } : new Order();
  const lines = [...order.lines];
  const call = client[method](order, edits, fails).catch(() => {});
  order.owner = "set during the call";
  order.bytes[0] = 65;
  await call;
  const { meta, bytes, raw, prices, tags, ...fields } = order;
  const shown = (part) =>
    part === order.coupon ? "coupon" : lines.includes(part) ? lines.indexOf(part) : part;
  const contents = [
    [...new Uint8Array(raw)],
    [...prices].flat().map(shown),
    [...tags].map(shown),
    order.version,
  ];
  const positions = lines.map((line) => order.lines.indexOf(line));
  return { ...fields, bytes: String(bytes), contents, positions, isCycle: meta?.order === order };
}

test("a function sees a library's changes as it does without a simulation", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async (program) => {
      const client = external("client", inLibrary(createClient));
      const described = async (client) => JSON.parse(JSON.stringify(await orderAfter(client, program)));
      await expectResult(() => described(client), await described(createClient()));
    }),
    { numRuns: Number(process.env.FILL_RUNS ?? 100) },
  ),
);

test("`changesArguments` decides in the first run whether a function sees any changes", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, fc.boolean(), fc.boolean(), async (program, changesArguments, isLibrary) => {
      const client = external("client", isLibrary ? inLibrary(createClient) : createClient, {
        changesArguments,
      });
      const described = async (client) => JSON.parse(JSON.stringify(await orderAfter(client, program)));
      const expected = await described(
        changesArguments ? createClient() : { [program.method]: async () => {} },
      );
      const f = vi.fn(() => described(client));
      expect(await resultOf(() => f())).toEqual(expected);
      // A failure must not switch the changes on either.
      await expect(expectResult(() => f(), "something else")).rejects.toThrow("something else");
      expect(await f.mock.results.at(-1).value).toEqual(expected);
      expect(console.warn.mock.calls).toEqual([]);
    }),
    { numRuns: Number(process.env.FILL_RUNS ?? 100) },
  ),
);

test("`external` rejects an invalid option, and warns about an unknown one", () => {
  const declare = (options) => external("db", () => ({}), options);
  expect(() => declare({ changesArguments: "yes" })).toThrow(
    /changesArguments must be true or false, but it is "yes"/,
  );
  for (const options of [
    undefined,
    {},
    { changesArguments: undefined },
    { changeArguments: true },
    true,
    null,
  ])
    declare(options);
  expect(console.warn.mock.calls.flat()).toEqual([
    expect.stringMatching(/^external\("db", ...\) ignores the option "changeArguments"\. .*changesArguments/),
    expect.stringContaining("ignores its third argument"),
    expect.stringContaining("ignores its third argument"),
  ]);
});

test("the next run gets a shared argument without the changes", () =>
  fc.assert(
    fc.asyncProperty(programs, async ({ edits }) => {
      const client = external("client", inLibrary(createClient));
      const order = new Order();
      const f = () => client.async(order, [...edits, "id"]).then(() => order.id);
      await expectResult(f, 7);
      await resultOf(async () => {});
      expect(order).toStrictEqual(new Order());
    }),
    { numRuns: 50 },
  ));

test("concurrent calls fill different parts of one argument", async () => {
  const read = inLibrary(async ({ bytes, seen }, at) => void seen.set(at, (bytes[at] = 7 + at)));
  const file = external("file", () => ({ read }));
  async function f() {
    const target = { bytes: Buffer.alloc(2), seen: new Map() };
    await Promise.all([file.read(target, 0), file.read(target, 1)]);
    return [...target.bytes, target.seen.get(0), target.seen.get(1)];
  }
  await expectResult(f, [7, 8, 7, 8]);
});

test("concurrent calls and their caller append to one array", async () => {
  const log = external("log", () => ({ add: inLibrary(async (lines, line) => void lines.push(line)) }));
  async function f() {
    const lines = ["a"];
    const calls = [log.add(lines, "b"), log.add(lines, "c")];
    lines.push("d");
    await Promise.all(calls);
    return lines.sort();
  }
  await expectResult(f, ["a", "b", "c", "d"]);
});

test("a library can move a callback or a signal within its argument", async () => {
  const jobs = external("jobs", () => ({ sort: inLibrary(async (list) => void list.reverse()) }));
  async function f() {
    const [callback, { signal }] = [() => {}, new AbortController()];
    const list = [callback, 1, signal];
    await jobs.sort(list);
    return [list.indexOf(callback), list.indexOf(signal)];
  }
  await expectResult(f, [2, 0]);
});

test("a change causes one warning, whether or not the function sees it", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, fc.boolean(), fc.boolean(), async (program, needsChange, isSearch) => {
      const client = external("client", inLibrary(createClient));
      const described = async (client) => JSON.parse(JSON.stringify(await orderAfter(client, program)));
      const changed = await described(createClient());
      const unchanged = await described({ [program.method]: async () => {} });
      const body = async (cluster) =>
        expect(await cluster.call("f")).toEqual(needsChange ? changed : unchanged);
      console.warn.mockClear();
      const options = { strict: true, ...(isSearch && { faults: [], runs: 3 }) };
      await (isSearch ? checkEveryFault : runOnce)({ f: () => described(client) }, body, options);
      const warning = expect.stringMatching(/^client\.\w+\(...\) changes its argument.*external\("client"/);
      // Edits that cancel each other can still replace a part with an equal one.
      if (!isDeepStrictEqual(changed, unchanged)) expect(console.warn.mock.calls).toEqual([[warning]]);
      if (program.edits.length === 0) expect(console.warn.mock.calls).toEqual([]);
    }),
    { numRuns: Number(process.env.FILL_RUNS ?? 100) },
  ),
);

describe("an ID that a function sends on", () => {
  const createDb = inLibrary(() => {
    let count = 0;
    return { save: async (row) => void (row.id ??= ++count) };
  });
  const db = external("db", createDb);
  const payments = external("payments", () => {
    const keys = new Set();
    return { keys, charge: async (request) => void keys.add(JSON.stringify([request])) };
  });
  const ROWS = { missing: () => ({}), undefined: () => ({ id: undefined }), null: () => ({ id: null }) };
  const USES = {
    argument: ({ id }) => id,
    field: ({ id }) => ({ key: id, amount: 1 }),
    text: ({ id }) => `order-${id}`,
    entity: (order) => order,
    spread: (order) => ({ ...order }),
    json: ({ id }) => JSON.stringify({ key: id }),
    branch: ({ id }) => (id > 1 ? "later" : "first"),
    none: () => "constant",
  };
  async function body(cluster) {
    await cluster.call("f");
    await cluster.settle();
    expect(payments.keys.size, "charges").toBeLessThan(2);
  }
  const options = { faults: ["timeout"], runs: 6, strict: true };
  const orders = fc.record({
    row: fc.constantFrom(...Object.keys(ROWS)),
    use: fc.constantFrom(...Object.keys(USES)),
    savesAgain: fc.boolean(),
    changesArguments: fc.constantFrom(true, undefined),
  });

  async function saved(order) {
    await db.save(order).catch(() => db.save(order));
    return order;
  }

  function checkout(db, payments, { row, use, savesAgain }) {
    let order = null;
    async function pay() {
      if (order === null || savesAgain) {
        const next = ROWS[row]();
        await db.save(next);
        order = next;
      }
      await payments.charge(USES[use](order));
    }
    return pay().catch(pay);
  }

  test(
    "gives the verdict of plain Node.js with `changesArguments`, and a warning without it",
    { timeout: 0 },
    () =>
      fc.assert(
        fc.asyncProperty(orders, async ({ changesArguments, ...program }) => {
          const keys = new Set();
          const losesReply = (request) => Promise.reject(keys.add(JSON.stringify([request])));
          await checkout(createDb(), { charge: losesReply }, program).catch(() => {});
          const db = external("db", createDb, { changesArguments });
          console.warn.mockClear();
          const verdict = await checkEveryFault(
            { f: () => checkout(db, payments, program) },
            body,
            options,
          ).then(
            () => "passes",
            ({ message }) => message.slice(0, 19),
          );
          expect(verdict).toBe(changesArguments && keys.size > 1 ? "charges: expected 2" : "passes");
          const warning = expect.stringMatching(/^db\.save\S+ changes its argument/);
          expect(console.warn.mock.calls).toEqual(changesArguments ? [] : [[warning]]);
        }),
        { numRuns: Number(process.env.FILL_RUNS ?? 100) },
      ),
  );

  test("shows a double charge once the body asserts that the ID arrives", async () => {
    const pay = async () => payments.charge((await saved({})).id);
    const f = () => pay().catch(pay);
    await checkEveryFault({ f }, body, options);
    expect(console.warn).toHaveBeenCalledOnce();
    const stricter = (cluster) => body(cluster).then(() => expect(payments.keys).not.toContain("[null]"));
    await expect(checkEveryFault({ f }, stricter, options)).rejects.toThrow(/^charges: expected 2/);
  });

  test("causes no further run of a search", async () => {
    const f = vi.fn(async () => payments.charge((await saved({})).id));
    await checkEveryFault({ f: () => f() }, body, { faults: [], runs: 3 });
    expect(f).toHaveBeenCalledTimes(3);
  });

  test("causes no warning if the library changes nothing", async () => {
    const other = external("other", () => ({ save: inLibrary(async (row) => ({ ...row, id: 1 })) }));
    await runOnce({ f: () => other.save({}).then(() => payments.charge({ parentId: undefined })) }, body);
    expect(console.warn.mock.calls).toEqual([]);
  });

  test("causes a warning but no repetition in `runOnce`", async () => {
    const f = vi.fn(async () => payments.charge((await saved({})).id));
    await runOnce({ f: () => f() }, body);
    expect(f).toHaveBeenCalledOnce();
    expect(console.warn).toHaveBeenCalledOnce();
  });
});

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
  expect(console.warn.mock.calls).toEqual([]);
});

test("a test of a router keeps its result, with a warning until it sets `changesArguments`", async () => {
  const router = inLibrary((resolver) => async (input) => resolver(await input));
  function savingWith(options) {
    const api = external("api", () => ({ save: router(setId) }), options);
    return async () => {
      const order = {};
      await api.save(order);
      return order;
    };
  }
  await expectResult(savingWith({ changesArguments: false }), {});
  await expect(expectResult(savingWith({ changesArguments: false }), { id: 7 })).rejects.toThrow(
    "expected {} to deeply equal",
  );
  expect(console.warn.mock.calls).toEqual([]);
  expect(await resultOf(savingWith())).toEqual({});
  await expectResult(savingWith(), { id: 7 });
  expect(console.warn.mock.calls).toEqual(
    Array(2).fill([expect.stringMatching(/^api\.save\S+ changes its/)]),
  );
});

test("`changesArguments` also applies to a replay without `v3`", async () => {
  const db = external("db", () => ({ save: setId }), { changesArguments: true });
  async function f() {
    const order = {};
    await db.save(order);
    return order;
  }
  expect(await runOnce({ f }, (cluster) => cluster.call("f"), { replay: "seed 1, v2" })).toEqual({ id: 7 });
});

test("the callbacks of a declared client see its changes so far, as they do without a simulation", {
  timeout: 0,
}, () => {
  const edits = fc.array(fc.constantFrom(...createClient().edits), { maxLength: 4 });
  function createStepper() {
    const client = createClient();
    return {
      async run(order, steps, onStep) {
        for (const each of steps) {
          await client.async(order, each);
          if (order.meta) order.meta.steps = (order.meta.steps ?? 0) + 1;
          await onStep();
        }
        await client.async(order, ["push"]);
      },
    };
  }
  async function seenWith(client, steps, isAsync) {
    const [order, seen] = [new Order(), []];
    const look = () => void seen.push(inspect(order, { depth: 5 }));
    await client.run(order, steps, isAsync ? async () => look() : look);
    look();
    return seen;
  }
  return fc.assert(
    fc.asyncProperty(
      fc.array(edits, { minLength: 1, maxLength: 3 }),
      fc.boolean(),
      async (steps, isAsync) => {
        const client = external("db", createStepper, { changesArguments: true });
        const expected = await seenWith(createStepper(), steps, isAsync);
        await expectResult(() => seenWith(client, steps, isAsync), expected);
      },
    ),
    { seed: 1, numRuns: Number(process.env.FILL_RUNS ?? 100) },
  );
});

test("so does the callback of a method that never waits", async () => {
  async function save(order, onSaved) {
    order.id = 7;
    onSaved();
  }
  const db = external("db", () => ({ save }), { changesArguments: true });
  async function f() {
    const [order, seen] = [{}, []];
    await db.save(order, () => seen.push(order.id));
    return seen;
  }
  await expectResult(f, [7]);
});

test("a declared client can add a visible field with methods, whose calls are operations", async () => {
  function createDb() {
    const paid = [];
    async function save(order) {
      const invoice = { pay: async () => void paid.push(order.id) };
      Object.assign(order, { id: 7, invoice, same: invoice, link: new URL("https://shop.example/7") });
      Object.defineProperty(order, "helper", { value: { flush() {} } });
    }
    return { paid, save };
  }
  const db = external("db", createDb, { changesArguments: true });
  async function f() {
    const order = {};
    await db.save(order);
    await order.invoice.pay().catch(() => order.invoice.pay());
    return [order.link.pathname, order.same === order.invoice, "helper" in order];
  }
  await expectResult(f, ["/7", true, false]);
  async function body(cluster) {
    await cluster.call("f").catch(() => {});
    expect(db.paid.length, "payments").toBeLessThan(2);
  }
  await expect(checkEveryFault({ f }, body)).rejects.toThrow(/^payments/);
});

test("without the option, a field that leads into the client stays there", async () => {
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
