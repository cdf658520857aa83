/** The places in which the fakes of one run have stored wrappers, and the replacement of the wrappers in all of them. */

import { Constants } from "./constants.ts";
import { PromiseResults } from "./promise-results.ts";
import { replaceForGood, replaceForNow } from "./replace.ts";
import { Variables } from "./variables.ts";

/** The number of holders that stay tracked after a fake has dropped them, because the body may still refer to them. */
const DROPPED_MAX = 20;

export class Places {
  /** See the type `Originals`. */
  readonly originals: Map<object, object> = new Map();
  /** A holder is an object or a collection that has a wrapper as a property, an element or a key. */
  holders: Set<object> = new Set();
  readonly promises: PromiseResults = new PromiseResults();
  readonly variables: Variables = new Variables();
  readonly constants: Constants = new Constants(this.originals);

  /** A library such as Immer can freeze a holder at any time. */
  private get changeable(): object[] {
    return [...this.holders].filter((holder) => !Object.isFrozen(holder));
  }

  /** Tracks the holders that the latest scan has found. */
  update(holders: ReadonlySet<object>): void {
    const dropped = [...this.holders].filter((holder) => !holders.has(holder));
    this.holders = new Set([...dropped.slice(-DROPPED_MAX), ...holders]);
  }

  /** Returns the function that puts the wrappers back. */
  replaceForNow(): () => void {
    const undos = this.changeable.map((holder) => replaceForNow(holder, this.originals));
    undos.push(this.variables.replace(this.originals));
    this.constants.showsOriginals = true;
    return () => {
      this.constants.showsOriginals = false;
      for (const undo of undos) undo();
    };
  }

  /** Undoes `replaceForGood` for holders and variables. */
  restoreWrappers(): void {
    const wrappers = new Map([...this.originals].map(([wrapper, original]) => [original, wrapper]));
    for (const holder of this.changeable) replaceForGood(holder, wrappers);
    this.variables.replace(wrappers);
  }

  replaceForGood(): void {
    for (const holder of this.changeable) replaceForGood(holder, this.originals);
    this.variables.trackParameters();
    this.variables.replace(this.originals);
    this.constants.end();
  }
}
