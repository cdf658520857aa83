/** Renders a step log for the terminal (docs/guides/debugger.md). */

import pc from "picocolors";
import { showable } from "../../../scenarios/format/characters.ts";
import type { Plain } from "../../../scenarios/tracing/plain-state.ts";
import {
  type DiskWrite,
  type LoggedStep,
  type LoggedViolation,
  type StepLog,
  scheduleStepAt,
  shownNumber,
} from "../../../scenarios/tracing/step-log.ts";
import { counted } from "../../../sim/counts.ts";
import type { Nanos } from "../../../sim/units.ts";
import { formatCount, formatDuration } from "../../render/format.ts";
import type { Colours } from "../../render/text-table.ts";
import { patchText, stateText, valueText } from "./states.ts";

/** Selects the steps to show. */
export interface StepFilter {
  /** The index of the only process to show. */
  readonly process?: number | undefined;
  /** Hides steps that change neither the state nor the disk, unless they violate an invariant. */
  readonly changesOnly?: boolean | undefined;
}

/** The text of a log in parts, so that a caller can show one entry at a time. */
export interface StepsText {
  readonly heading: string;
  /** The steps, the faults and the violations, in order. */
  readonly entries: readonly string[];
}

const PATCHES_SHOWN = 12;
const NAMES_SHOWN = 6;
const ADDRESSES_SHOWN = 16;
const MARGIN = "    ";

export function selectSteps(
  { steps, violations }: StepLog,
  { process, changesOnly }: StepFilter,
): LoggedStep[] {
  const violating = new Set(violations.map(({ step }) => step));
  const changes = ({ number, patches, writes, input }: LoggedStep): boolean =>
    patches.length > 0 || writes.length > 0 || input.kind === "crash" || violating.has(number);
  return steps.filter(
    (step) => (process === undefined || step.process === process) && (!changesOnly || changes(step)),
  );
}

export function renderSteps(log: StepLog, filter: StepFilter, colour: boolean): string {
  const { heading, entries } = stepsText(log, filter, colour);
  return `${[heading, ...entries].join("\n")}\n`;
}

/** Renders the title, the first violation of each invariant, and a note if the log is cut. */
export function renderStepSummary(log: StepLog, colour: boolean): string {
  return `${summaryLines(log, log.steps.length, pc.createColors(colour)).join("\n")}\n`;
}

/** Renders the outcome of a schedule, and one line for each of its steps. */
export function renderSchedule(log: StepLog, colour: boolean): string {
  const colours = pc.createColors(colour);
  const outcome = [...mismatchLines(log, colours), ...violationLines(log, colours)];
  const entries = scheduleLines(log, colours);
  return `${[...(outcome.length === 0 ? ["No failures."] : outcome), ...(entries.length === 0 ? [] : ["", ...entries])].join("\n")}\n`;
}

/** Returns one line for each step of a schedule, for each lost message and for the start of a cycle. */
export function scheduleLines(log: StepLog, colours: Colours): string[] {
  const describe = stepDescriber(log);
  const steps = log.steps
    .filter(({ number }) => shownNumber(log, number) > 0)
    .map((step): Entry => {
      const lost = step.input.kind === "crash" ? step.input.lostWrites.length : 0;
      const parts = [
        describe(step)[0],
        ...(lost === 0 ? [] : [`loses ${counted(lost, "unsynced write")}`]),
        ...step.operations.map(operationText),
      ];
      return {
        atNanos: step.atNanos,
        order: step.number,
        text: showable(parts.join("; ")),
      };
    });
  return inOrder([...steps, ...faultEntries(log, colours), ...cycleEntries(log, colours)]);
}

export function stepsText(log: StepLog, filter: StepFilter, colour: boolean): StepsText {
  const colours = pc.createColors(colour);
  const shown = selectSteps(log, filter);
  const heading = [...summaryLines(log, shown.length, colours), ...addressLines(log), ""];
  const state = filter.process === undefined || filter.changesOnly ? null : log.initialStates[filter.process];
  if (state !== null && state !== undefined) {
    const name = showable(log.processes[filter.process!]!.name);
    heading.push(`State of ${name} before these steps:`, ...stateText(state), "");
  }
  const describe = stepDescriber(log);
  const steps = shown.map((step): Entry => {
    const [first, ...rest] = describe(step).map(showable);
    const lines = [colours.bold(first), ...rest.map((line) => MARGIN + line)];
    return { atNanos: step.atNanos, order: step.number, text: lines.join("\n") };
  });
  const entries = [
    ...steps,
    ...faultEntries(log, colours),
    ...cycleEntries(log, colours),
    ...violationEntries(log, colours),
  ];
  return { heading: heading.join("\n"), entries: inOrder(entries) };
}

const inOrder = (entries: readonly Entry[]): string[] =>
  entries.toSorted((a, b) => a.atNanos - b.atNanos || a.order - b.order).map(({ text }) => text);

interface Entry {
  readonly atNanos: Nanos;
  /** Orders entries that have the same time. */
  readonly order: number;
  readonly text: string;
}

function summaryLines(log: StepLog, shown: number, colours: Colours): string[] {
  const { title, system, seed, steps, truncated, schedule } = log;
  const length = schedule?.length ?? steps.length;
  const part = shown === steps.length || schedule !== undefined ? "" : `${formatCount(shown)} of `;
  const origin = schedule === undefined ? `${system}, seed ${seed}` : system;
  return [
    colours.bold(showable(`${title} (${origin}): ${part}${counted(length, "step")}`)),
    ...mismatchLines(log, colours),
    ...violationLines(log, colours),
    ...(truncated === undefined ? [] : [colours.yellow(truncated.reason)]),
  ];
}

const mismatchLines = ({ schedule }: StepLog, colours: Colours): string[] =>
  schedule?.mismatch === undefined
    ? []
    : [colours.yellow(showable(`The schedule no longer applies: ${schedule.mismatch}.`))];

/** Describes the first violation of each invariant. */
function violationLines(log: StepLog, colours: Colours): string[] {
  const { violations, schedule } = log;
  const firsts = violations.filter(
    ({ invariant }, i) => violations.findIndex((other) => other.invariant === invariant) === i,
  );
  return firsts.flatMap(({ invariant, description, message, atNanos, step }) => {
    const where = step === null ? "detected" : `in step #${shownNumber(log, step)}`;
    const when = schedule === undefined ? ` at ${timeText(atNanos)}` : step === null ? " at the end" : "";
    return [
      colours.red(showable(`VIOLATED ${invariant}${description === "" ? "" : `: ${description}`}`)),
      showable(`  ${where}${when}: ${message}`),
    ];
  });
}

/** States and payloads refer to processes by address, so small deployments get a legend. */
function addressLines({ processes }: StepLog): string[] {
  if (processes.length > ADDRESSES_SHOWN) return [];
  return [showable(`Addresses: ${processes.map(({ name }, address) => `${address} ${name}`).join(", ")}`)];
}

/** Returns a function that formats a step: a line for its input, then one line for each effect. */
function stepDescriber(log: StepLog): (step: LoggedStep) => string[] {
  const { processes, steps, schedule } = log;
  const numberText = (number: number): string => `#${shownNumber(log, number)}`;
  const causeText = (verb: string, cause: number | null): string =>
    cause === null ? "" : ` (${verb} in ${numberText(cause)})`;
  const nameOf = (process: number): string => processes[process]!.name;
  const receivers = new Map<number, number[]>();
  for (const { input, number } of steps) {
    if (input.kind === "message") receivers.set(input.id, [...(receivers.get(input.id) ?? []), number]);
  }
  const fateOf = (id: number): string => {
    const numbers = receivers.get(id)?.map(numberText);
    if (numbers !== undefined) return `received in ${numbers.join(" and ")}`;
    return schedule?.ignored.includes(id) ? "ignored" : "not received in this log";
  };
  const inputLines = ({ input, number }: LoggedStep): string[] => {
    switch (input.kind) {
      case "start":
        return [schedule === undefined || shownNumber(log, number) === 0 ? "starts" : "restarts"];
      case "message": {
        const what =
          (receivers.get(input.id)![0] === number ? "" : "duplicate ") + withValue(input.name, input.payload);
        return [`receives ${what} from ${nameOf(input.from)}${causeText("sent", input.cause)}`];
      }
      case "timer":
        return [`timer ${input.name} fires${causeText("set", input.cause)}`];
      case "sync":
        return [`sync ${input.name} completes${causeText("requested", input.cause)}`];
      case "crash":
        return [
          "CRASHES",
          ...limited(
            input.lostWrites.map(
              (write) => `LOST     write ${writeText(write)}${causeText("written", write.cause)}`,
            ),
          ),
          ...(input.lostSyncs.length === 0
            ? []
            : [`LOST     sync ${namesText(input.lostSyncs)} (not completed)`]),
          ...(input.lostTimers.length === 0 ? [] : [`LOST     timer ${namesText(input.lostTimers)}`]),
        ];
    }
  };
  return (step) => {
    const [input, ...lost] = inputLines(step);
    return [
      `${numberText(step.number)}  ${timeColumn(log, step.atNanos)}${nameOf(step.process)}  ${input}`,
      ...lost,
      ...patchLines(step),
      ...limited(
        step.writes.map(
          (write) => `write    ${writeText(write)}${write.rejected ? " (rejected by the disk)" : ""}`,
        ),
      ),
      ...step.syncs.map((name) => `sync     ${name} requested`),
      ...step.sent.map(
        ({ id, to, name, payload }) =>
          `send     ${withValue(name, payload)} to ${nameOf(to)} (${fateOf(id)})`,
      ),
      ...step.timers.map(({ name, op, afterNanos }) => {
        const delay = afterNanos === undefined ? "" : ` for ${formatDuration(afterNanos)}`;
        return `timer    ${name} ${op === "set" ? `set${delay}` : "cancelled"}`;
      }),
      ...step.operations.map(({ op, name, value, outcome }) =>
        op === "begin"
          ? `begin    ${withValue(name, value)}`
          : `complete ${withValue(`${name}: ${outcome}`, value)}`,
      ),
      ...limited(step.observations.map((each) => `observe  ${valueText(each)}`)),
    ];
  };
}

function patchLines({ input, patches }: LoggedStep): string[] {
  if (input.kind === "crash") return patches.flatMap(({ was = null }) => fieldLines("LOST     state ", was));
  if (input.kind === "start") return patches.flatMap(({ value = null }) => fieldLines("state    ", value));
  return limited(patches.map((patch) => `state    ${patchText(patch)}`));
}

/** Gives each field of a whole state its own line, so that a long field does not hide the others. */
function fieldLines(prefix: string, state: Plain): string[] {
  if (typeof state !== "object" || state === null || Array.isArray(state)) return [prefix + valueText(state)];
  return limited(Object.entries(state).map(([name, value]) => `${prefix}${name}: ${valueText(value)}`));
}

function faultEntries({ faults, steps, processes, schedule }: StepLog, colours: Colours): Entry[] {
  if (schedule !== undefined) {
    return faults.map(({ label, fromNanos }) => ({
      atNanos: fromNanos,
      order: 0,
      text: colours.yellow(showable(`#${scheduleStepAt(schedule, fromNanos)}  ${label}`)),
    }));
  }
  const [fromNanos, untilNanos] = [steps[0]?.atNanos ?? Infinity, steps.at(-1)?.atNanos ?? -Infinity];
  return faults.flatMap((fault) => {
    const ends = fault.untilNanos ?? Infinity;
    if (fault.fromNanos > untilNanos || ends < fromNanos) return [];
    const what = `${fault.label}: ${namesText(fault.processes.map((process) => processes[process]!.name))}`;
    const entry = (atNanos: Nanos, text: string): Entry => ({
      atNanos,
      order: 0,
      text: colours.yellow(showable(`--  ${timeText(atNanos)}  ${text}`)),
    });
    const hasEnd = ends > fault.fromNanos && ends <= untilNanos;
    return [entry(fault.fromNanos, `FAULT ${what}`), ...(hasEnd ? [entry(ends, `end of ${what}`)] : [])];
  });
}

function cycleEntries({ schedule }: StepLog, colours: Colours): Entry[] {
  if (schedule?.cycleFrom === undefined) return [];
  const text = colours.yellow("--  CYCLE: the steps from here on can repeat forever");
  return [{ atNanos: schedule.cycleFrom * schedule.stepNanos, order: -1, text }];
}

function violationEntries(log: StepLog, colours: Colours): Entry[] {
  const { violations, steps } = log;
  const times = new Map(steps.map(({ number, atNanos }) => [number, atNanos]));
  const isInLog = ({ step }: LoggedViolation): boolean => step === null || times.has(step);
  return violations.filter(isInLog).map(({ invariant, message, atNanos, step }) => ({
    atNanos: step === null ? atNanos : times.get(step)!,
    order: step === null ? Number.MAX_SAFE_INTEGER : step + 0.5,
    text: colours.red(showable(`!!  ${timeColumn(log, atNanos)}VIOLATED ${invariant}: ${message}`)),
  }));
}

/** Formats a time with nanosecond precision, in a form that `--at` accepts. */
const timeText = (nanos: Nanos): string =>
  Math.abs(nanos) < 1e9 ? `${(nanos / 1e6).toFixed(6)}ms` : `${(nanos / 1e9).toFixed(9)}s`;

/** The times of a schedule only order its steps, so they are not shown. */
const timeColumn = ({ schedule }: StepLog, nanos: Nanos): string =>
  schedule === undefined ? `${timeText(nanos)}  ` : "";

const operationText = ({ op, name, value, outcome }: LoggedStep["operations"][number]): string =>
  op === "begin"
    ? `begins ${withValue(name, value)}`
    : `completes ${withValue(`${name}: ${outcome}`, value)}`;

const writeText = ({ table, key, value }: DiskWrite): string =>
  `${table}[${valueText(key)}] = ${valueText(value)}`;

function withValue(name: string, value: Plain): string {
  const text = valueText(value);
  return value === null || text === "{}" ? name : `${name} ${text}`;
}

function namesText(names: readonly string[]): string {
  const more = names.length - NAMES_SHOWN;
  return names.slice(0, NAMES_SHOWN).join(", ") + (more > 0 ? ` and ${formatCount(more)} more` : "");
}

function limited(lines: readonly string[]): string[] {
  if (lines.length <= PATCHES_SHOWN + 1) return [...lines];
  return [...lines.slice(0, PATCHES_SHOWN), `         … ${formatCount(lines.length - PATCHES_SHOWN)} more`];
}
