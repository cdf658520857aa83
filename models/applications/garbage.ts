/**
 * Garbage collection pauses (docs/models/applications.md). A Go or Node.js process collects after a fixed
 * number of calls, which blocks the thread for a random time. Collections are rare and long, so they affect
 * tail latency but hardly the mean.
 */

import { fitted } from "../system/constants/provenance.ts";
import { count, defaultsOf, factors } from "../system/settings.ts";
import type { Language } from "./application.ts";
import type { CodeEffects } from "./tasks.ts";

/** The kind of work for a garbage collection. An amount of 1 is a collection of median size. */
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

/** The number of calls between two collections in one process; 0 if collections are not modelled. */
export const CALLS_PER_COLLECTION: Readonly<Record<Language, number>> = {
  cpp: 0,
  go: callsPerCollectionGo,
  node: callsPerCollectionNode,
  // Reference counting leaves little to Python's collector.
  python: 0,
};

/**
 * Charges a collection if one is due. `calls` is the number of calls that the process started before this
 * one.
 */
export function collectGarbage(callsPerCollection: number, calls: number, out: CodeEffects): void {
  if (callsPerCollection > 0 && calls % callsPerCollection === callsPerCollection - 1)
    out.work(COLLECTION, out.sample(SIZE));
}
