import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { BUGS, modelOf, urlOf } from "../../bench/bugs/bugs.ts";
import { standardSystem } from "../../models/public/standardize.ts";
import { userSystem, withSystem } from "../../models/registry.ts";
import { runExploredCase } from "../../scenarios/cases/explored-case.ts";
import { openExploredCase } from "../../scenarios/systems/open-explored-case.ts";

/** Registers the model only for the replay, because other test files share this process and its registry. */
async function replay(bug, { isCorrected }) {
  const { default: definition } = await import(urlOf(bug).href);
  const file = `schedules/${bug.mutation}.yaml`;
  const text = readFileSync(new URL(file, urlOf(bug)), "utf8");
  return withSystem(userSystem(standardSystem(definition)), () => {
    const opened = openExploredCase(isCorrected ? text.replace(/^ {2}mutation: .*\n/m, "") : text, file);
    expect(opened.case.system).toBe(`bugs-${modelOf(bug)}`);
    return runExploredCase(opened.system, opened.case);
  });
}

describe.each(BUGS)("the schedule of $mutation", (bug) => {
  test("violates an invariant with the bug", async () => {
    const { failures, mismatch } = await replay(bug, { isCorrected: false });
    expect(mismatch).toBeUndefined();
    expect(failures).not.toEqual([]);
    for (const { name } of failures) expect(bug.breaks).toContain(name);
  });

  // The corrected version may send other messages, so this replay may stop before the end of the schedule.
  test("violates nothing without the bug", async () => {
    const { failures } = await replay(bug, { isCorrected: true });
    expect(failures).toEqual([]);
  });
});
