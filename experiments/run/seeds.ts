import { InputError } from "../../scenarios/format/input-error.ts";

/** More runs of the same tell nobody more, and a mistyped number would fill the memory. */
const SEEDS_MAX = 10_000;

/** `what`: as it is called where the number was given, such as `--seeds`. */
export function expectSeeds(what: string, count: number): void {
  if (Number.isInteger(count) && count >= 1 && count <= SEEDS_MAX) return;
  throw new InputError(`${what} ${count}: a whole number from 1 to ${SEEDS_MAX} is wanted`);
}
