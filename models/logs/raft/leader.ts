/**
 * The Raft leader: log replication with AppendEntries, the commit rule, ReadIndex, and heartbeats.
 *
 * The leader advances `commitIndex` to an entry once a majority has stored it, but only if the entry is from
 * the current term. An older entry can be on a majority and still be overwritten by a later leader (Figure 8
 * of the paper). Committing an entry commits all earlier ones. Proposals that arrive during a disk write form
 * the next batch.
 */

import type { Address } from "../../../sim/machine.ts";
import { type GrowMap, get, growMap, set } from "../../../sim/structures/grow-map.ts";
import { add, createInFlight, find, remove } from "../../../sim/structures/in-flight.ts";
import type { Bytes } from "../../../sim/units.ts";
import { whenSynced } from "../group-commit.ts";
import { type Asker, askerOf, reply } from "../requester.ts";
import { contentsOf } from "../records.ts";
import { dropFrom, entriesOf, type Log, lastOf, snapshotBytes, termAt } from "./log.ts";
import type { Entry, Message } from "./messages.ts";
import {
  addEntries,
  byMost,
  bytesOf,
  commitThrough,
  diskOf,
  type Follower,
  type Leading,
  type NodeState,
  type Out,
  stepBack,
} from "./state.ts";

/**
 * Limit on unacknowledged bytes per follower. A lagging follower catches up in pieces, so that it does not
 * delay the others.
 */
const UNDER_WAY_BYTES_MAX: Bytes = 1 << 20;
/** After this many unanswered heartbeats, the leader probes a follower's log before it sends more entries. */
const BEATS_MISSED = 3;

export function takeLead(state: NodeState, out: Out): void {
  const { config, log, term } = state;
  if (config.mutation === "dropsUncommitted" && state.commit < lastOf(log)) {
    out.observe?.({ kind: "dropped", index: state.commit + 1, isLeader: true });
    dropFrom(log, state.commit + 1, diskOf(state, out));
  }
  const last = lastOf(log);
  out.observe?.({ kind: "leads", term, below: log.base.below, terms: termsOf(log) });
  const follower = (): Follower => ({
    next: last + 1,
    match: -1,
    isProbing: false,
    round: 0,
    commit: -1,
    heardNanos: out.now,
  });
  const others = config.nodes.filter((each) => each !== out.self);
  state.role = "leader";
  state.leader = out.self;
  state.lead = {
    followers: new Map(others.map((each) => [each, follower()])),
    first: last + 1,
    sent: last,
    own: -1,
    isReadyDue: false,
    taken: config.mutation === "forgetsIds" ? growMap() : takenIn(log),
    proposals: createInFlight(),
    countedNanos: out.now,
    round: 0,
    isConfirming: false,
    tails: [],
  };
  out.cancelTimer("silence");
  out.setTimer("beat", config.heartbeatNanos);
  // The no-op entry commits the entries of earlier terms without waiting for a client to append.
  addEntries(state, [{ term }], out);
  sendNext(state, out);
}

const termsOf = (log: Log): number[] =>
  entriesOf(log, log.base.below, lastOf(log) + 1).map((entry) => entry.term);

function takenIn(log: Log): GrowMap<number, number> {
  const taken = growMap(log.base.taken);
  for (const [i, { id }] of entriesOf(log, log.base.below, lastOf(log) + 1).entries()) {
    if (id !== undefined) set(taken, id, log.base.below + i);
  }
  return taken;
}

export function propose(state: NodeState, from: Address, message: Message<"propose">, out: Out): void {
  const { lead, log, term, commit, config } = state;
  const { id, trimBelow } = message;
  const asker = askerOf(from, message);
  if (lead === undefined) {
    reply(asker, { kind: "refused", leader: state.leader }, out);
    return;
  }
  const taken = get(lead.taken, id);
  const known = config.mutation === "trimsIds" && taken! < log.base.below ? undefined : taken;
  if (known !== undefined && known <= commit) {
    reply(asker, { kind: "accepted", position: known }, out);
    return;
  }
  if (known === undefined) {
    const entry = trimBelow === undefined ? { term, id } : { term, id, trimBelow };
    put(state, lead, { ...entry, ...contentsOf(message) }, out);
    set(lead.taken, id, lastOf(log));
  }
  const position = known ?? lastOf(log);
  if (config.mutation === "acknowledgesOwn") reply(asker, { kind: "accepted", position }, out);
  add(lead.proposals, position, [...(find(lead.proposals, position) ?? []), asker]);
}

export function put(state: NodeState, lead: Leading, entry: Entry, out: Out): void {
  addEntries(state, [entry], out);
  readySoon(lead, out);
}

/** Sends the next batch after a zero delay, so that proposals that have already arrived join it. */
function readySoon(lead: Leading, out: Out): void {
  if (lead.isReadyDue) return;
  lead.isReadyDue = true;
  out.setTimer("ready", 0);
}

/**
 * Sends new entries to the followers and syncs them locally, in parallel. Does nothing while a sync is in
 * progress.
 */
export function sendNext(state: NodeState, out: Out): void {
  const { lead, log, config, term } = state;
  if (lead === undefined) return;
  lead.isReadyDue = false;
  if (state.syncing !== undefined) return;
  const last = lastOf(log);
  const isNew = last > lead.sent;
  lead.sent = last;
  for (const [to, follower] of lead.followers) {
    const isBehind = follower.next <= last || follower.commit < state.commit;
    if (isBehind && !follower.isProbing) sendTo(state, to, follower, out);
  }
  if (!isNew) return;
  if (config.durable) whenSynced(state, { kind: "own", term, through: last }, out);
  else ownIsDurable(state, last, out);
}

/**
 * Records that the leader's own log is durable up to `through`. The leader counts toward the quorum like a
 * follower.
 */
export function ownIsDurable(state: NodeState, through: number, out: Out): void {
  out.observe?.({ kind: "durable", through });
  state.lead!.own = through;
  commitWhatMostHave(state, out);
}

function sendTo(state: NodeState, to: Address, follower: Follower, out: Out): void {
  const { log, term, commit, config } = state;
  const { round } = state.lead!;
  follower.commit = commit;
  if (follower.next < log.base.below) {
    const { base } = log;
    out.send(to, { kind: "snapshot", term, round, commit, base, bytes: snapshotBytes(base) });
    follower.next = base.below;
    follower.isProbing = true;
    return;
  }
  const previous = follower.next - 1;
  const end = endOfBatch(state, follower);
  const entries = entriesOf(log, follower.next, end);
  let bytes = 0;
  for (const entry of entries) bytes += bytesOf(entry, config.recordBytes);
  const common = { term, round, commit, previous, previousTerm: termAt(log, previous), bytes };
  out.send(to, { kind: "entries", ...common, entries });
  follower.next = end;
}

/** Returns the index after the last entry that may be sent to this follower now. */
function endOfBatch({ lead, config }: NodeState, { next, match, isProbing }: Follower): number {
  if (isProbing) return next;
  const answered = match < 0 ? next : match + 1;
  const most = Math.max(1, Math.floor(UNDER_WAY_BYTES_MAX / config.recordBytes));
  return Math.max(next, Math.min(lead!.sent + 1, answered + most));
}

export function hearFollower(
  state: NodeState,
  from: Address,
  message: Message<"matched"> | Message<"missing">,
  out: Out,
): void {
  const { lead } = state;
  if (lead === undefined || message.term !== state.term) return;
  const follower = lead.followers.get(from)!;
  follower.heardNanos = out.now;
  if (message.round > follower.round) {
    follower.round = message.round;
    answerTails(state, lead, out);
  }
  const { previous } = message;
  const isOfProbe = follower.isProbing && previous === follower.next - 1;
  if (message.kind === "matched") {
    if (isOfProbe) follower.isProbing = false;
    if (message.through !== undefined && message.through > follower.match) {
      follower.match = message.through;
      follower.next = Math.max(follower.next, follower.match + 1);
      commitWhatMostHave(state, out);
    }
    // Keep sending to a follower that is catching up. New entries wait for the next batch.
    if (endOfBatch(state, follower) > follower.next) sendTo(state, from, follower, out);
  } else if (isOfProbe || (!follower.isProbing && previous > follower.match)) {
    follower.next = Math.max(follower.match, message.last) + 1;
    follower.isProbing = true;
    sendTo(state, from, follower, out);
  }
}

function commitWhatMostHave(state: NodeState, out: Out): void {
  const { lead, log, term, config, commit } = state;
  const most = byMost([lead!.own, ...[...lead!.followers.values()].map(({ match }) => match)]);
  const isCounted = most > commit && (termAt(log, most) === term || config.mutation === "countsOldTerms");
  if (!isCounted) return;
  out.observe?.({ kind: "counted", index: most, term: termAt(log, most), by: term });
  commitThrough(state, most, out);
  for (let position = commit + 1; position <= most; position++) {
    for (const asker of remove(lead!.proposals, position) ?? []) {
      reply(asker, { kind: "accepted", position }, out);
    }
  }
  readySoon(lead!, out);
}

/**
 * ReadIndex: a linearizable read of the tail. A newer leader may have committed more, so the reply waits
 * until a majority has acknowledged a heartbeat round that started after the request arrived. One round
 * serves all requests that are waiting when it starts. `next` is the tail as this node knows it.
 */
export function askTail(state: NodeState, asker: Asker, next: number, out: Out): void {
  const { lead, commit, config } = state;
  if (config.mutation === "tailUnconfirmed") {
    reply(asker, { kind: "tail", next }, out);
  } else if (lead === undefined || commit < lead.first) {
    // A new leader does not know the true commit index until its no-op entry is committed.
    reply(asker, { kind: "refused", leader: state.leader }, out);
  } else {
    lead.tails.push({ asker, next, round: lead.round + 1 });
    if (!lead.isConfirming) confirm(state, lead, out);
  }
}

function confirm(state: NodeState, lead: Leading, out: Out): void {
  lead.isConfirming = true;
  lead.round++;
  for (const [to, follower] of lead.followers) sendTo(state, to, follower, out);
  answerTails(state, lead, out);
}

function answerTails(state: NodeState, lead: Leading, out: Out): void {
  const { round, followers } = lead;
  const confirmed = byMost([round, ...[...followers.values()].map((follower) => follower.round)]);
  if (!lead.isConfirming || confirmed < round) return;
  const later = lead.tails.filter((each) => each.round > round);
  for (const { asker, next, round: asked } of lead.tails) {
    if (asked <= round) reply(asker, { kind: "tail", next }, out);
  }
  lead.tails = later;
  lead.isConfirming = false;
  if (later.length > 0) confirm(state, lead, out);
}

/**
 * Sends heartbeats. Once per election timeout it also runs CheckQuorum: the leader steps down unless a
 * majority has replied since the last check.
 */
export function beat(state: NodeState, out: Out): void {
  const { lead, config, term } = state;
  const { heartbeatNanos, electionTimeoutNanos } = config;
  if (lead === undefined) return;
  if (out.now - lead.countedNanos >= electionTimeoutNanos) {
    const heard = byMost([out.now, ...[...lead.followers.values()].map(({ heardNanos }) => heardNanos)]);
    if (heard < lead.countedNanos) {
      stepBack(state, term, out);
      return;
    }
    lead.countedNanos = out.now;
  }
  for (const [to, follower] of lead.followers) {
    if (out.now - follower.heardNanos > BEATS_MISSED * heartbeatNanos) follower.isProbing = true;
    sendTo(state, to, follower, out);
  }
  out.setTimer("beat", heartbeatNanos);
}
