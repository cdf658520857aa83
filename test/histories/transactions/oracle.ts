/**
 * Decides every isolation level from its definition, by brute force. It shares no code with the checker.
 *
 * A history satisfies a level if some choice of outcomes for its unknown transactions and some commit order
 * satisfy the level's definition. The commit order gives the version order of every key. The definitions are
 * those of Adya (1999), Bailis et al. (2013) and Cerone et al. (2015).
 */

import type { ConsistencyModel, Transaction } from "../../../api/histories.ts";

/** A read of the initial state (`from` is -1) or of another transaction's write. */
interface Read {
  readonly key: unknown;
  readonly from: number;
  /** Position within its transaction. */
  readonly step: number;
}

/** Committed transactions in commit order. A transaction is named by its position in that order. */
interface Execution {
  readonly order: readonly Transaction[];
  readonly reads: readonly (readonly Read[])[];
}

type Relation = (a: number, b: number) => boolean;
type Time = (a: Transaction, b: Transaction) => boolean;

const never: Time = () => false;
const realtime: Time = (a, b) => a.outcome === "ok" && a.returned < b.invoked;
const session: Time = (a, b) => a.process === b.process && realtime(a, b);

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
const text = (value: unknown): string => JSON.stringify(value);

function* permutations<T>(items: readonly T[]): Generator<T[]> {
  if (items.length === 0) yield [];
  for (const [at, item] of items.entries()) {
    for (const rest of permutations(items.toSpliced(at, 1))) yield [item, ...rest];
  }
}

function subsets<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]];
  return subsets(items.slice(1)).flatMap((rest) => [rest, [items[0]!, ...rest]]);
}

const writesOf = ({ operations }: Transaction, key: unknown, end = operations.length) =>
  operations.slice(0, end).filter((step) => step[0] !== "r" && step[1] === key);

const observedReads = ({ operations, outcome }: Transaction) =>
  outcome === "ok" ? [...operations.entries()].filter(([, [kind]]) => kind === "r") : [];

/** The value of a key after some writes. An empty list is null. */
function valueAfter(start: unknown, writes: Transaction["operations"]): unknown {
  return writes.reduce(
    (value, [kind, , written]) => (kind === "w" ? written : [...((value as unknown[]) ?? []), written]),
    start,
  );
}

const normal = (value: unknown): unknown => (Array.isArray(value) && value.length === 0 ? null : value);

/** Resolves each read to a version. Undefined if a read returns an aborted, intermediate or later write. */
function executionOf(order: readonly Transaction[]): Execution | undefined {
  const reads: Read[][] = [];
  for (const [position, transaction] of order.entries()) {
    reads.push([]);
    for (const [step, [, key, value]] of observedReads(transaction)) {
      const versionAt = (end: number) =>
        valueAfter(
          null,
          order.slice(0, end).flatMap((each) => writesOf(each, key)),
        );
      const isValue = (version: unknown) => text(version) === text(normal(value));
      const own = writesOf(transaction, key, step);
      if (own.some((_, at) => isValue(valueAfter(versionAt(position), own.slice(0, at + 1))))) continue;
      const end = range(position + 1).find((each) => isValue(versionAt(each)));
      if (end === undefined) return undefined;
      reads[position]!.push({ key, from: end - 1, step });
    }
  }
  return { order, reads };
}

/**
 * Read uncommitted only requires one order of the writes: the committed appends in each read agree with it.
 */
function hasWriteOrder(order: readonly Transaction[], all: readonly Transaction[]): boolean {
  return all.flatMap(observedReads).every(([, [, key, value]]) => {
    if (!Array.isArray(value)) return true;
    const appendsOf = (some: readonly Transaction[]) =>
      some.flatMap((each) => writesOf(each, key)).map((step) => step[2]);
    const committed = appendsOf(order);
    const aborted = appendsOf(all.filter(({ outcome }) => outcome === "failed"));
    return value.filter((each) => !aborted.includes(each)).every((each, at) => each === committed[at]);
  });
}

/**
 * Cerone's INT: a read returns the transaction's previous read of the key, changed by its writes since then.
 */
const isInternallyConsistent = ({ order }: Execution): boolean =>
  order.every((transaction) =>
    observedReads(transaction).every(([step, [, key, value]]) => {
      const before = transaction.operations.slice(0, step).filter((each) => each[1] === key);
      const lastRead = before.findLastIndex(([kind]) => kind === "r");
      const writes = before.slice(lastRead + 1);
      if (lastRead >= 0)
        return text(normal(value)) === text(valueAfter(normal(before[lastRead]![2]), writes));
      if (writes.length === 0) return true;
      const own = valueAfter(null, writes);
      return text(Array.isArray(own) ? ((value as unknown[]) ?? []).slice(-own.length) : value) === text(own);
    }),
  );

const writes = ({ order }: Execution, position: number, key: unknown): boolean =>
  writesOf(order[position]!, key).length > 0;

const conflict = (execution: Execution, a: number, b: number): boolean =>
  execution.order[a]!.operations.some(([kind, key]) => kind !== "r" && writes(execution, b, key));

/** Whether a read returns the newest version among the visible transactions. */
const readsNewest = (execution: Execution, { key, from }: Read, visible: readonly number[]): boolean =>
  from === Math.max(-1, ...visible.filter((each) => writes(execution, each, key)));

interface Axioms {
  readonly transitive?: boolean;
  readonly prefix?: boolean;
  readonly noConflict?: boolean;
  readonly total?: boolean;
  readonly time?: Time;
}

/** Cerone's framework: tries every visibility relation within the commit order. */
const visibility =
  ({ transitive, prefix, noConflict, total, time = never }: Axioms) =>
  (execution: Execution): boolean => {
    const { order, reads } = execution;
    const extend = (chosen: readonly number[][]): boolean => {
      const position = chosen.length;
      if (position === order.length) return true;
      const earlier = range(position);
      const mustSee = (each: number) =>
        total || time(order[each]!, order[position]!) || (noConflict && conflict(execution, each, position));
      return subsets(earlier).some(
        (visible) =>
          earlier.every((each) => visible.includes(each) || !mustSee(each)) &&
          (!prefix || visible.every((each, at) => each === at)) &&
          (!transitive || visible.every((each) => chosen[each]!.every((one) => visible.includes(one)))) &&
          reads[position]!.every((read) => readsNewest(execution, read, visible)) &&
          extend([...chosen, visible]),
      );
    };
    return respects(order, time) && isInternallyConsistent(execution) && extend([]);
  };

const respects = (order: readonly Transaction[], time: Time): boolean =>
  order.every((a, at) => order.slice(0, at).every((b) => !time(a, b)));

/** Adya's direct serialization graph. */
function graphOf(execution: Execution) {
  const all = range(execution.order.length);
  const nextWriter = (key: unknown, after: number) =>
    all.find((each) => each > after && writes(execution, each, key));
  const ww: Relation = (a, b) =>
    execution.order[a]!.operations.some(([kind, key]) => kind !== "r" && nextWriter(key, a) === b);
  const wr: Relation = (a, b) => execution.reads[b]!.some(({ from }) => from === a);
  const rw: Relation = (a, b) =>
    a !== b && execution.reads[a]!.some(({ key, from }) => nextWriter(key, from) === b);
  const reaches = (edge: Relation, from: number, to: number, among = all): boolean => {
    const reached = new Set([from]);
    for (const a of reached) for (const b of among) if (edge(a, b)) reached.add(b);
    return reached.has(to);
  };
  const depends: Relation = (a, b) => ww(a, b) || wr(a, b);
  /** Whether an rw edge closes a cycle with a path of such edges. */
  const hasCycle = (edge: Relation, among = all): boolean =>
    among.some((a) => among.some((b) => rw(a, b) && reaches(edge, b, a, among)));
  const any: Relation = (a, b) => depends(a, b) || rw(a, b);
  return { all, nextWriter, depends, any, reaches, hasCycle };
}

/** PL-2+: no G-single. */
function consistentView(execution: Execution): boolean {
  const { hasCycle, depends } = graphOf(execution);
  return isInternallyConsistent(execution) && !hasCycle(depends);
}

/** PL-2.99: no G2-item. */
function repeatableRead(execution: Execution): boolean {
  const { hasCycle, any } = graphOf(execution);
  return isInternallyConsistent(execution) && !hasCycle(any);
}

/** PL-3U: no cycle among the transactions that write plus any one other transaction. */
function updateSerializable(execution: Execution): boolean {
  const { all, hasCycle, any } = graphOf(execution);
  const updaters = all.filter((each) => conflict(execution, each, each));
  return isInternallyConsistent(execution) && all.every((each) => !hasCycle(any, [...updaters, each]));
}

/** PL-CS: no cycle of one rw edge and ww edges on a single key. */
const cursorStability = (execution: Execution): boolean =>
  execution.reads.every((reads, position) =>
    reads.every(
      ({ key, from }) =>
        !writes(execution, position, key) || graphOf(execution).nextWriter(key, from) === position,
    ),
  );

/** PL-2L: a read does not miss a transaction that an earlier read of the same transaction depends on. */
function monotonicView(execution: Execution): boolean {
  const { nextWriter, reaches, depends } = graphOf(execution);
  return execution.reads.every((reads) =>
    reads.every(({ key, from }, at) => {
      const missed = nextWriter(key, from);
      return missed === undefined || reads.slice(0, at).every((read) => !reaches(depends, missed, read.from));
    }),
  );
}

/** PL-MSR: each read sees a prefix of the commit order, and a transaction's prefixes never shrink. */
const monotonicSnapshotRead = (execution: Execution): boolean =>
  execution.reads.every((reads) =>
    reads.every((read, at) =>
      readsNewest(execution, read, range(1 + Math.max(...reads.slice(0, at + 1).map(({ from }) => from)))),
    ),
  );

/** Once a transaction has seen a write of another, its later reads see all writes of that one. */
const monotonicAtomicView = (execution: Execution): boolean =>
  execution.reads.every((reads) =>
    reads.every((read, at) =>
      readsNewest(
        execution,
        read,
        reads
          .slice(0, at + 1)
          .map(({ from }) => from)
          .filter((from) => from >= 0),
      ),
    ),
  );

/** Runs the transactions one after another and compares the reads. */
function runsSerially({ order }: Execution): boolean {
  const state = new Map<unknown, unknown>();
  return order.every(({ operations, outcome }) =>
    operations.every((step) => {
      const [kind, key, value] = step;
      if (kind === "r") return outcome !== "ok" || text(normal(value)) === text(state.get(key) ?? null);
      state.set(key, valueAfter(state.get(key), [step]));
      return true;
    }),
  );
}

const snapshot = { prefix: true, noConflict: true };

const UNCOMMITTED = {
  "read-uncommitted": never,
  "strong-session-read-uncommitted": session,
  "strong-read-uncommitted": realtime,
};

const COMMITTED: Record<
  Exclude<ConsistencyModel, keyof typeof UNCOMMITTED>,
  (execution: Execution) => boolean
> = {
  "read-committed": () => true,
  "strong-session-read-committed": ({ order }) => respects(order, session),
  "strong-read-committed": ({ order }) => respects(order, realtime),
  "cursor-stability": cursorStability,
  "monotonic-view": monotonicView,
  "monotonic-snapshot-read": monotonicSnapshotRead,
  "monotonic-atomic-view": monotonicAtomicView,
  "consistent-view": consistentView,
  // G-SIb adds start dependencies to G-single. Clients see no start points, so the scheduler may have none.
  "forward-consistent-view": consistentView,
  "update-serializable": updateSerializable,
  "repeatable-read": repeatableRead,
  "read-atomic": visibility({}),
  "update-atomic": visibility({ noConflict: true }),
  "causal-cerone": visibility({ transitive: true }),
  "parallel-snapshot-isolation": visibility({ transitive: true, noConflict: true }),
  prefix: visibility({ prefix: true }),
  "snapshot-isolation": visibility(snapshot),
  "strong-session-snapshot-isolation": visibility({ ...snapshot, time: session }),
  "strong-snapshot-isolation": visibility({ ...snapshot, time: realtime }),
  "view-serializable": runsSerially,
  serializable: visibility({ total: true }),
  "strong-session-serializable": visibility({ total: true, time: session }),
  "strict-serializable": visibility({ total: true, time: realtime }),
};

/** Returns every level that the history satisfies. */
export function satisfiedLevels(transactions: readonly Transaction[]): Set<string> {
  const satisfied = new Set<string>();
  const committed = transactions.filter(({ outcome }) => outcome === "ok");
  for (const maybe of subsets(transactions.filter(({ outcome }) => outcome === "unknown"))) {
    for (const order of permutations([...committed, ...maybe])) {
      if (!hasWriteOrder(order, transactions)) continue;
      for (const [level, time] of Object.entries(UNCOMMITTED))
        if (respects(order, time)) satisfied.add(level);
      const execution = executionOf(order);
      if (execution === undefined) continue;
      for (const [level, holds] of Object.entries(COMMITTED)) {
        if (!satisfied.has(level) && holds(execution)) satisfied.add(level);
      }
    }
  }
  return satisfied;
}
