import { readFileSync } from "node:fs";
import fc from "fast-check";
import { expect, test } from "vitest";
import { planWarnings } from "../../scenarios/cases/plan-warnings.ts";
import { runCase } from "../../scenarios/cases/run-case.ts";
import { openCase } from "../../scenarios/systems/open-case.ts";
import { folderWith } from "../package/folder.ts";
import { command } from "./command.ts";

const TEXT = readFileSync("docs/transcripts/re-execution.yaml", "utf8");

test.each(["run", "replay", "validate"])("%s warns of a case's fault that never starts", async (name) => {
  const folder = folderWith({ "late.yaml": TEXT.replace(/ {2}healNanos.*/, ""), "fine.yaml": TEXT });
  expect(await command(folder, [name, "late.yaml"])).toMatchObject({
    status: 0,
    err: expect.stringContaining("1 fault is not injected"),
  });
  expect(await command(folder, [name, "fine.yaml"])).toMatchObject({ status: 0, err: "" });
});

const { system, case: base } = openCase(TEXT, "case.yaml");
const faultOf = (kind, worker) => ({ kind, of: { names: [`worker-${worker}`] } });
const LOSS = { number: 9, atNanos: 0, fault: faultOf("crash", 4) };

function periodsOf(subject) {
  const all = [];
  runCase(system, subject, { onFaults: (periods) => all.push(...periods) });
  return all;
}

test("the warning counts the faults that never started or lasted no time", () => {
  const nanos = fc.nat(4).map((each) => each * 100_000);
  const faults = fc.array(fc.tuple(nanos, fc.constantFrom("crash", "pause")), { maxLength: 3 });
  const property = fc.property(faults, nanos, fc.boolean(), (drawn, healNanos, losesNode) => {
    const timed = drawn.map(([atNanos, kind], number) => ({
      number,
      atNanos,
      fault: faultOf(kind, number + 1),
    }));
    const staysDown = losesNode && healNanos > 0 ? ["worker-4"] : [];
    if (staysDown.length > 0) timed.push(LOSS);
    const subject = { ...base, settings: { workers: 4 }, faults: { timed }, healNanos, staysDown };
    const periods = periodsOf(subject);
    const lasting = periods.filter(({ fromNanos, untilNanos }) => untilNanos !== fromNanos);
    const [warning = "0"] = planWarnings(subject);
    expect(Number.parseInt(warning, 10)).toBe(timed.length - lasting.length);
    if (warning.includes("not injected")) expect(periods).toEqual(lasting);
  });
  fc.assert(property, { seed: 1, numRuns: 100 });
});

test("a permanent crash after the end of the run gets a warning", () => {
  const faults = { timed: [{ ...LOSS, atNanos: 3_600e9 }] };
  const subject = { ...base, settings: { workers: 4 }, faults, staysDown: ["worker-4"] };
  expect(periodsOf(subject)).toEqual([]);
  expect(planWarnings(subject)).toHaveLength(1);
});

test.each([false, true])("staysDown gets a warning if its node restarts (recurring fault: %s)", (recurs) => {
  const length = { kind: "constant", value: 500_000 };
  const repeated = recurs
    ? [{ fromNanos: 0, everyNanos: length, lengthNanos: length, fault: faultOf("pause", 1) }]
    : [];
  const subject = {
    ...base,
    settings: { workers: 4 },
    faults: { timed: [LOSS], repeated },
    staysDown: ["worker-4"],
  };
  expect(periodsOf(subject)[0].untilNanos !== undefined).toBe(recurs);
  expect(planWarnings(subject)).toHaveLength(Number(recurs));
});

test.each([500_000, 1_999_999, 2_000_000, 9_000_000])(
  "a fault every %i ns gets a warning if it never occurs",
  (value) => {
    const gap = { kind: "constant", value };
    const repeated = [{ fromNanos: 0, everyNanos: gap, lengthNanos: gap, fault: faultOf("pause", 1) }];
    const subject = { ...base, faults: { timed: [], repeated } };
    expect(planWarnings(subject)).toHaveLength(Number(periodsOf(subject).length === 0));
  },
);

test.each(["worker-4", "worker-1", "wroker-4"])(
  "staysDown: [%s] gets a warning if no node stays down",
  (name) => {
    const subject = { ...base, settings: { workers: 4 }, faults: { timed: [LOSS] }, staysDown: [name] };
    expect(planWarnings(subject)).toHaveLength(Number(periodsOf(subject)[0].untilNanos !== undefined));
  },
);
