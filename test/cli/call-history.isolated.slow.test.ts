/** The history of an application's calls, from `run --history` and `simulate` to the checkers' verdicts. */

import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { check, MODELS, parseHistory } from "../../api/histories.ts";
import { loadSystems, simulate } from "../../api/index.ts";
import { RUNTIMES } from "../../scenarios/systems/runtime/scenario.ts";
import { bokisimFromSource } from "./launch.ts";

const folder = mkdtempSync(join(tmpdir(), "bokisim-calls-"));
afterAll(() => rmSync(folder, { recursive: true }));
const inside = (name: string): string => join(folder, name);

const PROGRAMS = `
import { append, callAsync, defineFunctions, openMongodb, sleep } from "bokisim/functions";
const db = openMongodb("db");
const program = (run) => ({ description: "A test.", arguments: { value: 0 }, run });
export default defineFunctions({
  write: program(function* ({ value }, { request }) {
    yield* db.insert("cell", [{ _id: request, value }]);
  }),
  early: program(function* ({ value }) { yield* callAsync("F.late", value); }),
  late: program(function* (_, { request, value }) {
    yield* sleep(30e6);
    yield* db.insert("cell", [{ _id: request, value }]);
  }),
  read: program(function* () {
    const [last] = yield* db.newest("cell", 1);
    return last && { value: last.value };
  }),
  slow: program(function* ({ value }, { request }) {
    yield* sleep(request % 2 === 0 ? 30e6 : 1e6);
    yield* db.insert("cell", [{ _id: request, value }]);
  }),
  echo: program(function* () { yield* append([1], 10); return "hello"; }),
  odd: program(function* () { return [1n, NaN, new Map([[1, new Set([2])]]), new Date(0), undefined]; }),
  circle: program(function* () { const circle = {}; circle.self = circle; return circle; }),
});`;

beforeAll(async () => {
  mkdirSync(inside("node_modules"));
  symlinkSync(resolve("."), inside("node_modules/bokisim"));
  writeFileSync(inside("programs.mjs"), PROGRAMS);
  await loadSystems([inside("programs.mjs")]);
});

/** Writes a scenario. `requests` maps the names of requests to their programs. */
function scenario(system: string, requests: Record<string, string>, workload = {}): string {
  const method = (program: string) => [program, { steps: [{ run: { program, with: { value: "value" } } }] }];
  const application = {
    name: "register",
    variables: { value: { integer: [1, 1_000_000] } },
    stores: { db: { kind: "mongodb" } },
    functions: {
      F: { language: "go", methods: Object.fromEntries([...Object.values(requests), "late"].map(method)) },
    },
    requests: Object.fromEntries(
      Object.entries(requests).map(([name, each]) => [name, { call: `F.${each}` }]),
    ),
    mixes: { even: Object.fromEntries(Object.keys(requests).map((name) => [name, 1])) },
  };
  writeFileSync(inside("app.yaml"), JSON.stringify(application));
  const users = { name: "users", arrival: { poisson: { rate: "200/s" } }, requests: 100, ...workload };
  const fields = {
    name: "register",
    system,
    application: "app.yaml",
    warmup: "0s",
    duration: "2s",
    workload: [users],
  };
  writeFileSync(inside("scenario.yaml"), JSON.stringify(fields));
  return inside("scenario.yaml");
}

const bokisim = (...args: string[]) => bokisimFromSource(args, { cwd: folder });
const record = (file: string, history: string) =>
  bokisim("run", file, "--load", "programs.mjs", "--json", "--history", history);

async function callsOf(file: string, options = {}) {
  let lines: readonly string[] = [];
  const result = await simulate(file, { jobs: 1, ...options, onCallHistory: (each) => (lines = each) });
  const verdict = () => check(parseHistory(lines.join("\n")), MODELS.register).verdict;
  return { result, lines, calls: lines.map((line) => JSON.parse(line)), verdict };
}

test("bokisim check accepts a correct register, and rejects one that acknowledges writes early", async () => {
  for (const [write, status] of [
    ["write", 0],
    ["early", 1],
  ] as const) {
    expect((await record(scenario("nightcore", { write, read: "read" }), "h.jsonl")).status).toBe(0);
    const checked = await bokisim("check", "h.jsonl", "--json");
    expect(checked.status).toBe(status);
    expect(JSON.parse(checked.out)).toMatchObject({ model: "register", operations: 100 });
  }
  expect(existsSync(inside("h.calls.jsonl"))).toBe(false);
});

test("a system with a log writes the calls to a second file, with the lines that simulate gives", async () => {
  const file = scenario("nightcore-boki", { echo: "echo" });
  expect((await record(file, "log.jsonl")).err).toContain("log.calls.jsonl");
  expect((await bokisim("check", "log.jsonl", "--model", "logbook")).status).toBe(0);
  const { lines, calls } = await callsOf(file);
  expect(readFileSync(inside("log.calls.jsonl"), "utf8")).toBe(`${lines.join("\n")}\n`);
  expect(calls.map(({ output }) => output)).toEqual(Array(100).fill("hello"));
});

test.each(RUNTIMES)("%s records every call without changing the run", async (system) => {
  const file = scenario(system, { write: "write", read: "read" });
  const set = system.startsWith("nightcore") ? ["check=on"] : [];
  const { result, calls, verdict } = await callsOf(file, { set });
  expect(calls).toHaveLength(100);
  expect(calls.some(({ output }) => output?.value > 0)).toBe(true);
  expect(verdict()).toBe("linearizable");
  expect(result.variants[0]!.violations).toEqual([]);
  expect(result.variants[0]!.digests).toEqual((await simulate(file, { jobs: 1, set })).variants[0]!.digests);
});

test.each([false, true])(
  "an attempt that timed out may take effect after its retry (checked: %s)",
  async (checked) => {
    const file = scenario(
      "rpc",
      { write: "slow", read: "read" },
      { timeout: "10ms", retry: { attempts: 3 } },
    );
    const { result, calls, verdict } = await callsOf(file, { checked });
    expect(calls).toHaveLength(
      result.variants[0]!.calls!.find(({ target }) => target === "client-users")!.attempts,
    );
    expect(calls.filter(({ outcome }) => outcome === "unknown").length).toBeGreaterThan(10);
    expect(verdict()).toBe("linearizable");
  },
);

test.each([
  ["odd", ["1", "NaN", [[1, [2]]], "1970-01-01T00:00:00.000Z", null]],
  ["circle", "(not serializable)"],
])("records a value that JSON cannot hold: %s", async (program, output) => {
  const { calls } = await callsOf(scenario("nightcore", { get: program }, { requests: 1 }));
  expect(calls).toMatchObject([{ operation: "get", input: { value: expect.any(Number) }, output }]);
});
