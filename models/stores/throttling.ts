/**
 * DynamoDB's limits on the requests for one partition key and, optionally, for one table (docs/models/libraries.md).
 * Each limit is a token bucket that holds one second of requests.
 */

import { type Nanos, SECOND } from "../../sim/units.ts";
import type { KeyValue } from "./items.ts";
import { TIMINGS } from "./timings.ts";

export type Access = "reads" | "writes";

export interface Limit {
  readonly access: Access;
  readonly table: string;
  /** Undefined for the limit of the whole table. */
  readonly key: KeyValue | undefined;
}

export function perSecondOf({ access, key }: Limit): number {
  if (key === undefined) return access === "reads" ? TIMINGS.dynamodbTableReads : TIMINGS.dynamodbTableWrites;
  return access === "reads" ? TIMINGS.dynamodbKeyReads : TIMINGS.dynamodbKeyWrites;
}

export interface Buckets {
  /** The time at which each bucket is full again. A bucket that is in neither map is full. */
  recent: Map<string, number>;
  older: Map<string, number>;
  /** The time at which `recent` became `older`. A bucket refills within a second, so idle ones can be dropped. */
  rotatedNanos: Nanos;
  /** The limits that have throttled a request at any time. */
  readonly exceeded: Map<string, Limit>;
}

export const createBuckets = (): Buckets => ({
  recent: new Map(),
  older: new Map(),
  rotatedNanos: 0,
  exceeded: new Map(),
});

/** Takes a token from each limit's bucket. If one is empty, it takes none and returns that limit. */
export function takeTokens(buckets: Buckets, limits: readonly Limit[], now: Nanos): Limit | undefined {
  if (now >= buckets.rotatedNanos + SECOND) {
    buckets.older = buckets.recent;
    buckets.recent = new Map();
    buckets.rotatedNanos = now;
  }
  const taken: [string, number][] = [];
  for (const limit of limits) {
    const id = `${limit.access} ${typeof limit.key} ${limit.table}\0${limit.key}`;
    const beforeNanos = buckets.recent.get(id) ?? buckets.older.get(id) ?? now;
    const fullNanos = Math.max(now, beforeNanos) + Math.floor(SECOND / perSecondOf(limit));
    if (fullNanos > now + SECOND) {
      buckets.exceeded.set(id, limit);
      return limit;
    }
    taken.push([id, fullNanos]);
  }
  for (const [id, fullNanos] of taken) buckets.recent.set(id, fullNanos);
  return undefined;
}
