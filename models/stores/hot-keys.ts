/**
 * DynamoDB's limit on the requests for one partition key, and the SDK's backoff (docs/models/libraries.md). The limit
 * is that of a partition, so it applies even if the table has more capacity.
 */

import { type Nanos, SECOND } from "../../sim/units.ts";
import { TIMINGS } from "./timings.ts";

export type Access = "reads" | "writes";

export const KEY_LIMITS: Readonly<Record<Access, number>> = {
  reads: TIMINGS.dynamodbKeyReads,
  writes: TIMINGS.dynamodbKeyWrites,
};

/** The SDK gives up after this many retries. The model keeps retrying with the last wait instead. */
const RETRIES = 10;

/** A value for each kind of access and each table. */
type ByTable<Value> = Readonly<Record<Access, Map<string, Value>>>;

export interface KeyLoad {
  /** The whole second of virtual time that `attempts` covers. */
  second: number;
  attempts: ByTable<Map<string, number>>;
  /** The keys that have been throttled at any time. */
  readonly throttled: ByTable<Set<string>>;
}

const empty = <Value>(): ByTable<Value> => ({ reads: new Map(), writes: new Map() });

export const createKeyLoad = (): KeyLoad => ({ second: 0, attempts: empty(), throttled: empty() });

/** Counts an attempt, and returns whether its key is still within the limit of the current second. */
export function admit(load: KeyLoad, access: Access, table: string, key: string, now: Nanos): boolean {
  const second = Math.floor(now / SECOND);
  if (second !== load.second) {
    load.second = second;
    load.attempts = empty();
  }
  const attempts = load.attempts[access];
  if (!attempts.has(table)) attempts.set(table, new Map());
  const keys = attempts.get(table)!;
  const count = (keys.get(key) ?? 0) + 1;
  keys.set(key, count);
  if (count <= KEY_LIMITS[access]) return true;
  const throttled = load.throttled[access];
  if (!throttled.has(table)) throttled.set(table, new Set());
  throttled.get(table)!.add(key);
  return false;
}

/** Returns the wait before the next attempt of a request that has already been retried `retries` times. */
export function backoffNanos(retries: number): Nanos {
  return TIMINGS.dynamodbBackoff * 2 ** Math.min(retries, RETRIES - 1);
}
