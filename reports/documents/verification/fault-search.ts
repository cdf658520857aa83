/** Reports a fault search, on the terminal and in the header comments of the scenarios that it writes. */

import pc from "picocolors";
import type { TrialFailure } from "../../../experiments/fuzz/scenario-faults/evaluate-trial.ts";
import type { Trial } from "../../../experiments/fuzz/scenario-faults/fault-space.ts";
import type { FaultSearchResult, FoundTrial } from "../../../experiments/fuzz/scenario-faults/search.ts";
import { showable } from "../../../scenarios/format/characters.ts";
import { counted } from "../../../sim/counts.ts";
import { formatCount, formatNanos, formatShare } from "../../render/format.ts";
import { numberColumn, tableOf, textColumn } from "../../render/table-description.ts";
import { type Colours, paragraph, textTable } from "../../render/text-table.ts";
import { formatMeasured } from "../measured.ts";
import { exceededBudgetText } from "../run/failure-text.ts";
import { operationTraceText } from "../run/operation-trace.ts";
import { detailsHint } from "./campaign-verdict.ts";

/**
 * `commands` has the command that replays each finding, or undefined where its file could not be written. A report
 * that is one of several does not announce a pass.
 */
export function renderFaultSearch(
  result: FaultSearchResult,
  commands: readonly (string | undefined)[],
  { colour, details, isOneOfSeveral }: Readonly<Record<"colour" | "details" | "isOneOfSeveral", boolean>>,
): string {
  const colours = pc.createColors(colour);
  const failures = result.findings
    .map((found, i) => ({ found, command: commands[i] }))
    .sort((a, b) => faultsIn(a.found.trial) - faultsIn(b.found.trial))
    .map(({ found, command }) => findingText(found, command, colours));
  // The table of all variants has their failures, but not the reasons for an incomplete search.
  const hasVerdict = !isOneOfSeveral || result.outcome === "incomplete" || result.outcome === "untested";
  const sections = [
    hasVerdict ? verdict(result, colours) : "",
    isAlone(result) || isOneOfSeveral ? "" : variantsTable(result, colours),
    ...failures,
    totalsText(result, colours),
    details ? faultsTable(result, colours) : "",
    budgetText(result),
    kindsText(result, details, colours),
    details || isOneOfSeveral ? "" : detailsHint(colours),
  ];
  return `${sections.filter((each) => each !== "").join("\n\n")}\n`;
}

/** Such a search has not tried to cover every fault. */
const hasEndedAtFailure = ({ outcome, stopped }: FaultSearchResult): boolean =>
  outcome === "failed" && stopped;

const isAlone = ({ variants }: FaultSearchResult): boolean => variants.length === 1;

function totalsText(result: FaultSearchResult, colours: Colours): string {
  const { variants, scenario, fromNanos, healNanos, wallMillis } = result;
  const runs = variants.reduce((sum, each) => sum + each.runs, 0);
  return [
    colours.bold(`${scenario} under faults`),
    paragraph(
      `${formatCount(runs)} runs in ${(wallMillis / 1_000).toFixed(1)} s. Faults are injected between ${formatNanos(fromNanos)} and ${formatNanos(healNanos)}, when all of them heal.`,
    ),
    ...[...(hasEndedAtFailure(result) ? [] : operationsText(result)), ...(result.designCaveats ?? [])].map(
      (line) => paragraph(line),
    ),
  ].join("\n");
}

function variantsTable({ variants }: FaultSearchResult, colours: Colours): string {
  const table = tableOf("Variants", variants, [
    textColumn("variant", ({ variant }) => variant),
    numberColumn("runs", (each) => formatCount(each.runs)),
    numberColumn("failed", ({ failedRuns }) =>
      failedRuns === 0 ? "none" : { text: formatCount(failedRuns), tone: "bad" },
    ),
  ]);
  return textTable(table, colours);
}

function faultTotals({ variants }: FaultSearchResult): [label: string, { drawn: number; struck: number }][] {
  const all = new Map<string, { drawn: number; struck: number }>();
  for (const [label, { drawn, struck }] of variants.flatMap(({ faults }) => Object.entries(faults))) {
    const sum = all.get(label) ?? { drawn: 0, struck: 0 };
    all.set(label, { drawn: sum.drawn + drawn, struck: sum.struck + struck });
  }
  return [...all].sort(([a], [b]) => (a < b ? -1 : 1));
}

function faultsTable(result: FaultSearchResult, colours: Colours): string {
  const table = tableOf("Faults", faultTotals(result), [
    textColumn("fault", ([label]) => label),
    numberColumn("generated", ([, { drawn }]) => formatCount(drawn)),
    numberColumn("hit a target", ([, { drawn, struck }]) =>
      struck === 0 ? { text: "never", tone: "warning" } : formatShare(struck / drawn),
    ),
  ]);
  return textTable(table, colours);
}

/** Says in how many runs the search left faults out, and why. */
function budgetText({ variants }: FaultSearchResult): string {
  const limited = variants.flatMap(({ limitedByBudget }) => limitedByBudget ?? []);
  if (limited.length === 0) return "";
  const runs = limited.reduce((sum, each) => sum + each.runs, 0);
  return paragraph(
    `In ${counted(runs, "run")}, the search left out faults that would have exceeded the fault budget. For example, ${limited[0]!.example}.`,
  );
}

function findingText(found: FoundTrial, command: string | undefined, colours: Colours): string {
  const { space, broken, run, runs, operationTrace } = found;
  const where = space.variant === "base" ? "" : ` in "${space.variant}"`;
  return [
    `${colours.red(titleOf(broken))}${where}`,
    ...[...detailsOf(broken), ...alsoText(found)].map((line) => paragraph(line)),
    paragraph(
      `First seen in run ${run}; ${formatCount(runs)} run${runs === 1 ? " fails" : "s fail"} this way. ${shrunkText(found)}`,
    ),
    ...(operationTrace === undefined ? [] : ["", operationTraceText(operationTrace, colours), ""]),
    ...(command === undefined ? [] : [`  replay: ${command}`]),
  ].join("\n");
}

const alsoText = ({ alsoBroken }: FoundTrial): string[] =>
  alsoBroken.map((each) => `In the same case, ${titleOf(each)}. ${symptomText(each)}`);

/** Describes how many of the faults at operations were tried, if the function code has any. */
function operationsText({ variants }: FaultSearchResult): string[] {
  const [listed, singles, pairs] = (["listed", "singles", "pairs"] as const).map((what) =>
    variants.reduce((sum, each) => sum + each.operationFaults[what], 0),
  ) as [number, number, number];
  if (listed === 0) return [];
  const what = "single faults at the operations of sample calls";
  if (singles === listed) return [`Tried all ${formatCount(listed)} ${what}, and ${counted(pairs, "pair")}.`];
  const runs = 2 * Math.max(...variants.map((each) => each.operationFaults.listed));
  return [
    `Tried only ${formatCount(singles)} of ${formatCount(listed)} ${what}. To try all, use --runs ${runs}.`,
  ];
}

function kindsText(result: FaultSearchResult, details: boolean, colours: Colours): string {
  if (hasEndedAtFailure(result) && !details) return "";
  const { injected, leftOut } = result.faultKinds;
  const harmless = faultTotals(result).flatMap(([label, { struck }]) => (struck === 0 ? label : []));
  return [
    ...(details
      ? [colours.bold("Fault kinds"), paragraph(`Injected: ${injected.join(", ") || "none"}.`)]
      : []),
    ...(harmless.length === 0
      ? []
      : [colours.yellow(paragraph(`Never hit a target: ${harmless.join(", ")}.`))]),
    ...(leftOut.length === 0
      ? []
      : [
          paragraph(
            `Left out: ${leftOut.join(", ")} (list the faults to inject in the scenario's \`faults\`).`,
          ),
        ]),
  ].join("\n");
}

/** Returns a clause for each kind of request that the search did not exercise. */
function requestGaps(result: FaultSearchResult): string[] {
  return result.variants.flatMap(({ variant, runs, requests: { isIdle, failed, unanswered } }) => {
    const where = isAlone(result) ? "" : ` in "${variant}"`;
    if (runs === 0) return [`no run finished${where}`];
    if (isIdle) return [`no request succeeded${where}`];
    return [
      ...failed.map((kind) => `every "${kind}" failed, timed out or hung${where}`),
      ...unanswered.map((kind) => `no "${kind}" was answered in the measured period${where}`),
    ];
  });
}

function verdict(result: FaultSearchResult, colours: Colours): string {
  const { variants, stopped, outcome, missed } = result;
  const gaps = requestGaps(result);
  const [runs, failed] = (["runs", "failedRuns"] as const).map((what) =>
    variants.reduce((sum, each) => sum + each[what], 0),
  ) as [number, number];
  const early = stopped ? " (stopped early)" : "";
  if (runs === 0)
    return colours.yellow("Nothing was tested, because the search stopped before any run finished.");
  if (outcome === "untested") {
    const isIdle = variants.every(({ requests }) => requests.isIdle);
    const [kind] = variants.flatMap(({ requests }) => requests.failed);
    const intended =
      isIdle || kind === undefined ? "" : ` If that is intended, expect \`${kind}.count = 0\`.`;
    const head = isIdle ? "Nothing was tested" : "Not everything was tested";
    const text = `${head}: in ${formatCount(runs)} runs${early}, ${gaps.join(", and ")}. \`bokisim run\` shows what happens to the requests.${intended}`;
    return colours.yellow(paragraph(text, ""));
  }
  if (outcome === "incomplete") {
    const clauses = [
      ...gaps,
      ...(missed.length === 0 ? [] : [`these faults never hit a target: ${missed.join(", ")}`]),
    ];
    return colours.yellow(
      `Incomplete: none of ${formatCount(runs)} runs failed${early}, but ${clauses.join(", and ")}.`,
    );
  }
  return failed === 0
    ? colours.green(`No failures in ${formatCount(runs)} runs${early}.`)
    : colours.red(`${formatCount(failed)} of ${formatCount(runs)} runs failed${early}.`);
}

/** Returns the header comment of the scenario that reproduces a finding. */
export function headingOf(found: FoundTrial, command: string): string[] {
  const { space, broken, original, shrunkRun: run, attempts, operationTrace } = found;
  const where = space.variant === "base" ? "" : `, variant "${space.variant}"`;
  const drawn = faultsIn(original);
  return [
    `${titleOf(broken)}.`,
    ...detailsOf(broken),
    ...alsoText(found),
    ...(operationTrace?.faults ?? []).map((fault) => `Fault in ${showable(fault)}`),
    "",
    `Found by \`${command}\`, run ${run}${where}, with ${drawn === 0 ? "no fault" : drawn === 1 ? "one fault" : `${drawn} faults`}. ${attempts === 0 ? "Not shrunk." : shrunkText(found)}`,
    "To replay it, pass this file to `bokisim run`.",
  ];
}

function titleOf(broken: TrialFailure): string {
  switch (broken.kind) {
    case "expectation":
      return `${broken.expectation.expression} does not hold`;
    case "invariant":
      return `${broken.name} is violated`;
    case "error":
      return "a run ends with an error";
    case "unsteady":
      return "two runs with the same seed differ (nondeterminism)";
  }
}

const detailsOf = (broken: TrialFailure): string[] => [
  symptomText(broken),
  ...(broken.exceededBudget === undefined ? [] : [exceededBudgetText(broken.exceededBudget)]),
];

function symptomText(broken: TrialFailure): string {
  switch (broken.kind) {
    case "expectation":
      return `Measured: ${formatMeasured(broken.expectation)}.`;
    case "invariant":
      return `${broken.rule}: ${broken.message}.`;
    default:
      return `${broken.message}.`;
  }
}

const faultsIn = ({ faults, operationFaults = [] }: Trial): number => faults.length + operationFaults.length;

function shrunkText({ trial }: FoundTrial): string {
  const { load, requests = {} } = trial;
  const faults = ["no faults", "one fault"][faultsIn(trial)] ?? `${faultsIn(trial)} faults`;
  const limits = Object.entries(requests).map(
    ([name, count]) => `${["no request", "one request"][count] ?? `${count} requests`} of "${name}"`,
  );
  const parts =
    limits.length === 0 ? faults : `${[faults, ...limits.slice(0, -1)].join(", ")} and ${limits.at(-1)}`;
  return `The smallest case has ${parts}${load === 1 ? "" : `, at ${formatShare(load)} of the load`}.`;
}
