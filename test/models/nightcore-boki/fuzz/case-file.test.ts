/** Case files of Nightcore with Boki's log: those that campaigns have found, and those that users edit. */

import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { OBJECT_MUTATIONS } from "../../../../models/libraries/objects/system.ts";
import { QUEUE_MUTATIONS } from "../../../../models/libraries/queue/checks.ts";
import { beldi, bokiFlow } from "../../../../models/libraries/workflows/system.ts";
import { BUGS } from "../../../../models/nightcore/protocol/mutations.ts";
import { SESSION_BUGS } from "../../../../models/nightcore-boki/mutations.ts";
import { nightcoreBoki as SYSTEM } from "../../../../models/nightcore-boki/system.ts";
import { rulesOf } from "../../../../models/system/fuzz/verdict.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import { openCase } from "../../../../scenarios/systems/open-case.ts";

const FOUND = new URL("found/", import.meta.url);

test.each(readdirSync(FOUND))("%s has no failure", (file) => {
  const verdict = runCase(SYSTEM, openCase(readFileSync(new URL(file, FOUND), "utf8"), file).case);
  expect(verdict.failures).toEqual([]);
  expect(verdict.withinBudget).toBe(true);
});

const open = (fields) =>
  openCase(
    JSON.stringify({ format: "bokisim-case-2", case: { system: "nightcore-boki", ...fields } }),
    "x.yaml",
  ).case;
const load = (operations, more) => ({ requests: [{ count: 1, connections: 1, operations, ...more }] });

test("without aux data, concurrent BokiStore transactions need few reads", () => {
  const change = { op: "objects", action: { does: "change", reads: ["a", "b"], writes: ["a", "b"] } };
  const verdict = runCase(
    SYSTEM,
    open({
      ...load([change, change], { count: 20, connections: 20 }),
      settings: { engineCache: false, propagateAuxData: false },
      functions: [{ name: "f1", language: "go", minWorkers: 20, maxWorkers: 20 }],
    }),
  );
  expect(verdict.failures).toEqual([]);
  expect(verdict.marks.objectsConflicted).toBeGreaterThan(20);
  expect(verdict.events).toBeLessThan(300_000);
});

test.each([
  [load([{ op: "invoke", operations: [] }]), /nested 2 deep, but the case has only 1 function/],
  [load([{ op: "pop" }], { logBook: 1 }), /pop uses a library, which needs logBook 0/],
  [load([{ op: "trim", tag: 0, at: "end" }]), /trim needs tags from 101 to 1000/],
  [load([{ op: "setAuxData", at: "end" }]), /use another logBook/],
  [load([{ op: "workflow", method: "Shop.Bye" }]), /no workflow "Shop.Bye".*Shop.Buy/],
  [{ ...load([]), population: { storages: 1 } }, /as many nodes as it has replicas/],
  [
    { ...load([]), faults: { timed: [{ atNanos: 0, fault: { kind: "pause", of: { part: "boss" } } }] } },
    /unknown role "boss"/,
  ],
])("an inconsistent case is rejected: %#", (fields, message) => {
  expect(() => open(fields)).toThrow(message);
});

test.each([
  [["gateway"], true],
  [["sequencer-1"], true],
  [["sequencer-1", "sequencer-2"], false],
  [["store-tables"], false],
])("a crash of %s is within the fault budget: %s", (names, isWithin) => {
  const timed = [{ atNanos: 0, fault: { kind: "crash", of: { names } } }];
  expect(SYSTEM.fuzz.survives(open({ ...load([]), faults: { timed } }))).toBe(isWithin);
});

test("every bug of the parts has its own name and number, and expects invariants that exist", () => {
  const ofWorkflows = { ...bokiFlow.mutations, ...beldi.mutations };
  const names = [BUGS, SESSION_BUGS, ofWorkflows, OBJECT_MUTATIONS, QUEUE_MUTATIONS].flatMap(Object.keys);
  expect(Object.keys(SYSTEM.mutations).sort()).toEqual(names.sort());
  const bugs = Object.values(SYSTEM.mutations);
  expect(new Set(bugs.map(({ number }) => number)).size).toBe(bugs.length);
  expect(bugs.flatMap(({ breaks }) => breaks).filter((name) => !(name in rulesOf(SYSTEM)))).toEqual([]);
});
