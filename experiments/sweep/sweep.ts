/**
 * `bokisim sweep`: a scenario at every combination of some fields' values, with several seeds each (docs/guides/experiments.md, "Sweeps"). Every
 * point has the same seeds, so points differ by what was varied and not by chance.
 */

import { dirname } from "node:path";
import { makeDirectory } from "../../scenarios/format/files/whole-file.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { shownMetric, withPlainMetric } from "../../scenarios/format/metric-names.ts";
import { ScenarioError, suggestion } from "../../scenarios/format/problems.ts";
import { settingsAlone, whichVariant } from "../../scenarios/format/variants.ts";
import { hasPrograms } from "../../scenarios/programs/programs.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { type Estimate, estimate } from "../../sim/metrics/statistics.ts";
import { expectSeeds } from "../run/seeds.ts";
import { knownOperations, operationMissing } from "../run/system-queries.ts";
import { eachOf } from "../runner/each-of.ts";
import { agreement, behavesOtherwise, isOtherCode } from "./agreement.ts";
import {
  type ConstantsQuestion,
  constantsPlan,
  constantsQuestion,
  isWorthwhile,
  probePlan,
} from "./constants-plan.ts";
import {
  type Finished,
  findRun,
  JournalError,
  nothingFinished,
  openJournal,
  putAside,
  type RepeatedRun,
  recoverJournal,
  renewJournal,
  UnreadableJournal,
} from "./journal.ts";
import { type FinishedRun, type JournalHead, keyOf, type RunOf } from "./journal-lines.ts";
import { longestFirst } from "./longest-first.ts";
import type { Swept } from "./over.ts";
import { gridPlan, loadPlan, loadPoint, type Plan, runOf } from "./plan.ts";
import { applicationsHash, isJournalOf, runOnce, type Subject } from "./subject.ts";
import { SweepError } from "./sweep-error.ts";
import type { SweepMetric, SweepOptions, SweepPoint, SweepProgress, SweepRun } from "./sweep-types.ts";
import { SWEEP_METRICS } from "./sweep-types.ts";

export interface SweptConstants {
  /** How much less and more: 0.2 is 20 %. */
  readonly share: number;
  /** Absent in a scenario without variants. */
  readonly variant?: string;
  /** What was measured of the real system, if anything was. */
  readonly operation?: string;
  /** Constants that the scenario does not use, or hardly. */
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
  /** Only in a sweep over constants: the first point has the usual values, every other one less or more of one constant. */
  readonly constants?: SweptConstants;
  /** Only where no run is finished: the operations that the scenario is known to have. */
  readonly operations?: readonly string[];
  /** Runs that had been finished before. */
  readonly resumed: number;
  /** Not all runs were made. */
  readonly stopped: boolean;
  /** What versions have made again before they went on with runs of others. */
  readonly repeated?: readonly RepeatedRun[];
  /**
   * Why this version has added nothing to runs of another. "model": a run that was made again has another digest now. "scenario": the
   * scenario has changed since, and the runs are of the scenario as it was.
   */
  readonly notContinued?: "model" | "scenario";
}

/** Throws a `ScenarioError` for a file, or a value, that is wrong, a `SweepError` for a question that is, and a `JournalError`. */
export async function runSweep(
  text: string,
  file: string,
  /** Of the code (`codeVersion`). */
  version: string,
  options: SweepOptions,
): Promise<SweepResult> {
  expectSeeds("--seeds", options.seeds);
  if (options.constantsBy !== undefined) expectConstants(options);
  await makeDirectory(dirname(options.journal));
  const { over, seeds, seed, variant, constantsBy } = options;
  const words = JSON.stringify({ over, seeds, seed, variant, constantsBy });
  const alone: Sweep = (planOf, changed = {}) =>
    sweepAlone(text, file, version, { ...options, words, ...changed }, planOf);
  if (constantsBy !== undefined) return sweepConstants(alone, constantsBy, options);
  return alone((subject) => (over === undefined ? loadPlan(subject) : gridPlan(subject, over, options)));
}

function expectConstants({ constantsBy, over, seeds }: SweepOptions): void {
  if (over !== undefined)
    throw new SweepError("either values of fields are varied (--over), or all constants (--sensitivity)");
  if (!(constantsBy! > 0 && constantsBy! < 1))
    throw new SweepError(`constants cannot be varied by ${constantsBy}: a share between 0 and 1 is wanted`);
  if (seeds < 2) throw new SweepError("--seeds 1: with fewer than two nobody knows which effects are chance");
}

type PlanOf = (subject: Subject) => Plan | Promise<Plan>;

/** One sweep of a journal, which may hold several. */
type Sweep = (planOf: PlanOf, changed?: Partial<OneOptions>) => Promise<SweepResult>;

interface OneOptions extends SweepOptions {
  /** What tells one question about a scenario from another, all its sweeps together. */
  readonly words: string;
  /** Others follow, and are asked for in the same words. */
  readonly isFirst?: true;
}

/** Which constants are used is found out first, and kept in the journal as well. */
async function sweepConstants(sweep: Sweep, share: number, { onRun }: SweepOptions): Promise<SweepResult> {
  let question: ConstantsQuestion | undefined;
  const probes = await sweep(
    (subject) => probePlan(subject, (question = constantsQuestion(subject, share))),
    { isFirst: true, seeds: 1, onRun: onRun && ((run) => onRun({ ...run, isProbe: true })) },
  );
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

async function sweepAlone(
  text: string,
  file: string,
  version: string,
  options: OneOptions,
  planOf: PlanOf,
): Promise<SweepResult> {
  const { jobs, onRun, renew = false } = options;
  const asked = subjectOf(text, file, options);
  const before = await recoverJournal(options.journal).catch(async (error: unknown) => {
    if (!renew || !(error instanceof UnreadableJournal)) throw error;
    await putAside(options.journal);
    return undefined;
  });
  if (before !== undefined && before.damaged.length > 0) options.onDamaged?.(before.damaged);
  const isOther = before !== undefined && !isJournalOf(before.head, asked);
  const subject = isOther && !renew ? subjectBefore(before, asked, version, options) : asked;
  expectMetric(subject, options);
  const { over, points } = await planOf(subject);
  const seeds = Array.from({ length: options.seeds }, (_, i) => (options.seed ?? subject.scenario.seed) + i);
  const renewedFor = renew && hasPrograms() ? options.words : undefined;
  const head: JournalHead = {
    format: "bokisim-sweep-journal-1",
    bokisimVersion: version,
    text,
    set: asked.set,
    ...(renewedFor !== undefined && { renewedFor }),
  };
  const wanted = seeds.flatMap((seed) =>
    points.map((point) => ({
      ...runOf(point, seed),
      told: point.told,
      perSecond: point.load?.offeredPerSecond,
    })),
  );
  const isMissing = (one: RunOf): boolean => findRun(finished.runs, one) === undefined;
  let finished = before ?? nothingFinished(head);
  if (before !== undefined && renew) {
    // Who asks for it may know of a change that nothing shows. One that was stopped goes on when it is asked for in the same words.
    const goesOn =
      before.head.renewedFor === renewedFor && (options.isFirst === true || wanted.some(isMissing));
    finished = await renewJournal(options.journal, before, head, isOther || (hasPrograms() && !goesOn));
  }
  const make = async (
    { variant, settings, seed }: RunOf,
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
  let notContinued: SweepResult["notContinued"] = subject === asked ? undefined : "scenario";
  if (notContinued === undefined && hasPrograms()) {
    const isStale = await behavesOtherwise(finished, version, wanted, make).catch((error: unknown) => {
      if (options.signal?.aborted !== true) throw error;
      return false;
    });
    if (isStale) options.onStale?.();
    if (isStale) finished = await renewJournal(options.journal, finished, head, true);
  }
  const missing = wanted.filter(isMissing);
  const resumed = wanted.length - missing.length;
  let runsDone = resumed;
  const tell = (point: string, seed: number, more: Pick<SweepProgress, "repeats"> = {}): void =>
    onRun?.({ point, seed, runsDone, runs: wanted.length, ...more });
  const goOn = async (again: FinishedRun | undefined): Promise<void> => {
    const journal = await openJournal(options.journal, finished);
    const runOne = async (one: (typeof wanted)[number], signal: AbortSignal): Promise<void> => {
      const made = await make(one, signal);
      await journal.append(made);
      finished.runs.set(keyOf(made), made);
      runsDone++;
      tell(one.told, one.seed);
    };
    try {
      if (again !== undefined) {
        await journal.append(again);
        const { told = again.settings.join(" ") } = wanted.find((each) => keyOf(each) === keyOf(again)) ?? {};
        tell(told, again.seed, { repeats: finished.repeated.at(-1)!.bokisimVersion });
      }
      await eachOf(longestFirst(missing, finished.runs), jobs, runOne, options.signal);
    } finally {
      await journal.close();
    }
  };
  if (notContinued === undefined && (missing.length > 0 || hasPrograms() || isOtherCode(finished, version))) {
    try {
      const { agrees, again } = await agreement(finished, version, (each) => isAsItWas(subject, each), make);
      if (agrees) await goOn(again);
      else notContinued = "model";
    } catch (error) {
      // A run that was cut short is not finished; what was, is kept.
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

/** Whether the applications of a finished run still say what they said. */
function isAsItWas(subject: Subject, { variant, settings, applications }: FinishedRun): boolean {
  if (applications === undefined) return true;
  try {
    return applicationsHash(loadPoint(subject, settings, variant)) === applications;
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}

/** A slip in the question is found before hours are spent. */
function expectMetric({ scenario }: Subject, { metric }: SweepOptions): void {
  if (metric === undefined) return;
  const missing = operationMissing([scenario], readQuestion(metric).operation);
  if (missing !== undefined) throw new SweepError(`--metric ${JSON.stringify(metric)}: ${missing}`);
}

/** What of the options says which scenario is swept. */
export type SubjectOptions = Pick<SweepOptions, "set" | "variant" | "over">;

/** The scenario, or one of its variants: what makes it of the file is set for all runs. @internal */
export function subjectOf(text: string, file: string, { set, variant, over }: SubjectOptions): Subject {
  const scenario = loadAny(text, file, { set, ...(variant === undefined ? {} : { variant }) });
  const [only, ...others] = scenario.variants;
  // Over the load, variants are what was measured at single loads.
  if (only === undefined || (over === undefined && variant === undefined))
    return { text, file, set, scenario };
  if (others.length > 0) throw new SweepError(`${file}: ${whichVariant(scenario.variants)}`);
  const alone = [...settingsAlone(only), ...set];
  return { text, file, set: alone, scenario: loadAny(text, file, { set: alone }) };
}

/**
 * The scenario that a journal is of, where it is not the one that is asked for. Scenarios that ship may change with the version: what was
 * finished before is still shown then. Who changes a scenario, or its settings, has the old ones and asks for something else.
 */
function subjectBefore(
  { head, byVersion }: Finished,
  asked: Subject,
  version: string,
  options: SweepOptions,
): Subject {
  const refuse = (reason: string): never => {
    throw new JournalError(
      `${options.journal} is of another sweep (${reason}): name another directory with --out, or put it aside with --renew`,
    );
  };
  if (head.text === asked.text) return refuse("with other settings");
  if (head.bokisimVersion === version || byVersion.has(version))
    return refuse("of a scenario that has changed since");
  try {
    const subject = subjectOf(head.text, asked.file, options);
    if (isJournalOf(head, subject)) return subject;
  } catch (error) {
    // What is wrong with the journal's scenario is not wrong with the one that was asked for.
    if (!(error instanceof InputError)) throw error;
  }
  return refuse("of another scenario, with other settings");
}

export interface SweepQuestion {
  readonly operation: string;
  readonly metric: SweepMetric;
  /** Somebody asked for this; otherwise it is what people usually want. */
  readonly isAsked?: true;
}

/** What people ask of first: all requests of an application, or appends. */
const USUAL = ["request", "append"] as const;

/** `append.p99`; undefined: the p99 of all requests, of appends, or of the first operation. */
export function questionOf(
  { points, constants, operations = [] }: SweepResult,
  text: string | undefined,
): SweepQuestion {
  const names = [
    ...new Set(
      points.flatMap(({ runs }) =>
        runs.flatMap((run) => run?.operations.map(({ operation }) => operation) ?? []),
      ),
    ),
  ];
  if (text === undefined) {
    const known = [...names, ...operations];
    const usual = constants?.operation ?? USUAL.find((each) => known.includes(each)) ?? known[0] ?? USUAL[0];
    return { operation: usual, metric: "p99" };
  }
  const question = readQuestion(text);
  if (names.length > 0 && !names.includes(question.operation)) {
    throw new SweepError(
      `--metric ${JSON.stringify(text)}: there is no operation "${question.operation}"${suggestion(question.operation, names, "there are")}`,
    );
  }
  return question;
}

function readQuestion(text: string): SweepQuestion {
  const [, operation, metric = ""] = /^\s*(\S(?:.*\S)?)\.(\w+)\s*$/.exec(withPlainMetric(text)) ?? [];
  if (operation === undefined)
    throw new SweepError(
      `--metric ${JSON.stringify(text)}: an operation, a dot and a metric are wanted, such as append.p99`,
    );
  const known = SWEEP_METRICS.find((each) => each === metric);
  if (known === undefined)
    throw new SweepError(
      `--metric ${JSON.stringify(text)}: there is no metric "${metric}"${suggestion(metric, SWEEP_METRICS.map(shownMetric), "metrics")}`,
    );
  return { operation, metric: known, isAsked: true };
}

/** What was measured at a point, over seeds; undefined where the operation never completed. */
export function measuredAt({ runs }: SweepPoint, question: SweepQuestion): Estimate | undefined {
  const values = runs.flatMap((run) => measuredIn(run, question) ?? []);
  return values.length === 0 ? undefined : estimate(values);
}

/** Undefined where the run was not made, or the operation never completed in it. */
export function measuredIn(
  run: SweepRun | undefined,
  { operation, metric }: SweepQuestion,
): number | undefined {
  const found = run?.operations.find((each) => each.operation === operation);
  if (found === undefined || found.count === 0) return undefined;
  return metric === "throughput" ? found.throughputPerSecond : found[`${metric}Nanos`];
}
