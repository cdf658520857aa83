import { describe, expect, test } from "vitest";
import { parseHistory, readText } from "../../histories/format/read.ts";
import { MODELS, type ModelName } from "../../histories/models/models.ts";
import { formatProblems, HistoryError } from "../../histories/problems.ts";

const parse = (text: string, model: ModelName = "register") => parseHistory(text, MODELS[model]);

const write = { process: 0, operation: "write", input: 1, invokedNanos: 0, returnedNanos: 10 };
const read = { process: 1, operation: "read", output: 1, invokedNanos: 20, returnedNanos: 30 };
const parsedWrite = {
  index: 0,
  process: 0,
  name: "write",
  key: undefined,
  input: 1,
  output: undefined,
  outcome: "ok",
  invoked: 0,
  returned: 10,
};
const parsedRead = {
  index: 1,
  process: 1,
  name: "read",
  key: undefined,
  input: undefined,
  output: 1,
  outcome: "ok",
  invoked: 20,
  returned: 30,
};

describe("operations", () => {
  test.each([
    ["a list", JSON.stringify([write, read])],
    ["an object with operations", JSON.stringify({ operations: [write, read] })],
    ["JSON Lines", `${JSON.stringify(write)}\n\n${JSON.stringify(read)}\n`],
  ])("may be %s", (_what, text) => {
    expect(parse(text)).toMatchObject({ operations: [parsedWrite, parsedRead], clock: "nanos" });
  });

  test.each([
    ["a list", "[".repeat(50_000) + "]".repeat(50_000)],
    ["a value", JSON.stringify([write]).replace("1", "[".repeat(50_000) + "]".repeat(50_000))],
    ["EDN", `[{:process 0 :value ${"[".repeat(50_000)}`],
    ["tags of EDN", `[{:process 0 :value ${"#a ".repeat(50_000)}`],
  ])("are rejected if they are nested too deeply, as %s", (_what, text) => {
    expect(() => parse(text)).toThrow(/nested more than 500 deep/);
  });

  test("may follow a byte-order mark", () => {
    const text =
      '[{ "process": 1, "operation": "write", "input": 1, "invokedNanos": 0, "returnedNanos": 1 }]';
    expect(parse(`\ufeff${text}`)).toEqual(parse(text));
  });

  test("keep integers beyond double precision distinct, and accept such times", () => {
    const json = [
      '{"process": 1, "operation": "write", "input": 9007199254740993, "invokedNanos": 1700000000000000000, "returnedNanos": 1700000000000001000}',
      '{"process": 1, "operation": "read", "output": 9007199254740992, "invokedNanos": 1700000000000002000, "returnedNanos": 1700000000000003000}',
    ].join("\n");
    const edn = json.replaceAll(/"(\w+)":/g, ":$1");
    for (const text of [json, edn]) {
      const { operations } = parse(text);
      expect(operations).toMatchObject([{ input: "9007199254740993" }, { output: "9007199254740992" }]);
      expect(operations.map(({ invoked }) => invoked)).toEqual([1.7e18, 1.700000000000002e18]);
    }
    const values = '["\\"1234567890123456789", 0.1234567890123456, -9007199254740993]';
    const [, ...rest] = parse(json.replace("9007199254740993", values)).operations[0]!.input as unknown[];
    expect(rest).toEqual([0.1234567890123456, "-9007199254740993"]);
  });

  test("may call the operation f, as Jepsen does", () => {
    const { operation: f, ...rest } = write;
    expect(parse(JSON.stringify([{ f, ...rest }])).operations).toMatchObject([parsedWrite]);
  });

  test("may have null for absent fields", () => {
    const { operations } = parse(JSON.stringify([{ ...read, key: null, returnedNanos: null }]));
    expect(operations).toMatchObject([{ key: undefined, outcome: "unknown" }]);
  });

  test("without a return have an unknown outcome, and their output is ignored", () => {
    const { returnedNanos, ...open } = read;
    expect(returnedNanos).toBe(30);
    const [operation] = parse(JSON.stringify([open])).operations;
    expect(operation).toMatchObject({
      outcome: "unknown",
      output: undefined,
      returned: Number.POSITIVE_INFINITY,
    });
  });

  test("with an unknown outcome may take effect after they timed out", () => {
    const [operation] = parse(JSON.stringify([{ ...write, outcome: "unknown" }])).operations;
    expect(operation).toMatchObject({ outcome: "unknown", returned: Number.POSITIVE_INFINITY });
  });

  test("may have a numeric key, which equals its string form", () => {
    const { operations } = parse(
      JSON.stringify([
        { ...write, key: 7 },
        { ...read, key: "7" },
      ]),
    );
    expect(operations.map(({ key }) => key)).toEqual(["7", "7"]);
  });
});

describe("events", () => {
  const events = [
    { process: 0, type: "invoke", f: "write", value: 1 },
    { process: 1, type: "invoke", f: "read", value: null },
    { process: 0, type: "ok", f: "write", value: 1 },
    { process: 1, type: "ok", f: "read", value: 1 },
    { process: 0, type: "invoke", f: "cas", value: [1, 2] },
    { process: "nemesis", type: "info", f: "kill", value: null },
    { process: 0, type: "fail", f: "cas", value: [1, 2], error: ["timeout", 'a "b"'] },
    { process: 1, type: "invoke", f: "write", value: 3 },
    { process: 1, type: "info", f: "write", value: 3 },
    { process: 2, type: "invoke", f: "write", value: 4 },
  ];
  const expected = [
    { index: 0, process: 0, name: "write", outcome: "ok", invoked: 0, returned: 2 },
    { index: 1, process: 1, name: "read", output: 1, outcome: "ok", invoked: 1, returned: 3 },
    { index: 4, process: 0, name: "cas", outcome: "failed" },
    { index: 7, process: 1, name: "write", outcome: "unknown", returned: Number.POSITIVE_INFINITY },
    { index: 9, process: 2, name: "write", outcome: "unknown" },
  ];

  test("become operations in the order of the list", () => {
    const history = parse(JSON.stringify(events));
    expect(history.clock).toBe("events");
    expect(history.operations).toMatchObject(expected);
    expect(parse(JSON.stringify({ events }))).toEqual(history);
  });

  test("with times are ordered by them", () => {
    const timed = events.map((event, place) => ({ ...event, time: 1_000 * place }));
    const history = parse(JSON.stringify(timed));
    expect(history.clock).toBe("nanos");
    expect(history.operations[0]).toMatchObject({ invoked: 0, returned: 2_000 });
  });

  test("as EDN are the same as in JSON", () => {
    const edn = `
      ; a comment
      {:process 0, :type :invoke, :f :write, :value 1}
      #jepsen.history.Op{:process 1, :type :invoke, :f :read, :value nil}
      {:process 0, :type :ok, :f :write, :value 1}
      {:process 1, :type :ok, :f :read, :value 1}
      {:process 0, :type :invoke, :f :cas, :value [1 2]}
      {:process :nemesis, :type :info, :f :kill, :value #{"n1" "n2"}}
      {:process 0, :type :fail, :f :cas, :value [1 2], :error [:timeout "a \\"b\\""]}
      {:process 1, :type :invoke, :f :write, :value 3}
      {:process 1, :type :info, :f :write, :value 3}
      {:process 2, :type :invoke, :f :write, :value 4}`;
    const { operations } = parse(JSON.stringify(events));
    expect(parse(edn)).toEqual({ operations, clock: "events", format: "jepsen" });
    expect(parse(`[${edn}\n]`)).toEqual(parse(edn));
    expect(parse(edn.trimStart().replaceAll("\n", "\r\n"))).toEqual(parse(edn));
  });

  test("may be only the completions of transactions, each starting when its process's previous one ended", () => {
    const ends = [
      "{:type :ok, :value [[:append :x 1]]}",
      "{:type :ok, :process 7, :value [[:r :x [1]]]}",
      "{:type :ok, :process 7, :value [[:r :x [1]]]}",
    ].join("\n");
    expect(readText(ends).history.operations).toMatchObject([
      { process: 0, invoked: 0, returned: 0, output: [["append", "x", 1]] },
      { process: 7, invoked: 0, returned: 1 },
      { process: 7, invoked: 1, returned: 2 },
    ]);
    expect(() => readText(`${ends}\n{:process 5, :type :invoke, :value [[:r :x nil]]}`)).toThrow(
      /completions without an invocation/,
    );
  });

  test("may have an operation number, so that a process can have several pending operations", () => {
    const history = parse(
      JSON.stringify([
        { type: "invoke", operation: 0, name: "write", process: 5, timeNanos: 0, value: 1 },
        { type: "invoke", operation: 1, name: "read", process: 5, timeNanos: 1, value: null },
        { type: "ok", operation: 1, name: "read", process: 5, timeNanos: 2, value: 1 },
        { type: "failed", operation: 0, name: "write", process: 5, timeNanos: 3, value: null },
      ]),
    );
    expect(history.operations).toMatchObject([
      { name: "write", outcome: "failed" },
      { name: "read", outcome: "ok", invoked: 1, returned: 2 },
    ]);
  });
});

describe("an error gives its location, what was found and what is allowed:", () => {
  const without = (from: object, field: string) =>
    Object.fromEntries(Object.entries(from).filter(([name]) => name !== field));
  const invoke = { process: 0, type: "invoke", f: "write", value: 1 };
  test.each<[string, unknown, string, ModelName?]>([
    ["no JSON", "{", "h.json  is not valid JSON: "],
    [
      "no list",
      '{"ops": []}',
      'is not a history; expected a list, or an object with the list "operations" or "events"',
    ],
    ["no object", [1], "h.json  operation 0: is 1; expected an object"],
    [
      "an operation that the model lacks",
      [{ ...write, operation: "put" }],
      'operation 0, operation: is "put"; the operations of the register model are read, write, cas',
    ],
    [
      "no process",
      [write, without(read, "process")],
      "operation 1, process: is missing; expected a number or a string",
    ],
    [
      "no invocation",
      [without(write, "invokedNanos")],
      "invokedNanos: is missing; expected a time in nanoseconds",
    ],
    [
      "an invocation that is text",
      [{ ...write, invokedNanos: "5" }],
      'invokedNanos: is "5"; expected a time in nanoseconds',
    ],
    [
      "a return before the invocation",
      [{ ...write, returnedNanos: -1 }],
      "returnedNanos: is -1; expected a time not before invokedNanos (0)",
    ],
    [
      "ok without a return",
      [{ ...without(write, "returnedNanos"), outcome: "ok" }],
      "operation 0, returnedNanos: is missing",
    ],
    [
      "an unknown outcome",
      [{ ...write, outcome: "fail" }],
      'outcome: is "fail"; expected one of ok, failed, unknown',
    ],
    [
      "a misspelt field",
      [{ ...without(read, "output"), outptu: 1 }],
      'operation 0, outptu: is not a known field; did you mean "output"?',
    ],
    ["a read without its value", [without(read, "output")], "operation 0, output: is missing"],
    ["a write without its value", [without(write, "input")], "operation 0, input: is missing"],
    [
      "a cas without a pair",
      [{ ...write, operation: "cas" }],
      'input: is 1; a cas needs {"from": old, "to": new} or [old, new]',
    ],
    [
      "an append of a number",
      [{ ...write, operation: "append", key: "k" }],
      "operation 0, input: is 1",
      "kv",
    ],
    [
      "an append without data",
      [{ ...write, operation: "append", input: {} }],
      "operation 0, input.data: is missing",
      "log",
    ],
    [
      "tags that are not a list",
      [{ ...write, operation: "append", input: { data: 1, tags: 3 } }],
      "input.tags: is 3",
      "log",
    ],
    [
      "an append without its seqnum",
      [{ ...write, operation: "append", input: { data: 1 } }],
      "output: is missing; a seqnum",
      "log",
    ],
    [
      "a seqnum that is a fraction",
      [{ ...read, operation: "readNext", input: { seqnum: 1.5 } }],
      "input.seqnum: is 1.5; a seqnum",
      "log",
    ],
    [
      "a dequeue without its value",
      [{ ...without(read, "output"), operation: "dequeue" }],
      "output: is missing",
      "queue",
    ],
    ["an enqueue of null", [{ ...write, operation: "enqueue", input: null }], "input: is missing", "queue"],
    [
      "an unknown event type",
      [invoke, { ...invoke, type: "done" }],
      'operation 1, type: is "done"; expected one of invoke, call, ok',
    ],
    [
      "two invocations of a process",
      [invoke, invoke],
      "operation 1, process: is 0; the process invokes while the operation of event 0",
    ],
    [
      "a completion without an invocation",
      [{ ...invoke, type: "ok" }],
      "operation 0, process: is 0; this process has no pending operation",
    ],
    [
      "an event with an unknown operation",
      [{ ...invoke, f: "push" }],
      'operation 0, f: is "push"; the operations of the register model are read, write, cas',
    ],
    [
      "an event without the value read",
      [
        { ...invoke, f: "read" },
        { process: 0, type: "ok", f: "read" },
      ],
      "operation 1, value: is missing",
    ],
    [
      "a completion before its invocation",
      [
        { ...invoke, time: 5 },
        { ...invoke, type: "ok", time: 4 },
      ],
      "operation 1, time: is 4; expected a time not before that of the invocation",
    ],
    ["EDN that ends early", "{:process 0, :type :invoke", "h.json:1  is not valid EDN: it ends without }"],
  ])("%s", (_what, content, message, model) => {
    const text = typeof content === "string" ? content : JSON.stringify(content);
    expect(messageOf(text, model)).toContain(message);
  });

  test("with its line in JSON Lines and in EDN", () => {
    const lines = [write, read, { ...read, process: null }].map((each) => JSON.stringify(each)).join("\n");
    expect(messageOf(lines)).toBe("h.json:3  operation 2, process: is null; expected a number or a string");
    expect(messageOf(`${JSON.stringify(write)}\n{"process": }`)).toMatch(/^h\.json:2 {2}is not valid JSON: /);
    const edn = "{:process 0, :type :invoke, :f :read}\n\n{:process 0, :type :okay, :f :read}";
    expect(messageOf(edn)).toContain('h.json:3  operation 1, type: is "okay"');
  });

  test("except for a truncated record in the last line", () => {
    const whole = "{:process 0, :type :invoke, :f :write, :value {:a 1}}\n{:process 0, :type :ok, :f :write}";
    for (let end = whole.indexOf("\n") + 2; end < whole.length; end++) {
      expect(parseHistory(whole.slice(0, end), MODELS.register)).toMatchObject({
        operations: [{ outcome: "unknown" }],
        isCut: true,
      });
    }
    for (const text of [whole, `${whole} ; all`, `${whole},\n`, `[${whole}]`]) {
      expect(parseHistory(text, MODELS.register)).not.toHaveProperty("isCut");
    }
  });

  test("all errors are reported together, up to a limit", () => {
    const wrong = Array.from({ length: 30 }, () => ({ ...write, process: null }));
    const lines = messageOf(JSON.stringify(wrong)).split("\n");
    expect(lines).toHaveLength(21);
    expect(lines.at(-1)).toBe("... and 10 more");
  });
});

function messageOf(text: string, model?: ModelName): string {
  try {
    parse(text, model);
  } catch (error) {
    if (error instanceof HistoryError) return formatProblems("h.json", error.problems);
    throw error;
  }
  return "nothing is wrong";
}
