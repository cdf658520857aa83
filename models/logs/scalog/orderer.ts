/**
 * Scalog's ordering layer: computes global cuts from the storage servers' reports and commits them to a Raft
 * log.
 *
 * A cut includes a record once all servers of its shard have reported it. Only the leader creates cuts. It
 * derives each cut from the previous one in the log, and sends it to the servers after it is committed.
 * Reports are soft state, because servers send them again.
 *
 * A shard with an unresponsive server can order no more records. The leader finalizes that shard with a last
 * cut, and clients move to the other shards.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import { append, type List, last, list, slice } from "../../../sim/structures/list.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { appendAsLeader, readIndex } from "../raft/leader.ts";
import { entryAt } from "../raft/log.ts";
import type { RaftMessage } from "../raft/messages.ts";
import { node } from "../raft/node.ts";
import type { RaftNodeConfig, RaftNodeState, Timer as RaftTimer } from "../raft/state.ts";
import { type Requester, reply, requesterOf } from "../requester.ts";
import { type Cut, cutAfter, orderedIn, trimmedIn } from "./cuts.ts";
import type { Message, Report, ScalogMessage, TrimRequest } from "./messages.ts";
import type { ScalogMutation } from "./mutations.ts";

export interface OrdererConfig {
  readonly raft: RaftNodeConfig;
  /** The storage servers of each shard. */
  readonly shards: readonly (readonly Address[])[];
  readonly cutEveryNanos: Nanos;
  readonly heartbeatNanos: Nanos;
  readonly detectionNanos: Nanos;
  readonly mutation: ScalogMutation | undefined;
}

export interface OrdererState {
  readonly config: OrdererConfig;
  readonly raft: RaftNodeState;
  /** The cuts that this node knows to be committed. */
  cuts: List<Cut>;
  /** The index of the last Raft entry that was applied (Raft's lastApplied). */
  applied: number;
  /** Set only while the node is the leader. */
  ordering: Ordering | undefined;
}

interface Ordering {
  readonly term: number;
  /** The latest cut in the log, whether or not it is committed. */
  newest: Cut | undefined;
  readonly servers: Map<Address, Server>;
  /** Trim requests that wait for a committed cut. */
  trims: { readonly requester: Requester; readonly below: number }[];
}

interface Server {
  /** The server's reported record count for each segment of its shard. */
  counts: readonly number[];
  /** The number of cuts sent to the server. `sentNanos` is when the last one was sent. */
  sent: number;
  sentNanos: Nanos;
  heardNanos: Nanos;
}

type Timer = RaftTimer | "cut";
type Out = Effects<ScalogMessage, Timer>;
const CUTS_PER_MESSAGE = 1_000;

export const orderer: Machine<OrdererConfig, OrdererState, Report | TrimRequest | RaftMessage, Timer> = {
  start: (config, out) => ({
    config,
    raft: node.start(config.raft, out),
    cuts: list(),
    applied: -1,
    ordering: undefined,
  }),

  receive(state, from, message, out) {
    if (message.kind === "report") onReport(state, from, message, out);
    else if (message.kind === "trim") trim(state, requesterOf(from, message), message, out);
    else if (message.kind === "checkTail" && state.raft.status === "serving") {
      readIndex(state.raft, requesterOf(from, message), last(state.cuts)?.end ?? 0, out);
    } else node.receive(state.raft, from, message, out);
    applyCommitted(state, out);
  },

  timeout(state, timer, out) {
    if (timer === "cut") makeCut(state, out);
    else node.timeout(state.raft, timer, out);
    applyCommitted(state, out);
  },
};

/** Applies newly committed cuts, and starts or stops ordering when Raft leadership changes. */
function applyCommitted(state: OrdererState, out: Out): void {
  const { raft, config } = state;
  while (state.applied < raft.commitIndex) {
    const cut = entryAt(raft.log, ++state.applied).command as Cut | undefined;
    if (cut === undefined) continue;
    append(state.cuts, cut);
    out.observe?.({ kind: "cut", cut });
    if (state.ordering?.term === raft.term) publishCut(state, state.ordering, cut, out);
  }
  const { leaderState, term } = raft;
  if (leaderState === undefined || raft.commitIndex < leaderState.noOpIndex) {
    for (const { requester } of state.ordering?.trims ?? []) replyNotLeader(state, requester, out);
    state.ordering = undefined;
    return;
  }
  if (state.ordering?.term === term) return;
  const server = (): Server => ({
    counts: [],
    sent: state.cuts.length,
    sentNanos: out.now,
    heardNanos: out.now,
  });
  const servers = config.shards.flat();
  const newest = last(state.cuts);
  state.ordering = { term, newest, servers: new Map(servers.map((each) => [each, server()])), trims: [] };
  // The previous leader may have failed before it sent its last cut.
  const cuts = newest === undefined ? [] : [newest];
  for (const each of servers) out.send(each, { kind: "cuts", cuts, bytes: newest?.bytes ?? 0 });
}

function trim(state: OrdererState, requester: Requester, { below }: TrimRequest, out: Out): void {
  const { ordering, raft, cuts, config } = state;
  if (raft.status !== "serving") return;
  if (ordering === undefined || raft.leaderState === undefined) replyNotLeader(state, requester, out);
  else if (below <= trimmedIn(last(cuts))) reply(requester, { kind: "trimmed", below }, out);
  else {
    ordering.trims.push({ requester, below });
    out.setTimerAtTick("cut", config.cutEveryNanos, 0);
  }
}

const replyNotLeader = ({ raft }: OrdererState, requester: Requester, out: Out): void =>
  reply(requester, { kind: "notLeader", leader: raft.leader }, out);

function publishCut({ config }: OrdererState, ordering: Ordering, cut: Cut, out: Out): void {
  const { servers, trims } = ordering;
  ordering.trims = trims.filter(({ below }) => below > cut.trimmedBelow);
  for (const { requester, below } of trims) {
    if (below <= cut.trimmedBelow) reply(requester, { kind: "trimmed", below }, out);
  }
  if (config.mutation === "tellsUncommitted") return;
  for (const [to, server] of servers) {
    if (server.sent !== cut.number) continue;
    server.sent++;
    server.sentNanos = out.now;
    out.send(to, { kind: "cuts", cuts: [cut], bytes: cut.bytes });
  }
}

function onReport(state: OrdererState, from: Address, message: Message<"report">, out: Out): void {
  const { ordering, raft, cuts, config } = state;
  if (raft.status !== "serving") return;
  if (ordering === undefined || raft.leaderState === undefined) {
    out.send(from, { kind: "notLeader", leader: raft.leader });
    return;
  }
  const server = ordering.servers.get(from)!;
  const { counts, sent, sentNanos } = server;
  server.heardNanos = out.now;
  // Reports can arrive out of order, and a server's true counts never decrease.
  server.counts =
    config.mutation === "takesOldReports"
      ? message.counts
      : message.counts.map((count, slot) => Math.max(count, counts[slot] ?? 0));
  const isLost = message.lacksCuts || message.cuts >= sent || out.now - sentNanos > config.heartbeatNanos;
  if (message.cuts < cuts.length && isLost) {
    const missing = slice(cuts, message.cuts, message.cuts + CUTS_PER_MESSAGE);
    const bytes: Bytes = missing.reduce((sum, cut) => sum + cut.bytes, 0);
    out.send(from, { kind: "cuts", cuts: missing, bytes });
    server.sent = message.cuts + missing.length;
    server.sentNanos = out.now;
  }
  out.setTimerAtTick("cut", config.cutEveryNanos, 0);
}

function makeCut(state: OrdererState, out: Out): void {
  const { ordering, raft, config } = state;
  const { leaderState } = raft;
  if (ordering === undefined || leaderState === undefined || ordering.term !== raft.term) return;
  const { newest } = ordering;
  const counts = config.shards.flatMap((_, shard) => countsOf(config, ordering, shard));
  const finalized = failedShards(config, ordering, out.now);
  const hasMore = counts.some((count, segment) => count !== orderedIn(newest, segment));
  const trims = ordering.trims.map(({ below }) => below);
  const trimmedBelow =
    config.mutation === "trimsBack"
      ? (trims.at(-1) ?? trimmedIn(newest))
      : Math.max(trimmedIn(newest), ...trims);
  if (!hasMore && finalized.length === 0 && trimmedBelow === trimmedIn(newest)) return;
  const cut = cutAfter(newest, counts, [...(newest?.finalized ?? []), ...finalized], trimmedBelow);
  const isFirst = newest === last(state.cuts);
  const wrong = config.mutation === "startsAnew" && isFirst && cut.number > 0;
  ordering.newest = wrong ? { ...cut, start: 0, end: cut.end - cut.start } : cut;
  appendAsLeader(raft, leaderState, { term: raft.term, command: ordering.newest }, out);
  if (config.mutation !== "tellsUncommitted") return;
  for (const to of ordering.servers.keys()) {
    out.send(to, { kind: "cuts", cuts: [ordering.newest], bytes: ordering.newest.bytes });
  }
}

/** Returns, for each segment of a shard, the number of records that all its servers have. */
function countsOf(config: OrdererConfig, { newest, servers }: Ordering, shard: number): number[] {
  const members = config.shards[shard]!;
  const isFinalized = newest?.finalized.includes(shard) === true && config.mutation !== "countsClosed";
  return members.map((own, slot) => {
    const ordered = orderedIn(newest, shard * members.length + slot);
    if (isFinalized) return ordered;
    const counting = config.mutation === "countsOwn" ? [own] : members;
    const common = Math.min(...counting.map((each) => servers.get(each)!.counts[slot] ?? 0));
    // A new leader has not received every server's report yet, so it must not go below the last cut.
    return config.mutation === "takesOldReports" ? common : Math.max(ordered, common);
  });
}

/**
 * Returns the shards to finalize: those with a server that has not reported within the detection timeout. One
 * shard always stays open.
 */
function failedShards({ shards, detectionNanos }: OrdererConfig, ordering: Ordering, now: Nanos): number[] {
  const isUnresponsive = (server: Address) => now - ordering.servers.get(server)!.heardNanos > detectionNanos;
  const open = shards.flatMap((_, shard) => (ordering.newest?.finalized.includes(shard) ? [] : [shard]));
  const suspects = open.filter((shard) => shards[shard]!.some(isUnresponsive));
  return suspects.length < open.length ? suspects : suspects.slice(1);
}
