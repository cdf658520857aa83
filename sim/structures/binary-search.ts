/**
 * Binary search: returns the first integer in [from, to) for which `holds` is true, or `to` if there is none.
 * `holds` must be false for all earlier integers and true for all later ones.
 */
export function firstWhere(from: number, to: number, holds: (value: number) => boolean): number {
  let low = from;
  let high = to;
  while (low < high) {
    // A shift would overflow, because some callers search times in nanoseconds.
    const middle = low + Math.floor((high - low) / 2);
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return high;
}
