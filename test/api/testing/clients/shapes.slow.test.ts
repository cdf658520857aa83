/**
 * Every asynchronous call that reaches a fake is an operation, or the test gets a warning that names it. The oracle is the same
 * code on a plain fake and Node's own event loop, where the fake counts the calls.
 */

// biome-ignore-all lint/suspicious/noThenProperty: these clients have query builders.

import { checkEveryFault, external } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { PATHS } from "./client-paths.ts";

afterEach(() => void vi.restoreAllMocks());

/** An RPC client has every route, and sends each call to its server. */
const routeOf = (path, effect) =>
  new Proxy(() => {}, {
    get: (_, key) =>
      typeof key === "symbol" || key === "then" ? undefined : routeOf([...path, key], effect),
    apply: () => Promise.resolve(effect()),
  });

/** Each kind of method has the code that builds it from its effect, and the code that calls it. */
const plainly = (client) => client.send();
const METHODS = {
  async: [(effect) => ({ send: async () => effect() }), plainly],
  promise: [(effect) => ({ send: () => Promise.resolve(effect()) }), plainly],
  frozen: [(effect) => Object.freeze({ send: () => Promise.resolve(effect()) }), plainly],
  destructured: [(effect) => ({ send: () => Promise.resolve(effect()) }), ({ send }) => send()],
  mock: [(effect) => ({ send: vi.fn(() => Promise.resolve(effect())) }), plainly],
  instance: [
    (effect) =>
      new (class {
        send() {
          return Promise.resolve(effect());
        }
      })(),
    plainly,
  ],
  private: [
    (effect) =>
      new (class {
        #effect = effect;
        send() {
          return Promise.resolve(this.#effect());
        }
      })(),
    plainly,
  ],
  tagged: [(effect) => ({ [Symbol.toStringTag]: "Client", send: async () => effect() }), plainly],
  proxy: [
    (effect) => new Proxy({}, { get: (_, key) => (key === "send" ? async () => effect() : undefined) }),
    plainly,
  ],
  rpc: [(effect) => routeOf([], effect), (client) => client.orders.mock.call()],
  function: [(effect) => () => Promise.resolve(effect()), (send) => send()],
  builder: [
    (effect) => ({
      send: () => ({
        where() {
          return this;
        },
        then: (done) => Promise.resolve(effect()).then(done),
      }),
    }),
    (client) => client.send().where().where(),
  ],
  subclassedPromise: [
    (effect) => {
      class Base extends Promise {
        describe() {}
      }
      class Query extends Base {
        describe() {}
      }
      return { send: () => Query.resolve(effect()) };
    },
    plainly,
  ],
  generator: [
    (effect) => ({
      async *send() {
        yield effect();
      },
    }),
    async (client) => (await client.send().next()).value,
  ],
  nodeStyle: [
    (effect) => ({ send: (done) => void process.nextTick(() => done(effect())) }),
    (client) => new Promise((done) => client.send(done)),
  ],
};

const { SHAPES_RUNS = 60 } = process.env;
const [paths, methods] = [PATHS, METHODS].map((kinds) => fc.constantFrom(...Object.keys(kinds)));

test(
  "a call through any shape of client gets faults before and after its effect, or a warning",
  { timeout: 0 },
  () =>
    fc.assert(
      fc.asyncProperty(fc.array(paths, { maxLength: 4 }), methods, async (path, method) => {
        const warn = vi
          .spyOn(console, "warn")
          .mockReset()
          .mockImplementation(() => {});
        let [effects, seen] = [0, undefined];
        const [build, send] = METHODS[method];
        const create = () =>
          path.reduceRight(
            (part, name) => PATHS[name][0](part),
            build(() => ++effects),
          );
        async function last(client) {
          try {
            return await send(client);
          } catch (error) {
            seen.add(`${error.code} ${effects}`);
            throw error;
          }
        }
        const use = path.reduceRight((next, name) => (client) => PATHS[name][1](client, next), last);
        const expected = [await use(create()), effects];

        seen = new Set();
        const client = external("client", create);
        const body = async (cluster) => {
          effects = 0;
          const result = await cluster.call("f").catch(() => "failed");
          if (result !== "failed") expect([result, effects]).toEqual(expected);
        };
        await checkEveryFault({ f: async () => use(client) }, body, { faults: ["timeout"] });
        const warnings = warn.mock.calls.flat();
        if (method === "nodeStyle")
          expect(warnings).toContainEqual(expect.stringMatching(/client.*\.send\(/));
        else expect([[...seen].sort(), warnings]).toEqual([["ETIMEDOUT 0", "ETIMEDOUT 1"], []]);
      }),
      { numRuns: Number(SHAPES_RUNS) },
    ),
);
