/** Runs one plan of a sweep: decides which runs of the journal still count, and runs the others. */

import { InputError } from "../../scenarios/format/input-error.ts";
import type { WithDeadline } from "../../scenarios/format/metrics.ts";
import { ScenarioError } from "../../scenarios/format/problems.ts";
import { settingsAlone } from "../../scenarios/format/variants.ts";
import { hasPrograms } from "../../scenarios/programs/programs.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { knownOperations, operationMissing } from "../inputs/system-queries.ts";
import { lacksMetric } from "../run/metrics.ts";
import { studyWarnings } from "../run/study-warnings.ts";
import { eachOf } from "../runner/each-of.ts";
import {
  archiveUnreadable,
  emptyJournal,
  findRun,
  type JournalContents,
  JournalError,
  openJournal,
  recoverJournal,
  renewJournal,
  UnreadableJournal,
} from "./journal.ts";
import { type FinishedRun, type JournalHead, keyOf, type RunKey, variantKeyOf } from "./journal-lines.ts";
import { longestFirst } from "./longest-first.ts";
import { loadPoint, type Plan, runOf, seedsOf } from "./plan.ts";
import { readQuestion, type SweepQuestion } from "./question.ts";
import type { SweepResult } from "./result.ts";
import { applicationsHash, isJournalOf, runOnce, type Subject } from "./subject.ts";
import { SweepError } from "./sweep-error.ts";
import type { SweepOptions, SweepProgress } from "./sweep-types.ts";
import { checkVersion, isBehaviourChanged, isOtherCode } from "./version-check.ts";

export type PlanOf = (subject: Subject) => Plan | Promise<Plan>;

export interface PlanOptions extends SweepOptions {
  /** The serialised options, which identify the command across all of its plans. */
  readonly optionsKey: string;
  /** Marks the first plan of a command that has more to follow. */
  readonly isFirst?: true;
}

type WantedRun = RunKey & { readonly label: string; readonly perSecond: number | undefined };

/** The parts of a plan's execution that do not change. */
interface Execution {
  readonly subject: Subject;
  readonly version: string;
  readonly options: PlanOptions;
  /** The header of a journal that this execution starts. */
  readonly head: JournalHead;
  readonly wanted: readonly WantedRun[];
  /** The metric that the user chose, if any. */
  readonly question: SweepQuestion | undefined;
  /** The seeds whose runs keep their timeline. */
  readonly chartedSeeds: readonly number[];
}

/** A timeline is larger than all other figures of a run, so a sweep with more points keeps none. */
const CHARTED_POINTS_MAX = 200;

export async function runPlan(
  text: string,
  file: string,
  version: string,
  options: PlanOptions,
  planOf: PlanOf,
): Promise<SweepResult> {
  const { renew = false } = options;
  const requested = subjectOf(text, file, options);
  const before = await readJournal(options);
  const isOther = before !== undefined && !isJournalOf(before.head, requested);
  const subject = isOther && !renew ? journalSubject(before, requested, version, options) : requested;
  expectMetric(subject, options);
  const { over, points, faults, warnings: planWarnings = [] } = await planOf(subject);
  const seeds = seedsOf(subject, options);
  const wanted = seeds.flatMap((seed) =>
    points.map((point) => ({
      ...runOf(point, seed),
      label: point.label,
      perSecond: point.load?.offeredPerSecond,
    })),
  );
  const question = options.metric === undefined ? undefined : readQuestion(options.metric);
  const execution = {
    subject,
    version,
    options,
    head: headOf(requested, version, options),
    wanted,
    question,
    chartedSeeds: faults ? seeds : seeds.slice(0, points.length <= CHARTED_POINTS_MAX ? 1 : 0),
  };

  let finished = before ?? emptyJournal(execution.head);
  if (before !== undefined && renew) finished = await renewed(execution, before, isOther);
  if (subject === requested && hasPrograms()) finished = await withoutStaleRuns(execution, finished);
  expectRepeatable(execution, finished);
  const resumed = wanted.length - missingRuns(execution, finished).length;
  const notContinued = subject === requested ? await continueJournal(execution, finished) : "scenario";

  const missing = missingRuns(execution, finished).length;
  const operations = missing === wanted.length ? knownOperations(subject.scenario) : undefined;
  const warnings = [...planWarnings, ...studyWarnings(points)];
  return {
    format: "bokisim-sweep-1",
    bokisimVersion: version,
    scenario: subject.scenario.name,
    file,
    over,
    seeds,
    resumed,
    points: points.map((point) => ({
      values: point.values,
      runs: seeds.map((seed) => usableRun(execution, finished, runOf(point, seed))?.run),
      ...(point.load && { load: point.load }),
      ...(point.commands && { commands: point.commands }),
    })),
    ...(faults && { faults }),
    ...(operations !== undefined && { operations }),
    ...(warnings.length > 0 && { warnings }),
    stopped: missing > 0,
    ...(finished.repeated.length > 0 && { repeated: finished.repeated }),
    ...(notContinued !== undefined && { notContinued }),
  };
}

/** Returns undefined if there is no journal, or if `--renew` has archived an unreadable one. */
async function readJournal({ journal, renew, onDamaged }: PlanOptions): Promise<JournalContents | undefined> {
  const contents = await recoverJournal(journal).catch(async (error: unknown) => {
    if (!renew || !(error instanceof UnreadableJournal)) throw error;
    await archiveUnreadable(journal);
    return undefined;
  });
  if (contents !== undefined && contents.damaged.length > 0) onDamaged?.(contents.damaged);
  return contents;
}

const headOf = (
  { text, set }: Subject,
  version: string,
  { renew, optionsKey }: PlanOptions,
): JournalHead => ({
  format: "bokisim-sweep-journal-1",
  bokisimVersion: version,
  text,
  set,
  ...(renew && hasPrograms() && { renewedFor: optionsKey }),
});

/** Finds a finished run. One that did not measure the chosen metric counts as missing, and so is repeated. */
function usableRun({ question }: Execution, { runs }: JournalContents, key: RunKey): FinishedRun | undefined {
  const found = findRun(runs, key);
  return found && question && lacksMetric(found.run, question) ? undefined : found;
}

const missingRuns = (execution: Execution, finished: JournalContents): WantedRun[] =>
  execution.wanted.filter((each) => usableRun(execution, finished, each) === undefined);

/** A version replaces only its own runs in a journal, so it cannot add a metric to those of other versions. */
function expectRepeatable(execution: Execution, finished: JournalContents): void {
  const { version, options } = execution;
  const other = missingRuns(execution, finished)
    .map((each) => findRun(finished.runs, each)?.run.bokisimVersion ?? version)
    .find((each) => each !== version);
  if (other === undefined) return;
  throw new JournalError(
    `${options.journal} has runs of bokisim ${other} that did not measure ${options.metric}. Choose another directory with --out, or pass --renew to archive this journal and repeat those runs`,
  );
}

/**
 * With user programs, `--renew` discards this version's runs too, because the user may know of a change that
 * bokisim cannot detect. The exception is an interrupted `--renew`, which resumes if it is repeated with the
 * same options.
 */
async function renewed(
  execution: Execution,
  before: JournalContents,
  isOther: boolean,
): Promise<JournalContents> {
  const { options, head } = execution;
  const isResumed =
    before.head.renewedFor === head.renewedFor &&
    (options.isFirst === true || missingRuns(execution, before).length > 0);
  if (hasPrograms() && !isResumed) await options.workers?.cache?.clear();
  return renewJournal(options.journal, before, head, isOther || (hasPrograms() && !isResumed));
}

/** Starts a new journal if the user's programs no longer reproduce the finished runs. */
async function withoutStaleRuns(execution: Execution, finished: JournalContents): Promise<JournalContents> {
  const { version, options, head, wanted } = execution;
  const isStale = await isBehaviourChanged(finished, version, wanted, (key) => repeat(execution, key)).catch(
    (error: unknown) => {
      if (options.signal?.aborted !== true) throw error;
      return false;
    },
  );
  if (!isStale) return finished;
  options.onStale?.();
  await options.workers?.cache?.clear();
  return renewJournal(options.journal, finished, head, true);
}

/** Adds the missing runs to `finished`. Returns "model" instead if this version does not reproduce its runs. */
async function continueJournal(
  execution: Execution,
  finished: JournalContents,
): Promise<"model" | undefined> {
  const { subject, version, options } = execution;
  const missing = missingRuns(execution, finished);
  if (missing.length === 0 && !hasPrograms() && !isOtherCode(finished, version)) return undefined;
  try {
    const { agrees, again } = await checkVersion(
      finished,
      version,
      (each) => hasSameApplications(subject, each),
      (key) => repeat(execution, key),
    );
    if (!agrees) return "model";
    await appendRuns(execution, finished, missing, again);
  } catch (error) {
    // An interruption is not an error: the result reports the runs that finished.
    if (options.signal?.aborted !== true) throw error;
  }
  return undefined;
}

/** `repeated` is the run that the version check has repeated, if any. */
async function appendRuns(
  execution: Execution,
  finished: JournalContents,
  missing: readonly WantedRun[],
  repeated: FinishedRun | undefined,
): Promise<void> {
  const { options, wanted } = execution;
  let runsDone = wanted.length - missing.length;
  const reportProgress = (point: string, seed: number, more: Pick<SweepProgress, "repeats"> = {}): void =>
    options.onRun?.({ point, seed, runsDone, runs: wanted.length, ...more });
  const journal = await openJournal(options.journal, finished);
  const runOne = async (one: WantedRun, signal: AbortSignal): Promise<void> => {
    // A run that is repeated for a new deadline keeps its earlier ones, so that no deadline costs two sweeps.
    const result = await execute(execution, one, signal, findRun(finished.runs, one)?.run.deadlines);
    await journal.append(result);
    finished.runs.set(keyOf(result), result);
    runsDone++;
    reportProgress(one.label, one.seed);
  };
  try {
    if (repeated !== undefined) {
      await journal.append(repeated);
      const { label = repeated.settings.join(" ") } =
        wanted.find((each) => keyOf(each) === keyOf(repeated)) ?? {};
      reportProgress(label, repeated.seed, { repeats: finished.repeated.at(-1)!.bokisimVersion });
    }
    await eachOf(longestFirst(missing, finished.runs), options.jobs, runOne, options.signal);
  } finally {
    await journal.close();
  }
}

async function execute(
  { subject, version, options, question, chartedSeeds }: Execution,
  run: RunKey,
  signal: AbortSignal | undefined = options.signal,
  measuredBefore: readonly WithDeadline[] = [],
): Promise<FinishedRun> {
  const key = { ...variantKeyOf(run), settings: run.settings, seed: run.seed };
  const metrics = question === undefined ? measuredBefore : [question, ...measuredBefore];
  const { applications, ...figures } = await runOnce(
    subject,
    key,
    { workers: options.workers, signal },
    metrics,
    chartedSeeds.includes(run.seed),
  );
  return { ...key, applications, run: { bokisimVersion: version, ...figures } };
}

/** Executes a run for a check, which a cached result would always pass. */
function repeat(execution: Execution, run: RunKey): Promise<FinishedRun> {
  const { options } = execution;
  const workers = options.workers?.cache?.uncached ?? options.workers;
  return execute({ ...execution, options: { ...options, workers } }, run);
}

/** Whether the applications of a finished run are unchanged. */
function hasSameApplications(subject: Subject, finished: FinishedRun): boolean {
  const { settings, applications } = finished;
  if (applications === undefined) return true;
  try {
    return applicationsHash(loadPoint(subject, settings, finished)) === applications;
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}

/** Validates the metric before any run, so that a typo does not cost hours. */
function expectMetric({ scenario }: Subject, { metric }: SweepOptions): void {
  if (metric === undefined) return;
  const missing = operationMissing(
    [scenario, ...scenario.variants.map((each) => each.scenario)],
    readQuestion(metric).operation,
  );
  if (missing !== undefined) throw new SweepError(`--metric ${JSON.stringify(metric)}: ${missing}`);
}

/** The options that determine which scenario is swept. */
export type SubjectOptions = Pick<SweepOptions, "set" | "variant" | "over">;

/**
 * Loads the scenario or one of its variants. A variant's settings become `--set` values for all runs.
 * @internal
 */
export function subjectOf(text: string, file: string, { set, variant, over }: SubjectOptions): Subject {
  const scenario = loadAny(text, file, { set, ...(variant === undefined ? {} : { variant }) });
  const [only, ...others] = scenario.variants;
  // Several variants become lines. A load sweep also keeps a single one, which holds the measurements at its load.
  if (only === undefined || others.length > 0 || (over === undefined && variant === undefined))
    return { text, file, set, scenario };
  const alone = [...settingsAlone(only), ...set];
  return { text, file, set: alone, scenario: loadAny(text, file, { set: alone }) };
}

/**
 * Returns the journal's scenario if it differs from the requested one because of an upgrade. Shipped
 * scenarios can change between versions, and the finished runs should still be reported. Throws if the user
 * changed the scenario or its settings.
 */
function journalSubject(
  { head, byVersion }: JournalContents,
  requested: Subject,
  version: string,
  options: SweepOptions,
): Subject {
  const reject = (reason: string): never => {
    throw new JournalError(
      `${options.journal} belongs to another sweep (${reason}). Choose another directory with --out, or pass --renew to archive this journal and start a new one`,
    );
  };
  if (head.text === requested.text) return reject("the settings differ");
  if (head.bokisimVersion === version || byVersion.has(version)) return reject("the scenario has changed");
  try {
    const subject = subjectOf(head.text, requested.file, options);
    if (isJournalOf(head, subject)) return subject;
  } catch (error) {
    // An error in the journal's scenario must not be reported as an error in the requested one.
    if (!(error instanceof InputError)) throw error;
  }
  return reject("the scenario and the settings differ");
}
