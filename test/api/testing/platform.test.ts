/** Recent parts of JavaScript and Node.js behave in a simulation as they do outside it, on the virtual clock. */

import { randomUUIDv7 } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { debounce, throttle } from "node:util";
import { checkEveryFault, external, runOnce, workflow } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { canonical } from "../../../histories/canonical.ts";
import { compare, isEqual } from "../../../models/stores/attribute-values.ts";
import { showValue } from "../../../models/system/operations/show-value.ts";

const resultOf = (f, options?) => runOnce({ f }, (cluster) => cluster.call("f"), options);

beforeEach(() => {
  vi.spyOn(console, "warn").mockImplementation(() => {});
  vi.spyOn(process, "emitWarning").mockImplementation(() => {});
});
afterEach(() => {
  const warnings = [...console.warn.mock.calls, ...process.emitWarning.mock.calls];
  vi.restoreAllMocks();
  expect(warnings).toEqual([]);
});

describe("clocks", () => {
  const zones = fc.constantFrom(undefined, "UTC", "Pacific/Kiritimati", "America/St_Johns", "-11:00");

  test("every clock shows the time of Date.now", () =>
    fc.assert(
      fc.asyncProperty(fc.nat(4_000), zones, async (millis, timeZone) => {
        const format = new Intl.DateTimeFormat("en", { timeZone, dateStyle: "short", timeStyle: "medium" });
        const { Now } = Temporal;
        const seen = await resultOf(async () => {
          await sleep(millis);
          return {
            now: Date.now(),
            elapsed: [performance.now(), 1000 * process.uptime()].map(
              (each) => performance.timeOrigin + each,
            ),
            instant: Now.instant().epochMilliseconds,
            parts: ["zonedDateTimeISO", "plainDateTimeISO", "plainDateISO", "plainTimeISO"].map((name) =>
              Now[name](timeZone).toString({ smallestUnit: "millisecond" }),
            ),
            formatted: [format.format(), format.formatToParts(), format.format(0)],
            uuid: randomUUIDv7(),
          };
        });
        const zoned = new Date(seen.now).toTemporalInstant().toZonedDateTimeISO(timeZone ?? Now.timeZoneId());
        expect(seen).toEqual({
          now: seen.now,
          elapsed: Array(2).fill(expect.closeTo(seen.now + 0.5, -0.01)),
          instant: seen.now,
          parts: [zoned, zoned.toPlainDateTime(), zoned.toPlainDate(), zoned.toPlainTime()].map((each) =>
            each.toString({ smallestUnit: "millisecond" }),
          ),
          formatted: [format.format(seen.now), format.formatToParts(seen.now), format.format(0)],
          uuid: expect.stringMatching(/^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/),
        });
        expect(Number.parseInt(seen.uuid.replace("-", "").slice(0, 12), 16)).toBe(seen.now);
        expect(new Date(seen.now).getUTCFullYear()).toBe(2025);
      }),
      { numRuns: 15 },
    ));

  test("a version 7 UUID depends only on the seed", async () => {
    const draw = async () => randomUUIDv7().slice(15);
    const [first, again, other] = await Promise.all([1, 1, 2].map((seed) => resultOf(draw, { seed })));
    expect(again).toBe(first);
    expect(other).not.toBe(first);
  });

  test("fake timers do not affect them", async () => {
    const f = async () => [String(Temporal.Now.instant()), new Intl.DateTimeFormat("en").format()];
    const expected = await resultOf(f);
    vi.useFakeTimers({ now: 5 });
    onTestFinished(() => void vi.useRealTimers());
    expect(await resultOf(f)).toEqual(expected);
    expect(await f()).toEqual(["1970-01-01T00:00:00.005Z", new Date(5).toLocaleDateString("en")]);
  });

  test.each([
    ["Intl", {}],
    ["Intl", { DateTimeFormat: () => ({}) }],
    ["Intl", { DateTimeFormat: vi.fn() }],
    ["Temporal", undefined],
    ["Temporal", {}],
    ["Temporal", { Now: { instant: () => 1 } }],
  ])("a run works while a test has replaced %s (%#)", async (name, stub) => {
    vi.stubGlobal(name, stub);
    onTestFinished(() => void vi.unstubAllGlobals());
    expect(await resultOf(async () => globalThis.Temporal?.Now?.instant?.() === 1)).toBe(
      stub?.Now !== undefined,
    );
  });

  test("the real clocks return after a run", async () => {
    const members = () => [
      Object.getOwnPropertyDescriptors(performance),
      Object.getOwnPropertyDescriptors(Temporal.Now),
      Object.getOwnPropertyDescriptors(Intl.DateTimeFormat.prototype),
    ];
    const before = members();
    await resultOf(async () => Temporal.Now.instant());
    expect(members()).toEqual(before);
  });

  test("util.debounce waits in simulated time", async () => {
    async function f() {
      const [since, latest] = [Date.now(), debounce((value) => value, 5_000)];
      const first = latest(1);
      await sleep(3_000);
      return [...(await Promise.all([first, latest(2)])), Date.now() - since];
    }
    expect(await resultOf(f)).toEqual([2, 2, expect.closeTo(8_000, -1)]);
  });

  test("util.throttle is an error only if it has to wait", async () => {
    const calls = (count) => async () => {
      const limited = throttle(() => 1, 2, 60_000);
      return Promise.all(Array.from({ length: count }, () => limited()));
    };
    expect(await resultOf(calls(2))).toEqual([1, 1]);
    await expect(resultOf(calls(3))).rejects.toThrow(/waits in util\.throttle.*platform\.test\.ts/);
  });
});

describe("Temporal values", () => {
  /** Each makes values that grow with a small number. */
  const TYPES = {
    Instant: (n) => new Temporal.Instant(BigInt(n)),
    ZonedDateTime: (n) => new Temporal.ZonedDateTime(BigInt(n), "Europe/Rome"),
    PlainDate: (n) => new Temporal.PlainDate(2030, 1, 1 + n),
    PlainDateTime: (n) => new Temporal.PlainDateTime(2030, 1, 1, n),
    PlainTime: (n) => new Temporal.PlainTime(n),
    PlainYearMonth: (n) => new Temporal.PlainYearMonth(2030, 1 + n),
    Duration: (n) => Temporal.Duration.from({ seconds: 5 * n }),
  };
  const type = fc.constantFrom(...Object.keys(TYPES));

  test("are equal, ordered and shown by their type and contents", () => {
    fc.assert(
      fc.property(type, fc.nat(3), fc.option(type, { freq: 2 }), fc.nat(3), (typeA, m, typeB, n) => {
        const [a, b] = [TYPES[typeA](m), TYPES[typeB ?? typeA](n)];
        const isSameType = typeA === (typeB ?? typeA);
        expect(compare(a, b)).toBe(isSameType ? Math.sign(m - n) : undefined);
        const verdicts = [
          isEqual([a], [b]),
          ...[canonical, showValue].map((text) => text([a]) === text([b])),
        ];
        expect(verdicts).toEqual(Array(3).fill(isSameType && m === n));
        expect([isEqual(a, {}), isEqual(a, new Date(m)), isEqual(new Date(m), a)]).not.toContain(true);
      }),
    );
  });

  test("without an order are still equal to themselves", () => {
    for (const make of [
      (n) => new Temporal.PlainMonthDay(n, 1),
      (months) => Temporal.Duration.from({ months }),
    ])
      expect([compare(make(1), make(1)), compare(make(1), make(2))]).toEqual([0, undefined]);
  });

  test.each(Object.keys(TYPES))("%s passes through calls, tables and fakes", async (name) => {
    const db = external("db", () => ({ first: TYPES[name](1), echo: async (value) => value }));
    async function f({ call, ask }) {
      const { at } = await db.echo(await call("echo", { at: TYPES[name](2) }));
      await ask("tables", "update", { table: "t", key: "k", set: { at } });
      for (const n of [1, 3]) {
        const when = [{ attribute: "at", is: "below", value: TYPES[name](n) }];
        await ask("tables", "update", { table: "t", key: "k", when, set: { [`below${n}`]: true } });
      }
      return Temporal[name].compare(at, db.first);
    }
    await runOnce({ f, echo: async (_, input) => input }, async (cluster) => {
      expect(await cluster.call("f")).toBe(1);
      expect(Object.keys(cluster.table("t").k)).toEqual(["at", "below3"]);
    });
  });

  test("reach a fake unchanged in the field of a listener", async () => {
    const timer = external("timer", () => ({
      async at(handler) {
        setTimeout(
          () => handler.onTime(Temporal.Instant.prototype.equals.call(handler.time, TYPES.Instant(2))),
          5,
        );
      },
    }));
    class Handler {
      time = TYPES.Instant(2);
      constructor(resolve) {
        this.resolve = resolve;
      }
      onTime(isEqual) {
        this.resolve(isEqual);
      }
    }
    async function f() {
      const { promise, resolve } = Promise.withResolvers();
      await timer.at(new Handler(resolve));
      return promise;
    }
    expect(await resultOf(f)).toBe(true);
  });

  class Money {
    #cents;
    constructor(cents) {
      this.#cents = cents;
    }
    toString() {
      return `${this.#cents} cents`;
    }
  }

  test.each([
    ["a date", TYPES.PlainDate],
    ["an instance with private fields", (n) => new Money(n)],
  ])("a row saves %s that a function has replaced", async (_, make) => {
    const db = external("db", () => {
      const row = {
        due: make(1),
        terms: { until: make(1) },
        async save() {
          return [String(this.due), String(this.terms.until)];
        },
      };
      return { findAll: async () => [row] };
    });
    async function f() {
      const [row] = await db.findAll();
      row.terms.until = make(2);
      return row.save();
    }
    expect(await resultOf(f)).toEqual([String(make(1)), String(make(2))]);
  });
});

test("raw JSON stays raw between functions and in a fake", async () => {
  const db = external("db", () => ({ echo: async (value) => value }));
  const id = JSON.rawJSON("12345678901234567890");
  const f = async ({ call }) => JSON.stringify(await db.echo(await call("echo", { id })));
  const text = await runOnce({ f, echo: async (_, input) => input }, (cluster) => cluster.call("f"));
  expect(text).toBe('{"id":12345678901234567890}');
});

describe("using", () => {
  const failing = (error) => ({
    async [Symbol.asyncDispose]() {
      throw error;
    },
  });
  const tolerant = (cluster) => cluster.call("f").catch(() => "failed");
  const [bug, failure] = [new TypeError("the bug"), new Error("down")];
  async function throwBoth(inBlock, inDisposal) {
    await using _outer = failing(failure);
    await using _inner = failing(inDisposal);
    throw inBlock;
  }

  describe.each([
    ["a function", (code) => code],
    ["a workflow", (code) => workflow(code)],
    ["a step", (code) => workflow((flow) => flow.step(code))],
  ])("in %s", (_, define) => {
    test.each([
      [bug, failure],
      [failure, bug],
    ])("a failed disposal hides no bug (%#)", async (...errors) => {
      const f = define(() => throwBoth(...errors));
      await expect(runOnce({ f }, tolerant)).rejects.toThrow(/^the bug/);
    });

    test("two ordinary errors fail only the call", async () => {
      expect(await runOnce({ f: define(() => throwBoth(failure, failure)) }, tolerant)).toBe("failed");
    });
  });
});

describe.each([
  ["a function", (code) => code],
  ["a step", (code) => workflow((flow) => flow.step(code))],
])("Promise.any in %s", (_, define) => {
  const failures = fc.letrec((tie) => ({
    list: fc.array(fc.oneof({ maxDepth: 3 }, fc.constantFrom("bug", "down", "down"), tie("list")), {
      maxLength: 3,
    }),
  })).list;
  async function failing(plan) {
    if (Array.isArray(plan)) return Promise.any(plan.map(failing));
    if (plan === "down") throw new Error("down");
    return plan.missing.field;
  }

  test("fails only the call, with a warning if a branch had a bug", () =>
    fc.assert(
      fc.asyncProperty(failures, async (plan) => {
        const f = define(() => failing(plan));
        expect(
          await runOnce({ f }, (cluster) => cluster.call("f").catch(() => "failed"), { strict: true }),
        ).toBe("failed");
        const warnings = console.warn.mock.calls.flat();
        console.warn.mockClear();
        const expected = expect.stringMatching(/^f .*platform\.test\.ts:\d+: TypeError: Cannot read/);
        expect(warnings).toEqual(plan.flat(Infinity).includes("bug") ? [expected] : []);
      }),
      { numRuns: 25 },
    ));

  test("gets no warning for a fake's network errors", async () => {
    const failed = () => new TypeError("fetch failed");
    const http = external("http", () => ({
      one: async () => Promise.reject(failed()),
      any: async () => Promise.reject(new AggregateError([failed()])),
    }));
    const f = define(() => Promise.any([http.one(), http.any()]));
    await expect(resultOf(f)).rejects.toThrow("All promises were rejected");
  });

  test("gets one warning in a search, also if the bug needs a fault", async () => {
    const db = external("db", () => ({ async get() {} }));
    const f = define(() => Promise.any([db.get().catch(() => failing("bug"))]));
    await checkEveryFault({ f }, (cluster) => cluster.call("f").catch(() => {}), { faults: ["timeout"] });
    expect(console.warn.mock.calls).toEqual([[expect.stringContaining("AggregateError")]]);
    console.warn.mockClear();
  });
});

describe.each([
  ["getOrInsert", (map, key, value) => map.getOrInsert(key, value)],
  ["getOrInsertComputed", (map, key, value) => map.getOrInsertComputed(key, () => value)],
])("%s on a fake's map", (_, upsert) => {
  test("adds an entry, and returns a client whose calls get faults", async () => {
    const shard = () => ({
      charges: 0,
      async charge() {
        this.charges++;
      },
    });
    const db = external("db", () => ({ shards: new Map([["a", shard()]]) }));
    async function f() {
      upsert(db.shards, "b", shard());
      const first = upsert(db.shards, "a", shard());
      await first.charge().catch(() => first.charge());
      return [...db.shards.keys()];
    }
    expect(await resultOf(f)).toEqual(["a", "b"]);
    async function body(cluster) {
      await cluster.call("f").catch(() => {});
      if (db.shards.get("a").charges > 1) throw new Error("charged twice");
    }
    await expect(checkEveryFault({ f }, body)).rejects.toThrow(/^charged twice/);
  });

  test("lets a fake find its own session among the keys of a function's map", async () => {
    const db = external("db", () => ({
      session: { async end() {} },
      async open() {
        return this.session;
      },
      nameIn(names) {
        return [upsert(names, this.session, "second"), names.size];
      },
    }));
    async function f() {
      const found = db.nameIn(new Map([[await db.open(), "first"]]));
      expect(found).toEqual(["first", 1]);
    }
    await resultOf(f);
  });

  test.each(["the function", "the fake"])("lets %s find a callback that is already a key", async (finder) => {
    const bus = external("bus", () => ({
      topics: new Map(),
      async subscribe(listener) {
        this.topics.set(listener, "first");
      },
      topicOf(listener) {
        return upsert(this.topics, listener, "second");
      },
    }));
    async function f() {
      const listener = async () => {};
      await bus.subscribe(listener);
      const topic = finder === "the fake" ? bus.topicOf(listener) : upsert(bus.topics, listener, "second");
      return [topic, bus.topics.size];
    }
    const body = async (cluster) => expect(await cluster.call("f")).toEqual(["first", 1]);
    await checkEveryFault({ f }, body, { faults: [], runs: 3 });
  });

  test.each([
    ["a listener", (routes, listener) => upsert(routes, "order", listener)],
    ["a list of listeners", (routes, listener) => upsert(routes, "order", []).push(listener)],
  ])("stores %s whose event a function awaits", async (_, subscribe) => {
    const bus = external("bus", () => ({
      routes: new Map(),
      async publish() {
        setTimeout(() => [this.routes.get("order")].flat()[0](7), 5);
      },
    }));
    async function f() {
      const { promise, resolve } = Promise.withResolvers();
      subscribe(bus.routes, (order) => resolve(order));
      await bus.publish();
      return promise;
    }
    expect(await resultOf(f)).toBe(7);
  });
});
