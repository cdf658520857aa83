/** An argument or a result keeps the private fields that a compiler has moved into a `WeakMap`. */

import { checkEveryFault, external, runOnce } from "bokisim/testing";
import fc from "fast-check";
import { expect, test } from "vitest";

/** The helpers with which each compiler reads and writes a private field, and their calls. */
const COMPILERS = {
  plain: ["", "state.get(this)", "state.set(this, value)"],
  TypeScript: [
    "__classPrivateFieldGet = read, __classPrivateFieldSet = write",
    '__classPrivateFieldGet(this, state, "f")',
    '__classPrivateFieldSet(this, state, value, "f")',
  ],
  tslib: [
    "tslib = { __classPrivateFieldGet: read, __classPrivateFieldSet: write }",
    '(0, tslib.__classPrivateFieldGet)(this, state, "f")',
    '(0, tslib.__classPrivateFieldSet)(this, state, value, "f")',
  ],
  esbuild: [
    "__privateGet = read, __privateSet = write",
    "__privateGet(this, state)",
    "__privateSet(this, state, value)",
  ],
  Babel: [
    "_classPrivateFieldGet = (s, o) => read(o, s), _classPrivateFieldSet = (s, o, v) => write(o, s, v)",
    "_classPrivateFieldGet(state, this)",
    "_classPrivateFieldSet(state, this, value)",
  ],
  SWC: [
    "_class_private_field_get = read, _class_private_field_set = write",
    "_class_private_field_get(this, state)",
    "_class_private_field_set(this, state, value)",
  ],
};

function moneyOf([helpers, get, set], hasField = true) {
  const read = (object, state) => state.get(object) ?? null.missing;
  const write = (object, state, value) => state.set(object, value);
  const source = `const state = new WeakMap()${helpers && `, ${helpers}`};
    return class Money {
      ${hasField ? 'currency = "EUR";' : ""}
      static centsOf(money) { return read(money, state); }
      equals(other) { return ${get} === read(other, state); }
      constructor(cents) { state.set(this, cents); }
      get cents() { return ${get}; }
      set cents(value) { ${set}; }
      add(cents) { const value = ${get} + cents; ${set}; return this; }
      text() { return this.cents + " " + this.currency; }
    }`;
  return new Function("read", "write", source)(read, write);
}

const PLACES = {
  alone: [(money) => money, (money) => money],
  "in options": [(money) => ({ price: money }), ({ price }) => price],
  "in a list": [(money) => [{ money }], ([{ money }]) => money],
  "in a map": [(money) => new Map([[1, money]]), (map) => map.get(1)],
};

const USES = {
  getter: (money) => money.cents,
  method: (money) => money.text(),
  chain: (money) => money.add(2).add(3).text(),
  identity: (money) => money.add(1) === money,
  "two objects": (money) => money.equals(money),
  "static method": (money) => money.currency ?? money.constructor.centsOf(money),
  setter: (money) => Object.assign(money, { cents: 9 }).text(),
  fields: (money) => JSON.stringify({ ...money }),
};

const keyOf = (object) => fc.constantFrom(...Object.keys(object));
const routes = fc.constantFrom("argument", "result", "there and back", "back and there", "after a read");

test("a compiled private field has the value that it has in plain Node.js", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(
      keyOf(COMPILERS),
      keyOf(PLACES),
      keyOf(USES),
      routes,
      fc.boolean(),
      async (compiler, place, use, route, hasField) => {
        const [Money, [put, take]] = [moneyOf(COMPILERS[compiler], hasField), PLACES[place]];
        const [make, read] = [() => put(new Money(5)), (given) => USES[use](take(given))];
        const create = () => ({
          sample: make(),
          make: async () => make(),
          read: async (given) => read(given),
          echo: async (given) => given,
        });
        async function run(bank) {
          if (route === "argument") return bank.read(make());
          if (route === "back and there") return bank.read(await bank.make());
          if (route === "after a read") return bank.sample && bank.read(make());
          return read(await (route === "result" ? bank.make() : bank.echo(make())));
        }
        const [expected, bank] = [await run(create()), external("bank", create)];
        const body = async (cluster) => expect(await cluster.call("f")).toBe(expected);
        await checkEveryFault({ f: () => run(bank) }, body, { faults: [], runs: 2, strict: true });
      },
    ),
    { seed: 1, numRuns: Number(process.env.STATE_RUNS ?? 200) },
  ),
);

test("the public fields of such an object are still copied", async () => {
  const utilities = { set: (object, key, value) => Object.assign(object, { [key]: value }) };
  class Price extends moneyOf(COMPILERS.TypeScript) {
    convert() {
      utilities.set(this, "currency", "USD");
    }
  }
  const bank = external("bank", () => ({ convert: async (price) => price.convert() ?? price.text() }));
  async function f() {
    const price = new Price(5);
    return [await bank.convert(price), price.text()];
  }
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toEqual(["5 USD", "5 EUR"]);
});
