/**
 * Checks the metalog (A1 to A5 and M1).
 *
 * All nodes must agree on every cut. A cut must be the same wherever it is applied (A1), continue from the
 * previous cuts (A2), order only records that all their storage replicas hold (A3), reach a quorum before it
 * takes effect (A4), and be the only uncommitted cut (A5). The progress and acknowledgements that the primary
 * has recorded never decrease (M1).
 *
 * A3 inspects the storage nodes directly, because their reports may be wrong. For the same reason, A4 and A5
 * count the entries that backups have applied, not their acknowledgements.
 */

import { has } from "../../../sim/structures/in-flight.ts";
import type { Nanos } from "../../../sim/units.ts";
import { type CutEntry, vectorAt } from "../metalog/entry.ts";
import { join, type LogspaceId, type NodeId } from "../protocol/identifiers.ts";
import type { FinalLog } from "../protocol/messages.ts";
import type { Observation } from "../protocol/observations.ts";
import { isMember, type View } from "../protocol/view.ts";
import type { StorageState } from "../storage/state.ts";
import type { CheckContext } from "./context.ts";
import { viewOfLog } from "./reference.ts";

type Of<Kind> = Extract<Observation, { kind: Kind }>;

/**
 * The checker keeps this many of the newest entries in full. For older ones it keeps a hash, to check nodes
 * that lag further.
 */
const FULL_ENTRIES_KEPT = 512;

interface MetalogRecord {
  readonly made: Map<number, CutEntry>;
  readonly hashes: number[];
  madeCount: number;
  /** For each backup, the position before which it has applied every entry. */
  readonly held: Map<NodeId, number>;
  /** Every entry before this position is held by a quorum or is part of the sealed log. */
  committed: number;
  /** The position after the newest cut. */
  madeCuts: number;
  /**
   * The progress (by shard and storage node) and the acknowledgements (by backup) that the primary has
   * recorded.
   */
  readonly progress: Map<number, number>;
  readonly acknowledged: Map<NodeId, number>;
}

export interface MetalogChecks {
  progressTaken(observation: Of<"progressTaken">, nowNanos: Nanos): void;
  acknowledgementTaken(observation: Of<"acknowledgementTaken">, nowNanos: Nanos): void;
  /** Must be called before the reference model applies the entry. */
  cutMade(observation: Of<"cutMade">, nowNanos: Nanos): void;
  applied(observation: Of<"applied">, nowNanos: Nanos): void;
  /** Called when a log's final position is published. */
  ended(final: FinalLog): void;
}

export function createMetalogChecks({ reference, violations, inspected }: CheckContext): MetalogChecks {
  const metalogs = new Map<LogspaceId, MetalogRecord>();

  function metalogOf(logspace: LogspaceId): MetalogRecord {
    let metalog = metalogs.get(logspace);
    if (metalog === undefined) {
      metalog = {
        made: new Map(),
        hashes: [],
        madeCount: 0,
        madeCuts: 0,
        held: new Map(),
        committed: 0,
        progress: new Map(),
        acknowledged: new Map(),
      };
      metalogs.set(logspace, metalog);
    }
    return metalog;
  }

  function checkChain(entry: CutEntry, view: View, metalog: MetalogRecord, nowNanos: Nanos): void {
    const log = reference.log(entry.logspace);
    const name = nameOf(entry);
    const fail = (message: string) => violations.report("A2", nowNanos, `${name} ${message}`);
    if (entry.position !== metalog.madeCount)
      fail(`has position ${entry.position}; expected ${metalog.madeCount}`);
    if (entry.startSeqnum !== log.records.length)
      fail(
        `starts at seqnum position ${entry.startSeqnum}, but earlier entries order ${log.records.length} records`,
      );
    view.engines.forEach((engine, shard) => {
      const ordered = log.shards.get(engine)?.ordered ?? 0;
      const start = vectorAt(entry.starts, shard);
      if (start !== ordered)
        fail(
          `starts the shard of engine ${engine} at ${start}, but earlier entries order ${ordered} of its records`,
        );
    });
    let running = entry.startSeqnum;
    entry.shards.forEach((shard, i) => {
      const delta = entry.deltas[i]!;
      if (!(delta > 0)) fail(`orders ${delta} records of the shard of engine ${view.engines[shard]!}`);
      if (entry.firsts[i] !== running)
        fail(
          `starts the records of engine ${view.engines[shard]!} at position ${entry.firsts[i]}; expected ${running}`,
        );
      running += delta;
    });
    const isEmpty = entry.total <= 0 && entry.trim === undefined;
    if (running - entry.startSeqnum !== entry.total || isEmpty)
      fail(
        `has a total of ${entry.total} records, and its shards add up to ${running - entry.startSeqnum}; the two must be equal and positive`,
      );
  }

  function checkStored(entry: CutEntry, view: View, nowNanos: Nanos): void {
    const { simulation, storages } = inspected();
    const log = reference.log(entry.logspace);
    entry.shards.forEach((shard, i) => {
      const engine = view.engines[shard]!;
      const start = vectorAt(entry.starts, shard);
      const ordered = log.shards.get(engine)?.positions;
      for (const storage of view.storageSets[shard]!) {
        const state = simulation.stateOf(storages[storage - 1]!) as StorageState | undefined;
        // A node that crashed after it reported is not at fault, and the other replicas still hold the
        // records.
        if (state === undefined || !isMember(view, "storages", storage, state.session.birth)) continue;
        const held = state.logs.get(entry.logspace)?.unordered;
        for (let counter = start; counter < start + entry.deltas[i]!; counter++) {
          if ((held !== undefined && has(held, join(engine, counter))) || ordered?.[counter] !== undefined)
            continue;
          violations.report(
            "A3",
            nowNanos,
            `${nameOf(entry)} orders records ${start} to ${start + entry.deltas[i]! - 1} of engine ${engine}, but storage node ${storage} does not hold record ${counter}`,
          );
          break;
        }
      }
    });
  }

  return {
    ended({ logspace, final }) {
      const metalog = metalogOf(logspace);
      // Entries that the seal dropped are not part of the log, even if a sequencer has applied them.
      for (let position = final; position < metalog.madeCount; position++) metalog.made.delete(position);
      metalog.madeCount = Math.min(metalog.madeCount, final);
      metalog.madeCuts = Math.min(metalog.madeCuts, final);
      metalog.committed = Math.max(metalog.committed, final);
    },

    progressTaken({ logspace, shard, engine, storage, count }, nowNanos) {
      const { progress } = metalogOf(logspace);
      const key = join(shard, storage);
      const before = progress.get(key) ?? 0;
      if (count < before) {
        violations.report(
          "M1",
          nowNanos,
          `the primary of log ${logspace} lowered the progress of storage node ${storage} for engine ${engine} from ${before} to ${count} records`,
        );
      }
      progress.set(key, count);
    },

    acknowledgementTaken({ logspace, backup, position }, nowNanos) {
      const { acknowledged } = metalogOf(logspace);
      const before = acknowledged.get(backup) ?? 0;
      if (position < before) {
        violations.report(
          "M1",
          nowNanos,
          `the primary of log ${logspace} lowered the acknowledged position of sequencer ${backup} from ${before} to ${position}`,
        );
      }
      acknowledged.set(backup, position);
    },

    cutMade({ entry, view, replicatedPosition }, nowNanos) {
      const metalog = metalogOf(entry.logspace);
      checkChain(entry, view, metalog, nowNanos);
      checkStored(entry, view, nowNanos);
      const known = Math.min(replicatedPosition, metalog.committed);
      const isCut = entry.trim === undefined;
      if (view.metalogReplicas > 1 && isCut && known < metalog.madeCuts) {
        violations.report(
          "A5",
          nowNanos,
          `${nameOf(entry)} was created while only ${known} of the first ${metalog.madeCuts} entries were committed`,
        );
      }
      const position = metalog.madeCount++;
      if (isCut) metalog.madeCuts = metalog.madeCount;
      metalog.made.set(position, entry);
      metalog.hashes.push(0);
      const old = metalog.made.get(position - FULL_ENTRIES_KEPT);
      if (old === undefined) return;
      metalog.hashes[position - FULL_ENTRIES_KEPT] = hashOf(old);
      metalog.made.delete(position - FULL_ENTRIES_KEPT);
    },

    applied({ role, node, entry }, nowNanos) {
      const metalog = metalogOf(entry.logspace);
      const made = metalog.made.get(entry.position);
      const who = role === "backup" ? `backup ${node}` : `the ${role} of node ${node}`;
      if (entry.position >= metalog.madeCount) {
        // S1 covers entries at or after the final position.
        if (reference.log(entry.logspace).final !== undefined) return;
        violations.report("A1", nowNanos, `${who} applied ${nameOf(entry)}, which the primary never created`);
        return;
      }
      const same =
        made === undefined ? metalog.hashes[entry.position] === hashOf(entry) : sameEntry(made, entry);
      if (!same) {
        const others = made === undefined ? "another" : describe(made);
        violations.report(
          "A1",
          nowNanos,
          `${who} applied ${nameOf(entry)} as ${describe(entry)}, but the primary created it as ${others}`,
        );
      }
      if (role === "backup") {
        hold(metalog, node, entry.position, viewOfLog(reference, entry.logspace)!);
        return;
      }
      if (entry.position < metalog.committed) return;
      const view = viewOfLog(reference, entry.logspace)!;
      if (view.metalogReplicas === 1) return;
      violations.report(
        "A4",
        nowNanos,
        `${who} applied ${nameOf(entry)} while only ${holders(metalog, entry.position)} of ${view.metalogReplicas} sequencers held it`,
      );
    },
  };
}

/**
 * Records that a backup has applied an entry. An entry is committed once a majority, including the primary,
 * holds it.
 */
function hold(metalog: MetalogRecord, backup: NodeId, position: number, view: View): void {
  if (position !== (metalog.held.get(backup) ?? 0)) return;
  metalog.held.set(backup, position + 1);
  const descending = [...metalog.held.values()].sort((a, b) => b - a);
  // A seal may already have committed further entries.
  const counted = descending[Math.floor(view.metalogReplicas / 2) - 1] ?? 0;
  metalog.committed = Math.max(metalog.committed, counted);
}

function holders(metalog: MetalogRecord, position: number): number {
  let count = 1;
  for (const held of metalog.held.values()) if (held > position) count++;
  return count;
}

function nameOf(entry: CutEntry): string {
  return `entry ${entry.position} of log ${entry.logspace}`;
}

function describe(entry: CutEntry): string {
  const shards = entry.shards.map((shard, i) => `${entry.deltas[i]} of shard ${shard}`);
  return `${shards.join(", ")} from position ${entry.startSeqnum}`;
}

function sameEntry(a: CutEntry, b: CutEntry): boolean {
  if (a === b) return true;
  return hashOf(a) === hashOf(b) && JSON.stringify(a) === JSON.stringify(b);
}

/**
 * Hashes the fields that determine the order of records. The starts of shards without new records are
 * omitted.
 */
function hashOf(entry: CutEntry): number {
  let hash = mixed(entry.position, entry.startSeqnum);
  for (let i = 0; i < entry.shards.length; i++) {
    const shard = entry.shards[i]!;
    hash = mixed(mixed(hash, shard), vectorAt(entry.starts, shard));
    hash = mixed(mixed(hash, entry.deltas[i]!), entry.firsts[i]!);
  }
  return hash;
}

function mixed(hash: number, value: number): number {
  const x = Math.imul(hash ^ value, 0x9e3779b1);
  return (x ^ (x >>> 15)) | 0;
}
