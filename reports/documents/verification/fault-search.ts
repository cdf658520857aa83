/** Reports a fault search, on the terminal and in the header comments of the scenarios that it writes. */

import pc from "picocolors";
import type { TrialFailure } from "../../../experiments/fuzz/scenario-faults/evaluate-trial.ts";
import type { FaultSearchResult, FoundTrial } from "../../../experiments/fuzz/scenario-faults/search.ts";
import { formatCount, formatNanos, formatShare } from "../../render/format.ts";
import { numberColumn, tableOf, textColumn } from "../../render/table-description.ts";
import { type Colours, paragraph, textTable } from "../../render/text-table.ts";
import { formatMeasured } from "../measured.ts";

/** `commands` has the command that replays each finding, or undefined where its file could not be written. */
export function renderFaultSearch(
  result: FaultSearchResult,
  commands: readonly (string | undefined)[],
  colour: boolean,
): string {
  const colours = pc.createColors(colour);
  const sections = [
    variantsTable(result, colours),
    faultsTable(result, colours),
    ...result.findings.map((found, i) => findingText(found, commands[i], colours)),
    kindsText(result, colours),
    verdict(result, colours),
  ];
  return `${sections.filter((each) => each !== "").join("\n\n")}\n`;
}

const isAlone = ({ variants }: FaultSearchResult): boolean => variants.length === 1;

function variantsTable(result: FaultSearchResult, colours: Colours): string {
  const { variants, scenario, fromNanos, healNanos, wallMillis } = result;
  const runs = variants.reduce((sum, each) => sum + each.runs, 0);
  const head = [
    colours.bold(`${scenario} under faults`),
    paragraph(
      `${formatCount(runs)} runs in ${(wallMillis / 1_000).toFixed(1)} s. Faults are injected between ${formatNanos(fromNanos)} and ${formatNanos(healNanos)}, when all of them heal.`,
    ),
  ].join("\n");
  if (isAlone(result)) return head;
  const table = tableOf("Variants", variants, [
    textColumn("variant", ({ variant }) => variant),
    numberColumn("runs", (each) => formatCount(each.runs)),
    numberColumn("failed", ({ failedRuns }) =>
      failedRuns === 0 ? "none" : { text: formatCount(failedRuns), tone: "bad" },
    ),
  ]);
  return `${head}\n\n${textTable(table, colours)}`;
}

function faultsTable({ variants }: FaultSearchResult, colours: Colours): string {
  const all = new Map<string, { drawn: number; struck: number }>();
  for (const [label, { drawn, struck }] of variants.flatMap(({ faults }) => Object.entries(faults))) {
    const sum = all.get(label) ?? { drawn: 0, struck: 0 };
    all.set(label, { drawn: sum.drawn + drawn, struck: sum.struck + struck });
  }
  const table = tableOf(
    "Faults",
    [...all],
    [
      textColumn("fault", ([label]) => label),
      numberColumn("generated", ([, { drawn }]) => formatCount(drawn)),
      numberColumn("hit a target", ([, { drawn, struck }]) =>
        struck === 0 ? { text: "never", tone: "warning" } : formatShare(struck / drawn),
      ),
    ],
  );
  return textTable(table, colours);
}

function findingText(found: FoundTrial, command: string | undefined, colours: Colours): string {
  const { space, broken, run, runs } = found;
  const where = space.variant === "base" ? "" : ` in "${space.variant}"`;
  return [
    `${colours.red(titleOf(broken))}${where}`,
    ...detailsOf(broken).map((line) => paragraph(line)),
    paragraph(
      `First seen in run ${run}; ${formatCount(runs)} run${runs === 1 ? " fails" : "s fail"} this way. ${shrunkText(found)}`,
    ),
    ...(command === undefined ? [] : [`  replay: ${command}`]),
  ].join("\n");
}

function kindsText({ faultKinds: { injected, leftOut } }: FaultSearchResult, colours: Colours): string {
  return [
    colours.bold("Fault kinds"),
    paragraph(`Injected: ${injected.join(", ") || "none"}.`),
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
  const { space, broken, original, run, attempts } = found;
  const where = space.variant === "base" ? "" : `, variant "${space.variant}"`;
  const drawn = original.faults.length;
  return [
    `${titleOf(broken)}.`,
    ...detailsOf(broken),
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

function detailsOf(broken: TrialFailure): string[] {
  switch (broken.kind) {
    case "expectation":
      return [`Measured: ${formatMeasured(broken.expectation)}.`];
    case "invariant":
      return [`${broken.rule}: ${broken.message}.`];
    default:
      return [`${broken.message}.`];
  }
}

function shrunkText({ trial: { faults, load } }: FoundTrial): string {
  const which =
    faults.length === 0
      ? "The smallest case has no faults"
      : faults.length === 1
        ? "The smallest case has one fault"
        : `The smallest case has ${faults.length} faults`;
  return `${which}${load === 1 ? "" : `, at ${formatShare(load)} of the load`}.`;
}
