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
 */

import type { Address } from "../../../sim/machine.ts";
import { whenSynced } from "../group-commit.ts";
import { takeLead } from "./leader.ts";
import { lastOf, termAt, writeBallot } from "./log.ts";
import type { Message } from "./messages.ts";
import { diskOf, type NodeState, type Out, sendDurably, waitForLeader } from "./state.ts";

/**
 * Starts a PreVote round. Called when the election timeout expires, on a follower or after a failed election.
 */
export function poll(state: NodeState, out: Out): void {
  state.role = "candidate";
  state.leader = undefined;
  waitForLeader(state, out);
  collectVotes(state, true, out);
}

/**
 * Sends RequestVote to all other nodes. The candidate's new term and its vote for itself must already be
 * durable.
 */
export function askForVotes(state: NodeState, out: Out): void {
  collectVotes(state, false, out);
}

function collectVotes(state: NodeState, isPoll: boolean, out: Out): void {
  const { config, log, term } = state;
  state.isPolling = isPoll;
  state.votes = [];
  const last = lastOf(log);
  const asked = { isPoll, term: isPoll ? term + 1 : term, last, lastTerm: termAt(log, last) };
  for (const node of config.nodes) {
    if (node !== out.self) out.send(node, { kind: "requestVote", ...asked });
  }
  countVote(state, out.self, out);
}

function countVote(state: NodeState, from: Address, out: Out): void {
  if (!state.votes.includes(from)) state.votes.push(from);
  if (2 * state.votes.length <= state.config.nodes.length) return;
  if (state.isPolling) stand(state, out);
  else takeLead(state, out);
}

function stand(state: NodeState, out: Out): void {
  state.isPolling = false;
  state.votes = [];
  state.term++;
  state.votedFor = out.self;
  writeBallot({ term: state.term, votedFor: out.self }, diskOf(state, out));
  waitForLeader(state, out);
  if (state.config.durable) whenSynced(state, { kind: "stand", term: state.term }, out);
  else askForVotes(state, out);
}

export function takeRequest(
  state: NodeState,
  from: Address,
  message: Message<"requestVote">,
  out: Out,
): void {
  const { log, term, votedFor, config, heardNanos, leader } = state;
  const { isPoll, last, lastTerm } = message;
  const own = termAt(log, lastOf(log));
  const goesAsFar = lastTerm > own || (lastTerm === own && last >= lastOf(log));
  const isFit = goesAsFar || config.mutation === "votesForAnybody";
  if (isPoll) {
    const isLed = leader !== undefined && out.now - heardNanos < config.electionTimeoutNanos;
    const isGranted = isFit && message.term > term && !(isLed || state.role === "leader");
    out.send(from, { kind: "vote", isPoll, isGranted, term: isGranted ? message.term : term });
    return;
  }
  const isFree = votedFor === undefined || votedFor === from || config.mutation === "votesAgain";
  const isGranted = isFit && message.term === term && isFree;
  if (isGranted) {
    state.votedFor = from;
    writeBallot({ term, votedFor: from }, diskOf(state, out));
    waitForLeader(state, out);
  }
  sendDurably(state, { kind: "send", to: from, message: { kind: "vote", isPoll, isGranted, term } }, out);
}

export function takeVote(state: NodeState, from: Address, message: Message<"vote">, out: Out): void {
  const { role, isPolling, term } = state;
  const isAwaited = role === "candidate" && message.isPoll === isPolling;
  const isOfTerm = message.term === (isPolling ? term + 1 : term);
  if (isAwaited && isOfTerm && message.isGranted) countVote(state, from, out);
}
