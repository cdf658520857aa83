/**
 * Sorts times and latencies. Every latency of a run is sorted at least once, and for whole numbers a radix
 * sort is several times faster than the native comparison sort.
 *
 * Hot code, guarded by `npm run bench -- --only echo`.
 */

const DIGITS = 2_048;
/** For fewer numbers, summing the digits' counts would take longer than the native sort. */
const LENGTH_MIN = 512;

const isNatural = (number: number): boolean => Number.isSafeInteger(number) && number >= 0;

/** Returns a copy of the numbers in ascending order. */
export function sortedNanos(numbers: readonly number[]): Float64Array {
  let from = new Float64Array(numbers);
  if (from.length < LENGTH_MIN) return from.sort();
  let largest = 0;
  for (let i = 0; i < from.length; i++) {
    if (!isNatural(from[i]!)) return from.sort();
    largest = Math.max(largest, from[i]!);
  }
  let to = new Float64Array(from.length);
  for (let unit = 1; unit <= largest; unit *= DIGITS) {
    distribute(from, to, 1 / unit);
    [from, to] = [to, from];
  }
  return from;
}

/** Copies the numbers in the order of one digit, and keeps the order of those with the same digit. */
function distribute(from: Float64Array, to: Float64Array, scale: number): void {
  const next = new Int32Array(DIGITS + 1);
  for (let i = 0; i < from.length; i++) next[((from[i]! * scale) & (DIGITS - 1)) + 1]!++;
  for (let digit = 1; digit < DIGITS; digit++) next[digit]! += next[digit - 1]!;
  for (let i = 0; i < from.length; i++) to[next[(from[i]! * scale) & (DIGITS - 1)]!++] = from[i]!;
}
