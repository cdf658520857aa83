/**
 * A LogBook engine: runs function calls on its host's workers and serves their log operations
 * (docs/models/boki.md, "The engine"). This file routes messages and handles view changes. Appends are in
 * appends.ts, reads in reads.ts and index-service.ts, trims in trims.ts, and function calls in dispatch.ts.
 *
 * The engine stops accepting appends when its view is frozen. When the view is finalized, it applies each log
 * up to the final position. It accepts appends again in the next view, if this incarnation is a member
 * (docs/models/boki-recovery.md, "Phases of a view").
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Machine } from "../../../sim/machine.ts";
import { createInFlight } from "../../../sim/structures/in-flight.ts";
import { lru } from "../../../sim/structures/lru.ts";
import { addIndexData, applyEntryToIndex, finalizeIndex } from "../index/log-index.ts";
import type { MetalogEntry } from "../metalog/entry.ts";
import { type LogspaceId, viewOf, viewOfJoined } from "../protocol/identifiers.ts";
import type { BokiMessage, FinalLog } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { View } from "../protocol/view.ts";
import {
  abort,
  beforeAnyView,
  followZooKeeper,
  holdIfFutureView,
  keepSession,
  releaseHeld,
} from "../protocol/view-gate.ts";
import { PING } from "../protocol/zookeeper-session.ts";
import {
  applyEntryToProducer,
  finalizeProducer,
  lacksEntries,
  producerToFinalize,
  startAppend,
} from "./appends.ts";
import { setAux } from "./aux-data.ts";
import {
  dropCalls,
  endCall,
  handleWorkerStarted,
  resetWorkers,
  startExternalCall,
  startNestedCall,
} from "./dispatch.ts";
import { fetchEntries } from "./fetch.ts";
import {
  addToRebuild,
  expireReads,
  handleRemoteRead,
  moveBlockedToCurrentView,
  updateIndex,
} from "./index-service.ts";
import { handleReadResult, releaseHeldReads, startRead } from "./reads.ts";
import { repair } from "./repair.ts";
import {
  type EngineConfig,
  type EngineEffects,
  type EngineState,
  indexOf,
  participatesIn,
  REPAIR,
} from "./state.ts";
import { failTrims, handleTrimResult, startTrim } from "./trims.ts";

export const engine: Machine<EngineConfig, EngineState, BokiMessage> = {
  start(config, out) {
    resetWorkers(config, out);
    return {
      ...beforeAnyView("engine", config, out),
      config,
      active: false,
      producers: new Map(),
      indexes: new Map(),
      finalLogs: new Map(),
      rebuilds: new Map(),
      contexts: new Map(),
      idleWorkers: [...config.workers],
      queuedCalls: [],
      reads: createInFlight(),
      trims: new Map(),
      // Each incarnation numbers from a different start, so a late response for an earlier incarnation
      // matches nothing.
      nextOp: out.now,
      cache: config.cache ? lru(config.cacheBytes, config.cacheEntriesMax) : undefined,
      turns: new Map(),
      heldReads: [],
      repairArmed: false,
    };
  },

  receive(state, from, message, out) {
    if (state.aborted !== undefined) return;
    const { mutation } = state.config;
    switch (message.kind) {
      case "zkNotified":
      case "zkListed":
      case "zkEvents":
      case "zkCreated":
      case "zkPong":
      case "zkExpired":
        if (message.kind === "zkExpired" && message.boot === state.session.boot) dropCalls(state, out);
        followZooKeeper(
          state,
          message,
          {
            install: (view) => installView(state, view, out),
            freeze: () => {
              if (mutation === Mutation.activeUntilFinalize) return;
              state.active = false;
            },
            finalize: (view, { logs }) => finalizeView(state, view, logs, out),
          },
          out,
        );
        return;

      case "dispatch":
        return startExternalCall(state, from, message, out);
      case "invoke":
        return startNestedCall(state, from, message, out);
      case "callDone":
        return endCall(state, from, message, out);
      case "workerStarted":
        return handleWorkerStarted(state, from, out);

      case "append":
        return startAppend(state, from, message, out);
      case "read":
        return startRead(state, from, message, out);
      case "setAux":
        return setAux(state, from, message, out);
      case "trim":
        return startTrim(state, from, message, out);

      case "metalogs": {
        const view = viewOf(message.entry.logspace);
        if (holdIfFutureView(state, view, from, message, mutation)) return;
        if (view === state.view!.viewId) applyEntry(state, message.entry, out);
        return;
      }
      case "metalogFetched": {
        const { logspace } = message;
        const before = entriesApplied(state, logspace);
        for (const entry of message.entries) applyEntry(state, entry, out);
        // If the response brought no new entry, the next fetch waits for the repair timer.
        if (entriesApplied(state, logspace) > before) fetchMore(state, logspace, out);
        return;
      }
      case "indexData": {
        const { logspace, positions, records } = message;
        const view = viewOf(logspace);
        if (holdIfFutureView(state, view, from, message, mutation)) return;
        if (state.rebuilds.has(logspace)) return addToRebuild(state, message, out);
        if (mutation === Mutation.pastIndexDataDropped && view < state.view!.viewId) return;
        return updateIndex(state, logspace, (index) => addIndexData(index, positions, records, out), out);
      }
      case "remoteRead": {
        // A query that continues from a newer view may have to return to that view, so both views must be
        // installed.
        const { logspace, progress } = message.query;
        const newest = Math.max(viewOf(logspace), viewOfJoined(progress));
        if (holdIfFutureView(state, newest, from, message, mutation)) return;
        return handleRemoteRead(state, message.query, out);
      }
      case "readResult":
        return handleReadResult(state, message, out);
      case "trimResult":
        return handleTrimResult(state, message, out);

      default:
        throw new Error(`an engine received an unexpected message: ${message.kind}`);
    }
  },

  timeout(state, timer, out) {
    if (state.aborted !== undefined) return;
    if (timer === PING) keepSession(state, out);
    else if (timer === REPAIR) repair(state, out);
    else expireReads(state, Number(timer), out);
  },
};

/**
 * Applies a committed entry to the producer and then to the index, so an append is acknowledged before it is
 * readable.
 */
function applyEntry(state: EngineState, entry: MetalogEntry, out: EngineEffects): void {
  applyEntryToProducer(state, entry, out);
  updateIndex(state, entry.logspace, (index) => applyEntryToIndex(index, entry, out), out);
}

/**
 * After a fetch response, immediately fetches the next batch if the index or the producer still lacks
 * entries.
 */
function fetchMore(state: EngineState, logspace: LogspaceId, out: EngineEffects): void {
  const producer = state.producers.get(logspace);
  const index = state.indexes.get(logspace);
  if (index !== undefined && !index.complete) {
    const { metalogPosition, early } = index.applier;
    const isShort = index.end !== undefined && metalogPosition < index.end.final;
    if (isShort || early.size > 0) fetchEntries(state, logspace, metalogPosition, out);
  } else if (producer !== undefined && lacksEntries(producer)) {
    fetchEntries(state, logspace, producer.applier.metalogPosition, out);
  }
}

/** Returns a number that grows whenever the log's producer or index applies an entry. */
function entriesApplied(state: EngineState, logspace: LogspaceId): number {
  const producer = state.producers.get(logspace)?.applier.metalogPosition ?? 0;
  return producer + (state.indexes.get(logspace)?.applier.metalogPosition ?? 0);
}

// ---- Views ------------------------------------------------------------------------------------------------

function installView(state: EngineState, view: View, out: EngineEffects): void {
  state.active = participatesIn(state, view);
  for (const [logspace, { complete }] of state.producers) {
    if (complete && viewOf(logspace) < view.viewId - 1) state.producers.delete(logspace);
  }
  for (const { from, message } of releaseHeld(state, view.viewId, out))
    engine.receive(state, from, message, out);
  releaseHeldReads(state, out);
  for (const [logspace, index] of state.indexes) {
    if (viewOf(logspace) < view.viewId && index.blocked.length > 0)
      moveBlockedToCurrentView(state, index, out);
  }
}

/** Finalizes each physical log of the view, in the view's order. */
function finalizeView(state: EngineState, view: View, logs: readonly FinalLog[], out: EngineEffects): void {
  state.active = false;
  if (state.config.mutation === Mutation.activeAtFinalize) state.active = true;
  for (const log of logs) {
    state.finalLogs.set(log.logspace, log);
    const producer = producerToFinalize(state, view, log.logspace);
    if (producer !== undefined) finalizeProducer(state, producer, log, out);
    finalizeLocalIndex(state, log, out);
    if (state.aborted !== undefined) return;
  }
  failTrims(state, view.viewId, out);
}

function finalizeLocalIndex(state: EngineState, log: FinalLog, out: EngineEffects): void {
  const { logspace } = log;
  if (indexOf(state, logspace) === undefined) return;
  updateIndex(
    state,
    logspace,
    (index) => {
      const { standing, answers } = finalizeIndex(index, log, out);
      const { metalogPosition } = index.applier;
      let canCatchUp = standing === "behind";
      if (state.config.defects.noFetchAtFinalize) canCatchUp = false;
      if (canCatchUp) fetchEntries(state, logspace, metalogPosition, out);
      else if (standing !== "there" && standing !== "reached")
        abort(
          state,
          `the index of log ${logspace} is at position ${metalogPosition}, but the final position is ${log.final}`,
          out,
        );
      return answers;
    },
    out,
  );
}
