/** The requests of one function on one connection arrive in order, whatever delays them. */

import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const numRuns = Number(process.env.CONNECTION_RUNS ?? 25);
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const replayIn = ({ message }) => message.match(/replay: "([^"]+)"/)[1];

/** The log has the number of each query, and Infinity for the end of a transaction. */
function createDb() {
  const log = [];
  const query = async (number) => void log.push(number);
  async function within(callback, client) {
    try {
      return await callback(client);
    } finally {
      log.push(Infinity);
    }
  }
  return {
    log,
    query,
    connect: async () => ({ query, release() {} }),
    start: async () => ({ query, async rollback() {} }),
    $transaction: async (callback) => await within(callback, { query }),
    begin: async (callback) => await within(callback, { table: () => ({ query }) }),
    transactions: { each: async (callback) => await callback({ query }) },
    open: () => ({ query, async commit() {}, async rollback() {} }),
    lease: async () => ({ client: { query, release() {} } }),
    deploy: async () => ({ notify: query, async rollback() {} }),
    route: async () =>
      new Proxy({}, { get: (_, key) => (key === "then" || typeof key === "symbol" ? undefined : query) }),
    migrations: { query, async rollback() {} },
    session: async () => ({ query }),
    withClient: async (callback) => await callback({ query }),
  };
}

/** Each passes the function that sends a query to `use`. */
const ORDERED = {
  pooled: async (db, use) => use((await db.connect()).query),
  started: async (db, use) => use((await db.start()).query),
  transaction: (db, use) => db.$transaction(async (tx) => await use(tx.query)),
  builder: (db, use) => db.begin(async (tx) => await use((number) => tx.table().query(number))),
  field: async (db, use) => use((await db.lease()).client.query),
  synchronous: (db, use) => use(db.open().query),
  declared: (db, use) => use(db.query),
};
const UNORDERED = {
  direct: ORDERED.declared,
  session: async (db, use) => use((await db.session()).query),
  callback: (db, use) => db.withClient(async (client) => await use(client.query)),
  collection: (db, use) => db.transactions.each(async (row) => await use(row.query)),
  deployment: async (db, use) => use((await db.deploy()).notify),
  rpcClient: async (db, use) => use((await db.route()).send),
  group: (db, use) => use(db.migrations.query),
  twoConnections: async (db, use) => {
    const clients = [await db.connect(), await db.connect()];
    return use((number) => clients[number % 2].query(number));
  },
};

/** A function waits for a batch of queries, waits only for 100 ms, or does not wait. */
const WAITS = {
  all: (sent) => Promise.allSettled(sent),
  deadline: (sent) => Promise.race([Promise.allSettled(sent), sleep(100)]),
  none: (sent) => Promise.race([Promise.allSettled(sent), null]),
};
const batches = fc.array(
  fc.record({ size: fc.integer({ min: 1, max: 3 }), wait: fc.constantFrom(...Object.keys(WAITS)) }),
  {
    minLength: 1,
    maxLength: 2,
  },
);

function testOf(shape, program, singleConnection) {
  const db = external("db", createDb, { singleConnection });
  async function send(query) {
    let number = 0;
    for (const { size, wait } of program)
      await WAITS[wait](Array.from({ length: size }, () => query(number++)));
  }
  async function logAfter(cluster) {
    await cluster.call("f").catch(() => {});
    await cluster.settle();
    await cluster.sleep("2s");
    return [...db.log];
  }
  return { functions: { f: async () => void (await shape(db, send)) }, logAfter };
}

function search(shape, program, options, singleConnection = shape === ORDERED.declared) {
  const { functions, logAfter } = testOf(shape, program, singleConnection);
  async function body(cluster) {
    const log = await logAfter(cluster);
    expect(log, "order").toEqual([...new Set(log)].sort((a, b) => a - b));
  }
  return checkEveryFault(functions, body, options);
}

const shapes = fc.constantFrom(...Object.values(ORDERED));

test("no fault or interleaving reorders or repeats the requests of a connection", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(
      shapes,
      batches,
      async (shape, program) =>
        void (await search(shape, program, { faults: ["crash", "timeout", "stall", "late", "outage"] })),
    ),
    { seed: 1, numRuns },
  ),
);

test("a fault before a request loses exactly the requests that it prevents", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(
      shapes,
      batches,
      fc.nat(),
      fc.constantFrom("stall", "timeout", "outage", "crash"),
      async (shape, drawn, place, kind) => {
        const program = [{ size: 1, wait: drawn[0].wait }, ...drawn];
        const all = Array.from({ length: program.reduce((sum, { size }) => sum + size, 0) }, (_, i) => i);
        const at = place % (all.length - 1);
        const isDeclared = shape === ORDERED.declared;
        const { functions, logAfter } = testOf(shape, program, isDeclared);
        const replay = `seed 1, v4, ${kind} before f#1.${at + (isDeclared || shape === ORDERED.synchronous ? 1 : 2)}${kind === "outage" ? " for 70 min" : ""}`;
        const log = await runOnce(functions, logAfter, { replay });
        const queries = { stall: all, timeout: all.toSpliced(at, 1) }[kind] ?? all.slice(0, at);
        expect(log).toEqual(
          [ORDERED.transaction, ORDERED.builder].includes(shape) ? [...queries, Infinity] : queries,
        );
      },
    ),
    { seed: 2, numRuns: 8 * numRuns },
  ),
);

const TWO_AT_ONCE = [{ size: 2, wait: "all" }];

test.each(Object.entries(UNORDERED))("a search still reorders other requests: %s", async (_, shape) => {
  await expect(search(shape, TWO_AT_ONCE, { faults: ["stall"] }, false)).rejects.toThrow(/^order/);
});

test("an earlier replay text still reorders a connection, unless the test has declared it", async () => {
  const replay = "seed 1, v3, stall before f#1.2";
  await expect(search(ORDERED.pooled, TWO_AT_ONCE, { replay })).rejects.toThrow(/^order/);
  await search(ORDERED.declared, TWO_AT_ONCE, { replay: "seed 1, stall before f#1.1" });
});

test("a rollback after a lost commit or a crash follows the stalled query", async () => {
  for (const fault of ["timeout", "crash"]) {
    const db = external("db", createDb);
    async function f() {
      await db.$transaction(async (tx) => await WAITS.deadline([tx.query(0)])).catch(() => sleep(3000));
    }
    const body = async (cluster) => {
      await cluster.call("f").catch(() => {});
      await cluster.sleep("2s");
      expect(db.log).toEqual([0, Infinity]);
    };
    await runOnce({ f }, body, { replay: `seed 1, v4, stall before f#1.2, ${fault} before f#1.3` });
  }
});

test("a query that begins early for program order still follows a stalled one", async () => {
  const db = external("db", createDb);
  async function f() {
    const client = await db.connect();
    await WAITS.deadline([client.query(0)]);
    const sent = [client.query(1), client.query(2)];
    client.release();
    await Promise.allSettled(sent);
  }
  const replay = "seed 1, v4, ordered, stall before f#1.2, timeout before f#1.3";
  await runOnce({ f }, (cluster) => cluster.call("f"), { replay });
  expect(db.log).toEqual([0, 2]);
});

test.each([1, 25, 4200])("a stall of %i s holds up the later requests only that long", async (seconds) => {
  const db = external("db", createDb);
  const waits = [];
  async function f() {
    const [client, start] = [await db.connect(), Date.now()];
    await Promise.all([0, 1, 2].map((i) => client.query(i).then(() => (waits[i] = Date.now() - start))));
  }
  const body = (cluster) => Promise.allSettled([cluster.call("f"), cluster.sleep(`${seconds + 600}s`)]);
  await runOnce({ f }, body, { replay: `seed 1, v4, stall before f#1.2 for ${seconds} s` });
  expect(waits.map((ms) => Math.floor(ms / 5) * 5)).toEqual(Array(3).fill(1000 * seconds));
});

test("a failure that a connection's order does not prevent is reported in that order", async () => {
  const db = external("db", createDb);
  async function f() {
    const client = await db.connect();
    db.log.push("connected");
    await Promise.all([client.query(0), client.query(1)]);
  }
  async function body(cluster) {
    const call = cluster.call("f");
    await cluster.sleep("500ms");
    const early = [...db.log];
    await call;
    if (!early.includes(0) && early.includes("connected"))
      throw new Error(`late, in the order ${[...db.log]}`);
  }
  const failureWith = (options) => checkEveryFault({ f }, body, options).catch((error) => error);
  const found = await failureWith({ faults: ["stall"] });
  expect(replayIn(found)).toBe("seed 1, v4, stall before f#1.2");
  for (const { message } of [found, await failureWith({ replay: replayIn(found) })])
    expect(message).toMatch(/^late, in the order connected,0,1/);
  expect(replayIn(await failureWith({ faults: ["timeout"] }))).toMatch(/^seed 1, v3, timeout/);
});

test("a test that passes although its renewals overtake a stalled request still passes", async () => {
  const db = external("db", createDb);
  async function f() {
    await db.$transaction(async (tx) => {
      const results = [tx.query("work"), tx.query("renew"), sleep(100).then(() => tx.query("renew"))];
      await Promise.all(results);
    });
  }
  let [hasRenewedAlone, bodies] = [false, 0];
  async function body(cluster) {
    bodies++;
    const call = cluster.call("f");
    await cluster.sleep("500ms");
    hasRenewedAlone ||= !db.log.includes("work") && db.log.includes("renew");
    await call;
  }
  const { runs } = await checkEveryFault({ f }, body, { faults: ["stall"], runs: 12 });
  expect([hasRenewedAlone, bodies]).toEqual([true, runs]);
});

test("a reordered run whose failure proves nothing is not repeated", async () => {
  const { functions } = testOf(ORDERED.pooled, TWO_AT_ONCE, false);
  let bodies = 0;
  async function body(cluster) {
    bodies++;
    let hasEnded = false;
    const call = cluster.call("f").then(
      () => (hasEnded = true),
      () => {},
    );
    await cluster.sleep("2s");
    expect(hasEnded).toBe(true);
    await call;
  }
  const { runs } = await checkEveryFault(functions, body, { faults: ["long"], runs: 5 });
  expect(bodies).toBe(runs);
});

test("`singleConnection` leaves no request late", async () => {
  const faultsWith = async (isDeclared) =>
    (await search(ORDERED.declared, [{ size: 1, wait: "all" }], { faults: ["late"] }, isDeclared))
      .singleFaults.total;
  expect([await faultsWith(false), await faultsWith(true)]).toEqual([1, 0]);
});

test("`singleConnection` must be a boolean", () => {
  expect(() => external("db", createDb, { singleConnection: 1 })).toThrow(
    "singleConnection must be true or false",
  );
});

test("a failure suggests singleConnection only if a function's requests were reordered", async () => {
  const messageOf = (program, faults) => search(UNORDERED.direct, program, { faults }, false).catch(String);
  expect(await messageOf([{ size: 2, wait: "all" }], ["stall"])).toContain(
    'db.query(...) reached the fake before an earlier db.query(...) of the same function, as it can with a pool or over HTTP. If the real client is one connection, as ioredis is, give external("db", ...) the option { singleConnection: true }.',
  );
  const db = external("db", createDb);
  const f = () => Promise.all([db.query(1), db.query(2)]);
  const failure = await checkEveryFault({ f }, (cluster) => cluster.call("f")).catch(String);
  expect(failure).toContain("the call of f failed");
  expect(failure).not.toContain("singleConnection");
});
