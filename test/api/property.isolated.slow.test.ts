/** Property tests for any system, through the public API. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import {
  cases,
  EMPTY_CASE,
  FuzzFailure,
  formatCase,
  fuzz,
  loadSystems,
  parseCase,
  ScenarioError,
  shrink,
  simulate,
  sizeOf,
} from "../../api/index.ts";
import { defineStateMachine, failed, ok, sleep } from "../../api/system.ts";
import { findSystem } from "../../models/registry.ts";
import { bokisimFromSource } from "../cli/launch.ts";
import buggy, { storeThat } from "./store.ts";

const fixed = storeThat({ syncs: true });
const out = mkdtempSync(join(tmpdir(), "bokisim-property-"));
afterAll(() => rmSync(out, { recursive: true }));

function thrownBy(call) {
  try {
    call();
  } catch (error) {
    return error;
  }
  throw new Error("nothing was thrown");
}

const replayArguments = ({ message }) => /npx bokisim replay (.*)/.exec(message)[1].split(" ");
const holds = (subject) => simulate(subject).failures.length === 0;
const failure = thrownBy(() => fuzz(buggy, { out, shrink: 500 }));

describe("fuzz", () => {
  test("reports the shrunk case, the invariant and a command that reproduces the failure", async () => {
    expect(failure).toBeInstanceOf(FuzzFailure);
    expect(failure.invariant).toBe("durable");
    expect(sizeOf(failure.case)).toMatchObject({ faults: 1, operations: 1 });
    expect(failure.message).toContain("an acknowledged write is never lost");
    expect(failure.message).toContain(formatCase(failure.case).trim());
    expect(replayArguments(failure)).toEqual([failure.file, "--load", "test/api/store.ts"]);
    const { status, out: json } = await bokisimFromSource(["run", ...replayArguments(failure), "--json"]);
    expect([status, JSON.parse(json).reproduced]).toEqual([1, true]);
  });

  test("finds the same case as the command", async () => {
    const options = `--runs ${failure.run + 1} --shrink 500 --jobs 1 --json`.split(" ");
    const { out: json } = await bokisimFromSource([
      "fuzz",
      "--system",
      "store",
      "--load",
      "test/api/store.ts",
      "--out",
      join(out, "cli"),
      ...options,
    ]);
    const [{ run, verdict }] = JSON.parse(json).findings;
    expect([run, verdict.digest]).toEqual([failure.run, failure.verdict.digest]);
  });

  test("passes a correct system, and fails once a bug is injected", () => {
    const runs = failure.run + 50;
    expect(fuzz(fixed, { runs }).runs).toBe(runs);
    const error = thrownBy(() => fuzz(fixed, { mutation: "noSync", shrink: 1, out: false }));
    expect([error.invariant, error.file]).toEqual(["durable", undefined]);
    expect(findSystem("store")).toBeUndefined();
  });

  test("injects no faults on request", () => {
    expect(fuzz(buggy, { runs: failure.run + 1, faults: false }).marks.crashed).toBe(0);
  });

  test("injects optional kinds of fault on request, and lists the kinds that it left out", () => {
    const { injected, leftOut } = fuzz(fixed, { runs: 60, faults: ["clock"] }).faults;
    expect(injected.clock).toBeGreaterThan(0);
    expect(leftOut).toContain("duplicate");
  });

  test("fails if no operation succeeded, or if a declared fault never occurred", () => {
    const write = {
      description: "Always fails.",
      *run() {
        yield* sleep(1);
        return failed();
      },
    };
    expect(() => fuzz({ ...fixed, name: "useless", operations: { write } }, { runs: 3 })).toThrow(
      /succeeded/,
    );
    expect(() => fuzz(fixed, { runs: 1, faults: ["clock", "slowCpu"] })).toThrow(/never occurred/);
  });

  test("reports nondeterminism, and records it in the case file", () => {
    let calls = 0;
    const write = {
      description: "Counts calls across runs.",
      *run() {
        yield* sleep(1);
        return ok(calls++);
      },
    };
    const system = { ...fixed, name: "counting", operations: { write } };
    const { invariant, file } = thrownBy(() => fuzz(system, { runs: 1, out }));
    const { expected } = parseCase(readFileSync(file, "utf8"), file, { system });
    expect([invariant, expected.failures]).toEqual(["determinism", ["determinism"]]);
  });

  test("still reports the violation if the case cannot be saved", () => {
    const error = thrownBy(() => fuzz(buggy, { out: join(failure.file, "below"), shrink: 1 }));
    expect([error.invariant, error.file]).toEqual(["durable", undefined]);
  });

  test("takes a replicated state machine", () => {
    const total = defineStateMachine({
      name: "total",
      summary: "A sum",
      initial: () => ({ sum: 0 }),
      commands: { add: { description: "Adds one.", apply: (state) => ++state.sum } },
    });
    expect(fuzz(total, { runs: 3, faults: false }).succeeded).toBeGreaterThan(0);
  });
});

describe("cases", () => {
  test("fc.assert shrinks, saves only the final case, and prints the invariant and the command", () => {
    const folder = join(out, "assert");
    const property = fc.property(cases({ system: buggy, out: folder }), holds);
    const error = thrownBy(() => fc.assert(property, { seed: 1, numRuns: 2_000 }));
    expect(error.message).toContain("an acknowledged write is never lost");
    const [file, ...load] = replayArguments(error);
    expect(load).toEqual(["--load", "test/api/store.ts"]);
    expect(readdirSync(folder)).toHaveLength(1);
    const { case: saved, expected } = parseCase(readFileSync(file, "utf8"), file, { system: buggy });
    expect(sizeOf(saved)).toMatchObject({ faults: 1, operations: 1 });
    expect(simulate(saved)).toMatchObject({ digest: expected.digest, counts: { durable: 1 } });
  });

  test("shrinks for a property of the test's own, and fast-check's seed and path replay it", () => {
    const property = fc.property(cases({ system: fixed }), fc.nat(), ({ requests }) => requests.length < 3);
    const { counterexample, seed, counterexamplePath: path } = fc.check(property, { seed: 1 });
    expect(sizeOf(counterexample[0])).toMatchObject({ faults: 0, operations: 3 });
    expect(fc.check(property, { seed, path, endOnFailure: true }).counterexample).toEqual(counterexample);
  });

  test("has optional kinds of fault only on request", () => {
    const hasClockFault = (options) =>
      fc
        .sample(cases({ system: fixed, ...options }), { seed: 1, numRuns: 50 })
        .some(({ faults }) => faults.timed.some(({ fault }) => fault.kind === "clock"));
    expect([hasClockFault({}), hasClockFault({ faults: ["clock"] })]).toEqual([false, true]);
  });

  test("keeps the given settings, also while shrinking", () => {
    const property = fc.property(cases({ system: fixed, settings: { reads: 5 } }), () => false);
    expect(fc.check(property, { seed: 1 }).counterexample[0].settings).toEqual({ reads: 5 });
  });

  test.each(["raft", "nightcore", "boki"])("takes the built-in system %s by name", (system) => {
    const [subject] = fc.sample(cases({ system }), { seed: 1, numRuns: 1 });
    const verdict = simulate(subject);
    expect([subject.system, verdict.failures]).toEqual([system, []]);
    const parsed = parseCase(formatCase(subject, verdict), "case.yaml", { system });
    expect(simulate({ ...parsed.case }).digest).toBe(verdict.digest);
  });

  test("without a system, generates released Boki cases, which fast-check prints as a report", () => {
    const [subject] = fc.sample(cases({ faults: false }), { seed: 1, numRuns: 1 });
    expect(Object.keys(subject).sort()).toEqual(Object.keys(EMPTY_CASE).sort());
    expect(fc.hasToStringMethod(subject)).toBe(true);
    expect(parseCase(formatCase(subject, simulate(subject), []), "case.yaml").case).toEqual(subject);
  });
});

describe("a case", () => {
  test("runs on the system that it came from, or on the one given", () => {
    expect(simulate(failure.case).counts).toEqual({ durable: 1 });
    expect(simulate(failure.case, { system: fixed }).counts).toEqual({});
    expect(simulate({ ...failure.case }, { system: buggy }).counts).toEqual({ durable: 1 });
  });

  test("is not run on a guess if several systems have its name", () => {
    cases({ system: fixed });
    expect(() => simulate({ ...failure.case })).toThrow(/several/);
  });

  test("shrinks with `shrink`", () => {
    const large = thrownBy(() => fuzz(buggy, { out: false, shrink: 1 })).case;
    const smaller = shrink(large, "durable", { attempts: 500 });
    expect(sizeOf(large).operations).toBeGreaterThan(1);
    expect(smaller.case).toEqual(failure.case);
  });

  test("of a loaded system parses and runs by name", async () => {
    const program = join(out, "loaded.mts");
    const store = JSON.stringify(new URL("store.ts", import.meta.url).href);
    writeFileSync(program, `import store from ${store};\nexport default { ...store, name: "loaded" };\n`);
    await loadSystems([program]);
    const { case: subject } = parseCase(formatCase(failure.case).replace("store", "loaded"), "case.yaml");
    expect(simulate(subject).counts).toEqual({ durable: 1 });
    expect(replayArguments(thrownBy(() => fuzz("loaded", { out, shrink: 1 })))[2]).toMatch(/loaded\.mts$/);
  });
});

test.each([
  [/"raft"/, () => cases({ system: "ratf" })],
  [/no system "tpc"/, () => fuzz("tpc")],
  [/defineSystem/, () => cases({ system: undefined })],
  [/defineSystem/, () => fuzz({ system: buggy })],
  [/cases\(\{ system \}\)/, () => cases(buggy)],
  [/no system "tpc"/, () => simulate({ ...EMPTY_CASE, system: "tpc" })],
  [/no system "tpc"/, () => simulate({ ...failure.case, system: "tpc" })],
  [/not for raft/, () => simulate(failure.case, { system: "raft" })],
  [/not of raft/, () => parseCase(formatCase(failure.case), "case.yaml", { system: "raft" })],
  [ScenarioError, () => parseCase("format: bokisim-case-2\ncase: { system: tpc }", "case.yaml")],
  [ScenarioError, () => simulate({ ...failure.case, settings: { raeds: 1 } }, { system: buggy })],
  [/"reads"/, () => cases({ system: buggy, settings: { raeds: 1 } })],
  [/from 1 to 5/, () => fuzz(buggy, { settings: { reads: 6 } })],
  [/"noSync"/, () => fuzz(buggy, { mutation: "nosync" })],
  [/"duplicate"/, () => fuzz(buggy, { faults: ["duplicates"] })],
  [/a list/, () => cases({ system: buggy, faults: { kinds: ["crash"] } })],
  [/sever/, () => cases({ system: { ...buggy, name: "typo", mayCrash: () => ({ sever: 1 }) } })],
  [/runs/, () => fuzz(buggy, { runs: 0 })],
  [/"durable"/, () => shrink(failure.case, "durabel")],
  [/does not violate/, () => shrink(failure.case, "stuck")],
])("rejects a mistake with %s", (expected, call) => {
  expect(call).toThrow(expected);
});
