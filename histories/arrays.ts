/**
 * Allocates zero-filled typed arrays. Short arrays are views into a shared buffer, which is ten times faster
 * than allocating a buffer for each. That matters for histories with thousands of objects that have few
 * operations each.
 *
 * Hot code, guarded by bench/linearizability.ts.
 */

const PIECE_BYTES = 65_536;
/** For longer arrays, the cost of filling them outweighs the cost of allocation. */
const SHARED_BYTES_MAX = 4_096;
const ALIGNMENT = 8;

let piece = new ArrayBuffer(PIECE_BYTES);
let used = 0;

/**
 * Reserves `bytes` in the shared buffer and returns their offset. Starts a new buffer if the current one is
 * full.
 */
function reserve(bytes: number): number {
  if (used + bytes > PIECE_BYTES) {
    piece = new ArrayBuffer(PIECE_BYTES);
    used = 0;
  }
  const place = used;
  used += Math.ceil(bytes / ALIGNMENT) * ALIGNMENT;
  return place;
}

export function int32Array(length: number): Int32Array {
  if (4 * length > SHARED_BYTES_MAX) return new Int32Array(length);
  const place = reserve(4 * length);
  return new Int32Array(piece, place, length);
}

export function uint8Array(length: number): Uint8Array {
  if (length > SHARED_BYTES_MAX) return new Uint8Array(length);
  const place = reserve(length);
  return new Uint8Array(piece, place, length);
}

export function float64Array(length: number): Float64Array {
  if (8 * length > SHARED_BYTES_MAX) return new Float64Array(length);
  const place = reserve(8 * length);
  return new Float64Array(piece, place, length);
}
