/** A function gives a fake one of that fake's own objects, such as a session, outside the arguments of an operation. */

import { EventEmitter } from "node:events";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const keyOf = (object) => fc.constantFrom(...Object.keys(object));

const SESSION = Symbol("session");

class FindOptions {
  constructor(session) {
    this.session = session;
  }
}

/** Each puts a session into a value, and takes it out again. */
const CONTAINERS = {
  none: [(session) => session, (session) => session],
  options: [(session) => ({ session, limit: 1 }), ({ session }) => session],
  frozen: [(session) => Object.freeze({ session }), ({ session }) => session],
  "read-only": [
    (value) => Object.defineProperty({ limit: 1 }, "session", { value, enumerable: true }),
    (options) => Object.assign(options, { limit: 2 }).limit === 2 && { ...options }.session,
  ],
  hidden: [(value) => Object.defineProperty({}, "session", { value }), ({ session }) => session],
  symbol: [(session) => ({ [SESSION]: session }), (options) => options[SESSION]],
  "typed options": [
    (session) => new FindOptions(session),
    (each) => each instanceof FindOptions && each.session,
  ],
  list: [(session) => [session], ([session]) => session],
  set: [(session) => new Set([session]), (set) => [...set].find((each) => set.has(each))],
  "values of a map": [(session) => new Map([["main", session]]), (map) => map.get("main")],
  "keys of a map": [
    (session) => new Map([[session, 1]]),
    (map) => [...map.keys()].find((key) => map.get(key)),
  ],
};

/** Each gives the fake that value, and starts the operation that uses it. */
const ROUTES = {
  cursor: (db, value) => db.find(value).toArray(),
  constructor: (db, value) => new db.Query(value).toArray(),
  property: (db, value) => {
    db.selected = value;
    return db.useSelected();
  },
};

class Session {
  #id;
  constructor(id) {
    this.#id = id;
  }
  async id() {
    return this.#id;
  }
  static idOf(session) {
    return session.#id;
  }
}

/** The ways in which the fake finds the number of a session. */
const USES = {
  identity: (session, sessions) => sessions.indexOf(session),
  "private field": (session) => Session.idOf(session),
  call: (session) => session.id(),
};

function createDatabase(numberOf) {
  const sessions = [];
  const cursorOf = (value) => ({ toArray: async () => await numberOf(value, sessions) });
  return {
    selected: null,
    charges: 0,
    async startSession() {
      sessions.push(new Session(sessions.length));
      return sessions.at(-1);
    },
    find: cursorOf,
    Query: class {
      constructor(value) {
        Object.assign(this, cursorOf(value));
      }
    },
    async useSelected() {
      return await numberOf(this.selected, sessions);
    },
    async charge() {
      this.charges++;
    },
  };
}

const programs = fc.record({
  containers: fc.array(keyOf(CONTAINERS), { minLength: 1, maxLength: 3 }),
  route: keyOf(ROUTES),
  use: keyOf(USES),
  count: fc.integer({ min: 1, max: 3 }),
});

test("a fake uses its own object as in plain Node.js, and a later bug is found", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async ({ containers, route, use, count }) => {
      console.warn.mockClear();
      const pack = (session) => containers.reduce((value, each) => CONTAINERS[each][0](value), session);
      const unpack = (value) => containers.reduceRight((inner, each) => CONTAINERS[each][1](inner), value);
      const create = () => createDatabase((value, sessions) => USES[use](unpack(value), sessions));
      async function perform(db) {
        const numbers = [];
        for (let i = 0; i < count; i++) numbers.push(await ROUTES[route](db, pack(await db.startSession())));
        await db.charge().catch(() => db.charge());
        return numbers;
      }
      const [expected, db] = [await perform(create()), external("db", create)];
      const functions = { f: () => perform(db) };
      async function body(cluster) {
        expect(await cluster.call("f").catch(() => expected)).toEqual(expected);
        expect(db.charges, "charges").toBeLessThan(2);
      }
      await runOnce(functions, body);
      const { message, replay } = await failureOf(checkEveryFault(functions, body, { faults: ["timeout"] }));
      expect(message).toMatch(/^charges/);
      expect(console.warn.mock.calls).toEqual([]);
      await expect(checkEveryFault(functions, body, { replay })).rejects.toThrow(/^charges/);
    }),
    { seed: 1, numRuns: Number(process.env.OBJECT_RUNS ?? 80) },
  ),
);

const createPool = () => {
  const busy = new Set();
  return Object.assign(new EventEmitter(), {
    charges: 0,
    async connect() {
      const connection = { charge: async () => void this.charges++ };
      busy.add(connection);
      return connection;
    },
    releaseAll(connections) {
      while (connections.length > 0) busy.delete(connections.pop());
    },
    async ping() {
      this.emit("ping");
    },
    busy: () => busy.size,
    share({ connection }) {
      this.emit("use", { _connection: connection });
    },
  });
};

test("a function may hand its connections back only after a fault", async () => {
  const pool = external("pool", createPool);
  async function f() {
    const connections = [await pool.connect()];
    await pool.ping().catch(() => {
      pool.releaseAll(connections);
      expect([connections.length, pool.busy()]).toEqual([0, 0]);
    });
  }
  const body = (cluster) => cluster.call("f").catch(() => {});
  await checkEveryFault({ f }, body, { faults: ["timeout"], runs: 8 });
  // Earlier versions printed this text for that run.
  await expect(checkEveryFault({ f }, body, { replay: "seed 1, v3, timeout after f#1.2" })).rejects.toThrow();
});

test("a function can filter a fake's list", async () => {
  const bus = external("bus", () => {
    const all = [1, 2].map((id) => async () => id);
    return {
      hooks: [...all],
      async run() {
        return Promise.all(this.hooks.map(async (hook) => [all.indexOf(hook), await hook()]));
      },
    };
  });
  function f() {
    bus.hooks = bus.hooks.filter((_, i) => i > 0);
    return bus.run();
  }
  const body = async (cluster) => expect(await cluster.call("f")).toEqual([[1, 2]]);
  await checkEveryFault({ f }, body, { faults: [], runs: 2 });
  expect(console.warn).not.toHaveBeenCalled();
});

const chargesOnce = (pool) => async (cluster) => {
  await cluster.call("f").catch(() => {});
  expect(pool.charges, "charges").toBeLessThan(2);
};

test("a search still finds a bug in calls that a fake's original would let escape", async () => {
  const pool = external("pool", createPool);
  async function f() {
    const received = [];
    // A search does not watch this field, so no warning shows that the calls have escaped.
    pool.on("use", ({ _connection }) => received.push(_connection));
    pool.share({ connection: await pool.connect() });
    await received[0].charge().catch(() => received[0].charge());
    await pool.ping().catch(() => {});
  }
  const { message, replay } = await failureOf(
    checkEveryFault({ f }, chargesOnce(pool), { faults: ["timeout"] }),
  );
  expect([message.split(":")[0], replay]).toEqual(["charges", "seed 1, v3, timeout after f#1.2"]);
});

test("a search still finds a race between calls that a fake's original would let escape", async () => {
  const db = external("db", () =>
    Object.assign(new EventEmitter(), {
      count: 0,
      async connect() {
        return { read: async () => this.count, write: async (count) => void (this.count = count) };
      },
    }),
  );
  async function f() {
    const received = [];
    db.once("use", ({ connection }) => received.push(connection));
    db.emit("use", { connection: await db.connect() });
    await received[0].write((await received[0].read()) + 1);
  }
  async function body(cluster) {
    await Promise.all([cluster.call("f"), cluster.call("f")]);
    expect(db.count, "count").toBe(2);
  }
  await expect(checkEveryFault({ f }, body, { faults: [] })).rejects.toThrow(/^count/);
});

test("a failure that depends on a module's state is reported", async () => {
  const pool = external("pool", createPool);
  let calls = 0;
  async function f() {
    pool.releaseAll([await pool.connect()]);
    return ++calls;
  }
  const body = async (cluster) => expect(await cluster.call("f"), "calls").toBeGreaterThan(1);
  await expect(runOnce({ f }, body)).rejects.toThrow(/^calls/);
});

test("a search finds a bug although the body tolerates the error that a stand-in causes", async () => {
  const db = external("db", () =>
    createDatabase(
      ({ session }, sessions) => sessions.includes(session) || Promise.reject(new Error("unknown")),
    ),
  );
  async function f() {
    await db.find({ session: await db.startSession() }).toArray();
    await db.charge().catch(() => db.charge());
  }
  await expect(checkEveryFault({ f }, chargesOnce(db), { faults: ["timeout"] })).rejects.toThrow(/^charges/);
});

test.each([
  ["a listener", (bus, run) => bus.add({ run })],
  ["a method of an instance", (bus, run) => bus.add(Object.create({ run }))],
  ["a listener in typed options", (bus, run) => bus.add(new FindOptions({ run }))],
  ["a listener in the fake's list", (bus, run) => bus.jobs.push({ run })],
])("%s keeps its warning for a connection that the fake also holds", async (_, add) => {
  const bus = external("bus", () => ({
    jobs: [],
    add(job) {
      this.jobs.push(job);
    },
    connect: async () => ({ async charge() {} }),
    async work() {
      const [job] = this.jobs;
      await (job.session ?? job).run();
    },
  }));
  async function f() {
    const connection = await bus.connect();
    bus.current = connection;
    add(bus, () => Promise.resolve().then(() => connection.charge()));
    await bus.work();
  }
  await checkEveryFault({ f }, (cluster) => cluster.call("f"), { faults: [], runs: 2 });
  expect(console.warn.mock.calls.join()).toContain("bus.connect().charge(...) gets no faults");
});

test("the platform's objects in options do not count as a function's code", async () => {
  const db = external("db", () => createDatabase(({ session }) => session.id()));
  const others = [console, new Map(), new Headers(), new TypeError("slow"), Buffer.from("a"), [].values()];
  const f = async () => db.find({ session: await db.startSession(), others }).toArray();
  await checkEveryFault({ f }, (cluster) => cluster.call("f"), { faults: [], runs: 2 });
  expect(console.warn).not.toHaveBeenCalled();
});

test("a test that passes with a stand-in in its fake gets no further runs", async () => {
  const pool = external("pool", createPool);
  const f = async () => pool.releaseAll([await pool.connect()]);
  const body = vi.fn((cluster) => cluster.call("f").catch(() => {}));
  expect(body).toHaveBeenCalledTimes((await checkEveryFault({ f }, body, { runs: 8 })).runs);
});

test("the search for objects in an argument ends if that has cycles", async () => {
  const graph = new Map();
  for (let i = 0; i < 100; i++) graph.set(i, graph);
  const values = vi.spyOn(graph, "values");
  const db = external("db", () => ({ sizeOf: ({ size }) => size, async ping() {} }));
  const f = () => db.ping().then(() => db.sizeOf(graph));
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toBe(100);
  expect(values.mock.calls.length).toBeLessThan(5000);
});
