/** The size of the live log (`ResultSections.logSize`). */

import type { Simulation } from "../../../sim/simulation.ts";
import type { Bytes } from "../../../sim/units.ts";
import type { LogspaceId } from "../protocol/identifiers.ts";
import type { LogRecord } from "../protocol/messages.ts";
import { recordBytes } from "../protocol/observations.ts";
import { tableOf } from "../storage/database.ts";
import type { Tombstone } from "../storage/shards.ts";
import type { StorageState } from "../storage/state.ts";

type Storage = Simulation["processes"][number];

/** The latest count of one physical log's records. A position below `end` is trimmed unless it is in `stored` or `absent`. */
interface Table {
  readonly name: string;
  /** The nodes that have stored a part of this log. */
  readonly holders: Set<Storage>;
  /** The number of positions that are known to be ordered. */
  ordered: number;
  /** The first position that has not been counted. */
  end: number;
  /** The positions whose records are on a disk. */
  stored: number[];
  storedBytes: Bytes;
  /** The positions that no disk has: their records are not flushed yet, or are lost. */
  absent: number[];
}

/**
 * The nodes' counters give the size until one crashes. That resets its counters, and leaves some records with fewer
 * replicas, or with one that misses their trim. From then on, the records on the disks are counted.
 */
export function logSizeOf(simulation: Simulation, replicas: number): () => Bytes {
  const storages = simulation.processes.filter(({ role }) => role === "storage");
  const tables = new Map<LogspaceId, Table>();
  let removals = "";
  return () => {
    let flushedBytes = 0;
    let reclaimedBytes = 0;
    for (const storage of storages) {
      if (!storage.up) continue;
      const { logs, inherited = [] } = simulation.stateOf(storage.address) as StorageState;
      for (const log of [...logs.values(), ...inherited]) {
        flushedBytes += log.flushedBytes;
        reclaimedBytes += log.reclaimedBytes ?? 0;
        const { logspace, seqnumPosition } = log.applier;
        const table = tables.get(logspace) ?? newTable(tableOf(logspace, log.mutation));
        tables.set(logspace, table);
        table.holders.add(storage);
        table.ordered = Math.max(table.ordered, seqnumPosition);
      }
    }
    if (storages.every(({ up, boots }) => up && boots <= 1))
      return Math.round((flushedBytes - reclaimedBytes) / replicas);
    // Only a trim or a crash removes a record, so a log that just grows is not counted again.
    const before = removals;
    removals = [reclaimedBytes, ...storages.map(({ up, boots }) => (up ? boots : -boots))].join();
    let bytes = 0;
    for (const table of tables.values()) bytes += recount(table, removals !== before);
    return bytes;
  };
}

const newTable = (name: string): Table => ({
  name,
  holders: new Set(),
  ordered: 0,
  end: 0,
  stored: [],
  storedBytes: 0,
  absent: [],
});

function recount(table: Table, mayHaveShrunk: boolean): Bytes {
  const open = mayHaveShrunk ? [...table.stored, ...table.absent] : table.absent;
  if (mayHaveShrunk) [table.stored, table.storedBytes] = [[], 0];
  table.absent = [];
  // `ordered` can be too low if all holders crashed after the previous sample, so the disks are checked beyond it.
  while (table.end < table.ordered || contentAt(table, table.end) !== undefined) open.push(table.end++);
  for (const position of open) {
    const content = contentAt(table, position);
    if (content === undefined) table.absent.push(position);
    else if (content !== "trimmed") {
      table.stored.push(position);
      table.storedBytes += recordBytes(content);
    }
  }
  return table.storedBytes;
}

function contentAt({ name, holders }: Table, position: number): LogRecord | "trimmed" | undefined {
  let record: LogRecord | undefined;
  for (const { host } of holders) {
    const row = host.disk?.peek(name, position) as Partial<LogRecord & Tombstone> | undefined;
    if (row?.kind === "collected") return "trimmed";
    if (row?.tags !== undefined) record = row as LogRecord;
  }
  return record;
}
