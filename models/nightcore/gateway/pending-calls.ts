/**
 * A FIFO queue of waiting calls. An engine's dispatch queue holds record indices, and the gateway's queue
 * holds call IDs.
 */

export interface PendingCalls {
  /** Dequeued entries stay before `head` until they make up half of the array. */
  readonly entries: number[];
  head: number;
}

export function noPendingCalls(): PendingCalls {
  return { entries: [], head: 0 };
}

export function pendingCount({ entries, head }: PendingCalls): number {
  return entries.length - head;
}

export function pushPending(pending: PendingCalls, entry: number): void {
  pending.entries.push(entry);
}

/** Returns the oldest entry. The queue must not be empty. */
export function headOf({ entries, head }: PendingCalls): number {
  return entries[head]!;
}

export function dropHead(pending: PendingCalls): void {
  pending.head++;
  if (pending.head < GARBAGE_MIN || pending.head * 2 < pending.entries.length) return;
  pending.entries.splice(0, pending.head);
  pending.head = 0;
}
const GARBAGE_MIN = 32;
