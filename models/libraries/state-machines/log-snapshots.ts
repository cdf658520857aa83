/**
 * Snapshots that are stored as records of the log. They need no separate store, but every server has to read
 * them.
 *
 * A server that needs trimmed records can always recover from the rest of the log: it contains the latest
 * snapshot of each state machine and all later commands.
 */

import { digestOf, isSnapshot, type RecordItem, type ReplicaSnapshot } from "./commands.ts";
import type { Out, ServerState } from "./server-state.ts";

/** Notes a snapshot that the server has found while replaying. */
export function noteSaved({ inLog: { saved } }: ServerState, snapshot: ReplicaSnapshot, out: Out): void {
  const { machine, next, state } = snapshot;
  if (next <= (saved.get(machine)?.next ?? 0)) return;
  saved.set(machine, { next, atNanos: out.now });
  out.observe?.({ kind: "kept", machine, next, digest: digestOf(state) });
}

/** Returns the position below which the log is covered by its snapshots. */
export const coveredBelow = ({ config, inLog: { saved } }: ServerState): number =>
  saved.size < config.machinesOnLog ? 0 : Math.min(...[...saved.values()].map(({ next }) => next));

/**
 * Notes where the trimmed log starts, extended by the records just before that the server has already read.
 */
export function beginAt({ inLog, buffered }: ServerState, position: number): void {
  inLog.first = position;
  while (buffered.has(inLog.first - 1)) inLog.first--;
}

/** Collects the snapshots in a record. Returns them once there is a usable one for each replica. */
export function find(
  { inLog, replicas }: ServerState,
  items: readonly RecordItem[],
): readonly ReplicaSnapshot[] | undefined {
  const { found, first } = inLog;
  for (const item of items) {
    if (!isSnapshot(item) || !replicas.has(item.machine)) continue;
    if (item.next > (found.get(item.machine)?.next ?? 0)) found.set(item.machine, item);
  }
  for (const machine of replicas.keys()) if ((found.get(machine)?.next ?? -1) < first) return undefined;
  const snapshots = [...found.values()];
  found.clear();
  return snapshots;
}
