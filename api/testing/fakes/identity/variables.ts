/** The variables and private fields in which the fakes of one run have stored wrappers. */

import { type Evaluator, stopWatching, watchCalls } from "./breakpoints.ts";
import { mayKeepInVariable } from "./method-source.ts";
import type { Reach } from "./reach.ts";
import type { Originals } from "./replace.ts";

/** A watched call takes about 0.1 ms longer. */
const WATCHED_CALLS_MAX = 1_000;

/** A cell gives access to one variable or private field. It replaces the value with `change(value)`. */
type Cell = (change: (value: unknown) => unknown) => void;

/** Returns undefined if the function has no such place, or if it is a constant. A private field is written as `bokisimOwner.#name`. */
function cellOf(evaluator: Evaluator, place: string, owner?: object): Cell | undefined {
  try {
    const source = `(bokisimOwner) => (bokisimChange) => { ${place} = bokisimChange(${place}); }`;
    const cell = (evaluator(source) as (owner?: object) => Cell)(owner);
    cell((value) => value);
    return cell;
  } catch {
    return undefined;
  }
}

export class Variables {
  private readonly calls: Evaluator[] = [];
  /** For each owner and place, the cell that each watched call has given. Variables have no owner. */
  private readonly places = new Map<object | undefined, Map<string, (Cell | undefined)[]>>();
  private readonly parameters = new Set<string>();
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

  /** Tracks the cells in which a scan has found its targets. */
  update({ variables, fields, found }: Reach): void {
    for (const [owner, name] of fields) this.track(`bokisimOwner.${name}`, owner);
    for (const { name, value } of variables) if (found.has(value as object)) this.track(name);
  }

  track(place: string, owner?: object): void {
    const ofOwner = this.places.get(owner) ?? new Map<string, (Cell | undefined)[]>();
    const cells = ofOwner.get(place) ?? [];
    // Any one call of a class's methods gives access to its private field, whereas each call can have its own variable.
    for (const call of this.calls.slice(cells.length))
      if (!owner || !cells.at(-1)) cells.push(cellOf(call, place, owner));
    this.places.set(owner, ofOwner.set(place, cells));
  }

  /** Adds the methods' parameters. A closure that no scan finds may have captured one, such as a returned `unsubscribe`. */
  trackParameters(): void {
    for (const name of this.parameters) this.track(name);
  }

  /** Replaces the wrappers, and returns the function that puts them back. */
  replace(originals: Originals): () => void {
    const changes: (readonly [Cell, unknown])[] = [];
    for (const cell of [...this.places.values()].flatMap((each) => [...each.values()].flat()))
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
