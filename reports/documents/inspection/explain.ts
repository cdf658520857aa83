/** The text of an explanation: a summary sentence, and tables of the time by phase, resource and location. */

import pc from "picocolors";
import type { ExplainedPiece, Explanation, OperationGroup } from "../../../scenarios/tracing/explanation.ts";
import { countedPlain } from "../../../sim/counts.ts";
import { formatCount, formatNanos, formatShare } from "../../render/format.ts";
import { numberColumn, type Table, tableOf, textColumn } from "../../render/table-description.ts";
import { paragraph, textTable } from "../../render/text-table.ts";

/** The mean time that the slow and the typical operations spend on one phase, resource or location. */
export interface ExplainedRow {
  readonly name: string;
  readonly slowNanos: number;
  readonly usualNanos: number;
  readonly differenceNanos: number;
  /** This row's fraction of the total difference, or null if both groups are equally fast. */
  readonly share: number | null;
}

type By = "phase" | "resource" | "place";

const TITLES: Readonly<Record<By, string>> = { phase: "phase", resource: "resource", place: "location" };

const ROWS_SHOWN_MAX = 10;
/** The summary sentence omits phases that explain less than this fraction of the difference. */
const SHARE_MIN = 0.08;
const CAUSES_MAX = 3;

/** Sums the pieces by phase, resource or location, sorted by their contribution to the difference. */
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
  /** Whether to show every phase, and also the time by resource and by location. */
  readonly details: boolean;
}

/** Renders the terminal report: the summary, the phases that differ most, and the sample sizes. */
export function renderExplanation(explanation: Explanation, { colour, details }: ExplanationOptions): string {
  const colours = pc.createColors(colour);
  const { scenario, variant } = explanation;
  const named = variant === "base" ? scenario : `${scenario}, ${variant}`;
  const table = (by: By): string =>
    textTable(explainedTable(explanation, by, details ? undefined : ROWS_SHOWN_MAX), colours);
  const more = details
    ? [table("resource"), "", table("place"), ""]
    : [colours.dim("  --details also shows the time by resource and by location."), ""];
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

/** Returns a title such as `p99 append vs. median`. */
export const explanationTitle = ({ operation, slow, usual }: Explanation): string =>
  `${percentileName(slow)} ${operation} vs. ${percentileName(usual)}`;

/** The time of both groups by phase, resource or location. With `rowsMax`, only the largest differences. */
export function explainedTable(explanation: Explanation, by: By, rowsMax?: number): Table {
  const all = explainedRows(explanation, by);
  const rows = rowsMax === undefined ? all : chosen(all, rowsMax);
  const omitted = all.length - rows.length;
  return tableOf(
    `Time by ${TITLES[by]}`,
    rows,
    [
      textColumn(TITLES[by], ({ name }) => name),
      numberColumn(percentileName(explanation.slow), ({ slowNanos }) => formatNanos(slowNanos)),
      numberColumn(percentileName(explanation.usual), ({ usualNanos }) => formatNanos(usualNanos)),
      numberColumn("difference", ({ differenceNanos }) => signed(differenceNanos)),
      numberColumn("share of difference", ({ share }) => shareText(share)),
    ],
    { notes: omitted === 0 ? [] : [`and ${countedPlain(omitted, "smaller difference")}`] },
  );
}

/** Returns the rows with the largest absolute differences, in their original order. */
function chosen(rows: readonly ExplainedRow[], most: number): readonly ExplainedRow[] {
  const large = new Set(
    [...rows].sort((a, b) => Math.abs(b.differenceNanos) - Math.abs(a.differenceNanos)).slice(0, most),
  );
  return rows.filter((row) => large.has(row));
}

/** Returns the summary: how much slower the slow operations are, and the phases that contribute most. */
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
      return `“${name}” (${Math.round(share! * 100)}% of the difference${where})`;
    });
  const [first, ...more] = causes;
  if (first === undefined) return `${head} longer than ${other}, spread evenly over its phases.`;
  return `${head} longer than ${other}. Main cause${more.length === 0 ? "" : "s"}: ${[first, ...more.map((each) => each.replace(" of the difference", ""))].join(", ")}.`;
}

/** Returns the location that accounts for more than half of a difference, if there is one. */
function mainPlace(pieces: readonly ExplainedPiece[]): string | undefined {
  const byPlace = new Map<string, number>();
  let whole = 0;
  for (const { place, slowNanos, usualNanos } of pieces) {
    byPlace.set(place, (byPlace.get(place) ?? 0) + slowNanos - usualNanos);
    whole += slowNanos - usualNanos;
  }
  return [...byPlace].find(([, nanos]) => nanos > whole / 2)?.[0];
}

/** Returns the footnotes: the sample sizes, the seed and digest, and a warning about incomplete paths. */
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
  designCaveats = [],
}: Explanation): string[] {
  const group = (each: OperationGroup): string =>
    `${formatCount(each.operations)} operations near ${withArticle(each)} (${formatNanos(each.minNanos)} to ${formatNanos(each.maxNanos)}, mean ${formatNanos(each.meanNanos)})`;
  const some = followed < completed ? `, of which ${formatCount(followed)} were traced` : "";
  return [
    `Compares ${group(slow)} with ${group(usual)}, out of ${formatCount(completed)} ${operation} operations${some}. Seed ${seed}, digest ${digest}${digestConfirmed === true ? " (matches the result)" : ""}.`,
    ...designCaveats,
    ...(completeShare < 1
      ? [
          `${formatShare(1 - completeShare)} of these operations could not be traced back to their start, so the earliest part of their latency is not broken down.`,
        ]
      : []),
  ];
}

/** Returns a name such as `p99` or `median`. */
export const percentileName = ({ percentile }: Pick<OperationGroup, "percentile">): string =>
  percentile === 50 ? "median" : `p${String(percentile)}`;

export const withArticle = (group: Pick<OperationGroup, "percentile">): string =>
  group.percentile === 50 ? "the median" : percentileName(group);

/** Formats a fraction such as `−5.9%`. A value that rounds to zero has no sign. */
export const shareText = (share: number | null): string =>
  share === null ? "–" : formatShare(Math.abs(share) < 0.0005 ? 0 : share);

/** Formats a signed duration such as `+184.0 us`. */
export const signed = (nanos: number): string => `${nanos < 0 ? "−" : "+"}${formatNanos(Math.abs(nanos))}`;
