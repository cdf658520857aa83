/**
 * `npm run mutations`: hunts every bug that can be switched on with one and the same campaign, prints the table, and writes it to docs/reference/mutations.md.
 *
 *     npm run mutations -- [--runs 1000] [--jobs J] [--seed 1] [--system NAME] [--only NAME]...
 *
 * With `--system` only the part of this system is hunted and written anew. With `--only` nothing is written. Exit status 1: a bug was not found, or
 * a change that keeps every promise raised an alarm.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import type { Campaign } from "../../models/system/fuzz/case.ts";
import { caseSystems, systemOf } from "../../scenarios/systems/targets.ts";
import { eachOf } from "../runner/each-of.ts";
import { threads } from "../runner/threads.ts";
import { CAMPAIGN } from "./campaign-work.ts";
import type { Quarry } from "./hunt.ts";
import { type Entry, headingOf, isAsExpected, PAGE_HEAD, rowOf, sectionOf } from "./mutations-page.ts";

const PAGE = "docs/reference/mutations.md";
/** How many runs of a system take as long as one of the log, about. */
const RUNS_FACTOR: Readonly<Record<string, number>> = { boki: 1, nightcore: 5 };
const RUNS_FACTOR_OTHERS = 10;

const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "1000" },
    jobs: { type: "string", default: String(availableParallelism()) },
    seed: { type: "string", default: "1" },
    system: { type: "string", default: "" },
    only: { type: "string", multiple: true, default: [] },
    shrink: { type: "string", default: "4000" },
  },
});
const seed = Number(values.seed);

type Wanted = Omit<Entry, "quarry"> & { readonly campaign: Campaign };

function bugsOf(system: string): Wanted[] {
  const { bugs, defects = {} } = systemOf({ system });
  const campaign = { system, seed, mutation: "none", calm: false, given: {} };
  return [
    ...Object.entries(bugs).map(([name, bug], i) => ({
      ...bug,
      id: `B${bug.number ?? i + 1}`,
      name,
      isDefect: false,
      campaign: { ...campaign, mutation: name },
    })),
    ...Object.entries(defects).map(([id, bug]) => ({
      ...bug,
      id,
      isDefect: true,
      campaign: { ...campaign, given: { defects: [id] } },
    })),
  ];
}

const before = readFileSync(PAGE, "utf8");
const headings = caseSystems.names.map(headingOf);
/** What stands there behind a heading. */
function partOf(heading: string): string {
  const at = before.indexOf(heading);
  const from = at < 0 ? before.length : at + heading.length;
  const ends = headings.map((each) => before.indexOf(each, from)).filter((end) => end >= 0);
  return before.slice(from, Math.min(before.length, ...ends));
}

const missed: string[] = [];
let page = PAGE_HEAD;
for (const system of caseSystems.names) {
  page += headingOf(system);
  if (values.system !== "" && values.system !== system) {
    page += partOf(headingOf(system));
    continue;
  }
  const runs = Number(values.runs) * (RUNS_FACTOR[system] ?? RUNS_FACTOR_OTHERS);
  const wanted = bugsOf(system).filter(
    ({ id, name }) => values.only.length === 0 || values.only.includes(id) || values.only.includes(name),
  );
  const entries: Entry[] = [];
  await eachOf(wanted, Number(values.jobs), async ({ campaign, ...bug }, _, index) => {
    const task = { kind: "hunt", campaign, runs, shrinkAttempts: Number(values.shrink) } as const;
    const entry = { ...bug, quarry: (await threads.perform(CAMPAIGN, task)) as Quarry };
    console.log(rowOf(entry).join("  "));
    entries[index] = entry;
  });
  page += sectionOf(system, systemOf({ system }).promises, entries, { runs, seed });
  missed.push(...entries.filter((entry) => !isAsExpected(entry)).map(({ id }) => `${system} ${id}`));
}

if (values.only.length === 0) writeFileSync(PAGE, page);
else if (missed.length === 0) console.log("all as expected");
if (missed.length > 0) {
  console.log(`not as expected: ${missed.join(", ")}`);
  process.exitCode = 1;
}
