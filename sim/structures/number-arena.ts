/**
 * An arena allocator for the numbers of stations and lines.
 *
 * The cost of an event is dominated by the cache lines that it touches, and a separate typed array per object
 * would add two. Consecutive allocations are adjacent, so a process's threads share cache lines.
 */

/** An allocation, which starts at `words[at]`. */
export interface Allocation {
  readonly words: Float64Array;
  readonly at: number;
}

const WORDS_PER_CHUNK = 8_192;

/** The chunk that serves the next allocation. A chunk is garbage-collected once all its allocations are. */
let chunk = new Float64Array(WORDS_PER_CHUNK);
let used = 0;

/** Allocates `count` zeroed numbers. */
export function allocate(count: number): Allocation {
  if (count > WORDS_PER_CHUNK) return { words: new Float64Array(count), at: 0 };
  if (used + count > WORDS_PER_CHUNK) {
    chunk = new Float64Array(WORDS_PER_CHUNK);
    used = 0;
  }
  const at = used;
  used += count;
  return { words: chunk, at };
}
