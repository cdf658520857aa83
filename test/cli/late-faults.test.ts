import { readFileSync } from "node:fs";
import fc from "fast-check";
import { expect, test } from "vitest";
import { lateFaultsWarning, runCase } from "../../scenarios/cases/run-case.ts";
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

test("the warning counts the faults that the run did not inject", () => {
  const { system, case: base } = openCase(TEXT, "case.yaml");
  const nanos = fc.nat(4).map((each) => each * 100_000);
  const faults = fc.array(fc.tuple(nanos, fc.constantFrom("crash", "pause")), { maxLength: 3 });
  const property = fc.property(faults, nanos, (drawn, healNanos) => {
    const timed = drawn.map(([atNanos, kind], number) => ({
      number,
      atNanos,
      fault: { kind, of: { names: [`worker-${number + 1}`] } },
    }));
    const subject = { ...base, settings: { workers: 3 }, faults: { timed }, healNanos };
    let injected = 0;
    runCase(system, subject, {
      onFaults: (periods) => {
        injected = periods.length;
      },
    });
    expect(Number.parseInt(lateFaultsWarning(subject) ?? "0", 10)).toBe(timed.length - injected);
  });
  fc.assert(property, { seed: 1, numRuns: 40 });
});
