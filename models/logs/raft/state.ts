/**
 * A Raft node's state, and the steps that all roles share: appending, replying after a sync, committing and
 * stepping down.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { jitter } from "../../../sim/explore/abstraction.ts";
import type { Address, Effects, Observed } from "../../../sim/machine.ts";
import type { GrowMap } from "../../../sim/structures/grow-map.ts";
import { type InFlight, removeAll } from "../../../sim/structures/in-flight.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { type GroupCommit, whenSynced } from "../group-commit.ts";
import { recordOf } from "../records.ts";
import { type Requester, reply } from "../requester.ts";
import { add, entryAt, type LogDisk, lastIndex, type RaftLog, trim, writeHardState } from "./log.ts";
import type { Message, RaftEntry, RaftMessage } from "./messages.ts";
import type { RaftMutation } from "./mutations.ts";

export interface RaftNodeConfig {
  /** All nodes, this one included. */
  readonly nodes: readonly Address[];
  /** Makes the node start an election at time 0, instead of waiting for its election timeout. */
  readonly isFirst: boolean;
  readonly durable: boolean;
  readonly recordBytes: Bytes;
  readonly heartbeatNanos: Nanos;
  readonly electionTimeoutNanos: Nanos;
  readonly mutation: RaftMutation | undefined;
}

/** An action that is deferred until earlier writes are durable. */
export type PendingAction =
  /** Send a reply. `through` is the index up to which the log is durable by then. */
  | { readonly kind: "send"; readonly to: Address; readonly message: RaftMessage; readonly through?: number }
  /** Count the leader's own log toward the quorum. */
  | { readonly kind: "leaderDurable"; readonly term: number; readonly through: number }
  /** Send RequestVote, now that the candidate's vote for itself is durable. */
  | { readonly kind: "requestVotes"; readonly term: number };

export interface RaftNodeState extends GroupCommit<PendingAction> {
  readonly config: RaftNodeConfig;
  /**
   * `recovering`: the node has restarted and is syncing the writes that survived in the page cache.
   * `dataLost`: the node has lost acknowledged writes and never replies again.
   */
  status: "recovering" | "serving" | "dataLost";
  log: RaftLog;
  term: number;
  votedFor: Address | undefined;
  role: "follower" | "candidate" | "leader";
  /** The leader of the current term, if known. */
  leader: Address | undefined;
  /** When the node last heard from a leader. */
  heardNanos: Nanos;
  /** The highest index known to be committed. */
  commitIndex: number;
  /** Whether a candidate is in the PreVote round. `votes` lists the nodes that granted the current round. */
  isPreVoting: boolean;
  votes: Address[];
  /** Set only while the node is the leader. */
  leaderState: LeaderState | undefined;
}

export interface LeaderState {
  readonly followers: Map<Address, FollowerProgress>;
  /** The index of this leader's no-op entry. Committing it commits all earlier entries. */
  readonly noOpIndex: number;
  /** The last index of the latest batch. Later entries wait until that batch's sync has finished. */
  sent: number;
  /** The leader's own log is durable up to this index. */
  durableIndex: number;
  isBatchScheduled: boolean;
  /** The index of each record ID in the log, for deduplicating retries. */
  readonly indexById: GrowMap<number, number>;
  /** For each index, the clients that wait for it to commit. */
  readonly proposals: InFlight<readonly Requester[]>;
  /** When CheckQuorum last ran. */
  quorumCheckedNanos: Nanos;
  /** The latest ReadIndex heartbeat round. */
  round: number;
  isConfirming: boolean;
  pendingReads: { readonly requester: Requester; readonly next: number; readonly round: number }[];
}

export interface FollowerProgress {
  /** The index of the next entry to send to the follower. */
  nextIndex: number;
  /** The highest index known to be replicated and durable on the follower. */
  matchIndex: number;
  /** The leader does not know where the logs match, and sends only empty AppendEntries until it does. */
  isProbing: boolean;
  /** The latest ReadIndex round that the follower has acknowledged. */
  round: number;
  /** The commit index that was last sent to the follower. */
  commitIndex: number;
  heardNanos: Nanos;
}

export type Timer = "synced" | "batch" | "heartbeat" | "electionTimeout";
export type Out = Effects<RaftMessage, Timer>;

export const diskOf = ({ config }: RaftNodeState, out: Out): LogDisk => (config.durable ? out : undefined);

/** Given one value per node, returns the highest value that a majority has reached. Sorts its argument. */
export function quorumValue(reached: number[]): number {
  reached.sort((a, b) => b - a);
  return reached[Math.floor(reached.length / 2)]!;
}

/** Sends a message once all of this node's writes are durable, or immediately if `durable` is off. */
export function sendDurably(
  state: RaftNodeState,
  action: Extract<PendingAction, { readonly kind: "send" }>,
  out: Out,
): void {
  const { durable, mutation } = state.config;
  if (durable && mutation === "answersBeforeSync") out.send(action.to, action.message);
  else if (durable) whenSynced(state, action, out);
  else sendNow(action, out);
}

export function sendNow(
  { to, message, through }: Extract<PendingAction, { readonly kind: "send" }>,
  out: Out,
): void {
  if (through !== undefined) out.observe?.({ kind: "durable", through });
  out.send(to, message);
}

/**
 * Restarts the election timer with a random duration of one to two election timeouts, which makes split votes
 * rare.
 */
export function resetElectionTimer({ config }: RaftNodeState, out: Out): void {
  const { electionTimeoutNanos } = config;
  out.setTimer("electionTimeout", electionTimeoutNanos + (jitter(out, STEPS) * electionTimeoutNanos) / STEPS);
}
const STEPS = 1_000;

/**
 * Reverts to follower, because a higher term has started, another node won the election, or CheckQuorum
 * failed.
 */
export function stepDown(state: RaftNodeState, term: number, out: Out): void {
  if (term > state.term) {
    state.term = term;
    state.votedFor = undefined;
    state.leader = undefined;
    writeHardState({ term, votedFor: undefined }, diskOf(state, out));
  }
  if (state.leaderState !== undefined) {
    // The next leader decides whether these proposals commit. A retry with the same ID is deduplicated.
    const { proposals, pendingReads } = state.leaderState;
    const requesters = [...removeAll(proposals).flat(), ...pendingReads.map(({ requester }) => requester)];
    for (const requester of requesters) reply(requester, { kind: "notLeader", leader: undefined }, out);
    state.leaderState = undefined;
    state.leader = undefined;
    out.cancelTimer("heartbeat");
  }
  if (state.role !== "follower") resetElectionTimer(state, out);
  state.role = "follower";
}

export function addEntries(state: RaftNodeState, entries: readonly RaftEntry[], out: Out): void {
  const { log, config } = state;
  if (out.observe !== undefined) observeEntries(state, entries, out.observe);
  add(log, entries, (entry) => bytesOf(entry, config.recordBytes), diskOf(state, out));
}

const NUMBERS_BYTES: Bytes = 24;
export const bytesOf = ({ id, trimBelow, command }: RaftEntry, recordBytes: Bytes): Bytes =>
  NUMBERS_BYTES + (command?.bytes ?? (id === undefined || trimBelow !== undefined ? 0 : recordBytes));

function observeEntries(
  { log }: RaftNodeState,
  entries: readonly RaftEntry[],
  observe: (observation: Observed) => void,
) {
  let prevLogTerm =
    lastIndex(log) < log.snapshot.below ? log.snapshot.term : entryAt(log, lastIndex(log)).term;
  for (const [i, entry] of entries.entries()) {
    observe({ kind: "added", index: lastIndex(log) + 1 + i, entry, prevLogTerm });
    prevLogTerm = entry.term;
  }
}

/** Advances `commitIndex` to `through`, and applies the trim entries that this commits. */
export function commitThrough(state: RaftNodeState, through: number, out: Out): void {
  const { log } = state;
  while (state.commitIndex < through) {
    const index = ++state.commitIndex;
    if (index < log.snapshot.below) continue;
    const entry = entryAt(log, index);
    out.observe?.({ kind: "committed", index, entry, ...(state.leaderState && { by: state.term }) });
    if (entry.trimBelow === undefined) continue;
    trim(log, Math.min(entry.trimBelow, index), diskOf(state, out));
  }
}

export const contentOf = (entry: RaftEntry): Message<"content">["content"] =>
  entry.id === undefined || entry.trimBelow !== undefined ? "nothing" : recordOf(entry.id, entry);
