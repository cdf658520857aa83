/**
 * What an execution will have done once its transaction commits (BokiFlow; the paper's section 5.1): writes, and executions that it has called, which have
 * streams of their own. Nothing of it takes place before the transaction's root has come to its end with all locks.
 */

import { readNext } from "../../boki/client/log-api.ts";
import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import type { ItemChange, OnlyIf } from "./api.ts";
import type { Id, ItemName } from "./invocation.ts";
import type { Lock } from "./locks.ts";
import { appendRecord, tagOf } from "./steps.ts";

/** A write that has yet to take place. */
export interface Deferred extends ItemName {
  readonly value?: unknown;
  readonly onlyIf?: OnlyIf | undefined;
  readonly change?: ItemChange;
  /** What its writer knew of the item's lock. */
  readonly lock?: Lock | undefined;
  /** Of the record that says so. */
  readonly seqnum?: Seqnum;
}

export interface Called {
  readonly method: string;
  readonly instance: Id;
}

interface DeferredRecord {
  readonly stream: Id;
  /** The same when the execution is run again and logs it again. */
  readonly name: string;
  readonly write?: Deferred;
  readonly call?: Called;
}

export function* defer(record: DeferredRecord): FunctionSteps<void> {
  yield* appendRecord([tagOf("transaction", record.stream)], record, record.write ?? record.call);
}

/** All that an execution has put off, each once. `areRepeated`: as often as it was logged. */
export function* readDeferred(
  stream: Id,
  areRepeated: boolean,
): FunctionSteps<{ readonly writes: readonly Deferred[]; readonly calls: readonly Called[] }> {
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
