/** A fake can hide an asynchronous method in a value that looks like data. The oracle is the same code on a plain fake. */

import { EventEmitter, once } from "node:events";
import { Writable } from "node:stream";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";
import { PATHS } from "./client-paths.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const numRuns = Number(process.env.ADDED_RUNS ?? 40);
const warnings = () => console.warn.mock.calls.flat();
const lacksFaults = () => warnings().filter((text) => text.includes("gets no faults"));
const expectWarning = () => expect(lacksFaults()).toContainEqual(expect.stringMatching(/^[^,]*(send|write)/));
const tolerant = (cluster) => cluster.call("f").catch(() => "failed");

class Epoch extends Date {
  constructor() {
    super(0);
  }
}

const TYPES = [Array, Map, Set, Epoch, Error, EventTarget, AbortController, Response, Uint8Array, RegExp];

/** Each adds the method `send` to an instance of a built-in class. */
const EXTENSIONS = {
  field: (type, effect) => Object.assign(new type(), { send: () => Promise.resolve(effect()) }),
  asyncField: (type, effect) => Object.assign(new type(), { send: async () => effect() }),
  subclass: (type, effect) =>
    new (class extends type {
      send() {
        return Promise.resolve(effect());
      }
    })(),
  privateSubclass: (type, effect) =>
    new (class extends type {
      #effect = effect;
      async send() {
        return this.#effect();
      }
    })(),
  frozenBase(type, effect) {
    class Base extends type {
      async send() {
        return effect();
      }
    }
    Object.freeze(Base.prototype);
    return new (class extends Base {})();
  },
};

const sending = (effect) => ({ send: () => Promise.resolve(effect()) });
const plainly = (client) => client.send();
const SEND = Symbol("send");

/** Each of these has the code that builds a client from its effect, and the code that calls it. */
const DISGUISES = {
  readOnly: [(effect) => Object.defineProperty({ id: 1 }, "send", { value: sending(effect).send }), plainly],
  frozenPrototype: [(effect) => Object.create(Object.freeze(sending(effect))), plainly],
  mapKey: [(effect) => new Map([[sending(effect), 1]]), (map) => [...map.keys()][0].send()],
  symbol: [(effect) => ({ async ping() {}, [SEND]: async () => effect() }), (client) => client[SEND]()],
  static: [(effect) => Object.assign(class extends Error {}, sending(effect)), plainly],
  instance: [
    (effect) =>
      class extends EventEmitter {
        async send() {
          return effect();
        }
      },
    (type) => new type().send(),
  ],
  errorField: [
    (effect) => Object.assign(new Error(), { client: sending(effect) }),
    ({ client }) => client.send(),
  ],
  getter: [
    (effect) =>
      new (class extends EventTarget {
        get client() {
          return sending(effect);
        }
      })(),
    ({ client }) => client.send(),
  ],
  requestingGetter: [
    (effect) => ({
      async ping() {},
      get send() {
        return Promise.resolve(effect());
      },
    }),
    (client) => client.send,
  ],
  deep: [
    (effect) => [[[[[[[EXTENSIONS.field(Array, effect)]]]]]]],
    (list) => list[0][0][0][0][0][0][0].send(),
  ],
  webStream: [
    (effect) => new WritableStream({ write: () => void effect() }),
    (stream) => stream.getWriter().write("a"),
  ],
  nodeStream: [
    (effect) => new Writable({ write: (_, __, done) => done(void effect()) }),
    (stream) => new Promise((resolve) => stream.write("a", () => resolve())),
  ],
};

/** Returns the timeouts that the innermost call has seen, each with the number of effects at that time. */
async function timeoutsOf(path, build, send, options, serviceOptions = {}) {
  console.warn.mockClear();
  let [effects, seen] = [0, new Set()];
  const create = () => ({
    async ping() {},
    root: path.reduceRight(
      (part, name) => PATHS[name][0](part),
      build(() => ++effects),
    ),
  });
  async function last(client) {
    try {
      return await send(client);
    } catch (error) {
      seen.add(`${error.code} ${effects}`);
      throw error;
    }
  }
  const use = path.reduceRight((next, name) => (client) => PATHS[name][1](client, next), last);
  const expected = [await use(create().root), effects];
  const client = external("client", create, serviceOptions);
  async function f() {
    await client.ping();
    return use(client.root);
  }
  async function body(cluster) {
    effects = 0;
    const result = await tolerant(cluster);
    if (result !== "failed") expect([result, effects]).toEqual(expected);
    await cluster.settle();
  }
  await checkEveryFault({ f }, body, options);
  return [...seen];
}

const paths = fc.array(fc.constantFrom(...Object.keys(PATHS)), { maxLength: 2 });
const extensions = fc.tuple(fc.constantFrom(...TYPES), fc.constantFrom(...Object.keys(EXTENSIONS)));
const REMOTE = { addsRemoteMethods: true };
const BOTH = expect.arrayContaining(["ETIMEDOUT 0", "ETIMEDOUT 1"]);

test("with addsRemoteMethods, an added method gets faults before and after its effect", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(paths, extensions, async (path, [type, way]) => {
      const seen = await timeoutsOf(
        path,
        (effect) => EXTENSIONS[way](type, effect),
        plainly,
        { faults: ["timeout"], runs: 16 },
        REMOTE,
      );
      // The getters and synchronous methods of a value that is otherwise data have no stand-ins.
      if (seen.length === 0 && path.some((step) => step === "getter" || step === "method")) expectWarning();
      else expect([seen, lacksFaults()]).toEqual([BOTH, []]);
    }),
    { numRuns },
  ),
);

test("otherwise, a disguised method gets either faults or a warning that names it", { timeout: 0 }, () => {
  const clients = fc.oneof(extensions, fc.constantFrom(...Object.keys(DISGUISES)));
  return fc.assert(
    fc.asyncProperty(paths, clients, async (path, client) => {
      const [build, send] = DISGUISES[client] ?? [
        (effect) => EXTENSIONS[client[1]](client[0], effect),
        plainly,
      ];
      const seen = await timeoutsOf(path, build, send, { faults: ["timeout"], runs: 16 });
      if (seen.length > 0) expect(seen).toEqual(BOTH);
      else expectWarning();
    }),
    { numRuns },
  );
});

test.each(Object.keys(DISGUISES))("a result with the disguise %s gets a warning", async (name) => {
  await timeoutsOf(["connect"], ...DISGUISES[name], { faults: ["timeout"], runs: 16 });
  expectWarning();
});

test("a member of a callable client in a copied result gets a warning", async () => {
  const build = (effect) => EXTENSIONS.field(Array, effect);
  await timeoutsOf(["option", "callable"], build, plainly, { faults: ["timeout"], runs: 2 });
  expectWarning();
});

test("a socket that goes to a synchronous callback gets a warning", async () => {
  const server = external("server", () => ({
    async ping() {},
    forEach: (visit) => visit(EXTENSIONS.subclass(EventTarget, () => 1)),
  }));
  async function f() {
    const sockets = [];
    server.forEach((socket) => void sockets.push(socket));
    await Promise.all([server.ping(), sockets[0].send()]);
  }
  await checkEveryFault({ f }, tolerant, { faults: ["timeout"] });
  expectWarning();
});

test("watching a class leaves its built-in base class alone", async () => {
  const seen = new Set();
  const db = external("db", () => ({ errorType: async () => class extends Error {} }));
  const f = () => db.errorType().then(() => void seen.add(Error.captureStackTrace));
  await checkEveryFault({ f }, tolerant, { faults: ["timeout"] });
  expect([...seen]).toEqual([Error.captureStackTrace]);
});

describe("a page of results with a method that charges", () => {
  function program(options) {
    const bank = external(
      "bank",
      () => ({
        charges: 0,
        async list() {
          return Object.assign([{ id: 1 }], { chargeAll: async () => void this.charges++ });
        },
      }),
      options,
    );
    async function f() {
      const page = await bank.list();
      await page.chargeAll().catch(() => page.chargeAll());
      return [Array.isArray(page), JSON.stringify(page)];
    }
    async function body(cluster) {
      await tolerant(cluster);
      await cluster.settle();
      if (bank.charges > 1) throw new Error("charged twice");
    }
    return [{ f }, body];
  }

  test("stays an array, and has its double charge found and replayed", async () => {
    expect(await runOnce(program(REMOTE)[0], tolerant)).toEqual([true, '[{"id":1}]']);
    const { message, replay } = await failureOf(checkEveryFault(...program(REMOTE)));
    expect(message).toContain("timeout of bank.list().chargeAll()");
    await expect(checkEveryFault(...program(REMOTE), { replay })).rejects.toThrow(/^charged twice/);
  });

  test("only gets a warning without the option, even with strict", async () => {
    await checkEveryFault(...program(), { strict: true });
    expect(warnings()).toEqual([
      expect.stringMatching(/^A call of chargeAll.*bank\.list\(\).*addsRemoteMethods/),
    ]);
  });

  test("rejects an option that is not a boolean", () => {
    expect(() => program({ addsRemoteMethods: "yes" })).toThrow(/addsRemoteMethods/);
  });
});

test.each([
  [undefined, 1],
  [false, 0],
])("a local helper never fails if addsRemoteMethods is %s", async (addsRemoteMethods, count) => {
  class Rows extends Array {
    async toCsv() {}
  }
  const db = external("db", () => ({ list: async () => new Rows() }), { addsRemoteMethods });
  let open = 0;
  async function f() {
    const rows = await db.list();
    open++;
    await rows.toCsv();
    open--;
  }
  async function body(cluster) {
    await tolerant(cluster);
    await cluster.settle();
    expect(open).toBe(0);
  }
  await checkEveryFault({ f }, body, { faults: "all", strict: true });
  expect(warnings()).toHaveLength(count);
});

describe.each([{}, REMOTE])("with the options %j", (serviceOptions) => {
  /** Returns the result and the number of operations of the run without faults. */
  async function outcomeOf(f) {
    const results = [];
    async function body(cluster) {
      results.push(await tolerant(cluster));
      await cluster.settle();
    }
    const { operations } = await checkEveryFault({ f }, body, { faults: ["timeout"], strict: true });
    return [results[0], operations];
  }
  const service = (create) => external("db", create, serviceOptions);

  test("a method that calls a stand-in and also changes the fake is not silent", async () => {
    const mail = external("mail", () => ({ async send() {} }));
    const db = service(() => ({
      charges: 0,
      async query() {
        return Object.assign([], { charge: () => mail.send().then(() => this.charges++) });
      },
    }));
    await outcomeOf(async () => (await db.query()).charge());
    expect(lacksFaults()).toEqual([
      expect.stringMatching(serviceOptions === REMOTE ? /^mail\.send/ : /^A call of charge/),
    ]);
  });

  test("synchronous methods, stored promises and functions in fields stay as they are", async () => {
    const decode = async () => {};
    class Rows extends Array {
      first() {
        return this[0];
      }
    }
    const row = () => Object.defineProperty({}, "id", { value: () => 1 });
    const db = service(() => ({
      started: Promise.resolve(true),
      get ready() {
        return this.started;
      },
      query: async () => Object.assign(Rows.of(row()), { parser: decode }),
    }));
    async function f() {
      const rows = await db.query();
      return [await db.ready, rows.first().id(), rows instanceof Rows, rows.parser === decode];
    }
    expect(await outcomeOf(f)).toEqual([[true, 1, true, true], 1]);
    expect(warnings()).toEqual([]);
  });

  test("a function's own object and class keep running in that function", async () => {
    const registry = service(() => ({ echo: async (value) => value }));
    async function f({ sleep }) {
      class Job extends EventTarget {
        async run() {
          await sleep("1ms");
          return "done";
        }
      }
      const { job, type } = await registry.echo({ job: new Job(), type: Job });
      return [await job.run(), await new type().run()];
    }
    expect(await outcomeOf(f)).toEqual([["done", "done"], 1]);
    expect(warnings()).toEqual([]);
  });

  test("a class that both a function and a result name gets no warning", async () => {
    class Order {
      async total() {
        return 1;
      }
    }
    const db = service(() => ({ describe: async () => ({ type: Order }) }));
    expect(await outcomeOf(() => db.describe().then(() => new Order().total()))).toEqual([1, 1]);
    expect(warnings()).toEqual([]);
  });

  test("a function can await the event that follows a socket's method", async () => {
    class Socket extends EventTarget {
      async send(data) {
        setTimeout(() => this.dispatchEvent(new MessageEvent("message", { data })), 5);
      }
    }
    const { send } = Socket.prototype;
    const server = service(() => ({ connect: async () => new Socket() }));
    async function f() {
      const socket = await server.connect();
      const [[{ data }]] = await Promise.all([once(socket, "message"), socket.send("hello")]);
      return data;
    }
    await checkEveryFault({ f }, async (cluster) =>
      expect(["hello", "failed"]).toContain(await tolerant(cluster)),
    );
    expect(Socket.prototype.send).toBe(send);
  });
});

test("an object that the body has obtained gets a warning", async () => {
  const server = external("server", () => ({
    async ping() {},
    connect: async () => EXTENSIONS.subclass(EventTarget, () => 1),
  }));
  let socket = null;
  const f = () => server.ping().then(() => socket.send());
  async function body(cluster) {
    socket = await server.connect();
    await tolerant(cluster);
  }
  await checkEveryFault({ f }, body, { faults: ["timeout"] });
  expect(warnings()).toEqual([expect.stringMatching(/^A call of send.*the body obtained/)]);
});
