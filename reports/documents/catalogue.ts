/** Renders the built-in scenarios for a terminal. */

import pc from "picocolors";
import { type CatalogueEntry, systemIn } from "../../scenarios/format/catalogue.ts";
import { approximateTime } from "../../scenarios/format/catalogue-record.ts";
import { paragraph } from "../render/text-table.ts";

/** The first pattern that matches `SYSTEM NAME` decides a scenario's group. */
const GROUPS: readonly (readonly [title: string, pattern: RegExp])[] = [
  ["Validation points", / validation-/],
  ["The published experiments and code", / published-/],
  ["Textbook protocols", /^(abd|paxos|two-phase-commit) /],
  ["Other logs and replicated state machines", /^(corfu|erwin|raft|scalog|replicated-\w+) | logs-/],
  ["Functions on the log: workflows, objects and queues", /^nightcore-boki /],
  ["Nightcore and its baselines", /^(nightcore|rpc|openfaas|lambda) /],
  ["Boki's log", /^boki /],
  ["Other systems", /^/],
];

const USAGE =
  "`bokisim run NAME` runs a scenario, and `bokisim init NAME` copies it. Times are approximate CPU times.";
const TIME_COLUMNS = 6;

/** The recommended scenarios come last, because a terminal keeps only the end of a long list in view. */
export function renderCatalogue(
  recommended: readonly CatalogueEntry[],
  others: readonly CatalogueEntry[],
  columns: number,
  colour: boolean,
): string {
  const { bold } = pc.createColors(colour);
  const section = (title: string, entries: readonly CatalogueEntry[] = []): string[] =>
    entries.length === 0 ? [] : [`${bold(paragraph(title, "", columns))}\n${rowsOf(entries, columns)}`];
  const groups = Map.groupBy(others, groupOf);
  const sections = [
    ...GROUPS.flatMap(([title]) => section(title, groups.get(title))),
    ...section("Start with these", recommended),
  ];
  return `${sections.join("\n\n")}\n${paragraph(USAGE, "", columns)}\n`;
}

/** Returns the advice that follows a plain list. */
export const catalogueHints = (recommended: readonly CatalogueEntry[], columns: number): string =>
  paragraph(`Start with ${recommended.map(({ name }) => name).join(", ")}. ${USAGE}`, "", columns);

function groupOf(entry: CatalogueEntry): string {
  const key = `${systemIn(entry)} ${entry.name}`;
  return GROUPS.find(([, pattern]) => pattern.test(key))![0];
}

/** Wraps the summaries. A name that would leave them too little room gets a line of its own. */
function rowsOf(entries: readonly CatalogueEntry[], columns: number): string {
  const width = Math.max(
    0,
    ...entries.map(({ name }) => name.length).filter((length) => length <= columns / 3),
  );
  return entries
    .map(({ name, summary, cpuSeconds }) => {
      const fits = name.length <= width;
      const start = `  ${(fits ? name : "").padEnd(width)} ${approximateTime(cpuSeconds).padStart(TIME_COLUMNS)}  `;
      const text = paragraph(summary, " ".repeat(start.length), columns).trimStart();
      return `${fits ? "" : `  ${name}\n`}${start}${text}`;
    })
    .join("\n");
}
