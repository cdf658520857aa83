/**
 * Beldi (OSDI'20): exactly-once workflows that use only DynamoDB. Beldi uses conditional writes wherever
 * BokiFlow uses the log.
 *
 * - A log table records the result of each read and call (the paper's read log and invoke log). The first
 *   entry for a step wins.
 * - Each data item is a linked DAAL (daal.ts), which holds its write log and its lock.
 * - The intent table lists the instances that have started but not finished, so that the intent collector can
 *   restart them (restart.ts).
 *
 * In a transaction, each participating instance buffers its writes in a shadow item. They are applied when
 * the root commits.
 */

import { now } from "../../boki/client/log-api.ts";
import type { CallOf } from "../../functions/call.ts";
import { all, type Cause, call, callAsync, type FunctionSteps } from "../../functions/requests.ts";
import type { Condition, Item, Update } from "../../stores/items.ts";
import type { Library, LibraryWorkflow } from "./api.ts";
import { type CodeOutcome, resultOfCode, runCode } from "./code-step.ts";
import { lastRows, readRow, writeRow } from "./daal.ts";
import {
  causeOf,
  expectSame,
  type Id,
  type Invocation,
  type ItemName,
  idOf,
  inEnvelope,
  isOutcome,
  isSameItem,
  type LockedItem,
  outcomeOf,
  outputFor,
  TransactionAborted,
  type TransactionContext,
  valueFrom,
  type WorkflowReply,
} from "./invocation.ts";
import { beldiClient, changeOf, conditionsOf, ownTable, valuesIn } from "./items.ts";
import {
  type Deferred,
  type DeferredCallee,
  type DeferredWrite,
  inCommitOrder,
  isWrite,
  warnOfScanInTransaction,
} from "./transactions.ts";

export const INTENT_TABLE = ownTable("intents");
const LOG_TABLE = ownTable("log");
const TRANSACTION_TABLE = ownTable("transactions");

export const runOnBeldi: Library = function* (body, invocation, context) {
  const { instance, caller, part, input } = invocation;
  const { store, method } = context;
  const flow = beldi(invocation, context);
  yield* registerIntent(store, method, invocation, causeOf(context));
  let outcome: Omit<WorkflowReply, "locked"> = { value: undefined, aborted: false };
  if (part === undefined || part.task === "run") {
    if (part !== undefined) yield* flow.joinTransaction(part.id);
    outcome = yield* outcomeOf(body(flow.workflow, input), invocation);
  } else yield* flow.finishTransaction(part);
  const returned: WorkflowReply = { ...outcome, locked: flow.locked() };
  if (caller !== undefined) {
    const step = { table: LOG_TABLE, key: String(caller.instance), sort: String(caller.step) };
    const isFirst = { attribute: "RET", is: "absent" } as const;
    yield* beldiClient(store, caller.method)("update", { ...step, set: { RET: returned }, when: [isFirst] });
  }
  yield* beldiClient(store, method)("delete", { table: INTENT_TABLE, key: String(instance) });
  return outputFor(invocation, returned);
};

/** Records in the intent table that an instance has started. */
function* registerIntent(
  store: string | undefined,
  method: string,
  invocation: Invocation,
  cause: Cause,
): FunctionSteps<void> {
  const isListed = { attribute: "method", is: "present" } as const;
  const intent = { method, invocation, atNanos: yield* now(), cause };
  yield* beldiClient(store, method)("update", {
    table: INTENT_TABLE,
    key: String(invocation.instance),
    set: intent,
    ...(invocation.isRestart && { when: [isListed] }),
  });
}

/** Removes duplicate items, keeping the first of each. */
const distinct = (items: readonly LockedItem[]): LockedItem[] =>
  items.filter((item, i) => items.findIndex((each) => isSameItem(each, item)) === i);

function beldi({ instance, part }: Invocation, context: CallOf) {
  const { method, workflows, store } = context;
  const ask = beldiClient(store, method);
  let steps = 0;
  let current: Id | undefined = part?.task === "run" ? part.id : undefined;
  let transactions = 0;
  /** The items that this instance and its callees have locked for a transaction. */
  const locked: LockedItem[] = [];

  /** Logs a step's result and returns it. If an earlier execution logged one, returns that instead. */
  function* logStep(step: number, result: Item): FunctionSteps<Item> {
    const place = { table: LOG_TABLE, key: String(instance), sort: String(step) };
    const isFirst = { attribute: "LOGGED", is: "absent" } as const;
    if (yield* ask("update", { ...place, set: { ...result, LOGGED: true }, when: [isFirst] })) return result;
    return (yield* ask("get", place)) as Item;
  }

  const write = (item: ItemName, change: Partial<Update>, when: readonly Condition[] = []) =>
    writeRow(ask, { ...item, name: `${instance}-${steps++}`, change, when }, workflows);

  /**
   * In a transaction, locks the item, and aborts if another transaction holds the lock. Otherwise does
   * nothing.
   */
  function* acquireLock(item: ItemName): FunctionSteps<void> {
    if (current === undefined) return;
    const isFree = { attribute: "HOLDER", is: "absentOrEqual", value: current } as const;
    if (!(yield* write(item, { set: { HOLDER: current } }, [isFree]))) throw new TransactionAborted();
    locked.push({ ...item, by: instance });
  }

  const isHeld = (transaction: Id) => ({ attribute: "HOLDER", is: "equal", value: transaction }) as const;

  const shadowItem = (transaction: Id, by: Id): ItemName => ({
    table: TRANSACTION_TABLE,
    key: String(idOf(transaction, by)),
  });

  /** Creates this instance's shadow item for a transaction. */
  function* joinTransaction(transaction: Id): FunctionSteps<void> {
    yield* write(shadowItem(transaction, instance), { set: { V: {} } });
  }

  /**
   * Records a write or a callee in the shadow item, for the commit. Repeating a name has no further effect.
   */
  function* defer(name: string, what: Deferred): FunctionSteps<void> {
    yield* write(shadowItem(current!, instance), { setFields: { V: { [name]: what } } });
  }

  function* writeOrDefer(item: DeferredWrite): FunctionSteps<void> {
    yield* acquireLock(item);
    if (current !== undefined) yield* defer(`write ${steps}`, item);
    else yield* write(item, updateOf(item), conditionsOf(item.onlyIf));
  }

  const updateOf = ({ value, change }: DeferredWrite): Partial<Update> =>
    change === undefined ? { set: { V: value } } : changeOf(change);

  function* proposeCall(callee: string, input: unknown, theirs?: TransactionContext, isAsync = false) {
    const number = steps++;
    const invocation: Invocation = {
      instance: idOf(instance, number),
      caller: { method, instance, step: number },
      isAsync,
      part: theirs,
      input,
    };
    const { RET } = yield* logStep(number, { CALLEE: invocation.instance });
    if (theirs?.task === "run") {
      const called: DeferredCallee = { method: callee, instance: invocation.instance };
      yield* defer(`call ${number}`, called);
    }
    return { number, callee, invocation, returned: RET as WorkflowReply | undefined };
  }

  type ProposedCall = ReturnType<typeof proposeCall> extends FunctionSteps<infer Value> ? Value : never;

  function* makeCall({ callee, invocation, returned }: ProposedCall): FunctionSteps<WorkflowReply> {
    return returned ?? ((yield* call(callee, inEnvelope(invocation))) as WorkflowReply);
  }

  /** Adopts all callees' locks, so that they are released even if a callee aborted, and then aborts if one did. */
  function takeReplies(replies: readonly WorkflowReply[]): void {
    locked.push(...replies.flatMap((each) => each.locked));
    if (replies.some(({ aborted }) => aborted)) throw new TransactionAborted();
  }

  const currentContext = (): TransactionContext | undefined =>
    current === undefined ? undefined : { id: current, task: "run" };

  /**
   * Commits or aborts one instance's part of a transaction: applies its writes on commit and recurses into its
   * callees, in program order, and releases the locks that no other instance needs. `all` lists the locks of the
   * whole transaction.
   */
  function* finishTransaction({
    id,
    task,
    of = instance,
    locked: all = [],
  }: TransactionContext): FunctionSteps<void> {
    const place = shadowItem(id, of);
    const row = yield* readRow(ask, place);
    const { V = {} } = yield* logStep(steps++, { V: row?.V });
    const deferred = inCommitOrder(Object.values(V as Readonly<Record<string, Deferred>>), workflows);
    const writes = deferred.filter(isWrite);
    const isExclusive = (item: ItemName) => all.every((each) => each.by === of || !isSameItem(each, item));
    const free: Partial<Update> = { remove: ["HOLDER"] };

    function* finishWrite(item: DeferredWrite): FunctionSteps<void> {
      const isLast = item === writes.findLast((each) => isSameItem(each, item));
      const release = isLast && isExclusive(item) ? free : {};
      if (task === "commit") {
        // One update writes the value and releases the lock. If the user's condition fails, the lock must
        // still be released.
        const held = yield* write(item, { ...updateOf(item), ...release }, conditionsOf(item.onlyIf));
        if (!held) yield* write(item, release, [isHeld(id)]);
      } else if (isLast && isExclusive(item) && !workflows.abortsKeepLocks)
        yield* write(item, free, [isHeld(id)]);
    }

    function* finish(each: Deferred): FunctionSteps<void> {
      if (isWrite(each)) return yield* finishWrite(each);
      const theirs: TransactionContext = { id, task, of: each.instance, locked: all };
      takeReplies([yield* makeCall(yield* proposeCall(each.method, undefined, theirs))]);
    }

    // The instance's read locks need not wait for the callees that follow its last write.
    const afterWrites = deferred.findLastIndex(isWrite) + 1;
    for (const each of deferred.slice(0, afterWrites)) yield* finish(each);
    const isWritten = (item: ItemName) => writes.some((each) => isSameItem(each, item));
    if (!workflows.locksOutlive)
      for (const item of distinct(all))
        if (item.by === of && isExclusive(item) && !isWritten(item)) yield* write(item, free, [isHeld(id)]);
    yield* ask("delete", place);
    for (const each of deferred.slice(afterWrites)) yield* finish(each);
    // The root releases the locks that several instances share, now that all of them have finished.
    const isShared = (item: LockedItem) => all.some((each) => each.by !== item.by && isSameItem(each, item));
    if (of === instance)
      for (const item of distinct(all)) if (isShared(item)) yield* write(item, free, [isHeld(id)]);
  }

  const workflow: LibraryWorkflow = {
    id: instance,
    *read(table, key) {
      const item = { table, key: String(key) };
      yield* acquireLock(item);
      const row = yield* readRow(ask, item);
      return (yield* logStep(steps++, { V: row?.V })).V;
    },
    *scan(table) {
      if (current !== undefined) warnOfScanInTransaction(method, table);
      const rows = (yield* ask("scan", { table })) as readonly Item[];
      const values = valuesIn(lastRows(rows, workflows));
      return (yield* logStep(steps++, { V: values })).V as readonly unknown[];
    },
    write: (table, key, value, onlyIf) => writeOrDefer({ table, key: String(key), value, onlyIf }),
    change: (table, key, change) => writeOrDefer({ table, key: String(key), change }),
    *discard(table, key) {
      yield* ask("delete", { table, key: String(key) });
    },
    *step(code) {
      const number = steps++;
      const logged = yield* ask("get", { table: LOG_TABLE, key: String(instance), sort: String(number) });
      const { CODE } =
        (logged as Item | undefined) ?? (yield* logStep(number, { CODE: yield* runCode(code) }));
      expectSame({ did: "step" }, { did: CODE === undefined ? "read or call" : "step" }, number);
      return resultOfCode(CODE as CodeOutcome);
    },
    *call(callee, input) {
      const reply = yield* makeCall(yield* proposeCall(callee, input, currentContext()));
      takeReplies([reply]);
      return valueFrom(callee, reply);
    },
    *callAsync(callee, input) {
      const { number, invocation, returned } = yield* proposeCall(callee, input, undefined, true);
      if (returned !== undefined) return;
      yield* registerIntent(store, callee, invocation, causeOf(context));
      yield* callAsync(callee, inEnvelope(invocation));
      const step = { table: LOG_TABLE, key: String(instance), sort: String(number) };
      const isFirst = { attribute: "RET", is: "absent" } as const;
      yield* ask("update", { ...step, set: { RET: true }, when: [isFirst] });
    },
    *callAll(calls) {
      const proposed: ProposedCall[] = [];
      for (const [callee, input] of calls) proposed.push(yield* proposeCall(callee, input, currentContext()));
      const returned = yield* all(proposed.map(makeCall));
      takeReplies(returned);
      return returned.map((reply, i) => valueFrom(calls[i]![0], reply));
    },
    *transaction(body) {
      // A nested transaction joins the enclosing one.
      if (current !== undefined) return yield* body();
      const id = idOf(instance, "transaction", transactions++);
      yield* joinTransaction(id);
      current = id;
      try {
        const value = yield* body();
        current = undefined;
        yield* finishTransaction({ id, task: "commit", locked: [...locked] });
        return value;
      } catch (error) {
        if (current === undefined || !isOutcome(error)) throw error;
        current = undefined;
        yield* finishTransaction({ id, task: "abort", locked: [...locked] });
        if (error instanceof TransactionAborted) return undefined;
        throw error;
      }
    },
  };
  return { workflow, finishTransaction, joinTransaction, locked: () => locked };
}
