/**
 * The search's view of a model, in which states and operations are integers. It is built from a `Model` for
 * the operations of one object (histories/model.ts).
 */

/** Returned by `Specification.step` if the operation cannot produce its output in the given state. */
export const IMPOSSIBLE = -1;

/** An integer-encoded model, returned by `Model.specify`. States and operations are numbered from 0. */
export interface Specification {
  readonly initial: number;
  /** Returns the state after the operation, or `IMPOSSIBLE`. */
  step(state: number, operation: number): number;
  /** 1 for each operation that never changes the state. */
  readonly readOnly: Uint8Array;
  /**
   * 1 for each completed operation that can safely be linearized as soon as it is legal. Read-only operations
   * are always treated this way, and by default no others are.
   */
  readonly eager?: Uint8Array;
  /** Enables further pruning if the state is a single value. */
  readonly values?: Values;
}

/**
 * Describes an object whose state is a single value that operations overwrite. Each operation may require one
 * value and may produce one. The search uses this to track which values must still be read (the shortcuts in
 * search.ts).
 */
export interface Values {
  readonly count: number;
  /** For each operation, the only state in which it is legal, or `ANY`. */
  readonly needs: Int32Array;
  /** For each operation, the state that it produces, or `NONE` if it leaves the state unchanged. */
  readonly makes: Int32Array;
  /** Some operation is possible in all states but one (a compare-and-set that did not match). */
  readonly excluding: boolean;
}
/** In `Values.needs`: the operation is possible in every state. */
export const ANY = -1;
/** In `Values.makes`: the operation leaves the state as it is. */
export const NONE = -1;
