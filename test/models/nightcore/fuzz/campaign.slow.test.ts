/**
 * A small Nightcore fuzzing campaign: the design satisfies every invariant, and violations are found and
 * shrunk.
 */

import { beforeAll, describe, expect, test } from "vitest";
import { runBatch } from "../../../../experiments/fuzz/batch.ts";
import { hunt } from "../../../../experiments/fuzz/hunt.ts";
import { applicationOf, type RuntimeCase } from "../../../../models/nightcore/fuzz/case.ts";
import { RUNTIME_MARKS } from "../../../../models/nightcore/fuzz/marks.ts";
import { nightcore as RUNTIME } from "../../../../models/nightcore/system.ts";
import { formatCase } from "../../../../scenarios/cases/case-file.ts";
import { caseDiagram } from "../../../../scenarios/cases/diagram.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { runCase as run } from "../../../../scenarios/cases/run-case.ts";
import { shrinkCase } from "../../../../scenarios/cases/shrink.ts";
import { ScenarioError } from "../../../../scenarios/format/problems.ts";
import { openCase } from "../../../../scenarios/systems/open-case.ts";

const INTENDED = { system: "nightcore", seed: 7, mutation: "none", calm: false, given: {} };
const runCase = (subject: RuntimeCase) => run(RUNTIME, subject);
const parsed = (text: string) => openCase(text, "x.yaml").case as RuntimeCase;
const RUNS = 400;
type Batch = ReturnType<typeof runBatch>;

describe("a small campaign on the design", () => {
  let failed: Batch["failed"];
  let marks: Batch["marks"];
  let settledNanosMax: Batch["settledNanosMax"];
  beforeAll(() => {
    ({ failed, marks, settledNanosMax } = runBatch(INTENDED, 0, RUNS));
  });

  test("violates no invariant, is deterministic, and responds to every request", () => {
    expect(failed).toEqual([]);
    expect(settledNanosMax).toBeGreaterThan(0);
  });

  // Finding nothing is meaningful only if the cases exercised the system.
  test("reaches every coverage mark", () => {
    expect(Object.keys(RUNTIME_MARKS).filter((name) => !Object.hasOwn(marks, name))).toEqual([]);
    expect(Object.keys(marks).filter((name) => !Object.hasOwn(RUNTIME_MARKS, name))).toEqual([]);
  });
});

describe("cases", () => {
  const cases = Array.from({ length: 300 }, (_, run) => drawCase(RUNTIME, INTENDED, run));

  test("are the same whichever bug is injected", () => {
    const withBug = drawCase(RUNTIME, { ...INTENDED, mutation: "freedIdle" }, 3);
    expect({ ...withBug, mutation: "none" }).toEqual(cases[3]);
  });

  test("cover the situations that a runtime must handle", () => {
    const some = (is: (of: RuntimeCase) => boolean) => cases.some(is);
    expect(some(({ functions }) => new Set(functions.map(({ name }) => name[1])).size === 4)).toBe(true);
    expect(
      some(({ functions }) => functions.some(({ steps }) => steps.some(({ op }) => op === "parallel"))),
    ).toBe(true);
    expect(some(({ requests }) => requests.some(({ gapNanos, count }) => gapNanos === 0 && count > 5))).toBe(
      true,
    );
    for (const min of [undefined, 0, 1, 4]) {
      expect(some(({ functions }) => functions.some(({ minWorkers }) => minWorkers === min))).toBe(true);
    }
    for (const max of [undefined, 1, 4, 20]) {
      expect(some(({ functions }) => functions.some(({ maxWorkers }) => maxWorkers === max))).toBe(true);
    }
    const kinds = new Set(cases.flatMap(({ faults }) => faults.timed.map(({ fault }) => fault.kind)));
    expect([...kinds].sort()).toEqual(["crash", "pause", "reset", "slowCpu"]);
  });

  test("have parallel calls only in languages that support them", () => {
    for (const { functions } of cases) {
      for (const { language, steps } of functions) {
        if (language === "cpp") expect(steps.some(({ op }) => op === "parallel")).toBe(false);
      }
    }
  });

  test("call only functions that exist", () => {
    expect(() =>
      applicationOf({
        ...cases[0]!,
        requests: [{ fn: "other", inputBytes: 0, atNanos: 0, count: 1, gapNanos: 0, connections: 1 }],
      }),
    ).toThrow("the case has no function other");
  });
});

describe("a bug", () => {
  test("is found and shrunk", () => {
    const campaign = { ...INTENDED, seed: 1, mutation: "newWorkerTwice" };
    const { runs, found } = hunt({ campaign, runs: 100, shrinkAttempts: 200 });
    expect(runs).toBeLessThan(20);
    expect(found!.shrunk).toEqual({ faults: 0, requests: 1, functions: 1, nodes: 1 });
  });

  test("that the cases do not trigger is not reported", () => {
    const { runs, found } = hunt({ campaign: INTENDED, runs: 20, shrinkAttempts: 1 });
    expect([runs, found]).toEqual([20, undefined]);
  });

  test("fails in the same way after shrinking, and the shrunk case passes without the bug", () => {
    const subject = drawCase(RUNTIME, { ...INTENDED, seed: 1, mutation: "messageNotCleared" }, 1);
    const { case: small, verdict } = shrinkCase(RUNTIME, subject, "I2", { attempts: 200 });
    expect(verdict.counts.I2).toBeGreaterThan(0);
    expect(runCase(small).digest).toBe(verdict.digest);
    expect(runCase({ ...small, mutation: "none" }).failures).toEqual([]);
  });
});

describe("a case file", () => {
  test("round-trips every generated case", () => {
    for (let run = 0; run < 150; run++) {
      const given = run % 3 === 0 ? RUNTIME.fuzz.published! : {};
      const subject = drawCase(RUNTIME, { ...INTENDED, mutation: "freedIdle", given }, run);
      const text = formatCase(RUNTIME, subject, { digest: "0", counts: {} }, ["What was found."]);
      const plain = JSON.parse(JSON.stringify(subject));
      expect(JSON.parse(JSON.stringify(parsed(text))), `run ${run}`).toEqual(plain);
    }
  });

  const right = `case:
  system: nightcore
  functions:
    - { name: a, language: go, steps: [ { op: call, fn: b } ] }
    - { name: b, language: cpp }
  loads: [ { fn: a, count: 3, connections: 1 } ]
  faults: { timed: [ { atNanos: 0, fault: { kind: crash, of: { part: idle worker of b } } } ] }
`;

  test.each([
    ["language: go", "language: rust", "case.functions.0.language", "allowed: cpp, go, node, python"],
    ["fn: b", "fn: c", "case.functions.0.steps.0", '"c"'],
    ["{ name: b,", "{ name: a,", "case.functions.1.name", '"a"'],
    ["{ fn: a,", "{ fn: aa,", "case.loads.0.fn", 'there is no function "aa"'],
    ["worker of b", "worker of d", "case.faults.timed.0.fault", '"idle worker of d"'],
    [
      "part: idle worker of b",
      "names: [ client-load1 ]",
      "case.faults.timed.0.fault",
      'did you mean "client-load0"',
    ],
    ["count: 3", "count: 0", "case.loads.0.count", "found 0"],
    [
      "  loads",
      "  settings: { balancing: best }\n  loads",
      "case.settings.balancing",
      "allowed: random, roundRobin",
    ],
  ])("with %s replaced by %s is rejected at the right field", (from, to, path, message) => {
    expect(parsed(right).functions).toHaveLength(2);
    expect(right).toContain(from);
    const wrong = () => parsed(right.replace(from, to));
    expect(wrong).toThrow(ScenarioError);
    expect(wrong).toThrow(new RegExp(`^x\\.yaml:\\d+:\\d+ +${path.replaceAll(".", "\\.")}: `));
    expect(wrong).toThrow(message);
  });

  test("has a diagram that shows the requests without a response", () => {
    const subject = parsed(right.replace("nightcore", "nightcore\n  mutation: dropSilent"));
    const diagram = caseDiagram(RUNTIME, subject, "x.yaml")!;
    expect(diagram.digest).toBe(runCase(subject).digest);
    expect(diagram.messages.length).toBeGreaterThan(10);
    expect(diagram.nodes).toContain("gateway");
  });
});

describe("as released", () => {
  const broken = (withFaults: boolean): Set<string> => {
    const names = new Set<string>();
    for (let run = 0; run < 200; run++) {
      const campaign = { ...INTENDED, seed: 1, calm: !withFaults, given: RUNTIME.fuzz.published! };
      for (const name of Object.keys(runCase(drawCase(RUNTIME, campaign, run)).counts)) names.add(name);
    }
    return names;
  };

  test("workers idle while calls are queued, calls overtake, pools grow at the wrong time, and calls are lost", () => {
    const names = broken(false);
    for (const name of ["I1", "I5", "I6", "I9", "I14"]) expect(names).toContain(name);
    // These hold without faults.
    for (const name of ["I3", "I4", "I7", "I8", "I10", "I11", "I13", "I15", "exception", "abort"]) {
      expect(names).not.toContain(name);
    }
  });

  test("with faults, the counts of running calls also go wrong and engines abort", () => {
    const names = broken(true);
    for (const name of ["I2", "I4", "I7", "I12", "abort"]) expect(names).toContain(name);
  });
});
