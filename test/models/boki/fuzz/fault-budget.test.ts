/** Tests which faults count as permanent loss of state, and how many of them the fault budget allows. */

import { describe, expect, test } from "vitest";
import { type Case, EMPTY_CASE, isWithinBudget } from "../../../../scenarios/systems/boki/legacy-cases.ts";
import type { DiskRule, Fault } from "../../../../sim/faults/fault.ts";

/** Three nodes of each role with three replicas of everything, so two storage nodes may lose their state. */
function within(faults: readonly Fault[], changes: Partial<Case> = {}): boolean {
  const timed = faults.map((fault) => ({ atNanos: 0, fault }));
  return isWithinBudget({ ...EMPTY_CASE, faults: { timed }, ...changes });
}

const disks = (count: number, rule: DiskRule): Fault[] =>
  Array.from({ length: count }, (_, i) => ({ kind: "disk", of: { names: [`storage-${i + 1}`] }, rule }));
const crashes = (...names: string[]): Fault[] =>
  names.map((name) => ({ kind: "crash", of: { names: [name] }, wholeHost: true }));
const JOURNAL: Partial<Case> = { boki: { journal: true } };

describe("among three storage replicas", () => {
  test.each<[string, DiskRule]>([
    ["spoil writes", { corruptShare: 0.1 }],
    ["forget writes", { unsyncedLossShare: 1 }],
  ])("two disks may %s, with or without a journal, but three may not", (_, rule) => {
    for (const changes of [{}, JOURNAL]) {
      expect(within(disks(2, rule), changes)).toBe(true);
      expect(within(disks(3, rule), changes)).toBe(false);
    }
  });

  test.each<[string, DiskRule]>([
    ["are slow", { slowdown: 100 }],
    ["stand still", { stalled: true }],
    ["are full", { full: true }],
    ["refuse writes", { writeErrorShare: 1 }],
    ["fail to read", { readErrorShare: 1 }],
    ["tear what nobody counts on", { tornShare: 1 }],
  ])("any number of disks is within the budget if they %s", (_, rule) => {
    expect(within(disks(3, rule))).toBe(true);
  });

  test("no disk may misdirect writes, because that goes undetected", () => {
    expect(within(disks(1, { misdirectedShare: 0.1 }))).toBe(false);
  });

  test("crashed nodes count together with damaged disks, unless the journal is enabled", () => {
    const spoilt = disks(2, { corruptShare: 1 });
    expect(within([...spoilt, ...crashes("storage-2")])).toBe(true);
    expect(within([...spoilt, ...crashes("storage-3")])).toBe(false);
    expect(within([...spoilt, ...crashes("storage-3")], JOURNAL)).toBe(true);
  });
});

test("a recurring fault counts the same as a single fault", () => {
  const repeated = crashes("sequencer-1", "sequencer-2").map((fault) => ({
    fromNanos: 0,
    everyNanos: { kind: "constant", value: 1 } as const,
    lengthNanos: { kind: "constant", value: 1 } as const,
    fault,
  }));
  expect(within([], { faults: { timed: [], repeated: repeated.slice(1) } })).toBe(true);
  expect(within([], { faults: { timed: [], repeated } })).toBe(false);
});

test("all engines may crash only if indexes are rebuilt", () => {
  const all = crashes("engine-1", "engine-2", "engine-3");
  expect(within(all, { boki: { indexRebuild: true } })).toBe(true);
  expect(within(all, { boki: { indexRebuild: false } })).toBe(false);
});

test("all sequencers may restart only one at a time", () => {
  const every = (gapNanos: number) => {
    const timed = crashes("sequencer-1", "sequencer-2", "sequencer-3").map((fault, i) => ({
      atNanos: i * gapNanos,
      forNanos: 1_000_000,
      fault,
    }));
    return isWithinBudget({ ...EMPTY_CASE, faults: { timed } });
  };
  expect(every(1_000_000_000)).toBe(true);
  expect(every(2_000_000)).toBe(false);
});
