/** A value that code sets with `AsyncLocalStorage.enterWith` stays in its own call, as if each call had its own process. */

import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import { isDeepStrictEqual } from "node:util";
import { checkEveryFault, external, runOnce, workflow } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { wait } from "./event-ways.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const user = new AsyncLocalStorage();
const read = () => user.getStore() ?? "nobody";
const inNewContext = (code) => new AsyncResource("Process").runInAsyncScope(code);

const createClient = () => ({
  user: async () => read(),
  lateUser: () => wait(1).then(read),
  select: (name) => user.enterWith(name),
  logIn: async (name) => user.enterWith(name),
});

const steps = fc.array(
  fc.constantFrom("enter", "enter", "select", "read", "user", "lateUser", "await", "timer", "call"),
  { minLength: 1, maxLength: 5 },
);

/** Returns the values that the function reads itself, and those that the client reads for it. */
async function perform(program, id, client, callOther) {
  const [own, ofClient] = [[read()], []];
  for (const [i, step] of program.entries()) {
    if (step === "enter") user.enterWith(`${id}.${i}`);
    else if (step === "select") client.select(`${id}.${i}`);
    else if (step === "await") await null;
    else if (step === "timer") await wait(1);
    else if (step === "call") own.push(await callOther());
    else if (step !== "read") ofClient.push(await client[step]());
    own.push(read());
  }
  return { own, ofClient };
}

test("each call reads the values that it reads in a process of its own", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(
      fc.array(steps, { minLength: 2, maxLength: 3 }),
      fc.constantFrom(true, false, undefined),
      fc.boolean(),
      fc.boolean(),
      async (programs, sharesAsyncContext, areConcurrent, isWorkflow) => {
        console.warn.mockClear();
        const expected = [];
        for (const [id, program] of programs.entries())
          expected.push(await inNewContext(() => perform(program, id, createClient(), async () => "nobody")));
        const client = external("client", createClient, { sharesAsyncContext });
        const run = (context, id) => perform(programs[id], id, client, () => context.call("other"));
        const f = isWorkflow ? workflow((_flow, id, context) => run(context, id)) : run;
        const results = await runOnce({ f, other: async () => read() }, async (cluster) => {
          const calls = [];
          for (const id of programs.keys())
            calls.push(areConcurrent ? cluster.call("f", id) : await cluster.call("f", id));
          return Promise.all(calls);
        });
        expect(results.map(({ own }) => own)).toEqual(expected.map(({ own }) => own));
        for (const [id, { ofClient }] of results.entries())
          for (const name of ofClient)
            expect(name).toMatch(
              sharesAsyncContext === false ? /^nobody$/ : new RegExp(`^(nobody|${id}\\.)`),
            );
        const isAsInNode = isDeepStrictEqual(results, expected);
        if (sharesAsyncContext) expect(isAsInNode).toBe(true);
        const warnings = console.warn.mock.calls.filter(([text]) => text.includes("AsyncLocalStorage"));
        expect(warnings).toHaveLength(!isAsInNode && sharesAsyncContext === undefined ? 1 : 0);
      },
    ),
    { seed: 1, numRuns: Number(process.env.CONTEXT_RUNS ?? 100) },
  ),
);

const boundRun = user.run.bind(user);

/** Each runs a helper's steps. They differ in whether a value that the helper enters reaches the code after it. */
const HELPERS = {
  direct: (steps) => steps(),
  afterAwait: (steps) => Promise.resolve().then(steps),
  afterTimer: (steps) => new Promise((resolve) => setTimeout(() => resolve(steps()), 1)),
  inScope: (steps, name) => user.run(name, steps),
  // Node.js does not restore the value after an `exit` that had no value to remove.
  outOfScope: (steps, name) => user.run(name, () => user.exit(steps)),
  transaction: (steps, name, client) => client.transaction(name, async () => await steps()),
  anonymousTransaction: (steps, _name, client) => client.transaction(undefined, async () => await steps()),
  async using(steps, name) {
    using _ = user.withScope(name);
    await steps();
  },
  usingTransaction: (steps, name, client) => client.usingTransaction(name, async () => await steps()),
  bound: (steps) => AsyncResource.bind(steps)(),
};

const { logIns } = fc.letrec((tie) => ({
  logIns: fc.array(tie("step"), { minLength: 1, maxLength: 5 }),
  step: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom("logIn", "logIn", "logOut", "lateLogIn", "inScope", "enter", "leave", "read", "user"),
    fc.constantFrom("logIn", "read", "logIn in a bound scope", "withScope", "openScope"),
    fc.record({ helper: fc.constantFrom(...Object.keys(HELPERS)), steps: tie("logIns") }),
  ),
}));

test("code gets a value that a declared client has entered, and otherwise a warning", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(logIns, fc.constantFrom(true, undefined), async (program, sharesAsyncContext) => {
      console.warn.mockClear();
      const create = () => ({
        ...createClient(),
        logOut: async () => user.enterWith(undefined),
        lateLogIn: async (name) => user.enterWith(await wait(1).then(() => name)),
        inScope: async (name) => user.run(name, () => {}),
        async withScope(name) {
          using _ = user.withScope(name);
        },
        openScope: async (name) => void user.withScope(name),
        async usingTransaction(name, callback) {
          using _ = user.withScope(name);
          await wait(1);
          return await callback();
        },
        async transaction(name, callback) {
          user.enterWith(`${name} begins`);
          await wait(1);
          return await user.run(name, callback);
        },
      });
      async function run(client, steps = [...program, "read"], seen = [], path = "") {
        for (const [i, step] of steps.entries()) {
          const name = `${path}.${i}`;
          if (step.helper)
            await HELPERS[step.helper](() => run(client, step.steps, seen, name), name, client);
          else if (step === "enter") user.enterWith(name);
          else if (step === "leave") user.enterWith(undefined);
          else if (step === "read") seen.push(read());
          else if (step === "user") seen.push(await client.user());
          else if (step === "logIn in a bound scope") await boundRun(name, () => client.logIn("inner"));
          else await client[step](name);
        }
        return seen;
      }
      const expected = await inNewContext(() => run(create()));
      const client = external("client", create, { sharesAsyncContext });
      const seen = await runOnce({ f: () => run(client) }, (cluster) => cluster.call("f"));
      const warnings = console.warn.mock.calls.flat();
      expect(warnings).toHaveLength(isDeepStrictEqual(seen, expected) ? 0 : 1);
      if (sharesAsyncContext) expect(seen).toEqual(expected);
    }),
    { seed: 1, numRuns: Number(process.env.CONTEXT_RUNS ?? 400) },
  ),
);

test.each([
  ["its caller", read, 1],
  ["no code", () => {}, 0],
  ["a scope with its own value", () => user.run("bob", read), 0],
])("a client's value that %s reads before the call has ended", async (_, use, count) => {
  const client = external("client", createClient, { sharesAsyncContext: true });
  async function f() {
    await Promise.all([read(), client.logIn("ann"), use()]);
    return read();
  }
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toBe("ann");
  const early = expect.stringMatching(/^client\.logIn.* before the method ran/);
  expect(console.warn.mock.calls.flat()).toEqual(Array(count).fill(early));
});

test("a search finds a double charge for the tenant that a client has entered", async () => {
  const create = () => ({
    ...createClient(),
    payers: [],
    async charge() {
      this.payers.push(read());
    },
  });
  const client = external("client", create, { sharesAsyncContext: true });
  async function f() {
    await client.logIn("ann");
    if (read() === "ann") await client.charge().catch(() => client.charge());
  }
  async function body(cluster) {
    await cluster.call("f").catch(() => {});
    expect(client.payers, "payers").not.toEqual(["ann", "ann"]);
  }
  await expect(checkEveryFault({ f }, body, { faults: ["timeout"] })).rejects.toThrow(/^payers/);
  expect(console.warn).not.toHaveBeenCalled();
});

test("disabling a storage removes the value that a client has entered", async () => {
  const storage = new AsyncLocalStorage();
  const create = () => ({ logIn: async (name) => storage.enterWith(name) });
  const client = external("client", create, { sharesAsyncContext: true });
  async function f() {
    await client.logIn("ann");
    const before = storage.getStore();
    storage.disable();
    return [before, storage.getStore() ?? "nobody"];
  }
  expect(await runOnce({ f }, (cluster) => cluster.call("f"))).toEqual(["ann", "nobody"]);
});

test("a server's method can enter a value without a warning", async () => {
  const server = external("server", createClient, { sharesAsyncContext: false });
  await runOnce({ f: () => server.logIn("ann").then(read) }, (cluster) => cluster.call("f"));
  expect(console.warn).not.toHaveBeenCalled();
});

test("by default, a client sees the value that its call has entered at its start", async () => {
  const client = external("client", createClient);
  async function f(_context, name) {
    if (name) user.enterWith(name);
    return [await client.user(), await client.lateUser()].join();
  }
  async function body(cluster) {
    const calls = ["ann", "bob", null].map((name) => cluster.call("f", name));
    expect(await Promise.all(calls)).toEqual(["ann,ann", "bob,bob", "nobody,nobody"]);
  }
  await checkEveryFault({ f }, body, { faults: [], strict: true });
  expect(console.warn).not.toHaveBeenCalled();
});

test.each([
  ["a client's method reaches only that call's later operations", undefined, "ann"],
  ["a server's method reaches no later request", false, "nobody"],
])("a value from %s", async (_, sharesAsyncContext, expected) => {
  const client = external("client", createClient, { sharesAsyncContext });
  const functions = {
    async first() {
      await client.user();
      await client.logIn("ann");
      return client.user();
    },
    second: async () => [read(), await client.user()],
  };
  const results = await runOnce(functions, async (cluster) => [
    await cluster.call("first"),
    await cluster.call("second"),
  ]);
  expect(results).toEqual([expected, ["nobody", "nobody"]]);
});

test("a value that the body enters at its start reaches functions and fakes", async () => {
  const client = external("client", createClient);
  const result = await runOnce({ f: async () => [read(), await client.user()] }, (cluster) => {
    user.enterWith("ann");
    return cluster.call("f");
  });
  expect([result, read()]).toEqual([["ann", "ann"], "nobody"]);
});

test("a search finds a function that relies on the value of an earlier call", async () => {
  const functions = { logIn: async () => user.enterWith("ann"), whoAmI: async () => read() };
  async function body(cluster) {
    await cluster.call("logIn");
    expect(await cluster.call("whoAmI")).toBe("ann");
  }
  await expect(checkEveryFault(functions, body, { faults: [] })).rejects.toThrow("nobody");
});
