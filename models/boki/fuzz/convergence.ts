/** Inspects the log's nodes for the recovery check. Each function describes the first problem that it finds. */

import type { Address } from "../../../sim/machine.ts";
import { get } from "../../../sim/structures/grow-map.ts";
import type { EngineState } from "../engine/state.ts";
import type { Inspected } from "../invariants/context.ts";
import type { Reference } from "../invariants/reference.ts";
import type { BokiConfig } from "../protocol/config.ts";
import {
  formatSeqnum,
  join,
  type LogBookId,
  type LogspaceId,
  type Seqnum,
  TAG_ALL,
  viewOf,
  viewOfJoined,
} from "../protocol/identifiers.ts";
import { backupsOf, isMember, METALOG_VIEWS_KEPT } from "../protocol/view.ts";
import type { ViewGate } from "../protocol/view-gate.ts";
import type { SequencerState } from "../sequencer/sequencer.ts";
import { journalTable } from "../storage/shards.ts";
import type { StorageState } from "../storage/state.ts";

export interface LogNodes extends Inspected {
  readonly sequencers: readonly Address[];
}

export const divergenceIn = (nodes: LogNodes, reference: Reference, config: BokiConfig): string | undefined =>
  missingReplicas(reference, config) ?? staleView(nodes, reference) ?? laggard(nodes, reference);

const liveAmong = <State>({ simulation }: Inspected, addresses: readonly Address[]) =>
  addresses.flatMap((address) => {
    const state = simulation.stateOf(address) as State | undefined;
    const { name, host } = simulation.processes[address]!;
    return state === undefined ? [] : [{ name, host, state }];
  });

function missingReplicas({ views }: Reference, config: BokiConfig): string | undefined {
  for (const view of views.values()) {
    const primaries = view.sequencers.slice(0, config.physicalLogs);
    const groups = [
      ["primaries", config.physicalLogs, [primaries]],
      [
        "replicas of a metalog",
        config.metalogReplicas,
        primaries.map((id, i) => [id, ...backupsOf(view, i)]),
      ],
      ["replicas of a shard", config.userlogReplicas, view.storageSets],
      ["replicas of an index", config.indexReplicas, view.indexSets],
    ] as const;
    for (const [what, needed, sets] of groups) {
      const least = Math.min(...sets.map((set) => new Set(set).size));
      if (least < needed) return `view ${view.viewId} has ${least} distinct ${what} instead of ${needed}`;
    }
  }
  return undefined;
}

function staleView(nodes: LogNodes, reference: Reference): string | undefined {
  const view = reference.view();
  if (view === undefined) return "the log has no view";
  for (const role of ["sequencers", "storages", "engines"] as const) {
    const live = liveAmong<ViewGate>(nodes, nodes[role]);
    for (const { name, state } of live) {
      if (state.view?.viewId !== view.viewId) return `${name} has not installed view ${view.viewId}`;
      if (state.phase !== "normal") return `view ${view.viewId} is ${state.phase}, and no view follows it`;
    }
    // A view may keep a failed sequencer as a backup.
    const needed = role === "sequencers" ? view.sequencers.slice(0, view.physicalLogs) : view[role];
    const failed = needed.find(
      (id) =>
        !live.some(({ state: { session } }) => session.id === id && isMember(view, role, id, session.birth)),
    );
    if (failed !== undefined)
      return `view ${view.viewId} still relies on ${role.slice(0, -1)}-${failed}, which has failed`;
  }
  return undefined;
}

function laggard(nodes: LogNodes, reference: Reference): string | undefined {
  const sequencers = liveAmong<SequencerState>(nodes, nodes.sequencers);
  const storages = liveAmong<StorageState>(nodes, nodes.storages);
  const engines = liveAmong<EngineState>(nodes, nodes.engines);
  for (const { logspace, final } of reference.logs.values()) {
    if (final === undefined || !isKept(reference, logspace)) continue;
    const log = `the sealed log ${logspace} of view ${viewOf(logspace)}`;
    for (const { name, state } of sequencers) {
      const entries = (state.backups.get(logspace) ?? state.primaries.get(logspace))?.window.end ?? final;
      if (entries < final) return `${name} has ${entries} of the ${final} entries of ${log}`;
    }
    for (const { name, state } of storages) {
      const own = state.logs.get(logspace);
      if (state.recoveries.has(logspace)) return `${name} has not recovered ${log} from its journal`;
      if (own?.complete === false) return `${name} has not finished ${log}`;
      if (own !== undefined && own.live.size + own.unordered.count > 0)
        return `${name} still has records of ${log} in memory`;
    }
    for (const { name, state } of engines) {
      if (state.producers.get(logspace)?.complete === false) return `${name} has not finished ${log}`;
      if (state.indexes.get(logspace)?.complete === false) return `${name} has not indexed all of ${log}`;
    }
  }
  for (const { name, state } of storages)
    for (const [logspace, { live, flushed, forgotten, ordered }] of state.logs) {
      if (flushed < forgotten + ordered.length) return `${name} has not flushed log ${logspace}`;
      if (live.size > state.config.maxLiveRecords)
        return `${name} has ${live.size} records of log ${logspace} in memory, more than maxLiveRecords`;
    }
  return undefined;
}

/** A node cannot catch up on a log whose metalog the sequencers have dropped. */
const isKept = (reference: Reference, logspace: LogspaceId): boolean =>
  viewOf(logspace) > reference.view()!.viewId - METALOG_VIEWS_KEPT;

/** Looks for a record that a trim of the current view has removed. Only the members of its view receive a trim. */
export function unfreedRecordIn(nodes: Inspected, reference: Reference): string | undefined {
  const view = reference.view()!;
  const members = view.storages.map((id) => nodes.storages[id - 1]!);
  const isTrimmed = (logBook: LogBookId, seqnum: Seqnum): boolean =>
    reference
      .trims(logBook)
      .some(
        ({ tag, bound, progress }) =>
          tag === TAG_ALL && seqnum < bound && viewOfJoined(progress) === view.viewId,
      );
  const storages = liveAmong<StorageState>(nodes, members);
  const isRecord = (value: unknown): boolean => "localid" in Object(value);
  for (const { logspace, records } of reference.logs.values()) {
    if (!isKept(reference, logspace)) continue;
    for (const [position, record] of records.entries()) {
      const seqnum = join(logspace, position);
      if (!record || !isTrimmed(record.logBook, seqnum)) continue;
      for (const { name, host, state } of storages) {
        const own = state.logs.get(logspace);
        const row = host.disk!.peek(`log ${logspace}`, position);
        // Only the row has the key of the journal's copy, so a damaged or lost row leaves that copy behind.
        const isJournalled =
          Object(row).kind === "collected" &&
          isRecord(host.disk!.peek(journalTable(logspace), record.localid));
        if (isRecord(row) || isJournalled || (own && get(own.live, position)))
          return `${name} has not freed the trimmed record ${formatSeqnum(seqnum)} of LogBook ${record.logBook}`;
      }
    }
  }
  return undefined;
}
