/**
 * Bisection search for the highest load factor that meets an SLO. It is independent of scenarios: the `holds`
 * callback does the runs.
 *
 * The search assumes that the outcome is monotonic in the load, apart from noise. Each search has one seed
 * and uses the same random numbers at every load. The spread between several searches measures the noise.
 */

export interface Probe<Evidence> {
  readonly factor: number;
  readonly held: boolean;
  readonly evidence: Evidence;
}

export interface SearchOptions {
  /** The search ends when the bracket's width is at most this fraction of its lower end, such as 0.02. */
  readonly precision: number;
  /** The search tries factors between `start / spread` and `start * spread`. */
  readonly spread: number;
  /** The first factor to try. Different starts keep several searches from ending on the same few values. */
  readonly start: number;
}

export type SearchResult<Evidence> = {
  readonly probes: readonly Probe<Evidence>[];
} & (
  | { readonly kind: "found"; readonly factor: number }
  /** The SLO is missed even at the lowest load tried. */
  | { readonly kind: "never" }
  /** The SLO is met even at the highest load tried. */
  | { readonly kind: "always" }
);

/**
 * Returns the first factor for one of several searches, spaced evenly between 1 and 2 on a log scale. The
 * divisor is odd, because bisection visits the power-of-two fractions of that range: with an even divisor,
 * searches would end on the same values.
 */
export const startOf = (search: number, searches: number): number => 2 ** (search / (searches | 1));

/** Returns the number of runs for a search that starts within a factor of four of its result, as most do. */
export const probesExpected = (precision: number): number =>
  3 + Math.ceil(Math.log2(Math.log(2) / Math.log(1 + precision)));

/** Brackets the capacity by doubling or halving, bisects the bracket, and returns its geometric mean. */
export async function searchCapacity<Evidence>(
  holds: (factor: number) => Promise<{ readonly held: boolean; readonly evidence: Evidence }>,
  { precision, spread, start }: SearchOptions,
): Promise<SearchResult<Evidence>> {
  if (!(precision > 0 && spread > 1)) {
    throw new RangeError(
      `a search needs a precision above 0 and a spread above 1, not ${precision} and ${spread}`,
    );
  }
  const probes: Probe<Evidence>[] = [];
  const probe = async (factor: number): Promise<boolean> => {
    const { held, evidence } = await holds(factor);
    probes.push({ factor, held, evidence });
    return held;
  };
  let low = start;
  let high = start;
  if (await probe(start)) {
    do {
      low = high;
      if (low >= start * spread) return { kind: "always", probes };
      high = Math.min(2 * high, start * spread);
    } while (await probe(high));
  } else {
    do {
      high = low;
      if (high <= start / spread) return { kind: "never", probes };
      low = Math.max(low / 2, start / spread);
    } while (!(await probe(low)));
  }
  while (high / low > 1 + precision) {
    // Bisects at the geometric mean, because the precision is relative.
    const middle = Math.sqrt(low * high);
    if (await probe(middle)) low = middle;
    else high = middle;
  }
  return { kind: "found", factor: Math.sqrt(low * high), probes };
}
