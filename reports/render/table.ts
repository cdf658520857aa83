/** Renders a run's report for the terminal, at most 110 columns wide. */

import pc from "picocolors";
import type { ScenarioResult, VariantResult } from "../../experiments/result/result.ts";
import { shownWarnings } from "../../experiments/warnings/stored.ts";
import { showable } from "../../scenarios/format/characters.ts";
import { counted } from "../../sim/counts.ts";
import { comparedCostsTable, costsTable } from "../documents/faults/cost-tables.ts";
import { factsOf } from "../documents/faults/fault-summary.ts";
import { faultTables } from "../documents/faults/faults.ts";
import { formatMeasured } from "../documents/measured.ts";
import { asyncCallsTable, callsTable } from "../documents/run/calls.ts";
import { cpuTimeTables } from "../documents/run/cpu-time.ts";
import { failureText } from "../documents/run/failure-text.ts";
import { instancesTable, variantInstancesTable } from "../documents/run/instances.ts";
import { measurementsTable } from "../documents/run/measurements.ts";
import {
  briefOperationsTable,
  narrowOperationsTables,
  variantsTable,
  workloadTables,
} from "../documents/run/operation-tables.ts";
import { operationTraceText } from "../documents/run/operation-trace.ts";
import { poolsTable } from "../documents/run/pools.ts";
import { type RunSummary, summaryOf } from "../documents/run/summary.ts";
import { givenText, measuredText, onlyVariant, settingsText, stoppedText } from "../documents/run/variant.ts";
import {
  cachesTable,
  expectationsTable,
  messagesTable,
  stationsTable,
} from "../documents/run/variant-tables.ts";
import { briefWindowTables, windowTables } from "../documents/run/window-tables.ts";
import { formatCount, formatNanos } from "./format.ts";
import { firstRows, type Table } from "./table-description.ts";
import { type Colours, paragraph, textTable } from "./text-table.ts";

export interface TableOptions {
  /** Whether to use colour codes. The caller decides, based on the terminal and NO_COLOR. */
  readonly colour: boolean;
  /** Whether to show all measurements of each variant, instead of a summary of about 25 lines. */
  readonly details: boolean;
}

/** The most rows of a table of faults or messages. */
const ROWS_SHOWN_MAX = 16;
/** The most functions in a brief table of instances. */
const FUNCTIONS_SHOWN_MAX = 5;
const WINDOW_TABLES_MAX = 4;
const VIOLATIONS_SHOWN_MAX = 3;
const FAILURES_SHOWN_MAX = 8;

/** Renders the report, with a trailing newline. */
export function renderTable(result: ScenarioResult, options: TableOptions): string {
  const colours = pc.createColors(options.colour);
  const { details } = options;
  const [only, ...others] = result.variants;
  // If a fault at an operation breaks the application, the operations explain that, and latencies do not.
  const isExplained = !result.held && !details && others.length === 0 && only?.operationTrace !== undefined;
  const sections = [
    header(result, colours),
    summary(
      isExplained ? { verdict: "failed", sentences: [failureText(result)] } : summaryOf(result),
      colours,
    ),
    failures(result, details, colours),
    ...result.variants.map((variant) => operationTrace(variant, result, colours)),
  ];
  const hint = colours.dim("  --details shows all measurements.");
  if (isExplained) return `${[...sections, hint].join("\n\n")}\n`;
  const show = (...tables: Table[]) => sections.push(...tables.map((table) => textTable(table, colours)));
  if (!details) show(...briefWindows(result));
  if (others.length > 0) show(capped(comparedCostsTable(result)), variantsTable(result, { brief: !details }));
  else if (only !== undefined && !details)
    show(capped(costsTable(only.faults, factsOf(only))), briefOperationsTable(only));
  if (!details) show(capped(callsTable(result.variants)));
  if (!details) show(capped(asyncCallsTable(result.variants)));
  if (others.length > 0) show(variantInstancesTable(result));
  else if (only !== undefined && !details) show(instancesTable(only, FUNCTIONS_SHOWN_MAX));
  if (details) {
    for (const variant of result.variants) {
      if (others.length > 0) sections.push(variantTitle(variant, colours), paragraph(variant.bottleneck));
      show(...detailTables(result, variant));
      sections.push(violations(variant, result, colours), digests(variant, colours));
    }
    show(...cpuTimeTables(result.variants));
  }
  show(measurementsTable(result));
  if (!details) sections.push(hint);
  return `${sections.filter((section) => section !== "").join("\n\n")}\n`;
}

function header(result: ScenarioResult, colours: Colours): string {
  const replications = result.variants[0]?.replications ?? 0;
  const given = givenText(result);
  const facts = [
    showable(result.file),
    ...onlyVariant(result),
    `seed ${result.seed}`,
    counted(replications, "replication"),
    measuredText(result),
    ...(result.checked ? ["checked mode"] : []),
  ];
  return [
    colours.bold(result.scenario),
    ...(result.summary === "" ? [] : [paragraph(result.summary)]),
    colours.dim(paragraph(facts.join(" · "))),
    ...(given === "" ? [] : [paragraph(`overrides: ${given}`)]),
    ...(result.stopped === undefined ? [] : [colours.yellow(paragraph(stoppedText(result)))]),
  ].join("\n");
}

const MARKS = { held: "✔", failed: "✘", untested: "•", warning: "!" } as const;

function summary({ verdict, sentences }: RunSummary, colours: Colours): string {
  const paint = {
    held: colours.green,
    failed: colours.red,
    untested: colours.yellow,
    warning: colours.yellow,
  }[verdict];
  const [first = "", ...others] = sentences.map((each) => paragraph(each));
  return [`${paint(MARKS[verdict])} ${first.trimStart()}`, ...others].join("\n");
}

function operationTrace(variant: VariantResult, { variants }: ScenarioResult, colours: Colours): string {
  if (variant.operationTrace === undefined) return "";
  const where = variants.length > 1 ? ` in ${variant.variant}` : "";
  const title = colours.bold(`Function calls${where} (seed ${variant.seeds[0]})`);
  return `${title}\n${operationTraceText(variant.operationTrace, colours)}`;
}

function variantTitle(variant: VariantResult, colours: Colours): string {
  const settings = settingsText(variant);
  const title = colours.bold(colours.underline(`variant ${variant.variant}`));
  return settings === "" ? title : `${title}\n${colours.dim(paragraph(settings))}`;
}

const capped = (table: Table): Table => firstRows(table, ROWS_SHOWN_MAX, "result.json");

/** Returns the windows of the affected operations, or of each variant's most affected one, with one set of notes. */
function briefWindows({ variants }: ScenarioResult): Table[] {
  const all =
    variants.length === 1
      ? briefWindowTables(variants[0]!)
      : variants.flatMap((each) => briefWindowTables(each, ` in "${each.variant}"`).slice(0, 1));
  const shown = all.slice(0, WINDOW_TABLES_MAX);
  const more =
    all.length > shown.length ? [`--details shows ${all.length - shown.length} more of these tables.`] : [];
  const notes = [...new Set(shown.flatMap((table) => table.notes ?? [])), ...more];
  return shown.map((table) => capped({ ...table, notes: table === shown.at(-1) ? notes : [] }));
}

/** The tables that `--details` shows for one variant. */
const detailTables = (result: ScenarioResult, variant: VariantResult): Table[] => [
  capped(costsTable(variant.faults, factsOf(variant))),
  ...windowTables(variant).map(capped),
  ...narrowOperationsTables(variant),
  ...workloadTables(variant, { narrow: true }).map(capped),
  ...faultTables(variant.faults).map(capped),
  callsTable([variant]),
  asyncCallsTable([variant]),
  instancesTable(variant, ROWS_SHOWN_MAX),
  stationsTable(variant),
  poolsTable(result, variant),
  capped(messagesTable(variant)),
  cachesTable(variant),
  expectationsTable(variant),
];

/** Lists failed expectations, violations and warnings. Each names its variant if there are several. */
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
        const first = `First at ${formatNanos(atNanos)} with seed ${variant.seeds[replication] ?? result.seed}`;
        return colours.red(
          paragraph(`${invariant} violated ${times}${where}: ${rule}. ${first}: ${message}`),
        );
      }),
      ...shownWarnings(variant).map(({ text }) => colours.yellow(paragraph(`warning${where}: ${text}`))),
    ];
  });
  const shown = details ? lines : lines.slice(0, FAILURES_SHOWN_MAX);
  const more = lines.length - shown.length;
  return [...shown, ...(more === 0 ? [] : [colours.dim(`  and ${more} more (see --details)`)])].join("\n");
}

/** The first violation of each invariant. */
const firstViolations = ({ violations }: VariantResult): VariantResult["violations"] =>
  violations.filter(({ invariant }, i) => violations.findIndex((each) => each.invariant === invariant) === i);

/** Lists each violated invariant with its description, its count and its first few violations. */
function violations(variant: VariantResult, result: ScenarioResult, colours: Colours): string {
  const invariants = [...new Set(variant.violations.map(({ invariant }) => invariant))];
  const seedOf = (replication: number): string => `seed ${variant.seeds[replication] ?? result.seed}`;
  const lines = invariants.flatMap((invariant) => {
    const found = variant.violations.filter((each) => each.invariant === invariant);
    const count = variant.violationCounts[invariant] ?? found.length;
    const times = count === 1 ? "once" : `${formatCount(count)} times`;
    const shown = found.slice(0, VIOLATIONS_SHOWN_MAX);
    return [
      colours.red(paragraph(`${invariant} violated ${times}: ${found[0]!.rule}`)),
      ...shown.map(({ atNanos, replication, message }) =>
        paragraph(
          `at ${formatNanos(atNanos)}, replication ${replication} (${seedOf(replication)}): ${message}`,
          "    ",
        ),
      ),
      ...(count > shown.length ? [colours.dim("    more in result.json")] : []),
    ];
  });
  return lines.join("\n");
}

function digests(variant: VariantResult, colours: Colours): string {
  if (variant.digests.length === 0) return "";
  const words = variant.digests.map((digest, index) => `${digest} (seed ${variant.seeds[index] ?? "?"})`);
  return colours.dim(paragraph(`${formatCount(variant.events)} events, digest ${words.join(", ")}`));
}
