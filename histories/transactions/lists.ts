/**
 * Infers dependencies between transactions on append-only lists, as Elle does. The longest read of a key
 * gives its version order, and appends that no read observed come after it.
 *
 * Each key is processed once, in time linear in its appends and reads.
 */

import type { AnomalyName } from "./anomalies.ts";
import type { AnomalyFindings } from "./findings.ts";
import { type Edges, RW, WR, WW } from "./graph.ts";
import { INITIAL, type KeyedSteps } from "./keys.ts";
import { ListChecks } from "./list-checks.ts";
import { ListKey } from "./list-key.ts";
import { OK } from "./table.ts";

/**
 * Adds the ww, wr and rw edges to `edges`. Returns the list position of each append, or -1 if no read
 * observed it.
 */
export function addListOrder(
  keyed: KeyedSteps,
  edges: Edges,
  findings: AnomalyFindings<AnomalyName>,
): Int32Array {
  const { table } = keyed;
  const positions = new Int32Array(keyed.owners.length).fill(-1);
  for (let number = 0; number < table.keyNames.length; number++) {
    const key = new ListKey(keyed, number, positions);
    const last: Last = { transactions: [], kinds: [] };
    const checks = new ListChecks(key, positions, findings);
    forEachCommitted(key, (owner, steps) => checks.check(owner, steps));
    if (key.isAmbiguous) continue;
    addAppends(key, edges, last);
    addReads(key, edges, last);
    const unseen = key.steps.filter((step) => table.writes[step] === 1 && positions[step] === -1);
    const appenders = new Set(Array.from(unseen, (step) => keyed.owners[step]!));
    edges.addAll(
      last.transactions,
      last.kinds,
      [...appenders].filter((transaction) => !key.hasFailed(transaction)),
    );
  }
  return positions;
}

/** The transactions that wrote or read the last observed version. They precede all unobserved appends. */
interface Last {
  readonly transactions: number[];
  readonly kinds: number[];
}

function addAppends({ appenders }: ListKey, edges: Edges, last: Last): void {
  let before = -1;
  for (const appender of appenders) {
    if (appender < 0) continue;
    if (before >= 0) edges.add(before, appender, WW);
    before = appender;
  }
  if (before < 0) return;
  last.transactions.push(before);
  last.kinds.push(WW);
}

/** Calls `visit` with the steps that each committed transaction ran on the key. */
function forEachCommitted(
  { steps, keyed }: ListKey,
  visit: (owner: number, steps: Int32Array) => void,
): void {
  for (let from = 0, to = 0; from < steps.length; from = to) {
    const owner = keyed.owners[steps[from]!]!;
    while (to < steps.length && keyed.owners[steps[to]!] === owner) to++;
    if (keyed.table.outcomes[owner] === OK) visit(owner, steps.subarray(from, to));
  }
}

function addReads(key: ListKey, edges: Edges, last: Last): void {
  const { steps, keyed, appenders } = key;
  const next = new Int32Array(appenders.length + 1).fill(-1);
  for (let place = appenders.length - 1; place >= 0; place--) {
    next[place] = appenders[place] === -1 ? next[place + 1]! : appenders[place]!;
  }
  for (const step of steps) {
    if (keyed.table.writes[step] === 1) continue;
    const owner = keyed.owners[step]!;
    const { elements, agreed } = key.listOf(step);
    const length = key.lengthOf(step);
    if (length === 0) keyed.sources[step] = INITIAL;
    else if (key.appends.has(elements[length - 1])) {
      const appender = key.appenderOf(elements[length - 1]);
      if (appender !== owner) keyed.sources[step] = appender;
      if (!key.hasFailed(appender)) edges.add(appender, owner, WR);
    }
    if (length > agreed) continue;
    if (next[length] !== -1) edges.add(owner, next[length]!, RW);
    else {
      last.transactions.push(owner);
      last.kinds.push(RW);
    }
  }
}
