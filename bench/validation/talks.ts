/** Counts how many values of the talks the model matches, for the validation page and the README. */

import Papa from "papaparse";
import { table } from "../../build/docs/markdown.ts";
import { closeCount, closeOf, type Judged, medianError, percent } from "../../build/published/agreement.ts";
import type { ComparedRow } from "../../build/published/talk-comparison.ts";
import { EXPERIMENTS, type Kind, type TalkRow } from "../../build/published/talk-rows.ts";

export const TALKS_FILE = "docs/results/talks.csv";

type Counted = Judged & Pick<TalkRow, "scenario" | "kind">;

const KINDS = { known: "known set-up", guess: "guessed set-up", calibration: "calibration points" } as const;

const ofKind = (rows: readonly Counted[], kind: string): Counted[] => rows.filter((row) => row.kind === kind);

const share = (rows: readonly Judged[]): string =>
  `${closeOf(rows)} (${percent(closeCount(rows) / rows.length)})`;

export function talksTable(rows: readonly Counted[]): string {
  const cells = (selected: readonly Counted[]): string[] =>
    Object.keys(KINDS).flatMap((kind) => {
      const own = ofKind(selected, kind);
      return own.length === 0 ? ["", ""] : [share(own), percent(medianError(own))];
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

/** The README's statement of accuracy. */
export function accuracyText(rows: readonly Counted[]): string {
  const [known, guess] = (["known", "guess"] satisfies Kind[]).map((kind) => ofKind(rows, kind));
  return [
    `**Of the values in the authors' talks that the model was never tuned on, ${share(known!)} are within tolerance**`,
    `where we know the set-up, with a median error of ${percent(medianError(known!))}. Where we had to guess the set-up, ${share(guess!)} are,`,
    `with a median error of ${percent(medianError(guess!))}. The tolerance is 10%, or 25% for a tail latency.`,
  ].join("\n");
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
