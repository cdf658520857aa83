/** The points of a sweep: what runs at each, and what people are told of it. What is wrong with a value is said before anything runs. */

import { setImmediate } from "node:timers/promises";
import { ScenarioError } from "../../scenarios/format/problems.ts";
import { formatQuantity, RATE } from "../../scenarios/format/quantity.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import type { RunOf } from "./journal-lines.ts";
import { loadPoints } from "./load-points.ts";
import type { Swept } from "./over.ts";
import { applicationsHash, type Subject } from "./subject.ts";
import { SweepError } from "./sweep-error.ts";
import type { SweepOptions, SweepPoint } from "./sweep-types.ts";

/** Combinations of values: more are a mistake. */
const POINTS_MAX = 100_000;
/** Of all points together, with their seeds. */
const RUNS_MAX = 1_000_000;
/** Checked without a pause: each takes from half a millisecond to some tens. */
const POINTS_AT_A_TIME = 20;

/** A combination of values, and what runs there. */
export interface Point extends Omit<RunOf, "seed">, Pick<SweepPoint, "values" | "load"> {
  /** What people are told of it: `boki.globalCut=100us cluster.storages=3`. */
  readonly told: string;
}

/** What is swept, and its points. */
export interface Plan {
  readonly over: readonly Swept[];
  readonly points: readonly Point[];
}

export const runOf = ({ variant, settings, applications }: Point, seed: number): RunOf => ({
  ...(variant !== undefined && { variant }),
  settings,
  seed,
  applications,
});

/** Every combination of the values. */
export async function gridPlan(
  subject: Subject,
  over: readonly Swept[],
  { seeds, signal, onChecked }: Pick<SweepOptions, "seeds" | "signal" | "onChecked">,
): Promise<Plan> {
  const repeated = over.find(({ path }, i) => over.findIndex((each) => each.path === path) !== i);
  if (repeated !== undefined) throw new SweepError(`--over ${repeated.path} is there twice`);
  const combinations = over.reduce((product, { values }) => product * values.length, 1);
  if (combinations > POINTS_MAX)
    throw new SweepError(`${combinations} combinations are more than ${POINTS_MAX}`);
  if (combinations * seeds > RUNS_MAX)
    throw new SweepError(`${combinations} combinations with ${seeds} seeds are more than ${RUNS_MAX} runs`);
  const points: Point[] = [];
  const usual = applicationsHash(subject.scenario);
  for (const values of grid(over)) {
    if (points.length % POINTS_AT_A_TIME === POINTS_AT_A_TIME - 1 && signal?.aborted !== true) {
      onChecked?.(points.length, combinations);
      // Signals are heard only between two turns.
      await setImmediate();
    }
    const settings = over.map(({ path }, i) => `${path}=${values[i]}`);
    // Nothing runs any more. What was finished is still found, unless the point has applications of its own.
    const applications = signal?.aborted === true ? usual : applicationsHash(loadPoint(subject, settings));
    points.push({ values, settings, applications, told: settings.join(" ") });
  }
  return { over, points };
}

/** Every combination, the last field's values changing first. */
function grid(over: readonly Swept[]): string[][] {
  return over.reduce<string[][]>(
    (points, { values }) => points.flatMap((point) => values.map((value) => [...point, value])),
    [[]],
  );
}

/** From a tenth of the highest load on. */
export function loadPlan(subject: Subject): Plan {
  const found = loadPoints(subject.scenario);
  if (!found.ok)
    throw new SweepError(`${subject.file}: a sweep without --over varies the load, but ${found.reason}`);
  const points = found.points.map(({ load, settings }): Point => {
    const { variant, offeredPerSecond } = load;
    const value = formatQuantity(RATE, Number(offeredPerSecond.toPrecision(4)));
    return {
      values: [value],
      told: `load=${value}`,
      ...(variant !== undefined && { variant }),
      settings,
      load,
      applications: applicationsHash(loadPoint(subject, settings, variant)),
    };
  });
  return { over: [{ path: "load", values: points.map(({ values: [load] }) => load!) }], points };
}

/** A value that is wrong is told of as it was given. */
export function loadPoint(
  { text, file, set }: Subject,
  settings: readonly string[],
  variant?: string | undefined,
): AnyScenario {
  try {
    return loadAny(text, file, { set: [...set, ...settings], ...(variant !== undefined && { variant }) });
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const swept = settings.map((each) => `--set ${each}`);
    throw new ScenarioError(
      error.problems.map((each) =>
        swept.includes(each.where) ? { ...each, where: each.where.replace("--set", "--over") } : each,
      ),
    );
  }
}
