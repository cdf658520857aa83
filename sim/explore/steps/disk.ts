/** A disk as plain, immutable state: durable contents, pending writes, and the syncs in progress. */

import type { Address, TimerName } from "../../machine.ts";
import { type DiskState, NONE, type Write } from "./parts.ts";

export const EMPTY_DISK: DiskState = { durable: [], pending: [], syncs: [] };

/** Returns the ID of the latest value, or `NONE`. */
export function read({ durable, pending }: DiskState, table: string, key: number): number {
  const matches = (write: Write): boolean => write[0] === table && write[1] === key;
  return (pending.findLast(matches) ?? durable.find(matches))?.[2] ?? NONE;
}

/** Makes the oldest `count` pending writes durable. A write of `NONE` deletes its key. */
export function persist({ durable, pending, syncs }: DiskState, count: number): DiskState {
  let contents = [...durable];
  for (const write of pending.slice(0, count)) {
    contents = contents.filter(([table, key]) => table !== write[0] || key !== write[1]);
    if (write[2] !== NONE) contents.push(write);
  }
  return {
    durable: contents.sort((a, b) => (a[0] === b[0] ? a[1] - b[1] : a[0] < b[0] ? -1 : 1)),
    pending: pending.slice(count),
    syncs: syncs.map(([address, key, covers]) => [address, key, covers - count]),
  };
}

export function completeSync(disk: DiskState): DiskState {
  return persist({ ...disk, syncs: disk.syncs.slice(1) }, disk.syncs[0]![2]);
}

/** Forgets the syncs of a process: the one with this key, or all. Their writes stay pending. */
export function cancelSyncs(disk: DiskState, address: Address, key?: TimerName): DiskState {
  const syncs = disk.syncs.filter((sync) => sync[0] !== address || (key !== undefined && sync[1] !== key));
  return syncs.length === disk.syncs.length ? disk : { ...disk, syncs };
}

export function losePower(disk: DiskState, keptWrites: number): DiskState {
  return { ...EMPTY_DISK, durable: persist(disk, keptWrites).durable };
}
