/**
 * Checks durability (D1 to D3).
 *
 * An acknowledged record stays unchanged on all its storage replicas, in memory or in the database, until it
 * is trimmed (D1). It may be evicted from memory only once it is in the database (D3). An append enters the
 * log at most once, however often it is sent, and never if it was discarded (D2).
 *
 * D1 is checked at every read that returns a record, and for all records on all their replicas at the end of
 * the run. A node that is down or has restarted may have lost the records in its memory. The records that it
 * still has must be correct, and at least one replica must have each record.
 */

import { damageOf } from "../../../sim/faults/damage.ts";
import { get } from "../../../sim/structures/grow-map.ts";
import { find } from "../../../sim/structures/in-flight.ts";
import type { Nanos } from "../../../sim/units.ts";
import { deployedDesign, designOf } from "../../system/design/designs.ts";
import { formatSeqnum, highOf, join, type LogspaceId, positionOf, viewOf } from "../protocol/identifiers.ts";
import type { LogRecord } from "../protocol/messages.ts";
import type { Observation } from "../protocol/observations.ts";
import { isMember } from "../protocol/view.ts";
import { journalTable, type LogStorageState } from "../storage/shards.ts";
import type { StorageState } from "../storage/state.ts";
import type { CheckContext } from "./context.ts";
import { describeRecord, isTrimmed, type LogReference, sameRecord, viewOfLog } from "./reference.ts";
import { D1_PARTS } from "./violations.ts";

type Of<Kind> = Extract<Observation, { kind: Kind }>;

/** An append whose result a program is waiting for. */
interface OpenAppend {
  records: number;
  done: boolean;
}

export interface DurabilityChecks {
  appendBegun(observation: Of<"appendBegun">): void;
  /** Called when a cut assigns a record its position. */
  placed(nowNanos: Nanos, log: LogReference, position: number, record: LogRecord): void;
  /** Called when a seal drops the cut that had ordered a record. */
  rolledBack(record: LogRecord): void;
  appendDone(observation: Of<"appendDone">, nowNanos: Nanos): void;
  appendReturned(observation: Of<"appendReturned">): void;
  evicted(observation: Of<"evicted">, nowNanos: Nanos): void;
  readDone(observation: Of<"readDone">, nowNanos: Nanos): void;
  finish(nowNanos: Nanos): void;
}

export function createDurabilityChecks({ reference, violations, inspected }: CheckContext): DurabilityChecks {
  /** By payload id. */
  const open = new Map<number, OpenAppend>();
  const { waives = [] } = designOf(deployedDesign());
  const needsEveryReplica = !waives.includes(D1_PARTS.everyReplica);
  const needsSomeReplica = !waives.includes(D1_PARTS.someReplica);

  /**
   * Returns a record from a storage node's database. A damaged record fails its checksum and counts as
   * missing.
   */
  function databaseRecord(storage: number, logspace: number, position: number): LogRecord | undefined {
    const { simulation, storages } = inspected();
    const disk = simulation.processes[storages[storage - 1]!]!.host.disk;
    const found = disk?.peek(`log ${logspace}`, position);
    return damageOf(found) === undefined ? (found as LogRecord | undefined) : undefined;
  }

  function isDamaged(storage: number, logspace: number, position: number): boolean {
    const { simulation, storages } = inspected();
    const disk = simulation.processes[storages[storage - 1]!]!.host.disk;
    return damageOf(disk?.peek(`log ${logspace}`, position)) !== undefined;
  }

  /** Returns a record from a storage node's journal. */
  function journalled(storage: number, logspace: number, localid: number): LogRecord | undefined {
    const { simulation, storages } = inspected();
    const disk = simulation.processes[storages[storage - 1]!]!.host.disk;
    const found = disk?.peek(journalTable(logspace), localid);
    return damageOf(found) === undefined ? (found as LogRecord | undefined) : undefined;
  }

  /** Returns the record that a storage node would serve once it has applied the entry that orders it. */
  function readable(
    log: LogReference,
    state: LogStorageState | undefined,
    storage: number,
    position: number,
    record: LogRecord,
  ): LogRecord | undefined {
    const live = state && get(state.live, position);
    if (live !== undefined) return live;
    if (state !== undefined && position >= state.applier.seqnumPosition)
      return find(state.unordered, record.localid);
    return databaseRecord(storage, log.logspace, position);
  }

  function checkLog(log: LogReference, nowNanos: Nanos): void {
    const view = viewOfLog(reference, log.logspace);
    if (view === undefined) return;
    const { simulation, storages } = inspected();
    const states = view.storages.map((storage) => {
      const state = simulation.stateOf(storages[storage - 1]!) as StorageState | undefined;
      const isSame = state !== undefined && isMember(view, "storages", storage, state.session.birth);
      return { isSame, mayRecover: mayRecover(state, log.logspace), log: state?.logs.get(log.logspace) };
    });
    log.records.forEach((record, position) => {
      if (record === undefined || log.acknowledged[position] === 0) return;
      const seqnum = join(log.logspace, position);
      if (isTrimmed(reference, record.logBook, seqnum)) return;
      const shard = view.enginePositions.get(highOf(record.localid))!;
      let replicas = 0;
      for (const storage of view.storageSets[shard]!) {
        const state = states[view.storagePositions.get(storage)!]!;
        let found = readable(log, state.log, storage, position, record);
        if (found === undefined && !state.isSame && state.mayRecover)
          found = journalled(storage, log.logspace, record.localid);
        if (sameRecord(found, record)) {
          replicas++;
          continue;
        }
        const mayLack = !needsEveryReplica || !state.isSame || isDamaged(storage, log.logspace, position);
        if (found === undefined && mayLack) continue;
        violations.report(
          "D1",
          nowNanos,
          `storage node ${storage} has ${describeRecord(found)} at seqnum ${formatSeqnum(seqnum)}, but ${describeRecord(record)} was acknowledged with that seqnum`,
        );
      }
      if (replicas > 0 || !needsSomeReplica) return;
      violations.report(
        "D1",
        nowNanos,
        `no storage node has seqnum ${formatSeqnum(seqnum)}, which was acknowledged for ${describeRecord(record)}`,
      );
    });
  }

  return {
    appendBegun({ data }) {
      open.set(data, { records: 0, done: false });
    },

    placed(nowNanos, log, position, record) {
      const append = open.get(record.data);
      if (append !== undefined && append.records === 0) {
        append.records++;
        return;
      }
      violations.report(
        "D2",
        nowNanos,
        `append ${record.data} was ordered a second time, at seqnum ${formatSeqnum(join(log.logspace, position))}: ${describeRecord(record)}`,
      );
    },

    rolledBack(record) {
      const append = open.get(record.data);
      if (append !== undefined) append.records--;
    },

    appendDone({ record, outcome, seqnum, engine, logspace }, nowNanos) {
      if (outcome === "discarded") {
        const log = reference.log(logspace);
        const position = reference.shard(log, engine).positions[positionOf(record.localid)];
        if (position === undefined) return;
        violations.report(
          "D2",
          nowNanos,
          `engine ${engine} discarded append ${record.data}, which is in the log at seqnum ${formatSeqnum(join(logspace, position))}`,
        );
        return;
      }
      if (outcome !== "ok") return;
      const append = open.get(record.data);
      if (append !== undefined && !append.done) {
        append.done = true;
        return;
      }
      violations.report(
        "D2",
        nowNanos,
        `engine ${engine} acknowledged append ${record.data} a second time, with seqnum ${formatSeqnum(seqnum)}`,
      );
    },

    appendReturned({ data }) {
      open.delete(data);
    },

    evicted({ storage, seqnum }, nowNanos) {
      const record = reference.recordAt(seqnum);
      if (record !== undefined && isTrimmed(reference, record.logBook, seqnum)) return;
      const found = databaseRecord(storage, highOf(seqnum), positionOf(seqnum));
      if (found !== undefined && sameRecord(found, record)) return;
      if (isDamaged(storage, highOf(seqnum), positionOf(seqnum))) return;
      violations.report(
        "D3",
        nowNanos,
        `storage node ${storage} evicted seqnum ${formatSeqnum(seqnum)} from memory, but its database has ${describeRecord(found)} instead of ${describeRecord(record)}`,
      );
    },

    readDone({ engine, outcome, seqnum, record }, nowNanos) {
      if (outcome === "dataLost") {
        violations.report(
          "D1",
          nowNanos,
          `a read on engine ${engine} reported seqnum ${formatSeqnum(seqnum)} as lost; expected ${describeRecord(reference.recordAt(seqnum))}`,
        );
      } else if (outcome === "ok" && !sameRecord(record, reference.recordAt(seqnum))) {
        violations.report(
          "D1",
          nowNanos,
          `a read on engine ${engine} returned ${describeRecord(record)} for seqnum ${formatSeqnum(seqnum)}; expected ${describeRecord(reference.recordAt(seqnum))}`,
        );
      }
    },

    finish(nowNanos) {
      for (const log of reference.logs.values()) checkLog(log, nowNanos);
    },
  };
}

/** Whether a node that is down or has restarted can still recover a log from its journal. */
function mayRecover(state: StorageState | undefined, logspace: LogspaceId): boolean {
  if (state?.view === undefined || state.recoveries.has(logspace)) return true;
  const { viewId } = state.view;
  return viewOf(logspace) > viewId || (viewOf(logspace) === viewId && state.phase !== "finalized");
}
