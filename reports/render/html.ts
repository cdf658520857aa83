/** Renders a run's report as a self-contained HTML page with tables and interactive charts. */

import type { ScenarioResult, VariantResult } from "../../experiments/result/result.ts";
import { shownWarnings } from "../../experiments/run/warnings.ts";
import { comparisonCharts, variantCharts } from "../charts/all.ts";
import type { Chart } from "../charts/common/chart.ts";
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
import { windowTables } from "../documents/run/window-tables.ts";
import { htmlTable, tableCard } from "./html-table.ts";
import { card, escaped } from "./html-text.ts";
import { figures, renderPage } from "./page.ts";

/** With more variants, only the comparison is charted. Charts for each one could make the page 100 MB. */
const CHARTED_VARIANTS_MAX = 16;
/** The most stations that the page lists. `result.json` has all of them. */
const STATIONS_LISTED_MAX = 400;
/** The most functions in a table of instances. */
const FUNCTIONS_LISTED_MAX = 20;

/** Renders the page. */
export function renderHtml(result: ScenarioResult): string {
  const charts: Chart[] = [];
  const body = `${pageHeader(result)}
<main>
${comparisonSection(result, charts)}
${tableCard(measurementsTable(result))}
${variantSections(result, charts)}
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
    `${replications} replication${replications === 1 ? "" : "s"}`,
    measuredText(result),
    ...(result.variants.length > 1 ? [`${result.variants.length} variants`] : []),
    result.invariantsChecked ? "invariants checked" : "invariant checks off",
    ...(result.checked ? ["checked mode"] : []),
  ];
  const given = givenText(result);
  const { verdict, sentences } = summaryOf(result);
  const lines = sentences.map(
    (each) => `<p>${escaped(each).replaceAll(/`([^`]+)`/g, "<code>$1</code>")}</p>`,
  );
  return `<header>
<h1>${escaped(result.scenario)}</h1>
<p class="lead">${escaped(result.summary)}</p>
<p class="quiet facts">${escaped(facts.join(" · "))}</p>
${given === "" ? "" : `<p class="facts">overrides: <code>${escaped(given)}</code></p>`}
${result.stopped === undefined ? "" : `<p class="bad">${escaped(stoppedText(result))}</p>`}
<div class="verdict ${verdict}"><strong>${VERDICT_WORDS[verdict]}</strong><div>${lines.join("\n")}</div></div>
${result.variants.length === 1 ? warningsList(result.variants[0]!) : ""}
</header>`;
}

function comparisonSection(result: ScenarioResult, charts: Chart[]): string {
  if (result.variants.length < 2) return "";
  return [
    "<h2>Comparison</h2>",
    tableCard(comparedCostsTable(result)),
    tableCard(variantsTable(result, { brief: false })),
    tableCard(variantInstancesTable(result)),
    figures(comparisonCharts(result), charts),
    ...cpuTimeTables(result.variants).map((table) => tableCard(table)),
  ].join("\n");
}

function variantSections(result: ScenarioResult, charts: Chart[]): string {
  if (result.variants.length === 1)
    return `<h2>Results</h2>\n${variantBody(result, result.variants[0]!, charts)}`;
  const charted = result.variants.length <= CHARTED_VARIANTS_MAX;
  const sections = result.variants.map((variant) => {
    const settings = settingsText(variant);
    const verdict = verdictOf(result, variant) === "failed" ? ' <strong class="bad">failed</strong>' : "";
    return `<details class="variant"><summary><strong>${escaped(variant.variant)}</strong>${verdict} <span class="quiet">${escaped(settings)}</span></summary>
<p class="lead">${escaped(variant.bottleneck)}</p>
${variantBody(result, variant, charted ? charts : undefined)}</details>`;
  });
  const note = charted
    ? ""
    : `<p class="quiet">Charts of individual variants are omitted when there are more than ${CHARTED_VARIANTS_MAX}. Run one with --variant to see its charts.</p>`;
  return result.variants.length === 0 ? "" : `<h2>Results by variant</h2>\n${note}${sections.join("\n")}`;
}

/** An application can have dozens of operations, so the windows of the others follow the charts. */
const LEADING_WINDOW_TABLES = 3;

/** Renders one variant and appends its charts to `charts`. Without that list, it renders no charts. */
function variantBody(result: ScenarioResult, variant: VariantResult, charts: Chart[] | undefined): string {
  const isOnly = result.variants.length === 1;
  const windows = windowTables(variant).map((table) => tableCard(table));
  return [
    isOnly ? tableCard(costsTable(variant.faults, factsOf(variant))) : "",
    ...windows.slice(0, LEADING_WINDOW_TABLES),
    tableCard(operationsTable(variant)),
    ...workloadTables(variant, { narrow: false }).map((table) => tableCard(table)),
    tableCard(callsTable([variant])),
    tableCard(asyncCallsTable([variant])),
    tableCard(instancesTable(variant, FUNCTIONS_LISTED_MAX)),
    tableCard(violationsTable(variant)),
    operationTraceCard(variant.operationTrace),
    isOnly ? "" : warningsList(variant),
    tableCard(expectationsTable(variant)),
    ...faultTables(variant.faults).map(tableCard),
    charts === undefined ? "" : figures(variantCharts(result, variant), charts),
    ...windows.slice(LEADING_WINDOW_TABLES),
    stationsCard(variant),
    ...(isOnly ? cpuTimeTables([variant]).map((table) => tableCard(table)) : []),
    tableCard(poolsTable(result, variant)),
    tableCard(messagesTable(variant)),
    `<div class="pairs">${tableCard(cachesTable(variant))}${tableCard(countersTable(variant))}</div>`,
  ].join("\n");
}

const warningsList = (variant: VariantResult): string =>
  card(
    "Warnings",
    shownWarnings(variant)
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
