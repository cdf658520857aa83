/** Reads the configurations of a `sweep.json`. */

import { figuresOf } from "../../../experiments/run/instances.ts";
import { measureRun } from "../../../experiments/run/metrics.ts";
import { costQuestion, runsAt } from "../../../experiments/sweep/question.ts";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import type { SweepPoint } from "../../../experiments/sweep/sweep-types.ts";
import { VARIANT_FACTOR } from "../../../experiments/sweep/variant-factor.ts";
import { formatShare } from "../../../scenarios/format/quantity.ts";
import { estimate } from "../../../sim/metrics/statistics.ts";
import { distinctSettingWords } from "../../charts/common/setting-words.ts";
import { caveatOfRuns } from "./caveats.ts";
import { type Configuration, exactly, type SavedResult, totalsOf } from "./configuration.ts";
import { instanceTotals } from "./of-run.ts";
import { offeredLoad } from "./settings.ts";

export function savedSweep(result: SweepResult, file: string): SavedResult {
  const paths = result.over.map(({ path }) => path);
  const words = distinctSettingWords(paths);
  const partsOf = ({ values }: SweepPoint): string[] => {
    if (result.constants === undefined)
      return values.map((value, i) => (paths[i] === VARIANT_FACTOR ? value : `${words[i]}=${value}`));
    // Each point of a sensitivity analysis changes one constant. Its values are lower, usual and higher.
    const changed = values.findIndex((value, i) => value !== result.over[i]!.values[1]);
    if (changed < 0) return ["baseline"];
    const sign = values[changed] === result.over[changed]!.values[0] ? "−" : "+";
    return [`${sign}${formatShare(result.constants.share)}`, words[changed]!];
  };
  const configurations = result.points
    .filter((point) => runsAt(point).length > 0)
    .map((point): Configuration => {
      const runs = runsAt(point);
      const varied = paths.map((path, i) => [path, point.values[i]] as const);
      const settings = new Map(result.constants ? [] : varied.filter(([path]) => path !== VARIANT_FACTOR));
      const instances = runs.flatMap((run) => (run.instances ? [[run.instances]] : []));
      return {
        parts: partsOf(point),
        settings,
        runs,
        metric(wanted) {
          const isListed = runs.some(({ operations, failures = [], service = [] }) =>
            [...operations, ...failures, ...service].some(({ operation }) => operation === wanted.operation),
          );
          const values = runs.flatMap((run) => measureRun(run, wanted) ?? []);
          return isListed && values.length > 0 ? estimate(values) : undefined;
        },
        samplesMin: (name) =>
          Math.min(
            ...runs.map(
              ({ operations }) => operations.find(({ operation }) => operation === name)?.count ?? 0,
            ),
          ),
        totals: totalsOf([
          ["load", exactly(point.load?.offeredPerSecond) ?? offeredLoad(settings)],
          ...instanceTotals("instances", instances.length > 0 ? figuresOf(instances) : undefined),
        ]),
        measured: [
          ...(point.load?.measured ?? []).map(({ operation, metric, nanos, clockErrorNanos }) => ({
            operation,
            metric,
            value: nanos,
            hasClockError: clockErrorNanos !== undefined,
          })),
          ...(point.load?.measuredValues ?? []).map((each) => ({ ...each, hasClockError: false })),
        ],
        caveat: caveatOfRuns(runs),
        hasWarnings: runs.some(({ warnings }) => warnings !== undefined),
      };
    });
  const cost = result.points[0]?.load ? undefined : costQuestion(result);
  const { scenario, bokisimVersion: version, stopped: isStopped } = result;
  return {
    command: "sweep",
    file,
    scenario,
    version,
    isStopped,
    configurations,
    leadingCost: cost && `${cost.isPerPoint ? "" : `${cost.operation}.`}${cost.metric}`,
    ...(result.faults && { matrix: result }),
  };
}
