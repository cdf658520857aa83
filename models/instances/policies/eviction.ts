/**
 * Eviction under memory pressure: chooses the idle instances that make room for a new one. LRU takes the
 * instances that have been idle longest. Greedy-dual (FaasCache, ASPLOS '21) takes those of the function with
 * the lowest priority, and so keeps functions that are used often, start slowly and need little memory.
 */

import { meanOf } from "../../../sim/random/sampling.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { EvictionOrder, InstanceSpec } from "../spec.ts";

export interface Candidate {
  readonly fn: number;
  readonly memoryBytes: Bytes;
  readonly idleSinceNanos: Nanos;
  /** The greedy-dual priority of the function. */
  readonly priority: number;
}

/** Returns what one use adds to a function's greedy-dual priority: the cold-start time per byte. */
export function priorityPerUse({ coldStart, memoryBytes }: InstanceSpec): number {
  return meanOf(coldStart) / memoryBytes;
}

/** Returns the instances to evict, or undefined if all candidates together free less than `neededBytes`. */
export function chooseVictims(
  order: EvictionOrder,
  candidates: readonly Candidate[],
  neededBytes: Bytes,
): Candidate[] | undefined {
  const remaining = [...candidates];
  const victims: Candidate[] = [];
  for (let freedBytes = 0; freedBytes < neededBytes;) {
    if (remaining.length === 0) return undefined;
    const victim = remaining.reduce((first, other) => (goesBefore(order, other, first) ? other : first));
    remaining.splice(remaining.indexOf(victim), 1);
    victims.push(victim);
    freedBytes += victim.memoryBytes;
  }
  return victims;
}

function goesBefore(order: EvictionOrder, one: Candidate, other: Candidate): boolean {
  if (order === "greedyDual" && one.priority !== other.priority) return one.priority < other.priority;
  return one.idleSinceNanos < other.idleSinceNanos;
}
