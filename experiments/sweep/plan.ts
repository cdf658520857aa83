/** Plans the points of a sweep. Every point is validated before anything runs. */

import { setImmediate } from "node:timers/promises";
import { ScenarioError } from "../../scenarios/format/problems.ts";
import { formatQuantity, RATE } from "../../scenarios/format/quantity.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { variantsOf } from "../../scenarios/format/variants.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import type { StudiedScenario } from "../compare/study-warnings.ts";
import type { RunKey } from "./journal-lines.ts";
import { loadPoints } from "./load-points.ts";
import type { Swept } from "./over.ts";
import { applicationsHash, type Subject } from "./subject.ts";
import { SweepError } from "./sweep-error.ts";
import type { SweepOptions, SweepPoint } from "./sweep-types.ts";

/** The maximum number of combinations. More almost certainly means a typo. */
const POINTS_MAX = 100_000;
/** The maximum number of points times seeds. */
const RUNS_MAX = 1_000_000;
/** The points validated between yields to the event loop. Each takes from 0.5 ms to tens of milliseconds. */
const POINTS_AT_A_TIME = 20;

/** One combination of values and the settings that produce it. */
export interface Point extends Omit<RunKey, "seed">, Pick<SweepPoint, "values" | "load">, StudiedScenario {
  /** The label shown in progress output: `boki.globalCut=100us cluster.storages=3`. */
  readonly label: string;
}

/** The swept fields and the points to run. */
export interface Plan {
  readonly over: readonly Swept[];
  readonly points: readonly Point[];
}

export const runOf = ({ variant, settings, applications }: Point, seed: number): RunKey => ({
  ...(variant !== undefined && { variant }),
  settings,
  seed,
  applications,
});

/** Plans a full factorial sweep: every combination of the values. */
export async function gridPlan(
  subject: Subject,
  over: readonly Swept[],
  { seeds, signal, onChecked }: Pick<SweepOptions, "seeds" | "signal" | "onChecked">,
): Promise<Plan> {
  const repeated = over.find(({ path }, i) => over.findIndex((each) => each.path === path) !== i);
  if (repeated !== undefined) throw new SweepError(`--over ${repeated.path} is given twice`);
  const combinations = over.reduce((product, { values }) => product * values.length, 1);
  if (combinations > POINTS_MAX)
    throw new SweepError(`the sweep has ${combinations} combinations, but the maximum is ${POINTS_MAX}`);
  if (combinations * seeds > RUNS_MAX)
    throw new SweepError(
      `${combinations} combinations with ${seeds} seeds exceed the maximum of ${RUNS_MAX} runs`,
    );
  const points: Point[] = [];
  const usual = applicationsHash(subject.scenario);
  for (const values of grid(over)) {
    if (points.length % POINTS_AT_A_TIME === POINTS_AT_A_TIME - 1 && signal?.aborted !== true) {
      onChecked?.(points.length, combinations);
      // Yields to the event loop, so that Ctrl-C is handled.
      await setImmediate();
    }
    const settings = over.map(({ path }, i) => `${path}=${values[i]}`);
    // After an interruption nothing runs, so validation is skipped. Finished runs are still found, unless the
    // point changes the applications.
    const scenario = signal?.aborted === true ? undefined : loadPoint(subject, settings);
    const applications = scenario === undefined ? usual : applicationsHash(scenario);
    points.push({
      values,
      settings,
      applications,
      label: settings.join(" "),
      inertSettings: scenario?.inertSettings,
    });
  }
  return { over, points };
}

/** Returns the Cartesian product, with the last field changing fastest. */
function grid(over: readonly Swept[]): string[][] {
  return over.reduce<string[][]>(
    (points, { values }) => points.flatMap((point) => values.map((value) => [...point, value])),
    [[]],
  );
}

/** Plans a load sweep, from 10% to 100% of the highest load. */
export function loadPlan(subject: Subject): Plan {
  const found = loadPoints(subject.scenario);
  if (!found.ok)
    throw new SweepError(`${subject.file}: a sweep without --over varies the load, but ${found.reason}`);
  const points = found.points.map(({ load, settings }): Point => {
    const { variant, offeredPerSecond } = load;
    const value = formatQuantity(RATE, Number(offeredPerSecond.toPrecision(4)));
    const scenario = loadPoint(subject, settings, variant);
    return {
      values: [value],
      label: `load=${value}`,
      ...(variant !== undefined && { variant }),
      settings,
      load,
      applications: applicationsHash(scenario),
      // The loaded scenario is the file's base, and holds the selected variant.
      inertSettings: variantsOf(scenario)[0]!.scenario.inertSettings,
    };
  });
  return { over: [{ path: "load", values: points.map(({ values: [load] }) => load!) }], points };
}

/** Loads the scenario at one point. An invalid swept value is reported against `--over`, not `--set`. */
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
