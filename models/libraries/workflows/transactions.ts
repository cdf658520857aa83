/**
 * BokiFlow's transaction streams (Boki paper, section 5.1). Each participating instance logs its deferred
 * writes and its callees, which have their own streams. No write is applied until the transaction's root has
 * finished its body with all locks held.
 */

import { readNext } from "../../boki/client/log-api.ts";
import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import type { ItemChange, OnlyIf } from "./api.ts";
import type { Id, ItemName } from "./invocation.ts";
import type { Lock } from "./locks.ts";
import { appendRecord, tagOf } from "./steps.ts";

/** A write that is deferred until the commit. */
export interface DeferredWrite extends ItemName {
  readonly value?: unknown;
  readonly onlyIf?: OnlyIf | undefined;
  readonly change?: ItemChange;
  /** The lock's state as the writer last saw it, which saves the commit from replaying the lock's stream. */
  readonly lock?: Lock | undefined;
  /** The seqnum of this write's record in the transaction stream. */
  readonly seqnum?: Seqnum;
}

export interface DeferredCallee {
  readonly method: string;
  readonly instance: Id;
}

interface DeferredRecord {
  readonly stream: Id;
  /** Deduplicates the record if a re-execution logs it again. */
  readonly name: string;
  readonly write?: DeferredWrite;
  readonly call?: DeferredCallee;
}

export function* defer(record: DeferredRecord): FunctionSteps<void> {
  yield* appendRecord([tagOf("transaction", record.stream)], record, record.write ?? record.call);
}

/** Returns an instance's deferred writes and callees. Duplicates are removed unless `areRepeated` is set. */
export function* readDeferred(
  stream: Id,
  areRepeated: boolean,
): FunctionSteps<{ readonly writes: readonly DeferredWrite[]; readonly calls: readonly DeferredCallee[] }> {
  const found = new Map<string, DeferredRecord>();
  for (let next = 0; ; ) {
    const entry = yield* readNext(tagOf("transaction", stream), next);
    if (entry === undefined) break;
    next = entry.seqnum + 1;
    const record = entry.record.value as DeferredRecord;
    const name = areRepeated ? String(next) : record.name;
    if (record.stream !== stream || found.has(name)) continue;
    const { write } = record;
    found.set(name, write === undefined ? record : { ...record, write: { ...write, seqnum: entry.seqnum } });
  }
  const records = [...found.values()];
  return {
    writes: records.flatMap(({ write = [] }) => write),
    calls: records.flatMap(({ call = [] }) => call),
  };
}
