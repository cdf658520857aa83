/** Plans the points of a sweep. Every point is validated before anything runs. */

import { setImmediate } from "node:timers/promises";
import { ScenarioError } from "../../scenarios/format/problems.ts";
import type { AnyScenario, VariantOf } from "../../scenarios/format/scenario.ts";
import { findNamed, noVariant, variantsOf } from "../../scenarios/format/variants.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import type { StudiedScenario } from "../run/study-warnings.ts";
import { type RunKey, type VariantKey, variantKeyOf } from "./journal-lines.ts";
import { linesOver } from "./lines.ts";
import { loadLines, loadValue, withMeasurements } from "./load-points.ts";
import type { Swept } from "./over.ts";
import type { SweptFaults } from "./result.ts";
import { applicationsHash, overridesAt, type Subject } from "./subject.ts";
import { SweepError } from "./sweep-error.ts";
import type { SweepOptions, SweepPoint } from "./sweep-types.ts";
import { VARIANT_FACTOR } from "./variant-factor.ts";

/** The maximum number of combinations. More almost certainly means a typo. */
const POINTS_MAX = 100_000;
/** The maximum number of points times seeds. */
const RUNS_MAX = 1_000_000;
/** The points validated between yields to the event loop. Each takes from 0.5 ms to tens of milliseconds. */
const POINTS_AT_A_TIME = 20;

/** One combination of values and the settings that produce it. */
export interface Point
  extends Omit<RunKey, "seed">,
    Pick<SweepPoint, "values" | "load" | "commands">,
    StudiedScenario {
  /** The label shown in progress output: `boki.globalCut=100us cluster.storages=3`. */
  readonly label: string;
  /** Replaces `settings` if they depend on the seed, as the name of an elected leader does. */
  readonly settingsFor?: (seed: number) => readonly string[];
}

/** The swept fields and the points to run. */
export interface Plan {
  readonly over: readonly Swept[];
  readonly points: readonly Point[];
  readonly warnings?: readonly string[];
  readonly faults?: SweptFaults;
}

export const seedsOf = ({ scenario }: Subject, { seed = scenario.seed, seeds }: SweepOptions): number[] =>
  Array.from({ length: seeds }, (_, i) => seed + i);

export const runOf = (point: Point, seed: number): RunKey => ({
  ...variantKeyOf(point),
  settings: point.settingsFor?.(seed) ?? point.settings,
  seed,
  applications: point.applications,
});

/** Plans a full factorial sweep: every combination of the values, for each line. */
export async function gridPlan(
  subject: Subject,
  fields: readonly Swept[],
  options: Pick<SweepOptions, "seeds" | "signal" | "onChecked" | "variants">,
): Promise<Plan> {
  const { seeds, signal, onChecked } = options;
  const repeated = fields.find(({ path }, i) => fields.findIndex((each) => each.path === path) !== i);
  if (repeated !== undefined) throw new SweepError(`--over ${repeated.path} is given twice`);
  const variants = chosenVariants(subject, options);
  const { lines, warnings } = linesOver(variants, fields);
  const over = lines.length > 1 ? [variantFactor(lines), ...fields] : fields;
  const combinations = over.reduce((product, { values }) => product * values.length, 1);
  if (combinations > POINTS_MAX)
    throw new SweepError(`the sweep has ${combinations} combinations, but the maximum is ${POINTS_MAX}`);
  if (combinations * seeds > RUNS_MAX)
    throw new SweepError(
      `${combinations} combinations with ${seeds} seeds exceed the maximum of ${RUNS_MAX} runs`,
    );
  const points: Point[] = [];
  for (const line of lines.length === 0 ? [undefined] : lines) {
    const key: VariantKey = line === undefined ? {} : { variant: line.variants[0]!.name, isCompared: true };
    const names = line !== undefined && lines.length > 1 ? [line.name] : [];
    const usual = applicationsHash(line === undefined ? subject.scenario : loadPoint(subject, [], key));
    for (const values of grid(fields)) {
      if (points.length % POINTS_AT_A_TIME === POINTS_AT_A_TIME - 1 && signal?.aborted !== true) {
        onChecked?.(points.length, combinations);
        // Yields to the event loop, so that Ctrl-C is handled.
        await setImmediate();
      }
      const settings = fields.map(({ path }, i) => `${path}=${values[i]}`);
      // After an interruption nothing runs, so validation is skipped. Finished runs are still found, unless the
      // point changes the applications.
      const scenario = signal?.aborted === true ? undefined : loadPoint(subject, settings, key);
      points.push({
        ...key,
        values: [...names, ...values],
        settings,
        applications: scenario === undefined ? usual : applicationsHash(scenario),
        label: [...names, settings.join(" ")].join(", "),
        inertSettings: scenario?.inertSettings,
      });
    }
  }
  return { over, points, warnings };
}

export const variantFactor = (lines: readonly { readonly name: string }[]): Swept => ({
  path: VARIANT_FACTOR,
  values: lines.map(({ name }) => name),
});

export function chosenVariants(
  { scenario, file }: Subject,
  { variants: names }: Pick<SweepOptions, "variants">,
): readonly VariantOf<AnyScenario>[] {
  const chosen = names?.map((wanted) => {
    const found = findNamed(scenario.variants, ({ name }) => name, wanted);
    if (found === undefined) throw new SweepError(`${file}: ${noVariant(scenario.variants, wanted)}`);
    return found;
  });
  return [...new Set(chosen ?? scenario.variants)];
}

/** Returns the Cartesian product, with the last field changing fastest. */
function grid(over: readonly Swept[]): string[][] {
  return over.reduce<string[][]>(
    (points, { values }) => points.flatMap((point) => values.map((value) => [...point, value])),
    [[]],
  );
}

/** Plans a load sweep, from 10% to 100% of the highest load. */
export function loadPlan(subject: Subject, options: Pick<SweepOptions, "variants">): Plan {
  const variants = chosenVariants(subject, options);
  const found = loadLines({ ...subject.scenario, variants });
  if (!found.ok)
    throw new SweepError(`${subject.file}: a sweep without --over varies the load, but ${found.reason}`);
  const isCompared = found.lines.length > 1;
  const points = found.lines.flatMap(({ name, points: own }) =>
    own.map(({ load, settings }): Point => {
      const { variant, offeredPerSecond } = load;
      const value = loadValue(offeredPerSecond);
      const key: VariantKey = {
        ...(variant !== undefined && { variant }),
        ...(isCompared && { isCompared }),
      };
      const scenario = loadPoint(subject, settings, key);
      // The loaded scenario can be the file's base, which holds the selected variant.
      const { scenario: selected } = variantsOf(scenario)[0]!;
      return {
        values: isCompared ? [name, value] : [value],
        label: `${isCompared ? `${name}, ` : ""}load=${value}`,
        ...key,
        settings,
        load: withMeasurements({ load, settings }, selected),
        applications: applicationsHash(scenario),
        inertSettings: selected.inertSettings,
      };
    }),
  );
  const loads = {
    path: "load",
    values: found.lines[0]!.points.map(({ load }) => loadValue(load.offeredPerSecond)),
  };
  return { over: isCompared ? [variantFactor(found.lines), loads] : [loads], points };
}

/** Loads the scenario at one point. An invalid swept value is reported against `--over`, not `--set`. */
export function loadPoint(subject: Subject, settings: readonly string[], key: VariantKey): AnyScenario {
  try {
    return loadAny(subject.text, subject.file, overridesAt(subject, key, settings));
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const swept = settings.map((each) => `--set ${each}`);
    const variant = key.isCompared ? ` [variant "${key.variant}"]` : "";
    throw new ScenarioError(
      error.problems.map((each) => ({
        ...each,
        where: swept.includes(each.where) ? each.where.replace("--set", "--over") : each.where,
        message: `${each.message}${variant}`,
      })),
    );
  }
}
