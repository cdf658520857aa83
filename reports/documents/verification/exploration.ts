/** The terminal report of an exploration: the verdict, the counterexample and exactly what was covered. */

import pc from "picocolors";
import type { Spelling } from "../../../experiments/explore/choices.ts";
import { BOUND_OF } from "../../../experiments/explore/left-out.ts";
import type { ConfirmedCounterexample, ExplorationResult } from "../../../experiments/explore/result.ts";
import type { StepLog } from "../../../scenarios/tracing/step-log.ts";
import { counted } from "../../../sim/counts.ts";
import type { Progress, Reduction } from "../../../sim/explore/result.ts";
import { formatBytes } from "../../render/format.ts";
import { type Colours, paragraph } from "../../render/text-table.ts";
import { scheduleLines } from "../inspection/steps.ts";

export interface ExplorationExtras {
  /** Spells the options that the report recommends. */
  readonly spell: Spelling;
  /** The settings that differ from the system's defaults, as `name=value`. */
  readonly settings: readonly string[];
  /** The steps of the counterexample. */
  readonly log?: StepLog | undefined;
  /** The last lines: files and commands. */
  readonly footer?: readonly string[];
}

export function renderExploration(
  result: ExplorationResult,
  extras: ExplorationExtras,
  colour: boolean,
): string {
  const colours = pc.createColors(colour);
  const { counterexample } = result;
  const sections = [
    counterexample === undefined
      ? verdictLines(result, extras.spell, colours)
      : [
          ...result.warnings.flatMap(({ summary, message }) => [
            colours.yellow(colours.bold(`! ${result.system}: ${summary}.`)),
            colours.yellow(paragraph(message, "  ")),
          ]),
          ...violationLines(result.system, counterexample, colours),
        ],
    counterexample?.isShortest === false ? [paragraph(walkText(result, extras.spell), "  ")] : [],
    extras.log === undefined ? [] : scheduleLines(extras.log, colours).map((line) => `  ${line}`),
    coverageLines(result, extras),
    extras.footer ?? [],
  ];
  return `${sections.flatMap((lines) => (lines.length === 0 ? [] : [lines.join("\n")])).join("\n\n")}\n`;
}

/** The line that heads a counterexample's report and its case file. */
export function counterexampleTitle(
  system: string,
  { violations, length, isShortest, schedule }: ConfirmedCounterexample,
): string {
  const names = violations.map(({ invariant }) => invariant).join(" and ");
  const how =
    schedule.ending === "cycle"
      ? "in an execution that repeats forever. The steps before its cycle are as few as possible."
      : `in ${counted(length, "step")}. ${isShortest ? "No counterexample within the bounds is shorter." : "A shorter counterexample may exist."}`;
  return `${system} violates ${names} ${how}`;
}

/** Says how far a search got that did not finish. */
export const partialText = ({ states, depth, knownLength }: Progress): string =>
  knownLength === undefined
    ? `No violation in ${counted(states, "state")}, which include all executions of up to ${counted(depth, "step")}.`
    : `A random walk had found a counterexample of ${counted(knownLength, "step")}. To see it, set a short time limit instead of interrupting.`;

function violationLines(system: string, counterexample: ConfirmedCounterexample, colours: Colours): string[] {
  return [
    colours.red(colours.bold(`✘ ${counterexampleTitle(system, counterexample)}`)),
    ...counterexample.violations.flatMap(({ invariant, description, message }) => [
      colours.red(paragraph(`VIOLATED ${invariant}: ${description}`, "  ")),
      paragraph(message, "    "),
    ]),
  ];
}

function verdictLines(result: ExplorationResult, spell: Spelling, colours: Colours): string[] {
  const { system, outcome, states, warnings } = result;
  const details = warnings.map(({ message }) => colours.yellow(paragraph(message, "  ")));
  if (outcome === "stopped") {
    const [limit, remedy] = stopText(result, spell);
    return [
      colours.yellow(colours.bold(`? ${system}: undecided. The search stopped at ${limit}.`)),
      paragraph(`${partialText(result)} Cycles were not checked. ${remedy}, or lower the bounds.`, "  "),
      ...details,
    ];
  }
  const verdict = `${system}: no violation within the bounds (${counted(states, "state")})`;
  if (warnings.length === 0) return [colours.green(colours.bold(`✔ ${verdict}.`))];
  const buts = warnings.map(({ summary }) => summary).join("; ");
  return [colours.yellow(colours.bold(`! ${verdict}, but ${buts}.`)), ...details];
}

const walkText = (result: ExplorationResult, spell: Spelling): string =>
  `A random walk found this counterexample. The exhaustive search stopped at ${stopText(result, spell)[0]}, and rules out those of up to ${counted(result.depth, "step")}.`;

function stopText(
  { stoppedBy, limits }: ExplorationResult,
  spell: Spelling,
): [limit: string, remedy: string] {
  switch (stoppedBy!) {
    case "time":
      return [`its time limit of ${limits.timeMillis / 1_000} s`, `Raise ${spell("timeMillis")}`];
    case "memory":
      return [`its memory limit of ${formatBytes(limits.memoryBytes)}`, `Raise ${spell("memoryBytes")}`];
    case "heap":
      return ["Node's heap limit", "Raise it with NODE_OPTIONS=--max-old-space-size=16000"];
    case "machine":
      return ["the end of this machine's free memory", "Free some memory"];
  }
}

const LABEL_WIDTH = 14;
const SMALLER_WORKLOAD =
  "This is less than was requested, because the bounds include every smaller workload.";

function coverageLines(result: ExplorationResult, { settings, spell }: ExplorationExtras): string[] {
  const { states, transitions, depth, wallMillis, peakMemoryBytes, reductions, mutation, design } = result;
  const processes = Object.entries(result.processes).map(([role, count]) => `${count} ${role}`);
  const system = [
    processes.join(", "),
    settings.join(", "),
    mutation && `mutation ${mutation}`,
    design && `design ${design}`,
  ];
  const situations = Object.entries(result.coverage.situations ?? {}).map(([name, count]) =>
    count === 0 ? `${name} never` : `${name} in ${counted(count, "state")}`,
  );
  const rows: [label: string, ...texts: string[]][] = [
    [
      "explored",
      `${counted(states, "state")}, ${counted(transitions, "transition")}, depth ${depth} (${(wallMillis / 1_000).toFixed(1)} s, ${formatBytes(peakMemoryBytes)})`,
    ],
    ["system", system.filter(Boolean).join("; ")],
    ["workload", workloadText(result), ...(result.requestedWorkload === undefined ? [] : [SMALLER_WORKLOAD])],
    ["bounds", boundsText(result)],
    ["left out", ...leftOutTexts(result, spell)],
    ["invariants", Object.keys(result.invariants).join(", ")],
    ...(situations.length === 0 ? [] : [["situations", situations.join(", ")] as [string, string]]),
    [
      "reductions",
      reductionText("symmetry", reductions.symmetry),
      reductionText("partial order", reductions.partialOrder),
    ],
    ["assumptions", ...result.assumptions],
  ];
  const margin = " ".repeat(2 + LABEL_WIDTH);
  return rows.map(([label, ...texts]) => {
    const block = texts.map((text) => paragraph(text, margin)).join("\n");
    return `  ${label.padEnd(LABEL_WIDTH)}${block.slice(margin.length)}`;
  });
}

function workloadText({ workload, coverage, outcome }: ExplorationResult): string {
  const { clients, operations, mix, script } = workload;
  if (clients === 0 || operations === 0) return "none";
  const names = script === undefined ? mix.join(" or ") : `in the order ${script.join(", ")}`;
  const text = `${counted(clients, "client")} with ${counted(operations, "operation")}${clients === 1 ? "" : " each"}: ${names}`;
  if (outcome === "violated") return text;
  const outcomes = Object.entries(coverage.outcomes).map(
    ([name, seen]) => `${name} ${seen.join("/") || "never completed"}`,
  );
  return outcomes.length === 0 ? text : `${text} (outcomes: ${outcomes.join(", ")})`;
}

function boundsText({ bounds, mayCrash, processes, coverage, outcome }: ExplorationResult): string {
  const { crashes, losses, duplicates, resets, lateMessages, timeouts, depth, choices } = bounds;
  const roles = Object.entries(mayCrash)
    .filter(([role, count]) => count > 0 && Object.hasOwn(processes, role))
    .map(([role, count]) =>
      count < Math.min(crashes, processes[role]!) ? `at most ${count} ${role}` : role,
    );
  const noTimeout = outcome === "exhausted" && timeouts > 0 && !coverage.occurred.includes("timeouts");
  return [
    `crashes ${crashes}${crashes > 0 && roles.length > 0 ? ` (${roles.join(", ")})` : ""}`,
    `losses ${losses}`,
    `duplicates ${duplicates}`,
    ...(resets ? [`resets ${resets}`] : []),
    ...(lateMessages ? [`late messages ${lateMessages}`] : []),
    `timeouts ${timeouts}${noTimeout ? " (none occurred)" : ""}`,
    `depth ${Number.isFinite(depth) ? depth : "unlimited"}`,
    `choices ${choices}`,
  ].join(", ");
}

function leftOutTexts({ faults }: ExplorationResult, spell: Spelling): string[] {
  const { leftOut = [], leftOutDeclared = [] } = faults ?? {};
  const bounded = leftOut.flatMap((kind) => (BOUND_OF[kind] ? [`${kind} (${spell(BOUND_OF[kind])})`] : []));
  const others = leftOut.filter((kind) => BOUND_OF[kind] === undefined);
  return [
    ...(bounded.length > 0 ? [bounded.join(", ")] : []),
    `only in fuzz: ${others.join(", ")}`,
    ...(leftOutDeclared.length > 0 ? [`of these, the system declares: ${leftOutDeclared.join(", ")}`] : []),
  ];
}

const reductionText = (name: string, { applied, detail }: Reduction): string =>
  `${name} ${applied ? "applied" : "not applied"}: ${detail}`;
