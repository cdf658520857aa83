/**
 * Finds times that are long or short together within a request, as with a large input. They are modelled as
 * independent times that are multiplied by one factor for each request, its pace.
 */

import { mean, median, sum } from "../../../sim/metrics/sum.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { ascending, quantile } from "../numbers.ts";

/** A recorded time. `site` identifies the step of the application that will stand for it. */
export interface Timing<Site> {
  readonly site: Site;
  readonly nanos: number;
}

export interface Pace<Site> {
  /** The sites whose times follow the pace. */
  readonly sites: ReadonlySet<Site>;
  /** The pace of each trace. A typical trace has about 1. */
  readonly factors: readonly number[];
}

type Traces<Site> = readonly (readonly Timing<Site>[])[];

const TRACES_MIN = 20;
const CORRELATION_MIN = 0.3;
/** A correlation must exceed this many standard errors. */
const DEVIATIONS_MIN = 3.5;
/** A pace must reduce the error of a request's total time by this much. */
const GAIN_MIN = 0.05;
/** A measured pace includes some of the times' own noise, which a lower exponent takes out again. */
const EXPONENTS = [1, 0.9, 0.8, 0.7, 0.6, 0.5];
const PROBABILITIES = [0.1, 0.3, 0.5, 0.7, 0.9, 0.95, 0.99];
const RESAMPLED_TRACES = 3_000;
/** Added before a logarithm or a division, so that times near zero do not dominate. */
const FLOOR_NANOS = 10_000;

/** `traces` are those of one kind of request. Returns undefined if independent times describe them as well. */
export function findPace<Site>(traces: Traces<Site>): Pace<Site> | undefined {
  if (traces.length < TRACES_MIN) return undefined;
  const typical = new Map(
    [...Map.groupBy(traces.flat(), ({ site }) => site)].map(([site, own]) => [
      site,
      median(own.map(({ nanos }) => nanos)) + FLOOR_NANOS,
    ]),
  );
  const sites = correlatedSites(traces, typical);
  if (sites.size === 0) return undefined;
  const measured = traces.map((trace) => {
    const own = trace.filter(({ site }) => sites.has(site));
    const expected = sum(own.map(({ site }) => typical.get(site)!));
    return own.length === 0 ? 1 : sum(own.map(({ nanos }) => nanos + FLOOR_NANOS)) / expected;
  });
  const tried = (exponent: number): { pace: Pace<Site>; error: number } => {
    const pace = { sites, factors: measured.map((factor) => factor ** exponent) };
    return { pace, error: errorOfTotals(traces, pace) };
  };
  const best = EXPONENTS.map(tried).reduce((a, b) => (b.error < a.error ? b : a));
  return tried(0).error - best.error > GAIN_MIN ? best.pace : undefined;
}

/** Returns the sites whose times correlate with the other times of their trace, on a logarithmic scale. */
function correlatedSites<Site>(traces: Traces<Site>, typical: ReadonlyMap<Site, number>): Set<Site> {
  const pairs = traces.flatMap((trace) => {
    if (trace.length < 2) return [];
    const logs = trace.map(({ site, nanos }) => Math.log((nanos + FLOOR_NANOS) / typical.get(site)!));
    const total = sum(logs);
    return trace.map(({ site }, i) => ({
      site,
      own: logs[i]!,
      rest: (total - logs[i]!) / (trace.length - 1),
    }));
  });
  const sites = new Set<Site>();
  for (const [site, all] of Map.groupBy(pairs, (each) => each.site)) {
    const [x, y] = [centred(all.map(({ own }) => own)), centred(all.map(({ rest }) => rest))];
    const needed = Math.max(CORRELATION_MIN, DEVIATIONS_MIN / Math.sqrt(Math.min(all.length, traces.length)));
    if (dot(x, y) > needed * Math.sqrt(dot(x, x) * dot(y, y))) sites.add(site);
  }
  return sites;
}

const dot = (a: readonly number[], b: readonly number[]): number => sum(a.map((each, i) => each * b[i]!));

function centred(values: readonly number[]): number[] {
  const centre = mean(values);
  return values.map((each) => each - centre);
}

/** Samples traces as the simulator would, and returns the RMS log error of the percentiles of their total time. */
function errorOfTotals<Site>(traces: Traces<Site>, { sites, factors }: Pace<Site>): number {
  const random = streamFor(1, "pace");
  const pick = <T>(values: readonly T[]): T => values[random.below(values.length)]!;
  const pools = Map.groupBy(
    traces.flatMap((trace, i) =>
      trace.map(({ site, nanos }) => ({ site, nanos: sites.has(site) ? nanos / factors[i]! : nanos })),
    ),
    ({ site }) => site,
  );
  const sampled = ascending(
    Array.from({ length: RESAMPLED_TRACES }, () => {
      const factor = pick(factors);
      return sum(
        pick(traces).map(({ site }) => pick(pools.get(site)!).nanos * (sites.has(site) ? factor : 1)),
      );
    }),
  );
  const recorded = ascending(traces.map((trace) => sum(trace.map(({ nanos }) => nanos))));
  // A percentile between a fast and a slow group jumps with the sample, so its neighbours may match instead.
  const errors = PROBABILITIES.map((probability) => {
    const slack = 2 * Math.sqrt((probability * (1 - probability)) / RESAMPLED_TRACES);
    const wanted = quantile(recorded, probability) + FLOOR_NANOS;
    const at = (shift: number): number =>
      Math.log((quantile(sampled, probability + shift) + FLOOR_NANOS) / wanted);
    return Math.max(0, at(-slack), -at(slack));
  });
  return Math.sqrt(dot(errors, errors) / errors.length);
}
