/**
 * `bokisim run` for a case saved by `bokisim fuzz`: replays it and reports whether the failure reproduces.
 */

import { parse } from "node:path";
import { type Designed, programHashOf } from "../../models/system/design/designs.ts";
import { designCaveats } from "../../models/system/design/waivers.ts";
import { type CaseVerdict, describeFailure, rulesOf } from "../../models/system/fuzz/verdict.ts";
import { undecidedWarnings } from "../../models/system/invariants.ts";
import type { System } from "../../models/system/system.ts";
import { formatDuration } from "../../reports/render/format.ts";
import type { Expected } from "../../scenarios/cases/case-file.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { shellWord } from "../../scenarios/format/shell-word.ts";
import type { TraceRequest } from "../../scenarios/tracing/trace.ts";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";
import { debuggerPageName, tryDebuggerPage } from "../debugger-page.ts";
import { EXIT_FAILED, EXIT_OK } from "../exit-codes.ts";
import { programFiles } from "../load-programs.ts";
import { defaultDirectory, expectReplaceable, print, printJson, printToStderr } from "../output.ts";
import { loadWords } from "./fuzz/options.ts";
import { type TraceFormat, traceName, writeTrace } from "./trace-options.ts";

/** Maximum number of failures shown per invariant. */
const SHOWN_MAX = 3;

export interface ReplayOptions {
  readonly json: boolean;
  /** The directory for the debugger page. */
  readonly out: string | undefined;
  /** `directory` defaults to one named after the case. */
  readonly trace:
    | {
        readonly request: TraceRequest;
        readonly format: TraceFormat;
        readonly directory: string | undefined;
      }
    | undefined;
}

/** Replays the case in `text`; returns the exit status. */
export async function replay(text: string, file: string, options: ReplayOptions): Promise<number> {
  const { json } = options;
  const request = options.trace?.request;
  const [{ openCaseAndWarn }, { runWithTimeline }, { traceCase }, { renderTimeline }, determinism] =
    await Promise.all([
      import("../open-case.ts"),
      import("../../scenarios/cases/timeline.ts"),
      import("../../scenarios/cases/trace.ts"),
      import("../../reports/documents/inspection/timeline.ts"),
      import("../../scenarios/cases/determinism.ts"),
    ]);
  const { system, case: subject, expected } = openCaseAndWarn(text, file);
  const directory = options.out ?? (options.trace && defaultDirectory(nameOf(file)));
  if (directory !== undefined) {
    const traces = options.trace === undefined ? [] : [traceName(options.trace.format)];
    await expectReplaceable(directory, [debuggerPageName(nameOf(file)), ...traces]);
  }
  printCaseCaveats(system, subject, expected, file);
  const wasNondeterministic = expected?.failures.includes(determinism.NONDETERMINISM) === true;
  const repeats = wasNondeterministic ? determinism.REPEATS_TO_REPRODUCE : 1;
  // The check runs first, because module-level state may affect only the first execution in a process.
  const nondeterminism = determinism.nondeterminismIn(
    determinism.runCheckingDeterminism(system, subject, { repeats }),
  );
  const tracing = request && traceCase(system, subject, nameOf(file), request);
  const {
    verdict: ofOneRun,
    timeline,
    periods,
    simulation,
  } = runWithTimeline(system, subject, tracing ?? {});
  const verdict = determinism.withNondeterminism(ofOneRun, nondeterminism);
  const { occurrenceWarnings } = await import("../../scenarios/cases/plan-warnings.ts");
  const { knownDefectNote } = await import("../../scenarios/cases/known-defects.ts");
  // A fault that never occurred matters only if the case seems to have survived it.
  for (const warning of occurrenceWarnings(system, subject, periods, verdict.failures.length === 0))
    printToStderr(`${file}: warning: ${warning}\n`);
  for (const { text } of undecidedWarnings(simulation.recorder.counts()))
    printToStderr(`${file}: warning: ${text}\n`);
  if (request?.window !== undefined && request.window.fromNanos >= verdict.simulatedNanos) {
    const length = formatDuration(verdict.simulatedNanos);
    throw new InputError(`--trace-window starts after the end of the case, which lasts ${length}`);
  }
  // The digest and the other failures of a nondeterministic case can change with every execution.
  const reproduced = wasNondeterministic
    ? nondeterminism !== undefined
    : expected && isReproduced(verdict, expected);
  if (json) {
    await printJson(
      `${JSON.stringify({ file, reproduced: reproduced ?? null, ...verdict, timeline }, undefined, 2)}\n`,
    );
  } else {
    const lines = [
      ...failuresText(verdict, rulesOf(system)),
      ...knownDefectNote(system, subject, verdict),
      "",
      renderTimeline(timeline),
      "",
      `digest ${verdict.digest}`,
      ...reproductionLines(reproduced, verdict, expected, wasNondeterministic),
    ];
    await print(`${lines.join("\n")}\n`);
  }
  if (options.trace !== undefined) {
    const { format, directory = defaultDirectory(nameOf(file)) } = options.trace;
    const run = { digest: verdict.digest, bokisimVersion: BOKISIM_VERSION };
    const written = await writeTrace(format, tracing!.trace(), run, directory);
    if (!json) await print(`Trace: ${written.file} (${written.note})\n`);
  }
  const hasFailed = verdict.failures.length > 0;
  // A passing case gets a page only if there is no other reason for `--out`.
  if (directory !== undefined && (hasFailed || options.trace === undefined)) {
    const { caseSteps } = await import("../../scenarios/cases/steps.ts");
    const page = await tryDebuggerPage(
      () => caseSteps(system, subject, { file, verdict, withPictures: true }),
      directory,
      nameOf(file),
    );
    if (page !== undefined && !json) await print(`Debugger: ${page}\n`);
  } else if (hasFailed && !json) {
    await print(replayHint(file));
  }
  return hasFailed ? EXIT_FAILED : EXIT_OK;
}

/** Says if the case's program has changed, and which invariants its design waives. */
export function printCaseCaveats(
  system: System,
  subject: Designed,
  expected: Expected | undefined,
  file: string,
): void {
  if (expected?.program !== undefined && expected.program !== programHashOf(system, subject))
    printToStderr(
      `The module that defines ${subject.design ?? system.name} has changed since ${file} was written.\n`,
    );
  for (const caveat of designCaveats(subject, system)) printToStderr(`${caveat}\n`);
}

export const isReproduced = (verdict: CaseVerdict, expected: Expected): boolean =>
  verdict.digest === expected.digest && hasSameFailures(verdict, expected);

const hasSameFailures = ({ counts }: CaseVerdict, expected: Expected): boolean =>
  Object.keys(counts).sort().join() === [...expected.failures].sort().join();

/** Says whether the outcome is the one that the file records. Returns no line if the file records none. */
export function reproductionLines(
  reproduced: boolean | undefined,
  verdict: CaseVerdict,
  expected: Expected | undefined,
  wasNondeterministic = false,
): string[] {
  if (expected === undefined) return [];
  if (reproduced) {
    const same = wasNondeterministic ? "nondeterministic," : "same digest and same failures";
    return [`Reproduced: ${same} as in the file.`];
  }
  // A change to the model or the case changes the digest, even if the recorded bug is still there.
  const isSameBug =
    !wasNondeterministic && expected.failures.length > 0 && hasSameFailures(verdict, expected);
  if (isSameBug && verdict.digest !== expected.digest)
    return [
      `Same failures as in the file, but the run differs: version ${expected.version} recorded digest ${expected.digest}.`,
    ];
  const was = expected.failures.join(", ") || "no failures";
  return [`Not reproduced: version ${expected.version} recorded digest ${expected.digest} and ${was}.`];
}

export function replayHint(file: string): string {
  const words = [shellWord(file), ...loadWords({ load: programFiles() })].join(" ");
  return `To see every step: bokisim replay ${words} (add --out DIR for an interactive page)\n`;
}

const nameOf = (file: string): string => parse(file).name;

function failuresText(
  { failures, counts }: CaseVerdict,
  invariants: Readonly<Record<string, string>>,
): string[] {
  if (failures.length === 0) return ["No failures."];
  return Object.keys(counts).flatMap((name) => {
    const of = failures.filter((failure) => failure.name === name);
    const more = counts[of[0]!.name]! - Math.min(of.length, SHOWN_MAX);
    return [
      `${name}: ${invariants[name]}`,
      ...of.slice(0, SHOWN_MAX).map((failure) => `  ${describeFailure(failure)}`),
      ...(more > 0 ? [`  and ${more} more`] : []),
    ];
  });
}
