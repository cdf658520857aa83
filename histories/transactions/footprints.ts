/** Committed transactions, reduced to what the search for a commit order needs (order-search.ts). */

import { type KeyedSteps, UNRESOLVED } from "./keys.ts";
import { FAILED, OK } from "./table.ts";

export interface ExternalRead {
  readonly step: number;
  readonly key: number;
  /** The transaction whose version was read, or `INITIAL`. */
  readonly writer: number;
}

export interface Footprint {
  readonly transaction: number;
  readonly process: string | number;
  readonly invoked: number;
  /** Infinite if the outcome is unknown. */
  readonly returned: number;
  /** In program order, without reads of the transaction's own writes. */
  readonly reads: readonly ExternalRead[];
  /** For each written key, the position of the append in its list. Infinite if no read shows a position. */
  readonly writes: ReadonlyMap<number, number>;
}

/**
 * Returns the committed transactions in invocation order. A transaction with an unknown outcome is committed
 * if one of its writes was read. Otherwise it is left out, since aborting it can only remove constraints.
 */
export function footprintsOf(keyed: KeyedSteps, positions: Int32Array | undefined): Footprint[] {
  const { table, sources, ambiguous } = keyed;
  const isObserved = new Uint8Array(table.count);
  for (const writer of sources) if (writer >= 0) isObserved[writer] = 1;
  positions?.forEach((place, step) => {
    if (place >= 0) isObserved[keyed.owners[step]!] = 1;
  });
  const footprints: Footprint[] = [];
  table.outcomes.forEach((outcome, transaction) => {
    if (outcome === FAILED || (outcome !== OK && isObserved[transaction] === 0)) return;
    const reads: ExternalRead[] = [];
    const writes = new Map<number, number>();
    for (let step = table.starts[transaction]!; step < table.starts[transaction + 1]!; step++) {
      const key = table.keys[step]!;
      if (ambiguous.has(key)) continue;
      if (table.writes[step] === 0) {
        if (sources[step] !== UNRESOLVED) reads.push({ step, key, writer: sources[step]! });
      } else if (!writes.has(key)) {
        const place = positions?.[step] ?? -1;
        writes.set(key, place < 0 ? Number.POSITIVE_INFINITY : place);
      }
    }
    footprints.push({
      transaction,
      process: table.processes[transaction]!,
      invoked: table.invoked[transaction]!,
      returned: table.returned[transaction]!,
      reads,
      writes,
    });
  });
  return footprints.sort((a, b) => a.invoked - b.invoked);
}
