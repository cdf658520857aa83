/** `bokisim check` as a program: what it prints, how it ends, and that the page about it says the same. */

import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { check } from "../../../../histories/check.ts";
import { CHECKERS } from "../../../../histories/checkers.ts";
import { parseHistory } from "../../../../histories/format/read.ts";
import { judge as judgeHistory } from "../../../../histories/run-checker.ts";
import { MODELS } from "../../../../histories/models/models.ts";
import { isChecker, JUDGES, recognise } from "../../../../histories/recognise.ts";
import { builtCommand } from "../../../package/built.ts";

const PROGRAM = builtCommand();
const directory = mkdtempSync(join(tmpdir(), "bokisim-check-"));
afterAll(() => rmSync(directory, { recursive: true }));

const bokisim = (
  args: readonly string[],
  input = "",
): Promise<{ status: number; out: string; err: string }> =>
  new Promise((resolve) => {
    const child = execFile(process.execPath, [PROGRAM, ...args], (error, out, err) => {
      resolve({ status: error === null ? 0 : Number(error.code), out, err });
    });
    child.stdin!.end(input);
  });

const PAGE = ["guides/histories", "reference/history-formats"]
  .map((page) => readFileSync(`docs/${page}.md`, "utf8"))
  .join("\n");

describe("bokisim check", () => {
  const shown = [...PAGE.matchAll(/<!-- output of: (.*) -->\n```\n([\s\S]*?)```/g)];

  test.each(shown.map(([, args, block]) => ({ args: args!, block: block! })))(
    "prints what the page shows, and ends with 1 for a history that is wrong: $args",
    async ({ args, block }) => {
      const { status, out, err } = await bokisim(args.split(" "));
      expect({ status, err }).toEqual({ status: 1, err: "" });
      expect(out.trim()).toBe(block.trim());
    },
  );

  test("ends with 0 for one that is, and reads standard input", async () => {
    const text = readFileSync("docs/histories/register-crash.edn", "utf8");
    const { status, out } = await bokisim(["check", "-", "--model", "register"], text);
    expect({ status, out }).toEqual({
      status: 0,
      out: "-: linearizable (register, 5 operations, 2 configurations visited); ignored: 1 nemesis event\n",
    });
  });

  test("ends with 3 when the limit is reached, and says so", async () => {
    // Concurrent writes of the same values, of which a read at the end does not tell which is which.
    const writes = [..."ababab"].map((input, process) => ({
      process,
      operation: process === 0 ? "cas" : "append",
      key: process < 5 ? "x" : "y",
      input: process === 0 ? [null, "z"] : input,
      invokedNanos: 0,
      returnedNanos: 10,
    }));
    const read = {
      process: 0,
      operation: "get",
      key: "x",
      output: "zabba",
      invokedNanos: 20,
      returnedNanos: 30,
    };
    const text = JSON.stringify([...writes, read]);
    const limited = await bokisim(["check", "-", "--model", "kv", "--limit", "2"], text);
    expect(limited.status).toBe(3);
    expect(limited.out).toContain("undecided, the limit was reached");
    expect(limited.out).toContain("Undecided: key x.");
    const json = await bokisim(["check", "-", "--model", "kv", "--limit", "2", "--json"], text);
    expect(JSON.parse(json.out)).toMatchObject({
      verdict: "unknown",
      objects: [
        { key: "x", verdict: "unknown" },
        { key: "y", verdict: "linearizable" },
      ],
    });
  });

  test("gives a violation as data, and its part is a history that is not linearizable either", async () => {
    const { status, out } = await bokisim([
      "check",
      "docs/histories/register-stale-read.json",
      "--model",
      "register",
      "--json",
    ]);
    expect(status).toBe(1);
    const result = JSON.parse(out);
    expect(result).toMatchObject({
      format: "bokisim-check-1",
      verdict: "violated",
      clock: "nanos",
      violation: {
        key: null,
        operation: { index: 5, process: 3, operation: "read", output: 1 },
        returnedBefore: 3,
        states: [{ state: "2", expected: "2", possible: false }],
      },
    });
    const file = join(directory, "part.json");
    writeFileSync(file, JSON.stringify(result.violation.part));
    expect((await bokisim(["check", file, "--model", "register"])).status).toBe(1);
  });

  test("takes the initial value of every object", async () => {
    const text = JSON.stringify([
      { process: 0, operation: "read", output: 0, invokedNanos: 0, returnedNanos: 1 },
    ]);
    expect((await bokisim(["check", "-", "--model", "register"], text)).status).toBe(1);
    expect((await bokisim(["check", "-", "--model", "register", "--initial", "0"], text)).status).toBe(0);
  });

  test.each([
    [["check", "nowhere.json", "--model", "kv"], "nowhere.json: no such file"],
    [["check", "-", "--model", "stack"], "Allowed choices are register, kv, log, queue"],
    [["check", "-", "--model", "kv", "--initial", "{"], "Expected JSON"],
    [["check", "-", "--model", "kv", "--limit", "0"], "Expected a positive integer."],
    [["check", "-", "--model", "queue", "--initial", "3"], "--initial: a list of values is wanted"],
    [["check", "-", "--model", "log", "--initial", '[{"seqnum": 2}]'], "--initial: a list of {"],
    [
      ["check", "docs/histories/log-gap.jsonl", "--model", "register"],
      'log-gap.jsonl:1  operation 0, operation: is "append"; ',
    ],
  ])("%j ends with 2 and says what is wrong", async (args, message) => {
    const { status, out, err } = await bokisim(args, "[]");
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain(message);
    expect(err).not.toContain("    at ");
  });
});

describe("the page about histories", () => {
  const rows = [...PAGE.matchAll(/^\| \[.*\]\(\.\.\/(histories\/.*)\) \| ([\w-]+) \| (.*) \|$/gm)];
  const examples = rows.map(([, file, model, verdict]) => ({
    file: file!,
    model: model!,
    verdict: verdict!,
  }));
  /** Its histories look like those of set-full. */
  const elsewhere = ["set"];

  test("has examples of every model", () => {
    const models = JUDGES.map(({ name }) => name).filter((name) => !elsewhere.includes(name));
    expect(new Set(examples.map(({ model }) => model))).toEqual(new Set(models));
  });

  test.each(examples)("says of $file what it is and its verdict", ({ file, model, verdict }) => {
    const history = parseHistory(readFileSync(join("docs", file), "utf8"));
    // Nothing tells a queue without an order from one that has lost it.
    const judge = model === "unordered-queue" ? MODELS[model] : recognise(history)!;
    expect(judge.name).toBe(model);
    const found = isChecker(judge) ? judgeHistory(history, judge).verdict : check(history, judge).verdict;
    expect(found).toBe(verdict === "not linearizable" ? "violated" : verdict);
  });

  test("names the operations of every model", () => {
    const section = PAGE.slice(
      PAGE.indexOf("\n## Linearizability models"),
      PAGE.indexOf("\n## Other models"),
    );
    const found = new Map<string, string[]>();
    let model = "";
    for (const [, name, operation] of section.matchAll(/^\| ([\w-]*) ?\| `(\w+)` \|/gm)) {
      if (name !== "") model = name!;
      found.set(model, [...(found.get(model) ?? []), operation!]);
    }
    expect(Object.fromEntries(found)).toEqual(
      Object.fromEntries(Object.entries(MODELS).map(([name, { operations }]) => [name, operations])),
    );
  });

  test("names every model with rules of its own", () => {
    const section = PAGE.slice(PAGE.indexOf("\n## Other models"), PAGE.indexOf("\n## Transactions"));
    const names = [...section.matchAll(/^\| ([\w-]+(?:, [\w-]+)*) \| /gm)].flatMap(([, each]) =>
      each!.split(", "),
    );
    expect(names.slice(1).sort()).toEqual(CHECKERS.map(({ name }) => name).sort());
  });
});
