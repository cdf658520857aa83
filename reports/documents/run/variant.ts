/** Descriptions of a run or variant that several reports share. */

import type { ScenarioResult, SettledSeries, VariantResult } from "../../../experiments/result/result.ts";
import { mainOperations } from "../../../experiments/run/operation-order.ts";
import type { FoundWarmup } from "../../../experiments/run/warmup.ts";
import { formatDuration, formatSetting } from "../../render/format.ts";

/**
 * Returns a variant's operations without duplicates. If all requests are of one type, that type repeats the
 * `request` total and is omitted.
 */
export function distinctOperations({
  operations,
  measurements = [],
}: VariantResult): VariantResult["operations"] {
  const all = operations.find(({ operation }) => operation === "request");
  return operations.filter(
    ({ operation, count }) =>
      !operation.startsWith("request ") ||
      count !== all?.count ||
      count === 0 ||
      measurements.some((each) => each.operation === operation),
  );
}

/** Returns the main operation of each variant. */
export const mainOperationsOf = ({ variants }: Pick<ScenarioResult, "variants">): (string | undefined)[] =>
  mainOperations(variants.map((variant) => [variant]));

/**
 * Lists a variant's overrides, such as `boki.globalCut = 300us, cluster.storages = 5`. `measured` is omitted,
 * because it has its own table.
 */
export const settingsText = (variant: VariantResult): string =>
  Object.entries(variant.settings)
    .filter(([path]) => !/^measured\b/.test(path))
    .map(([path, value]) => `${path} = ${formatSetting(value)}`)
    .join(", ");

/** Returns the `--set` overrides, without the one that records an automatically detected warm-up. */
function givenSettings({ source, settled }: ScenarioResult): readonly string[] {
  const set = source?.set ?? [];
  return settled !== undefined && set.at(-1)?.startsWith("warmup=") === true ? set.slice(0, -1) : set;
}

/** Formats the command-line overrides, such as `--set boki.globalCut=100us`. Empty if there are none. */
export const givenText = (result: ScenarioResult): string =>
  givenSettings(result)
    .map((each) => `--set ${each}`)
    .join(" ");

/** Lists all overrides of a variant, both its own and those from the command line. */
export function changedText(result: ScenarioResult, variant: VariantResult): string {
  const given = givenSettings(result).flatMap((each) => {
    const path = each.slice(0, each.indexOf("="));
    return Object.hasOwn(variant.settings, path) ? [] : [`${path} = ${each.slice(path.length + 1)}`];
  });
  return [settingsText(variant), ...given].filter((each) => each !== "").join(", ");
}

/** Names the variant if it was selected from several. Returns an empty list otherwise. */
export function onlyVariant({ variants }: ScenarioResult): readonly string[] {
  const [only, ...others] = variants;
  return only === undefined || only.variant === "base" || others.length > 0
    ? []
    : [`variant ${only.variant}`];
}

/** Returns a notice if the run was stopped early, or else an empty string. */
export const stoppedText = ({ stopped }: ScenarioResult): string =>
  stopped === undefined ? "" : `Stopped early after ${stopped.runsDone} of ${stopped.runs} runs.`;

/** Describes the measured duration and the warm-up. */
export function measuredText({ durationNanos, warmupNanos, settled, variants }: ScenarioResult): string {
  const warmup =
    warmupNanos === 0 && settled === undefined
      ? "without warm-up"
      : `after ${warmupText({ nanos: warmupNanos, settled: settled ?? [] })}`;
  const text = `${formatDuration(durationNanos)} measured ${warmup}`;
  const own = variants.filter(({ settings }) => "duration" in settings || "warmup" in settings).length;
  return own === 0 || variants.length === 1 ? text : `${text} (overridden in ${own} of the variants)`;
}

/**
 * Describes the warm-up. A detected one also names the series that settled last, as in `120 ms of warm-up
 * (append p50 settled last)`.
 */
export function warmupText({ nanos, settled }: FoundWarmup): string {
  const text = `${formatDuration(nanos)} of warm-up`;
  const [first, ...others] = settled;
  if (first === undefined) return text;
  const endOf = ({ endNanos }: SettledSeries): number => endNanos ?? Infinity;
  const last = others.reduce((latest, each) => (endOf(each) > endOf(latest) ? each : latest), first);
  if (last.endNanos === null) return `${text} (${last.operation} ${last.of} never settled)`;
  return `${text} (${last.endNanos === 0 ? "settled from the start" : `${last.operation} ${last.of} settled last`})`;
}
