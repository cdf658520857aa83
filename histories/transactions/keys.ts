/** The steps of all transactions grouped by key, and the writer of each value. */

import { FAILED, type TransactionTable } from "./table.ts";

/** Stands for the initial version of a key, or for its writer. */
export const INITIAL = -1;
/** In `sources`: not a read of the initial state or of another transaction's write. */
export const UNRESOLVED = -2;

export class KeyedSteps {
  readonly table: TransactionTable;
  /** The transaction of each step. */
  readonly owners: Int32Array;
  /** For each write, whether its transaction later wrote the same key again (an intermediate write). */
  readonly replaced: Uint8Array;
  /** For each read, the transaction whose version it returned, `INITIAL` or `UNRESOLVED`. */
  readonly sources: Int32Array;
  /**
   * Keys that were given a value twice, each with the write that repeats it. A read of such a key does not
   * identify its writer, so the key contributes no dependencies.
   */
  readonly ambiguous = new Map<number, number>();
  /** All steps, sorted by key. Within a key, the steps of a transaction are adjacent and in program order. */
  private readonly steps: Int32Array;
  private readonly starts: Int32Array;

  constructor(table: TransactionTable) {
    const { count, stepCount, starts: firstSteps, keys, keyNames } = table;
    this.table = table;
    this.owners = new Int32Array(stepCount);
    this.replaced = new Uint8Array(stepCount);
    this.sources = new Int32Array(stepCount).fill(UNRESOLVED);
    for (let transaction = 0; transaction < count; transaction++) {
      this.owners.fill(transaction, firstSteps[transaction], firstSteps[transaction + 1]);
    }
    this.starts = new Int32Array(keyNames.length + 1);
    for (const key of keys) this.starts[key + 1]!++;
    for (let key = 0; key < keyNames.length; key++) this.starts[key + 1]! += this.starts[key]!;
    const next = this.starts.slice();
    this.steps = new Int32Array(stepCount);
    for (let step = 0; step < stepCount; step++) this.steps[next[keys[step]!]!++] = step;
  }

  of(key: number): Int32Array {
    return this.steps.subarray(this.starts[key], this.starts[key + 1]);
  }

  /** Maps each value of a key to the step that wrote it. A retry takes the place of an aborted attempt. */
  writersOf(key: number): Map<unknown, number> {
    const { owners, replaced } = this;
    const { writes, values, outcomes } = this.table;
    const hasFailed = (step: number): boolean => outcomes[owners[step]!] === FAILED;
    const writers = new Map<unknown, number>();
    let last = -1;
    for (const step of this.of(key)) {
      if (writes[step] === 0) continue;
      if (last >= 0 && owners[last] === owners[step]) replaced[last] = 1;
      last = step;
      const other = writers.get(values[step]);
      // Writing null to a register repeats its initial value.
      const isRepeated =
        (other !== undefined && !hasFailed(other)) || (values[step] === null && this.table.write === "w");
      if (isRepeated && !hasFailed(step)) this.ambiguous.set(key, step);
      if (other === undefined || hasFailed(other)) writers.set(values[step], step);
    }
    return writers;
  }
}
