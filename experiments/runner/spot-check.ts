/**
 * Decides whether cached results can be trusted. A cache key covers the code of users' programs, but not the
 * files or environment variables that they read. So one cached result is computed again and compared, digest
 * included.
 */

import { isDeepStrictEqual } from "node:util";
import { hasPrograms } from "../../scenarios/programs/programs.ts";

/** Resolves to whether the cache is valid. `recompute` repeats the work that produced `cached`. */
export type SpotCheck = (cached: unknown, recompute: () => Promise<unknown>) => Promise<boolean>;

/**
 * The first call checks its result, and later calls get the same verdict. On a mismatch `discard` empties the
 * cache before new results are added. Otherwise a resumed command could check a new result and then trust the
 * old ones.
 */
export function createSpotCheck(
  discard: () => Promise<unknown>,
  isNeeded: boolean = hasPrograms(),
): SpotCheck {
  let verdict: Promise<boolean> | undefined;
  const check: SpotCheck = async (cached, recompute) => {
    if (!isNeeded) return true;
    const isSame = isDeepStrictEqual(asStored(await recompute()), asStored(cached));
    if (!isSame) await discard();
    return isSame;
  };
  return (cached, recompute) => (verdict ??= check(cached, recompute));
}

/** Drops undefined properties, as storing a result does. */
const asStored = (result: unknown): unknown => JSON.parse(JSON.stringify(result));
