/** Code may take a method from a stand-in's prototype or descriptor. A function's call of it is no operation, and gets a warning. */

import { checkEveryFault, external } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { wait } from "./event-ways.ts";

afterEach(() => void vi.restoreAllMocks());

class Base {
  charges = [];
  async charge() {
    await this.record();
  }
  async record() {
    this.charges.push(1);
  }
  label() {
    return `${this.charges.length} charges`;
  }
}

class Derived extends Base {}

class WithPromises extends Base {
  charge() {
    const { charges } = this;
    return wait(1).then(() => void charges.push(1));
  }
}

const FAKES = {
  class: () => new Base(),
  subclass: () => new Derived(),
  promises: () => new WithPromises(),
  closures() {
    const charges = [];
    return { charges, charge: async () => void charges.push(1), label: () => "closures" };
  },
  bound() {
    const fake = new Base();
    return { charges: fake.charges, charge: fake.charge.bind(fake), label: () => "bound" };
  },
};

const rawMethod = (holder, key) =>
  Object.getOwnPropertyDescriptor(holder, key)?.value ?? Reflect.getPrototypeOf(holder)[key];

/** Each returns a client that charges without the stand-in. */
const BORROWINGS = {
  clone: (payments) =>
    Object.create(Object.getPrototypeOf(payments), Object.getOwnPropertyDescriptors(payments)),
  "saved method": (payments) => ({ charge: rawMethod(payments, "charge").bind(payments) }),
  decorator: (payments) => ({
    charge: async (...given) => await rawMethod(payments, "charge").apply(payments, given),
  }),
};

/** Each returns a client that charges through the stand-in. */
const CORRECT_USES = {
  itself: (payments) => payments,
  heir: (payments) => Object.create(payments),
  "listed names"(payments) {
    const names = [payments, Object.getPrototypeOf(payments)].flatMap(Object.getOwnPropertyNames);
    return { names, charge: () => payments.charge() };
  },
  "borrowed synchronous method": (payments) => ({
    charge: () => rawMethod(payments, "label").call(payments) && payments.charge(),
  }),
};

const isBorrowing = (use) => use in BORROWINGS;

async function warningsOf(f, before = () => {}, options = {}) {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  warn.mockClear();
  async function body(cluster) {
    await before();
    await cluster.call("f");
  }
  await checkEveryFault({ f }, body, { faults: [], runs: 2, strict: true, ...options });
  return warn.mock.calls.flat().map((text) => text.split(", because")[0]);
}

const keyOf = (object) => fc.constantFrom(...Object.keys(object));
const programs = fc.record({
  fake: keyOf(FAKES),
  use: keyOf({ ...BORROWINGS, ...CORRECT_USES }),
  place: fc.constantFrom("body", "function"),
  isNested: fc.boolean(),
  isLate: fc.boolean(),
});

test("a warning names exactly the calls that bypass the stand-in", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async ({ fake, use, place, isNested, isLate }) => {
      const api = external("api", isNested ? () => ({ payments: FAKES[fake]() }) : FAKES[fake]);
      const create = () => (BORROWINGS[use] ?? CORRECT_USES[use])(isNested ? api.payments : api);
      let client = {};
      async function f() {
        if (isLate) await wait(1);
        await (place === "function" ? create() : client).charge();
      }
      const warnings = await warningsOf(f, () => place === "body" && (client = create()));
      const name = isNested ? "api.payments" : "api";
      expect(warnings).toEqual(isBorrowing(use) ? [`${name}.charge(...) gets no faults`] : []);
    }),
    { numRuns: Number(process.env.BORROW_RUNS ?? 150) },
  ),
);

test("a method that a module has saved gets a warning", async () => {
  const mail = external("mail", () => ({ async send() {} }));
  const { value: send } = Object.getOwnPropertyDescriptor(mail, "send");
  expect(await warningsOf(() => send())).toEqual(["mail.send(...) gets no faults"]);
});

test.each(["__proto__", "constructor"])("a clone that is made through %s gets a warning", async (key) => {
  const payments = external("payments", FAKES.class);
  const clone = () => Object.assign(Object.create(payments[key].prototype ?? payments[key]), payments);
  expect(await warningsOf(() => clone().charge())).toEqual(["payments.charge(...) gets no faults"]);
});

test("a method of the class gets a warning if its `this` is the stand-in", async () => {
  const payments = external("payments", FAKES.class);
  expect(await warningsOf(() => Base.prototype.record.call(payments))).toEqual([
    "payments.record(...) gets no faults",
  ]);
});

test.each([
  ["instanceof", (payments) => payments instanceof Base],
  ["a spread", (payments) => ({ ...payments })],
  ["an assertion", (payments) => expect(payments).toStrictEqual(new Base())],
  ["a spy", (payments) => vi.spyOn(payments, "charge")],
])("a function's own instance of the class gets no warning after %s", async (_, look) => {
  const payments = external("payments", FAKES.class);
  const f = () => new Base().charge().then(() => payments.charge());
  expect(await warningsOf(f, () => look(payments))).toEqual([]);
});

test("a function's own instance of the class gets no warning after a result has held another", async () => {
  const pool = external("pool", () => ({ connect: async () => new Base(), async use() {} }));
  async function f() {
    await pool.use(await pool.connect());
    await new Base().charge();
  }
  expect(await warningsOf(f)).toEqual([]);
});

test("the body and `create` can call such a method without a warning", async () => {
  const payments = external("payments", () => {
    const fake = new Base();
    void fake.charge();
    return fake;
  });
  const f = () => Object.getPrototypeOf(payments) && payments.charge();
  expect(await warningsOf(f, undefined, { runs: 3 })).toEqual([]);
  expect(await warningsOf(f, () => BORROWINGS.clone(payments).charge())).toEqual([]);
});

test("the work of a synchronous method gets only its own warning", async () => {
  const payments = external("payments", () => ({
    async charge() {},
    track() {
      void this.charge();
    },
  }));
  const f = () => Object.getPrototypeOf(payments) && payments.charge().then(() => payments.track());
  expect(await warningsOf(f)).toEqual(["The work that payments.track(...) starts gets no faults"]);
});

test("a call that only follows a fault gets a warning, which is never an error", async () => {
  const payments = external("payments", FAKES.class);
  const f = () => payments.charge().catch(() => BORROWINGS.clone(payments).charge());
  const before = () => {};
  expect(await warningsOf(f, before, { faults: ["timeout"], runs: 4 })).toEqual([
    "payments.charge(...) gets no faults",
  ]);
});
