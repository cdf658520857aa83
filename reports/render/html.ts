/** Renders a run's report as a self-contained HTML page with tables and interactive charts. */

import type { ScenarioResult, VariantResult } from "../../experiments/result/result.ts";
import { shownWarnings } from "../../experiments/warnings/stored.ts";
import { textsOf } from "../../models/system/run/warning.ts";
import { counted } from "../../sim/counts.ts";
import { comparisonCharts, variantCharts } from "../charts/all.ts";
import type { Chart } from "../charts/common/chart.ts";
import { leadingChart, type Topic, topicOf } from "../charts/placement.ts";
import { comparedCostsTable, costsTable } from "../documents/faults/cost-tables.ts";
import { factsOf } from "../documents/faults/fault-summary.ts";
import { faultTables } from "../documents/faults/faults.ts";
import { asyncCallsTable, callsTable } from "../documents/run/calls.ts";
import { cpuTimeTables } from "../documents/run/cpu-time.ts";
import { instancesTable, variantInstancesTable } from "../documents/run/instances.ts";
import { measurementsTable } from "../documents/run/measurements.ts";
import { operationsTable, variantsTable, workloadTables } from "../documents/run/operation-tables.ts";
import { operationTraceCard } from "../documents/run/operation-trace.ts";
import { poolsTable } from "../documents/run/pools.ts";
import { summaryOf, VERDICT_WORDS, verdictOf } from "../documents/run/summary.ts";
import { givenText, measuredText, onlyVariant, settingsText, stoppedText } from "../documents/run/variant.ts";
import {
  cachesTable,
  countersTable,
  expectationsTable,
  messagesTable,
  provenanceTable,
  stationsTable,
  violationsTable,
} from "../documents/run/variant-tables.ts";
import { briefWindowTables, windowTables } from "../documents/run/window-tables.ts";
import { htmlTable, tableCard } from "./html-table.ts";
import { card, escaped, folded, paragraphs } from "./html-text.ts";
import { answer, figures, renderPage } from "./page.ts";

/** With more variants, only the comparison is charted. Charts for each one could make the page 100 MB. */
const CHARTED_VARIANTS_MAX = 16;
/** The most stations that the page lists. `result.json` has all of them. */
const STATIONS_LISTED_MAX = 400;
/** The most functions in a table of instances. */
const FUNCTIONS_LISTED_MAX = 20;

/** Renders the page. */
export function renderHtml(result: ScenarioResult): string {
  const charts: Chart[] = [];
  const only = result.variants.length === 1 ? result.variants[0] : undefined;
  const all = only ? variantCharts(result, only) : comparisonCharts(result);
  const lead = leadingChart(result, all);
  const others = all.filter((each) => each !== lead);
  const body = `${pageHeader(result)}
<main>
${answer(verdictBox(result), lead, charts)}
${only ? variantBody(result, only, others, charts) : comparisonSection(result, others, charts) + variantSections(result, charts)}
</main>
<footer>
<h2>Reproducing this run</h2>
${tableCard(provenanceTable(result))}
<p class="quiet facts">${escaped(`${result.file} · bokisim ${result.bokisimVersion} · the same scenario, seed and version give the same digests on every machine`)}</p>
</footer>`;
  return renderPage(result.scenario, body, charts);
}

function pageHeader(result: ScenarioResult): string {
  const replications = result.variants[0]?.replications ?? 0;
  const facts = [
    ...onlyVariant(result),
    `seed ${result.seed}`,
    counted(replications, "replication"),
    measuredText(result),
    ...(result.variants.length > 1 ? [`${result.variants.length} variants`] : []),
    result.invariantsChecked ? "invariants checked" : "invariant checks off",
    ...(result.checked ? ["checked mode"] : []),
  ];
  const given = givenText(result);
  return `<header>
<h1>${escaped(result.scenario)}</h1>
<p class="lead">${escaped(result.summary)}</p>
<p class="quiet facts">${escaped(facts.join(" · "))}</p>
${given === "" ? "" : `<p class="facts">overrides: <code>${escaped(given)}</code></p>`}
${result.stopped === undefined ? "" : `<p class="bad">${escaped(stoppedText(result))}</p>`}
</header>`;
}

function verdictBox(result: ScenarioResult): string {
  const { verdict, sentences } = summaryOf(result);
  return `<div class="verdict ${verdict}"><strong>${VERDICT_WORDS[verdict]}</strong><div>${paragraphs(sentences)}</div></div>`;
}

function comparisonSection(result: ScenarioResult, shown: readonly Chart[], charts: Chart[]): string {
  if (result.variants.length === 0) return "";
  return [
    tableCard(comparedCostsTable(result)),
    tableCard(variantsTable(result, { brief: false })),
    tableCard(variantInstancesTable(result)),
    tableCard(measurementsTable(result)),
    figures(shown, charts),
    folded("CPU time", cpuTimeTables(result.variants).map(tableCard)),
  ].join("\n");
}

function variantSections(result: ScenarioResult, charts: Chart[]): string {
  const charted = result.variants.length <= CHARTED_VARIANTS_MAX;
  const sections = result.variants.map((variant) => {
    const settings = settingsText(variant);
    const verdict = verdictOf(result, variant) === "failed" ? ' <strong class="bad">failed</strong>' : "";
    return `<details class="variant"><summary><strong>${escaped(variant.variant)}</strong>${verdict} <span class="quiet">${escaped(settings)}</span></summary>
<p class="lead">${escaped(variant.bottleneck)}</p>
${variantBody(result, variant, charted ? variantCharts(result, variant) : [], charts)}</details>`;
  });
  const note = charted
    ? ""
    : `<p class="quiet">Charts of individual variants are omitted when there are more than ${CHARTED_VARIANTS_MAX}. Run one with --variant to see its charts.</p>`;
  return result.variants.length === 0 ? "" : `<h2>Results by variant</h2>\n${note}${sections.join("\n")}`;
}

/** A fault can affect dozens of an application's operations. The windows of the others are folded away. */
const LEADING_WINDOW_TABLES = 3;

/** Renders one variant with the `shown` charts, and appends them to `charts`. */
function variantBody(
  result: ScenarioResult,
  variant: VariantResult,
  shown: readonly Chart[],
  charts: Chart[],
): string {
  const isOnly = result.variants.length === 1;
  const chartsOn = (topic: Topic): string =>
    figures(
      shown.filter((each) => topicOf(each) === topic),
      charts,
    );
  const windows = windowTables(variant).map(tableCard);
  const leading = Math.min(LEADING_WINDOW_TABLES, briefWindowTables(variant).length);
  const workloads = workloadTables(variant, { narrow: false }).map(tableCard);
  const comparesWorkloads = sharesOperations(variant);
  return [
    tableCard(violationsTable(variant)),
    operationTraceCard(variant.operationTrace),
    warningsList(variant),
    isOnly ? tableCard(costsTable(variant.faults, factsOf(variant))) : "",
    ...windows.slice(0, leading),
    tableCard(operationsTable(variant)),
    ...(comparesWorkloads ? workloads : []),
    tableCard(expectationsTable(variant)),
    isOnly ? tableCard(measurementsTable(result)) : "",
    tableCard(callsTable([variant])),
    tableCard(asyncCallsTable([variant])),
    tableCard(instancesTable(variant, FUNCTIONS_LISTED_MAX)),
    chartsOn("main"),
    folded("Faults in detail", [...faultTables(variant.faults).map(tableCard), chartsOn("faults")]),
    folded("Operations in detail", [
      ...windows.slice(leading),
      ...(comparesWorkloads ? [] : workloads),
      chartsOn("operations"),
    ]),
    folded("Stations, queues and CPU time", [
      chartsOn("resources"),
      stationsCard(variant),
      ...(isOnly ? cpuTimeTables([variant]).map(tableCard) : []),
      tableCard(poolsTable(result, variant)),
    ]),
    folded("Messages, caches and counters", [
      chartsOn("messages"),
      ...[messagesTable(variant), cachesTable(variant), countersTable(variant)].map(tableCard),
    ]),
  ].join("\n");
}

/** Checks whether two workloads have an operation in common. Otherwise their table repeats that of the operations. */
function sharesOperations({ workloads = [] }: VariantResult): boolean {
  const names = workloads.flatMap(({ operations }) => operations.map(({ operation }) => operation));
  return new Set(names).size < names.length;
}

const warningsList = (variant: VariantResult): string =>
  card(
    "Warnings",
    textsOf(shownWarnings(variant))
      .map((warning) => `<p class="bad">${escaped(warning)}</p>`)
      .join(""),
  );

/** Shows the busiest stations, and the others in a collapsed table. */
function stationsCard(variant: VariantResult): string {
  const busiest = stationsTable(variant);
  if (busiest.rows.length === variant.stations.length) return tableCard(busiest);
  const all = stationsTable(variant, STATIONS_LISTED_MAX);
  const details = `<details><summary>All ${all.rows.length} stations</summary>${htmlTable(all)}</details>`;
  return card(busiest.title, htmlTable({ ...busiest, notes: [] }) + details);
}
