/** The report on the terminal: what a person reads after a run, at most 110 columns wide. */

import pc from "picocolors";
import type { ScenarioResult, VariantResult } from "../../experiments/run/result.ts";
import { showable } from "../../scenarios/format/characters.ts";
import { type Answer, answerOf, verdictOf } from "../documents/answer.ts";
import { comparedCostRows } from "../documents/fault-costs.ts";
import { formatMeasured } from "../documents/measured.ts";
import { measurementRows, measurementSummary } from "../documents/measurements.ts";
import { briefSections, rowsTable, variantSections } from "../documents/table-variant.ts";
import {
  distinctOperations,
  givenText,
  mainOperation,
  measuredText,
  onlyVariant,
  settingsText,
  stoppedText,
} from "../documents/variant.ts";
import { estimateLatency, estimatePerSecond, formatCount, formatNanos, onOneLine } from "./format.ts";
import { type Colours, left, paragraph, right, shortened, textTable, wrapped } from "./text-table.ts";

export interface TableOptions {
  /** Whether escape sequences for colours may be written; the caller knows the terminal and NO_COLOR. */
  readonly colour: boolean;
  /** Everything that was measured, of each variant; otherwise what answers the question, in some 25 lines. */
  readonly details: boolean;
}

const NAME_LENGTH_MAX = 30;
/** With more rows than this a comparison has the main operation of each variant, and those that the scenario expects something of. */
const COMPARED_ROWS_MAX = 12;
const FAILURES_SHOWN_MAX = 8;

/** Renders the whole report; ends with a line feed. */
export function renderTable(result: ScenarioResult, options: TableOptions): string {
  const colours = pc.createColors(options.colour);
  const { details } = options;
  const [only, ...others] = result.variants;
  const sections = [
    header(result, colours),
    answer(answerOf(result), colours),
    failures(result, details, colours),
  ];
  if (others.length > 0) {
    const costs = comparedCostRows(result);
    if (costs !== undefined) sections.push(rowsTable(costs, colours));
    sections.push(comparison(result, details, colours));
  } else if (only !== undefined && !details) sections.push(...briefSections(only, colours));
  if (details) {
    for (const variant of result.variants) {
      if (others.length > 0) sections.push(variantTitle(variant, colours), paragraph(variant.bottleneck));
      sections.push(...variantSections(variant, result, colours));
    }
  }
  sections.push(measurements(result, colours));
  if (!details) sections.push(colours.dim("  --details shows everything that was measured."));
  return `${sections.filter((section) => section !== "").join("\n\n")}\n`;
}

function header(result: ScenarioResult, colours: Colours): string {
  const replications = result.variants[0]?.replications ?? 0;
  const given = givenText(result);
  const facts = [
    showable(result.file),
    ...onlyVariant(result),
    `seed ${result.seed}`,
    `${replications} replication${replications === 1 ? "" : "s"}`,
    measuredText(result),
    ...(result.checked ? ["checked mode"] : []),
  ];
  return [
    colours.bold(result.scenario),
    ...(result.summary === "" ? [] : [paragraph(result.summary)]),
    colours.dim(paragraph(facts.join(" · "))),
    ...(given === "" ? [] : [paragraph(`changed: ${given}`)]),
    ...(result.stopped === undefined ? [] : [colours.yellow(paragraph(stoppedText(result)))]),
  ].join("\n");
}

const MARKS = { held: "✔", failed: "✘", untested: "•" } as const;

function answer({ verdict, sentences }: Answer, colours: Colours): string {
  const paint = { held: colours.green, failed: colours.red, untested: colours.yellow }[verdict];
  const [first = "", ...others] = sentences.map((each) => paragraph(each));
  return [`${paint(MARKS[verdict])} ${first.trimStart()}`, ...others].join("\n");
}

function variantTitle(variant: VariantResult, colours: Colours): string {
  const settings = settingsText(variant);
  const title = colours.bold(colours.underline(`variant ${variant.variant}`));
  return settings === "" ? title : `${title}\n${colours.dim(paragraph(settings))}`;
}

/** A line for each variant and operation; the variant's name only where it changes. */
function comparison(result: ScenarioResult, details: boolean, colours: Colours): string {
  const all = result.variants.map((variant) => ({ variant, operations: distinctOperations(variant) }));
  const count = all.reduce((sum, { operations }) => sum + operations.length, 0);
  const isBrief = !details && count > COMPARED_ROWS_MAX;
  const main = mainOperation(result);
  const verdicts = result.variants.map((variant) => verdictOf(result, variant));
  const isTested = verdicts.some((each) => each !== "untested");
  const words = { held: colours.green("held"), failed: colours.red("failed"), untested: "not tested" };
  const rows = all.flatMap(({ variant, operations }, i) => {
    const name = wrapped(variant.variant, NAME_LENGTH_MAX);
    const verdict = isTested ? [words[verdicts[i]!]] : [];
    const isAsked = (operation: string): boolean =>
      operation === main ||
      variant.expectations.some(({ expression }) => expression.startsWith(`${operation}.`));
    const shown = isBrief ? operations.filter(({ operation }) => isAsked(operation)) : operations;
    if (shown.length === 0) return [[name, "no operation completed", "", "", "", ...verdict]];
    return shown.map((operation, index) => [
      index === 0 ? name : "",
      shortened(operation.operation, 26),
      onOneLine(estimatePerSecond(operation.throughputPerSecond)),
      onOneLine(estimateLatency(operation.p50Nanos, operation.count)),
      onOneLine(estimateLatency(operation.p99Nanos, operation.count)),
      ...(index === 0 ? verdict : isTested ? [""] : []),
    ]);
  });
  const columns = [
    left("variant"),
    left("operation"),
    right("throughput"),
    right("p50"),
    right("p99"),
    ...(isTested ? [left("verdict")] : []),
  ];
  return textTable(columns, rows, colours.bold);
}

/** What was measured of the real system beside what was simulated. */
function measurements(result: ScenarioResult, colours: Colours): string {
  const rows = measurementRows(result);
  if (rows.length === 0) return "";
  const columns = [
    ...(result.variants.length > 1 ? [left("variant")] : []),
    left("latency"),
    right("published"),
    right("simulated"),
    right("difference"),
  ];
  const cells = rows.map(({ variant, what, measured, simulated, difference, close }) => [
    ...(result.variants.length > 1 ? [wrapped(variant, NAME_LENGTH_MAX)] : []),
    what,
    measured,
    simulated,
    close ? difference : colours.yellow(difference),
  ]);
  return `${textTable(columns, cells, colours.bold)}\n\n${paragraph(`${measurementSummary(result)}.`)}`;
}

/** What no table may hide: failed expectations, violations and warnings, with the variant where there are several. */
function failures(result: ScenarioResult, details: boolean, colours: Colours): string {
  const lines = result.variants.flatMap((variant) => {
    const where = result.variants.length > 1 ? ` in ${variant.variant}` : "";
    return [
      ...variant.expectations
        .filter(({ held }) => !held)
        .map((each) =>
          colours.red(paragraph(`failed${where}: ${each.expression} (${formatMeasured(each)})`)),
        ),
      ...firstViolations(variant).map(({ invariant, rule, atNanos, replication, message }) => {
        const count = variant.violationCounts[invariant] ?? 1;
        const times = count === 1 ? "once" : `${formatCount(count)} times`;
        const first = `first at ${formatNanos(atNanos)} with seed ${variant.seeds[replication] ?? result.seed}`;
        return colours.red(
          paragraph(`${invariant} violated ${times}${where}: ${rule}; ${first}: ${message}`),
        );
      }),
      ...variant.warnings.map((warning) => colours.yellow(paragraph(`warning${where}: ${warning}`))),
    ];
  });
  const shown = details ? lines : lines.slice(0, FAILURES_SHOWN_MAX);
  const more = lines.length - shown.length;
  return [...shown, ...(more === 0 ? [] : [colours.dim(`  and ${more} more with --details`)])].join("\n");
}

/** The first violation of each invariant. */
const firstViolations = ({ violations }: VariantResult): VariantResult["violations"] =>
  violations.filter(({ invariant }, i) => violations.findIndex((each) => each.invariant === invariant) === i);
