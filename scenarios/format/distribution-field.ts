/** The syntax of distributions: a plain quantity, or one of the kinds in sim/random/distribution.ts. */

import { z } from "zod";
import { log } from "../../sim/random/deterministic-math.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import { choice, decimal, quantity, quantityPattern, scalar, weight, wrong } from "./fields.ts";
import {
  formatQuantity,
  hundredth,
  isUnitless,
  type Parsed,
  parseQuantity,
  type QuantityKind,
} from "./quantity.ts";

/** With a larger sigma, samples overflow. */
const SIGMA_MAX = 50;
/** The 99th percentile of the standard normal distribution. */
const NORMAL_P99 = 2.3263478740408408;
const PERCENT = /^\s*(\d+(?:\.\d+)?)\s*%\s*$/;

/** Returns the schema for a distribution of one kind of quantity. `id` is its name in the JSON Schema. */
export function distributionOf(kind: QuantityKind, id: string) {
  const mapping = choice(distributionKinds(kind), { description: `A distribution of ${plural(kind)}.` });
  return z
    .union([
      plainDistribution(kind),
      mapping.transform((written) => distributionFrom(written as WrittenDistribution)),
    ])
    .meta({
      id,
      description: `${capital(kind.noun)}, or a distribution of ${plural(kind)}.`,
    });
}

/**
 * Returns one field per kind of distribution. A file sets exactly one, and `distributionFrom` converts it.
 */
export function distributionKinds(kind: QuantityKind) {
  // Samples are rounded where they are used, so parameters may be fractions of the unit.
  const fine: QuantityKind = { ...kind, integer: false };
  const value = (description: string) => quantity(fine, { description });
  const floor = value("Added to every sample.").optional();
  const kinds = {
    constant: value("A constant value.").optional(),
    uniform: z
      .strictObject({ low: value("Minimum."), high: value("Maximum.") })
      .check(({ value: { low, high }, issues }) => {
        if (low > high)
          issues.push({ code: "custom", input: low, message: "low must not be greater than high" });
      })
      .meta({ description: "Uniform between low and high." })
      .optional(),
    exponential: z
      .strictObject({ mean: value("Mean, excluding the floor."), floor })
      .meta({ description: "Exponential distribution." })
      .optional(),
    lognormal: z
      .strictObject({
        median: value("Median, excluding the floor. Needs `sigma`.").optional(),
        sigma: decimal(
          { description: "Standard deviation of the logarithm: 0.2 is narrow, 1 has a long tail." },
          SIGMA_MAX,
        ).optional(),
        p50: value("Median, including the floor. Needs `p99`.").optional(),
        p99: value("99th percentile, including the floor.").optional(),
        floor,
      })
      .transform((written, context) =>
        lognormalOf(written, (message) => context.addIssue({ code: "custom", message })),
      )
      .meta({
        description:
          "Lognormal distribution, a good fit for most delays. Give either `median` and `sigma`, or `p50` and `p99`.",
      })
      .optional(),
    quantiles: z
      .record(z.string(), value("The value at this quantile."))
      .transform((table, context) =>
        quantilesOf(table, (message) => context.addIssue({ code: "custom", message })),
      )
      .meta({
        description: "Empirical quantiles with linear interpolation. The first must be 0% and the last 100%.",
        propertyNames: { pattern: PERCENT.source },
      })
      .optional(),
  };
  const mixture = z
    .array(choiceAnd({ weight: weight({ description: "Relative weight of this component." }) }, kinds))
    .min(1, { error: "a mixture needs at least one component" })
    .check(({ value: parts, issues }) => {
      if (parts.length > 0 && parts.every((part) => part.weight === 0)) {
        issues.push({ code: "custom", input: parts, message: "at least one weight must be greater than 0" });
      }
    })
    .meta({ description: "A weighted mixture of distributions." })
    .optional();
  return { ...kinds, mixture };
}

/** The parsed fields of `distributionKinds`. */
export type WrittenDistribution = SimpleDistribution & {
  readonly mixture?: readonly (SimpleDistribution & { readonly weight: number })[] | undefined;
};

export function distributionFrom(written: WrittenDistribution): Distribution {
  const { mixture } = written;
  if (mixture === undefined) return simple(written);
  return { kind: "mixture", weights: mixture.map(({ weight }) => weight), parts: mixture.map(simple) };
}

/**
 * Returns the schema for the one-line forms: a quantity, `uniform 5ms 50ms` or `exponential 500ms`.
 * `parseConstant` replaces the parser for constants, if they have stricter rules than parameters.
 */
export function plainDistribution(given: QuantityKind, parseConstant?: (text: string) => Parsed<number>) {
  const kind: QuantityKind = { ...given, integer: false };
  const bare = quantityPattern(kind).slice(1, -1);
  const json = {
    description: `A constant ${kind.noun.replace(/^an? /, "")}, \`uniform LOW HIGH\` or \`exponential MEAN\`.`,
    kind: kind.noun.replace(/^an? /, ""),
    type: isUnitless(kind) ? ["number", "string"] : "string",
    pattern: `^(${bare}|\\s*uniform ${bare} ${bare}|\\s*exponential ${bare})$`,
  };
  const example = isUnitless(kind) ? Number(kind.example) : kind.example;
  return scalar(json, example, (found): Parsed<Distribution> => {
    const [, name, parameters = ""] = /^\s*(uniform|exponential)\b(.*)$/.exec(String(found)) ?? [];
    if (name === undefined) {
      const written = typeof found === "number" || typeof found === "string" ? String(found) : "";
      const parsed = parseConstant?.(written) ?? parseQuantity(kind, written);
      return parsed.ok ? { ok: true, value: { kind: "constant", value: parsed.value } } : parsed;
    }
    const words = parameters
      .trim()
      .split(/\s+/)
      .filter((word) => word !== "");
    const wanted = name === "uniform" ? 2 : 1;
    const unit = `${kind.noun}, such as ${kind.example}`;
    if (words.length !== wanted) {
      const what = wanted === 2 ? `a minimum and a maximum, each ${unit}` : `a mean, ${unit}`;
      return wrong(`must have ${what}, after the word ${name}`);
    }
    const values: number[] = [];
    for (const word of words) {
      const parsed = parseQuantity(kind, word);
      if (!parsed.ok) return wrong(`has "${word}", which ${parsed.reason}`);
      values.push(parsed.value);
    }
    const [first, second = 0] = values as [number, number?];
    if (name === "exponential") return { ok: true, value: { kind: "exponential", mean: first } };
    if (first > second) return wrong("has a minimum that is greater than its maximum");
    return { ok: true, value: { kind: "uniform", low: first, high: second } };
  });
}

/** Like `choice`, with `extra` fields that are allowed in addition to the chosen one. */
function choiceAnd<Extra extends z.ZodRawShape, Shape extends z.ZodRawShape>(extra: Extra, shape: Shape) {
  const names = Object.keys(shape);
  return z.strictObject({ ...extra, ...shape }).check((context) => {
    const given = names.filter((name) => (context.value as Record<string, unknown>)[name] !== undefined);
    if (given.length === 1 || (given.length === 0 && context.issues.length > 0)) return;
    const found = given.length === 0 ? "none" : given.join(" and ");
    context.issues.push({
      code: "custom",
      input: context.value,
      message: `found ${found}; exactly one of ${names.join(", ")} is needed in addition to the weight`,
    });
  });
}

/** A parsed distribution other than a mixture. */
interface SimpleDistribution {
  readonly constant?: number | undefined;
  readonly uniform?: { readonly low: number; readonly high: number } | undefined;
  readonly exponential?: { readonly mean: number; readonly floor?: number } | undefined;
  readonly lognormal?:
    | { readonly median: number; readonly sigma: number; readonly floor?: number }
    | undefined;
  readonly quantiles?:
    | { readonly probabilities: readonly number[]; readonly values: readonly number[] }
    | undefined;
}

function simple(written: SimpleDistribution): Distribution {
  if (written.uniform !== undefined) return { kind: "uniform", ...written.uniform };
  if (written.exponential !== undefined) return { kind: "exponential", ...written.exponential };
  if (written.lognormal !== undefined) return { kind: "lognormal", ...written.lognormal };
  if (written.quantiles !== undefined) return { kind: "quantiles", ...written.quantiles };
  return { kind: "constant", value: written.constant! };
}

function lognormalOf(
  {
    median,
    sigma,
    p50,
    p99,
    floor,
  }: Partial<Record<"median" | "sigma" | "p50" | "p99" | "floor", number | undefined>>,
  complain: (message: string) => void,
): NonNullable<SimpleDistribution["lognormal"]> {
  const withFloor = floor === undefined ? {} : { floor };
  const hasTwo = [median, sigma, p50, p99].filter((each) => each !== undefined).length === 2;
  if (hasTwo && median !== undefined && sigma !== undefined) return { median, sigma, ...withFloor };
  const low = floor ?? 0;
  if (!hasTwo || p50 === undefined || p99 === undefined)
    complain("needs either median and sigma, or p50 and p99");
  else if (p50 <= low) complain(`p50 must be greater than ${floor === undefined ? "0" : "floor"}`);
  else if (p99 < p50) complain("p99 must not be less than p50");
  else {
    const spread = (log(p99 - low) - log(p50 - low)) / NORMAL_P99;
    if (spread <= SIGMA_MAX) return { median: p50 - low, sigma: spread, ...withFloor };
    complain("p99 is too many times greater than p50");
  }
  return z.NEVER;
}

function quantilesOf(
  table: Readonly<Record<string, number>>,
  complain: (message: string) => void,
): { probabilities: number[]; values: number[] } {
  const points: { probability: number; value: number }[] = [];
  for (const [name, value] of Object.entries(table)) {
    const percent = PERCENT.exec(name)?.[1];
    if (percent === undefined || Number(percent) > 100) {
      complain(`found the quantile "${name}"; quantiles are written as "0%", "50%", "99.9%", "100%"`);
      return { probabilities: [], values: [] };
    }
    points.push({ probability: hundredth(Number(percent)), value });
  }
  points.sort((a, b) => a.probability - b.probability);
  if (points[0]?.probability !== 0 || points.at(-1)!.probability !== 1)
    complain('must have the quantiles "0%" and "100%"');
  for (const [i, point] of points.entries()) {
    const before = points[i - 1];
    if (before === undefined) continue;
    const names = `${before.probability * 100}% and ${point.probability * 100}%`;
    if (before.probability === point.probability)
      complain(`the quantile ${names.split(" ")[0]} is given twice`);
    if (before.value > point.value) complain(`values must not decrease, but they do between ${names}`);
  }
  return {
    probabilities: points.map(({ probability }) => probability),
    values: points.map(({ value }) => value),
  };
}

/** Converts a distribution back to its file syntax. */
export function writtenDistribution(kind: QuantityKind, distribution: Distribution): unknown {
  const text = (value: number) =>
    isUnitless(kind) ? value : formatQuantity({ ...kind, integer: false }, value);
  const floor = (value: number | undefined) => (value === undefined ? {} : { floor: text(value) });
  switch (distribution.kind) {
    case "constant":
      return text(distribution.value);
    case "uniform":
      return { uniform: { low: text(distribution.low), high: text(distribution.high) } };
    case "exponential":
      return { exponential: { mean: text(distribution.mean), ...floor(distribution.floor) } };
    case "lognormal": {
      const { median, sigma } = distribution;
      return { lognormal: { median: text(median), sigma, ...floor(distribution.floor) } };
    }
    case "quantiles": {
      const names = distribution.probabilities.map((each) => `${Number((each * 100).toFixed(6))}%`);
      return { quantiles: Object.fromEntries(names.map((name, i) => [name, text(distribution.values[i]!)])) };
    }
    case "mixture":
      return {
        mixture: distribution.parts.map((part, i) => {
          const written = writtenDistribution(kind, part);
          const fields = typeof written === "object" ? (written as object) : { constant: written };
          return { weight: distribution.weights[i]!, ...fields };
        }),
      };
    default:
      throw new Error(`a distribution of kind ${distribution.kind} cannot be written`);
  }
}

const plural = (kind: QuantityKind): string => `${kind.noun.replace(/^an? /, "")}s`;
const capital = (words: string): string => `${words.charAt(0).toUpperCase()}${words.slice(1)}`;
