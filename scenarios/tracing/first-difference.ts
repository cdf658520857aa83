/** Finds and describes the first step in which two step logs of the same case differ. */

import type { Nanos } from "../../sim/units.ts";
import { type Patch, type Plain, patchesBetween } from "./plain-state.ts";
import type { LoggedStep } from "./step-log.ts";

/** The part of a step log that is compared. */
export interface Steps {
  readonly steps: readonly LoggedStep[];
  readonly processes: readonly { readonly name: string }[];
}

export interface StepDifference {
  /** The number of the step, as `bokisim replay` shows it. */
  readonly step: number;
  readonly atNanos: Nanos;
  /** Names the process, its input, the field that differs and both values. */
  readonly description: string;
}

/** The longest value that a description shows in full. */
const VALUE_LENGTH_MAX = 80;

/** Returns undefined if the logs have the same steps. */
export function firstDifference(first: Steps, second: Steps): StepDifference | undefined {
  const nameOf = (log: Steps) => (process: number) => log.processes[process]?.name ?? `process ${process}`;
  for (let i = 0; i < Math.max(first.steps.length, second.steps.length); i++) {
    const [a, b] = [first.steps[i], second.steps[i]];
    // Comparing JSON is the fast path. Steps that differ only in the order of keys pass the slow path.
    if (JSON.stringify(a) === JSON.stringify(b)) continue;
    const description = describeDifference(a, b, nameOf(first), nameOf(second));
    const { number, atNanos } = (a ?? b)!;
    if (description !== undefined) return { step: number, atNanos, description };
  }
  return undefined;
}

type NameOf = (process: number) => string;

function describeDifference(
  a: LoggedStep | undefined,
  b: LoggedStep | undefined,
  nameInA: NameOf,
  nameInB: NameOf,
): string | undefined {
  if (a === undefined || b === undefined || headline(a, nameInA) !== headline(b, nameInB)) {
    const whole = (step: LoggedStep | undefined, nameOf: NameOf): string =>
      step === undefined ? "there is no such step" : `${headline(step, nameOf)} at ${timeOf(step)}`;
    return `in the first run ${whole(a, nameInA)}, and in the second ${whole(b, nameInB)}`;
  }
  const describe = (field: string, first: string, second: string): string =>
    `${headline(a, nameInA)}, and ${field} is ${first} in the first run and ${second} in the second`;
  if (a.atNanos !== b.atNanos) return describe("the time", timeOf(a), timeOf(b));
  const [patch] = patchesBetween(fieldsOf(a, nameInA), fieldsOf(b, nameInB));
  if (patch === undefined) return undefined;
  const isStateChange = patch.path.length === 1 && String(patch.path[0]).startsWith("state");
  const [first, second] = excerpts(patch.was, patch.value, isStateChange ? "unchanged" : "absent");
  return describe(pathText(patch.path), first!, second!);
}

/** Names the process and its input. It includes the cause, which is the suspect if only times differ. */
function headline({ process, input }: LoggedStep, nameOf: NameOf): string {
  const name = nameOf(process);
  if (input.kind === "start") return `${name} starts`;
  if (input.kind === "crash") return `${name} crashes`;
  const since = (verb: string): string => (input.cause === null ? "" : ` (${verb} in step ${input.cause})`);
  switch (input.kind) {
    case "message":
      return `${name} receives "${input.name}" from ${nameOf(input.from)}${since("sent")}`;
    case "timer":
      return `${name} handles the timer "${input.name}"${since("set")}`;
    case "sync":
      return `${name} completes the sync "${input.name}"${since("requested")}`;
  }
}

const timeOf = ({ atNanos }: LoggedStep): string => `${(atNanos / 1e6).toFixed(6)} ms`;

/** Returns the fields to compare, under the names that a description uses. */
function fieldsOf(step: LoggedStep, nameOf: NameOf): Plain {
  const { input, sent, timers, writes, syncs, operations, observations, work = {}, patches } = step;
  const fields = {
    input,
    sent: sent.map(({ to, name, payload }) => ({ kind: name, to: nameOf(to), payload })),
    operations,
    writes,
    syncs,
    timers,
    observations,
    work,
    ...Object.fromEntries(patches.map(({ path, value }) => [pathText(["state", ...path]), value ?? null])),
  };
  return fields as unknown as Plain;
}

const pathText = (path: Patch["path"]): string =>
  path.map((key, i) => (typeof key === "number" ? `[${key}]` : i === 0 ? key : `.${key}`)).join("");

/** Formats two values. Long ones are cut to the part where they start to differ. */
function excerpts(a: Plain | undefined, b: Plain | undefined, missing: string): string[] {
  const texts = [a, b].map((value) => (value === undefined ? missing : JSON.stringify(value)));
  let common = 0;
  while (common < texts[0]!.length && texts[0]![common] === texts[1]![common]) common++;
  const from = Math.max(0, common - VALUE_LENGTH_MAX / 4);
  const until = from + VALUE_LENGTH_MAX;
  return texts.map((text) =>
    text.length <= VALUE_LENGTH_MAX
      ? text
      : `${from > 0 ? "..." : ""}${text.slice(from, until)}${until < text.length ? "..." : ""}`,
  );
}
