import type { Address } from "../../sim/machine.ts";

/**
 * Returns the process that leads the latest epoch or term, if any. A paused or partitioned process may not
 * know yet that it was deposed, so several can claim to lead. `epochLed` returns undefined or a negative
 * number for a process that does not.
 */
export function inLatestEpoch(
  candidates: readonly Address[],
  epochLed: (address: Address) => number | undefined,
): Address[] {
  const epochs = candidates.map((address) => epochLed(address) ?? -1);
  const latest = Math.max(0, ...epochs);
  return candidates.filter((_, i) => epochs[i] === latest);
}
