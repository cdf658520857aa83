/** Tests how `bokisim check` recognises and reports the formats of real history files. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { command } from "../../command.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-files-"));
afterAll(() => rmSync(directory, { recursive: true }));

function put(name: string, lines: readonly string[]): string {
  mkdirSync(dirname(join(directory, name)), { recursive: true });
  writeFileSync(join(directory, name), `${lines.join("\n")}\n`);
  return name;
}
const check = (...args: string[]) => command(directory, ["check", ...args]);

/** Builds an EDN history of sequential operations from their invocation and completion values. */
const edn = (
  ...calls: readonly (readonly [f: string, asked: string, told: string, type?: string])[]
): string[] =>
  calls.flatMap(([f, asked, told, type = "ok"], process) => [
    `{:process ${process}, :type :invoke, :f :${f}, :value ${asked}}`,
    `{:process ${process}, :type :${type}, :f :${f}, :value ${told}}`,
  ]);
const columns = (lines: readonly string[]): string[] =>
  lines.map((line) =>
    line
      .replaceAll(/\{:process |, :type|, :f|, :value|\}$/g, "")
      .replaceAll(/ (?=:\w+ )/g, "\t")
      .replace(/(:\w+) /, "$1\t"),
  );

const stale = edn(["write", "1", "1"], ["write", "2", "2"], ["read", "nil", "1"]);

describe("a history has the same result in each of Jepsen's formats:", () => {
  const withTimes = stale.map((line, place) => line.replace("}", `, :time ${100 - place}, :index ${place}}`));
  test.each<[what: string, lines: readonly string[]]>([
    ["EDN", stale],
    ["in a list", ["[", ...stale, "]"]],
    ["as records", stale.map((line) => `#jepsen.history.Op${line}`)],
    ["without a clock", stale.map((line) => line.replace("}", ", :time -1}"))],
    ["with a clock that goes backwards", withTimes],
    [
      "with the fields of its tests",
      stale.map((line) => line.replace("}", ', :node n1, :keys [1], :error #object[E 0x1 "e"]}')),
    ],
    ["with events of the test", ["{:process :nemesis, :type :info, :f :kill, :value nil}", ...stale]],
    ["in columns", ["\tat java.lang.Thread.run", ...columns(stale)]],
    ["in a log", columns(stale).map((line) => `2030-01-01 10:00:00,000 INFO  jepsen.util: ${line}`)],
  ])("%s", async (what, lines) => {
    const { status, out } = await check(put(`${what.replaceAll(" ", "-")}.any`, lines));
    expect(out).toContain("not linearizable (");
    expect(out).toContain("read -> 1");
    expect(status).toBe(1);
  });
});

test("several histories get one line each, and the worst determines the exit status", async () => {
  const files = [
    put("fine.edn", edn(["write", "1", "1"], ["cas", "[1 2]", "[1 2]"], ["read", "nil", "2"])),
    put(
      "keys.edn",
      edn(["write", "[7 1]", "[7 1]"], ["write", "[8 2]", "[8 2]"], ["read", "[7 nil]", "[7 1]"]),
    ),
    put("nothing.edn", edn(["write", "1", ":timeout", "info"], ["read", "nil", "nil", "fail"])),
    put("odd.edn", edn(["juggle", "1", "1"])),
    put("stale.edn", stale),
  ];
  const { status, out, err } = await check(...files);
  expect(out.split("\n")).toEqual([
    expect.stringMatching(/^fine\.edn: linearizable \(Jepsen history, register, 3 operations/),
    expect.stringMatching(/^keys\.edn: linearizable \(.*3 operations on 2 keys/),
    expect.stringMatching(/^nothing\.edn: nothing was tested, because no operation succeeded/),
    expect.stringMatching(/^stale\.edn: not linearizable/),
    "",
    "5 histories: 1 failed, 1 unreadable, 1 untested, 2 passed.",
    "",
  ]);
  expect(err).toContain("odd.edn: no model matches the operations juggle");
  expect(status).toBe(1);
  const json = await check(files[0]!, files[2]!, "--json");
  expect(
    json.out
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line)),
  ).toMatchObject([
    { file: "fine.edn", source: "jepsen", verdict: "linearizable", valid: true },
    { file: "nothing.edn", verdict: "unknown", valid: "unknown", tested: false },
  ]);
  expect(json.status).toBe(4);
});

test("the history is found from a run's folder or from its parent folder", async () => {
  put("store/my-test/latest/history.edn", stale);
  for (const folder of ["store/my-test/latest", "store/my-test"]) {
    expect((await check(folder)).out).toMatch(/^store\/my-test\/latest\/history\.edn: not linearizable/);
  }
  const { status, err } = await check("store");
  expect({ status, err }).toMatchObject({
    status: 2,
    err: expect.stringContaining("history.edn"),
  });
});

test("options choose the meaning of nil reads and of failed compare-and-sets", async () => {
  const nil = put("nil.edn", edn(["write", "1", "1"], ["read", "nil", "1"], ["read", "nil", "nil"]));
  expect(await check(nil)).toMatchObject({
    status: 0,
    out: expect.stringContaining("ignored: 1 read of nil"),
  });
  expect((await check(nil, "--nil-reads", "value")).status).toBe(1);
  const cas = put(
    "cas.edn",
    edn(["write", "1", "1"], ["cas", "[1 2]", "[1 2]", "fail"], ["read", "nil", "1"]),
  );
  expect((await check(cas)).status).toBe(0);
  expect((await check(cas, "--failed-cas", "mismatch")).status).toBe(1);
  const late = put(
    "late.edn",
    edn(["write", "1", "1"], ["cas", "[1 2]", ":timed-out", "fail"], ["read", "nil", "1"]),
  );
  expect((await check(late, "--failed-cas", "mismatch")).status).toBe(0);
});

test("a compare-and-set may name its old and new values", async () => {
  const cas = "{:old 1, :new 2}";
  const file = (read: string) =>
    put(`named-${read}.edn`, edn(["write", "1", "1"], ["cas", cas, cas], ["read", "nil", read]));
  expect((await check(file("2"))).status).toBe(0);
  expect((await check(file("1"))).status).toBe(1);
});

test("sets are equal regardless of the order of their elements", async () => {
  const file = put("sets.edn", edn(["write", '#{2 :a "b" 10}', "nil"], ["read", "nil", '#{10 "b" 2 :a}']));
  expect((await check(file)).status).toBe(0);
});

test("a read of an unwritten value suggests --initial", async () => {
  const file = put("before.edn", edn(["read", "nil", "0"], ["write", "1", "1"]));
  expect(await check(file)).toMatchObject({ status: 1, out: expect.stringContaining("--initial 0") });
  expect((await check(file, "--initial", "0")).status).toBe(0);
  const several = put(
    "several.edn",
    edn(["txn", "[[:read :x nil] [:write :y 1]]", "[[:read :x 7] [:write :y 1]]"]),
  );
  expect(await check(several)).toMatchObject({
    status: 1,
    out: expect.stringContaining(`--initial '{"x":7}'`),
  });
  expect((await check(several, "--initial", '{"x":7}')).status).toBe(0);
});

test("in Porcupine's logs, a key starts as the empty string and strings are not escaped", async () => {
  const event = (type: string, f: string, value: string) =>
    `{:process 0, :type :${type}, :f :${f}, :key "k", :value ${value}}`;
  const file = put("kv.txt", [
    event("invoke", "get", "nil"),
    event("ok", "get", '""'),
    event("invoke", "put", '"say "hi" \\"'),
    event("ok", "put", '"say "hi" \\"'),
    event("invoke", "get", "nil"),
    event("ok", "get", '"say "hi" \\"'),
    event("invoke", "get", "nil"),
  ]);
  expect(await check(file)).toMatchObject({
    status: 0,
    out: expect.stringContaining("Porcupine log, kv"),
  });
});

test("a read-only history is not checked against the wrong model", async () => {
  const file = put("balances.edn", edn(["read", "nil", '{"a" 1, "b" 2}']));
  const { status, err } = await check(file, "--model", "register");
  expect({ status, err }).toMatchObject({ status: 2, err: expect.stringContaining("--model bank") });
});

test("custom models and checkers are loaded from a module", async () => {
  put("own.mjs", [
    "const toggle = { name: 'toggle', operations: ['flip'], initial: () => false, isReadOnly: () => false,",
    "  identify: String, step: (on, { output }) => (output === !on ? !on : undefined) };",
    "const quiet = { name: 'quiet', summary: 'nobody shouts', recognises: ({ names }) => names.has('shout'),",
    "  check: ({ operations }) => ({ verdict: 'invalid', anomalies: [{ name: 'loud', count: 1, cases: [{ message: 'It was loud.', operations }] }] }) };",
    "export default [toggle, quiet];",
  ]);
  const flips = put("flips.edn", edn(["flip", "nil", "true"], ["flip", "nil", "true"]));
  expect((await check(flips, "--load", "own.mjs")).out).toContain("not linearizable (Jepsen history, toggle");
  const shouts = put("shouts.edn", edn(["shout", "nil", "nil"]));
  expect((await check(shouts, "--load", "own.mjs")).out).toContain("loud: It was loud.");
  put("wrong.mjs", ["export default { name: 'half', operations: ['x'], step() {} };"]);
  const { status, err } = await check(flips, "--load", "wrong.mjs");
  expect({ status, err }).toMatchObject({ status: 2, err: expect.stringContaining("initial and identify") });
});

test("the diagram and the page show the counterexample and the expected output", async () => {
  const { out } = await check(put("drawn.edn", stale), "--out", "drawn");
  expect(out).toContain("Page: drawn/check.html");
  const svg = readFileSync(join(directory, "drawn/check.svg"), "utf8");
  for (const text of ["write 1", "write 2", "read -&gt; 1", "It should return 2."])
    expect(svg).toContain(text);
  expect(readFileSync(join(directory, "drawn/check.html"), "utf8")).toContain("not linearizable");
  expect(JSON.parse(readFileSync(join(directory, "drawn/check.json"), "utf8")).verdict).toBe("violated");
});

test("process names and keys with unprintable bytes can be drawn", async () => {
  const write = {
    process: "\u0000\u001b",
    operation: "write",
    key: "\u0001",
    input: "\u0002",
    invokedNanos: 0,
  };
  const { out } = await check(put("bytes.json", [JSON.stringify([write])]), "--out", "bytes", "--png");
  expect(out).toContain("Page: bytes/check.html");
  for (const file of ["bytes/check.svg", "bytes/check.html"])
    expect(readFileSync(join(directory, file), "utf8")).not.toMatch(/(?![\t\n\r])\p{Cc}/u);
});

test("a read with very many values can be drawn", async () => {
  const values = Array.from({ length: 200_000 }, (_, i) => i + 2).join(" ");
  const { out } = await check(
    put("many.edn", edn(["add", "1", "1"], ["read", "nil", `[${values}]`])),
    "--out",
    "many",
  );
  expect(out).toContain("Page: many/check.html");
  expect(readFileSync(join(directory, "many/check.svg"), "utf8")).toContain("2,3,4");
});

test.each([
  ["", "is empty"],
  ["Dear diary", "is not in a known history format"],
  ['[{"process": 1', "is not valid JSON"],
  ["{:process 1, :type :invoke", "is not valid EDN"],
])("%j is rejected with a message that says what is expected", async (text, message) => {
  const { status, err } = await check(put("odd.txt", [text]));
  expect({ status, err }).toMatchObject({ status: 2, err: expect.stringContaining(message) });
});

test("a checker rejects a history whose writes it does not know", async () => {
  const file = put("clicks.edn", edn(["increment", "1", "1"], ["read", "nil", "1"]));
  const { status, err } = await check(file, "--model", "counter");
  expect(err).toContain("--model counter checks add, read, but the history has increment, read");
  expect(status).toBe(2);
  const more = put("more.edn", edn(["add", "1", "1"], ["flush", "nil", "nil"], ["read", "nil", "1"]));
  expect((await check(more, "--model", "counter")).status).toBe(0);
});

test.each([
  [["--model", "stack"], '"stack". Allowed choices are register, kv, log, queue'],
  [["--model", "register", "--accounts", "a,b"], "--accounts: register has no such option"],
  [["--model", "set-full", "--initial", "1"], "--initial: set-full does not take"],
  [["--total-amount", "much"], "Expected a number."],
  [["--out", "drawn", "other.edn"], "--out needs a single history"],
])("%j exits with 2 and an error message", async (args, message) => {
  const { status, out, err } = await check(put("any.edn", stale), ...args);
  expect({ status, out }).toEqual({ status: 2, out: "" });
  expect(err).toContain(message);
});

test.each([
  [1, "1: it should return 1"],
  [40, "It returned 99."],
])(
  "the explanation of a read of an unwritten value after %i writes does not expect null",
  async (count, words) => {
    const writes = Array.from({ length: count }, (_, i) => ["write", `${i + 1}`, `${i + 1}`] as const);
    const { out } = await check(put("invented.edn", edn(...writes, ["read", "nil", "99"])));
    expect(out).toContain(words);
    expect(out).not.toContain("should return null");
  },
);
