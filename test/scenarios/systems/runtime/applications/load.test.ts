import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { ScenarioError } from "../../../../../scenarios/format/problems.ts";
import { loadApplication } from "../../../../../scenarios/systems/runtime/applications/load.ts";
import type { Distribution } from "../../../../../sim/random/distribution.ts";

const GUESTBOOK = readFileSync("scenarios/apps/guestbook.yaml", "utf8");

function problemsOf(text: string, mix?: string): string[] {
  try {
    loadApplication(text, "app.yaml", { mix });
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    return error.problems.map(({ line, column, path, message }) => `${line}:${column} ${path}: ${message}`);
  }
  return [];
}

const small = (steps: string, more = "") => `name: small
stores: { cache: { kind: redis } }
functions:
  F:
    language: cpp
    methods:
      One:
        steps: ${steps}
      Two: { steps: [] }
requests: { go: { call: F.One } }
${more}`;

const codeOf = (steps: string, language = "cpp") =>
  loadApplication(small(steps).replace("cpp", language), "app.yaml").methods[0]!.code;

describe("an application file", () => {
  test("compiles to indices and instruction lists", () => {
    const application = loadApplication(GUESTBOOK, "guestbook.yaml", { mix: "visitors" });
    expect(application).toMatchObject({
      name: "guestbook",
      variables: ["words"],
      stores: [
        { name: "notes", kind: "mongodb", machine: "database" },
        { name: "newest", kind: "redis", machine: "cache" },
      ],
      functions: [
        { name: "Notes", language: "cpp", minWorkers: 4, maxWorkers: undefined },
        { name: "Feed", language: "go", minWorkers: 4, maxWorkers: undefined },
      ],
      mix: [0.9, 0.1],
    });
    expect(application.methods.map(({ name, fn }) => [name, fn])).toEqual([
      ["Notes.Write", 0],
      ["Feed.Add", 1],
      ["Feed.Read", 1],
    ]);
    expect(application.methods[0]!.code).toMatchObject([
      { op: "work", work: "regexScan", amount: { factor: 6, variables: [0] } },
      { op: "work", work: "json" },
      { op: "store", store: 0, command: "insert", requestBytes: { factor: 8, variables: [0] } },
      { op: "call", method: 1, inputBytes: { factor: 64, variables: [] } },
      { op: "end" },
    ]);
    expect(application.methods[2]!.outputBytes.factor).toBe(2_048);
    expect(application.requests[0]!.draws).toEqual([
      { variable: 0, value: { kind: "uniform", low: 10, high: 61 } },
    ]);
    expect(application.requests.map(({ entry, method }) => [entry, method])).toEqual([
      ["direct", 2],
      ["direct", 0],
    ]);
  });

  test("compiles nested steps to jumps", () => {
    expect(
      codeOf(`
          - branch: { share: 40%, steps: [{ call: F.Two }], otherwise: [{ work: { json: 3 } }] }
          - repeat: { times: 3, steps: [{ once: [{ call: F.Two }] }] }
          - sample: { x: { integer: [0, 4] }, y: { geometric: 1 } }
          - store: { to: cache, command: set, arrivalOf: 6 }
          - ifLast: [{ callAsync: F.Two }]`),
    ).toMatchObject([
      { op: "branch", share: { factor: 0.4 }, otherwise: 3 },
      { op: "call" },
      { op: "jump", to: 4 },
      { op: "work" },
      { op: "repeat", times: { factor: 3 }, behind: 8 },
      { op: "ifFirst", once: 0, otherwise: 7 },
      { op: "call" },
      { op: "next", back: 5 },
      { op: "draw", variable: 0, value: { kind: "uniform", low: 0, high: 5 } },
      { op: "draw", variable: 1, value: { kind: "exponential", mean: 1 / Math.log(2) } },
      { op: "store", arrivalOf: 6 },
      { op: "ifLast", otherwise: 13 },
      { op: "callAsync", method: 1 },
      { op: "end" },
    ]);
    expect(codeOf("[{ parallel: [[{ call: F.Two }], []] }]", "go")).toMatchObject([
      { op: "parallel", branches: [1, 3], behind: 4 },
      { op: "call" },
      { op: "end" },
      { op: "end" },
      { op: "end" },
    ]);
  });

  test.each([
    [
      "a method that there is not",
      "[{ call: F.Twoo }]",
      '8:25 functions.F.methods.One.steps.0.call: there is no method "F.Twoo"; did you mean "F.Two"?',
    ],
    [
      "a store that there is not",
      "[{ store: { to: cash, command: get } }]",
      'there is no store "cash"; there are: cache',
    ],
    [
      "a command of another store",
      "[{ store: { to: cache, command: find } }]",
      'cache is redis and has no command "find"; it has: get, set, add, remove, range, count, pipeline',
    ],
    ["a variable that there is not", "[{ work: { json: size } }]", 'there is no variable "size"'],
    [
      "a kind of work that there is not",
      "[{ work: { jsonn: 1 } }]",
      'there is no kind of work "jsonn"; did you mean "json"?',
    ],
    ["a queue that there is not", "[{ publish: { to: q } }]", 'there is no queue "q"'],
    ["a step of another kind", "[{ cal: F.Two }]", 'unknown field; did you mean "call"?'],
    ["two steps in one", "[{ call: F.Two, callAsync: F.Two }]", "found call and callAsync; exactly one of"],
    [
      "branches at the same time in C++",
      "[{ parallel: [[]] }]",
      "C++ functions cannot run steps in parallel",
    ],
    ["a function that calls itself", "[{ call: F.One }]", "F.One is called recursively"],
    [
      "an amount that is none",
      "[{ repeat: { times: { a: 1 }, steps: [] } }]",
      "found a mapping, which is not a number, a variable",
    ],
    [
      "more rounds than can be run",
      "[{ repeat: { times: 2e6, steps: [] } }]",
      "found 2000000, but it must be at most 1,000,000",
    ],
    ["a negative amount", "[{ work: { handler: -1 } }]", "found -1, but it must not be negative"],
    ["a size of no known unit", "[{ publish: { to: q, size: 2Kib } }]", 'has the unknown unit "Kib"'],
    [
      "more than a whole",
      "[{ branch: { share: 150%, steps: [] } }]",
      'found "150%", but it must be from 0% to 100%',
    ],
    [
      "a percentage without its sign",
      "[{ branch: { share: 5, steps: [] } }]",
      "found 5, but it must be from 0% to 100%",
    ],
  ])("reports the position of %s", (_what, steps, message) => {
    expect(problemsOf(small(steps)).join("\n")).toContain(message);
  });

  test("does not mistake several call paths through the same functions for recursion", () => {
    const layers = Array.from({ length: 80 }, (_, i) => {
      const below = i === 79 ? "" : `{ call: F${i + 1}.M }, { call: F${i + 1}.M }`;
      return `  F${i}: { language: go, methods: { M: { steps: [${below}] } } }`;
    });
    const text = ["name: deep", "functions:", ...layers, "requests: { r: { call: F0.M } }"].join("\n");
    expect(problemsOf(text)).toEqual([]);
  });

  test.each([
    ["a number", "2", "found 2, which has no unit; a time is written as 2us, 2ms or 2s"],
    ["a variable alone", "x", 'found "x", which is not a time'],
    ["a list without a time", "[2, x]", "found a list with no time; a product is written as [2ms, pages]"],
    ["a list of two times", "[2ms, 3ms]", "found a list with several times"],
    ["a product with no variable of that name", "[2ms, y]", 'there is no variable "y"'],
    ["an invalid distribution", "{ uniform: { low: 1ms } }", "high: is missing"],
  ])("reports the position of a time that is %s", (_what, time, message) => {
    for (const step of ["cpu", "sleep"])
      expect(problemsOf(small(`[{ ${step}: ${time} }]`, "variables: { x: 1 }")).join()).toContain(message);
  });

  test("suggests a cpu step if work is given a time", () => {
    expect(problemsOf(small("[{ work: { compute: 2ms } }]")).join()).toContain(
      'found "2ms", which is a time, but work takes amounts; for a known CPU time, use the step "cpu: 2ms"',
    );
  });

  test("accepts times that are sampled and multiplied", () => {
    const steps =
      "[{ sample: { x: { integer: [1, 3] } } }, { cpu: 2ms }, { sleep: uniform 1ms 3ms }, { cpu: [2, 1ms, x] }]";
    const once = { factor: 1, variables: [] };
    expect(codeOf(steps).slice(1, -1)).toEqual([
      { op: "cpu", time: { nanos: { kind: "constant", value: 2e6 }, times: once } },
      { op: "sleep", time: { nanos: { kind: "uniform", low: 1e6, high: 3e6 }, times: once } },
      {
        op: "cpu",
        time: { nanos: { kind: "constant", value: 1e6 }, times: { factor: 2, variables: [0] } },
      },
    ]);
  });

  test("accepts sizes with units wherever bytes are counted", () => {
    const steps = "[{ work: { json: 4KiB } }, { sample: { x: { integer: [1KiB, 2KiB] }, y: 3KB } }]";
    expect(codeOf(steps)).toMatchObject([
      { amount: { factor: 4_096 } },
      { value: { low: 1_024, high: 2_049 } },
      { value: { value: 3_000 } },
      { op: "end" },
    ]);
  });

  test.each<[string, Distribution]>([
    ["5", { kind: "constant", value: 5 }],
    ["uniform 2 9", { kind: "uniform", low: 2, high: 9 }],
    ["{ exponential: { mean: 2.5 } }", { kind: "exponential", mean: 2.5 }],
    [
      "{ lognormal: { median: 4KiB, sigma: 1, floor: 10 } }",
      { kind: "lognormal", median: 4_096, sigma: 1, floor: 10 },
    ],
    [
      "{ quantiles: { 0%: 1, 50%: 4, 100%: 90 } }",
      { kind: "quantiles", probabilities: [0, 0.5, 1], values: [1, 4, 90] },
    ],
    [
      "{ weighted: { 0: 1, 2KiB: 3 } }",
      {
        kind: "mixture",
        weights: [1, 3],
        parts: [
          { kind: "constant", value: 0 },
          { kind: "constant", value: 2_048 },
        ],
      },
    ],
    [
      "{ mixture: [{ weight: 1, constant: 7 }, { weight: 2, exponential: { mean: 3 } }] }",
      {
        kind: "mixture",
        weights: [1, 2],
        parts: [
          { kind: "constant", value: 7 },
          { kind: "exponential", mean: 3 },
        ],
      },
    ],
  ])("samples a variable from %s", (written, value) => {
    const { requests } = loadApplication(small("[]", `variables: { x: ${written} }`), "app.yaml");
    expect(requests[0]!.draws).toEqual([{ variable: 0, value }]);
  });

  test.each([
    ["2.5", "found 2.5, but it must be an integer"],
    ["2e9", "found 2000000000, but it must be at most 1,000,000,000"],
    [
      "4kib",
      'has the unknown unit "kib"; the units of a number are B, KB, KiB, MB, MiB, GB, GiB; did you mean "4KiB"?',
    ],
    ["{ integer: [6, 1] }", "the minimum must not be greater than the maximum"],
    ["{ weighted: { 5: 0 } }", "at least one value must have a weight greater than 0"],
    ["{ weighted: { five: 1 } }", 'found "five", which is not a number'],
    ["{ geometric: .inf }", "found Infinity, which is not a mean greater than 0"],
    ["{ lognormal: { median: 5, sigma: 51 } }", "found 51, but it must be at most 50"],
    ["{ lognorml: { median: 5, sigma: 1 } }", 'did you mean "lognormal"?'],
  ])("rejects a variable that is %s", (written, message) => {
    expect(problemsOf(small("[]", `variables: { x: ${written} }`)).join()).toContain(message);
  });

  test("rejects a mix of web and direct requests", () => {
    const both = small("[]").replace("{ go: { call: F.One } }", "{ go: { call: F.One }, page: { web: [] } }");
    expect(problemsOf(both)).toEqual([
      '10:42 requests.page.web: found "web", but go has "call": either all requests use "web" or all use "call"',
    ]);
  });

  test("rejects minWorkers greater than maxWorkers", () => {
    const bounds = small("[]").replace(
      "language: cpp",
      "language: cpp\n    minWorkers: 9\n    maxWorkers: 3",
    );
    expect(problemsOf(bounds)).toEqual(["7:17 functions.F.maxWorkers: found 3, but minWorkers is 9"]);
  });

  test("rejects a broker without bookkeeper stores, and client numbers in steps", () => {
    const broker = small("[]").replace("kind: redis", "kind: pulsar");
    expect(problemsOf(broker).join()).toContain("needs a store of kind bookkeeper");
    expect(problemsOf(broker.replace("stores: {", "stores: { bookie: { kind: bookkeeper },"))).toEqual([]);
    const [drawn] = problemsOf(small("[{ sample: { who: { client: 4 } } }]"));
    expect(drawn).toContain('found "client"');
  });

  test("rejects an invalid name", () => {
    expect(problemsOf(small("[]").replace("name: small", "name: Größe"))).toEqual([
      '1:7 name: found "Größe", which is not a valid name; use the letters a to z, digits, dashes and underscores',
    ]);
  });

  test("rejects invalid mixes", () => {
    const mixes = small("[]", "mixes: { a: { go: 1 }, b: { gone: 1 } }");
    expect(problemsOf(mixes, "a").join()).toContain(
      '11:35 mixes.b.gone: there is no request "gone"; there are: go',
    );
    const two = small("[]", "mixes: { a: { go: 1 }, b: { go: 1 } }");
    expect(problemsOf(two).join()).toContain('a workload has to choose one with "mix": a, b');
    expect(problemsOf(two, "zebra").join()).toContain('there is no mix "zebra"; there are: a, b');
    expect(problemsOf(two, "b")).toEqual([]);
  });
});
