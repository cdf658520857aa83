/**
 * Leader election: PreVote and RequestVote. A node whose election timeout expires requests votes, and becomes
 * leader once a majority has granted them.
 *
 * A node votes at most once per term, which gives Election Safety. It votes only for a candidate whose log is
 * at least as up to date as its own (the election restriction). That gives Leader Completeness, because every
 * committed entry is on a majority, and any two majorities overlap.
 *
 * A candidate runs a PreVote round before it increments its term, so that a node returning from a partition
 * does not depose a healthy leader.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { hasElapsed } from "../../../sim/explore/abstraction.ts";
import type { Address } from "../../../sim/machine.ts";
import { whenSynced } from "../group-commit.ts";
import { becomeLeader } from "./leader.ts";
import { lastIndex, termAt, writeHardState } from "./log.ts";
import type { Message } from "./messages.ts";
import { diskOf, type Out, type RaftNodeState, resetElectionTimer, sendDurably } from "./state.ts";

/**
 * Starts a PreVote round. Called when the election timeout expires, on a follower or after a failed election.
 */
export function startPreVote(state: RaftNodeState, out: Out): void {
  state.role = "candidate";
  state.leader = undefined;
  resetElectionTimer(state, out);
  broadcastRequestVote(state, true, out);
}

/**
 * Sends RequestVote to all other nodes. The candidate's new term and its vote for itself must already be
 * durable.
 */
export function requestVotes(state: RaftNodeState, out: Out): void {
  broadcastRequestVote(state, false, out);
}

function broadcastRequestVote(state: RaftNodeState, isPreVote: boolean, out: Out): void {
  const { config, log, term } = state;
  state.isPreVoting = isPreVote;
  state.votes = [];
  const lastLogIndex = lastIndex(log);
  const request = {
    isPreVote,
    term: isPreVote ? term + 1 : term,
    lastLogIndex,
    lastLogTerm: termAt(log, lastLogIndex),
  };
  for (const node of config.nodes) {
    if (node !== out.self) out.send(node, { kind: "requestVote", ...request });
  }
  countVote(state, out.self, out);
}

function countVote(state: RaftNodeState, from: Address, out: Out): void {
  if (!state.votes.includes(from)) state.votes.push(from);
  if (2 * state.votes.length <= state.config.nodes.length) return;
  if (state.isPreVoting) startElection(state, out);
  else becomeLeader(state, out);
}

function startElection(state: RaftNodeState, out: Out): void {
  state.isPreVoting = false;
  state.votes = [];
  state.term++;
  state.votedFor = out.self;
  writeHardState({ term: state.term, votedFor: out.self }, diskOf(state, out));
  resetElectionTimer(state, out);
  if (state.config.durable) whenSynced(state, { kind: "requestVotes", term: state.term }, out);
  else requestVotes(state, out);
}

export function onRequestVote(
  state: RaftNodeState,
  from: Address,
  message: Message<"requestVote">,
  out: Out,
): void {
  const { log, term, votedFor, config } = state;
  const { isPreVote, lastLogIndex, lastLogTerm } = message;
  const ownLastTerm = termAt(log, lastIndex(log));
  const isUpToDate =
    lastLogTerm > ownLastTerm || (lastLogTerm === ownLastTerm && lastLogIndex >= lastIndex(log));
  const isEligible = isUpToDate || config.mutation === "votesForAnybody";
  if (isPreVote) {
    const voteGranted = isEligible && message.term > term && !hasLiveLeader(state, out);
    out.send(from, { kind: "voteReply", isPreVote, voteGranted, term: voteGranted ? message.term : term });
    return;
  }
  const canVote = votedFor === undefined || votedFor === from || config.mutation === "votesAgain";
  const voteGranted = isEligible && message.term === term && canVote;
  if (voteGranted) {
    state.votedFor = from;
    writeHardState({ term, votedFor: from }, diskOf(state, out));
    resetElectionTimer(state, out);
  }
  sendDurably(
    state,
    { kind: "send", to: from, message: { kind: "voteReply", isPreVote, voteGranted, term } },
    out,
  );
}

function hasLiveLeader({ role, leader, heardNanos, config }: RaftNodeState, out: Out): boolean {
  if (role === "leader") return true;
  return leader !== undefined && !hasElapsed(out, heardNanos, config.electionTimeoutNanos);
}

export function onVoteReply(
  state: RaftNodeState,
  from: Address,
  message: Message<"voteReply">,
  out: Out,
): void {
  const { role, isPreVoting, term } = state;
  const isAwaited = role === "candidate" && message.isPreVote === isPreVoting;
  const isForThisTerm = message.term === (isPreVoting ? term + 1 : term);
  if (isAwaited && isForThisTerm && message.voteGranted) countVote(state, from, out);
}
