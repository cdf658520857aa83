/**
 * Locks of items on the log (BokiFlow; the paper's section 5.1): the records of an item's lock say who has it.
 *
 * Records are numbered, and only the first with a number counts: who appends a record reads on to see whether it was his. Nobody waits: an item is locked or the
 * transaction ends.
 *
 * Each record also says which one it follows, and that one counts, because whoever appended the record had found that it does. So who needs to know the state reads
 * back no further than that.
 */

import { type LogEntry, readPrev } from "../../boki/client/log-api.ts";
import { SEQNUM_MAX, type Seqnum } from "../../boki/protocol/identifiers.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import { type Id, type ItemName, idOf } from "./invocation.ts";
import type { WorkflowBug } from "./mutations.ts";
import { appendRecord, tagOf } from "./steps.ts";

/** Who has a lock: an execution, in a transaction. Of an item that several executions of one write, `SHARED`. */
export interface Holder {
  readonly transaction: Id;
  readonly instance: Id;
}

/** Nobody gives such a lock back before the transaction is over: others of it may not have written yet. */
const SHARED: Id = -1;

/** Of an item's lock, in the log. */
export interface LockRecord {
  readonly item: string;
  readonly number: number;
  /** Undefined: it is free from here on. */
  readonly holder: Holder | undefined;
  /** The record that it follows; -1: it is the first. */
  readonly after: Seqnum;
}

/** The last record that counts. */
export interface Lock {
  readonly seqnum: Seqnum;
  readonly number: number;
  readonly holder: Holder | undefined;
  /** All records below this have been taken in. */
  readonly next: Seqnum;
}

const FREE: Lock = { seqnum: -1, number: 0, holder: undefined, next: 0 };

const isSame = (one: Holder | undefined, other: Holder): boolean =>
  one?.transaction === other.transaction && one.instance === other.instance;

/** Names an item among the locks that are known. */
export const nameOf = ({ table, key }: ItemName): string => `${table}/${key}`;

/** Locks that an execution knows something of. */
export type KnownLocks = Map<string, Lock>;

/**
 * Takes an item's lock for a transaction, unless another one has it. `isOver`: whether that has ended, which leaves its locks to whoever comes. `writes`: not
 * only to read the item.
 */
export function* lock(
  locks: KnownLocks,
  item: ItemName,
  holder: Holder,
  writes: boolean,
  isOver: (transaction: Id) => FunctionSteps<boolean>,
  bug?: WorkflowBug,
): FunctionSteps<boolean> {
  const { transaction } = holder;
  const before = yield* readLock(locks, item);
  if (before.holder?.transaction === transaction) {
    if (!writes || isSame(before.holder, holder) || before.holder.instance === SHARED) return true;
    yield* appendLock(item, before, { transaction, instance: SHARED });
    return (yield* readLock(locks, item)).holder?.transaction === transaction;
  }
  if (before.holder !== undefined && !(yield* isOver(before.holder.transaction))) return false;
  yield* appendLock(item, before, holder);
  return bug === "takesLockUnseen" || (yield* readLock(locks, item)).holder?.transaction === transaction;
}

/** Gives a lock back. Who does not have it changes nothing. */
export function* unlock(
  locks: KnownLocks,
  item: ItemName,
  holder: Holder,
  bug?: WorkflowBug,
): FunctionSteps<void> {
  const before = yield* readLock(locks, item);
  if (isSame(before.holder, holder) || bug === "unlocksOthers") yield* appendLock(item, before, undefined);
}

function* appendLock(
  item: ItemName,
  { seqnum, number }: Lock,
  holder: Holder | undefined,
): FunctionSteps<void> {
  const name = nameOf(item);
  const record: LockRecord = { item: name, number: number + 1, holder, after: seqnum };
  yield* appendRecord([tagOf("lock", idOf(name))], record);
}

/** Brings up to date what is known of a lock. */
function* readLock(locks: KnownLocks, item: ItemName): FunctionSteps<Lock> {
  const name = nameOf(item);
  const tag = tagOf("lock", idOf(name));
  let lock = locks.get(name) ?? FREE;
  let { next } = lock;
  /** The latest record that is known to count. */
  let sure = lock.seqnum;
  const missing: LogEntry[] = [];
  for (let at = SEQNUM_MAX; ; ) {
    const entry = yield* readPrev(tag, at);
    if (entry === undefined || entry.seqnum < lock.next) break;
    const { seqnum, record } = entry;
    next = Math.max(next, seqnum + 1);
    at = seqnum - 1;
    const { item, number, holder, after } = record.value as LockRecord;
    if (item !== name) continue;
    if (seqnum === sure) {
      lock = { seqnum, number, holder, next };
      break;
    }
    sure = Math.max(sure, after);
    missing.push(entry);
  }
  for (const { seqnum, record } of missing.reverse()) {
    const { number, holder } = record.value as LockRecord;
    if (number === lock.number + 1) lock = { seqnum, number, holder, next };
  }
  lock = { ...lock, next };
  locks.set(name, lock);
  return lock;
}
