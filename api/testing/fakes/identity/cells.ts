/** The variables and private fields in which the fakes of one run have stored wrappers. */

import { type Evaluator, stopWatching, watchCalls } from "./breakpoints.ts";
import { box, evaluate } from "./inspector.ts";
import { mayKeepInVariable } from "./method-source.ts";
import type { Reach } from "./reach.ts";
import type { Originals } from "./replace.ts";

/** A watched call takes about 0.1 ms longer. */
const WATCHED_CALLS_MAX = 1_000;

/** Replaces the value of a variable or a private field with `change(value)`. */
type Cell = (change: (value: unknown) => unknown) => void;

/** The cell has no effect if a class and its base class both declare the name. */
const cellOfField =
  (owner: object, name: string): Cell =>
  (change) => {
    const field = `bokisimBox.value.owner.${name}`;
    box.value = { owner, change };
    // Only the REPL mode lets code outside a class use its private fields.
    evaluate({ expression: `void (${field} = bokisimBox.value.change(${field}))`, replMode: true });
    box.value = undefined;
  };

/** Returns undefined if the function has no such variable, or if it is a constant. */
function cellOfVariable(evaluator: Evaluator, name: string): Cell | undefined {
  try {
    const cell = evaluator(`(bokisimChange) => { ${name} = bokisimChange(${name}); }`) as Cell;
    cell((value) => value);
    return cell;
  } catch {
    return undefined;
  }
}

export class Cells {
  private readonly calls: Evaluator[] = [];
  /** For each name, the variable's cell in each of the watched calls. */
  private readonly variables = new Map<string, (Cell | undefined)[]>();
  private readonly parameters = new Set<string>();
  private fields: Cell[] = [];
  private callsMax = Infinity;

  /** Gains access to the variables of the functions that a scan has found. This must precede their calls. */
  watch({ functions }: Reach, parameter: string | undefined): void {
    if (parameter !== undefined) this.parameters.add(parameter);
    const keepers = [...functions].filter(mayKeepInVariable);
    if (keepers.length === 0) return;
    this.callsMax = this.calls.length + WATCHED_CALLS_MAX;
    watchCalls(keepers, this.calls);
  }

  limitWatching(): void {
    if (this.calls.length > this.callsMax) stopWatching();
  }

  /** Takes the cells in which a scan has found its targets. */
  update({ variables, fields, found }: Reach): void {
    this.fields = fields.map(([owner, name]) => cellOfField(owner, name));
    for (const [name, value] of variables) if (found.has(value as object)) this.track(name);
  }

  private track(name: string): void {
    const cells = this.variables.get(name) ?? [];
    for (const call of this.calls.slice(cells.length)) cells.push(cellOfVariable(call, name));
    this.variables.set(name, cells);
  }

  /** Adds the methods' parameters. A closure that no scan finds may have captured one, such as a returned `unsubscribe`. */
  trackParameters(): void {
    for (const name of this.parameters) this.track(name);
  }

  /** Replaces the wrappers, and returns the function that puts them back. */
  replace(originals: Originals): () => void {
    const changes: (readonly [Cell, unknown])[] = [];
    for (const cell of [this.fields, ...this.variables.values()].flat())
      cell?.((value) => {
        if (originals.has(value)) changes.push([cell, value]);
        return originals.get(value) ?? value;
      });
    return () => {
      for (const [cell, previous] of changes)
        cell((value) => (value === originals.get(previous) ? previous : value));
    };
  }
}
