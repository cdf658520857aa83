/**
 * The hardware and cost constants that a sensitivity analysis varies: CPU costs, network delays and CPU
 * sharing factors. They were measured or estimated, so they are uncertain. Node counts are not included,
 * because the user chooses them.
 */

import { systemOf } from "../../models/registry.ts";
import type { Setting, Settings } from "../../models/system/settings.ts";
import { BIT_RATE, FINE_TIME, formatQuantity, parseQuantity } from "../format/quantity.ts";
import type { AnyScenario } from "../format/scenario.ts";
import { amountsOf } from "../format/setting-fields.ts";

export interface Constant {
  /** The path for `--set`. */
  readonly path: string;
  readonly kind: Setting["kind"];
  /** The value in file syntax. */
  readonly written: unknown;
}

/** Returns the constants that may affect a scenario's results. */
export function constantsOf(scenario: AnyScenario): Constant[] {
  const { costs, sections } = systemOf(scenario).constants(scenario);
  return [
    ...costConstants(costs, scenario.costs),
    ...Object.entries(sections).flatMap(([section, settings]) => constantsIn(section, settings, scenario)),
  ];
}

function constantsIn(section: string, settings: Settings, scenario: AnyScenario): Constant[] {
  const values = scenario.written[section] as Readonly<Record<string, unknown>>;
  return amountsOf(settings).flatMap(({ name, kind }) =>
    values[name] === undefined ? [] : [{ path: `${section}.${name}`, kind, written: values[name] }],
  );
}

/**
 * Returns the cost constants, which are nanoseconds or factors depending on their names. `own` has the
 * scenario's overrides.
 */
function costConstants(
  costs: Readonly<Record<string, number>>,
  own: Readonly<Record<string, number>>,
): Constant[] {
  return Object.entries({ ...costs, ...own }).map(([name, value]) =>
    name.startsWith("factor")
      ? { path: `costs.${name}`, kind: "factor", written: value }
      : { path: `costs.${name}`, kind: "cost", written: formatQuantity(FINE_TIME, value) },
  );
}

/**
 * Returns the constant multiplied by `factor`, in file syntax. Returns undefined if it cannot be scaled, as
 * for unlimited bandwidth.
 */
export function scaledBy({ kind, written }: Constant, factor: number): unknown {
  if (kind === "factor") return typeof written === "number" ? short(factor * written) : undefined;
  if (kind === "factors") return spreadBy(written, factor);
  if (kind === "bitRate") {
    const parsed = parseQuantity(BIT_RATE, String(written));
    return parsed.ok ? formatQuantity(BIT_RATE, Math.round(factor * parsed.value)) : undefined;
  }
  return scaleTimes(written, factor);
}

const TIMES = /\d[\d.]*(?:e[+-]?\d+)?\s*(?:h|min|s|ms|us|µs|μs|ns)\b/g;
/** Times below this are not rounded to whole nanoseconds. */
const WHOLE_NANOS_MIN = 100;

/**
 * Scales every time in a value, such as `5us`, `exponential 5us` or `{ lognormal: { median: 5us, sigma: 0.5 }
 * }`.
 */
function scaleTimes(written: unknown, factor: number): unknown {
  if (typeof written === "string") {
    return written.replaceAll(TIMES, (text) => {
      const parsed = parseQuantity(FINE_TIME, text);
      if (!parsed.ok) return text;
      const nanos = factor * parsed.value;
      return formatQuantity(FINE_TIME, nanos >= WHOLE_NANOS_MIN ? Math.round(nanos) : short(nanos));
    });
  }
  if (Array.isArray(written)) return written.map((each) => scaleTimes(each, factor));
  if (typeof written !== "object" || written === null) return written;
  return Object.fromEntries(
    Object.entries(written).map(([name, value]) => [name, scaleTimes(value, factor)]),
  );
}

/** Scales the sigma of a lognormal factor and preserves its mean. */
function spreadBy(written: unknown, factor: number): unknown {
  const { median, sigma } =
    (written as { lognormal?: { readonly median?: unknown; readonly sigma?: unknown } } | undefined)
      ?.lognormal ?? {};
  if (typeof median !== "number" || typeof sigma !== "number") return undefined;
  const wider = factor * sigma;
  return {
    lognormal: { median: short(median * Math.exp((sigma ** 2 - wider ** 2) / 2)), sigma: short(wider) },
  };
}

const short = (value: number): number => Number(value.toPrecision(6));
