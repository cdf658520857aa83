/**
 * Dependencies between transactions on registers. A read identifies the writer of its value, but a write does
 * not show which version it replaced. Only two facts are certain: every version follows the initial one, and
 * from read committed upwards, a write follows the version that its transaction read first (otherwise the two
 * transactions form a G1c cycle). version-order.ts has further orders that a user may assume.
 */

import type { AnomalyName } from "./anomalies.ts";
import type { AnomalyFindings } from "./findings.ts";
import { type Edges, RW, WR, WW } from "./graph.ts";
import { INITIAL, type KeyedSteps } from "./keys.ts";
import { RegisterChecks } from "./register-checks.ts";
import { FAILED, OK } from "./table.ts";
import { type Access, successions, type VersionOrder, withinTransactions } from "./version-order.ts";

/** Adds dependencies to `edges`. Returns the keys that are taken to start with a value other than null. */
export function addRegisterOrder(
  keyed: KeyedSteps,
  edges: Edges,
  findings: AnomalyFindings<AnomalyName>,
  assumed: readonly VersionOrder[],
): Map<number, unknown> {
  const { table, owners } = keyed;
  const initialValues = new Map<number, unknown>();
  for (let key = 0; key < table.keyNames.length; key++) {
    const writers = keyed.writersOf(key);
    const initial = initialOf(keyed, key, writers);
    if (initial !== null) initialValues.set(key, initial);
    const checks = new RegisterChecks(keyed, key, writers, initial, findings);
    const accesses = accessesOf(keyed, key, writers, initial, checks);
    if (keyed.ambiguous.has(key)) continue;
    const readers = addReads(keyed, key, writers, initial, edges);
    const all = accesses.filter(({ write }) => write !== undefined).map(({ transaction }) => transaction);
    if (all.length > 0) addVersion([], readers.get(INITIAL) ?? [], all, edges);
    const ordered = successions(accesses, table, assumed, checks.reportCyclicVersions.bind(checks));
    // Without an assumption there are no ww edges, since read uncommitted allows any order of the writes.
    const isAssumed = ordered.length > 0;
    const following = new Map<number, Set<number>>();
    for (const [before, after] of isAssumed ? ordered : withinTransactions(accesses)) {
      if (before === INITIAL) continue;
      following.set(before, (following.get(before) ?? new Set()).add(owners[after]!));
    }
    for (const [version, writersAfter] of following) {
      const writer = owners[version]!;
      const sources = isAssumed && table.outcomes[writer] !== FAILED ? [writer] : [];
      addVersion(sources, readers.get(version) ?? [], [...writersAfter], edges);
    }
  }
  return initialValues;
}

/** The writer and the readers of a version precede the writers of later versions. */
function addVersion(
  writers: readonly number[],
  readers: readonly number[],
  following: readonly number[],
  edges: Edges,
): void {
  edges.addAll([...writers, ...readers], [...writers.map(() => WW), ...readers.map(() => RW)], following);
}

/** Infers a register's initial value: the only value that was read but never written, or else `null`. */
function initialOf(keyed: KeyedSteps, key: number, writers: ReadonlyMap<unknown, number>): unknown {
  const { writes, values } = keyed.table;
  let initial: unknown;
  for (const step of keyed.of(key)) {
    const value = values[step];
    if (writes[step] === 1 || value === initial || writers.has(value)) continue;
    if (initial !== undefined) return null;
    initial = value;
  }
  return initial ?? null;
}

/**
 * Returns the external read and the final write of each transaction that accessed the key and did not abort.
 */
function accessesOf(
  keyed: KeyedSteps,
  key: number,
  writers: ReadonlyMap<unknown, number>,
  initial: unknown,
  checks: RegisterChecks,
): Access[] {
  const { table, owners } = keyed;
  const { outcomes, writes, values } = table;
  const steps = keyed.of(key);
  const accesses: Access[] = [];
  for (let from = 0, to = 0; from < steps.length; from = to) {
    const transaction = owners[steps[from]!]!;
    let write: number | undefined;
    for (; to < steps.length && owners[steps[to]!] === transaction; to++) {
      if (writes[steps[to]!] === 1) write = steps[to]!;
    }
    if (outcomes[transaction] === FAILED) continue;
    const first = steps[from]!;
    const value = values[first];
    const read = writes[first] === 1 ? undefined : value === initial ? INITIAL : writers.get(value);
    const access = { transaction, read, write };
    if (outcomes[transaction] === OK) checks.check(access, steps.subarray(from, to));
    accesses.push(access);
  }
  return accesses;
}

/** Adds a wr edge for every read of another transaction's write. Returns the readers of each version. */
function addReads(
  keyed: KeyedSteps,
  key: number,
  writers: ReadonlyMap<unknown, number>,
  initial: unknown,
  edges: Edges,
): Map<number, number[]> {
  const { table, owners, sources } = keyed;
  const readers = new Map<number, number[]>();
  for (const step of keyed.of(key)) {
    if (table.writes[step] === 1) continue;
    const reader = owners[step]!;
    const version = table.values[step] === initial ? INITIAL : writers.get(table.values[step]);
    if (version === undefined) continue;
    const writer = version === INITIAL ? INITIAL : owners[version]!;
    if (writer === reader) continue;
    sources[step] = writer;
    const others = readers.get(version);
    if (others === undefined) readers.set(version, [reader]);
    else if (others.at(-1) === reader) continue;
    else others.push(reader);
    if (writer !== INITIAL && table.outcomes[writer] !== FAILED) edges.add(writer, reader, WR);
  }
  return readers;
}
