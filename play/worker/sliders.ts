/** Chooses the sliders of a scenario: the load of each workload, and the system's main settings. */

import type { Setting } from "../../models/system/settings.ts";
import type { System } from "../../models/system/system.ts";
import { valueAt } from "../../scenarios/format/findings.ts";
import { formatQuantity, parseQuantity, RATE, TIME } from "../../scenarios/format/quantity.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { nameInFile } from "../../scenarios/format/setting-fields.ts";
import type { Slider } from "../protocol.ts";

const SETTINGS_BY_DEFAULT = 4;
const WORKLOADS_MAX = 3;
/** A count up to this value changes in steps of one. */
const SMALL_COUNT = 9;

export function slidersOf(system: System, { written }: AnyScenario): Slider[] {
  const settings = new Map(Object.entries(system.settings).map(([name, each]) => [nameInFile(name), each]));
  const paths =
    system.presentation?.sliders ??
    [...settings]
      .filter(([, { kind }]) => kind === "count" || kind === "time")
      .slice(0, SETTINGS_BY_DEFAULT)
      .map(([name]) => `settings.${name}`);
  const workloads = (written.workload ?? []) as readonly { name?: string; arrival?: object }[];
  const loads = workloads.slice(0, WORKLOADS_MAX).flatMap(({ name = "load", arrival = {} }, index) =>
    Object.keys(arrival).flatMap((kind) =>
      ["rate", "clients"].map((field) => ({
        label: `${name}: ${field}`,
        description: "The load of this workload.",
        path: ["workload", index, "arrival", kind, field],
        setting: undefined,
      })),
    ),
  );
  const others = paths.map((dotted) => {
    const path = dotted.split(".");
    const setting = settings.get(path.at(-1)!);
    return { label: path.at(-1)!, description: setting?.description ?? dotted, path, setting };
  });
  return [...loads, ...others].flatMap(({ setting, ...slider }) => {
    const scale = scaleOf(valueAt(written, slider.path), setting);
    return scale === undefined ? [] : [{ ...slider, ...scale }];
  });
}

/** Returns undefined for a value that is not a count, a rate or a positive duration. */
function scaleOf(
  written: unknown,
  setting: Setting | undefined,
): Pick<Slider, "values" | "value"> | undefined {
  const { min = Math.min(1, Number(written) || 1), max = Number.POSITIVE_INFINITY } = setting ?? {};
  const around = (value: number, candidates: readonly number[]): number[] =>
    [...new Set([value, ...candidates.filter((each) => each >= min && each <= max)])].sort((a, b) => a - b);
  if (typeof written === "number") {
    if (!Number.isInteger(written)) return undefined;
    const small = Array.from({ length: SMALL_COUNT + 1 }, (_, count) => count);
    return {
      value: written,
      values: around(written, written <= SMALL_COUNT ? small : roundNumbersNear(written)),
    };
  }
  for (const kind of [TIME, RATE]) {
    const parsed = parseQuantity(kind, String(written));
    if (!parsed.ok || parsed.value <= 0) continue;
    const values = around(parsed.value, roundNumbersNear(parsed.value));
    return {
      value: formatQuantity(kind, parsed.value),
      values: values.map((each) => formatQuantity(kind, each)),
    };
  }
  return undefined;
}

/** Returns the integers of the series 1, 2, 5, 10, ... from a tenth of a value to 20 times that value. */
function roundNumbersNear(value: number): number[] {
  return Array.from({ length: 16 }, (_, exponent) => [1, 2, 5].map((digit) => digit * 10 ** exponent))
    .flat()
    .filter((each) => each >= value / 10 && each <= value * 20);
}
