/** A program that compiled against a release still compiles (docs/reference/compatibility.md#types). */

import { beforeAll, describe, expect, test } from "vitest";
import { breakingChanges } from "../../build/compatibility/breaking-changes.ts";
import { storedDeclarations } from "../../build/compatibility/stored.ts";
import { declarationsOf } from "../../build/declarations.ts";

/** Programs only read values of these types, so they may gain required members. */
const OUTPUTS = [
  "CapacityResult",
  "ComparisonResult",
  "Explanation",
  "ExplorationResult",
  "FuzzSummary",
  "OperationStats",
  "ScenarioResult",
  "SpaceTime",
  "States",
  "SweepResult",
  "TransactionResult",
  "Verdict",
];

/** Where two releases contradict each other, no type suits both. The compatibility page lists these cases. */
const KNOWN = {
  "0.1.0": [
    // The result of `load` has a third alternative, for custom systems, which has none of Boki's members.
    /^(Scenario|NetworkConfig|WorkloadConfig)\./,
  ],
  "0.8.0": [
    // Hand-built settings and topologies of a replicated state machine.
    /^ValuesOf\.\w+: now required$/,
    /^Places\.(suspectNanos|timeoutBackoff): now required$/,
  ],
  "0.11.0": [/^(Model\.isReadOnly|Query\.answer): no longer accepts undefined$/],
};

describe("the published declarations", () => {
  const versions = storedDeclarations.versions();
  let changesSince: string[][];
  beforeAll(() => {
    changesSince = breakingChanges(versions.map(storedDeclarations.read), declarationsOf("."), OUTPUTS);
  }, 600_000);

  test("of every release are stored", () => {
    expect(versions).toEqual(expect.arrayContaining(["0.1.0", "0.8.0", "0.11.0"]));
  });

  test.each(versions)("have no breaking change since %s", (version) => {
    const changes = changesSince[versions.indexOf(version)];
    expect(changes.filter((change) => !KNOWN[version]?.some((known) => known.test(change)))).toEqual([]);
  });
});

describe("the comparison", () => {
  const of = (lines) => ({
    entries: { lib: "index.d.ts" },
    files: { "index.d.ts": lines.map((line) => `export ${line}`).join("\n") },
  });
  const compare = (rows) =>
    breakingChanges([of(rows.map(([before]) => before))], of(rows.map(([, after]) => after)), ["Output"])[0];

  test("reports each kind of break", () => {
    const rows = [
      ["declare const gone: 1;", "declare const other: 1;", "gone: removed from lib"],
      ["interface A { a: 1 }", "interface A { a: 1; b: 1 }", "A.b: now required"],
      ["interface B { a: string }", "interface B { a?: string }", "B.a: may now be undefined"],
      ["interface C { a?: 1; b: 1 }", "interface C { b: 1 }", "C.a: removed"],
      [
        "interface D { f(a: 1 | null): void }",
        "interface D { f(a: 1): void }",
        "D.f(a): no longer accepts null",
      ],
      ["declare function e(): void;", "declare function e(a: 1): void;", "e(a): now required"],
      [
        "declare const f: () => Promise<{ a: 1 }[]>;",
        "declare const f: () => Promise<{}[]>;",
        "f()[][].a: removed",
      ],
      [
        "declare const g: string[];",
        "declare const g: readonly string[];",
        "g: was string[], is readonly string[]",
      ],
      ["type H<T> = { a: T };", "type H<T, U> = { a: T; b?: U };", "H: other type parameters"],
      ['declare const i: "a" | "b";', 'declare const i: "a" | "c";', 'i: is never "b"'],
      ["declare class J { a(): 1 }", "declare class J {}", "J.a: removed"],
      ["interface Output { a: number }", "interface Output { a: string }", "Output.a: was number, is string"],
    ];
    expect(compare(rows)).toEqual(rows.map(([, , change]) => change).sort());
  });

  test("accepts additions", () => {
    const rows = [
      ["interface A { a: 1; next?: A }", "interface A { a: 1; next?: A; b?: 1 }"],
      ["interface Output { a: 1 }", "interface Output { a: 1; b: 1 }"],
      ["declare function c(a: 1): void;", "declare function c(a: 1 | 2, b?: 1): number;"],
      [
        'type D = { kind: "a" } | { kind: "b" };',
        'type D = { kind: "a" } | { kind: "b" } | { kind: "c"; c: 1 };',
      ],
      ["declare class E { private a; b: 1 }", "declare class E { b: 1; c: 1 }"],
      ["type F<T> = { a: T };", "type F<T, U = 1> = { a: T; b?: U };"],
    ];
    expect(compare(rows)).toEqual([]);
  });
});
