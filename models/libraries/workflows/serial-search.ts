/**
 * Searches for a serial execution on plain maps that explains what concurrent programs saw and left behind. It
 * shares no code with the workflow libraries or the store.
 *
 * Two facts keep the search short. Every write has a unique name, which it leaves in the item, so a read tells
 * which write it followed. And the order in which the store applied an item's writes is known.
 */

import type { OnlyIf } from "./api.ts";
import type { Written } from "./fuzz-programs.ts";

export interface Write {
  readonly item: string;
  readonly name: string;
  /** The new value of the field `n`. Undefined adds 1 to it. */
  readonly n: number | undefined;
  readonly onlyIf: OnlyIf | undefined;
}

/** A committed transaction, or one operation outside a transaction. All its reads precede its writes. */
export interface Unit {
  readonly name: string;
  /** The units that precede this one in program order. */
  readonly after: readonly Unit[];
  readonly reads: { readonly item: string; readonly value: Written | undefined }[];
  readonly writes: Write[];
  /** For a scan, the items of its table and the values that it returned. */
  readonly scan?: { readonly items: readonly string[]; readonly values: readonly Written[] };
}

export interface Execution {
  readonly units: readonly Unit[];
  /** By item, the names of the writes that the store applied, in order. */
  readonly applied: ReadonlyMap<string, readonly string[]>;
  readonly final: ReadonlyMap<string, Written>;
}

export type SearchResult =
  | { readonly verdict: "serial" | "unknown" }
  /** `stuck` lists the units that could not follow the longest order. If it is empty, the final values differ. */
  | { readonly verdict: "impossible"; readonly stuck: readonly string[] };

interface State {
  readonly values: ReadonlyMap<string, Written>;
  /** By item, how many of its applied writes have run. */
  readonly positions: ReadonlyMap<string, number>;
}

const STATES_MAX = 3_000;

export function searchSerialOrder(execution: Execution, statesMax = STATES_MAX): SearchResult {
  const { units, applied, final } = execution;
  const appliedNames = new Set([...applied.values()].flat());
  const readers = readersOf(units);
  const users = usersOf(units);
  const done = new Set<Unit>();
  const visited = new Set<string>();
  let longest = { length: -1, stuck: [] as string[] };

  /** Returns the state after a unit, or undefined if the unit cannot be next. */
  function execute(unit: Unit, before: State): State | undefined {
    if (!sawValues(unit, before.values)) return undefined;
    let state = before;
    for (const write of unit.writes) {
      const { item, name } = write;
      const old = state.values.get(item);
      const isApplied = appliedNames.has(name);
      if (!holds(write.onlyIf, old)) {
        if (isApplied) return undefined;
        continue;
      }
      // A write that the store never applied can still have its place, just before one that overwrites it.
      const position = state.positions.get(item) ?? 0;
      if (isApplied && applied.get(item)?.[position] !== name) return undefined;
      // No value ever returns, so all its readers must have run.
      if (readers.get(old?.by ?? item)?.some((each) => each !== unit && !done.has(each))) return undefined;
      state = {
        values: new Map(state.values).set(item, { by: name, n: write.n ?? (old?.n ?? 0) + 1 }),
        positions: new Map(state.positions).set(item, position + Number(isApplied)),
      };
    }
    return state;
  }

  /** Whether every other user of the items that a unit writes has run or follows the unit in program order. */
  const isUncontended = (unit: Unit): boolean =>
    unit.writes.every(({ item }) =>
      users.get(item)!.every((other) => other === unit || done.has(other) || follows(other, unit)),
    );

  /** Returns true if the state leads to a solution, or if the search has run out of states. */
  function search(state: State): boolean {
    const key = `${units.map((unit) => Number(done.has(unit))).join("")} ${textOf(state.values)}`;
    if (visited.has(key)) return false;
    if (visited.add(key).size > statesMax) return true;
    const ready = units.filter((unit) => !done.has(unit) && unit.after.every((each) => done.has(each)));
    if (done.size > longest.length) longest = { length: done.size, stuck: ready.map(({ name }) => name) };
    if (ready.length === 0) return textOf(state.values) === textOf(final);
    const moves = ready.flatMap((unit) => {
      const next = execute(unit, state);
      return next === undefined ? [] : [{ unit, next }];
    });
    // A unit that affects no other loses nothing by running now, so the alternatives need no search.
    const harmless = moves.find(({ unit, next }) => next === state || isUncontended(unit));
    // Writes that the store did not apply rarely take effect, so they are tried last.
    const isUnapplied = ({ writes }: Unit) => Number(!writes.some(({ name }) => appliedNames.has(name)));
    moves.sort((one, other) => isUnapplied(one.unit) - isUnapplied(other.unit));
    for (const { unit, next } of harmless === undefined ? moves : [harmless]) {
      done.add(unit);
      if (search(next)) return true;
      done.delete(unit);
    }
    return false;
  }

  if (!search({ values: new Map(), positions: new Map() }))
    return { verdict: "impossible", stuck: longest.stuck };
  return { verdict: visited.size > statesMax ? "unknown" : "serial" };
}

function holds(onlyIf: OnlyIf | undefined, value: Written | undefined): boolean {
  switch (onlyIf?.is) {
    case undefined:
      return true;
    case "absent":
      return value === undefined;
    case "present":
      return value !== undefined;
    case "equal":
      return value?.n === onlyIf.value;
    case "below":
      return value === undefined || value.n < (onlyIf.value as number);
  }
}

function sawValues({ reads, scan }: Unit, values: State["values"]): boolean {
  if (!reads.every(({ item, value }) => isEqual(value, values.get(item)))) return false;
  if (scan === undefined) return true;
  const present = scan.items.flatMap((item) => values.get(item) ?? []);
  return (
    present.length === scan.values.length &&
    present.every((value) => scan.values.some((each) => isEqual(each, value)))
  );
}

const isEqual = (one: Written | undefined, other: Written | undefined): boolean =>
  one?.by === other?.by && one?.n === other?.n;

const textOf = (values: State["values"]): string =>
  [...values]
    .map(([item, { by, n }]) => `${item} ${by} ${n}`)
    .sort()
    .join();

const follows = (later: Unit, earlier: Unit): boolean =>
  later.after.some((each) => each === earlier || follows(each, earlier));

/** Returns the units that saw each value, by the name of its write. An absent value has the name of its item. */
function readersOf(units: readonly Unit[]): ReadonlyMap<string, readonly Unit[]> {
  const itemOf = new Map(units.flatMap(({ writes }) => writes.map(({ name, item }) => [name, item])));
  return indexBy(units, ({ reads, scan = { items: [], values: [] } }) => [
    ...reads.map(({ item, value }) => value?.by ?? item),
    ...scan.items.map((item) => scan.values.find(({ by }) => itemOf.get(by) === item)?.by ?? item),
  ]);
}

/** Returns the units that read or write each item. */
const usersOf = (units: readonly Unit[]): ReadonlyMap<string, readonly Unit[]> =>
  indexBy(units, ({ reads, writes, scan }) => [
    ...[...reads, ...writes].map(({ item }) => item),
    ...(scan?.items ?? []),
  ]);

function indexBy(units: readonly Unit[], keysOf: (unit: Unit) => readonly string[]): Map<string, Unit[]> {
  const index = new Map<string, Unit[]>();
  for (const unit of units) for (const key of keysOf(unit)) index.set(key, [...(index.get(key) ?? []), unit]);
  return index;
}
