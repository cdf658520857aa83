/**
 * Whether results of before may be taken. They are filed under all that is known of a run, and programs of users may read what nobody knows of: so one thing that
 * they did is done again.
 */

import { isDeepStrictEqual } from "node:util";
import { loadedPrograms } from "../../scenarios/systems/defined/programs.ts";

/** `again`: does anew what `before` came of. */
export type Trial = (before: unknown, again: () => Promise<unknown>) => Promise<boolean>;

/**
 * One trial tells of all results. `forget`: drops them where they hold no more. Who is killed and asks once more would otherwise find old ones among new ones, and
 * try one that is new.
 */
export function trialOnce(
  forget: () => Promise<unknown>,
  hasPrograms: boolean = loadedPrograms().files.length > 0,
): Trial {
  let trial: Promise<boolean> | undefined;
  const make = async (before: unknown, again: () => Promise<unknown>): Promise<boolean> => {
    if (!hasPrograms) return true;
    const isSame = isDeepStrictEqual(plain(await again()), plain(before));
    if (!isSame) await forget();
    return isSame;
  };
  return (before, again) => {
    trial ??= make(before, again);
    return trial;
  };
}

/** As it is when it is kept: without what is undefined. */
const plain = (result: unknown): unknown => JSON.parse(JSON.stringify(result));
