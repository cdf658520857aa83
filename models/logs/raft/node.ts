/**
 * A Raft node: dispatches messages and timers to the follower, candidate and leader code.
 *
 * A node writes its votes and entries to disk before it acknowledges them, so a power loss cannot undo what
 * other nodes rely on.
 */

import type { Address, Machine } from "../../../sim/machine.ts";
import { takeSynced } from "../group-commit.ts";
import { askerOf, reply } from "../requester.ts";
import { askForVotes, poll, takeRequest, takeVote } from "./elections.ts";
import { takeEntries, takeSnapshot } from "./follower.ts";
import { askTail, beat, hearFollower, ownIsDurable, propose, sendNext } from "./leader.ts";
import { emptyLog, entryAt, lastOf, load } from "./log.ts";
import type { Message, RaftMessage } from "./messages.ts";
import {
  bytesOf,
  contentOf,
  type Due,
  type NodeConfig,
  type NodeState,
  type Out,
  sendNow,
  stepBack,
  type Timer,
  waitForLeader,
} from "./state.ts";

export const node: Machine<NodeConfig, NodeState, RaftMessage, Timer> = {
  start(config, out) {
    const isNew = out.now === 0;
    const found = config.durable ? load(out) : undefined;
    const state: NodeState = {
      config,
      status: isNew ? "serving" : found === undefined ? "forgotten" : "recovering",
      log: found?.log ?? emptyLog(),
      term: found?.ballot.term ?? 0,
      votedFor: found?.ballot.votedFor,
      role: "follower",
      leader: undefined,
      heardNanos: 0,
      isPolling: false,
      votes: [],
      lead: undefined,
      commit: (found?.log.base.below ?? 0) - 1,
      syncing: undefined,
      waiting: [],
    };
    if (state.status === "forgotten") return state;
    if (config.durable) {
      state.syncing = [];
      out.sync("synced");
    }
    if (isNew && config.isFirst) out.setTimer("silence", 0);
    else waitForLeader(state, out);
    return state;
  },

  receive(state, from, message, out) {
    if (state.status !== "serving") return;
    // PreVote messages carry a term that has not started, so they must not make the node step down.
    const isPoll =
      (message.kind === "requestVote" && message.isPoll) || (message.kind === "vote" && message.isGranted);
    if ("term" in message && message.term > state.term && !isPoll) stepBack(state, message.term, out);
    switch (message.kind) {
      case "requestVote":
        takeRequest(state, from, message, out);
        return;
      case "vote":
        takeVote(state, from, message, out);
        return;
      case "entries":
      case "snapshot":
        hearLeader(state, from, message, out);
        return;
      case "matched":
      case "missing":
        hearFollower(state, from, message, out);
        return;
      case "propose":
        propose(state, from, message, out);
        return;
      case "askTail":
        askTail(state, askerOf(from, message), state.commit + 1, out);
        return;
      case "read":
        read(state, from, message, out);
    }
  },

  timeout(state, timer, out) {
    switch (timer) {
      case "synced":
        takeSynced(state, out, (due) => deliver(state, due, out));
        if (state.status === "recovering") {
          state.status = "serving";
          out.observe?.({ kind: "durable", through: lastOf(state.log) });
        }
        sendNext(state, out);
        return;
      case "ready":
        sendNext(state, out);
        return;
      case "beat":
        beat(state, out);
        return;
      case "silence":
        poll(state, out);
    }
  },
};

function hearLeader(
  state: NodeState,
  from: Address,
  message: Message<"entries"> | Message<"snapshot">,
  out: Out,
): void {
  const { term } = state;
  if (message.term < term) {
    // The rejection carries the current term, which makes the stale leader step down.
    out.send(from, { kind: "missing", term, round: 0, previous: -1, last: -1 });
    return;
  }
  if (state.role !== "follower") stepBack(state, term, out);
  state.leader = from;
  state.heardNanos = out.now;
  waitForLeader(state, out);
  if (message.kind === "entries") takeEntries(state, from, message, out);
  else takeSnapshot(state, from, message, out);
}

function deliver(state: NodeState, due: Due, out: Out): void {
  if (due.kind === "send") sendNow(due, out);
  else if (due.term !== state.term) return;
  else if (due.kind === "own") {
    if (state.lead !== undefined) ownIsDurable(state, due.through, out);
  } else if (state.role === "candidate") askForVotes(state, out);
}

/** Serves a read of one position. Any node can do so, because committed entries never change. */
function read(state: NodeState, from: Address, message: Message<"read">, out: Out): void {
  const { log, commit, config } = state;
  const { position } = message;
  const { below } = log.base;
  const asker = askerOf(from, message);
  if (position < below) reply(asker, { kind: "trimmed", below }, out);
  else if (position > commit) reply(asker, { kind: "behind" }, out);
  else {
    const entry = entryAt(log, position);
    const bytes = bytesOf(entry, config.recordBytes);
    reply(asker, { kind: "content", content: contentOf(entry), bytes }, out);
  }
}
