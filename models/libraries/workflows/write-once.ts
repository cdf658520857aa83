/**
 * BokiFlow's writes to DynamoDB. The seqnum of a write's step record identifies it, so that it takes effect
 * once, however many executions send it and however late.
 *
 * An unconditional write stores its seqnum as the item's version, and is dropped if the item has that version
 * or a later one. A dropped write is equivalent to one that was overwritten immediately. That argument fails
 * if the later write depends on the item's value, so conditional writes and changes leave the version alone.
 * The item lists their seqnums in `CHANGES` instead.
 *
 * On a first reading, skip the conditions on `bug`, which inject mutations.
 */

import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import type { WorkflowSettings } from "../../functions/workflow-settings.ts";
import type { Update } from "../../stores/items.ts";
import { changeOf, conditionsOf, type DynamoClient } from "./items.ts";
import type { DeferredWrite } from "./transactions.ts";

export function* writeOnce(
  ask: DynamoClient,
  { table, key, value, onlyIf, change }: DeferredWrite,
  seqnum: Seqnum,
  { lostUpdates, lostWrites, bug }: WorkflowSettings,
): FunctionSteps<void> {
  const update: Update =
    change === undefined
      ? { table, key, set: { V: value }, when: conditionsOf(onlyIf) }
      : { table, key, ...changeOf(change) };
  let isVersioned = change === undefined && onlyIf === undefined;
  if (lostUpdates && change !== undefined) isVersioned = true;
  if (lostWrites && onlyIf !== undefined) isVersioned = true;
  if (isVersioned) {
    const versioned = ifOlder(update, seqnum);
    yield* ask("update", bug === "writesAgain" ? { ...versioned, when: update.when ?? [] } : versioned);
    return;
  }
  const isApplied = yield* ask("update", ifNotApplied(update, seqnum));
  if (bug === "forgetsRefusal") return;
  // The condition may hold later, when the workflow has moved on and a slow execution repeats the write.
  if (!isApplied && onlyIf !== undefined) yield* ask("update", ifNotApplied({ table, key }, seqnum));
}

const ifOlder = (update: Update, seqnum: Seqnum): Update => ({
  ...update,
  when: [{ attribute: "VERSION", is: "below", value: seqnum }, ...(update.when ?? [])],
  set: { ...update.set, VERSION: seqnum },
});

const ifNotApplied = (update: Update, seqnum: Seqnum): Update => ({
  ...update,
  when: [{ attribute: "CHANGES", field: String(seqnum), is: "absent" }, ...(update.when ?? [])],
  setFields: { ...update.setFields, CHANGES: { [seqnum]: true } },
});
