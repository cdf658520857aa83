/** Model-checks a system inside a test, on the calling thread. */

import { join } from "node:path";
import { CHOICE_NAMES, ExploreOptionError, shown } from "../../experiments/explore/choices.ts";
import { type Exploration, runExploration } from "../../experiments/explore/explore.ts";
import { DEFAULT_LIMITS } from "../../experiments/explore/limits.ts";
import { type ExplorePlan, explorableNames, planExploration } from "../../experiments/explore/plan.ts";
import type { ExplorationResult } from "../../experiments/explore/result.ts";
import { changedSettings } from "../../experiments/explore/settings.ts";
import { findSystem } from "../../models/registry.ts";
import type { System } from "../../models/system/system.ts";
import { type OptionNames, warnOfUnknownOptions } from "../../models/system/user-code/option-names.ts";
import { suggestion } from "../../models/system/user-code/suggestion.ts";
import { counterexampleTitle, renderExploration } from "../../reports/documents/verification/exploration.ts";
import { exploredCaseSteps, formatExploredCase } from "../../scenarios/cases/explored-case.ts";
import { replayLines, saveCase } from "./failure-report.ts";
import { targetOf } from "./target.ts";
import type { ExploreOptions, TestedSystem } from "./types.ts";

/** The error that `explore` throws for a counterexample. Its message has the steps and the replay command. */
export class ExploreFailure extends Error {
  override readonly name = "ExploreFailure";
  // Private fields, because test runners print every own property of an error.
  readonly #result: ExplorationResult;
  readonly #file: string | undefined;

  constructor(message: string, result: ExplorationResult, file: string | undefined) {
    super(message);
    this.#result = result;
    this.#file = file;
  }

  /** The name of the violated invariant, or of the first of several. */
  get invariant(): string {
    return this.#result.counterexample!.violations[0]!.invariant;
  }

  /** The whole result, including the counterexample. */
  get result(): ExplorationResult {
    return this.#result;
  }

  /** The case file, if one was written. */
  get file(): string | undefined {
    return this.#file;
  }
}

const OPTIONS: OptionNames<ExploreOptions> = {
  ...CHOICE_NAMES,
  mutation: true,
  crashRoles: true,
  symmetry: true,
  partialOrder: true,
  timeMillis: true,
  memoryBytes: true,
  out: true,
  program: true,
};

const spell = (option: string): string => option;

/**
 * Checks every execution of a system within bounds, like `bokisim explore`, and returns what was covered. It
 * saves a counterexample and throws an `ExploreFailure`. It throws a plain error if the search stopped at a
 * limit, if no operation succeeded, or if a requested kind of fault never occurred.
 *
 *     test("my protocol survives a crash", () => void explore(myProtocol, { crashes: 1 }));
 */
export function explore<S extends TestedSystem>(
  system: S,
  options: ExploreOptions<NoInfer<S>> = {},
): ExplorationResult {
  warnOfUnknownOptions("explore", options, OPTIONS);
  const { timeMillis = DEFAULT_LIMITS.timeMillis, memoryBytes = DEFAULT_LIMITS.memoryBytes } = options;
  for (const [name, value] of Object.entries({ timeMillis, memoryBytes })) {
    if (typeof value !== "number" || !(value > 0))
      throw new TypeError(`explore(): ${name} must be a positive number, not ${shown(value)}`);
  }
  const plan = planOf(systemOf(system), options);
  const exploration = runExploration(plan, { timeMillis, memoryBytes }, spell);
  const error = errorOf(plan, exploration, options);
  if (error === undefined) return exploration.result;
  // The test runner then shows the user's call, not this line.
  Error.captureStackTrace(error, explore);
  throw error;
}

function systemOf(system: TestedSystem): System {
  if (typeof system !== "string") return targetOf(system);
  const found = findSystem(system);
  if (found !== undefined) return found;
  throw new TypeError(
    `explore(): unknown system "${system}"${suggestion(system, explorableNames(), "systems")}`,
  );
}

function planOf(system: System, options: ExploreOptions): ExplorePlan {
  for (const name of ["symmetry", "partialOrder"] as const) {
    if (typeof (options[name] ?? true) !== "boolean")
      throw new TypeError(`explore(): ${name} must be true or false, not ${shown(options[name])}`);
  }
  try {
    return planExploration(system, options, spell);
  } catch (error) {
    throw error instanceof ExploreOptionError ? new TypeError(`explore(): ${error.message}`) : error;
  }
}

function errorOf(
  plan: ExplorePlan,
  { result, replayed }: Exploration,
  { out = join("out", "explore"), program }: ExploreOptions,
): Error | undefined {
  const { system } = plan;
  const { counterexample, outcome, warnings } = result;
  const extras = { spell, settings: changedSettings(plan) };
  if (counterexample === undefined || replayed === undefined) {
    // A passing test is all that most users will see, so a search that tested nothing must not pass.
    const isVacuous = warnings.some(({ kind }) => kind === "noSuccess" || kind === "faultNeverOccurred");
    if (outcome === "exhausted" && !isVacuous) return undefined;
    return new Error(`The exploration is inconclusive.\n${renderExploration(result, extras, false)}`);
  }
  let file: string | undefined;
  let footer: string[] = [];
  if (out !== false) {
    const heading = [`Found by explore(). ${counterexampleTitle(system.name, counterexample)}`];
    const text = formatExploredCase(system, replayed.case, replayed.verdict, heading);
    try {
      file = saveCase(out, `${system.name}-${counterexample.violations[0]!.invariant}`, replayed.case, text);
      footer = ["Replay it with:", ...replayLines(system, file, program)];
    } catch (error) {
      // The violation matters more than the file, so this error must not replace it.
      footer = [`The case could not be saved: ${(error as Error).message}`];
    }
  }
  const log = exploredCaseSteps(system, replayed.case);
  return new ExploreFailure(renderExploration(result, { ...extras, log, footer }, false), result, file);
}
