/**
 * BokiFlow's log-based locks (Boki paper, section 5.1). Each item's lock is a replicated state machine with
 * its own log stream.
 *
 * Each record has a generation number, and only the first record with a given number takes effect, like a
 * compare-and-swap. After appending, a client reads the stream to see whether its record won. Locking never
 * waits: on a conflict, the transaction aborts.
 *
 * Each record also names its predecessor, which its writer had verified to be effective. A reader therefore
 * scans back only as far as that predecessor.
 *
 * On a first reading, skip the conditions on `bug`, which inject mutations.
 */

import { type LogEntry, readPrev } from "../../boki/client/log-api.ts";
import { SEQNUM_MAX, type Seqnum, type Tag } from "../../boki/protocol/identifiers.ts";
import { currentCollection } from "../../functions/collection-settings.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import type { WorkflowBug } from "../../functions/workflow-mutations.ts";
import { collectorTags, expectComplete, readLive, scanFromTail } from "../collected-log.ts";
import { injected } from "../collection-mutations.ts";
import { type Id, type ItemName, idOf } from "./invocation.ts";
import { appendRecord, tagOf } from "./steps.ts";

/**
 * The transaction and instance that hold a lock. `instance` is `SHARED` if several instances of the
 * transaction write the item.
 */
export interface LockHolder {
  readonly transaction: Id;
  readonly instance: Id;
  /** See `Invocation.origin`. It shows that the transaction has ended, once the record of its end is trimmed. */
  readonly origin?: Seqnum | undefined;
}

/** A shared lock is held until the transaction ends, because the other instances may not have written yet. */
const SHARED: Id = -1;

/** A record in a lock's stream. `number` is its generation. */
export interface LockRecord {
  readonly item: string;
  readonly number: number;
  /** Undefined for an unlock. */
  readonly holder: LockHolder | undefined;
  /** The seqnum of the preceding effective record, or -1 if there is none. */
  readonly after: Seqnum;
}

/** The state of a lock: its last effective record. */
export interface Lock {
  readonly seqnum: Seqnum;
  readonly number: number;
  readonly holder: LockHolder | undefined;
  /** The state includes all records below this seqnum. */
  readonly next: Seqnum;
}

/** A lock's state after at least the records below `reflects`. It preserves the generation across a trim. */
export interface LockCheckpoint {
  readonly item: string;
  readonly state: Lock;
  readonly reflects: Seqnum;
}

const FREE: Lock = { seqnum: -1, number: 0, holder: undefined, next: 0 };

const isSame = (one: LockHolder | undefined, other: LockHolder): boolean =>
  one?.transaction === other.transaction && one.instance === other.instance;

/** Returns the name of an item's lock. */
export const nameOf = ({ table, key }: ItemName): string => `${table}/${key}`;

/** An execution's cache of lock states, by lock name. */
export type KnownLocks = Map<string, Lock>;

/**
 * Tries to lock an item for a transaction, and returns whether it holds the lock. `writes` is false if the
 * caller only reads the item. `isOver` reports whether the current holder's transaction has ended, which
 * frees its locks.
 */
export function* lock(
  locks: KnownLocks,
  item: ItemName,
  holder: LockHolder,
  writes: boolean,
  isOver: (holder: LockHolder) => FunctionSteps<boolean>,
  bug?: WorkflowBug,
): FunctionSteps<boolean> {
  const { transaction } = holder;
  let state = yield* readLock(locks, item);
  if (state.holder?.transaction !== transaction) {
    if (state.holder !== undefined && !(yield* isOver(state.holder))) return false;
    yield* appendLock(item, state, holder);
    if (bug === "takesLockUnseen") return true;
    state = yield* readLock(locks, item);
    if (state.holder?.transaction !== transaction) return false;
  }
  // Another instance of the transaction may hold the lock, also a concurrent callee whose record has just won.
  if (!writes || isSame(state.holder, holder) || state.holder.instance === SHARED) return true;
  yield* appendLock(item, state, { ...holder, instance: SHARED });
  return (yield* readLock(locks, item)).holder?.transaction === transaction;
}

/** Releases a lock. Does nothing unless `holder` holds it. */
export function* unlock(
  locks: KnownLocks,
  item: ItemName,
  holder: LockHolder,
  bug?: WorkflowBug,
): FunctionSteps<void> {
  const before = yield* readLock(locks, item);
  if (isSame(before.holder, holder) || bug === "unlocksOthers") yield* appendLock(item, before, undefined);
}

function* appendLock(
  item: ItemName,
  { seqnum, number }: Lock,
  holder: LockHolder | undefined,
): FunctionSteps<void> {
  const name = nameOf(item);
  const record: LockRecord = { item: name, number: number + 1, holder, after: seqnum };
  yield* appendRecord(tagsOf(name), record);
}

const tagsOf = (name: string): Tag[] => [
  tagOf("lock", idOf(name)),
  ...(currentCollection()?.workflows ? collectorTags([name]) : []),
];

/** The caller must have read the log up to `reflects`. */
export function* checkpointLock(item: string, reflects: Seqnum): FunctionSteps<void> {
  const lock = yield* scanFromTail((reached) => replayLock(new Map(), item, Math.max(reached, reflects)));
  const state = { ...lock, next: Math.max(lock.next, reflects) };
  if (injected("checkpointFreesLock")) state.holder = undefined;
  yield* appendRecord(tagsOf(item), { item, state, reflects } satisfies LockCheckpoint);
}

const readLock = (locks: KnownLocks, item: ItemName): FunctionSteps<Lock> =>
  scanFromTail((reached) => replayLock(locks, nameOf(item), reached));

/** Replays a lock's new records, and returns its current state. The log's tail is at `reached` or later. */
function* replayLock(locks: KnownLocks, name: string, reached: Seqnum): FunctionSteps<Lock> {
  const tag = tagOf("lock", idOf(name));
  let lock = locks.get(name) ?? FREE;
  let { next } = lock;
  /** The seqnum of the latest record that is known to be effective. */
  let lastEffective = lock.seqnum;
  const missing: LogEntry[] = [];
  for (let at = SEQNUM_MAX; ;) {
    const entry = yield* readLive(readPrev, tag, at);
    if (entry === undefined && at !== SEQNUM_MAX) yield* expectComplete(lock.next, Math.max(reached, next));
    if (entry === undefined || entry.seqnum < lock.next) break;
    const { seqnum, record } = entry;
    next = Math.max(next, seqnum + 1);
    at = seqnum - 1;
    const value = record.value as LockRecord | LockCheckpoint;
    if (value.item !== name) continue;
    if ("state" in value) {
      if (value.state.next > lock.next) lock = value.state;
      continue;
    }
    const { number, holder, after } = value;
    if (seqnum === lastEffective) {
      lock = { seqnum, number, holder, next };
      break;
    }
    lastEffective = Math.max(lastEffective, after);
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
