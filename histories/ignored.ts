/** Input that took no part in a verdict. `bokisim check` prints these counts next to the verdict. */

/** Counts by kind. A kind is a noun phrase in which "(s)" marks the plural: "nemesis event(s)". */
export type Ignored = Readonly<Record<string, number>>;

/** Adds up the counts of each kind, and leaves out kinds with a count of 0. */
export function totalIgnored(...parts: readonly (Ignored | undefined)[]): Ignored {
  const totals: Record<string, number> = {};
  for (const [kind, count] of parts.flatMap((part) => Object.entries(part ?? {}))) {
    if (count > 0) totals[kind] = (totals[kind] ?? 0) + count;
  }
  return totals;
}
