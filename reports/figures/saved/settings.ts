/**
 * Recovers the settings of saved runs from the scenario's text. Loading the scenario would also give the defaults,
 * but it needs the user's programs and recordings, which a figure must not depend on.
 */

import type { Estimate } from "../../../experiments/result/result.ts";
import { readSource } from "../../../scenarios/format/files/source.ts";
import type { ScenarioSource } from "../../../scenarios/format/scenario.ts";
import { applySetting, readSetting } from "../../../scenarios/format/settings.ts";
import { affectsRun } from "../../../scenarios/format/variant-grid.ts";
import { sum } from "../../../sim/metrics/sum.ts";
import { readQuantity } from "../../charts/common/setting.ts";
import { exactly } from "./configuration.ts";

type Settings = ReadonlyMap<string, unknown>;

/** Returns a function that gives all written settings of a variant from its overrides. */
export function settingsReader(
  source: Pick<ScenarioSource, "text" | "set"> | undefined,
): (overrides: Readonly<Record<string, unknown>>) => Settings {
  const written: unknown = source && readSource(source.text, "").source.value;
  if (!isMapping(written))
    return (overrides) => leavesOf(Object.entries(overrides).flatMap(([path, value]) => leaves(value, path)));
  const base = structuredClone(written);
  for (const text of source!.set) {
    const setting = readSetting(text);
    if (setting.ok) override(base, setting.path, setting.value);
  }
  const { name: _name, variants: _variants, sweep: _sweep, ...own } = base;
  return (overrides) => {
    const content = structuredClone(own);
    for (const [path, value] of Object.entries(overrides)) override(content, path, value);
    return leavesOf(leaves(content, ""));
  };
}

function override(content: Record<string, unknown>, path: string, value: unknown): void {
  // A workload has one kind of arrival, so naming another replaces it.
  const [, arrival, kind] = /^(workload\.[^.]+\.arrival)\.([^.]+)/.exec(path) ?? [];
  const isOtherKind = ([leaf]: Leaf): boolean =>
    leaf.startsWith(`${arrival}.`) && !leaf.startsWith(`${arrival}.${kind}`);
  if (arrival !== undefined && leaves(content, "").some(isOtherKind)) applySetting(content, arrival, {});
  applySetting(content, path, value);
}

type Leaf = readonly [path: string, value: unknown];

const isMapping = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const leavesOf = (all: readonly Leaf[]): Settings => new Map(all.filter(([path]) => affectsRun(path)));

/** Flattens a value. List entries are addressed as `--set` addresses them: by name, or else by index. */
function leaves(value: unknown, path: string): Leaf[] {
  if (typeof value !== "object" || value === null) return [[path, value]];
  return Object.entries(value).flatMap(([key, each]) => {
    const step = Array.isArray(value) && isMapping(each) && "name" in each ? String(each.name) : key;
    return leaves(each, path === "" ? step : `${path}.${step}`);
  });
}

/** Returns the total rate of the open-loop workloads, or undefined if there are none or a rate changes over time. */
export function offeredLoad(settings: Settings): Estimate | undefined {
  const numberAt = (path: string): number => readQuantity(settings.get(path))?.value ?? Number.NaN;
  const rates = [...settings.keys()].flatMap((path) => {
    const [, kind, field] = /^workload\.[^.]+\.arrival\.(\w+)(?:\.(\w+))?/.exec(path) ?? [];
    if (kind === "file") return [Number.NaN];
    if (field === "rate")
      return [path.endsWith(".rate") && !path.includes(".rate.") ? numberAt(path) : Number.NaN];
    if (kind !== "paced" || field !== "interval") return [];
    return [(1e9 * numberAt(path.replace(/interval$/, "clients"))) / numberAt(path)];
  });
  return rates.length > 0 && Number.isFinite(sum(rates)) ? exactly(sum(rates)) : undefined;
}
