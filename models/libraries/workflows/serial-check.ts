/**
 * Checks generated programs (fuzz-programs.ts) against a serial execution. It turns the programs and their
 * results into atomic units, for which serial-search.ts looks for an order.
 */

import type { Tables, Update } from "../../stores/items.ts";
import { latestRow, type ReportViolation } from "./effect-checks.ts";
import {
  FINISHED_TABLE,
  type Finished,
  GROUPS,
  type ItemStep,
  KEYS,
  type ProgramStep,
  tableOf,
  type Written,
} from "./fuzz-programs.ts";
import { type SearchResult, searchSerialOrder, type Unit } from "./serial-search.ts";

/** By item, the names of the programs' writes that the store has applied, in order. */
export type AppliedWrites = Map<string, string[]>;

const itemName = (table: string, key: string | number): string => `${table}/${key}`;

/** Records a successful update of the store, if it is a write of a generated program. */
export function noteUpdate(applied: AppliedWrites, { table, key, set, setFields }: Update): void {
  const name = ((set?.V ?? setFields?.V) as Partial<Written> | undefined)?.by;
  if (typeof name !== "string") return;
  const names = applied.get(itemName(table, key)) ?? [];
  // Beldi copies a value into each new row. A write that is really repeated shows in the values.
  if (!names.includes(name)) applied.set(itemName(table, key), [...names, name]);
}

/** Call this only after all workflows have finished. Returns the verdict on each group of programs. */
export function checkPrograms(
  tables: Tables,
  applied: AppliedWrites,
  reportViolation: ReportViolation,
): SearchResult["verdict"][] {
  const finished = new Map(valuesOf<Finished>(tables, FINISHED_TABLE));
  // A hand-written case can name any group, or none.
  const groups = new Set([...Array(GROUPS).keys(), ...Array.from(finished.values(), ({ group }) => group)]);
  return Array.from(groups, (group) => {
    const own = (["plain", "locked", "own"] as const).map((kind) => tableOf(kind, group));
    const final = new Map(
      own.flatMap((table) =>
        valuesOf<Written>(tables, table).map(([key, value]) => [itemName(table, key), value]),
      ),
    );
    const units = unitsOf(finished, group, reportViolation);
    const known = new Set(units.flatMap(({ writes }) => writes.map(({ name }) => name)));
    const stray = [...final.keys()].flatMap((item) => applied.get(item) ?? []).find((by) => !known.has(by));
    if (stray !== undefined) {
      reportViolation(
        "serial",
        `the write of step ${stray} was applied, but its transaction aborted or its program did not finish`,
      );
      return "impossible";
    }
    const result = searchSerialOrder({ units, applied, final });
    if (result.verdict === "impossible") {
      const { stuck } = result;
      const reason =
        stuck.length === 0
          ? "every order that explains their results ends with other values"
          : `the longest order cannot continue with step ${stuck.slice(0, 3).join(" or ")}`;
      reportViolation("serial", `no serial execution explains the programs on ${own.join(", ")}: ${reason}`);
    }
    return result.verdict;
  });
}

function valuesOf<Value>(tables: Tables, table: string): (readonly [key: string, value: Value])[] {
  return [...(tables.get(table)?.keys() ?? [])].flatMap((key) => {
    const value = latestRow(tables, table, key)?.V as Value | undefined;
    return value === undefined ? [] : [[key, value] as const];
  });
}

/** Where a list of steps runs. */
interface Context {
  readonly name: string;
  readonly owner: string;
  /** The units that precede the steps in program order. */
  readonly after: readonly Unit[];
  /** The unit of the enclosing transaction. */
  readonly transaction: Unit | undefined;
}

function unitsOf(
  finished: ReadonlyMap<string, Finished>,
  group: number,
  reportViolation: ReportViolation,
): Unit[] {
  const units: Unit[] = [];
  const plainItems = Array.from({ length: KEYS }, (_, key) => itemName(tableOf("plain", group), key));

  /** Adds the units of some steps, and returns the last of them. `results` is null in an aborted transaction. */
  function addSteps(steps: readonly ProgramStep[], results: unknown, context: Context): readonly Unit[] {
    let { after } = context;
    for (const [i, step] of steps.entries()) {
      const result = results === null ? null : (results as readonly unknown[])[i];
      const name = `${context.name}.${i}`;
      after = addStep(step, result, { ...context, name, after }, results !== null);
    }
    return after;
  }

  function addStep(step: ProgramStep, result: unknown, context: Context, hasRun: boolean): readonly Unit[] {
    const { name, after, transaction } = context;
    const newUnit = (): Unit => ({ name, after, reads: [], writes: [] });
    const added = (unit: Unit): readonly Unit[] => {
      units.push(unit);
      return [unit];
    };
    switch (step.op) {
      case "read":
      case "write":
      case "change": {
        const unit = transaction ?? newUnit();
        addAccess(unit, step, result, context);
        return transaction === undefined ? added(unit) : after;
      }
      case "scan":
        return added({ ...newUnit(), scan: { items: plainItems, values: result as readonly Written[] } });
      case "abort":
        if (hasRun) reportViolation("whole", `a transaction committed, although its step ${name} aborted it`);
        return after;
      case "transaction": {
        const unit = transaction ?? newUnit();
        addSteps(step.steps, result, { ...context, transaction: unit });
        return transaction === undefined && result !== null ? added(unit) : after;
      }
      case "call":
        return addSteps(step.steps, result, context);
      case "callAll": {
        const lasts = step.branches.flatMap((steps, i) =>
          addSteps(steps, hasRun ? (result as readonly unknown[])[i] : null, {
            ...context,
            name: `${name}.${i}`,
          }),
        );
        return [...new Set(lasts)];
      }
      case "callAsync": {
        // The callee is no part of a transaction. An aborted one may or may not have reached the call.
        const callee = finished.get(name);
        if (callee !== undefined)
          addSteps(step.steps, callee.results, { ...context, transaction: undefined });
        else if (hasRun) reportViolation("ended", `the asynchronous call of step ${name} did not finish`);
        return after;
      }
    }
  }

  function addAccess({ reads, writes }: Unit, step: ItemStep, result: unknown, context: Context): void {
    const { name, owner } = context;
    const item = itemName(tableOf(step.table, group), step.table === "own" ? owner : step.key);
    if (step.op === "read") reads.push({ item, value: (result as Written | null) ?? undefined });
    else if (step.op === "write") writes.push({ item, name, n: step.n, onlyIf: step.onlyIf });
    else writes.push({ item, name, n: undefined, onlyIf: undefined });
  }

  for (const { name, owner, steps, results, isAsync, group: its } of finished.values())
    if (its === group && isAsync !== true)
      addSteps(steps, results, { name, owner, after: [], transaction: undefined });
  return units;
}
