/**
 * Numbers that the kernel keeps for a station, a line, a link or a random stream, side by side in large arrays.
 *
 * An array of its own for each would cost two more lines of memory at every use: its object and the object of its buffer. What an event
 * costs is mostly how many lines it touches. Who is made together lies together, so a process's threads and streams share lines.
 */

/** Where somebody's numbers are: `words[at]` is the first. */
export interface Place {
  readonly words: Float64Array;
  readonly at: number;
}

const WORDS_PER_CHUNK = 8_192;

/** Where the next numbers are put. A chunk lives as long as one of those who have numbers in it. */
let chunk = new Float64Array(WORDS_PER_CHUNK);
let used = 0;

/** So many numbers, all 0, the first at a multiple of `multiple`. */
export function allot(count: number, multiple = 1): Place {
  if (count > WORDS_PER_CHUNK) return { words: new Float64Array(count), at: 0 };
  used = Math.ceil(used / multiple) * multiple;
  if (used + count > WORDS_PER_CHUNK) {
    chunk = new Float64Array(WORDS_PER_CHUNK);
    used = 0;
  }
  const at = used;
  used += count;
  return { words: chunk, at };
}
