/**
 * Finds the messages that can arrive too early: a process ignores them in one state, and would have acted on
 * them after its next step. Only for those does it matter whether an ignored message is consumed, because the
 * process may then wait for it forever.
 */

import { NONE } from "../steps/parts.ts";
import type { Space } from "./space.ts";

/** Adds to `Transitions.early` from the steps that are known so far. Returns whether it added any. */
export function findEarlyMessages({ parts, moves, transitions: { early } }: Space): boolean {
  if (parts.model.keepsIgnoredMessages === true) return false;
  const before = early.size;
  for (const [host, own] of Map.groupBy(moves.all, (move) => move.host)) {
    const ignored = own.filter(({ input }) => !early.has(input) && moves.isIgnored(host, input) === true);
    if (ignored.length === 0) continue;
    const nextHosts = [...new Set(own.flatMap(({ results }) => results.map(({ after }) => after)))];
    for (const { input } of ignored) {
      if (!nextHosts.some((next) => moves.isIgnored(next, input) === false)) continue;
      if (parts.flights.entries[parts.flightId([input])]!.link === NONE) early.add(input);
    }
  }
  return early.size > before;
}
