/** Explains a failed run. The error stays the one that the test threw, so that a test runner shows its diff. */

import { OperationError } from "../../models/boki/client/log-api.ts";
import { contentOf, explainOperations, textOf } from "../../models/system/operations/explanation.ts";
import { isSamePoint } from "../../models/system/operations/faults.ts";
import { showValue } from "../../models/system/operations/show-value.ts";
import type { TraceEntry } from "../../models/system/operations/trace.ts";
import { isError } from "../../models/system/user-code/error-details.ts";
import { framesOfUser, sourceLineOf } from "../../models/system/user-code/source-line.ts";
import { USER_CODE_ERROR } from "../../models/system/user-code/user-code-error.ts";
import type { TestDeployment } from "./deployment.ts";
import { hasCallbackResults } from "./fakes/events/callback-results.ts";
import { hasObjectRemedies } from "./fakes/events/object-remedies.ts";
import { GIVES_ORIGINALS } from "./fakes/handed-back.ts";
import { hasSynchronousOverloads } from "./fakes/overloads.ts";
import type { Run } from "./run.ts";
import { formatSchedule } from "./schedule.ts";

const STATE_SURVIVES =
  "Variables outside the functions and the body keep their values between runs, and also survive a simulated crash. Keep state in the log or a store, and reset the test's own variables at the start of the body. Create a fake with external(...). If a library keeps state in its module, such as a counter or a pool of random numbers, create its instance inside the function, or use crypto.randomUUID(). A library such as lodash saves the real Math.random when it loads, so call Math.random yourself.";

const LONG_FAULT =
  'A real process can pause for longer than any deadline or lease. If you assume a limit, set it with the option stall, such as { stall: "5s" }.';

const OUTAGE =
  "A service can stay down until the last retry has failed. cluster.settle() waits for the end of the outage.";

const STALE_READ =
  "A read of the log, an object or a queue can miss the recent writes of other calls. To see them, a function must append a record before it reads, as objects.begin() does. If stale reads are acceptable, call cluster.settle() between the calls.";

const CALL_FAILED =
  "A fault can make any call fail, as on a real cluster. If that is acceptable here, let the test catch the error or retry the call, and then check the data.";

const errorOf = ({ outcome }: Run): unknown => ("error" in outcome ? outcome.error : undefined);

/** The characters that an excerpt shows on each side of a difference. */
const EXCERPT_LENGTH = 60;

/** Shows the place where two long lines begin to differ. */
function excerpts(first: string, second: string): string {
  let at = 0;
  while (at < first.length && first[at] === second[at]) at++;
  const part = (text: string): string => text.slice(Math.max(0, at - EXCERPT_LENGTH), at + EXCERPT_LENGTH);
  return `They differ here:\n  first:  ...${part(first)}...\n  second: ...${part(second)}...\n`;
}

/** Returns a description of the first difference between two runs of one schedule, if there is one. */
export function differenceOf(
  first: Run,
  second: Run,
  isAlike: (one: string, other: string) => boolean = Object.is,
): string | undefined {
  const [one, other] = [first, second].map(({ monitor }) => monitor.trace!.entries) as [
    TraceEntry[],
    TraceEntry[],
  ];
  const shown = (entry: TraceEntry | undefined): string =>
    entry === undefined ? "(nothing)" : textOf(entry.event);
  for (let i = 0; i < Math.max(one.length, other.length); i++) {
    if (one[i] !== undefined && other[i] !== undefined && isAlike(contentOf(one[i]!), contentOf(other[i]!)))
      continue;
    const lines = `  first:  ${shown(one[i])}\n  second: ${shown(other[i])}\n`;
    const isCutOff = shown(one[i]) === shown(other[i]);
    return `${lines}${isCutOff ? excerpts(contentOf(one[i]!), contentOf(other[i]!)) : ""}${STATE_SURVIVES}`;
  }
  if ("error" in first.outcome === "error" in second.outcome) return undefined;
  const ending = (run: Run): string =>
    "error" in run.outcome ? `fails with ${showValue(errorOf(run))}` : "passes";
  return `  first:  ${ending(first)}\n  second: ${ending(second)}\n${STATE_SURVIVES}`;
}

export interface FailureContext {
  /** Introduces the faults, as in `Run 7 failed`. */
  readonly subject: string;
  /** Whether to print the option that replays the run. */
  readonly hasReplay: boolean;
  readonly difference?: string | undefined;
  /** Whether the run without faults, which passed at first, has failed since. */
  readonly hasLeftState?: boolean;
}

/** Returns the option that repeats a run, without the faults that the run never reached. */
export function replayOf(
  { schedule, monitor, wasPeriodic, needsV3, needsV4, keepsOrder }: Run,
  deployment: TestDeployment,
): string {
  const faults = schedule.faults.filter((each) =>
    monitor.injected.some(({ fault }) => isSamePoint(fault, each)),
  );
  const hasOverloads = hasSynchronousOverloads(deployment.learnt);
  const replayed = {
    ...schedule,
    faults,
    isPeriodic: wasPeriodic,
    isBeforeV3: !needsV3,
    isBeforeV4: !needsV4,
    hasOverloads,
    keepsOrder,
    relaysObjects: hasObjectRemedies(deployment.learnt) || hasCallbackResults(deployment.learnt),
    givesOriginals: deployment.learnt.has(GIVES_ORIGINALS),
  };
  return `{ replay: ${JSON.stringify(formatSchedule(replayed, deployment))} }`;
}

export function failureOf(run: Run, deployment: TestDeployment, context: FailureContext): Error {
  const { schedule, monitor, startNanos } = run;
  const { faults, lines, hints } = explainOperations(monitor.trace!, {
    startNanos,
    nameOf: deployment.nameOf,
  });
  const injects = monitor.trace!.entries.some(
    ({ event }) => event.kind === "operation" && event.name === "cluster.inject",
  );
  const placed = ["no fault", "one fault", "two faults"][faults.length] ?? `${faults.length} faults`;
  const count = injects ? `${placed} besides those that the test injects` : placed;
  const delays = schedule.hasDelays ? ", and with some requests delayed by a few milliseconds" : "";
  const sections = [
    [
      `${context.subject} with ${count}${delays}${faults.length === 0 ? "." : ":"}`,
      ...faults.map((each) => `  ${each}`),
    ].join("\n"),
    lines.map((line) => `  ${line}`).join("\n"),
    ...hints,
    run.omission,
    run.reordering,
    ...run.hints,
    schedule.faults.some(({ kind }) => kind === "lag") && STALE_READ,
    run.omission === undefined &&
      schedule.faults.some(({ isLong, kind }) => isLong && kind !== "outage") &&
      LONG_FAULT,
    schedule.faults.some(({ kind }) => kind === "outage") && OUTAGE,
    faults.length > 0 && errorOf(run) instanceof OperationError && CALL_FAILED,
    context.difference &&
      `The same run behaved differently when it was repeated, so a replay may too:\n${context.difference}`,
    context.hasLeftState &&
      `The run without faults passed at first, but now fails too, so this case was not shrunk. ${STATE_SURVIVES}`,
    context.hasReplay && `To run only this case, add the option ${replayOf(run, deployment)}.`,
  ];
  return withExplanation(errorOf(run), sections.filter(Boolean).join("\n\n"));
}

function withExplanation(thrown: unknown, explanation: string): Error {
  const original = isError(thrown) ? thrown : new Error(`the test threw ${showValue(thrown)}`);
  const line = sourceLineOf(original);
  // Code may have assigned a server's response to the error, including a message that is not a string.
  const text = typeof original.message === "string" ? original.message : showValue(original.message);
  const own = text.startsWith(USER_CODE_ERROR) ? text.slice(USER_CODE_ERROR.length) : undefined;
  const message = `${own === undefined ? text : `${own}${line === undefined ? "" : ` (${line})`}`}\n\n${explanation}\n`;
  const frames =
    framesOfUser(original).length > 0 ? framesOfUser(original) : String(original.stack).split("\n");
  const stack = [`${original.name}: ${message}`, ...frames.filter((each) => /^ +at /.test(each))].join("\n");
  // A copy, because the test may throw the same object in every run.
  const field = (value: unknown): PropertyDescriptor => ({ value, writable: true, configurable: true });
  const fields: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(original) as never;
  // The getters of a class, such as `code` of a DOMException, work only on the original.
  for (let type = Object.getPrototypeOf(original); type instanceof Error; type = Object.getPrototypeOf(type))
    for (const [name, { get }] of Object.entries(Object.getOwnPropertyDescriptors(type)))
      if (get !== undefined) fields[name] ??= { get: get.bind(original), configurable: true };
  const copy = Object.defineProperties(new Error(), {
    ...fields,
    name: field(original.name),
    message: field(message),
    stack: field(stack),
  });
  return Object.setPrototypeOf(copy, Object.getPrototypeOf(original));
}
