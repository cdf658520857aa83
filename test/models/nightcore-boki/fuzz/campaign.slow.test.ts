/** A short campaign on Nightcore with Boki's log and its libraries, and the cases that it generates. */

import fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { cases, FuzzFailure, fuzz, simulate } from "../../../../api/index.ts";
import { runBatch } from "../../../../experiments/fuzz/batch.ts";
import { flattened } from "../../../../models/nightcore-boki/fuzz/case.ts";
import { nightcoreBoki as SYSTEM } from "../../../../models/nightcore-boki/system.ts";
import { formatCase } from "../../../../scenarios/cases/case-file.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import { openCase } from "../../../../scenarios/systems/open-case.ts";

const INTENDED = { system: "nightcore-boki", seed: 7, mutation: "none", calm: false, given: {} };

describe("a short campaign on the design", () => {
  let batch: ReturnType<typeof runBatch>;
  beforeAll(() => {
    batch = runBatch(INTENDED, 0, 400);
  }, 300_000);

  test("violates no invariant and is deterministic", () => {
    expect(batch.failed).toEqual([]);
  });

  // These occur in about one run of 300, and the log's own campaign reaches them.
  const RARE = ["caughtUp", "damageFound", "damageSurvived"];
  test("reaches the coverage marks", () => {
    const marks = Object.keys(SYSTEM.fuzz.marks);
    expect(marks.filter((name) => !batch.marks[name] && !RARE.includes(name))).toEqual([]);
    expect(Object.keys(batch.marks).filter((name) => !marks.includes(name))).toEqual([]);
  });
});

describe("generated cases", () => {
  const drawn = Array.from({ length: 300 }, (_, run) => drawCase(SYSTEM, INTENDED, run, false));

  test("are valid and within the fault budget", () => {
    expect(drawn.filter((each) => SYSTEM.fuzz.validate(each) || !SYSTEM.fuzz.survives(each))).toEqual([]);
  });

  test("use every operation", () => {
    const used = drawn.flatMap(({ requests }) => requests.flatMap(({ operations }) => flattened(operations)));
    const plain = "append readNext readPrev readNextBlock checkTail setAuxData trim all sleep cpu";
    const calls = "invoke invokeAsync invokeAll workflow workflowAsync";
    const libraries = "objects push pop vacuum pushLeased lease vacuumLeased";
    expect(new Set(used.map(({ op }) => op))).toEqual(new Set(`${plain} ${calls} ${libraries}`.split(" ")));
  });

  test("run the same after they were saved and read", () => {
    for (const subject of drawn.slice(0, 25)) {
      const { case: read } = openCase(formatCase(SYSTEM, subject, undefined, []), "case.yaml");
      expect(runCase(SYSTEM, read).digest).toBe(runCase(SYSTEM, subject).digest);
    }
  });
});

describe("the library", () => {
  test("generates cases for fast-check", () => {
    fc.assert(
      fc.property(
        cases({ system: "nightcore-boki" }),
        (each) => void expect(simulate(each).failures).toEqual([]),
      ),
      { numRuns: 15 },
    );
  });

  test.each([
    ["calleeStartsAtZero", /^log /],
    ["locksOutlive", /^workflow /],
    ["staleResult", /^objects /],
    ["newestFirst", /^queue /],
  ])("finds %s, and shrinks its case", (mutation, invariant) => {
    let failure: FuzzFailure | undefined;
    try {
      fuzz("nightcore-boki", { mutation, runs: 200, shrink: 150, out: false });
    } catch (error) {
      failure = error;
    }
    expect(failure).toBeInstanceOf(FuzzFailure);
    expect(failure.invariant).toMatch(invariant);
    const original = drawCase(SYSTEM, { ...INTENDED, seed: 1, mutation }, failure.run);
    expect(SYSTEM.fuzz.sizeOf(failure.case).operations).toBeLessThan(SYSTEM.fuzz.sizeOf(original).operations);
    expect(simulate({ ...failure.case, mutation: "none" }, { system: "nightcore-boki" }).failures).toEqual(
      [],
    );
  });
});
