/**
 * The Raft leader: log replication with AppendEntries, the commit rule, ReadIndex, and heartbeats.
 *
 * The leader advances `commitIndex` to an entry once a majority has stored it, but only if the entry is from
 * the current term. An older entry can be on a majority and still be overwritten by a later leader (Figure 8
 * of the paper). Committing an entry commits all earlier ones. Proposals that arrive during a disk write form
 * the next batch.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address } from "../../../sim/machine.ts";
import { type GrowMap, get, growMap, set } from "../../../sim/structures/grow-map.ts";
import { add, createInFlight, find, remove } from "../../../sim/structures/in-flight.ts";
import type { Bytes } from "../../../sim/units.ts";
import { precondition } from "../../system/precondition.ts";
import { whenSynced } from "../group-commit.ts";
import { payloadOf } from "../records.ts";
import { type Requester, reply, requesterOf } from "../requester.ts";
import { entriesOf, lastIndex, type RaftLog, snapshotBytes, termAt, truncateFrom } from "./log.ts";
import type { Message, RaftEntry } from "./messages.ts";
import {
  addEntries,
  bytesOf,
  commitThrough,
  diskOf,
  type FollowerProgress,
  type LeaderState,
  type Out,
  quorumValue,
  type RaftNodeState,
  stepDown,
} from "./state.ts";

/**
 * Limit on unacknowledged bytes per follower. A lagging follower catches up in pieces, so that it does not
 * delay the others.
 */
const IN_FLIGHT_BYTES_MAX: Bytes = 1 << 20;
/** After this many unanswered heartbeats, the leader probes a follower's log before it sends more entries. */
const MISSED_HEARTBEATS_MAX = 3;

export function becomeLeader(state: RaftNodeState, out: Out): void {
  precondition(2 * state.votes.length > state.config.nodes.length, "a majority voted for this node");
  const { config, log, term } = state;
  if (config.mutation === "dropsUncommitted" && state.commitIndex < lastIndex(log)) {
    out.observe?.({ kind: "dropped", index: state.commitIndex + 1, isLeader: true });
    truncateFrom(log, state.commitIndex + 1, diskOf(state, out));
  }
  const last = lastIndex(log);
  out.observe?.({ kind: "leads", term, below: log.snapshot.below, terms: termsOf(log) });
  const follower = (): FollowerProgress => ({
    nextIndex: last + 1,
    matchIndex: -1,
    isProbing: false,
    round: 0,
    commitIndex: -1,
    heardNanos: out.now,
  });
  const others = config.nodes.filter((each) => each !== out.self);
  state.role = "leader";
  state.leader = out.self;
  state.leaderState = {
    followers: new Map(others.map((each) => [each, follower()])),
    noOpIndex: last + 1,
    sent: last,
    durableIndex: -1,
    isBatchScheduled: false,
    indexById: config.mutation === "forgetsIds" ? growMap() : indexIds(log),
    proposals: createInFlight(),
    quorumCheckedNanos: out.now,
    round: 0,
    isConfirming: false,
    pendingReads: [],
  };
  out.cancelTimer("electionTimeout");
  out.setTimer("heartbeat", config.heartbeatNanos);
  // The no-op entry commits the entries of earlier terms without waiting for a client to append.
  addEntries(state, [{ term }], out);
  sendBatch(state, out);
}

const termsOf = (log: RaftLog): number[] =>
  entriesOf(log, log.snapshot.below, lastIndex(log) + 1).map((entry) => entry.term);

function indexIds(log: RaftLog): GrowMap<number, number> {
  const indexById = growMap(log.snapshot.recentIds);
  for (const [i, { id }] of entriesOf(log, log.snapshot.below, lastIndex(log) + 1).entries()) {
    if (id !== undefined) set(indexById, id, log.snapshot.below + i);
  }
  return indexById;
}

export function propose(state: RaftNodeState, from: Address, message: Message<"propose">, out: Out): void {
  const { leaderState, log, term, commitIndex, config } = state;
  const { id, trimBelow } = message;
  const requester = requesterOf(from, message);
  if (leaderState === undefined) {
    reply(requester, { kind: "notLeader", leader: state.leader }, out);
    return;
  }
  const logged = get(leaderState.indexById, id);
  const known = config.mutation === "trimsIds" && logged! < log.snapshot.below ? undefined : logged;
  if (known !== undefined && known <= commitIndex) {
    reply(requester, { kind: "accepted", position: known }, out);
    return;
  }
  if (known === undefined) {
    const entry = trimBelow === undefined ? { term, id } : { term, id, trimBelow };
    appendAsLeader(state, leaderState, { ...entry, ...payloadOf(message) }, out);
    set(leaderState.indexById, id, lastIndex(log));
  }
  const position = known ?? lastIndex(log);
  if (config.mutation === "acknowledgesOwn") reply(requester, { kind: "accepted", position }, out);
  add(leaderState.proposals, position, [...(find(leaderState.proposals, position) ?? []), requester]);
}

export function appendAsLeader(
  state: RaftNodeState,
  leaderState: LeaderState,
  entry: RaftEntry,
  out: Out,
): void {
  addEntries(state, [entry], out);
  scheduleBatch(leaderState, out);
}

/** Sends the next batch after a zero delay, so that proposals that have already arrived join it. */
function scheduleBatch(leaderState: LeaderState, out: Out): void {
  if (leaderState.isBatchScheduled) return;
  leaderState.isBatchScheduled = true;
  out.setTimer("batch", 0);
}

/**
 * Sends new entries to the followers and syncs them locally, in parallel. Does nothing while a sync is in
 * progress.
 */
export function sendBatch(state: RaftNodeState, out: Out): void {
  const { leaderState, log, config, term } = state;
  if (leaderState === undefined) return;
  leaderState.isBatchScheduled = false;
  if (state.syncing !== undefined) return;
  const last = lastIndex(log);
  const isNew = last > leaderState.sent;
  leaderState.sent = last;
  for (const [to, follower] of leaderState.followers) {
    const isBehind = follower.nextIndex <= last || follower.commitIndex < state.commitIndex;
    if (isBehind && !follower.isProbing) sendAppendEntries(state, to, follower, out);
  }
  if (!isNew) return;
  if (config.durable) whenSynced(state, { kind: "leaderDurable", term, through: last }, out);
  else onOwnLogDurable(state, last, out);
}

/**
 * Records that the leader's own log is durable up to `through`. The leader counts toward the quorum like a
 * follower.
 */
export function onOwnLogDurable(state: RaftNodeState, through: number, out: Out): void {
  out.observe?.({ kind: "durable", through });
  state.leaderState!.durableIndex = through;
  advanceCommitIndex(state, out);
}

function sendAppendEntries(state: RaftNodeState, to: Address, follower: FollowerProgress, out: Out): void {
  const { log, term, commitIndex, config } = state;
  const { round } = state.leaderState!;
  follower.commitIndex = commitIndex;
  if (follower.nextIndex < log.snapshot.below) {
    const { snapshot } = log;
    out.send(to, {
      kind: "installSnapshot",
      term,
      round,
      leaderCommit: commitIndex,
      snapshot,
      bytes: snapshotBytes(snapshot),
    });
    follower.nextIndex = snapshot.below;
    follower.isProbing = true;
    return;
  }
  const prevLogIndex = follower.nextIndex - 1;
  const end = endOfBatch(state, follower);
  const entries = entriesOf(log, follower.nextIndex, end);
  let bytes = 0;
  for (const entry of entries) bytes += bytesOf(entry, config.recordBytes);
  out.send(to, {
    kind: "appendEntries",
    term,
    round,
    leaderCommit: commitIndex,
    prevLogIndex,
    prevLogTerm: termAt(log, prevLogIndex),
    bytes,
    entries,
  });
  follower.nextIndex = end;
}

/** Returns the index after the last entry that may be sent to this follower now. */
function endOfBatch(
  { leaderState, config }: RaftNodeState,
  { nextIndex, matchIndex, isProbing }: FollowerProgress,
): number {
  if (isProbing) return nextIndex;
  const answered = matchIndex < 0 ? nextIndex : matchIndex + 1;
  const entriesMax = Math.max(1, Math.floor(IN_FLIGHT_BYTES_MAX / config.recordBytes));
  return Math.max(nextIndex, Math.min(leaderState!.sent + 1, answered + entriesMax));
}

export function onAppendReply(
  state: RaftNodeState,
  from: Address,
  message: Message<"appendAck"> | Message<"appendReject">,
  out: Out,
): void {
  const { leaderState } = state;
  if (leaderState === undefined || message.term !== state.term) return;
  const follower = leaderState.followers.get(from)!;
  follower.heardNanos = out.now;
  if (message.round > follower.round) {
    follower.round = message.round;
    completeReads(state, leaderState, out);
  }
  const { prevLogIndex } = message;
  const answersProbe = follower.isProbing && prevLogIndex === follower.nextIndex - 1;
  if (message.kind === "appendAck") {
    if (answersProbe) follower.isProbing = false;
    if (message.through !== undefined && message.through > follower.matchIndex) {
      follower.matchIndex = message.through;
      follower.nextIndex = Math.max(follower.nextIndex, follower.matchIndex + 1);
      advanceCommitIndex(state, out);
    }
    // Keep sending to a follower that is catching up. New entries wait for the next batch.
    if (endOfBatch(state, follower) > follower.nextIndex) sendAppendEntries(state, from, follower, out);
  } else if (answersProbe || (!follower.isProbing && prevLogIndex > follower.matchIndex)) {
    follower.nextIndex = Math.max(follower.matchIndex, message.last) + 1;
    follower.isProbing = true;
    sendAppendEntries(state, from, follower, out);
  }
}

function advanceCommitIndex(state: RaftNodeState, out: Out): void {
  const { leaderState, log, term, config, commitIndex } = state;
  const quorumIndex = quorumValue([
    leaderState!.durableIndex,
    ...[...leaderState!.followers.values()].map(({ matchIndex }) => matchIndex),
  ]);
  const isCounted =
    quorumIndex > commitIndex && (termAt(log, quorumIndex) === term || config.mutation === "countsOldTerms");
  if (!isCounted) return;
  out.observe?.({ kind: "counted", index: quorumIndex, term: termAt(log, quorumIndex), by: term });
  commitThrough(state, quorumIndex, out);
  for (let position = commitIndex + 1; position <= quorumIndex; position++) {
    for (const requester of remove(leaderState!.proposals, position) ?? []) {
      reply(requester, { kind: "accepted", position }, out);
    }
  }
  scheduleBatch(leaderState!, out);
}

/**
 * ReadIndex: a linearizable read of the tail. A newer leader may have committed more, so the reply waits
 * until a majority has acknowledged a heartbeat round that started after the request arrived. One round
 * serves all requests that are waiting when it starts. `next` is the tail as this node knows it.
 */
export function readIndex(state: RaftNodeState, requester: Requester, next: number, out: Out): void {
  const { leaderState, commitIndex, config } = state;
  if (config.mutation === "tailUnconfirmed") {
    reply(requester, { kind: "tail", next }, out);
  } else if (leaderState === undefined || commitIndex < leaderState.noOpIndex) {
    // A new leader does not know the true commit index until its no-op entry is committed.
    reply(requester, { kind: "notLeader", leader: state.leader }, out);
  } else {
    leaderState.pendingReads.push({ requester, next, round: leaderState.round + 1 });
    if (!leaderState.isConfirming) confirmLeadership(state, leaderState, out);
  }
}

function confirmLeadership(state: RaftNodeState, leaderState: LeaderState, out: Out): void {
  leaderState.isConfirming = true;
  leaderState.round++;
  for (const [to, follower] of leaderState.followers) sendAppendEntries(state, to, follower, out);
  completeReads(state, leaderState, out);
}

function completeReads(state: RaftNodeState, leaderState: LeaderState, out: Out): void {
  const { round, followers } = leaderState;
  const confirmed = quorumValue([round, ...[...followers.values()].map((follower) => follower.round)]);
  if (!leaderState.isConfirming || confirmed < round) return;
  const later = leaderState.pendingReads.filter((each) => each.round > round);
  for (const { requester, next, round: needed } of leaderState.pendingReads) {
    if (needed <= round) reply(requester, { kind: "tail", next }, out);
  }
  leaderState.pendingReads = later;
  leaderState.isConfirming = false;
  if (later.length > 0) confirmLeadership(state, leaderState, out);
}

/**
 * Sends heartbeats. Once per election timeout it also runs CheckQuorum: the leader steps down unless a
 * majority has replied since the last check.
 */
export function sendHeartbeats(state: RaftNodeState, out: Out): void {
  const { leaderState, config, term } = state;
  const { heartbeatNanos, electionTimeoutNanos } = config;
  if (leaderState === undefined) return;
  if (out.now - leaderState.quorumCheckedNanos >= electionTimeoutNanos) {
    const heard = quorumValue([
      out.now,
      ...[...leaderState.followers.values()].map(({ heardNanos }) => heardNanos),
    ]);
    if (heard < leaderState.quorumCheckedNanos) {
      stepDown(state, term, out);
      return;
    }
    leaderState.quorumCheckedNanos = out.now;
  }
  for (const [to, follower] of leaderState.followers) {
    if (out.now - follower.heardNanos > MISSED_HEARTBEATS_MAX * heartbeatNanos) follower.isProbing = true;
    sendAppendEntries(state, to, follower, out);
  }
  out.setTimer("heartbeat", heartbeatNanos);
}
