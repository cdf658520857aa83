/** The warnings about code that expects the errors of axios, Supabase or an SDK. The oracle is that code's requests outside any simulation. */

import axios, { AxiosError } from "axios";
import axiosRetry from "axios-retry";
import { checkEveryFault, external, workflow } from "bokisim/testing";
import fc from "fast-check";
import pRetry from "p-retry";
import { afterEach, assert, beforeEach, expect, test, vi } from "vitest";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const WITH_OUTAGES = { faults: ["timeout", "outage"], strict: true };
const TIMEOUTS = { faults: ["timeout"], strict: true };
const warnings = () => console.warn.mock.calls.flat();
const tolerant = (cluster) => cluster.call("f").catch(() => cluster.settle());

class ConnectionError extends Error {}
class GatewayTimeoutError extends ConnectionError {}
class ConnectionRefusedError extends Error {}
class NotFoundError extends Error {}
class ConnectionNotFoundError extends Error {}
/** got has a class of this name, and so has bokisim. */
class RequestError extends Error {}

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
  "if its account is missing": (error) => error instanceof ConnectionNotFoundError,
  "by a server's status": (error) => error.status === 429 || error.response?.status === 429,
  "if it is refused": (error) => error instanceof ConnectionRefusedError,
  "unless it is a bug": (error) => !(error instanceof TypeError),
};
const AXIOS_POLICIES = {
  "by the marker": (error) => axios.isAxiosError(error) && error.response === undefined,
  "by class": (error) => error instanceof AxiosError,
  "by class and code": (error) => error instanceof AxiosError && error.code === "ECONNABORTED",
  "by the request": (error) => Boolean(error.request) && !error.response,
  "by the configuration": (error) => error.config !== undefined,
};

const RETURNED_POLICIES = {
  "if it is returned": (_, isReturned) => isReturned,
  "if it is thrown": (_, isReturned) => !isReturned,
};

function unwrapping(client) {
  client.interceptors.response.use(({ data }) => data);
  return client;
}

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
    },
  ],
  [
    () => async () => "text",
    (api) => api(),
    [rejecting(new RequestError())],
    { "by class": (error) => error instanceof RequestError },
  ],
  [() => unwrapping(axios.create({ adapter })), (api) => api({ url: "/" }), AXIOS_FAILURES, AXIOS_POLICIES],
  [
    () => ({ from: () => ({ insert: async () => ({ error: null }) }) }),
    (api) => api.from().insert(),
    [async () => ({ error: new Error("failed") })],
    RETURNED_POLICIES,
  ],
  [
    () => ({ insert: async () => ({ data: [], error: null }) }),
    (api) => api.insert(),
    [async () => ({ data: null, error: new Error("failed") })],
    RETURNED_POLICIES,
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
    options: fc.constantFrom(WITH_OUTAGES, TIMEOUTS),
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

/** Describes what the program does after a failure outside any simulation. */
async function reactionTo(failure, policy) {
  let hasRetried = false;
  const hasReturned = await failure().then(
    () => true,
    () => false,
  );
  await program(failure, () => (hasRetried = true), policy);
  return `returned: ${hasReturned}, retried: ${hasRetried}`;
}

const OWN_FAILURE = rejecting(Object.assign(new Error("timeout"), { code: "ETIMEDOUT" }));

test(
  "a search warns exactly if the real timeout takes a path that the code has looked for",
  { timeout: 0 },
  () =>
    fc.assert(
      fc.asyncProperty(programs, async ({ client, policy: name, isFallback, hasOption, options }) => {
        const [create, send, failures, policies] = CLIENTS[client];
        const policy = { ...COMMON_POLICIES, ...policies }[name];
        const api = external("api", create, hasOption ? { onTimeout: failures[0] } : {});
        const other = external("other", () => ({ async ping() {} }));
        const pay = () =>
          program(
            () => send(api),
            () => send(api),
            policy,
          );
        console.warn.mockClear();
        await checkEveryFault({ f: () => (isFallback ? other.ping().catch(pay) : pay()) }, tolerant, options);
        const own = await reactionTo(OWN_FAILURE, policy);
        const real = await Promise.all(failures.map((each) => reactionTo(each, policy)));
        // A retry that only bokisim's error causes has been checked, and hides nothing.
        const isUnchecked = real.some((each) => each !== own && each.includes("true"));
        expect(warnings()).toHaveLength(Number(isUnchecked && !hasOption));
      }),
      { seed: 1, numRuns: Number(process.env.CLIENT_RUNS ?? 100) },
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
    return checkEveryFault({ f: () => db.insert().then(() => true) }, body, WITH_OUTAGES);
  }
  await search();
  expect(warnings()).toEqual([expect.stringMatching(/^db.insert\(...\) returns \{ error: null \}/)]);
  await expect(search({ onTimeout: (error) => ({ data: null, error }) })).rejects.toThrow("to be 1");
});

const createApi = () => ({
  calls: 0,
  async send(failsFirst) {
    if (failsFirst && this.calls++ === 0) throw new ConnectionError("the fake is starting");
  },
});

test.each([WITH_OUTAGES, TIMEOUTS])(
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
  await checkEveryFault({ f }, tolerant, TIMEOUTS);
  expect(warnings()).toEqual([]);
});

test("a library's test counts if the user's code has called the fake, and not if the library has", async () => {
  const api = external("api", () => ({ async send() {} }));
  // Chai makes this test in its own code.
  const examine = (error) => assert.notInstanceOf(error, ConnectionError);
  await checkEveryFault({ f: () => pRetry(api.send, { retries: 0 }).catch(examine) }, tolerant, TIMEOUTS);
  expect(warnings()).toEqual([]);
  await checkEveryFault({ f: () => api.send().catch(examine) }, tolerant, TIMEOUTS);
  expect(warnings()).toEqual([expect.stringMatching(/^The code checks.*api.send.*ConnectionError/)]);
});

test("one warning names the line of a shared handler and its methods, and a rethrow omits it", async () => {
  async function search(options) {
    const [api, db] = ["api", "db"].map((name) => external(name, createApi, options));
    let state = "new";
    const handle = (error) => (error instanceof ConnectionError ? "later" : Promise.reject(error));
    const f = workflow(async (flow) => {
      await flow.step(() => {
        state = "begun";
        return api.send().then(db.send).catch(handle);
      });
      state = "done";
    });
    // The workflow finishes only if a timeout still causes its re-execution.
    async function body(cluster) {
      state = "new";
      await tolerant(cluster);
      expect(state).not.toBe("begun");
    }
    console.warn.mockClear();
    await checkEveryFault({ f }, body, TIMEOUTS);
    return warnings();
  }
  expect(await search()).toEqual([
    expect.stringMatching(/in client-errors.slow.test.ts:\d+ .*api.send\(...\) or db.send/),
  ]);
  expect(await search({ onTimeout: (error) => Promise.reject(error) })).toEqual([]);
});

test("a failure comes with the warning about a client that never rejects", async () => {
  const db = external("db", () => ({ select: async () => ({ data: 1, error: null }) }));
  const search = checkEveryFault({ f: () => db.select() }, (cluster) => cluster.call("f"), TIMEOUTS);
  await expect(search).rejects.toThrow("timeout");
  expect(warnings()).toEqual([expect.stringContaining("probably returns its errors")]);
});

test.each([WITH_OUTAGES, TIMEOUTS])("watching changes no timeout and repeats no run: %j", async (options) => {
  // An async method needs no repeated run to become an operation.
  const http = external("http", () => ({ post: async () => ({ data: 1 }) }));
  const seen = new Set();
  let executions = 0;
  function note(error) {
    const isOrdinary = Object.getPrototypeOf(error) === error.constructor.prototype && error instanceof Error;
    seen.add([error.code, "config" in error, error.config, error instanceof AxiosError, isOrdinary].join());
  }
  const f = () => http.post().then(() => {}, note);
  const { runs } = await checkEveryFault({ f }, (cluster) => ++executions && tolerant(cluster), options);
  expect([[...seen], executions]).toEqual([["ETIMEDOUT,false,,false,true"], runs]);
  expect(Object.hasOwn(Error, Symbol.hasInstance)).toBe(false);
});

test.each([
  ["a row", "get", { name: "x", error: null }],
  ["a server's message", "json", { data: "x", error: null }],
  ["the result of a query that throws its errors", "throwOnError", { data: "x", error: null }],
])("%s does not make a fake look like a known client", async (_, method, result) => {
  const api = external("api", () => ({ [method]: async () => result }));
  await checkEveryFault(
    { f: () => api[method]().catch((error) => [error.config, error.request]) },
    tolerant,
    TIMEOUTS,
  );
  expect(warnings()).toEqual([]);
});

test.each(["by the marker", "by class"])(
  "a test %s reveals axios if no other fake can be it",
  async (policy) => {
    const billing = external("billing", createApi);
    async function search(send) {
      const f = () =>
        billing
          .send()
          .then(send)
          .then(
            () => {},
            (error) => [AXIOS_POLICIES[policy](error)],
          );
      console.warn.mockClear();
      await checkEveryFault({ f }, tolerant, TIMEOUTS);
      return warnings();
    }
    expect(await search(() => {})).toEqual([expect.stringMatching(/billing.send.*an error of axios/)]);
    const converted = external("http", createApi, { onTimeout: AXIOS_FAILURES[0] });
    expect(await search(() => converted.send())).toEqual([]);
    const fetch = external("fetch", () => async () => Response.json({}));
    expect(
      await search(() => axios.get("http://payments.invalid", { adapter: "fetch", env: { fetch } })),
    ).toEqual([]);
  },
);

test("the body's own error of the class does not hide the warning", async () => {
  const api = external("api", createApi);
  const f = () => api.send().catch((error) => [error instanceof ConnectionError]);
  async function body(cluster) {
    await api.send(true).catch((error) => expect(error).toBeInstanceOf(ConnectionError));
    await tolerant(cluster);
  }
  await checkEveryFault({ f }, body, TIMEOUTS);
  expect(warnings()).toEqual([expect.stringContaining("an instance of ConnectionError")]);
});
