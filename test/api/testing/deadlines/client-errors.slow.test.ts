/** The warnings about code that expects the errors of axios, Supabase or an SDK. The oracle is that code's requests outside any simulation. */

import axios, { AxiosError } from "axios";
import axiosRetry from "axios-retry";
import { checkEveryFault, external } from "bokisim/testing";
import fc from "fast-check";
import pRetry from "p-retry";
import { afterEach, beforeEach, expect, test, vi } from "vitest";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const REPEATING = { faults: ["timeout", "outage"], strict: true };
const WATCHING = { faults: ["timeout"], strict: true };
const warnings = () => console.warn.mock.calls.flat();
const tolerant = (cluster) => cluster.call("f").catch(() => cluster.settle());

class ConnectionError extends Error {}
class GatewayTimeoutError extends ConnectionError {}
class ConnectionRefusedError extends Error {}
class NotFoundError extends Error {}

const adapter = async (config) => ({ data: {}, status: 200, statusText: "OK", headers: {}, config });
const rejecting = (error) => () => Promise.reject(error);
const AXIOS_FAILURES = ["ECONNRESET", "ECONNABORTED"].map((code) =>
  rejecting(new AxiosError("failed", code, {}, {})),
);
const COMMON_POLICIES = {
  never: () => false,
  always: () => true,
  "by bokisim's code": (error) => error.code === "ETIMEDOUT",
  "if it is missing": (error) => error instanceof NotFoundError,
  "if it is refused": (error) => error instanceof ConnectionRefusedError,
  "unless it is a bug": (error) => !(error instanceof TypeError),
};
const AXIOS_POLICIES = {
  "by the marker": (error) => axios.isAxiosError(error) && error.response === undefined,
  "by class": (error) => error instanceof AxiosError,
  "by class and code": (error) => error instanceof AxiosError && error.code === "ECONNABORTED",
  "by code": (error) => error.code === "ECONNRESET",
  "by the request": (error) => Boolean(error.request) && !error.response,
  "by status": (error) => axios.isAxiosError(error) && error.response?.status === 429,
};

/** Each has a fake, the way to call it, the real client's timeouts, and the policies that decide whether the code retries. */
const CLIENTS = [
  [() => axios.create({ adapter }), (api) => api.post("/"), AXIOS_FAILURES, AXIOS_POLICIES],
  [() => adapter, (api) => axios.create({ adapter: api }).get("/"), AXIOS_FAILURES, AXIOS_POLICIES],
  [() => ({ post: async () => ({ data: 1 }) }), (api) => api.post(), AXIOS_FAILURES, AXIOS_POLICIES],
  [
    () => ({ orders: { async create() {} } }),
    (api) => api.orders.create(),
    [rejecting(new GatewayTimeoutError())],
    {
      "by class": (error) => error instanceof GatewayTimeoutError,
      "by superclass": (error) => error instanceof ConnectionError,
      "unless by class": (error) => !(error instanceof ConnectionError),
    },
  ],
  [
    () => ({ insert: async () => ({ data: [], error: null }) }),
    (api) => api.insert(),
    [async () => ({ data: null, error: new Error("failed") })],
    { "if it is returned": (_, isReturned) => isReturned, "if it is thrown": (_, isReturned) => !isReturned },
  ],
];

const programs = fc.constantFrom(...CLIENTS.keys()).chain((client) =>
  fc.record({
    client: fc.constant(client),
    policy: fc.oneof(
      { weight: 2, arbitrary: fc.constantFrom(...Object.keys(CLIENTS[client][3])) },
      { weight: 1, arbitrary: fc.constantFrom(...Object.keys(COMMON_POLICIES)) },
    ),
    isFallback: fc.boolean(),
    retriesElsewhere: fc.boolean(),
    hasOption: fc.constantFrom(false, false, false, true),
  }),
);

async function program(send, retry, policy) {
  const { error, isReturned } = await send().then(
    (result) => ({ error: result?.error, isReturned: true }),
    (thrown) => ({ error: thrown, isReturned: false }),
  );
  if (error && policy(error, isReturned)) await retry();
}

async function retries(failure, policy) {
  let hasRetried = false;
  await program(failure, () => (hasRetried = true), policy);
  return hasRetried;
}

/** Returns the number of warnings, and whether only a real timeout makes the program retry. */
async function searched({ client, policy: name, isFallback, retriesElsewhere, hasOption }, options) {
  const [create, send, failures, policies] = CLIENTS[client];
  const policy = { ...COMMON_POLICIES, ...policies }[name];
  const api = external("api", create, hasOption ? { onTimeout: failures[0] } : {});
  const other = external("other", () => ({ async ping() {} }));
  // Only `api` has this client's errors, so the failures of `other` do not reach the policy.
  const pay = () =>
    program(
      () => send(api),
      () => (retriesElsewhere ? other.ping() : send(api)),
      policy,
    );
  console.warn.mockClear();
  await checkEveryFault({ f: () => (isFallback ? other.ping().catch(pay) : pay()) }, tolerant, options);
  const own = rejecting(Object.assign(new Error("timeout"), { code: "ETIMEDOUT" }));
  const real = await Promise.all(failures.map((each) => retries(each, policy)));
  return [warnings().length, !hasOption && real.includes(true) && !(await retries(own, policy))];
}

const RUNS = { seed: 1, numRuns: Number(process.env.CLIENT_RUNS ?? 80) };

test("with outages, a search warns exactly if only the real error causes a retry", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async (each) => {
      const [count, hidesRetry] = await searched(each, REPEATING);
      expect(count).toBe(Number(hidesRetry));
    }),
    RUNS,
  ),
);

test("without outages, a search warns if the code looks for the real error", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async (each) => {
      const [count, hidesRetry] = await searched(each, WATCHING);
      // A comparison of a string leaves no evidence.
      if (hidesRetry && each.policy !== "by code") expect(count).toBe(1);
      const returnsErrors = each.client === CLIENTS.length - 1;
      if (each.hasOption || (each.policy in COMMON_POLICIES && !returnsErrors)) expect(count).toBe(0);
    }),
    RUNS,
  ),
);

test("the remedy for axios finds the double charge of axios-retry", async () => {
  let charges = 0;
  async function body(cluster) {
    charges = 0;
    await tolerant(cluster);
    expect(charges).toBeLessThan(2);
  }
  function retrying(options) {
    const client = axios.create({ baseURL: "http://payments.invalid", ...options });
    axiosRetry(client);
    return client;
  }
  const charging = (config) => ++charges && adapter(config);
  const http = external("http", () => retrying({ adapter: charging }));
  await checkEveryFault({ f: async () => (await http.post("/")).data }, body);
  expect(warnings()).toEqual([expect.stringMatching(/interceptor for errors.*adapter: "fetch"/)]);
  const fetch = external("fetch", () => async () => Response.json(++charges));
  const f = async () => (await retrying({ adapter: "fetch", env: { fetch } }).post("/")).data;
  await expect(checkEveryFault({ f }, body)).rejects.toThrow("less than 2");
});

test("code that ignores a returned error gets a warning, and its remedy finds the lost write", async () => {
  const create = () => ({
    rows: 0,
    async insert() {
      return { data: ++this.rows, error: null };
    },
  });
  function search(options) {
    const db = external("db", create, options);
    async function body(cluster) {
      const isSaved = await cluster.call("f").catch(() => false);
      await cluster.settle();
      if (isSaved) expect(db.rows).toBe(1);
    }
    return checkEveryFault({ f: () => db.insert().then(() => true) }, body, REPEATING);
  }
  await search();
  expect(warnings()).toEqual([
    expect.stringMatching(/^The test fails if db.insert\(...\) loses its request/),
  ]);
  await expect(search({ onTimeout: (error) => ({ data: null, error }) })).rejects.toThrow("to be 1");
});

const createApi = () => ({
  calls: 0,
  async send(failsFirst) {
    if (failsFirst && this.calls++ === 0) throw new ConnectionError("the fake is starting");
  },
});

test.each([REPEATING, WATCHING])(
  "a fake's own error of the class does not hide the warning: %j",
  async (options) => {
    const api = external("api", createApi);
    const f = async () => {
      for (let isDone = false; !isDone;)
        isDone = await api.send(true).then(
          () => true,
          (error) => !(error instanceof ConnectionError),
        );
    };
    await checkEveryFault({ f }, tolerant, options);
    expect(warnings()).toEqual([expect.stringContaining("an instance of ConnectionError")]);
  },
);

test("the class of the code's own deadline causes no warning, because a stall reaches it", async () => {
  const api = external("api", createApi);
  const deadline = () => new Promise((_, reject) => setTimeout(reject, 100, new GatewayTimeoutError()));
  const f = () =>
    Promise.race([api.send(), deadline()]).catch((error) =>
      error instanceof GatewayTimeoutError ? api.send() : undefined,
    );
  await checkEveryFault({ f }, (cluster) => tolerant(cluster).then(cluster.settle));
  expect(warnings()).toEqual([]);
});

test("a library's own tests for classes cause no warning", async () => {
  const fetch = external("fetch", () => async () => new Response());
  const f = async () => (await pRetry(() => fetch(), { retries: 1, minTimeout: 1 })).ok;
  await checkEveryFault({ f }, tolerant, WATCHING);
  expect(warnings()).toEqual([]);
});

test("the warning claims no failure if the imitation of a class lacks a field", async () => {
  const api = external("api", createApi);
  const f = () => api.send().catch((error) => (error instanceof ConnectionError ? error.peer.host : ""));
  await checkEveryFault({ f }, tolerant, REPEATING);
  expect(warnings()).toEqual([expect.stringMatching(/^The search has not checked what happens if api.send/)]);
});

test("without outages, watching a timeout changes neither it nor the number of runs", async () => {
  // An async method needs no repeated run to become an operation.
  const http = external("http", () => ({ post: async () => ({ data: 1 }) }));
  const seen = new Set();
  let executions = 0;
  const f = () =>
    http.post("/").then(
      () => {},
      (error) =>
        void seen.add([error.code, "config" in error, error.config, error instanceof AxiosError].join()),
    );
  const { runs } = await checkEveryFault({ f }, (cluster) => ++executions && tolerant(cluster), WATCHING);
  expect([[...seen], executions]).toEqual([["ETIMEDOUT,false,,false"], runs]);
  expect(Object.hasOwn(Error, Symbol.hasInstance)).toBe(false);
});

test.each([
  ["a stored row", "get", { data: "x" }],
  ["a row with a status", "post", { data: "x", status: 1, owner: "me" }],
  ["a server's message", "json", { data: "x", error: null }],
])("%s does not make a fake look like a known client", async (_, method, result) => {
  const api = external("api", () => ({ [method]: async () => result }));
  const codes = new Set();
  const f = async () => void codes.add((await api[method]().catch((error) => error)).code);
  await checkEveryFault({ f }, tolerant, REPEATING);
  await checkEveryFault({ f }, tolerant, WATCHING);
  expect([[...codes], warnings()]).toEqual([[undefined, "ETIMEDOUT"], []]);
});
