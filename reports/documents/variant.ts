/** What is said about a run or a variant in more than one place. */

import type { ScenarioResult, SettledSeries, VariantResult } from "../../experiments/run/result.ts";
import type { FoundWarmup } from "../../experiments/run/warmup.ts";
import { formatDuration, formatSetting } from "../render/format.ts";

/**
 * The operations of a variant that differ from each other: where all requests are of one kind, that kind says nothing that all
 * requests together do not say.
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

/** The operation that people ask of first, of those that variants have. */
export function mainOperation({ variants }: Pick<ScenarioResult, "variants">): string | undefined {
  const all = variants.map(({ operations }) => operations.map(({ operation }) => operation));
  // Where variants do different things, one that all of them have done.
  const done = variants.map(({ operations }) => operations.filter(({ count }) => count > 0));
  const everywhere = all[0]?.filter((name) =>
    done.every((operations) => operations.some(({ operation }) => operation === name)),
  );
  const names = everywhere === undefined || everywhere.length === 0 ? all.flat() : everywhere;
  return ["request", "append"].find((each) => names.includes(each)) ?? names[0];
}

/** `boki.globalCut = 300us, cluster.storages = 5`; empty for a variant that changes nothing. What was measured has a table of its own. */
export const settingsText = (variant: VariantResult): string =>
  Object.entries(variant.settings)
    .filter(([path]) => !/^measured\b/.test(path))
    .map(([path, value]) => `${path} = ${formatSetting(value)}`)
    .join(", ");

/** What the command line changed, as `--set` took it; a warm-up that was found is not of these. */
function givenSettings({ source, settled }: ScenarioResult): readonly string[] {
  const set = source?.set ?? [];
  return settled !== undefined && set.at(-1)?.startsWith("warmup=") === true ? set.slice(0, -1) : set;
}

/** `--set boki.globalCut=100us`; empty where the command line changed nothing. */
export const givenText = (result: ScenarioResult): string =>
  givenSettings(result)
    .map((each) => `--set ${each}`)
    .join(" ");

/** All that a variant had otherwise than the file says: what it sets itself, and what the command line does. */
export function changedText(result: ScenarioResult, variant: VariantResult): string {
  const given = givenSettings(result).flatMap((each) => {
    const path = each.slice(0, each.indexOf("="));
    return Object.hasOwn(variant.settings, path) ? [] : [`${path} = ${each.slice(path.length + 1)}`];
  });
  return [settingsText(variant), ...given].filter((each) => each !== "").join(", ");
}

/** The name of the only variant, where there are others that were not run. */
export function onlyVariant({ variants }: ScenarioResult): readonly string[] {
  const [only, ...others] = variants;
  return only === undefined || only.variant === "base" || others.length > 0
    ? []
    : [`variant ${only.variant}`];
}

/** Why there is less than was asked for; empty where there is not. */
export const stoppedText = ({ stopped }: ScenarioResult): string =>
  stopped === undefined ? "" : `Stopped early: ${stopped.runsDone} of ${stopped.runs} runs were made.`;

/** How long was measured, and after what. */
export function measuredText({ durationNanos, warmupNanos, settled, variants }: ScenarioResult): string {
  const text = `${formatDuration(durationNanos)} measured after ${warmupText({ nanos: warmupNanos, settled: settled ?? [] })}`;
  const own = variants.filter(({ settings }) => "duration" in settings || "warmup" in settings).length;
  return own === 0 || variants.length === 1 ? text : `${text} (other times in ${own} of the variants)`;
}

/** `120 ms of warm-up (append p50 settled last)`; without what it was found from only its length. */
export function warmupText({ nanos, settled }: FoundWarmup): string {
  const text = `${formatDuration(nanos)} of warm-up`;
  const [first, ...others] = settled;
  if (first === undefined) return text;
  const endOf = ({ endNanos }: SettledSeries): number => endNanos ?? Infinity;
  const last = others.reduce((latest, each) => (endOf(each) > endOf(latest) ? each : latest), first);
  if (last.endNanos === null) return `${text} (${last.operation} ${last.of} never settled)`;
  return `${text} (${last.endNanos === 0 ? "settled from the start" : `${last.operation} ${last.of} settled last`})`;
}
