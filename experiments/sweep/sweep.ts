/**
 * `bokisim sweep`: runs a scenario at every combination of some fields' values, with several seeds each
 * (docs/guides/experiments.md, "Sweeps"). All points use the same seeds, which reduces the noise in their
 * differences.
 */

import { dirname } from "node:path";
import { makeDirectory } from "../../scenarios/format/files/atomic-write.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { parseMetric } from "../../scenarios/format/metrics.ts";
import { ScenarioError, suggestion } from "../../scenarios/format/problems.ts";
import { settingsAlone, whichVariant } from "../../scenarios/format/variants.ts";
import { hasPrograms } from "../../scenarios/programs/programs.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { type Estimate, estimate } from "../../sim/metrics/statistics.ts";
import { measureRun } from "../run/metrics.ts";
import { expectSeeds } from "../run/seeds.ts";
import { knownOperations, operationMissing } from "../run/system-queries.ts";
import { eachOf } from "../runner/each-of.ts";
import {
  constantsPlan,
  isWorthwhile,
  probePlan,
  type SensitivitySpec,
  sensitivitySpec,
} from "./constants-plan.ts";
import {
  archiveUnreadable,
  emptyJournal,
  findRun,
  type JournalContents,
  JournalError,
  openJournal,
  type RepeatedRun,
  recoverJournal,
  renewJournal,
  UnreadableJournal,
} from "./journal.ts";
import { type FinishedRun, type JournalHead, keyOf, type RunKey } from "./journal-lines.ts";
import { longestFirst } from "./longest-first.ts";
import type { Swept } from "./over.ts";
import { gridPlan, loadPlan, loadPoint, type Plan, runOf } from "./plan.ts";
import { applicationsHash, isJournalOf, runOnce, type Subject } from "./subject.ts";
import { SweepError } from "./sweep-error.ts";
import type { SweepMetric, SweepOptions, SweepPoint, SweepProgress, SweepRun } from "./sweep-types.ts";
import { checkVersion, isBehaviourChanged, isOtherCode } from "./version-check.ts";

export interface SweptConstants {
  /** The relative change of each constant: 0.2 is 20%. */
  readonly share: number;
  /** Absent if the scenario has no variants. */
  readonly variant?: string;
  /** The operation that has real-system measurements, if any. */
  readonly operation?: string;
  /** The constants that had little or no effect in the probe runs. */
  readonly unused: readonly string[];
}

export interface SweepResult {
  readonly format: "bokisim-sweep-1";
  readonly bokisimVersion: string;
  readonly scenario: string;
  readonly file: string;
  readonly over: readonly Swept[];
  readonly seeds: readonly number[];
  readonly points: readonly SweepPoint[];
  /**
   * Present only in a sensitivity analysis. The first point is the baseline, and each other point changes one
   * constant.
   */
  readonly constants?: SweptConstants;
  /** The operations that the scenario is known to have. Present only if no run has finished. */
  readonly operations?: readonly string[];
  /** The number of runs taken from the journal. */
  readonly resumed: number;
  /** Whether some runs are still missing. */
  readonly stopped: boolean;
  /** The runs that a version repeated before it added to the runs of another version. */
  readonly repeated?: readonly RepeatedRun[];
  /**
   * Why this version did not add to the runs of another version. "model" means that a repeated run gave a
   * different digest. "scenario" means that the scenario has changed, and the result shows the runs of the
   * old scenario.
   */
  readonly notContinued?: "model" | "scenario";
}

/**
 * Runs or resumes a sweep. Throws `ScenarioError` if the scenario or a swept value is invalid, `SweepError`
 * if the options are invalid, and `JournalError` if the journal cannot be used.
 */
export async function runSweep(
  text: string,
  file: string,
  /** The result of `codeVersion`. */
  version: string,
  options: SweepOptions,
): Promise<SweepResult> {
  expectSeeds("--seeds", options.seeds);
  if (options.constantsBy !== undefined) expectConstants(options);
  await makeDirectory(dirname(options.journal));
  const { over, seeds, seed, variant, constantsBy } = options;
  const optionsKey = JSON.stringify({ over, seeds, seed, variant, constantsBy });
  const alone: Sweep = (planOf, changed = {}) =>
    runPlan(text, file, version, { ...options, optionsKey, ...changed }, planOf);
  if (constantsBy !== undefined) return sweepConstants(alone, constantsBy, options);
  return alone((subject) => (over === undefined ? loadPlan(subject) : gridPlan(subject, over, options)));
}

function expectConstants({ constantsBy, over, seeds }: SweepOptions): void {
  if (over !== undefined) throw new SweepError("--over and --sensitivity cannot be combined");
  if (!(constantsBy! > 0 && constantsBy! < 1))
    throw new SweepError(`cannot vary constants by ${constantsBy}: expected a fraction between 0 and 1`);
  if (seeds < 2)
    throw new SweepError(
      "--seeds 1: a sensitivity analysis needs at least 2 seeds to distinguish effects from noise",
    );
}

type PlanOf = (subject: Subject) => Plan | Promise<Plan>;

/** Runs one plan. Several plans can share a journal. */
type Sweep = (planOf: PlanOf, changed?: Partial<PlanOptions>) => Promise<SweepResult>;

interface PlanOptions extends SweepOptions {
  /** The serialised options, which identify the command across all of its plans. */
  readonly optionsKey: string;
  /** Marks the first plan of a command that has more to follow. */
  readonly isFirst?: true;
}

/**
 * Runs a sensitivity analysis: first the probes, then full runs for the constants that matter. The journal
 * stores both.
 */
async function sweepConstants(sweep: Sweep, share: number, { onRun }: SweepOptions): Promise<SweepResult> {
  let question: SensitivitySpec | undefined;
  const probes = await sweep((subject) => probePlan(subject, (question = sensitivitySpec(subject, share))), {
    isFirst: true,
    seeds: 1,
    onRun: onRun && ((run) => onRun({ ...run, isProbe: true })),
  });
  const { constants, variant, operation } = question!;
  const [usual, ...others] = probes.points.map(({ runs: [run] }) => run);
  const isUsed = constants.map((_, i) => isWorthwhile(usual, others[i]));
  const result = await sweep((subject) =>
    constantsPlan(subject, { ...question!, constants: constants.filter((_, i) => isUsed[i]) }),
  );
  return {
    ...result,
    constants: {
      share,
      ...(variant !== undefined && { variant }),
      ...(operation !== undefined && { operation }),
      unused: constants.filter((_, i) => !isUsed[i]).map(({ path }) => path),
    },
  };
}

async function runPlan(
  text: string,
  file: string,
  version: string,
  options: PlanOptions,
  planOf: PlanOf,
): Promise<SweepResult> {
  const { jobs, onRun, renew = false } = options;
  const requested = subjectOf(text, file, options);
  const before = await recoverJournal(options.journal).catch(async (error: unknown) => {
    if (!renew || !(error instanceof UnreadableJournal)) throw error;
    await archiveUnreadable(options.journal);
    return undefined;
  });
  if (before !== undefined && before.damaged.length > 0) options.onDamaged?.(before.damaged);
  const isOther = before !== undefined && !isJournalOf(before.head, requested);
  const subject = isOther && !renew ? journalSubject(before, requested, version, options) : requested;
  expectMetric(subject, options);
  const { over, points } = await planOf(subject);
  const seeds = Array.from({ length: options.seeds }, (_, i) => (options.seed ?? subject.scenario.seed) + i);
  const renewedFor = renew && hasPrograms() ? options.optionsKey : undefined;
  const head: JournalHead = {
    format: "bokisim-sweep-journal-1",
    bokisimVersion: version,
    text,
    set: requested.set,
    ...(renewedFor !== undefined && { renewedFor }),
  };
  const wanted = seeds.flatMap((seed) =>
    points.map((point) => ({
      ...runOf(point, seed),
      label: point.label,
      perSecond: point.load?.offeredPerSecond,
    })),
  );
  const isMissing = (one: RunKey): boolean => findRun(finished.runs, one) === undefined;
  let finished = before ?? emptyJournal(head);
  if (before !== undefined && renew) {
    // With user programs, `--renew` discards this version's runs too, because the user may know of a change
    // that bokisim cannot detect. The exception is an interrupted `--renew`, which resumes if it is repeated
    // with the same options.
    const isResumedRenewal =
      before.head.renewedFor === renewedFor && (options.isFirst === true || wanted.some(isMissing));
    finished = await renewJournal(
      options.journal,
      before,
      head,
      isOther || (hasPrograms() && !isResumedRenewal),
    );
  }
  const execute = async (
    { variant, settings, seed }: RunKey,
    signal: AbortSignal | undefined = options.signal,
  ): Promise<FinishedRun> => {
    const one = { ...(variant !== undefined && { variant }), settings, seed };
    const { applications, ...run } = await runOnce(subject, one, { workers: options.workers, signal });
    return {
      ...one,
      applications,
      run: { bokisimVersion: version, ...run },
    };
  };
  let notContinued: SweepResult["notContinued"] = subject === requested ? undefined : "scenario";
  if (notContinued === undefined && hasPrograms()) {
    const isStale = await isBehaviourChanged(finished, version, wanted, execute).catch((error: unknown) => {
      if (options.signal?.aborted !== true) throw error;
      return false;
    });
    if (isStale) options.onStale?.();
    if (isStale) finished = await renewJournal(options.journal, finished, head, true);
  }
  const missing = wanted.filter(isMissing);
  const resumed = wanted.length - missing.length;
  let runsDone = resumed;
  const reportProgress = (point: string, seed: number, more: Pick<SweepProgress, "repeats"> = {}): void =>
    onRun?.({ point, seed, runsDone, runs: wanted.length, ...more });
  const runMissing = async (again: FinishedRun | undefined): Promise<void> => {
    const journal = await openJournal(options.journal, finished);
    const runOne = async (one: (typeof wanted)[number], signal: AbortSignal): Promise<void> => {
      const result = await execute(one, signal);
      await journal.append(result);
      finished.runs.set(keyOf(result), result);
      runsDone++;
      reportProgress(one.label, one.seed);
    };
    try {
      if (again !== undefined) {
        await journal.append(again);
        const { label = again.settings.join(" ") } =
          wanted.find((each) => keyOf(each) === keyOf(again)) ?? {};
        reportProgress(label, again.seed, { repeats: finished.repeated.at(-1)!.bokisimVersion });
      }
      await eachOf(longestFirst(missing, finished.runs), jobs, runOne, options.signal);
    } finally {
      await journal.close();
    }
  };
  if (notContinued === undefined && (missing.length > 0 || hasPrograms() || isOtherCode(finished, version))) {
    try {
      const { agrees, again } = await checkVersion(
        finished,
        version,
        (each) => hasSameApplications(subject, each),
        execute,
      );
      if (agrees) await runMissing(again);
      else notContinued = "model";
    } catch (error) {
      // An interruption is not an error: the result reports the runs that finished.
      if (options.signal?.aborted !== true) throw error;
    }
  }
  const operations = wanted.every(isMissing) ? knownOperations(subject.scenario) : undefined;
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
      runs: seeds.map((seed) => findRun(finished.runs, runOf(point, seed))?.run),
      ...(point.load && { load: point.load }),
    })),
    ...(operations !== undefined && { operations }),
    stopped: wanted.some(isMissing),
    ...(finished.repeated.length > 0 && { repeated: finished.repeated }),
    ...(notContinued !== undefined && { notContinued }),
  };
}

/** Whether the applications of a finished run are unchanged. */
function hasSameApplications(subject: Subject, { variant, settings, applications }: FinishedRun): boolean {
  if (applications === undefined) return true;
  try {
    return applicationsHash(loadPoint(subject, settings, variant)) === applications;
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}

/** Validates the metric before any run, so that a typo does not cost hours. */
function expectMetric({ scenario }: Subject, { metric }: SweepOptions): void {
  if (metric === undefined) return;
  const missing = operationMissing([scenario], readQuestion(metric).operation);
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
  // A load sweep keeps all variants, because each holds the measurements at one load.
  if (only === undefined || (over === undefined && variant === undefined))
    return { text, file, set, scenario };
  if (others.length > 0) throw new SweepError(`${file}: ${whichVariant(scenario.variants)}`);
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

export interface SweepQuestion {
  readonly operation: string;
  readonly metric: SweepMetric;
  /** Set if the user chose this metric. Otherwise it is the default. */
  readonly isChosen?: true;
}

/** The operations to report by default, in order of preference. */
const DEFAULT_OPERATIONS = ["request", "append"] as const;

/**
 * Parses a metric such as `append.p99`. The default is the p99 of `request`, `append` or else the first
 * operation.
 */
export function questionOf(
  { points, constants, operations = [] }: SweepResult,
  text: string | undefined,
): SweepQuestion {
  const names = [
    ...new Set(
      points.flatMap(({ runs }) =>
        runs.flatMap((run) =>
          [...(run?.operations ?? []), ...(run?.service ?? [])].map(({ operation }) => operation),
        ),
      ),
    ),
  ];
  if (text === undefined) {
    const known = [...names, ...operations];
    const usual =
      constants?.operation ??
      DEFAULT_OPERATIONS.find((each) => known.includes(each)) ??
      known[0] ??
      DEFAULT_OPERATIONS[0];
    return { operation: usual, metric: "p99" };
  }
  const question = readQuestion(text);
  if (names.length > 0 && !names.includes(question.operation)) {
    throw new SweepError(
      `--metric ${JSON.stringify(text)}: there is no operation "${question.operation}"${suggestion(question.operation, names, "operations")}`,
    );
  }
  return question;
}

function readQuestion(text: string): SweepQuestion {
  const parsed = parseMetric(text);
  if (!parsed.ok) throw new SweepError(`--metric ${JSON.stringify(text)}: ${parsed.reason}`);
  return { ...parsed.value, isChosen: true };
}

/** Estimates the metric at a point over all seeds. Returns undefined if the operation never completed. */
export function measuredAt({ runs }: SweepPoint, question: SweepQuestion): Estimate | undefined {
  const values = runs.flatMap((run) => measuredIn(run, question) ?? []);
  return values.length === 0 ? undefined : estimate(values);
}

/** Returns the metric of one run, or undefined if the run is missing or the operation never completed. */
export const measuredIn = (run: SweepRun | undefined, question: SweepQuestion): number | undefined =>
  run ? measureRun(run, question) : undefined;
