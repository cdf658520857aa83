/**
 * Optional assumptions about the version order of a register, named as in Elle. Each holds only for some
 * systems, so the user must enable it.
 */

import { componentsOf, membersOf } from "./components.ts";
import { word } from "./findings.ts";
import { Edges, WW } from "./graph.ts";
import { INITIAL } from "./keys.ts";
import { OK, type TransactionTable } from "./table.ts";
import { byInvocation } from "./time.ts";

/**
 * A guarantee about the order of a register's versions:
 *
 * - `wfr-keys` (writes follow reads): a transaction's write follows the version of the key that it read.
 * - `sequential-keys`: the versions of a key follow the order in which each process accessed them.
 * - `linearizable-keys`: the versions of a key follow the real-time order of all accesses.
 */
export type VersionOrder = "wfr-keys" | "sequential-keys" | "linearizable-keys";

/** Validates the name of a version order. Throws if it is unknown. */
export function versionOrderOf(name: string): VersionOrder {
  if (Object.hasOwn(SUCCESSIONS, name)) return name as VersionOrder;
  throw new Error(`${word(name)} is not a version order. Choose from ${Object.keys(SUCCESSIONS).join(", ")}`);
}

/**
 * One transaction's externally visible access to a register: its first read, unless it wrote before that, and
 * its last write.
 */
export interface Access {
  readonly transaction: number;
  /**
   * The version that it read. Undefined if it made no external read, or read a value that was never written.
   */
  readonly read: number | undefined;
  /** The version that it installed. */
  readonly write: number | undefined;
}

/** One version that precedes another. A version is the step that wrote it, or `INITIAL`. */
export type Succession = readonly [before: number, after: number];

const SUCCESSIONS: Readonly<
  Record<VersionOrder, (accesses: readonly Access[], table: TransactionTable) => Succession[]>
> = {
  "wfr-keys": withinTransactions,
  "sequential-keys": bySession,
  "linearizable-keys": byTime,
};

/**
 * Returns the version order implied by the assumptions. If an assumption would create a cycle, calls
 * `circular` and skips that assumption.
 */
export function successions(
  accesses: readonly Access[],
  table: TransactionTable,
  assumed: readonly VersionOrder[],
  circular: (order: VersionOrder, versions: readonly number[]) => void,
): readonly Succession[] {
  let all: readonly Succession[] = [];
  for (const order of assumed) {
    const more = [...all, ...SUCCESSIONS[order](accesses, table)];
    const circle = cycleIn(more);
    if (circle === undefined) all = more;
    else circular(order, circle);
  }
  return all;
}

export function withinTransactions(accesses: readonly Access[]): Succession[] {
  return accesses.flatMap(({ read, write }) =>
    read === undefined || write === undefined ? [] : [[read, write] as const],
  );
}

const firstOf = ({ read, write }: Access): number | undefined => read ?? write;
const lastOf = ({ read, write }: Access): number | undefined => write ?? read;

function follows(found: Succession[], before: Access, after: Access): void {
  const from = lastOf(before);
  const to = firstOf(after);
  if (from !== undefined && to !== undefined && from !== to) found.push([from, to]);
}

function bySession(
  accesses: readonly Access[],
  { processes, outcomes, invoked, returned }: TransactionTable,
): Succession[] {
  const found = withinTransactions(accesses);
  const last = new Map<string | number, Access>();
  for (const place of byInvocation(Float64Array.from(accesses, ({ transaction }) => invoked[transaction]!))) {
    const access = accesses[place]!;
    const process = processes[access.transaction]!;
    const before = last.get(process);
    if (before !== undefined && returned[before.transaction]! <= invoked[access.transaction]!) {
      follows(found, before, access);
    }
    if (outcomes[access.transaction] === OK) last.set(process, access);
  }
  return found;
}

function byTime(
  accesses: readonly Access[],
  { outcomes, invoked, returned }: TransactionTable,
): Succession[] {
  const found = withinTransactions(accesses);
  const events = accesses.flatMap((access) => {
    const { transaction } = access;
    const begins = { access, isReturn: false, time: invoked[transaction]! };
    if (outcomes[transaction] !== OK) return [begins];
    return [begins, { access, isReturn: true, time: returned[transaction]! }];
  });
  // At equal times, invocations sort before returns, so that the transactions count as concurrent.
  events.sort((a, b) => a.time - b.time || Number(a.isReturn) - Number(b.isReturn));
  /** The frontier of completed accesses: those that no other completed access follows in real time. */
  let done = new Set<Access>();
  const before = new Map<Access, ReadonlySet<Access>>();
  for (const { access, isReturn } of events) {
    if (isReturn) {
      const followed = before.get(access)!;
      done = new Set([...done].filter((each) => !followed.has(each))).add(access);
      before.delete(access);
    } else {
      for (const each of done) follows(found, each, access);
      before.set(access, done);
    }
  }
  return found;
}

/**
 * Returns versions that form a cycle, if there are any. A version that precedes the initial one counts as a
 * cycle.
 */
function cycleIn(all: readonly Succession[]): readonly number[] | undefined {
  const backToInitial = all.find(([, after]) => after === INITIAL);
  if (backToInitial !== undefined) return backToInitial;
  const versions = [...new Set(all.flat())];
  const numbers = new Map(versions.map((version, number) => [version, number]));
  const edges = new Edges(versions.length);
  for (const [before, after] of all) edges.add(numbers.get(before)!, numbers.get(after)!, WW);
  const components = componentsOf(edges.graph(), WW);
  const { starts, members } = membersOf(components);
  const circle = starts.findIndex((start, component) => starts[component + 1]! - start > 1);
  if (circle < 0) return undefined;
  return Array.from(members.subarray(starts[circle], starts[circle + 1]), (number) => versions[number]!);
}
