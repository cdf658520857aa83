/**
 * Chooses the points of a load sweep, which is a sweep without `--over`: from 10% to 100% of the scenario's
 * highest load. If variants differ in load, as in the published experiments, each point takes the other
 * settings of the variant with the nearest load.
 */

import { isDeepStrictEqual } from "node:util";
import { formatQuantity, parseQuantity, RATE, TIME } from "../../scenarios/format/quantity.ts";
import type { AnyScenario, Measurement, VariantOf } from "../../scenarios/format/scenario.ts";
import { variantsOf, whichVariant } from "../../scenarios/format/variants.ts";
import { recordingHasNoRate } from "../capacity/load.ts";

/** The load at one point of a load sweep. */
export interface PointLoad {
  /** The total rate of the workloads whose load is varied. */
  readonly offeredPerSecond: number;
  /** The variant that supplies the other settings. Absent if the scenario has no variants. */
  readonly variant?: string;
  /** Measurements of the real system at this load. */
  readonly measured: readonly Measurement[];
}

export interface LoadPoint {
  readonly load: PointLoad;
  /** The `--set` values that scale the variant's load. Empty at the variant's own load. */
  readonly settings: readonly string[];
}

export type LoadPoints =
  | { readonly ok: true; readonly points: readonly LoadPoint[] }
  | { readonly ok: false; readonly reason: string };

/** The loads to run, as fractions of the highest. */
const SHARES = [0.1, 0.25, 0.4, 0.55, 0.7, 0.85, 1];
/** A load is skipped if a variant's load is this close to it, as a fraction of the highest load. */
const NEAR_SHARE = 0.07;

/** A field that determines a workload's request rate. */
interface LoadField {
  readonly perSecond: number;
  /** Returns the `--set` value that produces the given rate. */
  setting(perSecond: number): string;
}

interface Loaded {
  readonly variant: VariantOf<AnyScenario>;
  readonly fields: readonly LoadField[];
  readonly perSecond: number;
}

export function loadPoints(scenario: AnyScenario): LoadPoints {
  const variants = variantsOf(scenario);
  const varied = variedWorkloads(variants);
  if (varied.size === 0) return { ok: false, reason: whichVariant(variants) };
  const loaded: Loaded[] = [];
  for (const variant of variants) {
    const found = loadFields(workloadsOf(variant).filter(({ name }) => varied.has(name)));
    if (typeof found === "string") return { ok: false, reason: found };
    const perSecond = found.reduce((sum, each) => sum + each.perSecond, 0);
    loaded.push({ variant, fields: found, perSecond });
  }
  loaded.sort((a, b) => a.perSecond - b.perSecond);
  if (loaded.some(({ perSecond }, i) => perSecond === loaded[i - 1]?.perSecond))
    return { ok: false, reason: whichVariant(variants) };
  const highest = loaded.at(-1)!.perSecond;
  const between = SHARES.map((share) => Number((share * highest).toPrecision(2))).filter((perSecond) =>
    loaded.every((own) => Math.abs(own.perSecond - perSecond) > NEAR_SHARE * highest),
  );
  const hasVariants = scenario.variants.length > 0;
  const points = [...loaded.map((own) => own.perSecond), ...between]
    .sort((a, b) => a - b)
    .map((perSecond): LoadPoint => {
      const { variant, fields, perSecond: own } = nearest(loaded, perSecond);
      const isOwn = own === perSecond;
      return {
        load: {
          offeredPerSecond: perSecond,
          ...(hasVariants && { variant: variant.name }),
          measured: isOwn ? variant.scenario.measurements : [],
        },
        settings: isOwn ? [] : fields.map((field) => field.setting((field.perSecond * perSecond) / own)),
      };
    });
  return { ok: true, points };
}

const nearest = (loaded: readonly Loaded[], perSecond: number): Loaded =>
  loaded.reduce((best, each) =>
    Math.abs(each.perSecond - perSecond) < Math.abs(best.perSecond - perSecond) ? each : best,
  );

interface Workload {
  readonly name: string;
  readonly arrival: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

/** Returns the workloads with defaults filled in, so that equivalent ones compare equal. */
const workloadsOf = ({ scenario }: VariantOf<AnyScenario>): readonly Workload[] =>
  scenario.written.workload as readonly Workload[];

/**
 * Returns the workloads whose arrivals differ between variants, or all workloads if there is only one
 * variant.
 */
function variedWorkloads(variants: readonly VariantOf<AnyScenario>[]): ReadonlySet<string> {
  const [first, ...others] = variants.map(workloadsOf);
  const isVaried = ({ name, arrival }: Workload): boolean =>
    others.some((each) => !isDeepStrictEqual(each.find((other) => other.name === name)?.arrival, arrival));
  return new Set(first!.filter((each) => others.length === 0 || isVaried(each)).map(({ name }) => name));
}

/**
 * Returns the fields that set the load, or a reason why it cannot be varied. Closed-loop clients have no rate
 * and are skipped.
 */
function loadFields(workloads: readonly Workload[]): LoadField[] | string {
  const fields: LoadField[] = [];
  for (const { name, arrival } of workloads) {
    if ("file" in arrival) return recordingHasNoRate(name);
    const [[kind, { rate, clients, interval }]] = Object.entries(arrival) as [
      [string, Readonly<Record<string, unknown>>],
    ];
    const path = `workload.${name}.arrival.${kind}`;
    if (typeof rate === "string") {
      const setting = (perSecond: number) =>
        `${path}.rate=${formatQuantity(RATE, Number(perSecond.toPrecision(5)))}`;
      fields.push({ perSecond: numberOf(RATE, rate), setting });
    } else if (rate !== undefined) {
      return `the rate of workload "${name}" changes over time`;
    } else if (typeof interval === "string") {
      const perNano = Number(clients) * 1e9;
      const setting = (perSecond: number) =>
        `${path}.interval=${formatQuantity(TIME, Math.round(perNano / perSecond))}`;
      fields.push({ perSecond: perNano / numberOf(TIME, interval), setting });
    }
  }
  return fields.length > 0 ? fields : "all clients are closed-loop, so there is no rate to vary";
}

/** Parses a field that has already been validated. */
function numberOf(kind: typeof RATE, text: string): number {
  const parsed = parseQuantity(kind, text);
  if (!parsed.ok) throw new Error(`${text} ${parsed.reason}`);
  return parsed.value;
}
