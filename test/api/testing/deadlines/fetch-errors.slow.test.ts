/** The warning about code that handles the `TypeError` of a real `fetch`. The oracle is that code's requests outside any simulation. */

import { checkEveryFault, external, workflow } from "bokisim/testing";
import fc from "fast-check";
import { afterEach, beforeEach, expect, test, vi } from "vitest";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const OPTIONS = { faults: ["timeout", "outage"], strict: true };
const warnings = () => console.warn.mock.calls.flat().filter((text) => text.includes("the real fetch"));
const tolerant = (cluster) => cluster.call("f").catch(() => cluster.settle());

function onTimeout(cause) {
  throw new TypeError("fetch failed", { cause });
}

/** Each decides whether the code retries an error. */
const POLICIES = {
  never: () => false,
  always: () => true,
  "by class": (error) => error instanceof TypeError,
  "by message": (error) => error.message === "fetch failed",
  "by code": (error) => error.code === "ETIMEDOUT",
  "by the cause's code": (error) => error.cause?.code === "ETIMEDOUT",
  "unless it is a timeout": (error) => error.code !== "ETIMEDOUT",
};

/** Each has a fake, and the way to call it. */
const FAKES = {
  "a method": [() => ({ request: async () => Response.json({}) }), (api) => api.request()],
  "a function": [() => async () => new Response(), (api) => api()],
  "a mock": [
    () => ({ get: () => Promise.resolve({ ok: true, json: async () => ({}) }) }),
    (api) => api.get(),
  ],
  "a mock with a status": [() => ({ fetch: async () => ({ status: 200 }) }), (api) => api.fetch()],
  "a small mock": [() => ({ http: { fetch: async () => ({ ok: true }) } }), (api) => api.http.fetch()],
};

async function program(send, policies) {
  for (const policy of policies)
    await send().catch((error) => (POLICIES[policy](error) ? send() : Promise.reject(error)));
}

/** Counts the program's requests if the request at this index fails. */
async function requestsOf(policies, index, error) {
  let count = 0;
  await program(async () => count++ === index && Promise.reject(error), policies).catch(() => {});
  return count;
}

async function retriesOnlyRealError(policies) {
  const cause = Object.assign(new Error("timeout"), { code: "ETIMEDOUT" });
  const real = new TypeError("fetch failed", { cause });
  for (const index of policies.keys())
    if ((await requestsOf(policies, index, real)) > (await requestsOf(policies, index, cause))) return true;
  return false;
}

const programs = fc.record({
  policies: fc.array(fc.constantFrom(...Object.keys(POLICIES)), { minLength: 1, maxLength: 3 }),
  fake: fc.constantFrom(...Object.keys(FAKES)),
  hasOption: fc.constantFrom(false, false, true),
  calls: fc.integer({ min: 1, max: 2 }),
});

test("a search warns exactly if the real error causes a retry that it has not run", { timeout: 0 }, () =>
  fc.assert(
    fc.asyncProperty(programs, async ({ policies, fake, hasOption, calls }) => {
      console.warn.mockClear();
      const [create, send] = FAKES[fake];
      const api = external("api", create, hasOption ? { onTimeout } : {});
      async function body(cluster) {
        for (let i = 0; i < calls; i++) await tolerant(cluster);
      }
      await checkEveryFault({ f: () => program(() => send(api), policies) }, body, OPTIONS);
      expect(warnings()).toHaveLength(Number(!hasOption && (await retriesOnlyRealError(policies))));
    }),
    { seed: 1, numRuns: Number(process.env.FETCH_RUNS ?? 30) },
  ),
);

const createApi = () => ({
  charges: 0,
  hasOrder: false,
  async fetch(path) {
    if (path === "/charge") this.charges++;
    if (path === "/order") this.hasOrder = true;
    return new Response();
  },
  load: async () => ({ ok: true, json: {} }),
});

test("the warning reports a double charge, and its option then finds it", async () => {
  function search(options) {
    const api = external("api", createApi, options);
    // After either error the code makes one further request.
    const f = async () =>
      void (await api
        .fetch("/charge")
        .catch((error) => api.fetch(error instanceof TypeError ? "/charge" : "/log")));
    const body = (cluster) => tolerant(cluster).then(() => expect(api.charges).toBeLessThan(2));
    return checkEveryFault({ f }, body, OPTIONS);
  }
  await search();
  expect(warnings()).toEqual([expect.stringMatching(/^The test fails if api.fetch.*external\("api"/)]);
  await expect(search({ onTimeout })).rejects.toThrow("less than 2");
});

test("a workflow that relies on its re-execution after a timeout gets the warning", async () => {
  const api = external("api", createApi);
  const f = workflow(async (flow) => {
    await flow.step(async () => (await api.fetch("/order")).ok);
    await flow.step(async () => (await api.fetch("/charge")).ok);
  });
  const body = (cluster) => tolerant(cluster).then(() => expect(api.charges > 0).toBe(api.hasOrder));
  await checkEveryFault({ f }, body, OPTIONS);
  expect(warnings()).toEqual([expect.stringMatching(/^The test fails/)]);
});

test.each([
  ["the faults do not include outages", "fetch", {}],
  ["the method is not a fetch", "load", OPTIONS],
])("code sees no TypeError if %s", async (_, method, options) => {
  const api = external("api", createApi);
  const names = new Set();
  const f = async () => void (await api[method]().catch(({ name }) => names.add(name)));
  await checkEveryFault({ f }, tolerant, options);
  expect([...names]).toEqual([expect.not.stringContaining("TypeError")]);
});

test("a retry is noticed after many other requests", async () => {
  const api = external("api", createApi);
  const f = () => program(() => api.fetch(), [...Array(10).fill("never"), "by class"]).then(() => {});
  await checkEveryFault({ f }, tolerant, OPTIONS);
  expect(warnings()).toHaveLength(1);
});

const retryByClass = (send) =>
  send().catch((error) => (error instanceof TypeError ? send() : Promise.reject(error)));

test.each([
  [
    "a fallback",
    (api) => () =>
      api.fetch("/quote").then(
        () => {},
        () => retryByClass(() => api.fetch("/charge")).then(() => {}),
      ),
  ],
  [
    "a fallback from another method",
    (api) => () =>
      api.load().then(
        () => {},
        () => retryByClass(() => api.fetch("/charge")).then(() => {}),
      ),
  ],
  [
    "a failover to another service",
    (api, other) => () =>
      api.fetch().then(
        () => {},
        (error) => (error instanceof TypeError ? other.load().then(() => {}) : undefined),
      ),
  ],
  [
    "a workflow that is re-executed after other errors",
    (api) => workflow((flow) => flow.step(() => retryByClass(() => api.fetch()).then(() => {}))),
  ],
])("a request is noticed in %s", async (_, functionOf) => {
  const f = functionOf(external("api", createApi), external("other", createApi));
  await checkEveryFault({ f }, (cluster) => tolerant(cluster).then(cluster.settle), OPTIONS);
  expect(warnings()).toEqual([expect.stringMatching(/^The code makes a further request if api.fetch/)]);
});

test.each([
  ["fetch", 1],
  ["load", 0],
])("without outages, a test for TypeError after %s causes %d warnings", async (method, count) => {
  const api = external("api", createApi);
  const f = () => retryByClass(() => api[method]()).then(() => {});
  await checkEveryFault({ f }, tolerant, { faults: ["timeout"] });
  expect(console.warn).toHaveBeenCalledTimes(count);
});

test.each(["bokiflow", "beldi"])(
  "the record of a failed step is no further request (%s)",
  async (library) => {
    const api = external("api", createApi);
    const f = workflow(async (flow) => {
      await flow.step(async () => (await api.fetch()).ok);
      await flow.write("orders", "first", 1);
    });
    await checkEveryFault({ f }, tolerant, { ...OPTIONS, library });
    expect(warnings()).toEqual([]);
  },
);

test("a request is repeated once, however many pairs of faults hit it", async () => {
  const api = external("api", createApi);
  let executions = 0;
  async function f() {
    for (const path of ["/first", "/second", "/third"]) await api.fetch(path).catch(() => {});
  }
  const { runs } = await checkEveryFault({ f }, (cluster) => ++executions && tolerant(cluster), OPTIONS);
  expect(executions - runs).toBe(3);
});
