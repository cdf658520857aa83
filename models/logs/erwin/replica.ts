/**
 * An Erwin sequencing replica: keeps records in memory until they are ordered.
 *
 * An append is durable once all replicas of the view have it. In the background, the leader assigns positions
 * to its records in arrival order and writes them to the shards. All replicas then garbage-collect these
 * records, and only after that does the stable position advance. So whichever replica survives a failure, it
 * never reorders a record that a reader may have seen.
 */

import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import { type GrowMap, get, growMap, set } from "../../../sim/structures/grow-map.ts";
import { append, type List, list, slice } from "../../../sim/structures/list.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { type Asker, askerOf, reply } from "../requester.ts";
import { recordOf } from "../records.ts";
import type { ErwinMessage, Message, Placed, ReplicaMessage, View } from "./messages.ts";
import type { Mutation } from "./mutations.ts";

export interface ReplicaConfig {
  /** The view of epoch 0. */
  readonly first: View;
  /** The storage servers of each shard, primary first. */
  readonly shards: readonly (readonly Address[])[];
  readonly resendNanos: Nanos;
  readonly recordBytes: Bytes;
  /** Capacity for unordered records. */
  readonly memoryBytes: Bytes;
  readonly mutation: Mutation | undefined;
}

interface Waiting {
  readonly asker: Asker;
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
  readonly asker: Asker | undefined;
}

export interface ReplicaState {
  readonly config: ReplicaConfig;
  /** Has epoch -1 on a spare or restarted replica that has not joined a view. */
  view: View;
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
  readonly wanted: Map<number, readonly Asker[]>;
}

type Out = Effects<ErwinMessage, "resend">;
const BATCH_BYTES_MAX: Bytes = 4 << 20;
/**
 * The number of ordered IDs that carry over to a new view. A retry of an older append gets a second position.
 */
const PLACED_MAX = 100_000;
const ENTRY_BYTES: Bytes = 32;

export const replica: Machine<ReplicaConfig, ReplicaState, ReplicaMessage | Message<"stored">, "resend"> = {
  start(config, out) {
    const isMember = out.now === 0 && config.first.members.includes(out.self);
    out.setTimer("resend", config.resendNanos);
    return {
      config,
      view: isMember ? config.first : { epoch: -1, members: [] },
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
      wanted: new Map(),
    };
  },

  receive(state, from, message, out) {
    const { view, log, placed, config } = state;
    const asker = askerOf(from, message);
    const isOfView = "epoch" in message && message.epoch === view.epoch && !state.isSealed;
    switch (message.kind) {
      case "append": {
        if (!isOfView) {
          reply(asker, { kind: "badEpoch" }, out);
          return;
        }
        state.held.push({ asker, message });
        takeHeld(state, out);
        orderNext(state, out);
        return;
      }
      case "where": {
        const position = get(placed, message.id);
        if (!isOfView || !state.isLeading) reply(asker, { kind: "badEpoch" }, out);
        else if (position !== undefined) reply(asker, { kind: "placed", position }, out);
        else state.wanted.set(message.id, [...(state.wanted.get(message.id) ?? []), asker]);
        return;
      }
      case "askEnd":
        if (isOfView) {
          const waiting = config.mutation === "tailOfOrdered" ? 0 : log.size;
          reply(asker, { kind: "end", end: state.next + waiting }, out);
        } else reply(asker, { kind: "badEpoch" }, out);
        return;
      case "stored":
      case "collected":
        hear(state, from, message, out);
        return;
      case "collect": {
        const { epoch, first, ids } = message;
        if (!isOfView || first > state.next) return;
        state.stable = Math.max(state.stable, first);
        if (first === state.next) place(state, ids, out);
        takeHeld(state, out);
        out.send(from, { kind: "collected", epoch, first });
        return;
      }
      case "probe":
        reply(asker, { kind: "alive", epoch: view.epoch, isServing: isServing(state, out.self) }, out);
        return;
      case "seal":
        // Ignore a late seal, whose view has already started or whose view change was abandoned.
        if (message.epoch <= view.epoch || message.epoch < state.sealedFor) return;
        if (message.epoch > state.sealedFor) state.batch = undefined;
        state.sealedFor = message.epoch;
        state.isSealed = true;
        state.isLeading = false;
        state.wanted.clear();
        for (const held of state.held.splice(0)) reply(held.asker, { kind: "badEpoch" }, out);
        reply(asker, { kind: "sealed", epoch: view.epoch, next: state.next }, out);
        return;
      case "flush":
        if (state.isSealed && message.epoch === state.sealedFor) flush(state, message.epoch, asker, out);
        return;
      case "startView":
        // A view that was recorded but then abandoned must not unseal its members.
        if (message.view.epoch < state.sealedFor) return;
        if (message.view.epoch > view.epoch) startView(state, message, out);
        reply(asker, { kind: "started" }, out);
        return;
      case "lead":
        if (!isOfView) return;
        state.isLeading = true;
        tellStable(state, out);
        reply(asker, { kind: "started" }, out);
        orderNext(state, out);
    }
  },

  timeout(state, _timer, out) {
    // Messages may have been lost, and storage servers may have restarted.
    if (state.batch !== undefined) sendBatch(state, state.batch, out);
    if (state.isLeading) tellStable(state, out);
    out.setTimer("resend", state.config.resendNanos);
  },
};

/** Accepts queued appends until memory is full. */
function takeHeld(state: ReplicaState, out: Out): void {
  const { log, placed, view, config } = state;
  let taken = 0;
  for (const { asker, message } of state.held) {
    const { id } = message;
    // A delayed or retried append may arrive after its record was ordered.
    const isNew = get(placed, id) === undefined || config.mutation === "addsAgain";
    if (isNew && !log.has(id) && log.size * config.recordBytes >= config.memoryBytes) break;
    if (isNew) log.add(id);
    if (message.value !== undefined) keepValue(state, message);
    out.observe?.({ kind: "added", id, epoch: view.epoch });
    reply(asker, { kind: "added" }, out);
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

const isServing = ({ view, isSealed, isLeading }: ReplicaState, self: Address): boolean =>
  !isSealed && (isLeading || view.members[0] !== self);

/** Starts ordering the next batch, unless a batch is in progress. */
function orderNext(state: ReplicaState, out: Out): void {
  const { isLeading, batch, log, config, next, view } = state;
  if (!isLeading || batch !== undefined || log.size === 0) return;
  const most = Math.max(1, Math.floor(BATCH_BYTES_MAX / config.recordBytes));
  const ids: number[] = [];
  for (const id of log) {
    if (ids.push(id) === most) break;
  }
  if (config.mutation === "sortsById") ids.sort((a, b) => a - b);
  begin(state, { epoch: view.epoch, first: next, ids, asker: undefined }, out);
}

function begin(state: ReplicaState, what: Omit<Batch, "phase" | "missing">, out: Out): void {
  const { shards } = state.config;
  const missing = shards
    .filter((_, shard) => recordsOf(what, shard, shards.length).length > 0)
    .map(([first]) => first!);
  state.batch = { ...what, phase: "storing", missing };
  sendBatch(state, state.batch, out);
}

/** Returns the batch's records that belong to `shard`. Positions are assigned to shards round-robin. */
const recordsOf = ({ first, ids }: Pick<Batch, "first" | "ids">, shard: number, shards: number): Placed =>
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

function hear(state: ReplicaState, from: Address, message: Message<"stored" | "collected">, out: Out): void {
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
  if (phase === "storing" && batch.asker === undefined && others.length > 0) {
    batch.phase = "collecting";
    batch.missing = others;
    sendBatch(state, batch, out);
    if (config.mutation === "stableEarly") tellStable(state, out, batch.first + batch.ids.length);
    return;
  }
  state.batch = undefined;
  place(state, batch.ids.slice(state.next - batch.first), out);
  if (batch.asker !== undefined) {
    answerFlush(state, batch.asker, out);
    return;
  }
  tellStable(state, out);
  takeHeld(state, out);
  orderNext(state, out);
}

/** Records the positions of newly ordered records and drops them from the unordered log. */
function place(state: ReplicaState, ids: readonly number[], out: Out): void {
  for (const id of ids) {
    const position = state.next++;
    state.log.delete(id);
    set(state.placed, id, position);
    append(state.order, [id, position] as const);
    for (const asker of state.wanted.get(id) ?? []) reply(asker, { kind: "placed", position }, out);
    state.wanted.delete(id);
  }
  out.observe?.({ kind: "next", next: state.next });
}

function tellStable(state: ReplicaState, out: Out, below = state.next): void {
  const { config, view } = state;
  state.stable = Math.max(state.stable, below);
  out.observe?.({ kind: "stable", below, members: view.members });
  for (const to of config.shards.flat()) out.send(to, { kind: "stable", below });
}

function flush(state: ReplicaState, epoch: number, asker: Asker, out: Out): void {
  const { log, next, stable, order } = state;
  const ids = [...slice(order, order.length - (next - stable)).map(([id]) => id), ...log];
  if (ids.length === 0) answerFlush(state, asker, out);
  else begin(state, { epoch, first: stable, ids, asker }, out);
}

function answerFlush({ next, stable, order }: ReplicaState, asker: Asker, out: Out): void {
  const placed = slice(order, order.length - PLACED_MAX);
  reply(asker, { kind: "flushed", next, stable, placed, bytes: 16 * placed.length }, out);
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
  state.wanted.clear();
  out.observe?.({ kind: "next", next });
}
