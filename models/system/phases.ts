/**
 * Names the segments of an operation's critical path (sim/trace/critical-path.ts) in a model's own terms. For
 * each message kind and timer, a model names the transit, the step that handles it, and any wait.
 */

import type { Tagged, TimerName } from "../../sim/machine.ts";
import type { Part } from "../../sim/trace/critical-path.ts";
import type { InputKind } from "../../sim/trace/records.ts";
import type { CausalDependency } from "../../sim/trace/search.ts";

export interface PhaseRow {
  /** Restricts the row to processes of this role. A row without `at` must come last. */
  readonly at?: string;
  /** The name of the transit to the process, including the wait for a thread there. */
  readonly way: string;
  /** The name of the step that handles the input. Default: `way`. */
  readonly step?: string;
  /**
   * The name of the wait for this input: a timer's delay, or the time for which an earlier input was held.
   */
  readonly waiting?: string;
  /** Overrides `waiting`, by the kind of the held input. */
  readonly waitingWith?: Readonly<Record<string, string>>;
  /** The message kinds and timers that the process may have received earlier and held until this step. */
  readonly takesUp?: readonly TimerName[];
  /**
   * The message kinds by which a held input continues (`sends`) and is answered (`answers`). See
   * `CausalDependency` in sim/trace/search.ts.
   */
  readonly sends?: readonly TimerName[];
  readonly answers?: readonly TimerName[];
}

/**
 * Rows by message kind or timer name. A timer such as `retry 17` uses the key `retry`. A numeric timer uses
 * `#` and the role, such as `#client`.
 */
export type PhaseTable = Readonly<Record<string, PhaseRow | readonly PhaseRow[]>>;

export interface Phases {
  /** For `TraceOptions.keyOf`. */
  readonly keyOf: (message: Tagged) => number | undefined;
  /**
   * Returns the name of a segment. For a wait, `waits` is the earlier message or timer that is being held.
   */
  phaseOf(role: string, kind: InputKind, name: TimerName, part: Part, waits?: TimerName): string;
  dependencyOf(role: string, kind: InputKind, name: TimerName): CausalDependency | undefined;
}

/** The segments that belong to the step itself, and those that are waits. All others count as transit. */
const OF_STEP: ReadonlySet<Part> = new Set<Part>(["wakeUp", "cpu", "diskRead"]);
const OF_WAIT: ReadonlySet<Part> = new Set<Part>(["timer", "sync", "waiting"]);

export const LATE = "delay in the load generator";
export const UNKNOWN = "before the trace began";
const START = "process start-up";

export function createPhases(table: PhaseTable, keyOf: Phases["keyOf"]): Phases {
  const rowOf = (role: string, kind: InputKind, name: TimerName): PhaseRow | undefined => {
    if (kind === "start") return { way: START };
    const row = table[rowKey(role, name)];
    if (row === undefined || !Array.isArray(row)) return row as PhaseRow | undefined;
    return (row as readonly PhaseRow[]).find(({ at }) => at === undefined || at === role);
  };
  const known = new Map<PhaseRow, CausalDependency>();
  return {
    keyOf,
    phaseOf(role, kind, name, part, waits = "") {
      if (part === "late") return LATE;
      if (part === "unknown") return UNKNOWN;
      const row = rowOf(role, kind, name);
      if (row === undefined) return kind === "message" ? String(name) : `timer ${name}`;
      if (OF_WAIT.has(part)) return row.waitingWith?.[waits] ?? row.waiting ?? row.way;
      return OF_STEP.has(part) ? (row.step ?? row.way) : row.way;
    },
    dependencyOf(role, kind, name) {
      const row = rowOf(role, kind, name);
      if (row?.takesUp === undefined) return undefined;
      let takesUp = known.get(row);
      if (takesUp === undefined) known.set(row, (takesUp = takesUpOf(row, row.takesUp)));
      return takesUp;
    },
  };
}

function takesUpOf({ sends, answers }: PhaseRow, of: readonly TimerName[]): CausalDependency {
  return {
    of: new Set(of),
    ...(sends === undefined ? {} : { sends: new Set(sends) }),
    ...(answers === undefined ? {} : { answers: new Set(answers) }),
  };
}

function rowKey(role: string, name: TimerName): string {
  if (typeof name === "number") return `#${role}`;
  const space = name.indexOf(" ");
  return space < 0 ? name : name.slice(0, space);
}
