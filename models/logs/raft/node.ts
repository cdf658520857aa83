/**
 * A Raft node: dispatches messages and timers to the follower, candidate and leader code.
 *
 * A node writes its votes and entries to disk before it acknowledges them, so a power loss cannot undo what
 * other nodes rely on.
 */

import type { Address, Machine } from "../../../sim/machine.ts";
import { onSynced } from "../group-commit.ts";
import { reply, requesterOf } from "../requester.ts";
import { onRequestVote, onVoteReply, requestVotes, startPreVote } from "./elections.ts";
import { onAppendEntries, onInstallSnapshot } from "./follower.ts";
import { onAppendReply, onOwnLogDurable, propose, readIndex, sendBatch, sendHeartbeats } from "./leader.ts";
import { emptyLog, entryAt, lastIndex, load } from "./log.ts";
import type { Message, RaftMessage } from "./messages.ts";
import {
  bytesOf,
  contentOf,
  type Out,
  type PendingAction,
  type RaftNodeConfig,
  type RaftNodeState,
  resetElectionTimer,
  sendNow,
  stepDown,
  type Timer,
} from "./state.ts";

export const node: Machine<RaftNodeConfig, RaftNodeState, RaftMessage, Timer> = {
  start(config, out) {
    const isNew = out.now === 0;
    const found = config.durable ? load(out) : undefined;
    const state: RaftNodeState = {
      config,
      status: isNew ? "serving" : found === undefined ? "dataLost" : "recovering",
      log: found?.log ?? emptyLog(),
      term: found?.hardState.term ?? 0,
      votedFor: found?.hardState.votedFor,
      role: "follower",
      leader: undefined,
      heardNanos: 0,
      isPreVoting: false,
      votes: [],
      leaderState: undefined,
      commitIndex: (found?.log.snapshot.below ?? 0) - 1,
      syncing: undefined,
      waiting: [],
    };
    if (state.status === "dataLost") return state;
    if (config.durable) {
      state.syncing = [];
      out.sync("synced");
    }
    if (isNew && config.isFirst) out.setTimer("electionTimeout", 0);
    else resetElectionTimer(state, out);
    return state;
  },

  receive(state, from, message, out) {
    if (state.status !== "serving") return;
    // PreVote messages carry a term that has not started, so they must not make the node step down.
    const isPreVote =
      (message.kind === "requestVote" && message.isPreVote) ||
      (message.kind === "voteReply" && message.voteGranted);
    if ("term" in message && message.term > state.term && !isPreVote) stepDown(state, message.term, out);
    switch (message.kind) {
      case "requestVote":
        onRequestVote(state, from, message, out);
        return;
      case "voteReply":
        onVoteReply(state, from, message, out);
        return;
      case "appendEntries":
      case "installSnapshot":
        onLeaderMessage(state, from, message, out);
        return;
      case "appendAck":
      case "appendReject":
        onAppendReply(state, from, message, out);
        return;
      case "propose":
        propose(state, from, message, out);
        return;
      case "checkTail":
        readIndex(state, requesterOf(from, message), state.commitIndex + 1, out);
        return;
      case "read":
        read(state, from, message, out);
    }
  },

  timeout(state, timer, out) {
    switch (timer) {
      case "synced":
        onSynced(state, out, (action) => deliver(state, action, out));
        if (state.status === "recovering") {
          state.status = "serving";
          out.observe?.({ kind: "durable", through: lastIndex(state.log) });
        }
        sendBatch(state, out);
        return;
      case "batch":
        sendBatch(state, out);
        return;
      case "heartbeat":
        sendHeartbeats(state, out);
        return;
      case "electionTimeout":
        startPreVote(state, out);
    }
  },
};

function onLeaderMessage(
  state: RaftNodeState,
  from: Address,
  message: Message<"appendEntries"> | Message<"installSnapshot">,
  out: Out,
): void {
  const { term } = state;
  if (message.term < term) {
    // The rejection carries the current term, which makes the stale leader step down.
    out.send(from, { kind: "appendReject", term, round: 0, prevLogIndex: -1, last: -1 });
    return;
  }
  if (state.role !== "follower") stepDown(state, term, out);
  state.leader = from;
  state.heardNanos = out.now;
  resetElectionTimer(state, out);
  if (message.kind === "appendEntries") onAppendEntries(state, from, message, out);
  else onInstallSnapshot(state, from, message, out);
}

function deliver(state: RaftNodeState, action: PendingAction, out: Out): void {
  if (action.kind === "send") sendNow(action, out);
  else if (action.term !== state.term) return;
  else if (action.kind === "leaderDurable") {
    if (state.leaderState !== undefined) onOwnLogDurable(state, action.through, out);
  } else if (state.role === "candidate") requestVotes(state, out);
}

/** Serves a read of one position. Any node can do so, because committed entries never change. */
function read(state: RaftNodeState, from: Address, message: Message<"read">, out: Out): void {
  const { log, commitIndex, config } = state;
  const { position } = message;
  const { below } = log.snapshot;
  const requester = requesterOf(from, message);
  if (position < below) reply(requester, { kind: "trimmed", below }, out);
  else if (position > commitIndex) reply(requester, { kind: "lagging" }, out);
  else {
    const entry = entryAt(log, position);
    const bytes = bytesOf(entry, config.recordBytes);
    reply(requester, { kind: "content", content: contentOf(entry), bytes }, out);
  }
}
