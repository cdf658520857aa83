/**
 * A sequencing replica of Erwin: keeps records in memory until they are ordered.
 *
 * An append is durable when all replicas of the view have it. In the background the leader gives positions to what it has, in the order of arrival, and
 * has the shards store it. Then all replicas drop these records, and only then do they count as ordered: whatever replica is left when the others fail,
 * it never orders anew what a reader may have seen.
 */

import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import { type GrowMap, get, growMap, set } from "../../../sim/structures/grow-map.ts";
import { append, type List, list, slice } from "../../../sim/structures/list.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { type Asker, askerOf, reply } from "../asker.ts";
import { recordOf } from "../records.ts";
import type { ErwinMessage, Message, Placed, ReplicaMessage, View } from "./messages.ts";
import type { Mutation } from "./mutations.ts";

export interface ReplicaConfig {
  /** Of epoch 0. */
  readonly first: View;
  /** Storage servers by shard; the first of each takes the records. */
  readonly shards: readonly (readonly Address[])[];
  readonly resendNanos: Nanos;
  readonly recordBytes: Bytes;
  /** For records that are not ordered yet. */
  readonly memoryBytes: Bytes;
  readonly mutation: Mutation | undefined;
}

interface Waiting {
  readonly asker: Asker;
  readonly message: Message<"append">;
}

/** Records that are being ordered. */
interface Batch {
  readonly epoch: number;
  readonly first: number;
  readonly ids: readonly number[];
  phase: "storing" | "collecting";
  /** Who has not answered yet. */
  missing: readonly Address[];
  /** Whoever looks after the log waits for it: it is what a view has left. */
  readonly asker: Asker | undefined;
}

export interface ReplicaState {
  readonly config: ReplicaConfig;
  /** -1: it has forgotten everything. */
  view: View;
  isSealed: boolean;
  /** The epoch that was to begin when it was last sealed. */
  sealedFor: number;
  /** All members of its view have started. */
  isLeading: boolean;
  /** Not ordered yet, as they have come. */
  readonly log: Set<number>;
  /** Appends for which there is no room, in the order in which they came. */
  readonly held: Waiting[];
  /** What is in records, where somebody reads that again. */
  readonly values: Map<number, unknown>;
  /** The position of the next record that is ordered. */
  next: number;
  /** What lies below counts as ordered, as far as it knows: beyond that another attempt to begin a view may have stored another order. */
  stable: number;
  placed: GrowMap<number, number>;
  /** The same, as they were ordered. */
  order: List<readonly [number, number]>;
  batch: Batch | undefined;
  /** By record, who waits for its position. */
  readonly wanted: Map<number, readonly Asker[]>;
}

type Out = Effects<ErwinMessage, "resend">;
const BATCH_BYTES_MAX: Bytes = 4 << 20;
/** So many ids go with a new view. Who repeats an append later gets another position. */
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
        // One that comes late is for a view that has begun, or for an attempt that has been given up.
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
        // A view that was put but given up before its members had started must not unseal them.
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
    // Messages may have been lost, and servers may have restarted.
    if (state.batch !== undefined) sendBatch(state, state.batch, out);
    if (state.isLeading) tellStable(state, out);
    out.setTimer("resend", state.config.resendNanos);
  },
};

/** Takes in appends until there is no more room. */
function takeHeld(state: ReplicaState, out: Out): void {
  const { log, placed, view, config } = state;
  let taken = 0;
  for (const { asker, message } of state.held) {
    const { id } = message;
    // It may come late, or once more.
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

/** Until it is long since ordered. */
function keepValue({ values }: ReplicaState, { id, value }: Message<"append">): void {
  values.set(id, value);
  if (values.size <= PLACED_MAX) return;
  const [oldest] = values.keys();
  values.delete(oldest!);
}

const isServing = ({ view, isSealed, isLeading }: ReplicaState, self: Address): boolean =>
  !isSealed && (isLeading || view.members[0] !== self);

/** The next batch begins when the last one has ended. */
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

/** Positions go round the shards. */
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

/** These are ordered, and nobody has to keep them here any more. */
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
  // All members begin with the same ids. One that kept its own could take a record for ordered that was ordered by nobody.
  state.placed = growMap(known);
  state.order = list(known);
  state.batch = undefined;
  state.wanted.clear();
  out.observe?.({ kind: "next", next });
}
