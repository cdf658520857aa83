/** docs/reference/mutations.md, from what the hunts brought home: a part for each system. */

import type { Bug } from "../../models/system/bugs.ts";
import { describeSize } from "../../scenarios/cases/size.ts";
import type { Quarry } from "./hunt.ts";

export interface Entry extends Bug {
  /** As the command takes it, besides the name. */
  readonly id: string;
  readonly name: string;
  readonly isDefect: boolean;
  readonly quarry: Quarry;
}

const HEAD = ["id", "name", "what is wrong", "expected", "broke", "runs until found", "made small", "time"];

/** The cells of an entry's row, as `HEAD` has them. */
export function rowOf({ id, name, says, breaks, quarry: { found, runs, millis } }: Entry): string[] {
  const made = runs.toLocaleString("en-US");
  return [
    id,
    `\`${name}\``,
    says,
    breaks.join(" ") || "nothing",
    found === undefined ? "nothing" : [...new Set([found.first, ...found.names])].join(" "),
    found === undefined ? `none of ${made}` : made,
    found === undefined ? "" : describeSize(found.shrunk),
    `${(millis / 1_000).toFixed(1)} s`,
  ];
}

/** Whether the hunt ended as the bug says. */
export const isAsExpected = ({ breaks, quarry: { found } }: Entry): boolean =>
  (found === undefined) === (breaks.length === 0);

export const PAGE_HEAD = `# Proof that the checkers fire

\`npm run mutations\` writes this page. For each bug that can be switched on, a campaign draws cases (deployments, requests, faults) until
a run breaks something, and makes that case small. The campaign is the same for all and knows nothing of the bug: run i of seed s is the same
whichever bug is on. \`npx bokisim fuzz --system NAME --mutation ID\` or \`--defect ID\` shows any of them.

"Expected" is what the slip leads to by reasoning, "broke" what the run that found it broke, the first thing first.
`;

export const headingOf = (system: string): string => `\n## The system ${system}\n`;

/** What follows the heading. */
export function sectionOf(
  system: string,
  promises: Readonly<Record<string, string>>,
  entries: readonly Entry[],
  { runs, seed }: { readonly runs: number; readonly seed: number },
): string {
  const bugs = entries.filter(({ breaks, isDefect }) => !isDefect && breaks.length > 0);
  const harmless = entries.filter(({ breaks, isDefect }) => !isDefect && breaks.length === 0);
  const defects = entries.filter(({ isDefect }) => isDefect);
  const found = bugs.filter(({ quarry }) => quarry.found !== undefined).length;
  const shown = defects.flatMap(({ id, shownBy }) =>
    shownBy === undefined ? [] : `- ${id} (\`${shownBy.test}\`): ${shownBy.why}.`,
  );
  return [
    `Seed ${seed}, at most ${runs.toLocaleString("en-US")} runs each: ${found} of ${bugs.length} bugs were found.${found < bugs.length ? " The others need a schedule that is rarer than that, which the tests of the model have." : ""}
\`npm run mutations -- --system ${system}\` writes this part alone.`,
    table(bugs),
    ...(harmless.length === 0
      ? []
      : ["These changes keep every promise. None may raise an alarm.", table(harmless)]),
    ...(defects.length === 0
      ? []
      : [
          `### Defects of the released ${system}`,
          "Each alone, everything else as designed.",
          table(defects),
        ]),
    ...(shown.length === 0
      ? []
      : ["Those that alone break nothing in any run are shown by a test of the role:", shown.join("\n")]),
    "What is promised:",
    Object.entries(promises)
      .map(([name, says]) => `- \`${name}\`: ${says}`)
      .join("\n"),
  ]
    .map((part) => `\n${part}\n`)
    .join("");
}

const table = (entries: readonly Entry[]): string =>
  [HEAD, HEAD.map(() => "---"), ...entries.map(rowOf)].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
