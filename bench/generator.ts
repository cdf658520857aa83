/**
 * The benchmarks' random numbers come from bokisim's generator, at 8 ns per exponential variate. The C++ peer
 * uses xor128 and the C library's logarithm, at 4 ns, so it has an advantage. V8's logarithm alone would take
 * 12 ns.
 */

import { streamFor } from "../sim/random/streams.ts";
import { exponential as draw } from "../sim/random/ziggurat.ts";

const stream = streamFor(1, "bench");

/** Returns a uniform variate in [0, 1). */
export function uniform(): number {
  return stream.uniform();
}

/** Returns an exponential variate with mean 1. */
export function exponential(): number {
  return draw(stream);
}
