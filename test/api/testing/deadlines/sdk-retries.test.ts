/** SDKs and RPC clients whose retries do not recognise bokisim's own timeout. The packages are imitations. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { checkEveryFault, external } from "bokisim/testing";
import { afterAll, afterEach, beforeEach, expect, test, vi } from "vitest";
import { failureOf } from "../failures.ts";

const root = mkdtempSync(join(tmpdir(), "bokisim-sdks-"));
afterAll(() => rmSync(root, { recursive: true }));
beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => {}));
afterEach(() => void vi.restoreAllMocks());

const tolerant = (cluster) => cluster.call("f").catch(() => cluster.settle());
let files = 0;

function load(folder, source) {
  const file = join(root, folder, `${files++}.cjs`);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, source);
  return createRequire(file)(file);
}

const retrying = (condition) => `module.exports = async (api, method) => {
  await 0;
  try { await api[method](); } catch (error) { if (!(${condition})) throw error; await api[method](); }
};`;

async function warningsOf(send, method, options) {
  const api = external("api", () => ({ async [method]() {} }), options);
  await checkEveryFault({ f: async () => await send(api, method) }, tolerant, {
    faults: ["timeout"],
    strict: true,
  });
  return console.warn.mock.calls.flat();
}

const rethrow = (error) => Promise.reject(error);

test.each([
  ["@typespec/ts-http-runtime", "sendRequest", "RestError"],
  ["@elastic/transport", "request", "ConnectionError"],
  ["ai", "doGenerate", "APICallError"],
])("a timeout that %s does not retry causes a warning", async (name, method, error) => {
  const send = load(`node_modules/${name}`, retrying("error.isOwn"));
  expect(await warningsOf(send, method)).toEqual([expect.stringContaining(error)]);
});

test.each([
  ["has been retried", "doGenerate", "true"],
  ["belongs to a tool", "refund", "error.isOwn"],
  ["has been confirmed", "doGenerate", "error.isOwn", { onTimeout: rethrow }],
])("a timeout inside an SDK causes no warning if it %s", async (_, method, condition, options) => {
  expect(await warningsOf(load("node_modules/ai", retrying(condition)), method, options)).toEqual([]);
});

test.each([
  ["error.code === Code.Unavailable", 1],
  ["error.code === grpc.status.UNAVAILABLE", 1],
  ["error.code === Code.NotFound", 0],
  ["error instanceof RestError", 1],
  ["error instanceof RestError && error.statusCode === 429", 0],
])("a retry after %s causes %i warnings", async (condition, count) => {
  load(
    "node_modules/@azure",
    "module.exports = { Code: { Unavailable: 14, NotFound: 5 }, grpc: { status: { UNAVAILABLE: 14 } }, RestError: class RestError extends Error {} };",
  );
  const send = load(
    "src",
    `const { Code, grpc, RestError } = require("@azure/${files - 1}.cjs");\n${retrying(condition)}`,
  );
  expect(await warningsOf(send, "send")).toHaveLength(count);
});

test("an SDK whose caller disables its retries causes no warning", async () => {
  const sdk = load("node_modules/ai", retrying("error.isOwn"));
  const send = load(
    "src",
    `module.exports = (sdk) => async (...given) => await sdk(...given, { maxRetries: 0 });`,
  );
  expect(await warningsOf(send(sdk), "doGenerate")).toEqual([]);
});

test("a crash inside an SDK has the line that awaits the SDK", async () => {
  const send = load("node_modules/sdk", retrying("false"));
  const api = external("api", () => ({ async send() {} }));
  const search = checkEveryFault({ f: async () => await send(api, "send") }, (cluster) => cluster.call("f"), {
    faults: ["crash"],
  });
  expect((await failureOf(search)).message).toMatch(/crash \w+ api\.send\(\) +\(sdk-retries\.test\.ts:\d+\)/);
});
