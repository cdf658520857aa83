/** An explanation as text: a sentence, and tables of where the time went, by phase, by what it went by with, and by place. */

import pc from "picocolors";
import type { ExplainedPiece, Explanation, OperationGroup } from "../../scenarios/tracing/explanation.ts";
import { formatCount, formatNanos, formatShare } from "../render/format.ts";
import { numberColumn, type Table, tableOf, textColumn } from "../render/table-description.ts";
import { paragraph, textTable } from "../render/text-table.ts";

/** A row of a table: mean times of the operations of both groups, and how much of the difference it is. */
export interface ExplainedRow {
  readonly name: string;
  readonly slowNanos: number;
  readonly usualNanos: number;
  readonly differenceNanos: number;
  /** Of the difference between the groups; null where they are equally fast. */
  readonly share: number | null;
}

type By = "phase" | "resource" | "place";

const ROWS_SHOWN_MAX = 10;
/** What is less of the difference is not worth a word in the sentence. */
const SHARE_MIN = 0.08;
const CAUSES_MAX = 3;

/** What pieces sum up to by name, what explains the difference first. */
export function explainedRows({ pieces, slow, usual }: Explanation, by: By): ExplainedRow[] {
  const sums = new Map<string, { slowNanos: number; usualNanos: number }>();
  for (const piece of pieces) {
    const sum = sums.get(piece[by]) ?? { slowNanos: 0, usualNanos: 0 };
    sum.slowNanos += piece.slowNanos;
    sum.usualNanos += piece.usualNanos;
    sums.set(piece[by], sum);
  }
  const whole = slow.meanNanos - usual.meanNanos;
  return [...sums]
    .map(([name, { slowNanos, usualNanos }]) => {
      const differenceNanos = slowNanos - usualNanos;
      return {
        name,
        slowNanos,
        usualNanos,
        differenceNanos,
        share: whole === 0 ? null : differenceNanos / whole,
      };
    })
    .sort((a, b) => (b.share ?? b.slowNanos) - (a.share ?? a.slowNanos));
}

export interface ExplanationOptions {
  readonly colour: boolean;
  /** Every phase, and the same time by resource and by place. */
  readonly details: boolean;
}

/** What a terminal shows: a sentence, how sure it is, and the phases that differ most. */
export function renderExplanation(explanation: Explanation, { colour, details }: ExplanationOptions): string {
  const colours = pc.createColors(colour);
  const { scenario, variant } = explanation;
  const named = variant === "base" ? scenario : `${scenario}, ${variant}`;
  const table = (by: By): string =>
    textTable(explainedTable(explanation, by, details ? undefined : ROWS_SHOWN_MAX), colours);
  const more = details
    ? [table("resource"), "", table("place"), ""]
    : [colours.dim("  --details also shows the time by resource and by place."), ""];
  return [
    colours.bold(`${named}: ${explanationTitle(explanation)}`),
    "",
    paragraph(explanationSentence(explanation)),
    "",
    table("phase"),
    "",
    ...more,
    ...factsOf(explanation).map((fact) => colours.dim(paragraph(fact))),
    "",
  ].join("\n");
}

/** `p99 append vs. median` */
export const explanationTitle = ({ operation, slow, usual }: Explanation): string =>
  `${percentileName(slow)} ${operation} vs. ${percentileName(usual)}`;

/** The time of both groups by phase, resource or place. With `rowsMax`, only the largest differences. */
export function explainedTable(explanation: Explanation, by: By, rowsMax?: number): Table {
  const all = explainedRows(explanation, by);
  const rows = rowsMax === undefined ? all : chosen(all, rowsMax);
  const omitted = all.length - rows.length;
  return tableOf(
    `Time by ${by}`,
    rows,
    [
      textColumn(by, ({ name }) => name),
      numberColumn(percentileName(explanation.slow), ({ slowNanos }) => formatNanos(slowNanos)),
      numberColumn(percentileName(explanation.usual), ({ usualNanos }) => formatNanos(usualNanos)),
      numberColumn("difference", ({ differenceNanos }) => signed(differenceNanos)),
      numberColumn("share of difference", ({ share }) => shareText(share)),
    ],
    { notes: omitted === 0 ? [] : [`and ${omitted} smaller difference${omitted === 1 ? "" : "s"}`] },
  );
}

/** The rows that differ most, either way, in their order. */
function chosen(rows: readonly ExplainedRow[], most: number): readonly ExplainedRow[] {
  const large = new Set(
    [...rows].sort((a, b) => Math.abs(b.differenceNanos) - Math.abs(a.differenceNanos)).slice(0, most),
  );
  return rows.filter((row) => large.has(row));
}

/** `The p99 append takes 1.80 ms longer than the median one: 71 % of it is wait for the global cut (sequencer-1), ...` */
export function explanationSentence(explanation: Explanation): string {
  const { operation, slow, usual } = explanation;
  const differenceNanos = slow.meanNanos - usual.meanNanos;
  const other = usual.percentile === 50 ? "the median one" : `the ${percentileName(usual)} one`;
  const head = `The ${percentileName(slow)} ${operation} takes ${formatNanos(Math.abs(differenceNanos))}`;
  if (differenceNanos <= 0) return `${head} less than ${other}.`;
  const causes = explainedRows(explanation, "phase")
    .filter(({ share }) => share! >= SHARE_MIN)
    .slice(0, CAUSES_MAX)
    .map(({ name, share }, i) => {
      const place = mainPlace(explanation.pieces.filter(({ phase }) => phase === name));
      const where = i > 0 || place === undefined ? "" : `, mostly at ${place}`;
      return `${Math.round(share! * 100)} % of it is “${name}”${where}`;
    });
  const [first, ...more] = causes;
  if (first === undefined) return `${head} longer than ${other}, spread evenly over its phases.`;
  return `${head} longer than ${other}: ${[first, ...more.map((each) => each.replace(" of it is", ""))].join("; ")}.`;
}

/** Where most of a difference is; undefined: at no single place. */
function mainPlace(pieces: readonly ExplainedPiece[]): string | undefined {
  const byPlace = new Map<string, number>();
  let whole = 0;
  for (const { place, slowNanos, usualNanos } of pieces) {
    byPlace.set(place, (byPlace.get(place) ?? 0) + slowNanos - usualNanos);
    whole += slowNanos - usualNanos;
  }
  return [...byPlace].find(([, nanos]) => nanos > whole / 2)?.[0];
}

/** How many operations it goes by, and what a reader must know of them. */
export function factsOf({
  operation,
  slow,
  usual,
  completed,
  followed,
  completeShare,
  digestConfirmed,
  digest,
  seed,
}: Explanation): string[] {
  const group = (each: OperationGroup): string =>
    `${formatCount(each.operations)} operations around ${withArticle(each)} (${formatNanos(each.minNanos)} to ${formatNanos(each.maxNanos)}, mean ${formatNanos(each.meanNanos)})`;
  const some = followed < completed ? `, of which ${formatCount(followed)} were traced` : "";
  return [
    `Compares ${group(slow)} with ${group(usual)}, of ${formatCount(completed)} ${pluralOf(operation)}${some}. Seed ${seed}, digest ${digest}${digestConfirmed === true ? ", as in the result" : ""}.`,
    ...(completeShare < 1
      ? [
          `${formatShare(1 - completeShare)} of them could not be traced back to their start; that part of their time is missing here.`,
        ]
      : []),
  ];
}

/** `appends`; names such as `readPrev` and `call writers` stay as they are. */
const pluralOf = (operation: string): string =>
  ["append", "request", "trim"].includes(operation) ? `${operation}s` : `${operation} operations`;

/** `p99`, `median` */
export const percentileName = ({ percentile }: Pick<OperationGroup, "percentile">): string =>
  percentile === 50 ? "median" : `p${String(percentile)}`;

export const withArticle = (group: Pick<OperationGroup, "percentile">): string =>
  group.percentile === 50 ? "the median" : percentileName(group);

/** `-5.9 %`, and no sign where there is nothing. */
export const shareText = (share: number | null): string =>
  share === null ? "–" : formatShare(Math.abs(share) < 0.0005 ? 0 : share);

/** `+184.0 us` */
export const signed = (nanos: number): string => `${nanos < 0 ? "−" : "+"}${formatNanos(Math.abs(nanos))}`;
