/** Transactions as plain data, in the format of Elle. */

import type { Ending } from "../history.ts";

/**
 * One step of a transaction, as a kind, a key and a value.
 *
 * - `["r", key, value]` reads a key. For a list, the value is an array. `null` is the initial state, which is
 *   the empty list for a list.
 * - `["w", key, value]` writes a register.
 * - `["append", key, value]` appends an element to a list.
 *
 * Each write to a key must have a unique value, so that a read identifies its writer.
 */
export type MicroOperation = readonly [kind: "r" | "w" | "append", key: unknown, value: unknown];

/** A transaction with its outcome and its times. */
export interface Transaction {
  /** The number that identifies it in messages. Default: its zero-based position among the transactions. */
  readonly index?: number;
  /** The client session. The transactions of one process are ordered. */
  readonly process: string | number;
  /**
   * `ok`: committed. `failed`: aborted. `unknown`: the client got no response, and the transaction's reads
   * are ignored.
   */
  readonly outcome: Ending;
  /**
   * The invocation and return times, in any unit. Only their order matters, and equal times count as
   * concurrent.
   */
  readonly invoked: number;
  readonly returned: number;
  readonly operations: readonly MicroOperation[];
}
