/** Explains each edge of a dependency cycle with the key and the values that prove it. */

import { MEANINGS, TIME_MEANINGS } from "./anomalies.ts";
import type { Cycle } from "./cycles.ts";
import { type AnomalyFinding, shownList, word } from "./findings.ts";
import { PROCESS, REALTIME, RW, WR, WW } from "./graph.ts";
import type { TransactionTable } from "./table.ts";

const KIND_NAMES = new Map([
  [WW, "ww"],
  [WR, "wr"],
  [RW, "rw"],
  [PROCESS, "process"],
  [REALTIME, "realtime"],
]);

/**
 * Returns the reason why one transaction precedes another. `names` are the labels of the two transactions.
 */
export type Reasons = (from: number, to: number, kind: number, names: readonly [string, string]) => string;

export function explainCycle({ base, time, transactions, kinds }: Cycle, reasons: Reasons): AnomalyFinding {
  const edges = kinds.map((kind, from) => ({
    from,
    to: (from + 1) % transactions.length,
    name: KIND_NAMES.get(kind)!,
  }));
  const proof = edges.map(({ from, to }) => {
    const names = [`T${from + 1}`, `T${to + 1}`] as const;
    const [first, second] = names;
    const reason =
      kinds[from] === REALTIME
        ? `${first} had returned before ${second} was invoked`
        : reasons(transactions[from]!, transactions[to]!, kinds[from]!, names);
    return `${first} is before ${second}: ${reason}.`;
  });
  return { transactions, message: `${MEANINGS[base]}${TIME_MEANINGS[time]}`, proof, edges };
}

/**
 * Creates the `Reasons` for a table. `positions` has the list position of each append, and is undefined for
 * registers.
 */
export const reasonsOf =
  (table: TransactionTable, positions: Int32Array | undefined): Reasons =>
  (from, to, kind, names) =>
    new Reason(table, positions, names).of(from, to, kind);

class Reason {
  private readonly table: TransactionTable;
  private readonly positions: Int32Array | undefined;
  private readonly names: readonly [string, string];

  constructor(table: TransactionTable, positions: Int32Array | undefined, names: readonly [string, string]) {
    this.table = table;
    this.positions = positions;
    this.names = names;
  }

  of(from: number, to: number, kind: number): string {
    const [first, second] = this.names;
    if (kind === PROCESS) return `process ${this.table.processes[from]} ran ${second} after ${first}`;
    let best: { readonly distance: number; readonly text: string } | undefined;
    for (const a of this.stepsOf(from)) {
      for (const b of this.stepsOf(to)) {
        if (this.table.keys[a] !== this.table.keys[b]) continue;
        const reason = this.positions === undefined ? this.ofRegister(a, b, kind) : this.ofList(a, b, kind);
        if (reason !== undefined && (best === undefined || reason.distance < best.distance)) best = reason;
      }
    }
    return best?.text ?? `${first} wrote an earlier version of a key that ${second} wrote`;
  }

  private *stepsOf(transaction: number): Generator<number> {
    const { starts } = this.table;
    for (let step = starts[transaction]!; step < starts[transaction + 1]!; step++) yield step;
  }

  /**
   * Explains why step `a` of the first transaction precedes step `b` of the second. The caller prefers the
   * explanation with the smallest distance between versions.
   */
  private ofList(a: number, b: number, kind: number): { distance: number; text: string } | undefined {
    const { writes, values, keyNames, keys } = this.table;
    const [first, second] = this.names;
    const key = word(keyNames[keys[a]!]);
    const place = (append: number): number =>
      this.positions![append] === -1 ? Number.MAX_SAFE_INTEGER : this.positions![append]!;
    if (kind === WW && writes[a] === 1 && writes[b] === 1 && place(a) < place(b)) {
      const text = `${first} appended ${word(values[a])} to ${key} before ${second} appended ${word(values[b])}`;
      return { distance: place(b) - place(a), text };
    }
    if (kind === WR && writes[a] === 1 && writes[b] === 0 && this.table.listRead(b).at(-1) === values[a]) {
      return { distance: 0, text: `${second} read the ${word(values[a])} that ${first} appended to ${key}` };
    }
    if (kind === RW && writes[a] === 0 && writes[b] === 1 && place(b) >= (values[a] as number)) {
      const elements = this.table.listRead(a);
      const read = elements.length === 0 ? "as empty" : `as ${shownList(elements)}`;
      const text = `${first} read ${key} ${read}, without the ${word(values[b])} that ${second} appended`;
      return { distance: place(b) - elements.length, text };
    }
    return undefined;
  }

  private ofRegister(a: number, b: number, kind: number): { distance: number; text: string } | undefined {
    const { writes, values, keyNames, keys } = this.table;
    const [first, second] = this.names;
    const key = word(keyNames[keys[a]!]);
    if (kind === WR && writes[a] === 1 && writes[b] === 0 && values[a] === values[b]) {
      return { distance: 0, text: `${second} read the ${word(values[a])} that ${first} wrote to ${key}` };
    }
    if (kind === RW && writes[a] === 0 && writes[b] === 1 && values[a] !== values[b]) {
      const text = `${first} read ${key} as ${word(values[a])}, which was there before ${second} wrote ${word(values[b])}`;
      return { distance: values[a] === null ? 0 : 1, text };
    }
    if (kind === WW && writes[a] === 1 && writes[b] === 1) {
      const text = `${first} wrote ${word(values[a])} to ${key}, which was there before ${second} wrote ${word(values[b])}`;
      return { distance: 0, text };
    }
    return undefined;
  }
}
