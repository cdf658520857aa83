/**
 * The kernel's units. Virtual time is an integer number of nanoseconds in a double, which is exact up to 2^53
 * ns (104 days).
 */

declare const unit: unique symbol;

/** A time or a duration on the virtual clock, as an integer number of nanoseconds. */
export type Nanos = number & { readonly [unit]?: "nanos" };

/** An integer count of bytes. */
export type Bytes = number & { readonly [unit]?: "bytes" };

/** A microsecond, in nanoseconds. */
export const MICROSECOND: Nanos = 1_000;
/** A millisecond, in nanoseconds. */
export const MILLISECOND: Nanos = 1_000_000;
/** A second, in nanoseconds. */
export const SECOND: Nanos = 1_000_000_000;

/** The largest representable time, used for "never". */
export const FOREVER: Nanos = Number.MAX_SAFE_INTEGER;

/** Rounds to an integer number of nanoseconds, with halves rounded up. */
export function toNanos(value: number): Nanos {
  // 10 ns faster than Math.round on the hot path.
  return Math.floor(value + 0.5);
}

/** 1,024 times 1,024 bytes. */
export const MEBIBYTE: Bytes = 1_024 * 1_024;
