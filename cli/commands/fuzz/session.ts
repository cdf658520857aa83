/**
 * The part of `bokisim fuzz` that is the same for every target: workers, progress, case files and exit
 * status.
 */

import type { CampaignOutcome } from "../../../experiments/fuzz/coverage.ts";
import { CaseLost, type DriverOptions } from "../../../experiments/fuzz/driver.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { shellWord } from "../../../scenarios/format/shell-word.ts";
import { EXIT_FAILED, EXIT_INTERRUPTED, EXIT_OK, EXIT_UNTESTED } from "../../exit-codes.ts";
import { interruptSignal } from "../../interrupt.ts";
import { prepareDirectory, printJson, printReport } from "../../output.ts";
import { progressStyle } from "../../progress.ts";
import { openResumeCache } from "../../result-cache.ts";
import { withWorkers } from "../../workers.ts";
import { caseFileWriter } from "./case-files.ts";
import { type FuzzOptions, loadWords } from "./options.ts";
import { campaignDisplay } from "./progress.ts";

/** A file that `bokisim run` replays. `name` has no extension. */
export interface CaseFile {
  readonly name: string;
  readonly text: string;
}

/** The file of each finding, or undefined where writing failed. */
export type FindingFiles = readonly (string | undefined)[];

export interface FuzzResult<Found> {
  readonly findings: readonly Found[];
  readonly outcome: CampaignOutcome;
}

/** Each kind of target has its own defaults for `--runs` and `--shrink`. */
interface PlanOptions<Found> extends Omit<DriverOptions<Found>, "runs" | "shrinkAttempts"> {
  readonly runs: number | undefined;
  readonly shrinkAttempts: number | undefined;
}

/** How the command runs and presents one kind of target. */
export interface FuzzPlan<Found, Result extends FuzzResult<Found>> {
  run(options: PlanOptions<Found>): Promise<Result>;
  /** Identifies a finding's kind of failure within the search. */
  kindOf(finding: Found): string;
  /** The further kinds of failure that a finding stands for. Default: none. */
  mergedKindsOf?(finding: Found): readonly string[];
  caseFile(finding: Found): Promise<CaseFile>;
  lostCaseFile(error: CaseLost): Promise<CaseFile>;
  /** Writes further files, such as diagrams, next to a finding's case file. */
  illustrate?(finding: Found, file: string): Promise<void>;
  json(result: Result, files: FindingFiles): object;
  /**
   * `replayArguments` has the arguments of `bokisim run` for each finding. If the report is one of several, it
   * leaves the verdict to the whole.
   */
  report(
    result: Result,
    replayArguments: FindingFiles,
    style: { readonly details: boolean; readonly isOneOfSeveral: boolean },
  ): Promise<(colour: boolean) => string>;
}

/** Runs the plan, saves and prints its findings, and returns the exit status. */
export async function runFuzzSession<Found, Result extends FuzzResult<Found>>(
  plan: FuzzPlan<Found, Result>,
  options: FuzzOptions,
): Promise<number> {
  await prepareDirectory(options.out);
  const display = campaignDisplay(progressStyle(options.quiet === true, process.stderr), process.stderr);
  const signal = interruptSignal();
  const cache = await openResumeCache(options, () => options.out);
  const found = caseFileWriter(options.out);
  const save = ({ name, text }: CaseFile): Promise<string> => found.write(name, text);
  const replayArguments = (file: string): string => [shellWord(file), ...loadWords(options)].join(" ");

  const earlySaves: Promise<{ readonly kind: string; readonly file: string | undefined }>[] = [];
  const saveEarly = async (finding: Found) => ({
    kind: plan.kindOf(finding),
    // A failure is ignored here, because every finding is saved again at the end.
    file: await plan
      .caseFile(finding)
      .then(save)
      .catch(() => undefined),
  });
  const result = await withWorkers(options, ({ jobs, workers }) =>
    plan.run({
      runs: options.runs,
      jobs,
      workers: cache?.workers ?? workers,
      timeMillis: options.time,
      bail: options.bail,
      shrinkAttempts: options.shrink,
      signal,
      onProgress: (progress) => display.update(progress),
      onFirst: (finding) => void earlySaves.push(saveEarly(finding)),
    }),
  )
    .catch(async (error: unknown) => {
      if (!(error instanceof CaseLost)) throw error;
      const file = await save(await plan.lostCaseFile(error));
      throw new InputError(`${error.message}. To reproduce it: bokisim run ${replayArguments(file)}`);
    })
    .finally(() => display.stop());
  const savedEarly = await Promise.all(earlySaves);

  const files: (string | undefined)[] = result.findings.map(() => undefined);
  const writeErrors: unknown[] = [];
  for (const [index, finding] of result.findings.entries()) {
    try {
      const file = await save(await plan.caseFile(finding));
      files[index] = file;
      await plan.illustrate?.(finding, file);
    } catch (error) {
      writeErrors.push(error);
    }
  }
  // Batches end in any order, so an early file may hold a later run than the finding that supersedes it.
  // Early files of kinds that were not shrunk stay.
  const kinds = result.findings.flatMap((finding) => [
    plan.kindOf(finding),
    ...(plan.mergedKindsOf?.(finding) ?? []),
  ]);
  for (const { kind, file } of writeErrors.length === 0 ? savedEarly : [])
    if (file !== undefined && kinds.includes(kind) && !files.includes(file)) await found.remove(file);

  if (options.json) {
    await printJson(`${JSON.stringify(plan.json(result, files), undefined, 2)}\n`);
  } else {
    const replays = files.map((file) => file && replayArguments(file));
    await printReport(
      await plan.report(result, replays, { details: options.details === true, isOneOfSeveral: false }),
    );
  }
  // Thrown only now: the output has the seed and run numbers, from which every case can be regenerated.
  if (writeErrors.length > 0) throw writeErrors[0];
  await cache?.close(!signal.aborted);
  if (result.findings.length > 0) return EXIT_FAILED;
  if (signal.aborted) return EXIT_INTERRUPTED;
  return result.outcome === "untested" ? EXIT_UNTESTED : EXIT_OK;
}
