/**
 * Searches for the highest load factor that meets an SLO. It is independent of scenarios: the `probe` callback
 * does the runs.
 *
 * The search assumes that the outcome is monotonic in the load, apart from noise. Each search has one seed
 * and uses the same random numbers at every load. The spread between several searches measures the noise.
 */

export interface Outcome {
  readonly factor: number;
  readonly held: boolean;
  /** The utilisation of the busiest station, from 0 to 1. */
  readonly utilisation: number;
}

/** The highest factor that has passed, or 0, and the lowest that has failed, or infinity. */
export interface Bracket {
  readonly low: number;
  readonly high: number;
}

export interface SearchOptions<Probe> {
  /** The search ends when the bracket's width is at most this fraction of its lower end, such as 0.02. */
  readonly precision: number;
  /** The search tries factors between `1 / spread` and `spread`. */
  readonly spread: number;
  /** The first factor to try. */
  readonly start: number;
  /** Whether `start` is an estimate of the result. The search then begins with small steps. */
  readonly isNear?: boolean;
  /**
   * Whether `start` is just above the result of a search with a shorter warm-up. The search then begins with a
   * smaller step, but still jumps if the stations have room.
   */
  readonly isResumed?: boolean;
  /** Called after each probe, with the bracket that includes it. */
  readonly onProbe?: (probe: Probe, bracket: Bracket) => void;
  /** Whether these failed probes show that no lower load will pass. */
  readonly isHopeless?: (probes: readonly Probe[]) => boolean;
}

export type SearchResult<Probe> = {
  readonly probes: readonly Probe[];
} & (
  | { readonly kind: "found"; readonly factor: number }
  /** The SLO is missed even at the lowest load tried. */
  | { readonly kind: "never" }
  /** The SLO is met even at the highest load tried. */
  | { readonly kind: "always" }
);

/** Tail latency typically bends upwards when the busiest station reaches about this utilisation. */
const KNEE_UTILISATION = 0.8;
/** The first step without an estimate, as a ratio of loads. */
const FIRST_STEP = 1.2;
/** The first step of a resumed search. Once the stations are busy, a longer warm-up gains only a few percent. */
const RESUMED_STEP = 1.04;
/** The longest step. Overloaded runs are expensive, and a pool may be exhausted before any station is busy. */
const STEP_MAX = 4;

const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

/**
 * Returns the first factor for a later seed, within one step of the result of seed 0. Each seed starts at a
 * different offset. Otherwise the seeds would end on the same few values and understate the spread.
 */
export const startNear = (factor: number, seed: number, precision: number): number =>
  factor * (1 + precision) ** (2 * ((seed * GOLDEN_RATIO) % 1) - 1);

/** Returns the typical number of runs for the first seed's search, and for each later one. */
export function probesExpected(precision: number): { readonly first: number; readonly later: number } {
  const first = 2 + Math.max(0, Math.ceil(Math.log2(Math.log(1.5) / Math.log(1 + precision))));
  return { first, later: Math.min(first, 3) };
}

/** Brackets the capacity with growing steps, bisects the bracket, and returns its geometric mean. */
export async function searchCapacity<Probe extends Outcome>(
  run: (factor: number) => Promise<Probe>,
  { precision, spread, start, isNear = false, isResumed = false, onProbe, isHopeless }: SearchOptions<Probe>,
): Promise<SearchResult<Probe>> {
  if (!(precision > 0 && spread > 1)) {
    throw new RangeError(
      `a search needs a precision above 0 and a spread above 1, not ${precision} and ${spread}`,
    );
  }
  const probes: Probe[] = [];
  let low = 0;
  let high = Number.POSITIVE_INFINITY;
  const probe = async (factor: number): Promise<Probe> => {
    const result = await run(factor);
    probes.push(result);
    if (result.held) low = factor;
    else high = factor;
    onProbe?.(result, { low, high });
    return result;
  };
  // The margin keeps rounding errors from adding a bisection to a bracket that is just narrow enough.
  const narrow = 1 + 0.999 * precision;
  let step = isNear ? narrow : Math.max(narrow, isResumed ? RESUMED_STEP : FIRST_STEP);
  let last = await probe(Math.min(spread, Math.max(1 / spread, start)));
  while (low === 0 || high === Number.POSITIVE_INFINITY) {
    if (last.held) {
      if (low >= spread) return { kind: "always", probes };
      // Utilisation is about proportional to the load.
      const jump = isNear ? step : Math.max(step, KNEE_UTILISATION / last.utilisation);
      last = await probe(Math.min(spread, low * Math.min(jump, STEP_MAX)));
    } else {
      if (high <= 1 / spread || isHopeless?.(probes) === true) return { kind: "never", probes };
      last = await probe(Math.max(1 / spread, high / Math.min(step, STEP_MAX)));
    }
    step *= step;
  }
  // Bisects at the geometric mean, because the precision is relative.
  while (high / low > 1 + precision) await probe(Math.sqrt(low * high));
  return { kind: "found", factor: Math.sqrt(low * high), probes };
}
