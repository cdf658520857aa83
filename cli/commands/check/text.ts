/** Formats the result of `bokisim check` for the terminal. */

import { canonical } from "../../../histories/canonical.ts";
import type { Explanation, PossibleState } from "../../../histories/explain.ts";
import type { Clock, Format, History, Operation } from "../../../histories/history.ts";
import {
  callText,
  hasOutput,
  LINES_MAX,
  more,
  oneLine,
  operationsTable,
  timeFormat,
} from "../../../reports/histories/text.ts";
import { formatCount } from "../../../reports/render/format.ts";
import { counted, plural } from "../../../sim/counts.ts";
import { type Checked, type CheckerOutcome, isCheckerOutcome, type LinearizabilityOutcome } from "./file.ts";
import { anomaliesText } from "./verdict.ts";

const VERDICTS = {
  linearizable: "linearizable",
  violated: "not linearizable",
  unknown: "undecided, the limit was reached",
} as const;

const FORMATS: Readonly<Record<Format, string>> = {
  operations: "operations",
  events: "events",
  jepsen: "Jepsen history",
  "jepsen-log": "Jepsen log",
  "porcupine-kv": "Porcupine log",
};

export const summaryLine = (checked: Checked): string => oneLine(`${checked.file}: ${verdictText(checked)}`);

/** The verdict, what was checked, and what was ignored. */
export function verdictText(checked: Checked): string {
  const { model, isRecognised, history, missing, ignored, found } = checked;
  const facts = [
    isRecognised && history.format !== undefined ? FORMATS[history.format] : undefined,
    model,
    isCheckerOutcome(found) ? found.checkerResult.guarantee : undefined,
    sizeText(history, found),
    isCheckerOutcome(found) || missing !== undefined
      ? undefined
      : `${counted(found.result.visited, "configuration")} visited`,
  ];
  const counts = Object.entries(ignored).map(
    ([kind, count]) => `${formatCount(count)} ${kind.replace("(s)", count === 1 ? "" : "s")}`,
  );
  const rest = counts.length === 0 ? "" : `; ignored: ${counts.join(", ")}`;
  return `${outcomeText(checked)} (${facts.filter((fact) => fact !== undefined).join(", ")})${rest}`;
}

function outcomeText({ missing, absent, ignored, found }: Checked): string {
  if (missing !== undefined) {
    const hasNilReads = "read(s) of nil" in ignored;
    const reason =
      missing === "write" || !hasNilReads
        ? `no ${missing} succeeded`
        : `${missing === "read" ? "" : "no write succeeded and "}no read returned a value`;
    return `nothing was tested, because ${reason}`;
  }
  const caveat = absent === undefined ? "" : `, but the history has no ${absent}s`;
  if (!isCheckerOutcome(found)) {
    const { verdict } = found.result;
    return `${VERDICTS[verdict]}${verdict === "linearizable" ? caveat : ""}`;
  }
  const { verdict, anomalies, isIncomplete } = found.checkerResult;
  if (verdict === "valid") return `${isIncomplete ? "no anomaly found" : verdict}${caveat}`;
  const names = anomalies.filter(({ harmless }) => !harmless).map(({ name }) => name);
  return names.length === 0 ? verdict : `${verdict}: ${names.join(", ")}`;
}

function sizeText({ operations }: History, found: LinearizabilityOutcome | CheckerOutcome): string {
  const keys = isCheckerOutcome(found)
    ? new Set(operations.map(({ key }) => key))
    : new Set(found.result.objects.map(({ key }) => key));
  const size = counted(operations.length, "operation");
  return keys.size > 1 || (keys.size === 1 && !keys.has(undefined))
    ? `${size} on ${counted(keys.size, "key")}`
    : size;
}

/** Returns the full checkerResult for one history: verdict, explanation and notes. */
export function checkText(checked: Checked): string {
  const { missing, isRecognised, model, notes, found } = checked;
  const summary = `${summaryLine(checked)}\n`;
  const why =
    missing !== undefined
      ? ""
      : isCheckerOutcome(found)
        ? anomaliesText(found.checkerResult, checked.history.clock)
        : violationText(checked, found);
  const hint = isRecognised ? [`Recognised as ${model}; --model chooses another.`] : [];
  const remarks = [...notes, ...hint].map((note) => `${oneLine(note)}\n`).join("");
  return `${summary}${why}${why === "" || remarks === "" ? "" : "\n"}${remarks}`;
}

const ADVICE =
  "Raise --limit to search longer. A history is easier to check if it writes each value once, has few clients per key and has few timeouts.";

function violationText({ model, history }: Checked, { result, violation }: LinearizabilityOutcome): string {
  const { objects } = result;
  const isKeyed = objects.some(({ key }) => key !== undefined);
  const undecided = objects.filter((object) => object.verdict === "unknown");
  const which = isKeyed ? `Undecided: ${keysText(undecided.map(({ key }) => key))}. ` : "";
  const isSettled = objects.some(({ verdict }) => verdict === "violated");
  const advice = isSettled ? "Deciding them would not change the verdict." : ADVICE;
  const unknown = undecided.length === 0 ? "" : `${which}${advice}\n`;
  if (violation === undefined) return unknown;
  const violated = objects.filter((object) => object.verdict === "violated");
  const others = violated.slice(1).map(({ key }) => key);
  const also = others.length === 0 ? "" : `Also not linearizable: ${keysText(others)}.\n`;
  const what = violation.key === undefined ? `The ${model}` : `Key ${violation.key}`;
  return `\n${explanationText(what, violation.explanation, history.clock)}${also}${unknown}`;
}

const KEYS_MAX = 10;

function keysText(keys: readonly (string | undefined)[]): string {
  const shown = oneLine(keys.slice(0, KEYS_MAX).join(", "));
  return keys.length > KEYS_MAX
    ? `keys ${shown} and ${keys.length - KEYS_MAX} more`
    : `${plural(keys.length, "key")} ${shown}`;
}

function explanationText(what: string, explanation: Explanation, clock: Clock): string {
  const { operation, returnedBefore, part, isPartLarge = false, states } = explanation;
  const timeOf = timeFormat(part, clock);
  const fits =
    returnedBefore === 0
      ? `${what}: the first operation to return is already impossible.`
      : `${what}: the first ${returnedBefore === 1 ? "operation to return has" : `${formatCount(returnedBefore)} operations to return have`} a valid order; with the next one there is none.`;
  return [
    fits,
    "",
    `  operation ${operation.index}: ${callText(operation)}`,
    `  process ${operation.process}, from ${timeOf(operation.invoked)} to ${timeOf(operation.returned)}`,
    "",
    ...whyText(operation, states, part.length === 1),
    "",
    part.length === 1
      ? "This operation alone proves it."
      : isPartLarge
        ? `These ${counted(part.length, "operation")} prove it. The history is too hard to shrink further.`
        : `These ${counted(part.length, "operation")} prove it. Removing any one of them, with the reads of its value, leaves a valid order.`,
    "",
    ...operationsTable(part, clock),
    "",
  ]
    .map(oneLine)
    .join("\n");
}

/** Describes the actual and the possible results of the operation. */
function whyText(
  operation: Operation,
  states: readonly PossibleState[] | undefined,
  isAlone: boolean,
): string[] {
  const returned = hasOutput(operation) ? `It returned ${canonical(operation.output)}. ` : "";
  if (states === undefined)
    return [
      isAlone
        ? `${returned}No other operation explains that result.`
        : "It could have seen too many states to list.",
    ];
  if (states.length === 0) {
    return [
      "It has no valid place in any order: other operations would have to come both before and after it.",
    ];
  }
  const lines = states.map(({ state, expected, possible }) => {
    if (possible) return `  ${state}: possible, but then the other operations have no valid order`;
    return `  ${state}${expected === undefined ? "" : `: it should return ${expected}`}`;
  });
  return [
    `${returned}In any valid order of the others, it sees one of these states:`,
    ...lines.slice(0, LINES_MAX),
    ...more(lines),
  ];
}
