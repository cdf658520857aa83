/** Formats counts for messages. It is in the lowest layer because every layer writes messages. */

/** Formats a count, such as `12,345,678`. It avoids `toLocaleString`, whose first call takes 15 ms. */
export const formatCount = (count: number): string =>
  String(Math.round(count)).replaceAll(/\B(?=(\d{3})+$)/g, ",");

/** Returns the form of a regular noun that agrees with `count`. */
export const plural = (count: number, noun: string): string => (Math.round(count) === 1 ? noun : `${noun}s`);

/** Returns a count with its noun, such as `1 run` or `1,200 runs`. */
export const counted = (count: number, noun: string): string =>
  `${formatCount(count)} ${plural(count, noun)}`;

/** Like `counted`, but without thousands separators, for text whose other numbers have none. */
export const countedPlain = (count: number, noun: string): string => `${count} ${plural(count, noun)}`;
