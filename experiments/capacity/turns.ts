/**
 * Searches that share the processors. A search has one run at a time, because each depends on the one before: where three are left for two
 * processors, all three take turns, or the last would have one processor to itself and leave the other idle.
 */

/** As few as keep all jobs busy to the end: those that are over early are kept if somebody stops the rest. */
export function searchesAtATime(searches: number, jobs: number): number {
  const rounds = Math.max(1, Math.floor(searches / jobs));
  return Math.ceil(searches / rounds);
}
