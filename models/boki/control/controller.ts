/**
 * The controller: assigns nodes to roles, publishes the assignment as a view, and reconfigures the log from
 * one view to the next (docs/models/boki-recovery.md). It publishes everything through ZooKeeper, so all
 * nodes see the same `new`, `freeze` and `finalize` events in the same order.
 *
 * The controller derives its state from ZooKeeper's log, which includes its own publications, so it recovers
 * that state after a restart. Each publication has a unique name, which makes publishing idempotent.
 *
 * Why sealing is safe: an entry commits when floor(R/2)+1 of a log's R sequencers hold it, and the log is
 * sealed when ceil(R/2) frozen sequencers have reported. The two quorum sizes sum to R+1, so the quorums
 * intersect, and every committed entry is held by at least one sequencer that reported.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import { tabulate } from "../../../sim/structures/short-arrays.ts";
import type { Nanos } from "../../../sim/units.ts";
import { precondition } from "../../system/precondition.ts";
import type { MetalogEntry } from "../metalog/entry.ts";
import type { Defects } from "../protocol/defects.ts";
import type { LogspaceId, NodeId, ViewId } from "../protocol/identifiers.ts";
import type { BokiMessage, FinalLog, SealedLog, ZooKeeperEvent } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { createView, type View, type ViewSpec } from "../protocol/view.ts";
import {
  abortIfLost,
  create,
  handleZooKeeper,
  openSession,
  PING,
  ping,
  type ZooKeeperSession,
} from "../protocol/zookeeper-session.ts";
import {
  type Members,
  type NextMembers,
  nextMembers,
  onlineMembers,
  withOfflineBackups,
} from "./membership.ts";

export interface ControllerConfig {
  readonly zooKeeper: Address;
  readonly sessionTimeoutNanos: Nanos;
  readonly metalogReplicas: number;
  readonly userlogReplicas: number;
  readonly indexReplicas: number;
  readonly physicalLogs: number;
  readonly hashTokens: number;
  /** Whether a view may keep failed sequencers as backups if no spare can replace them. */
  readonly offlineBackups: boolean;
  /** The number of nodes of each role in a view. Any further nodes are spares. */
  readonly engines: number;
  readonly storages: number;
  readonly sequencers: number;
  readonly mutation: number;
  readonly defects: Defects;
}

/** A physical log that is being sealed, with the seal reports of its sequencers in arrival order. */
interface Seal {
  readonly logspace: LogspaceId;
  readonly reports: (SealedLog & { readonly sequencer: NodeId })[];
}

export interface ControllerState {
  readonly config: ControllerConfig;
  readonly session: ZooKeeperSession;
  /**
   * The phase is `sealing` once `freeze` is published, and `finalizing` from `finalize` until the next view.
   */
  phase: "created" | "normal" | "sealing" | "finalizing";
  view: View | undefined;
  /**
   * The number of sequencers that a view should have. It follows the operator's latest list; otherwise the
   * failure detector would undo a change of size with a second view change.
   */
  sequencersWanted: number;
  /** One seal for each physical log of the current view, in the view's order. */
  seals: Seal[];
  /**
   * The name of this incarnation's latest publication. It prevents a repeat until the controller reads the
   * event back.
   */
  published: string | undefined;
  /** The operator's pending command, with the sequencers that it requests for the next view. */
  ordered: { readonly sequencers: readonly NodeId[] | undefined } | undefined;
}

type ControllerEffects = Effects<BokiMessage>;
type SealReport = Extract<ZooKeeperEvent, { topic: "seal" }>;

/** The released code's default seed for the LogBook hash. Any fixed value would do. */
const HASH_SEED = 0x02f9bedc;

export const controller: Machine<ControllerConfig, ControllerState, BokiMessage> = {
  start(config, out) {
    const { zooKeeper, sessionTimeoutNanos, defects } = config;
    const topics = ["node", "view", "seal", "command"] as const;
    const session = openSession(
      { zooKeeper, sessionTimeoutNanos, role: undefined, id: 0, topics, defects },
      out,
    );
    return {
      config,
      session,
      phase: "created",
      view: undefined,
      sequencersWanted: config.sequencers,
      seals: [],
      published: undefined,
      ordered: undefined,
    };
  },

  receive(state, _from, message, out) {
    if (state.session.lost !== undefined) return;
    switch (message.kind) {
      case "zkNotified":
      case "zkListed":
      case "zkEvents":
      case "zkCreated":
      case "zkPong":
      case "zkExpired":
        if (message.kind === "zkCreated") handleConfirmation(state, message);
        handleZooKeeper(state.session, message, (event) => applyEvent(state, event, out), out);
        if (abortIfLost(state.session, out)) return;
        decide(state, out);
        return;
      default:
        throw new Error(`the controller received an unexpected message: ${message.kind}`);
    }
  },

  timeout(state, timer, out) {
    if (timer === PING) ping(state.session, out);
    abortIfLost(state.session, out);
  },
};

/**
 * Enters `finalizing` as soon as ZooKeeper confirms the `finalize` event, so the next view follows without a
 * read-back.
 */
function handleConfirmation(
  state: ControllerState,
  { boot, request }: Extract<BokiMessage, { kind: "zkCreated" }>,
): void {
  const { session, view, phase } = state;
  if (boot !== session.boot || phase !== "sealing") return;
  const name = finalizeName(view!.viewId);
  if (session.open.some((each) => each.request <= request && each.name === name)) state.phase = "finalizing";
}

/**
 * Applies one event of ZooKeeper's log to the state. It takes no action, because a restarted controller
 * replays old events.
 */
function applyEvent(state: ControllerState, event: ZooKeeperEvent, out: ControllerEffects): void {
  switch (event.topic) {
    case "node":
      return;
    case "command":
      if (event.command === "start") {
        if (state.view === undefined) state.ordered = { sequencers: undefined };
      } else if (state.phase === "normal") {
        state.ordered = { sequencers: event.sequencers };
      } else {
        out.count("controller.commandDropped");
      }
      return;
    case "seal":
      recordSealReport(state, event, out);
      return;
    case "view":
      switch (event.phase) {
        case "new":
          state.view = event.view;
          state.phase = "normal";
          state.sequencersWanted = Math.max(
            state.ordered?.sequencers?.length ?? state.sequencersWanted,
            event.view.sequencers.length,
          );
          state.ordered = undefined;
          return;
        case "freeze":
          state.phase = "sealing";
          state.seals = state.view!.logspaces.map((logspace) => ({ logspace, reports: [] }));
          return;
        case "finalize":
          state.phase = "finalizing";
          return;
      }
  }
}

/**
 * Takes the next step that the current state calls for. Repeating a step is harmless because publications are
 * idempotent.
 */
function decide(state: ControllerState, out: ControllerEffects): void {
  switch (state.phase) {
    case "created":
      if (state.ordered !== undefined && state.published !== viewName(0)) publishFirstView(state, out);
      return;
    case "normal": {
      const view = state.view!;
      const members = membersAfter(state, view);
      if (members === undefined) return;
      let mustChange = members.changed;
      if (state.config.defects.noFailureDetection) mustChange = false;
      if (state.ordered === undefined && !mustChange) return;
      if (!enoughMembers(members, state.config)) {
        out.count("controller.tooFewNodes");
        return;
      }
      publish(state, { topic: "view", phase: "freeze", viewId: view.viewId }, `freeze ${view.viewId}`, out);
      return;
    }
    case "sealing":
      if (state.seals.every((seal) => isSealed(state, seal))) publishFinalize(state, out);
      return;
    case "finalizing": {
      if (state.published === viewName(state.view!.viewId + 1)) return;
      const members = membersAfter(state, state.view!);
      if (members === undefined || !enoughMembers(members, state.config)) return;
      publishView(state, nextSpec(state, state.view!, members, out), out);
      return;
    }
  }
}

function publishFirstView(state: ControllerState, out: ControllerEffects): void {
  const { directory } = state.session;
  const members = directory && onlineMembers(directory, state.config);
  if (members === undefined || !enoughMembers(members, state.config)) {
    state.ordered = undefined;
    out.count("controller.commandDropped");
    return;
  }
  publishView(state, specOf(state, 0, members, out), out);
}

/**
 * Returns the members that the view after `view` would have. If too few of the operator's sequencers are online,
 * the command waits for them, but only while the current view works.
 */
export function membersAfter(state: ControllerState, view: View): NextMembers | undefined {
  const listed = state.ordered?.sequencers;
  const members = membersWith(state, view, listed);
  if (listed === undefined || members === undefined || enoughMembers(members, state.config)) return members;
  const available = membersWith(state, view, undefined)!;
  return state.phase !== "normal" || available.changed ? available : members;
}

function membersWith(
  state: ControllerState,
  view: View,
  listed: readonly NodeId[] | undefined,
): NextMembers | undefined {
  const { config, session } = state;
  if (session.directory === undefined) return undefined;
  let keepsOffline = false;
  if (config.defects.noFailureDetection) keepsOffline = true;
  const sizes = { engines: config.engines, storages: config.storages, sequencers: state.sequencersWanted };
  const members = nextMembers(view, session.directory, sizes, listed, keepsOffline);
  return config.offlineBackups && !keepsOffline ? withOfflineBackups(members, view, listed) : members;
}

/** Returns the number of nodes of each role without which there can be no view. */
export const membersNeeded = (config: ControllerConfig): Readonly<Record<keyof Members, number>> => ({
  sequencers: Math.max(config.metalogReplicas, config.physicalLogs),
  engines: config.indexReplicas,
  storages: config.userlogReplicas,
});

function enoughMembers({ sequencers, engines, storages }: Members, config: ControllerConfig): boolean {
  const needed = membersNeeded(config);
  return (
    sequencers.length >= needed.sequencers &&
    engines.length >= needed.engines &&
    storages.length >= needed.storages
  );
}

function nextSpec(state: ControllerState, view: View, members: Members, out: ControllerEffects): ViewSpec {
  precondition(enoughMembers(members, state.config), "the members suffice for every replica");
  // The primaries come first in the list, so offline backups stay at its end.
  const online = members.sequencers.filter(({ isOffline }) => !isOffline);
  const offline = members.sequencers.filter(({ isOffline }) => isOffline);
  if (offline.length > 0) out.count("controller.offlineBackup", offline.length);
  const shuffled = {
    sequencers: [...(state.ordered?.sequencers === undefined ? shuffle(online, out) : online), ...offline],
    engines: shuffle(members.engines, out),
    storages: shuffle(members.storages, out),
  };
  return specOf(state, view.viewId + 1, shuffled, out);
}

function specOf(
  state: ControllerState,
  viewId: ViewId,
  { sequencers, engines, storages }: Members,
  out: ControllerEffects,
): ViewSpec {
  const { metalogReplicas, userlogReplicas, indexReplicas, physicalLogs } = state.config;
  const ids = (members: readonly { readonly id: NodeId }[]) => members.map(({ id }) => id);
  const births = (members: Members[keyof Members]) => members.map(({ birth }) => birth);
  return {
    viewId,
    metalogReplicas,
    userlogReplicas,
    indexReplicas,
    physicalLogs,
    sequencers: ids(sequencers),
    engines: ids(engines),
    storages: ids(storages),
    births: { sequencers: births(sequencers), engines: births(engines), storages: births(storages) },
    hashSeed: HASH_SEED,
    hashTokens: assignTokens(state, ids(sequencers).slice(0, physicalLogs), out),
  };
}

function publishView(state: ControllerState, spec: ViewSpec, out: ControllerEffects): void {
  const view = createView(spec, state.config.mutation);
  publish(state, { topic: "view", phase: "new", view }, viewName(view.viewId), out);
}

function viewName(viewId: ViewId): string {
  return `new ${viewId}`;
}

/** Publishes an event, unless this incarnation has just published it. */
function publish(state: ControllerState, event: ZooKeeperEvent, name: string, out: ControllerEffects): void {
  if (state.published === name) return;
  state.published = name;
  create(state.session, event, name, out);
}

// ---- Sealing ----------------------------------------------------------------------------------------------

/** Records a sequencer's seal report, if it belongs to the view that is being sealed. */
function recordSealReport(state: ControllerState, report: SealReport, out: ControllerEffects): void {
  if (state.config.mutation === Mutation.earlierReportCounted) report = relabelledAsCurrent(state, report);
  const { viewId, sequencer, logs } = report;
  if (state.phase !== "sealing" || viewId !== state.view?.viewId) {
    out.count("controller.lateReport");
    return;
  }
  for (const log of logs) {
    const seal = state.seals.find((each) => each.logspace === log.logspace);
    if (seal === undefined || seal.reports.some((each) => each.sequencer === sequencer)) continue;
    seal.reports.push({ ...log, sequencer });
  }
}

/** A log is sealed once ceil(R/2) sequencers have reported: such a set overlaps every commit quorum. */
function isSealed(state: ControllerState, seal: Seal): boolean {
  const { metalogReplicas, mutation } = state.config;
  let quorum = Math.ceil(metalogReplicas / 2);
  if (mutation === Mutation.sealQuorumTooSmall) quorum = Math.max(1, Math.floor(metalogReplicas / 2));
  return seal.reports.length >= quorum;
}

function publishFinalize(state: ControllerState, out: ControllerEffects): void {
  precondition(state.phase === "sealing", "the view is frozen");
  const { viewId } = state.view!;
  const logs = state.seals.map((seal) => mergeSealReports(seal, state.config.mutation));
  const name = finalizeName(viewId);
  if (state.published === name) return;
  out.observe?.({ kind: "sealed", viewId, logs } satisfies Observation);
  publish(state, { topic: "view", phase: "finalize", viewId, logs }, name, out);
}

/** Returns the name under which a view's `finalize` event is published. */
function finalizeName(viewId: ViewId): string {
  return `finalize ${viewId}`;
}

/**
 * Merges a log's seal reports. The tail is the union of the reported entries, and the final position follows
 * the last of them.
 */
function mergeSealReports({ logspace, reports }: Seal, mutation: number): FinalLog {
  const byPosition = new Map<number, MetalogEntry>();
  if (mutation === Mutation.tailOfFirstReport) reports = reports.slice(0, 1);
  for (const { tail } of reports) for (const entry of tail) byPosition.set(entry.position, entry);
  const tail = [...byPosition.values()].sort((a, b) => a.position - b.position);
  const last = tail[tail.length - 1];
  let final = last === undefined ? 0 : last.position + 1;
  if (mutation === Mutation.finalFromCount) final = tail.length;
  // A replica has no gaps, so the one that reported the last entry has seen every trim.
  const trims = reports.find((report) => report.tail.at(-1)?.position === last?.position)?.trims;
  return { logspace, final, tail, ...(trims !== undefined && { trims }) };
}

// ---- Random choices ---------------------------------------------------------------------------------------

/** Assigns the hash tokens to the primaries round-robin, then shuffles them. */
function assignTokens(
  { config, view }: ControllerState,
  primaries: readonly NodeId[],
  out: ControllerEffects,
): readonly NodeId[] {
  if (config.mutation === Mutation.tokensKept && view !== undefined) return view.hashTokens;
  const tokens = tabulate(config.hashTokens, (k) => primaries[k % primaries.length]!);
  return shuffle(tokens, out);
}

/** Returns a shuffled copy (Fisher-Yates). */
function shuffle<T>(list: readonly T[], out: ControllerEffects): T[] {
  const shuffled = [...list];
  for (let i = shuffled.length - 1; i > 0; i--) {
    const j = out.choose(i + 1);
    [shuffled[i], shuffled[j]] = [shuffled[j]!, shuffled[i]!];
  }
  return shuffled;
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

/** Makes a late report of an earlier view look like a report of the view that is being sealed. */
function relabelledAsCurrent({ phase, view, seals }: ControllerState, report: SealReport): SealReport {
  if (phase !== "sealing" || report.viewId === view!.viewId) return report;
  const logs = report.logs.map(({ tail }, i) => ({ logspace: seals[i % seals.length]!.logspace, tail }));
  return { ...report, viewId: view!.viewId, logs };
}
