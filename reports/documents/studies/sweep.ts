/** The terminal report of a sweep. */

import pc from "picocolors";
import { intervalWarnings } from "../../../experiments/compare/caveats.ts";
import { shortRunWarnings } from "../../../experiments/run/sample-warnings.ts";
import { effectsOf } from "../../../experiments/sweep/effects.ts";
import { faultCells, isHarmful, worstFirst } from "../../../experiments/sweep/fault-cells.ts";
import {
  costQuestion,
  measuredAt,
  operationAt,
  runsAt,
  type SweepQuestion,
} from "../../../experiments/sweep/question.ts";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import type { SweepPoint, SweepRun } from "../../../experiments/sweep/sweep-types.ts";
import { hasVariantFactor, VARIANT_FACTOR } from "../../../experiments/sweep/variant-factor.ts";
import { distinctWarnings } from "../../../experiments/warnings/merge.ts";
import { isLatencyMetric, shownWithDeadline } from "../../../scenarios/format/metrics.ts";
import { counted, countedPlain } from "../../../sim/counts.ts";
import { labelsOf } from "../../charts/common/setting-words.ts";
import { formatTimes, isLargeChange } from "../../render/format.ts";
import { firstRows, numberColumn, type Table, tableOf, textColumn } from "../../render/table-description.ts";
import { paragraph, shortened, textTable } from "../../render/text-table.ts";
import { hasServiceFinding, healthCell } from "../findings.ts";
import { formatOf, HEADLINE_COSTS, isWorthStating, meanLabel, metricName } from "../metrics.ts";
import { commonProblems, matrixCaption, matrixTables, worstSentences } from "./fault-matrix.ts";
import {
  caveatAt,
  failuresAt,
  failuresCellAt,
  findingsAt,
  loadSentences,
  loadTable,
  shownAt,
  shownOperations,
  valueCellAt,
} from "./load-sweep.ts";
import { warningSentences } from "./run-warnings.ts";
import { sensitivitySentences, sensitivityTable } from "./sensitivity.ts";
import { studyFindings } from "./study-findings.ts";
import { costTables } from "./sweep-costs.ts";
import { lineSentences, lineTables, operationSentences } from "./sweep-lines.ts";

/** The terminal shows this many points. The files have all of them. */
const POINTS_SHOWN_MAX = 40;

/** The content of a sweep's report, for any kind of sweep. */
export interface SweepSummary {
  readonly title: string;
  /** The findings that make the metric misleading. They come before everything else. */
  readonly failures: readonly string[];
  /** The answer to the sweep's question. */
  readonly sentences: readonly string[];
  /** The other findings and warnings. */
  readonly caveats: readonly string[];
  readonly tables: readonly Table[];
  /** Only for a fault matrix: the command line that repeats its worst cell. */
  readonly command?: string | undefined;
}

function matrixSummaryOf(result: SweepResult, question: SweepQuestion): SweepSummary {
  const chosen = question.isChosen && question;
  const cells = faultCells(result, chosen);
  const { failures, warnings } = commonProblems(cells);
  const worst = worstFirst(cells, chosen).find(isHarmful);
  const tables = matrixTables(result, cells, chosen);
  const notes = [matrixCaption(result, cells, chosen)];
  return {
    title: `${result.scenario}: the worst single faults${result.stopped ? ` so far (${missingRuns(result)})` : ""}`,
    failures,
    sentences: worstSentences(cells, chosen),
    caveats: [...(result.warnings ?? []), ...warnings],
    tables: tables.map((table) => (table === tables.at(-1) ? { ...table, notes } : table)),
    command: worst?.point.commands?.[worst.example],
  };
}

/** Names a point. A sensitivity analysis names only the constant that differs from its usual value. */
function whereOf({ constants, over }: SweepResult, point: SweepPoint): string {
  const line = hasVariantFactor({ over }) ? ` with "${shortened(point.values[0]!, 50)}"` : "";
  // The user did not type the constants, and needs their paths to change them.
  const names = constants === undefined ? labelsOf(over) : over.map(({ path }) => path);
  const settings = point.values.flatMap((value, i) =>
    over[i]!.path === VARIANT_FACTOR || (constants !== undefined && value === over[i]!.values[1])
      ? []
      : [`${names[i]}=${shortened(value, 50)}`],
  );
  return settings.length === 0 ? "" : `${line} at ${settings.join(", ")}`;
}

export function sweepSummaryOf(result: SweepResult, question: SweepQuestion): SweepSummary {
  if (result.faults) return matrixSummaryOf(result, question);
  const { scenario, constants, points } = result;
  const assessed = points.map((point) => ({
    failures: failuresAt(point, question),
    findings: findingsAt(point),
    warnings: distinctWarnings(runsAt(point)),
    where: whereOf(result, point),
  }));
  const { before: failures, after } = studyFindings(assessed, question.metric);
  const caveats = [
    ...after,
    ...(result.warnings ?? []),
    ...(question.isChosen ? intervalWarnings(points.map(runsAt), question) : []),
    ...operationSentences(result, question),
    ...warningSentences(assessed, question.operation),
  ];
  const what = meanLabel(question, result.seeds.length);
  const kind = isLatencyMetric(question.metric) ? "latency" : shownWithDeadline(question);
  const byVariant = hasVariantFactor(result) ? ", by variant" : "";
  const cost = question.isChosen ? undefined : costQuestion(result);
  const costs = cost ? costSentences(result, cost) : [];
  if (isOverLoad(result)) {
    return {
      title: `${scenario}: ${kind} vs. load${byVariant}`,
      failures,
      caveats,
      sentences: [
        ...costs,
        ...(byVariant ? lineSentences(result, question) : [loadSentences(result, question).join(" ")]),
        ...shownOperations(result, question).flatMap((shown) =>
          shortRuns(result, { ...shown, metric: shown.metrics.at(-1)! }),
        ),
      ],
      tables: [
        ...(cost ? costTables(result, cost) : []),
        ...shownOperations(result, question).flatMap((shown) =>
          byVariant ? lineTables(result, shown) : [loadTable(result, shown)],
        ),
      ],
    };
  }
  if (constants !== undefined) {
    return {
      title: `${scenario}: sensitivity of ${question.operation} ${kind}`,
      failures,
      caveats,
      sentences: [...sensitivitySentences(result, question), ...shortRuns(result, question)],
      tables: [sensitivityTable(result, question)],
    };
  }
  return {
    title: `${scenario}: ${what}${byVariant}`,
    failures,
    caveats,
    sentences: [
      ...rangeSentences(result, question),
      ...effectSentences(result, question),
      ...costs.slice(1),
      ...shortRuns(result, question),
    ],
    tables: cost ? costTables(result, cost) : [pointsTable(result, question)],
  };
}

/** States the range of the leading cost, and of the other costs that are not 0 everywhere. */
function costSentences(result: SweepResult, cost: SweepQuestion): string[] {
  const others = HEADLINE_COSTS.map((metric) => ({ ...cost, metric })).filter(
    (each) =>
      each.metric !== cost.metric &&
      result.points.some((point) =>
        isWorthStating(each.metric, (metric) => measuredAt(point, { ...cost, metric })?.mean),
      ),
  );
  return [cost, ...others].flatMap((each) => rangeSentences(result, each));
}

/** States the lowest and the highest value of the metric. */
function rangeSentences(result: SweepResult, question: SweepQuestion): string[] {
  const sorted = result.points
    .flatMap((point) => {
      const found = measuredAt(point, question);
      return found === undefined ? [] : { point, value: found.mean };
    })
    .sort((a, b) => a.value - b.value);
  if (sorted.length === 0) return [];
  const [lowest, highest] = [sorted[0]!.point, sorted.at(-1)!.point];
  const shown = (point: SweepPoint): string => shownAt(point, question)!.mean;
  const at = (point: SweepPoint): string => `${shown(point)}${whereOf(result, point)}`;
  const name = `${question.metric === "faultFailures" ? "The number of " : ""}${metricName(question)}`;
  if (shown(lowest) !== shown(highest)) return [`${name} ranges from ${at(lowest)} to ${at(highest)}.`];
  return [`${name} is ${lowest === highest ? at(lowest) : `${shown(lowest)} at ${sorted.length} points`}.`];
}

function shortRuns({ points }: SweepResult, shown: SweepQuestion): string[] {
  const counts = points.flatMap((point) => {
    const own = operationAt(point, shown);
    return runsAt(point).map((run) => run.operations.find(({ operation }) => operation === own)?.count ?? 0);
  });
  return shortRunWarnings(shown, counts);
}

export const isOverLoad = ({ points }: SweepResult): boolean => points.some(({ load }) => load !== undefined);

export function renderSweep(result: SweepResult, question: SweepQuestion, colour: boolean): string {
  const colours = pc.createColors(colour);
  const { title, failures, sentences, caveats, tables, command } = sweepSummaryOf(result, question);
  const shown = tables
    .filter(({ rows }) => rows.length > 0)
    .flatMap((table) => [textTable(firstRows(table, POINTS_SHOWN_MAX, "the files"), colours), ""]);
  const warning = (text: string): string => colours.yellow(paragraph(text));
  const paragraphs = [
    ...failures.map(warning),
    ...sentences.map((each) => paragraph(each)),
    ...caveats.map(warning),
  ];
  return [
    colours.bold(title),
    "",
    ...(paragraphs.length === 0 ? [] : [...paragraphs, ""]),
    ...shown,
    ...(command === undefined ? [] : [paragraph("To repeat the worst fault:"), `  ${command}`, ""]),
    paragraph(factsOf(result)),
    "",
  ].join("\n");
}

/** Returns the footnote: the number of points and seeds, and where the runs came from. */
function factsOf(result: SweepResult): string {
  const { points, seeds, resumed, stopped, notContinued } = result;
  const facts = [
    `${countedPlain(points.length, "point")}, ${counted(seeds.length, "seed")} each`,
    ...(resumed > 0 ? [resumed === 1 ? "1 saved run was reused" : `${resumed} saved runs were reused`] : []),
    ...(stopped
      ? [notContinued ? missingRuns(result) : "stopped early; run the same command to continue"]
      : []),
  ];
  return [`${facts.join("; ")}.`, ...versionSentences(result)].join(" ");
}

export function missingRuns({ points }: SweepResult): string {
  const runs = points.flatMap((point) => point.runs);
  return `${runs.filter((run) => !run).length} of ${runs.length} runs are missing`;
}

/** One row for each point: the values of the swept settings, and the metric. */
function pointsTable({ over, points, seeds }: SweepResult, question: SweepQuestion): Table {
  return tableOf("Points", points, [
    ...labelsOf(over).map((label, i) => textColumn(label, ({ values }: SweepPoint) => values[i]!)),
    question.isPerPoint === true && textColumn("operation", (point) => operationAt(point, question)),
    points.some((point) =>
      findingsAt(point).some((each) => each.kind === "overload" || hasServiceFinding([each])),
    ) && textColumn("health", (point) => healthCell(findingsAt(point))),
    points.some((point) => failuresAt(point, question)) &&
      numberColumn("failures", (point) => failuresCellAt(point, question)),
    numberColumn(meanLabel(question, seeds.length), (point) => valueCellAt(point, question)),
  ]);
}

/** Ranks the swept fields by their effect, if there are several. */
export function effectSentences(result: SweepResult, question: SweepQuestion): string[] {
  const effects = effectsOf(result, question);
  if (effects.length < 2) return [];
  if (result.points.some((point) => caveatAt(point, question)))
    return ["The settings are not ranked, because service did not recover at some points."];
  const format = formatOf(question.metric).value;
  const labels = labelsOf(effects);
  return effects.map(({ path, levels, range, bySeed }, i) => {
    const sorted = [...levels].sort((a, b) => a.mean - b.mean);
    const [least, most] = [sorted[0]!, sorted.at(-1)!];
    const factor = most.mean / least.mean;
    const size =
      Number.isFinite(factor) && isLargeChange(factor - 1)
        ? `a factor of ${formatTimes(factor)}`
        : `a range of ${(100 * range).toFixed(0)}% of the mean`;
    const isVariant = path === VARIANT_FACTOR;
    const name = isVariant ? "The variant" : labels[i]!;
    const rank = i === 0 && range > 0 ? `${name} has the largest effect` : name;
    // Variants can differ by orders of magnitude, so a mean over them is not the value of any one.
    const averaged = !hasVariantFactor(result)
      ? ""
      : ` (mean over ${isVariant ? "the swept values" : "all variants"})`;
    const level = ({ mean, value }: typeof least): string =>
      `${format(mean)} ${isVariant ? `with "${value}"` : `at ${value}`}`;
    return `${rank}${averaged}: from ${level(least)} to ${level(most)}, ${size}${bySeed !== null && bySeed.low! <= 0 ? " (not significant)" : ""}.`;
  });
}

/**
 * Describes the bokisim versions that produced the runs and whether they agree. Returns nothing if all runs
 * are from the current version.
 */
export function versionSentences(result: SweepResult): string[] {
  const { points, bokisimVersion, repeated = [], notContinued } = result;
  const counts = new Map<string, number>();
  for (const run of points.flatMap(({ runs }) => runs)) {
    if (!run) continue;
    const version = versionOf(run, result);
    counts.set(version, (counts.get(version) ?? 0) + 1);
  }
  const [[first] = [bokisimVersion], ...others] = counts;
  const made =
    others.length > 0
      ? `Runs by bokisim version: ${[...counts].map(([version, count]) => `${count} by ${version}`).join(", ")}.`
      : `The runs were produced by bokisim ${first}.`;
  const held = repeated.map(
    ({ variant, settings, seed, bokisimVersion: of, repeatedBy, same }) =>
      `Version ${repeatedBy} repeated a run of ${of} (${[...(variant === undefined ? [] : [variant]), ...settings.map((each) => shortened(each, 50)), `seed ${seed}`].join(", ")}) and got ${same ? "the same digest" : "a different digest, so it added no runs"}.`,
  );
  return [
    ...(others.length > 0 || first !== bokisimVersion ? [made] : []),
    ...(others.length > 0 || notContinued === "model" ? held : []),
    ...(notContinued === "scenario"
      ? [`The scenario has changed since these runs were saved, so version ${bokisimVersion} added no runs.`]
      : []),
  ];
}

export const versionOf = (run: SweepRun, { bokisimVersion }: SweepResult): string =>
  run.bokisimVersion ?? bokisimVersion;
