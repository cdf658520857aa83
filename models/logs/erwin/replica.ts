/**
 * An Erwin sequencing replica: keeps records in memory until they are ordered.
 *
 * An append is durable once all replicas of the view have it. In the background, the leader assigns positions
 * to its records in arrival order and writes them to the shards. All replicas then garbage-collect these
 * records, and only after that does the stable position advance. So whichever replica survives a failure, it
 * never reorders a record that a reader may have seen.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import { type GrowMap, get, growMap, set } from "../../../sim/structures/grow-map.ts";
import { append, type List, list, slice } from "../../../sim/structures/list.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { recordOf } from "../records.ts";
import { type Requester, reply, requesterOf } from "../requester.ts";
import type { ErwinMessage, ErwinView, Message, OrderedIds, ReplicaMessage } from "./messages.ts";
import type { ErwinMutation } from "./mutations.ts";

export interface ReplicaConfig {
  /** The view of epoch 0. */
  readonly first: ErwinView;
  /** The storage servers of each shard, primary first. */
  readonly shards: readonly (readonly Address[])[];
  readonly resendNanos: Nanos;
  readonly recordBytes: Bytes;
  /** Capacity for unordered records. */
  readonly memoryBytes: Bytes;
  readonly mutation: ErwinMutation | undefined;
}

interface Waiting {
  readonly requester: Requester;
  readonly message: Message<"append">;
}

/** The records that are currently being ordered. */
interface Batch {
  readonly epoch: number;
  readonly first: number;
  readonly ids: readonly number[];
  phase: "storing" | "collecting";
  /** The nodes that have not yet acknowledged the current phase. */
  missing: readonly Address[];
  /** Set if the batch is the flush of a view change: the controller that waits for it. */
  readonly requester: Requester | undefined;
}

export interface ReplicaState {
  readonly config: ReplicaConfig;
  /** Has epoch -1 on a spare or restarted replica that has not joined a view. */
  view: ErwinView;
  readonly hasRestarted: boolean;
  isSealed: boolean;
  /** The new epoch named by the latest seal. */
  sealedFor: number;
  /** Set on the leader once all members of its view have started. */
  isLeading: boolean;
  /** IDs of the unordered records, in arrival order. */
  readonly log: Set<number>;
  /** Appends that wait for free memory, in arrival order. */
  readonly held: Waiting[];
  /** Payloads by record ID, for records that have one. */
  readonly values: Map<number, unknown>;
  /** The position that the next ordered record gets (the paper's last-ordered position, plus 1). */
  next: number;
  /**
   * Positions below this one are known to be stable. From here on, an abandoned view change may have stored a
   * different order.
   */
  stable: number;
  placed: GrowMap<number, number>;
  /** The entries of `placed`, in position order. */
  order: List<readonly [number, number]>;
  batch: Batch | undefined;
  /** For each record ID, the clients that wait for its position. */
  readonly positionRequests: Map<number, readonly Requester[]>;
}

type Out = Effects<ErwinMessage, "resend">;
const BATCH_BYTES_MAX: Bytes = 4 << 20;
/**
 * The number of ordered IDs that carry over to a new view. A retry of an older append gets a second position.
 */
const PLACED_MAX = 100_000;
const FORWARDED_MAX = 8;
const ENTRY_BYTES: Bytes = 32;

export const replica: Machine<ReplicaConfig, ReplicaState, ReplicaMessage | Message<"stored">, "resend"> = {
  start(config, out) {
    const isMember = out.now === 0 && config.first.members.includes(out.self);
    out.setTimer("resend", config.resendNanos);
    return {
      config,
      view: isMember ? config.first : { epoch: -1, members: [] },
      hasRestarted: out.now !== 0,
      isSealed: !isMember,
      isLeading: isMember && config.first.members[0] === out.self,

      sealedFor: 0,
      log: new Set(),
      held: [],
      values: new Map(),
      next: 0,
      stable: 0,
      placed: growMap(),
      order: list(),
      batch: undefined,
      positionRequests: new Map(),
    };
  },

  receive(state, from, message, out) {
    const { view, log, placed, config } = state;
    const requester = requesterOf(from, message);
    const isInView = "epoch" in message && message.epoch === view.epoch && !state.isSealed;
    switch (message.kind) {
      case "append": {
        if (!isInView) {
          reply(requester, { kind: "badEpoch" }, out);
          return;
        }
        state.held.push({ requester, message });
        acceptHeld(state, out);
        if (message.isOverdue && state.held.length > 0) forwardOldest(state, out);
        orderNext(state, out);
        return;
      }
      case "getPosition": {
        const position = get(placed, message.id);
        if (!isInView || !state.isLeading) reply(requester, { kind: "badEpoch" }, out);
        else if (position !== undefined) reply(requester, { kind: "placed", position }, out);
        else
          state.positionRequests.set(message.id, [
            ...(state.positionRequests.get(message.id) ?? []),
            requester,
          ]);
        return;
      }
      case "checkTail":
        if (isInView) {
          const waiting = config.mutation === "tailOfOrdered" ? 0 : log.size;
          reply(requester, { kind: "tail", end: state.next + waiting }, out);
          if (message.isOverdue) forwardOldest(state, out);
        } else reply(requester, { kind: "badEpoch" }, out);
        return;
      case "stored":
      case "collected":
        onBatchAck(state, from, message, out);
        return;
      case "collect": {
        const { epoch, first, ids } = message;
        if (!isInView || first > state.next) return;
        state.stable = Math.max(state.stable, first);
        if (first === state.next) markOrdered(state, ids, out);
        acceptHeld(state, out);
        out.send(from, { kind: "collected", epoch, first });
        return;
      }
      case "probe":
        reply(requester, { kind: "alive", epoch: view.epoch, isServing: isServing(state, out.self) }, out);
        return;
      case "seal":
        // Ignore a late seal, whose view has already started or whose view change was abandoned.
        if (message.epoch <= view.epoch || message.epoch < state.sealedFor) return;
        if (message.epoch > state.sealedFor) state.batch = undefined;
        state.sealedFor = message.epoch;
        state.isSealed = true;
        state.isLeading = false;
        state.positionRequests.clear();
        for (const held of state.held.splice(0)) reply(held.requester, { kind: "badEpoch" }, out);
        reply(
          requester,
          { kind: "sealed", epoch: view.epoch, next: state.next, hasRestarted: state.hasRestarted },
          out,
        );
        return;
      case "flush":
        if (state.isSealed && message.epoch === state.sealedFor) flush(state, message.epoch, requester, out);
        return;
      case "startView":
        // A view that was recorded but then abandoned must not unseal its members.
        if (message.view.epoch < state.sealedFor) return;
        if (message.view.epoch > view.epoch) startView(state, message, out);
        reply(requester, { kind: "started" }, out);
        return;
      case "lead":
        if (!isInView) return;
        state.isLeading = true;
        announceStable(state, out);
        reply(requester, { kind: "started" }, out);
        orderNext(state, out);
    }
  },

  timeout(state, _timer, out) {
    // Messages may have been lost, and storage servers may have restarted.
    if (state.batch !== undefined) sendBatch(state, state.batch, out);
    if (state.isLeading) announceStable(state, out);
    out.setTimer("resend", state.config.resendNanos);
  },
};

/** Accepts queued appends until memory is full. */
function acceptHeld(state: ReplicaState, out: Out): void {
  const { log, placed, view, config } = state;
  let taken = 0;
  for (const { requester, message } of state.held) {
    const { id } = message;
    // A delayed or retried append may arrive after its record was ordered.
    const isNew = get(placed, id) === undefined || config.mutation === "addsAgain";
    if (isNew && !log.has(id) && log.size * config.recordBytes >= config.memoryBytes) break;
    if (isNew) log.add(id);
    if (message.value !== undefined) keepValue(state, message);
    out.observe?.({ kind: "added", id, epoch: view.epoch });
    reply(requester, { kind: "added" }, out);
    taken++;
  }
  state.held.splice(0, taken);
}

/**
 * Stores a record's payload. Only the latest `PLACED_MAX` payloads are kept, and older ones were ordered long
 * ago.
 */
function keepValue({ values }: ReplicaState, { id, value }: Message<"append">): void {
  values.set(id, value);
  if (values.size <= PLACED_MAX) return;
  const [oldest] = values.keys();
  values.delete(oldest!);
}

/**
 * A client that crashes can leave a record on some replicas, but not on the leader. Such records use up memory,
 * and the tail counts them, so appends and reads could wait forever. To the leader, a copy is a delayed append.
 */
function forwardOldest({ view: { epoch, members }, log, values, config }: ReplicaState, out: Out): void {
  if (members[0] === out.self) return;
  let left = FORWARDED_MAX;
  for (const id of log) {
    if (left-- === 0) return;
    out.send(members[0]!, { kind: "append", epoch, id, value: values.get(id), bytes: config.recordBytes });
  }
}

const isServing = ({ view, isSealed, isLeading }: ReplicaState, self: Address): boolean =>
  !isSealed && (isLeading || view.members[0] !== self);

/** Starts ordering the next batch, unless a batch is in progress. */
function orderNext(state: ReplicaState, out: Out): void {
  const { isLeading, batch, log, config, next, view } = state;
  if (!isLeading || batch !== undefined || log.size === 0) return;
  const recordsMax = Math.max(1, Math.floor(BATCH_BYTES_MAX / config.recordBytes));
  const ids: number[] = [];
  for (const id of log) {
    if (ids.push(id) === recordsMax) break;
  }
  if (config.mutation === "sortsById") ids.sort((a, b) => a - b);
  startBatch(state, { epoch: view.epoch, first: next, ids, requester: undefined }, out);
}

function startBatch(state: ReplicaState, what: Omit<Batch, "phase" | "missing">, out: Out): void {
  const { shards } = state.config;
  const missing = shards
    .filter((_, shard) => recordsOf(what, shard, shards.length).length > 0)
    .map(([first]) => first!);
  state.batch = { ...what, phase: "storing", missing };
  sendBatch(state, state.batch, out);
}

/** Returns the batch's records that belong to `shard`. Positions are assigned to shards round-robin. */
const recordsOf = ({ first, ids }: Pick<Batch, "first" | "ids">, shard: number, shards: number): OrderedIds =>
  ids.map((id, i) => [id, first + i] as const).filter(([, position]) => position % shards === shard);

function sendBatch({ config, values }: ReplicaState, batch: Batch, out: Out): void {
  const { shards, recordBytes } = config;
  const { epoch, first, ids, phase, missing } = batch;
  for (const to of missing) {
    if (phase === "collecting") {
      out.send(to, { kind: "collect", epoch, first, ids, bytes: 8 * ids.length });
    } else {
      const shard = shards.findIndex((servers) => servers[0] === to);
      const records = recordsOf(batch, shard, shards.length).map(
        ([id, position]) => [recordOf(id, { value: values.get(id) }), position] as const,
      );
      const bytes = records.length * (recordBytes + ENTRY_BYTES);
      out.send(to, { kind: "store", epoch, first, records, bytes });
    }
  }
}

function onBatchAck(
  state: ReplicaState,
  from: Address,
  message: Message<"stored" | "collected">,
  out: Out,
): void {
  const { batch, view, config } = state;
  const phase = message.kind === "collected" ? "collecting" : "storing";
  if (
    batch === undefined ||
    batch.phase !== phase ||
    message.first !== batch.first ||
    message.epoch !== batch.epoch
  )
    return;
  batch.missing = batch.missing.filter((each) => each !== from);
  if (batch.missing.length > 0) return;
  const others = view.members.filter((each) => each !== out.self);
  if (phase === "storing" && batch.requester === undefined && others.length > 0) {
    batch.phase = "collecting";
    batch.missing = others;
    sendBatch(state, batch, out);
    if (config.mutation === "stableEarly") announceStable(state, out, batch.first + batch.ids.length);
    return;
  }
  state.batch = undefined;
  markOrdered(state, batch.ids.slice(state.next - batch.first), out);
  if (batch.requester !== undefined) {
    answerFlush(state, batch.requester, out);
    return;
  }
  announceStable(state, out);
  acceptHeld(state, out);
  orderNext(state, out);
}

/** Records the positions of newly ordered records and drops them from the unordered log. */
function markOrdered(state: ReplicaState, ids: readonly number[], out: Out): void {
  for (const id of ids) {
    const position = state.next++;
    state.log.delete(id);
    set(state.placed, id, position);
    append(state.order, [id, position] as const);
    for (const requester of state.positionRequests.get(id) ?? [])
      reply(requester, { kind: "placed", position }, out);
    state.positionRequests.delete(id);
  }
  out.observe?.({ kind: "next", next: state.next });
}

function announceStable(state: ReplicaState, out: Out, below = state.next): void {
  const { config, view } = state;
  state.stable = Math.max(state.stable, below);
  out.observe?.({ kind: "stable", below, members: view.members });
  for (const to of config.shards.flat()) out.send(to, { kind: "stable", below });
}

function flush(state: ReplicaState, epoch: number, requester: Requester, out: Out): void {
  const { log, next, stable, order } = state;
  const ids = [...slice(order, order.length - (next - stable)).map(([id]) => id), ...log];
  if (ids.length === 0) answerFlush(state, requester, out);
  else startBatch(state, { epoch, first: stable, ids, requester }, out);
}

function answerFlush({ next, stable, order }: ReplicaState, requester: Requester, out: Out): void {
  const placed = slice(order, order.length - PLACED_MAX);
  reply(requester, { kind: "flushed", next, stable, placed, bytes: 16 * placed.length }, out);
}

function startView(
  state: ReplicaState,
  { view, next, stable, placed }: Message<"startView">,
  out: Out,
): void {
  const known = state.config.mutation === "forgetsPlaced" ? [] : placed;
  state.view = view;
  state.isSealed = false;
  state.isLeading = false;
  state.log.clear();
  state.next = next;
  state.stable = stable;
  // All members replace their ID table with the recovery replica's. A member that kept its own could discard
  // an append as a duplicate although the recovery overwrote that record.
  state.placed = growMap(known);
  state.order = list(known);
  state.batch = undefined;
  state.positionRequests.clear();
  out.observe?.({ kind: "next", next });
}
