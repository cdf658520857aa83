/**
 * Decides how many capacity searches run concurrently. A search is sequential, because each run depends on
 * the previous one. Three searches on two cores should therefore be interleaved. Otherwise the third would
 * run alone and leave one core idle.
 */

/**
 * Returns the lowest concurrency that keeps all jobs busy to the end. Low concurrency lets some searches
 * finish early, so that their results survive an interruption.
 */
export function searchConcurrency(searches: number, jobs: number): number {
  const rounds = Math.max(1, Math.floor(searches / jobs));
  return Math.ceil(searches / rounds);
}
