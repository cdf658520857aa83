/**
 * BokiFlow: exactly-once workflows on the shared log (Boki paper, section 5.1).
 *
 * Application data is in DynamoDB. All workflow state is in the log: each instance's steps (steps.ts), locks
 * (locks.ts), the deferred writes of transactions (transactions.ts), and the intents that mark the start and
 * end of each instance (restart.ts).
 *
 * Each effect happens exactly once, however often an instance is re-executed:
 *
 * - The result of every read and call is logged, and a re-execution takes it from the log.
 * - The seqnum of a write's step record identifies the write in the item, so repeating it changes nothing
 *   (write-once.ts).
 * - A callee's instance ID is derived from the caller's ID and step number. A repeated call resumes the same
 *   instance, and the first result that it logs for the caller wins.
 *
 * On a first reading, skip the conditions on `bug`, which inject mutations.
 */

import { choose, now, readNext } from "../../boki/client/log-api.ts";
import type { CallOf } from "../../functions/call.ts";
import { currentCollection } from "../../functions/collection-settings.ts";
import { all, call, callAsync, type FunctionSteps } from "../../functions/requests.ts";
import { readLive } from "../collected-log.ts";
import type { Library, LibraryWorkflow } from "./api.ts";
import { type CodeOutcome, resultOfCode, runCode } from "./code-step.ts";
import {
  causeOf,
  type Id,
  type Invocation,
  idOf,
  inEnvelope,
  isOutcome,
  isSameItem,
  outcomeOf,
  outputFor,
  TransactionAborted,
  type TransactionContext,
  valueFrom,
  type WorkflowReply,
} from "./invocation.ts";
import { dynamoClient, emptyTable, valueIn, valuesIn } from "./items.ts";
import { type KnownLocks, type LockHolder, lock, nameOf, unlock } from "./locks.ts";
import {
  appendRecord,
  CALLED,
  type ChosenStep,
  catchUp,
  createStepLog,
  expectUnexpired,
  hasExpired,
  type Intent,
  type IntentStart,
  logResult,
  nextLogged,
  propose,
  ROOTS,
  tagOf,
  type WorkflowStep,
} from "./steps.ts";
import {
  type DeferredWrite,
  defer,
  inCommitOrder,
  isWrite,
  readDeferred,
  warnOfScanInTransaction,
} from "./transactions.ts";
import { writeOnce } from "./write-once.ts";

export const runOnBokiFlow: Library = function* (body, invocation, context) {
  const { instance, caller, part, input, isAsync } = invocation;
  const flow = bokiflow(invocation, context);
  flow.steps.origin = invocation.origin;
  yield* catchUp(flow.steps);
  // A caller fails with its synchronous callee (guard.ts), and repeats the call when it is re-executed. Only
  // external and asynchronous calls need an intent that the restarter can re-execute.
  const isRoot = caller === undefined || isAsync;
  const stream = isRoot ? ROOTS : CALLED;
  const intent: Intent =
    isRoot && invocation.isRestart !== true
      ? { instance, begun: yield* beginning(context.method, invocation), cause: causeOf(context) }
      : { instance };
  const first =
    context.workflows.bug === "beginsLate" ? undefined : yield* appendRecord([stream], { intent }, input);
  if (currentCollection()?.workflows) flow.steps.origin ??= first;
  let returned: WorkflowReply = { value: undefined, aborted: false, locked: [] };
  if (part === undefined || part.task === "run")
    returned = { ...returned, ...(yield* outcomeOf(body(flow.workflow, input), invocation)) };
  else yield* flow.finishTransaction(part);
  // These tags free the transactions' read locks. A callee whose result is in the log may never run again.
  const ended = flow.transactions().map((transaction) => tagOf("end", transaction));
  if (caller !== undefined) yield* logResult(caller.instance, caller.step, returned, ended);
  if (context.workflows.bug === "beginsLate") yield* appendRecord([stream], { intent }, input);
  const tags = caller === undefined ? [stream, ...ended] : [stream];
  yield* appendRecord(tags, { intent: { instance, hasEnded: true } satisfies Intent });
  return outputFor(invocation, returned);
};

function* beginning(method: string, invocation: Invocation): FunctionSteps<IntentStart> {
  return { method, invocation, atNanos: yield* now() };
}

/** A call whose step record has been logged. */
interface ProposedCall {
  /** The call's step number. */
  readonly number: number;
  readonly callee: string;
  readonly invocation: Invocation;
}

function bokiflow({ instance, part }: Invocation, context: CallOf) {
  const { method, workflows, store } = context;
  const { bug } = workflows;
  const steps = createStepLog(instance, bug);
  const ask = dynamoClient(store);
  const locks: KnownLocks = new Map();
  /**
   * The transaction that this instance is currently in. `begun` lists the transactions that it has started
   * itself.
   */
  let current: Id | undefined = part?.task === "run" ? part.id : undefined;
  const begun: Id[] = [];
  /**
   * Counts the transaction's lock requests, and `deferred` its deferred writes. Two executions can abort at
   * different requests, so each transaction counts from 0.
   */
  let claims = 0;
  let deferred = 0;
  /** Since the last step, the transaction has passed a lock or a callee at which another execution may abort. */
  let mayDiverge = false;

  /** The member by which callees and locks inherit the workflow's origin. */
  const inherited = (): Pick<Invocation, "origin"> =>
    steps.origin === undefined ? {} : { origin: steps.origin };

  function* isOver({ transaction, origin }: LockHolder): FunctionSteps<boolean> {
    if (workflows.locksOutlive) return false;
    return (
      (yield* readLive(readNext, tagOf("end", transaction), 0)) !== undefined || (yield* hasExpired(origin))
    );
  }

  /**
   * In a transaction, locks the item, and aborts if another transaction holds the lock. Otherwise does
   * nothing.
   */
  function* claim(table: string, key: string, writes: boolean): FunctionSteps<void> {
    if (current === undefined) return;
    const claim = claims++;
    const next = nextLogged(steps);
    mayDiverge = true;
    if (next?.did === "abort" && next.claim === claim) yield* abort(next);
    // The next step is already logged, so an earlier execution got this lock.
    if (next !== undefined && !workflows.locksOutlive) return;
    const isMine = yield* lock(
      locks,
      { table, key },
      { transaction: current, instance, ...inherited() },
      writes,
      isOver,
      bug,
    );
    if (isMine) return;
    if (bug === "unlocksOthers")
      yield* unlock(locks, { table, key }, { transaction: current, instance }, bug);
    yield* abort({ did: "abort", claim });
  }

  /**
   * Aborts the transaction, unless another execution of this instance has already logged a step that
   * continues it.
   */
  function* abort(step: WorkflowStep): FunctionSteps<void> {
    const taken = yield* propose(steps, step);
    if (taken?.step.did === "abort") {
      mayDiverge = false;
      throw new TransactionAborted();
    }
    if (taken !== undefined) steps.next--;
  }

  /**
   * Proposes a step and returns the winning record. Throws `TransactionAborted` if another execution has
   * logged an abort instead.
   */
  function* proposeOrAbort(proposed: WorkflowStep, intent?: Intent): FunctionSteps<ChosenStep> {
    const taken = yield* propose(steps, proposed, intent);
    mayDiverge = false;
    if (taken === undefined) yield* propose(steps, { did: "abort", call: steps.abortedCall! });
    if (taken === undefined || taken.step.did === "abort") throw new TransactionAborted();
    return taken;
  }

  function* write(item: DeferredWrite): FunctionSteps<void> {
    const { table, key } = item;
    const { seqnum, number, isOwn } = yield* proposeOrAbort({ did: "write", table, key });
    if (!isOwn && steps.results.has(number) && bug !== "repeatsDone") return;
    yield* writeOnce(ask, item, seqnum, workflows);
    yield* logResult(instance, number, true);
  }

  function* writeOrDefer(item: DeferredWrite): FunctionSteps<void> {
    yield* claim(item.table, item.key, true);
    if (current === undefined) yield* write(item);
    else {
      const name = `write ${deferred++}`;
      // If the next step is already logged, an earlier execution has logged this write too.
      if (nextLogged(steps) === undefined || workflows.repeatedCommits) {
        const write = { ...item, lock: locks.get(nameOf(item)) };
        yield* defer({ stream: idOf(current, instance), name, write });
      }
    }
  }

  /** Logs the step for a call. From then on, every execution of this instance makes the same call. */
  function* proposeCall(
    callee: string,
    input: unknown,
    calleeContext?: TransactionContext,
    isAsync = false,
  ): FunctionSteps<ProposedCall> {
    const number = steps.next;
    const invocation: Invocation = {
      instance: idOf(instance, number, ...(bug === "freshCallee" ? [yield* choose(1_000)] : [])),
      caller: { method, instance, step: number },
      isAsync,
      part: calleeContext,
      input,
      ...inherited(),
    };
    const begun =
      isAsync && nextLogged(steps) === undefined ? yield* beginning(callee, invocation) : undefined;
    const intent = begun && { instance: invocation.instance, begun, cause: causeOf(context) };
    yield* proposeOrAbort({ did: "call", method: callee }, intent);
    if (calleeContext?.task === "run" && !steps.results.has(number)) {
      const called = { method: callee, instance: invocation.instance };
      yield* defer({ stream: idOf(calleeContext.id, instance), name: `call ${number}`, call: called });
    }
    return { number, callee, invocation };
  }

  /** Makes a logged call, or returns its result if that is already in the log. */
  function* makeCall({ number, callee, invocation }: ProposedCall): FunctionSteps<WorkflowReply> {
    return (steps.results.get(number) ?? (yield* call(callee, inEnvelope(invocation)))) as WorkflowReply;
  }

  /** Returns a callee's reply, or aborts the transaction if the callee aborted. */
  function* replyOrAbort({ number }: ProposedCall, returned: WorkflowReply): FunctionSteps<WorkflowReply> {
    mayDiverge = true;
    if (!returned.aborted) return returned;
    yield* abort({ did: "abort", call: number });
    // Another execution of the callee succeeded and logged its result first.
    return steps.results.get(number) as WorkflowReply;
  }

  /** Runs a transaction's body. If the body throws an error of its own, rolls the transaction back first. */
  function* runOrRollBack<Value>(id: Id, body: () => FunctionSteps<Value>): FunctionSteps<Value> {
    try {
      return yield* body();
    } catch (error) {
      if (!isOutcome(error)) throw error;
      const isAbort = error instanceof TransactionAborted;
      // Without this step, another execution's abort could take the number of a step after the transaction.
      if (!isAbort || mayDiverge) yield* proposeOrAbort({ did: "throw" });
      if (isAbort) throw error;
      current = undefined;
      yield* finishTransaction({ id, task: "abort" });
      throw error;
    }
  }

  const currentContext = (): TransactionContext | undefined =>
    current === undefined ? undefined : { id: current, task: "run" };

  /**
   * Commits or aborts one instance's part of a transaction. It goes through the deferred writes and callees in
   * program order: applies a write on commit, releases an item's lock after its last write, and recurses into
   * a callee.
   */
  function* finishTransaction({ id, task, of = instance }: TransactionContext): FunctionSteps<void> {
    const parts = inCommitOrder(yield* readDeferred(idOf(id, of), workflows.repeatedCommits), workflows);
    yield* expectUnexpired(steps);
    const writes = parts.filter(isWrite);
    const holder = { transaction: id, instance: of };
    for (const { lock, ...item } of writes) if (lock !== undefined) locks.set(nameOf(item), lock);
    for (const each of parts) {
      if (isWrite(each)) {
        if (bug === "unlocksEarly") yield* unlock(locks, each, holder);
        if (task === "commit") yield* write(each);
        const isLast = each === writes.findLast((other) => isSameItem(other, each));
        if (isLast) yield* unlock(locks, each, holder, bug);
      } else if (bug === "skipsCommit" && nextLogged(steps) !== undefined) steps.next++;
      else yield* makeCall(yield* proposeCall(each.method, undefined, { id, task, of: each.instance }));
    }
  }

  const workflow: LibraryWorkflow = {
    id: instance,
    *read(table, key) {
      const name = String(key);
      yield* claim(table, name, false);
      const value =
        nextLogged(steps) === undefined ? valueIn(yield* ask("get", { table, key: name })) : undefined;
      const { step } = yield* proposeOrAbort({ did: "read", table, key: name, value });
      return (step as { readonly value?: unknown }).value;
    },
    *scan(table) {
      if (current !== undefined) warnOfScanInTransaction(method, table);
      const scanned = workflows.emptyScans ? emptyTable(table) : table;
      const value =
        nextLogged(steps) === undefined ? valuesIn(yield* ask("scan", { table: scanned })) : undefined;
      const { step } = yield* proposeOrAbort({ did: "scan", table, value });
      return (step as { readonly value: readonly unknown[] }).value;
    },
    write: (table, key, value, onlyIf) => writeOrDefer({ table, key: String(key), value, onlyIf }),
    change: (table, key, change) => writeOrDefer({ table, key: String(key), change }),
    *discard() {},
    *step(code) {
      const value = nextLogged(steps) === undefined ? yield* runCode(code) : undefined;
      const { step } = yield* proposeOrAbort({ did: "step", value });
      return resultOfCode((step as { readonly value: CodeOutcome }).value);
    },
    *call(callee, input) {
      const proposed = yield* proposeCall(callee, input, currentContext());
      return valueFrom(callee, yield* replyOrAbort(proposed, yield* makeCall(proposed)));
    },
    *callAsync(callee, input) {
      const { number, invocation } = yield* proposeCall(callee, input, undefined, true);
      if (!steps.results.has(number)) yield* callAsync(callee, inEnvelope(invocation));
    },
    *callAll(calls) {
      const proposed = [];
      for (const [callee, input] of calls) proposed.push(yield* proposeCall(callee, input, currentContext()));
      const returned = yield* all(proposed.map(makeCall));
      // An abort takes precedence over the error of an earlier callee.
      const replies = [];
      for (const [i, each] of proposed.entries()) replies.push(yield* replyOrAbort(each, returned[i]!));
      return replies.map((reply, i) => valueFrom(calls[i]![0], reply));
    },
    *transaction(body) {
      // A nested transaction joins the enclosing one.
      if (current !== undefined) return yield* body();
      // The end of a workflow frees its read locks, which is too late for its own next transaction, such as a retry.
      if (begun.length > 0 && !workflows.locksOutlive) yield* appendRecord([tagOf("end", begun.at(-1)!)], {});
      const id = idOf(instance, "transaction", begun.length);
      begun.push(id);
      current = id;
      claims = 0;
      deferred = 0;
      mayDiverge = false;
      try {
        const value = yield* runOrRollBack(id, body);
        current = undefined;
        yield* finishTransaction({ id, task: "commit" });
        return value;
      } catch (error) {
        if (!(error instanceof TransactionAborted)) throw error;
        current = undefined;
        yield* finishTransaction({ id, task: "abort" });
        return undefined;
      }
    },
  };
  return { steps, workflow, finishTransaction, transactions: () => begun };
}
