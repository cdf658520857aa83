/** `bokisim run` for a case saved by `bokisim explore`: replays its schedule and reports the violations. */

import { parse } from "node:path";
import { renderSchedule } from "../../reports/documents/inspection/steps.ts";
import { exploredCaseSteps, runExploredCase } from "../../scenarios/cases/explored-case.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { openExploredCase } from "../../scenarios/systems/open-explored-case.ts";
import { stepAt } from "../../sim/explore/replay.ts";
import { debuggerPageName, tryDebuggerPage } from "../debugger-page.ts";
import { EXIT_FAILED, EXIT_OK } from "../exit-codes.ts";
import { expectReplaceable, print, printJson, printReport } from "../output.ts";
import {
  isReproduced,
  printCaseCaveats,
  type ReplayOptions,
  replayHint,
  reproductionLines,
} from "./run-case.ts";

/** Replays the case in `text`; returns the exit status. */
export async function runExplored(
  text: string,
  file: string,
  { json, out, trace }: ReplayOptions,
): Promise<number> {
  if (trace !== undefined) {
    throw new InputError(
      `--trace does not apply to ${file}. A case saved by "bokisim explore" has steps but no times. Use --out for a debugger page.`,
    );
  }
  const { system, case: explored, expected } = openExploredCase(text, file);
  if (out !== undefined) await expectReplaceable(out, [debuggerPageName(parse(file).name)]);
  printCaseCaveats(system, explored.subject, expected, file);
  const verdict = runExploredCase(system, explored);
  const { digest, failures, counts, requests, events, mismatch } = verdict;
  const reproduced = expected && mismatch === undefined && isReproduced(verdict, expected);
  const steps = () => exploredCaseSteps(system, explored, { file, withPictures: true });
  if (json) {
    const result = {
      file,
      reproduced: reproduced ?? null,
      digest,
      failures: failures.map(({ name, atNanos, message }) => ({ name, step: stepAt(atNanos), message })),
      counts,
      requests,
      steps: events,
      ending: explored.schedule.ending,
      mismatch: mismatch ?? null,
    };
    await printJson(`${JSON.stringify(result, undefined, 2)}\n`);
  } else {
    const lines = [`digest ${digest}`, ...reproductionLines(reproduced, verdict, expected)];
    if (mismatch !== undefined)
      lines.push('If the system has changed, run "bokisim explore" again to check its other schedules.');
    const log = steps();
    await printReport((colour) => `${renderSchedule(log, colour)}\n${lines.join("\n")}\n`);
  }
  if (out !== undefined) {
    const page = await tryDebuggerPage(steps, out, parse(file).name);
    if (page !== undefined && !json) await print(`Debugger: ${page}\n`);
  } else if (failures.length > 0 && !json) {
    await print(replayHint(file));
  }
  return failures.length > 0 ? EXIT_FAILED : EXIT_OK;
}
