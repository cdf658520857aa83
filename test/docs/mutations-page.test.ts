/** docs/reference/mutations.md is what `npm run mutations` wrote: a row for every mutation and every defect, as the code has them. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { DEFECTS } from "../../models/boki/protocol/defects.ts";
import { MUTATIONS } from "../../models/boki/protocol/mutations.ts";
import type { Bug } from "../../models/system/bugs.ts";
import { definedNames } from "../../scenarios/systems/defined/known.ts";
import { caseSystems, systemOf } from "../../scenarios/systems/targets.ts";

const whole = readFileSync("docs/reference/mutations.md", "utf8");
const [, page = ""] = whole.split("\n## The system boki\n");
const rows = new Map(
  [...page.matchAll(/^\| (\w+) \| `(\w+)` \| ([^|]*) \| ([^|]*) \| ([^|]*) \|(?: [^|]* \|){3}$/gm)].map(
    ([, id, name, says, expected, broke]) => [`${id} ${name}`, { says, expected, broke }],
  ),
);
const bugs: readonly (readonly [string, Bug])[] = [
  ...Object.entries(MUTATIONS).map(([name, bug]) => [`B${bug.number} ${name}`, bug] as const),
  ...Object.entries(DEFECTS).map(([id, bug]) => [`${id} ${bug.name}`, bug] as const),
];

test.each(bugs)("%s has its row, as the code has it", (id, { says, breaks }) => {
  expect(rows.get(id)).toMatchObject({ says, expected: breaks.join(" ") || "nothing" });
});

test.each(definedNames())("the part of %s has all of its bugs", (system) => {
  const [part = ""] = whole.split(`\n## The system ${system}\n`)[1]!.split("\n## ");
  for (const [name, { says, breaks }] of Object.entries(systemOf({ system }).bugs))
    expect(part).toContain(`| \`${name}\` | ${says} | ${breaks.join(" ") || "nothing"} |`);
});

test("the README gives the number of mutations that break an invariant", () => {
  const mutations = caseSystems.names.flatMap((system) => Object.values(systemOf({ system }).bugs));
  const count = mutations.filter(({ breaks }) => breaks.length > 0).length;
  expect(readFileSync("README.md", "utf8")).toContain(`${count} bugs`);
});

test("what keeps every promise raised no alarm, and nearly everything else was found", () => {
  const found = bugs.filter(([id]) => rows.get(id)!.broke !== "nothing");
  expect(found.filter(([, { breaks }]) => breaks.length === 0)).toEqual([]);
  expect(found.length).toBeGreaterThanOrEqual(70);
});

test("a defect that alone breaks nothing is shown by a test", () => {
  for (const [id, { breaks, shownBy }] of Object.entries<Bug>(DEFECTS)) {
    expect(shownBy === undefined, id).toBe(breaks.length > 0);
    if (shownBy !== undefined)
      expect(readFileSync(shownBy.test, "utf8"), id).toMatch(new RegExp(`\\b${id}\\b`));
  }
});
