/** Counts how many values of the talks the model matches, for the validation page. */

import Papa from "papaparse";
import { table } from "../../build/docs/markdown.ts";
import { closeShare, medianError, percent } from "../../build/published/agreement.ts";
import type { ComparedRow } from "../../build/published/talk-comparison.ts";
import { EXPERIMENTS, type TalkRow } from "../../build/published/talk-rows.ts";
import type { Counted } from "./withheld.ts";

export const TALKS_FILE = "docs/results/talks.csv";

const KINDS = {
  withheld: "withheld",
  known: "known set-up",
  guess: "guessed set-up",
  calibration: "calibration points",
} as const;

const ofKind = (rows: readonly Counted[], kind: string): Counted[] => rows.filter((row) => row.kind === kind);

export function talksTable(rows: readonly Counted[]): string {
  const cells = (selected: readonly Counted[]): string[] =>
    Object.keys(KINDS).flatMap((kind) => {
      const own = ofKind(selected, kind);
      return own.length === 0 ? ["", ""] : [closeShare(own), percent(medianError(own))];
    });
  const experiments = [...new Set(Object.values(EXPERIMENTS))];
  return table(
    ["experiment", ...Object.values(KINDS).flatMap((kind) => [`${kind}: within tolerance`, "median error"])],
    [
      ["all", ...cells(rows)].map((cell) => cell && `**${cell}**`),
      ...experiments.map((name) => [
        name,
        ...cells(rows.filter(({ scenario }) => EXPERIMENTS[scenario] === name)),
      ]),
    ],
  );
}

/** Lists every value of the talks with its simulated counterpart, or with the reason why it has none. */
export function talksCsv(rows: readonly (TalkRow & Partial<ComparedRow>)[]): string {
  const records = rows.map((row) => ({
    slide: row.slide,
    scenario: row.scenario,
    variant: row.variant,
    at: row.from === "" ? row.load : `${row.from} to ${row.until}`,
    metric:
      row.what || [row.metric, row.statistic, row.baseline && `to ${row.baseline}`].filter(Boolean).join(" "),
    published: row.value,
    simulated:
      row.simulated === undefined
        ? ""
        : Number(row.simulated.toPrecision(4)) + row.value.replace(/^[\d.]+/, ""),
    error: row.difference?.toFixed(6) ?? "",
    within: row.isClose === undefined ? "" : row.isClose ? "yes" : "no",
    kind: row.kind,
    reason: row.reason,
  }));
  return `${Papa.unparse(records, { newline: "\n" })}\n`;
}
