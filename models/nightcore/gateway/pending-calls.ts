/**
 * A FIFO queue of waiting calls. An engine's dispatch queue holds record indices, and the gateway's queue
 * holds call IDs.
 */

export interface PendingCalls {
  /** Dequeued entries stay before `head` until they make up half of the array. */
  readonly slots: number[];
  head: number;
}

export function noPendingCalls(): PendingCalls {
  return { slots: [], head: 0 };
}

export function pendingCount({ slots, head }: PendingCalls): number {
  return slots.length - head;
}

export function pushPending(pending: PendingCalls, slot: number): void {
  pending.slots.push(slot);
}

/** Returns the oldest entry. The queue must not be empty. */
export function headOf({ slots, head }: PendingCalls): number {
  return slots[head]!;
}

export function dropHead(pending: PendingCalls): void {
  pending.head++;
  if (pending.head < GARBAGE_MIN || pending.head * 2 < pending.slots.length) return;
  pending.slots.splice(0, pending.head);
  pending.head = 0;
}
const GARBAGE_MIN = 32;
