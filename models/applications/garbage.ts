/**
 * Garbage collection (docs/models/applications.md, "Garbage"). In languages that have it, what calls leave behind is cleaned up every so many calls of
 * a process, and whoever needs the same thread waits meanwhile. Most collections are small and some are not, so that they are rare and long: they make
 * tails, and hardly any mean.
 */

import type { Effects } from "../../sim/machine.ts";
import { fitted } from "../system/provenance.ts";
import { count, defaultsOf, factors } from "../system/settings.ts";
import type { Language } from "./application.ts";

/** A kind of work: collections of the usual size. */
export const COLLECTION = "collection";

export const GARBAGE_CONSTANTS = {
  callsPerCollectionGo: count(
    1_000,
    "Calls of a Go process between two garbage collections.",
    fitted("The tails of Nightcore's applications, given the published `GOGC=1000`."),
  ),
  callsPerCollectionNode: count(
    50,
    "Calls of a Node.js process between two garbage collections.",
    fitted("The tails of HipsterShop, given a young generation of 16 MB."),
  ),
  collectionSize: factors(
    { kind: "lognormal", median: 1, sigma: 0.7 },
    "Factor on the duration of each garbage collection.",
    fitted("The tails of Nightcore's applications."),
  ),
};

const { callsPerCollectionGo, callsPerCollectionNode, collectionSize: SIZE } = defaultsOf(GARBAGE_CONSTANTS);

/** Calls of a process between two collections; 0 if it has none that matter. */
export const CALLS_PER_COLLECTION: Readonly<Record<Language, number>> = {
  cpp: 0,
  go: callsPerCollectionGo,
  node: callsPerCollectionNode,
  // Reference counting leaves little to Python's collector.
  python: 0,
};

/** A process begins a call, of which it has begun `calls` before. */
export function collectGarbage(callsPerCollection: number, calls: number, out: Effects): void {
  if (callsPerCollection > 0 && calls % callsPerCollection === callsPerCollection - 1)
    out.work(COLLECTION, out.sample(SIZE));
}
