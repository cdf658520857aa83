/**
 * BokiFlow's transaction streams (Boki paper, section 5.1). Each participating instance logs its deferred
 * writes and its callees, which have their own streams. No write is applied until the transaction's root has
 * finished its body with all locks held.
 */

import { readNext } from "../../boki/client/log-api.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import type { WorkflowSettings } from "../../functions/workflow-settings.ts";
import { warnOnce } from "../../system/user-code/warn-once.ts";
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
}

export interface DeferredCallee {
  readonly method: string;
  readonly instance: Id;
}

export type Deferred = DeferredWrite | DeferredCallee;

export const isWrite = (deferred: Deferred): deferred is DeferredWrite => "table" in deferred;

/** Returns the order in which a commit handles an instance's writes and callees, given their program order. */
export function inCommitOrder(
  deferred: readonly Deferred[],
  { calleesCommitLast }: WorkflowSettings,
): readonly Deferred[] {
  if (calleesCommitLast) return deferred.toSorted((a, b) => Number(isWrite(b)) - Number(isWrite(a)));
  return deferred;
}

/** Isolating a scan would take a lock on the whole table, which every write of a transaction had to check. */
export function warnOfScanInTransaction(method: string, table: string): void {
  warnOnce(
    `scan of ${table} in a transaction of ${method}`,
    () =>
      `${method} calls flow.scan("${table}") in a transaction. A scan takes no locks, so it is not isolated and may see only some writes of another transaction. Use flow.read for the items that must be consistent, or scan outside the transaction.`,
  );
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

/**
 * Returns an instance's deferred writes and callees in program order. Duplicates are removed unless
 * `areRepeated` is set.
 */
export function* readDeferred(stream: Id, areRepeated: boolean): FunctionSteps<readonly Deferred[]> {
  const found = new Map<string, Deferred>();
  for (let next = 0; ;) {
    const entry = yield* readNext(tagOf("transaction", stream), next);
    if (entry === undefined) break;
    next = entry.seqnum + 1;
    const record = entry.record.value as DeferredRecord;
    const name = areRepeated ? String(next) : record.name;
    if (record.stream === stream && !found.has(name)) found.set(name, record.write ?? record.call!);
  }
  return [...found.values()];
}
