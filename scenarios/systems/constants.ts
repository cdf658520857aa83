/**
 * Constants of machines: what single steps cost, how long messages take, how processors share their cores. Somebody measured or estimated
 * them, so results are as good as they are. How many machines there are is no such constant: whoever writes a scenario knows it.
 */

import { systemOf } from "../../models/registry.ts";
import type { Setting, Settings } from "../../models/system/settings.ts";
import { BIT_RATE, FINE_TIME, formatQuantity, parseQuantity } from "../format/quantity.ts";
import type { AnyScenario } from "../format/scenario.ts";
import { amountsOf } from "../format/setting-fields.ts";

export interface Constant {
  /** As `--set` takes it. */
  readonly path: string;
  readonly kind: Setting["kind"];
  /** As it may stand in a file. */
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

/** Those of `costs`, in nanoseconds or as factors by their names; `own` are those that the scenario sets itself. */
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

/** So many times as much of it, as it may stand in a file. Undefined: there is no such thing, as with a bandwidth that is unlimited. */
export function timesAsMuch({ kind, written }: Constant, factor: number): unknown {
  if (kind === "factor") return typeof written === "number" ? short(factor * written) : undefined;
  if (kind === "factors") return spreadBy(written, factor);
  if (kind === "bitRate") {
    const parsed = parseQuantity(BIT_RATE, String(written));
    return parsed.ok ? formatQuantity(BIT_RATE, Math.round(factor * parsed.value)) : undefined;
  }
  return longer(written, factor);
}

const TIMES = /\d[\d.]*(?:e[+-]?\d+)?\s*(?:h|min|s|ms|us|µs|μs|ns)\b/g;
/** Below it, parts of a nanosecond count. */
const WHOLE_NANOS_MIN = 100;

/** Every time in it: `5us`, `exponential 5us`, `{ lognormal: { median: 5us, sigma: 0.5 } }`. */
function longer(written: unknown, factor: number): unknown {
  if (typeof written === "string") {
    return written.replaceAll(TIMES, (text) => {
      const parsed = parseQuantity(FINE_TIME, text);
      if (!parsed.ok) return text;
      const nanos = factor * parsed.value;
      return formatQuantity(FINE_TIME, nanos >= WHOLE_NANOS_MIN ? Math.round(nanos) : short(nanos));
    });
  }
  if (Array.isArray(written)) return written.map((each) => longer(each, factor));
  if (typeof written !== "object" || written === null) return written;
  return Object.fromEntries(Object.entries(written).map(([name, value]) => [name, longer(value, factor)]));
}

/** Factors that vary around 1 go on doing so: what grows is how far they spread. */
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
