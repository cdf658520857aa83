/** Tests that a failing case shrinks to a smaller one with the same failure. */

import { describe, expect, test } from "vitest";
import { EMPTY_LOG_CASE, type LogCase, namesIn } from "../../../../models/boki/fuzz/case.ts";
import type { MutationName } from "../../../../models/boki/protocol/mutations.ts";
import { boki as LOG } from "../../../../models/boki/system.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { runCase as run } from "../../../../scenarios/cases/run-case.ts";
import { passesFor, type ShrinkOptions, shrinkCase as shrink } from "../../../../scenarios/cases/shrink.ts";
import { sizeOf as size } from "../../../../scenarios/cases/size.ts";

const CAMPAIGN = { system: "boki", seed: 3, mutation: "none", calm: false, given: {} };
const runCase = (subject: LogCase) => run(LOG, subject);
const shrinkCase = (subject: LogCase, kind: string, options: ShrinkOptions) =>
  shrink(LOG, subject, kind, options);
const sizeOf = (subject: LogCase) =>
  size(LOG, subject) as Readonly<Record<"faults" | "operations" | "nodes", number>>;
const simplerCases = passesFor(LOG.fuzz);

function firstFailing(mutation: MutationName, name: string): LogCase {
  for (let run = 0; run < 200; run++) {
    const subject = drawCase(LOG, { ...CAMPAIGN, seed: 1, mutation, calm: true }, run);
    if (runCase(subject).counts[name] !== undefined) return subject;
  }
  throw new Error(`no run shows ${mutation}`);
}

describe("shrinking", () => {
  test.each([
    ["readPrevStrict", "R1"],
    ["childStartsAtZero", "R4"],
    ["indexWithoutDedup", "I1"],
    ["evictsUnflushed", "D3"],
    ["progressOverwrites", "M1"],
    ["blockingOnlyOnArrival", "L2"],
  ] as const)("%s, which violates %s, shrinks to a few operations", (mutation, name) => {
    const subject = firstFailing(mutation, name);
    const shrunk = shrinkCase(subject, name, { attempts: 1_000 });
    expect(shrunk.verdict.counts[name]).toBeGreaterThan(0);
    expect(runCase(shrunk.case)).toEqual(shrunk.verdict);
    expect(sizeOf(shrunk.case).operations).toBeLessThanOrEqual(6);
    expect(sizeOf(shrunk.case).nodes).toBeLessThanOrEqual(sizeOf(subject).nodes);
  });

  test("stays within its budget of runs", () => {
    const subject = firstFailing("readPrevStrict", "R1");
    expect(shrinkCase(subject, "R1", { attempts: 12 }).attempts).toBeLessThanOrEqual(12);
  });
});

test("no pass makes a case larger, whichever candidates are accepted", () => {
  for (let run = 0; run < 30; run++) {
    const subject = drawCase(LOG, CAMPAIGN, run);
    const size = sizeOf(subject);
    for (const pass of simplerCases) {
      for (const taken of [true, false]) {
        const candidates = pass(subject);
        let next = candidates.next(false);
        for (let i = 0; next.done !== true && i < 200; i++) {
          const made = sizeOf(next.value);
          expect(made.faults).toBeLessThanOrEqual(size.faults);
          expect(made.operations).toBeLessThanOrEqual(size.operations);
          expect(made.nodes).toBeLessThanOrEqual(size.nodes);
          next = candidates.next(taken);
        }
      }
    }
  }
});

test("a list with one relevant element shrinks to that element", () => {
  const subject: LogCase = {
    ...EMPTY_LOG_CASE,
    mutation: "indexWithoutDedup",
    requests: Array.from({ length: 20 }, (_, i) => ({
      atNanos: 1_000 * i,
      logBook: 1,
      operations: [i === 13 ? { op: "append" as const, tags: [1] } : { op: "checkTail" as const, tag: 1 }],
    })),
  };
  expect(shrinkCase(subject, "I1", { attempts: 500 }).case.requests).toEqual([
    { atNanos: 0, logBook: 1, operations: [{ op: "append", tags: [] }] },
  ]);
});

describe("faults", () => {
  /** Shrinks a case while a predicate holds, without running the case. */
  function reduced(subject: LogCase, fails: (of: LogCase) => boolean): LogCase {
    let best = subject;
    const tried = new Set<string>();
    for (let before: LogCase | undefined; before !== best;) {
      before = best;
      for (const pass of simplerCases) {
        const candidates = pass(best);
        let next = candidates.next(false);
        while (next.done !== true) {
          const text = JSON.stringify(next.value);
          const isTaken = !tried.has(text) && fails(next.value);
          tried.add(text);
          if (isTaken) best = next.value;
          next = candidates.next(isTaken);
          if (sizeOf(best).faults > sizeOf(subject).faults) throw new Error("it grows");
        }
      }
    }
    return best;
  }
  const faultsOf = ({ faults }: LogCase) => [...faults.timed, ...(faults.repeated ?? [])];
  const DRAWN = Array.from({ length: 900 }, (_, run) => drawCase(LOG, { ...CAMPAIGN, seed: 5 }, run, false));

  test("that recur become a single occurrence, with the same number, if that suffices", () => {
    const subject = DRAWN.find(({ faults }) =>
      faults.repeated?.some(({ fault }) => fault.kind === "pause" && fault.of.names!.length > 1),
    )!;
    const pause = subject.faults.repeated!.find(({ fault }) => fault.kind === "pause")!;
    const { faults } = reduced(subject, (of) => faultsOf(of).some(({ number }) => number === pause.number));
    expect(faults.repeated ?? []).toEqual([]);
    expect(faults.timed).toEqual([
      {
        number: pause.number,
        atNanos: 0,
        forNanos: 0,
        fault: { kind: "pause", of: { names: [expect.any(String)] } },
      },
    ]);
  });

  test("that must recur stay recurring", () => {
    const subject = DRAWN.find(({ faults }) => (faults.repeated?.length ?? 0) > 1)!;
    const { faults } = reduced(subject, (of) => (of.faults.repeated?.length ?? 0) > 0);
    expect(faults.timed).toEqual([]);
    expect(faults.repeated).toHaveLength(1);
    expect(faults.repeated![0]).toMatchObject({ fromNanos: 0, everyNanos: { kind: "constant" } });
  });

  test("of disks affect every write if the case still fails", () => {
    const isSpoiling = (of: LogCase) =>
      faultsOf(of).some(({ fault }) => fault.kind === "disk" && fault.rule.corruptShare !== undefined);
    const subject = DRAWN.find(isSpoiling)!;
    const [left, ...more] = faultsOf(reduced(subject, isSpoiling));
    expect(more).toEqual([]);
    expect(left!.fault).toMatchObject({ kind: "disk", rule: { corruptShare: 1 } });
  });

  test("target only nodes that remain in the shrunk cluster", () => {
    for (const subject of DRAWN.slice(0, 60)) {
      const least = Math.max(1, faultsOf(subject).length - 1);
      const small = reduced(subject, (of) => faultsOf(of).length >= least || sizeOf(subject).faults < 2);
      const there = namesIn(small);
      for (const { fault } of faultsOf(small)) {
        for (const name of fault.of.names ?? []) expect(there).toContain(name);
      }
    }
  });
});
