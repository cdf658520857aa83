/**
 * A Raft node's state, and the steps that all roles share: appending, replying after a sync, committing and
 * stepping down.
 */

import type { Address, Effects, Observed } from "../../../sim/machine.ts";
import type { GrowMap } from "../../../sim/structures/grow-map.ts";
import { type InFlight, removeAll } from "../../../sim/structures/in-flight.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { type Syncing, whenSynced } from "../group-commit.ts";
import { type Asker, reply } from "../requester.ts";
import { recordOf } from "../records.ts";
import { add, entryAt, type Log, type LogDisk, lastOf, trim, writeBallot } from "./log.ts";
import type { Entry, Message, RaftMessage } from "./messages.ts";
import type { Mutation } from "./mutations.ts";

export interface NodeConfig {
  /** All nodes, this one included. */
  readonly nodes: readonly Address[];
  /** Makes the node start an election at time 0, instead of waiting for its election timeout. */
  readonly isFirst: boolean;
  readonly durable: boolean;
  readonly recordBytes: Bytes;
  readonly heartbeatNanos: Nanos;
  readonly electionTimeoutNanos: Nanos;
  readonly mutation: Mutation | undefined;
}

/** An action that is deferred until earlier writes are durable. */
export type Due =
  /** Send a reply. `through` is the index up to which the log is durable by then. */
  | { readonly kind: "send"; readonly to: Address; readonly message: RaftMessage; readonly through?: number }
  /** Count the leader's own log toward the quorum. */
  | { readonly kind: "own"; readonly term: number; readonly through: number }
  /** Send RequestVote, now that the candidate's vote for itself is durable. */
  | { readonly kind: "stand"; readonly term: number };

export interface NodeState extends Syncing<Due> {
  readonly config: NodeConfig;
  /**
   * `recovering`: the node has restarted and is syncing the writes that survived in the page cache.
   * `dataLost`: the node has lost acknowledged writes and never replies again.
   */
  status: "recovering" | "serving" | "forgotten";
  log: Log;
  term: number;
  votedFor: Address | undefined;
  role: "follower" | "candidate" | "leader";
  /** The leader of the current term, if known. */
  leader: Address | undefined;
  /** When the node last heard from a leader. */
  heardNanos: Nanos;
  /** The highest index known to be committed. */
  commit: number;
  /** Whether a candidate is in the PreVote round. `votes` lists the nodes that granted the current round. */
  isPolling: boolean;
  votes: Address[];
  /** Set only while the node is the leader. */
  lead: Leading | undefined;
}

export interface Leading {
  readonly followers: Map<Address, Follower>;
  /** The index of this leader's no-op entry. Committing it commits all earlier entries. */
  readonly first: number;
  /** The last index of the latest batch. Later entries wait until that batch's sync has finished. */
  sent: number;
  /** The leader's own log is durable up to this index. */
  own: number;
  isReadyDue: boolean;
  /** The index of each record ID in the log, for deduplicating retries. */
  readonly taken: GrowMap<number, number>;
  /** For each index, the clients that wait for it to commit. */
  readonly proposals: InFlight<readonly Asker[]>;
  /** When CheckQuorum last ran. */
  countedNanos: Nanos;
  /** The latest ReadIndex heartbeat round. */
  round: number;
  isConfirming: boolean;
  tails: { readonly asker: Asker; readonly next: number; readonly round: number }[];
}

export interface Follower {
  /** The index of the next entry to send to the follower. */
  next: number;
  /** The highest index known to be replicated and durable on the follower. */
  match: number;
  /** The leader does not know where the logs match, and sends only empty AppendEntries until it does. */
  isProbing: boolean;
  /** The latest ReadIndex round that the follower has acknowledged. */
  round: number;
  /** The commit index that was last sent to the follower. */
  commit: number;
  heardNanos: Nanos;
}

export type Timer = "synced" | "ready" | "beat" | "silence";
export type Out = Effects<RaftMessage, Timer>;

export const diskOf = ({ config }: NodeState, out: Out): LogDisk => (config.durable ? out : undefined);

/** Given one value per node, returns the highest value that a majority has reached. Sorts its argument. */
export function byMost(reached: number[]): number {
  reached.sort((a, b) => b - a);
  return reached[Math.floor(reached.length / 2)]!;
}

/** Sends a message once all of this node's writes are durable, or immediately if `durable` is off. */
export function sendDurably(state: NodeState, due: Extract<Due, { readonly kind: "send" }>, out: Out): void {
  const { durable, mutation } = state.config;
  if (durable && mutation === "answersBeforeSync") out.send(due.to, due.message);
  else if (durable) whenSynced(state, due, out);
  else sendNow(due, out);
}

export function sendNow({ to, message, through }: Extract<Due, { readonly kind: "send" }>, out: Out): void {
  if (through !== undefined) out.observe?.({ kind: "durable", through });
  out.send(to, message);
}

/**
 * Restarts the election timer with a random duration of one to two election timeouts, which makes split votes
 * rare.
 */
export function waitForLeader({ config }: NodeState, out: Out): void {
  const { electionTimeoutNanos } = config;
  out.setTimer("silence", electionTimeoutNanos + (out.choose(STEPS) * electionTimeoutNanos) / STEPS);
}
const STEPS = 1_000;

/**
 * Reverts to follower, because a higher term has started, another node won the election, or CheckQuorum
 * failed.
 */
export function stepBack(state: NodeState, term: number, out: Out): void {
  if (term > state.term) {
    state.term = term;
    state.votedFor = undefined;
    state.leader = undefined;
    writeBallot({ term, votedFor: undefined }, diskOf(state, out));
  }
  if (state.lead !== undefined) {
    // The next leader decides whether these proposals commit. A retry with the same ID is deduplicated.
    const { proposals, tails } = state.lead;
    const askers = [...removeAll(proposals).flat(), ...tails.map(({ asker }) => asker)];
    for (const asker of askers) reply(asker, { kind: "refused", leader: undefined }, out);
    state.lead = undefined;
    state.leader = undefined;
    out.cancelTimer("beat");
  }
  if (state.role !== "follower") waitForLeader(state, out);
  state.role = "follower";
}

export function addEntries(state: NodeState, entries: readonly Entry[], out: Out): void {
  const { log, config } = state;
  if (out.observe !== undefined) observeEntries(state, entries, out.observe);
  add(log, entries, (entry) => bytesOf(entry, config.recordBytes), diskOf(state, out));
}

const NUMBERS_BYTES: Bytes = 24;
export const bytesOf = ({ id, trimBelow, command }: Entry, recordBytes: Bytes): Bytes =>
  NUMBERS_BYTES + (command?.bytes ?? (id === undefined || trimBelow !== undefined ? 0 : recordBytes));

function observeEntries(
  { log }: NodeState,
  entries: readonly Entry[],
  observe: (observation: Observed) => void,
) {
  let previousTerm = lastOf(log) < log.base.below ? log.base.term : entryAt(log, lastOf(log)).term;
  for (const [i, entry] of entries.entries()) {
    observe({ kind: "added", index: lastOf(log) + 1 + i, entry, previousTerm });
    previousTerm = entry.term;
  }
}

/** Advances `commitIndex` to `through`, and applies the trim entries that this commits. */
export function commitThrough(state: NodeState, through: number, out: Out): void {
  const { log } = state;
  while (state.commit < through) {
    const index = ++state.commit;
    if (index < log.base.below) continue;
    const entry = entryAt(log, index);
    out.observe?.({ kind: "committed", index, entry, ...(state.lead && { by: state.term }) });
    if (entry.trimBelow === undefined) continue;
    trim(log, Math.min(entry.trimBelow, index), diskOf(state, out));
  }
}

export const contentOf = (entry: Entry): Message<"content">["content"] =>
  entry.id === undefined || entry.trimBelow !== undefined ? "nothing" : recordOf(entry.id, entry);
