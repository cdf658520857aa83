/**
 * A Scalog storage server: appends clients' records to its own segment, replicates them to the other servers
 * of its shard, and keeps backups of their segments.
 *
 * The server reports its record counts to the ordering leader, and acknowledges an append once a cut has
 * assigned its position. After a restart it first fetches its own segment from its peers, because a power
 * loss may have destroyed the end of it.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Machine } from "../../../sim/machine.ts";
import { add, createInFlight, find, remove, removeAll } from "../../../sim/structures/in-flight.ts";
import { append, at, type List, last, list } from "../../../sim/structures/list.ts";
import { firstNumber } from "../../system/first-number.ts";
import { onSynced } from "../group-commit.ts";
import { idOf, type LogRecord, recordOf } from "../records.ts";
import { type Requester, reply as replyToRequester, requesterOf } from "../requester.ts";
import { type Cut, locationOf, orderedIn, positionAt, positionOffset, trimmedIn } from "./cuts.ts";
import type { DataServerMessage, Message } from "./messages.ts";
import {
  load,
  markDurable,
  onRecover,
  onRecovered,
  onReplicate,
  recover,
  replicate,
  replicateFrom,
  store,
} from "./segments.ts";
import {
  type DataServerConfig,
  type DataServerState,
  isFinalized,
  lengths,
  type Out,
  report,
  reportSoon,
  segmentOf,
  type Timer,
} from "./server.ts";

export const storage: Machine<DataServerConfig, DataServerState, DataServerMessage, Timer> = {
  start(config, out) {
    const isNew = out.now === 0;
    const segments = load(config, isNew, out);
    if (segments !== undefined) {
      out.sync("synced");
      out.setTimer("heartbeat", config.heartbeatNanos);
    }
    return {
      config,
      status: segments === undefined ? "dataLost" : isNew ? "serving" : "recovering",
      segments: segments ?? [],
      incarnation: firstNumber(out.now),
      fetchedFrom: [],
      early: [],

      cuts: list(),
      requesters: createInFlight(),
      overtaken: new Set(),
      locateRequests: new Map(),
      orderer: config.orderers[0]!,
      heardNanos: out.now,
      syncing: [],
      waiting: [],
    };
  },

  receive(state, from, message, out) {
    const isFetching = state.status === "fetching" && ["recover", "recovered", "cuts"].includes(message.kind);
    if (state.status !== "serving" && !isFetching) return;
    const requester = requesterOf(from, message);
    const reply = (given: DataServerMessage) => replyToRequester(requester, given, out);
    switch (message.kind) {
      case "append":
        onAppend(state, requester, message, out);
        return;
      case "locate": {
        const outcome = outcomeOf(state, message.id);
        if (outcome !== undefined) reply(outcome);
        else
          state.locateRequests.set(message.id, [...(state.locateRequests.get(message.id) ?? []), requester]);
        return;
      }
      case "replicate":
        onReplicate(state, from, message, out);
        return;
      case "gap":
        replicateFrom(state, from, message.from, out);
        return;
      case "recover":
        onRecover(state, from, message, out);
        return;
      case "recovered":
        onRecovered(state, from, message, out);
        return;
      case "cuts": {
        const { orderer, cuts } = state;
        const known = cuts.length;
        state.orderer = from;
        state.heardNanos = out.now;
        onCuts(state, message.cuts, out);
        // A new leader has no reports yet.
        if (from !== orderer || state.cuts.length === known) reportSoon(state, out);
        return;
      }
      case "notLeader":
        if (message.leader === undefined || message.leader === state.orderer) return;
        state.orderer = message.leader;
        report(state, out);
        return;
      case "read": {
        const below = trimmedIn(last(state.cuts));
        if (message.position < below) {
          reply({ kind: "trimmed", below });
          return;
        }
        const location = locationOf(state.cuts, message.position);
        const { members, shard, recordBytes } = state.config;
        if (location === undefined) reply({ kind: "lagging" });
        else if (Math.floor(location.segment / members.length) !== shard) {
          reply({ kind: "wrongShard", shard: Math.floor(location.segment / members.length) });
        } else {
          const { ids } = state.segments[location.segment % members.length]!;
          if (location.index >= ids.length) reply({ kind: "lagging" });
          else reply({ kind: "content", content: at(ids, location.index), bytes: recordBytes });
        }
      }
    }
  },

  timeout(state, timer, out) {
    switch (timer) {
      case "synced":
        onSynced(state, out, (counts) => markDurable(state, counts, out));
        if (state.status !== "recovering") return;
        markDurable(state, lengths(state), out);
        state.status = "fetching";
        recover(state, out);
        return;
      case "report":
        report(state, out);
        return;
      case "heartbeat":
        sendHeartbeat(state, out);
    }
  },
};

function onAppend(state: DataServerState, requester: Requester, message: Message<"append">, out: Out): void {
  const { config, requesters, segments, cuts } = state;
  const { slot, members } = config;
  const { ids } = segments[slot]!;
  const isRetry = message.isRetry || state.overtaken.has(message.id);
  const outcome = isRetry || isFinalized(state) ? outcomeOf(state, message.id) : undefined;
  if (outcome !== undefined) {
    replyToRequester(requester, outcome, out);
    return;
  }
  const record = recordOf(message.id, message);
  const known = isRetry ? lastIndexOf(ids, message.id) : -1;
  const index = known < 0 ? ids.length : known;
  // If the disk rejects the write, the server does not reply.
  if (known < 0 && !store(state, slot, [record], out)) return;
  add(requesters, index, [...(find(requesters, index) ?? []), requester]);
  if (known >= 0) return;
  if (isRetry) state.overtaken.add(message.id);
  const others = members.filter((each) => each !== out.self);
  replicate(state, others, index, [record], out);
  if (config.mutation === "acknowledgesStored") {
    const expected = (last(cuts)?.end ?? 0) + index - orderedIn(last(cuts), segmentOf(config, slot));
    replyToRequester(requester, { kind: "appended", position: expected }, out);
  }
}

/**
 * Returns the final outcome of an append, or undefined if the record is not ordered yet and the shard is
 * still open.
 */
function outcomeOf(state: DataServerState, id: number): DataServerMessage | undefined {
  for (const [slot, { ids }] of state.segments.entries()) {
    const index = lastIndexOf(ids, id);
    const position =
      index < 0 ? undefined : positionAt(state.cuts, { segment: segmentOf(state.config, slot), index });
    if (position !== undefined) return { kind: "appended", position };
  }
  return isFinalized(state) ? { kind: "finalized" } : undefined;
}

/** Searches backwards, because retries and `locate` requests concern recent records. */
function lastIndexOf(ids: List<LogRecord>, id: number): number {
  let index = ids.length - 1;
  while (index >= 0 && idOf(at(ids, index)) !== id) index--;
  return index;
}

/**
 * Applies cuts in order, buffering those that arrive early. The leader resends missing cuts when it sees the
 * next report.
 */
function onCuts(state: DataServerState, cuts: readonly Cut[], out: Out): void {
  state.early.push(...cuts.filter(({ number }) => number >= state.cuts.length));
  let next = state.early.find(({ number }) => number === state.cuts.length);
  while (next !== undefined) {
    apply(state, next, out);
    next = state.early.find(({ number }) => number === state.cuts.length);
  }
  state.early = state.early.filter(({ number }) => number > state.cuts.length);
  if (cuts.length > 1 || state.early.length > 0) reportSoon(state, out);
}

function apply(state: DataServerState, cut: Cut, out: Out): void {
  const { cuts, config, requesters } = state;
  const before = last(cuts);
  const wasFinalized = isFinalized(state);
  append(cuts, cut);
  out.observe?.({ kind: "applied", cut });
  const own = segmentOf(config, config.slot);
  const first = positionOffset(cut, before, own);
  for (let index = orderedIn(before, own); index < orderedIn(cut, own); index++) {
    for (const requester of remove(requesters, index) ?? []) {
      replyToRequester(requester, { kind: "appended", position: first + index }, out);
    }
  }
  if (state.locateRequests.size > 0) answerLocateRequests(state, before, cut, out);
  if (wasFinalized || !isFinalized(state)) return;
  for (const requester of [...removeAll(requesters), ...state.locateRequests.values()].flat()) {
    replyToRequester(requester, { kind: "finalized" }, out);
  }
  state.locateRequests.clear();
}

function answerLocateRequests(state: DataServerState, before: Cut | undefined, cut: Cut, out: Out): void {
  const { segments, config, locateRequests } = state;
  for (const [slot, { ids }] of segments.entries()) {
    const segment = segmentOf(config, slot);
    const first = positionOffset(cut, before, segment);
    const end = Math.min(ids.length, orderedIn(cut, segment));
    for (let index = orderedIn(before, segment); index < end; index++) {
      const id = idOf(at(ids, index));
      for (const requester of locateRequests.get(id) ?? []) {
        replyToRequester(requester, { kind: "appended", position: first + index }, out);
      }
      locateRequests.delete(id);
    }
  }
}

/**
 * Sends a report as a heartbeat, and retries whatever may have been lost: recovery requests, replication, and
 * contact with the leader.
 */
function sendHeartbeat(state: DataServerState, out: Out): void {
  const { config, segments, cuts } = state;
  const { slot, members, orderers, heartbeatNanos } = config;
  if (state.status === "fetching") recover(state, out);
  const newest = last(cuts);
  const own = segments[slot]!.ids.length;
  if (own > orderedIn(newest, segmentOf(config, slot))) {
    const others = members.filter((each) => each !== out.self);
    replicate(state, others, own, [], out);
  }
  const isWaiting = segments.some(({ durable }, at) => durable > orderedIn(newest, segmentOf(config, at)));
  if (isWaiting && out.now - state.heardNanos > heartbeatNanos) {
    state.orderer = orderers[(orderers.indexOf(state.orderer) + 1) % orderers.length]!;
  }
  report(state, out);
  out.setTimer("heartbeat", heartbeatNanos);
}
