/** Data that a test puts into a fake before a run, which the run's new fake does not have. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { failureOf } from "./failures.ts";

const root = mkdtempSync(join(tmpdir(), "bokisim setups é-"));
afterAll(() => rmSync(root, { recursive: true }));
beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const LOST = expect.stringMatching(/^The test added data through/);
const call = (cluster) => cluster.call("f");

describe("a generated setup", () => {
  /** Each fake stores rows in another way. A second text is the expression for the object that has `put`, `all` and `reset`. */
  const methods = (rows) =>
    `async put(row) { ${rows}.push(row); }, async all() { return [...${rows}]; }, reset() { ${rows}.length = 0; }`;
  const FAKES = [
    [`() => ({ rows: [], ${methods("this.rows")} })`],
    [`() => { const rows = []; return { ${methods("rows")} }; }`],
    [`() => new (class { #rows = []; ${methods("this.#rows").replaceAll("},", "}")} })()`],
    [`() => ({ ${methods("outer")} })`],
    [`() => { const hidden = new Proxy(outer, {}); return { ${methods("hidden")} }; }`],
    [`() => ({ calls: [], ${methods("outer").replace("{ outer", "{ this.calls.push(row); outer")} })`],
    [`() => (outer.fake ??= { rows: [], ${methods("this.rows")} })`],
    [`() => ({ orders: { rows: [], ${methods("this.rows")} } })`, "db.orders"],
    [
      "() => ({ rows: new Set(), put(row) { this.rows.add(row); }, async all() { return [...this.rows]; }, reset() { this.rows = new Set(); } })",
    ],
    [
      "() => new (class { #last; put(row) { this.#last = row; } async all() { return this.#last ? [this.#last] : []; } reset() { this.#last = undefined; } })()",
    ],
    [
      `() => ({ tables: {}, table(name) { return (this.tables[name] ??= { name, rows: [], ${methods("this.rows")} }); } })`,
      "db.table('orders')",
    ],
  ];
  const STEPS = [
    "await $.put('tea')",
    "await $.put(7)",
    "await $.all()",
    "$.reset()",
    "await seed($)",
    "db.table?.('other')",
  ];
  const PLACES = [
    "await beforeEach(async () => { $ }); return start();",
    "await test.beforeAll(async function () { $ }); return start();",
    "async function prepare() { $ } await beforeEach(prepare); return start();",
    "$; return runOnce({ f }, call);",
  ];
  let files = 0;

  function load(create, open, steps, place) {
    const file = join(root, `${files++}.cjs`);
    const setup = [...steps, "seen.prepared = await $.all()"].join(";\n").replaceAll("$", open);
    writeFileSync(
      file,
      `const seed = async (table) => { await 0; await table.put('milk'); };
      module.exports = ({ external, runOnce, call, seen }) => {
        const [outer, beforeEach] = [[], (hook) => hook()];
        const test = { beforeAll: beforeEach };
        const db = external("db", ${create});
        const f = async () => ${open}.all();
        const start = () => runOnce({ f }, call);
        return async () => { ${place.replace("$", () => setup)} };
      };`,
    );
    return createRequire(file)(file);
  }

  test("causes a warning exactly if the function does not see the rows that the setup has left", () =>
    fc.assert(
      fc.asyncProperty(
        fc.constantFrom(...FAKES),
        fc.array(fc.constantFrom(...STEPS), { maxLength: 4 }),
        fc.constantFrom(...PLACES),
        async ([create, open = "db"], steps, place) => {
          const seen = {};
          console.warn.mockClear();
          const rows = await load(create, open, steps, place)({ external, runOnce, call, seen })();
          expect(console.warn.mock.calls.flat()).toEqual(rows.length < seen.prepared.length ? [LOST] : []);
        },
      ),
      { seed: 1, numRuns: Number(process.env.SETUP_RUNS ?? 120) },
    ));
});

class Store {
  rows = new Map();
  async put(key, value) {
    this.rows.set(key, value);
  }
  async get(key) {
    return this.rows.get(key);
  }
}

describe("with the hooks of a test runner", () => {
  const db = external("db", () => new Store());
  const f = async () => db.get("tea");
  beforeEach(() => void db.rows.set("tea", 5));

  test("a search warns once, and names the member and its line", async () => {
    await checkEveryFault({ f }, (cluster) => call(cluster).catch(() => {}), {
      faults: ["timeout"],
      strict: true,
    });
    expect(console.warn.mock.calls.flat()).toEqual([
      expect.stringMatching(/through db\.rows outside a run in lost-data\.test\.ts:\d+,/),
    ]);
  });

  test("a failure mentions the lost data", async () => {
    const { message } = await failureOf(
      runOnce({ f }, async (cluster) => expect(await call(cluster)).toBe(5)),
    );
    expect(message.split("\n")).toContainEqual(LOST);
  });

  test("a body that repeats the setup with another value gets no warning", async () => {
    expect(await runOnce({ f }, (cluster) => db.rows.set("tea", 1) && call(cluster))).toBe(1);
    expect(console.warn).not.toHaveBeenCalled();
  });
});

describe("after a hook that only resets, connects, subscribes and reads", () => {
  const db = external("db", () => ({
    calls: [],
    listeners: [],
    reset() {
      this.session = crypto.randomUUID();
    },
    addListener(topic, listener) {
      this.listeners.push({ topic, listener });
    },
    openTable(name) {
      this.calls.push(name);
      return new Store();
    },
    get: vi.fn(async () => {}),
  }));
  beforeEach(async () => {
    db.reset();
    db.addListener("audit", () => {});
    db.openTable("users");
    expect(db.calls).toContain("users");
    await db.get("tea");
  });

  test("a run gets no warning", async () => {
    await runOnce({ f: async () => db.get("milk") }, call);
    expect(console.warn).not.toHaveBeenCalled();
  });
});

test("a method that brings its own data causes the warning", async () => {
  const db = external("db", () => ({
    seed() {
      this.stock = { tea: 0 };
    },
    async get() {},
  }));
  db.seed();
  await runOnce({ f: async () => db.get() }, call);
  expect(console.warn.mock.calls.flat()).toEqual([LOST]);
});

describe("after a plain unit test", () => {
  const db = external("db", () => new Store());

  test("that changes the fake", async () => {
    await db.put("tea", 5);
    expect(await db.get("tea")).toBe(5);
  });

  test("a run gets no warning", async () => {
    await runOnce({ f: async () => db.get("tea") }, call);
    expect(console.warn).not.toHaveBeenCalled();
  });
});

test("a stub of Sinon can be reset between runs, but not configured", async () => {
  function stub() {
    const method = Object.assign(async () => 1, { isSinonProxy: true, callCount: 1 });
    return Object.assign(method, {
      resetHistory() {
        this.callCount = 0;
      },
      resolves(value) {
        this.behaviour = value;
      },
    });
  }
  const db = external("db", () => ({ get: stub() }));
  await runOnce({ f: async () => db.get() }, call);
  db.get.resetHistory();
  expect(db.get.callCount).toBe(0);
  expect(() => db.get.resolves(2)).toThrow("each run gets a new fake");
});
