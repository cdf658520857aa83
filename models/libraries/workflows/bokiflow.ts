/**
 * BokiFlow: workflows whose effects happen once, by the shared log (the paper's section 5.1).
 *
 * Data is in DynamoDB, and all that says how far a workflow has come is in the log: the steps of each execution (steps.ts), who has which lock (locks.ts),
 * what transactions will write (transactions.ts), and which workflows have begun and ended, for those that nobody has brought to an end (restart.ts).
 *
 * Why each effect happens once:
 * - What a step read or was given is logged. Who runs the function again gets it from the log.
 * - A write takes place under the condition that the item is older than the write's record, and gives it that age. The second time it changes nothing.
 * - An execution that is called has a number that follows from its caller's and the step. Called again, it goes on with its own steps, and the result
 *   that it logs for its caller is the one that counts for good.
 */

import { choose, now, readNext } from "../../boki/client/log-api.ts";
import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import type { CallOf } from "../../functions/call.ts";
import { all, call, callAsync, type FunctionSteps } from "../../functions/requests.ts";
import type { Update } from "../../stores/items.ts";
import type { Library, Workflow } from "./api.ts";
import {
  causeOf,
  type Id,
  type Invocation,
  idOf,
  inEnvelope,
  type Part,
  type Returned,
  TransactionAborted,
} from "./invocation.ts";
import { askerOf, changeOf, conditionsOf, emptyTable, valueIn, valuesIn } from "./items.ts";
import { type KnownLocks, lock, nameOf, unlock } from "./locks.ts";
import {
  appendRecord,
  type Begun,
  CALLED,
  catchUp,
  type Intent,
  known,
  logResult,
  newSteps,
  propose,
  ROOTS,
  type Step,
  type Taken,
  tagOf,
} from "./steps.ts";
import { type Deferred, defer, readDeferred } from "./transactions.ts";

export const runOnBokiFlow: Library = function* (body, invocation, context) {
  const { instance, caller, part, input, isAsync } = invocation;
  const flow = bokiflow(invocation, context);
  yield* catchUp(flow.steps);
  // Who waits for a call makes it again; others are only known by this.
  const isRoot = caller === undefined || isAsync;
  const stream = isRoot ? ROOTS : CALLED;
  const intent: Intent = isRoot
    ? { instance, begun: yield* beginning(context.method, invocation), cause: causeOf(context) }
    : { instance };
  if (context.workflows.bug !== "beginsLate") yield* appendRecord([stream], { intent }, input);
  let returned: Returned = { value: undefined, aborted: false, locked: [] };
  if (part === undefined || part.task === "run") {
    try {
      returned = { ...returned, value: yield* body(flow.workflow, input) };
    } catch (error) {
      if (!(error instanceof TransactionAborted) || part === undefined) throw error;
      returned = { ...returned, aborted: true };
    }
  } else yield* flow.end(part);
  if (caller !== undefined) yield* logResult(caller.instance, caller.step, returned);
  if (context.workflows.bug === "beginsLate") yield* appendRecord([stream], { intent }, input);
  const ended = flow.transactions().map((transaction) => tagOf("end", transaction));
  yield* appendRecord([stream, ...ended], { intent: { instance, hasEnded: true } satisfies Intent });
  return caller === undefined ? returned.value : returned;
};

function* beginning(method: string, invocation: Invocation): FunctionSteps<Begun> {
  return { method, invocation, atNanos: yield* now() };
}

/** A call that has been logged. */
interface Proposed {
  /** Of its step. */
  readonly number: number;
  readonly callee: string;
  readonly invocation: Invocation;
}

function bokiflow({ instance, part }: Invocation, context: CallOf) {
  const { method, workflows, store } = context;
  const { bug } = workflows;
  const steps = newSteps(instance, bug);
  const ask = askerOf(store);
  const locks: KnownLocks = new Map();
  /** The transaction that this takes part in now, and those that it has begun itself. */
  let current: Id | undefined = part?.task === "run" ? part.id : undefined;
  const begun: Id[] = [];
  /** How often it has asked for a lock, and how many writes it has put off. */
  let claims = 0;
  let deferred = 0;

  function* isOver(transaction: Id): FunctionSteps<boolean> {
    return !workflows.locksOutlive && (yield* readNext(tagOf("end", transaction), 0)) !== undefined;
  }

  /** In a transaction: the item is this execution's, or the transaction ends. */
  function* claim(table: string, key: string, writes: boolean): FunctionSteps<void> {
    if (current === undefined) return;
    const claim = claims++;
    const next = known(steps);
    if (next?.did === "abort" && next.claim === claim) throw new TransactionAborted();
    // An earlier run of this had the lock, and has gone on.
    if (next !== undefined && !workflows.locksOutlive) return;
    const isMine = yield* lock(
      locks,
      { table, key },
      { transaction: current, instance },
      writes,
      isOver,
      bug,
    );
    if (isMine) return;
    if (bug === "unlocksOthers")
      yield* unlock(locks, { table, key }, { transaction: current, instance }, bug);
    yield* abort({ did: "abort", claim });
  }

  /** Gives up the transaction, unless another run of this has been luckier and gone on. */
  function* abort(step: Step): FunctionSteps<void> {
    const taken = yield* propose(steps, step);
    if (taken?.step.did === "abort") throw new TransactionAborted();
    if (taken !== undefined) steps.next--;
  }

  /** Takes a step; it may turn out that another run of this has found a lock taken. */
  function* take(proposed: Step, intent?: Intent): FunctionSteps<Taken> {
    const taken = yield* propose(steps, proposed, intent);
    if (taken === undefined) yield* propose(steps, { did: "abort", call: steps.abortedCall! });
    if (taken === undefined || taken.step.did === "abort") throw new TransactionAborted();
    return taken;
  }

  /** Changes an item once. */
  function* update(
    table: string,
    key: string,
    change: (seqnum: Seqnum) => Omit<Update, "table" | "key">,
    /** Of a write that was put off: it counts from then. */
    age?: Seqnum,
  ): FunctionSteps<void> {
    const { seqnum, number, isOwn } = yield* take({ did: "write", table, key });
    if (!isOwn && steps.results.has(number) && bug !== "repeatsDone") return;
    yield* ask("update", { table, key, ...change(age ?? seqnum) });
    yield* logResult(instance, number, true);
  }

  const replaced =
    (change: Omit<Update, "table" | "key">, { when = [] }: Pick<Update, "when"> = change) =>
    (seqnum: Seqnum) => ({
      ...change,
      when:
        bug === "writesAgain"
          ? when
          : [{ attribute: "VERSION", is: "below", value: seqnum } as const, ...when],
      set: { ...change.set, VERSION: seqnum },
    });

  /** What is added must not get lost where a later write comes first, so the item remembers which changes it has. */
  const added = (change: Omit<Update, "table" | "key">) => (seqnum: Seqnum) => ({
    ...change,
    when: [{ attribute: "CHANGES", field: String(seqnum), is: "absent" } as const],
    setFields: { ...change.setFields, CHANGES: { [seqnum]: true } },
  });

  function* write(item: Deferred): FunctionSteps<void> {
    const { table, key, seqnum } = item;
    if (item.change === undefined)
      yield* update(
        table,
        key,
        replaced({ set: { V: item.value }, when: conditionsOf(item.onlyIf) }),
        seqnum,
      );
    else yield* update(table, key, (workflows.lostUpdates ? replaced : added)(changeOf(item.change)), seqnum);
  }

  function* writeOrDefer(item: Deferred): FunctionSteps<void> {
    yield* claim(item.table, item.key, true);
    if (current === undefined) yield* write(item);
    else {
      const name = `write ${deferred++}`;
      // Whoever has logged the next step has logged this.
      if (known(steps) === undefined || workflows.repeatedCommits) {
        const write = { ...item, lock: locks.get(nameOf(item)) };
        yield* defer({ stream: idOf(current, instance), name, write });
      }
    }
  }

  /** Logs a call: from here on it will be made. */
  function* proposeCall(
    callee: string,
    input: unknown,
    theirs?: Part,
    isAsync = false,
  ): FunctionSteps<Proposed> {
    const number = steps.next;
    const invocation: Invocation = {
      instance: idOf(instance, number, ...(bug === "freshCallee" ? [yield* choose(1_000)] : [])),
      caller: { method, instance, step: number },
      isAsync,
      part: theirs,
      input,
    };
    const begun = isAsync && known(steps) === undefined ? yield* beginning(callee, invocation) : undefined;
    const intent = begun && { instance: invocation.instance, begun, cause: causeOf(context) };
    yield* take({ did: "call", method: callee }, intent);
    if (theirs?.task === "run" && !steps.results.has(number)) {
      const called = { method: callee, instance: invocation.instance };
      yield* defer({ stream: idOf(theirs.id, instance), name: `call ${number}`, call: called });
    }
    return { number, callee, invocation };
  }

  /** Makes a call that has been logged, unless its result has been as well. */
  function* makeCall({ number, callee, invocation }: Proposed): FunctionSteps<Returned> {
    return (steps.results.get(number) ?? (yield* call(callee, inEnvelope(invocation)))) as Returned;
  }

  /** What a call has returned; the transaction ends with it if it could not go on. */
  function* resultOf({ number }: Proposed, returned: Returned): FunctionSteps<unknown> {
    if (!returned.aborted) return returned.value;
    yield* abort({ did: "abort", call: number });
    // Another run of it was luckier, and logged its result first.
    return (steps.results.get(number) as Returned).value;
  }

  const ownPart = (): Part | undefined => (current === undefined ? undefined : { id: current, task: "run" });

  /** Ends what an execution has done in a transaction: its writes take place, or not, and its locks are free. */
  function* end({ id, task, of = instance }: Part): FunctionSteps<void> {
    const { writes, calls } = yield* readDeferred(idOf(id, of), workflows.repeatedCommits);
    for (const { lock, ...item } of writes) if (lock !== undefined) locks.set(nameOf(item), lock);
    for (const [index, item] of writes.entries()) {
      if (bug === "unlocksEarly") yield* unlock(locks, item, { transaction: id, instance: of });
      if (task === "commit") yield* write(item);
      const isLast = !writes.some(
        ({ table, key }, i) => i > index && table === item.table && key === item.key,
      );
      if (isLast) yield* unlock(locks, item, { transaction: id, instance: of }, bug);
    }
    for (const callee of calls) {
      const theirs: Part = { id, task, of: callee.instance };
      if (bug === "skipsCommit" && known(steps) !== undefined) {
        steps.next++;
        continue;
      }
      yield* makeCall(yield* proposeCall(callee.method, undefined, theirs));
    }
  }

  const workflow: Workflow = {
    id: instance,
    *read(table, key) {
      const name = String(key);
      yield* claim(table, name, false);
      const value = known(steps) === undefined ? valueIn(yield* ask("get", { table, key: name })) : undefined;
      const { step } = yield* take({ did: "read", table, key: name, value });
      return (step as { readonly value?: unknown }).value;
    },
    *scan(table) {
      const scanned = workflows.emptyScans ? emptyTable(table) : table;
      const value = known(steps) === undefined ? valuesIn(yield* ask("scan", { table: scanned })) : undefined;
      const { step } = yield* take({ did: "scan", table, value });
      return (step as { readonly value: readonly unknown[] }).value;
    },
    write: (table, key, value, onlyIf) => writeOrDefer({ table, key: String(key), value, onlyIf }),
    change: (table, key, change) => writeOrDefer({ table, key: String(key), change }),
    *discard() {},
    *call(callee, input) {
      const proposed = yield* proposeCall(callee, input, ownPart());
      return yield* resultOf(proposed, yield* makeCall(proposed));
    },
    *callAsync(callee, input) {
      const { number, invocation } = yield* proposeCall(callee, input, undefined, true);
      if (!steps.results.has(number)) yield* callAsync(callee, inEnvelope(invocation));
    },
    *callAll(calls) {
      const proposed = [];
      for (const [callee, input] of calls) proposed.push(yield* proposeCall(callee, input, ownPart()));
      const returned = yield* all(proposed.map(makeCall));
      const results = [];
      for (const [i, each] of proposed.entries()) results.push(yield* resultOf(each, returned[i]!));
      return results;
    },
    *transaction(body) {
      // A part of the one that it takes part in.
      if (current !== undefined) return yield* body();
      const id = idOf(instance, "transaction", begun.length);
      begun.push(id);
      current = id;
      try {
        const value = yield* body();
        current = undefined;
        yield* end({ id, task: "commit" });
        return value;
      } catch (error) {
        if (!(error instanceof TransactionAborted)) throw error;
        current = undefined;
        yield* end({ id, task: "abort" });
        return undefined;
      }
    },
  };
  return { steps, workflow, end, transactions: () => begun };
}
