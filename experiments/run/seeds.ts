import { InputError } from "../../scenarios/format/input-error.ts";

/** More seeds would add no information, and a mistyped count could exhaust memory. */
const SEEDS_MAX = 10_000;

/** Validates a number of seeds. `what` names the option in the error, such as `--seeds`. */
export function expectSeeds(what: string, count: number): void {
  if (Number.isInteger(count) && count >= 1 && count <= SEEDS_MAX) return;
  throw new InputError(`${what} ${count}: expected an integer from 1 to ${SEEDS_MAX}`);
}

/**
 * Returns the overrides of one run of a study. The seed comes last, because a `seed` in `--set` or in a variant
 * would otherwise give all of the study's runs the same one.
 * @internal
 */
export const withSeed = (
  set: readonly string[],
  seed: number | undefined,
): { readonly set: readonly string[]; readonly seed?: number } =>
  seed === undefined ? { set } : { set: [...set, `seed=${seed}`], seed };
