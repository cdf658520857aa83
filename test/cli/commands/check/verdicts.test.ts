/** Inputs on which a checker can easily give a wrong verdict with confidence. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, test } from "vitest";
import { command } from "../../command.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-verdicts-"));
afterAll(() => rmSync(directory, { recursive: true }));

const [PASSED, VIOLATED, REJECTED, UNDECIDED, UNTESTED] = [0, 1, 2, 3, 4];

function put(name: string, content: string | Buffer): string {
  mkdirSync(dirname(join(directory, name)), { recursive: true });
  writeFileSync(join(directory, name), content);
  return name;
}

const check = (text: string, ...args: string[]) =>
  command(directory, ["check", put("history", text), ...args]);
const statusOf = async (text: string, ...args: string[]) => (await check(text, ...args)).status;
const resultOf = async (text: string, ...args: string[]) =>
  JSON.parse((await check(text, ...args, "--json")).out);

type Call = readonly [f: string, invoked: string, completed?: string, type?: string, more?: string];

/** Sequential operations, each by a separate process. */
const edn = (...calls: readonly Call[]): string =>
  calls
    .map(
      ([f, invoked, completed = invoked, type = "ok", more = ""], process) =>
        `{:process ${process} :type :invoke :f :${f} :value ${invoked} ${more}}\n{:process ${process} :type :${type} :f :${f} :value ${completed} ${more}}\n`,
    )
    .join("");

const columns = (prefix: string, ...calls: readonly Call[]): string =>
  calls
    .map(
      ([f, invoked, completed = invoked, type = "ok", error], process) =>
        `${prefix}${process}\t:invoke\t:${f}\t${invoked}\n${prefix}${process}\t:${type}\t:${f}\t${completed}${error === undefined ? "" : `\t${error}`}\n`,
    )
    .join("");

const lines = (...records: readonly object[]): string =>
  records.map((each) => `${JSON.stringify(each)}\n`).join("");

const write = (value: string, type = "ok"): Call => ["write", value, value, type];
const read = (value: string, type = "ok"): Call => ["read", "nil", value, type];
const FINAL = ":final? true";
const ETCD = "INFO  jepsen.util - ";
const DATED = "2031-03-04 05:06:07,089{GMT}\tINFO\t[jepsen worker 3] jepsen.print: ";

describe("a pass needs evidence:", () => {
  const lostFinal: Call = ["read", "nil", "nil", "info", FINAL];
  test.each<[string, number, string, ...string[]]>([
    ["every write failed", UNTESTED, edn(write("4", "fail"), read("nil")), "--nil-reads", "value"],
    ["every write timed out unseen", UNTESTED, edn(write("4", "info"), read("0")), "--initial", "0"],
    ["a write timed out but was read", PASSED, edn(write("4", "info"), read("4"))],
    ["every read timed out", UNTESTED, edn(write("4"), read("nil", "info"))],
    ["every read returned nil", UNTESTED, edn(write("4"), read("nil"))],
    ["a failed write was read", VIOLATED, edn(write("4", "fail"), read("4"))],
    ["every add failed", UNTESTED, edn(["add", "4", "4", "fail"], read("0"))],
    ["every transfer failed", UNTESTED, edn(["transfer", "{}", "{}", "fail"], read("{1 5, 2 5}"))],
    ["every enqueue failed", UNTESTED, edn(["enqueue", "4", "4", "fail"], ["dequeue", "nil"])],
    [
      "every poll failed",
      UNTESTED,
      edn(["send", "[[:send 1 4]]", "[[:send 1 [0 4]]]"], ["poll", "[[:poll]]", "[[:poll]]", "fail"]),
    ],
    [
      "every append aborted",
      UNTESTED,
      edn(
        ["txn", "[[:append 1 4]]", "[[:append 1 4]]", "fail"],
        ["txn", "[[:r 1 nil]]"],
        ["txn", "[[:r 1 nil]]"],
      ),
    ],
    ["a counter's final reads timed out", UNDECIDED, edn(["add", "4"], read("0"), lostFinal)],
    ["a set's final reads timed out", UNDECIDED, edn(["add", "4"], read("[]"), lostFinal)],
    [
      "a set's final read lacks an element",
      VIOLATED,
      edn(["add", "4"], ["read", "nil", "[]", "ok", FINAL], lostFinal),
    ],
    [
      "a set's last read timed out",
      UNDECIDED,
      edn(read("[]"), ["add", "4"], read("nil", "info")),
      "--model",
      "set",
    ],
    [
      "the drain failed",
      UNDECIDED,
      edn(["enqueue", "4"], ["enqueue", "5"], ["dequeue", "nil", "4"], ["drain", "nil", "nil", "fail"]),
    ],
  ])("%s: exit status %i", async (_, status, text, ...args) => {
    expect(await statusOf(text, ...args)).toBe(status);
  });

  test("also in a history that is packed while it is read", async () => {
    const calls = (type: string) =>
      Array.from(
        { length: 1_100 },
        (_, at): Call =>
          at % 2 === 0 ? ["txn", `[[:append ${at} 1]]`, undefined, type] : ["txn", "[[:r 1 nil]]"],
      );
    expect(await statusOf(edn(...calls("fail")))).toBe(UNTESTED);
    expect(await statusOf(edn(...calls("ok")))).toBe(PASSED);
  });

  test("a workload without reads passes, and the first line says so", async () => {
    const { status, out } = await check(edn(write("4")));
    expect({ status, line: out.split("\n")[0] }).toEqual({
      status: PASSED,
      line: expect.stringContaining("no reads"),
    });
  });
});

describe("input is understood, rejected or counted:", () => {
  const event = (process: number, type: string, f: string, value: unknown, more: object) => ({
    process,
    type,
    f,
    value,
    ...more,
  });
  /** The read is listed first but happened last. */
  const unsorted = (field: string, times: readonly unknown[]) =>
    lines(
      event(1, "invoke", "read", null, { [field]: times[2] }),
      event(1, "ok", "read", 4, { [field]: times[3] }),
      event(0, "invoke", "write", 4, { [field]: times[0] }),
      event(0, "ok", "write", 4, { [field]: times[1] }),
    );
  const iso = [
    "2031-03-04T12:00:00.25+02:00",
    "2031-03-04T10:00:00.5Z",
    "2031-03-04 10:00:00.500002",
    "2031-03-04T10:00:01Z",
  ];
  const operations = (more: object) =>
    lines(
      { process: 0, f: "write", input: 4, invokedNanos: 0, returnedNanos: 1, ...more },
      { process: 0, f: "read", output: 4, invokedNanos: 2, returnedNanos: 3 },
    );
  const stale = columns("", write("4"), write("5"), read("4"));

  test.each<[string, number, string]>([
    ["ISO times", PASSED, unsorted("time", iso)],
    ["times as strings", PASSED, unsorted("time", ["1", "2", "10", "11"])],
    ["a timestamp field", PASSED, unsorted("timestamp", [1, 2, 3, 4])],
    ["unreadable times", REJECTED, unsorted("time", ["Mon", "Tue", "Wed", "Thu"])],
    ["unsorted events, one without a time", REJECTED, unsorted("time", [1, undefined, 3, 4])],
    ["a status that agrees", PASSED, operations({ status: "OK", error: null })],
    ["a coloured line", VIOLATED, stale.replace("2\t:ok", "2\t\x1b[1;31m:ok\x1b[m")],
    ["carriage returns as line breaks", VIOLATED, stale.replaceAll("\n", "\r")],
    [
      "a date in brackets",
      VIOLATED,
      columns("[2031-03-04 05:06] INFO jepsen.print: ", write("4"), write("5"), read("4")),
    ],
    ["a whole last line without a line break", VIOLATED, stale.trimEnd()],
    ["a damaged event", REJECTED, stale.replace("2\t:ok", "2\t:o")],
    ["a damaged process", REJECTED, stale.replace("2\t:ok", "n/a\t:ok")],
    ["a read without its value", REJECTED, stale.replace(":read\t4", ":read")],
    ["two events on one line", REJECTED, stale.replace("5\n2", "5 2")],
    ["a completion of another operation", REJECTED, stale.replace(":ok\t:read", ":ok\t:write")],
    ["a short field name with swapped letters", REJECTED, operations({ kye: "x" })],
    [
      "a transaction without its results",
      REJECTED,
      edn(["txn", "[[:w 1 4]]"], ["txn", "[[:r 1 nil]]", "true"]),
    ],
    ["results without their steps", REJECTED, edn(["txn", "[[:w 1 4]]"], ["txn", "[[:r 1 nil]]", "[4]"])],
    ["a completion that lacks a step", REJECTED, edn(["txn", "[[:r 1 nil] [:w 1 4]]", "[[:r 1 nil]]"])],
    [
      "a multi-register read without its result",
      REJECTED,
      edn(["txn", "[[:write 1 4] [:read 1 nil]]", "nil"]),
    ],
    ["two lists", REJECTED, `{"operations": [${operations({}).split("\n")[0]}], "events": [{}]}`],
  ])("%s: exit status %i", async (_, status, text) => {
    expect(await statusOf(text)).toBe(status);
  });

  test.each([{ status: "aborted" }, { status: 503 }, { success: false }, { error: "timeout" }])(
    "%j is rejected by name",
    async (more) => {
      expect(await check(operations(more))).toMatchObject({
        status: REJECTED,
        err: expect.stringContaining(`${Object.keys(more)[0]}:`),
      });
    },
  );

  test("a log that ends anywhere in its last event is never a violation", async () => {
    const text = columns(ETCD, write("3"), read("3"), write("345"), read("345"));
    for (let end = text.lastIndexOf("3\t:ok") + 4; end < text.length - 1; end++) {
      expect(await resultOf(text.slice(0, end))).toMatchObject({
        valid: true,
        ignored: [{ what: "truncated last line", count: 1 }],
      });
    }
  });

  test.each<[string, number, string, ...string[]]>([
    ["non-event", 2, `starting\n${columns("", write("4"), read("4"))}{:process 1 :type :ok :f :read}\n`],
    ["nemesis", 1, `{:process :nemesis :type :info :f :kill}\n${edn(write("4"), read("4"))}`],
    ["shard", 1, operations({ shard: 2 })],
    ["nil", 2, edn(write("4"), read("nil"), read("nil"), read("4"))],
    ["flush", 1, edn(["add", "4"], ["flush", "nil"], read("4")), "--model", "counter"],
    ["unusable", 1, edn(["add", "4"], read("4"), read('"9"'))],
    ["never added", 1, edn(["add", "4"], read("[4 9]"))],
    ["--consistency-models", 1, edn(write("4"), read("4")), "--consistency-models", "serializable"],
  ])("%s is counted next to the verdict", async (what, count, text, ...args) => {
    expect(await resultOf(text, ...args)).toMatchObject({
      valid: true,
      ignored: [{ what: expect.stringContaining(what), count }],
    });
    expect((await check(text, ...args)).out.split("\n")[0]).toContain(what);
  });

  test("a line break in a key, a process or an account cannot start a line of output", async () => {
    const name = "a\nforged";
    const register = lines(
      { process: name, f: "write", key: name, input: 4, invokedNanos: 0, returnedNanos: 1 },
      { process: name, f: "read", key: name, output: 5, invokedNanos: 2, returnedNanos: 3 },
    );
    for (const text of [register, edn(read("{1 5}"), read('{"a\\nforged" 5}'))]) {
      const { status, out } = await check(text);
      expect({ status, isForged: out.includes("\nforged"), isShown: out.includes("forged") }).toEqual({
        status: VIOLATED,
        isForged: false,
        isShown: true,
      });
    }
  });
});

describe("the conventions of the tool that wrote the file apply:", () => {
  const failedCas = (error?: string): Call[] => [
    write("4"),
    ["cas", "[4 5]", "[4 5]", "fail", error],
    read("4"),
  ];
  const anonymous = (text: string) => text.replaceAll(/:process \d+/g, "");
  const range = Array.from({ length: 150 }, (_, at) => at);

  test.each<[string, number, string, ...string[]]>([
    ["a failed cas in a Jepsen log", PASSED, columns(DATED, ...failedCas())],
    ["a failed cas in an etcd log", VIOLATED, columns(ETCD, ...failedCas())],
    ["a failed cas with an error", PASSED, columns(ETCD, ...failedCas(":no-leader"))],
    [
      "a failed precondition",
      VIOLATED,
      columns(DATED, ...failedCas('[:precondition-failed "no"]')),
      "--failed-cas",
      "mismatch",
    ],
    ["a write's value at its completion", PASSED, edn(["write", "nil", "4"], ["write", "5", "6"], read("6"))],
    ["a cas's value at its completion", PASSED, edn(write("4"), ["cas", "nil", "[4 5]"], read("5"))],
    ["an acknowledgement at a write's completion", PASSED, edn(["write", "4", "true"], read("4"))],
    [
      "a versioned register",
      REJECTED,
      edn(["write", "[3 [nil 8]]", "[3 [1 8]]"], ["read", "[3 [nil nil]]", "[3 [1 8]]"]),
    ],
    ["a cas of [key old new]", PASSED, edn(write("[3 4]"), ["cas", "[3 4 5]"], ["read", "[3 nil]", "[3 5]"])],
    [
      "a stale read after such a cas",
      VIOLATED,
      edn(write("[3 4]"), ["cas", "[3 4 5]"], ["read", "[3 nil]", "[3 4]"]),
    ],
    ["events without processes", VIOLATED, anonymous(edn(write("4"), write("5"), read("4")))],
    ["concurrent events without processes", REJECTED, "{:type :invoke :f :read}\n{:type :invoke :f :read}\n"],
    ["discarded forms", PASSED, `#_{:a 1} [${edn(write("[4 #_ #_ 1 2]"), read("#_5 [4]"))} #_{:type :ok}]`],
    ["a namespaced map", PASSED, edn(write("#:n{:a 1 :_/b 2 :m/c 3}"), read("{:n/a 1 :b 2 :m/c 3}"))],
    ["a namespaced map against a plain one", VIOLATED, edn(write("#:n{:a 1}"), read("{:a 1}"))],
    ["a keyword against a string", VIOLATED, edn(write(":on"), read('"on"'))],
    ["the same in columns and as map keys", VIOLATED, columns("", write('{"on" 1}'), read("{:on 1}"))],
    ["a symbol against a keyword", VIOLATED, edn(write("on"), read(":on"))],
    [
      "a string that equals a keyword of the format",
      PASSED,
      edn(write('"ok"'), write('"read"'), read('"read"')),
    ],
    [
      "a large set in another order",
      PASSED,
      edn(write(`#{${range.join(" ")}}`), read(`#{${range.toReversed().join(" ")}}`)),
    ],
    ["a duplicate key", REJECTED, edn(write("4"), ["read", "nil", "5", "ok", ":value 4"])],
  ])("%s: exit status %i", async (_, status, text, ...args) => {
    expect(await statusOf(text, ...args)).toBe(status);
  });

  test("a Maelstrom run assumes that writes follow reads even at read uncommitted", async () => {
    const text = edn(["txn", "[[:r 1 4] [:w 1 5]]"], ["txn", "[[:r 1 5] [:w 1 4]]"]);
    const level = ["--consistency-models", "read-uncommitted"];
    put("run/history.edn", text);
    put("run/net-journal/0.fressian", "");
    expect((await command(directory, ["check", "run", ...level])).status).toBe(VIOLATED);
    expect(await statusOf(text, ...level)).toBe(PASSED);
  });

  test("a store may be compressed", async () => {
    put("store/latest/history.edn.gz", gzipSync(edn(write("4"), read("4"))));
    expect((await command(directory, ["check", "store"])).status).toBe(PASSED);
  });
});

test("--initial is suggested for a value that is written only later, and not for a stale read", async () => {
  const text = edn(read("7"), write("4"), write("7"));
  expect(await check(text)).toMatchObject({ status: VIOLATED, out: expect.stringContaining("--initial 7") });
  expect(await statusOf(text, "--initial", "7")).toBe(PASSED);
  expect((await check(edn(write("4"), read("7")))).out).not.toContain("--initial");
});

test("a level is reported as valid only if it is proven", async () => {
  const skew = edn(["txn", "[[:r 1 nil] [:w 2 4]]"], ["txn", "[[:r 2 nil] [:w 1 4]]"]);
  expect(await resultOf(skew, "--consistency-models", "snapshot-isolation")).toMatchObject({
    valid: true,
    incomplete: false,
  });
  // A long fork is allowed at this level, for which the checker has no complete procedure.
  const fork = edn(
    ["txn", "[[:w 1 4]]"],
    ["txn", "[[:w 2 4]]"],
    ["txn", "[[:r 1 4] [:r 2 nil]]"],
    ["txn", "[[:r 1 nil] [:r 2 4]]"],
  );
  const level = ["--consistency-models", "parallel-snapshot-isolation"];
  expect(await resultOf(fork, ...level)).toMatchObject({ valid: true, incomplete: true });
  expect((await check(fork, ...level)).out).toMatch(/^history: no anomaly found/);
});

test("a loaded model needs no isReadOnly", async () => {
  const model = put(
    "toggle.mjs",
    "export default { name: 'toggle', operations: ['flip'], initial: () => false, identify: String, step: (on, { output }) => (output === !on ? !on : undefined) };",
  );
  expect(await statusOf(edn(["flip", "nil", "true"], ["flip", "nil", "false"]), "--load", model)).toBe(
    PASSED,
  );
  expect(await statusOf(edn(["flip", "nil", "true"], ["flip", "nil", "true"]), "--load", model)).toBe(
    VIOLATED,
  );
});
