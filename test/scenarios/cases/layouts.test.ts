/** Case files in earlier layouts load as current ones, with errors at the right positions. */

import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { formatCase } from "../../../scenarios/cases/case-file.ts";
import { downgraded, upgraded } from "../../../scenarios/cases/layout.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";
import { openCase } from "../../../scenarios/systems/open-case.ts";
import { caseSyntaxOf } from "../../../scenarios/systems/syntax.ts";

const FAULTS = (who: string) =>
  `faults: { timed: [ { number: 1, atNanos: 1000, forNanos: 5000, fault: { kind: pause, of: ${who} } } ] }`;

/** For each first layout: a file, its current form, and an error with its position. */
const FILES = [
  {
    layout: "of the log",
    before: `case:
  seed: 3
  mutation: readPrevStrict
  cluster: { engines: 2 }
  boki: { indexReplicas: 2, engineCache: false }
  calls: [ { atNanos: 5, operations: [ { op: append, tags: [ 1 ] }, { op: readPrev, tag: 1, at: { back: 0 } } ] } ]
  ${FAULTS("{ names: [ storage-1 ] }")}
  healNanos: 9000
`,
    now: {
      system: "boki",
      population: { engines: 2 },
      settings: { indexReplicas: 2, engineCache: false },
      requests: [{ atNanos: 5, logBook: 1, operations: [{ op: "append" }, { op: "readPrev" }] }],
    },
    wrong: ["engineCache: false", "engineCache: 3", /^x\.yaml:5:\d+ +case\.boki\.engineCache: found 3/],
  },
  {
    layout: "of the runtime",
    before: `case:
  system: nightcore
  seed: 3
  nodes: 2
  network: { latency: { kind: constant, value: 20000 } }
  functions: [ { name: a, language: go } ]
  loads: [ { fn: a, count: 3, connections: 1 } ]
  ${FAULTS("{ part: gateway }")}
  healNanos: 9000
`,
    now: {
      system: "nightcore",
      population: { nodes: 2 },
      requests: [{ fn: "a", inputBytes: 0, atNanos: 0, count: 3, gapNanos: 0, connections: 1 }],
    },
    wrong: ["nodes: 2", "nodes: 0", /^x\.yaml:4:\d+ +case\.nodes: found 0/],
  },
  {
    layout: "of systems that are described in one value",
    before: `case:
  system: corfu
  seed: 3
  settings: { replicas: 2 }
  latency: { kind: constant, value: 20000 }
  operations: [ { client: 1, atNanos: 7, operation: append }, { client: 2, operation: read } ]
  ${FAULTS("{ names: [ client-1 ] }")}
  healNanos: 9000
`,
    now: {
      system: "corfu",
      network: { latency: { kind: "constant", value: 20_000 } },
      requests: [
        { client: 1, atNanos: 7, operation: "append" },
        { client: 2, atNanos: 0, operation: "read" },
      ],
    },
    wrong: [
      "operation: read",
      "operation: raed",
      /^x\.yaml:6:\d+ +case\.operations\.1\.operation: found "raed"/,
    ],
  },
] as const;

describe.each(FILES)("the first layout $layout", ({ before, now, wrong: [right, mistake, told] }) => {
  const { system, case: subject } = openCase(before, "x.yaml");

  test("is converted to the current layout", () => {
    expect(subject).toMatchObject(now);
  });

  test("is saved in the current layout and gives the same run", () => {
    const verdict = runCase(system, subject);
    const text = formatCase(system, subject, verdict, []);
    expect(text).toContain("format: bokisim-case-2");
    expect(runCase(system, openCase(text, "y.yaml").case)).toEqual(verdict);
  });

  test("reports errors at their positions", () => {
    expect(() => openCase(before.replace(right, mistake), "x.yaml")).toThrow(told);
  });

  test("is the layout of the public API", () => {
    const old = downgraded(subject, caseSyntaxOf(system).firstLayout);
    expect({ system: subject.system, ...upgraded(old, caseSyntaxOf(system).firstLayout) }).toMatchObject(now);
  });
});

test("the guide's example case loads and violates the invariant that its mutation breaks", () => {
  const page = readFileSync("docs/guides/fuzzing.md", "utf8");
  const [text] = /^format: bokisim-case-2$[^`]*/m.exec(page)!;
  const { system, case: subject } = openCase(text, "page.yaml");
  expect(Object.keys(runCase(system, subject).counts)).toContain("R1");
});

test("a case in an unknown format is rejected", () => {
  expect(() => openCase("format: bokisim-case-9\ncase: { system: boki }\n", "x.yaml")).toThrow(
    /^x\.yaml:1:9 +format: found "bokisim-case-9"; this version reads bokisim-case-2/,
  );
});
