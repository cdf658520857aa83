/**
 * Garbage collection (docs/models/applications.md, "Garbage"). In languages that have it, what calls leave behind is cleaned up every so many calls of
 * a process, and whoever needs the same thread waits meanwhile. Most collections are small and some are not, so that they are rare and long: they make
 * tails, and hardly any mean.
 */

import type { Effects } from "../../sim/machine.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import type { Language } from "./application.ts";

/** A kind of work: collections of the usual size. */
export const COLLECTION = "collection";

/** Calls of a process from one collection to the next; 0: it has none, or none that is felt. */
export const CALLS_PER_COLLECTION: Readonly<Record<Language, number>> = {
  cpp: 0,
  // GOGC=1000, as published: a heap of some megabytes grows elevenfold before it is looked at.
  go: 1_000,
  // A young generation of 16 MB, and a few hundred kilobytes of objects from each call.
  node: 50,
  // It counts references; what is left to its collector is little.
  python: 0,
};

/** How much larger than usual a collection is; the median is 1. */
const SIZE: Distribution = { kind: "lognormal", median: 1, sigma: 0.7 };

/** A process begins a call, of which it has begun `calls` before. */
export function collectGarbage(callsPerCollection: number, calls: number, out: Effects): void {
  if (callsPerCollection > 0 && calls % callsPerCollection === callsPerCollection - 1)
    out.work(COLLECTION, out.sample(SIZE));
}
