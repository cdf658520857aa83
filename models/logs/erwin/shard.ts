/**
 * An Erwin storage server. A shard's primary receives the records, and acknowledges them once all its backups
 * have them.
 *
 * A failed leader may leave positions partly written, and the next view may overwrite them. A read therefore
 * waits until its position is stable.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { damageOf } from "../../../sim/faults/damage.ts";
import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import type { Bytes } from "../../../sim/units.ts";
import { type GroupCommit, onSynced, whenSynced } from "../group-commit.ts";
import { idOf, type LogRecord } from "../records.ts";
import { type Requester, reply, requesterOf } from "../requester.ts";
import type { ErwinMessage, Message, OrderedIds, ShardMessage } from "./messages.ts";
import type { ErwinMutation } from "./mutations.ts";

export interface ShardConfig {
  /** The servers of the shard, primary first. */
  readonly members: readonly Address[];
  readonly durable: boolean;
  readonly recordBytes: Bytes;
  readonly mutation: ErwinMutation | undefined;
}

/** A reply that waits for a sync. */
interface PendingReply {
  readonly requester: Requester;
  readonly message: ErwinMessage;
  readonly records: OrderedIds;
  /** The trim point that takes effect when the reply is sent. */
  readonly trimsBelow?: number;
}

/** A batch that the primary is replicating to its backups. */
interface Copying {
  readonly epoch: number;
  readonly first: number;
  readonly leader: Address;
  readonly missing: readonly Address[];
}

export interface ShardState extends GroupCommit<PendingReply> {
  readonly config: ShardConfig;
  /**
   * `recovering`: the server has restarted and is syncing the writes that survived in the page cache.
   * `dataLost`: the server has lost acknowledged writes and never replies again.
   */
  status: "recovering" | "serving" | "dataLost";
  /** The highest epoch seen. Writes from earlier epochs are rejected. */
  epoch: number;
  stable: number;
  trimmedBelow: number;
  /** The trim point including trims that are not yet durable. */
  trimming: number;
  copying: Copying | undefined;
  /** For each position, the readers that wait for it to become stable. */
  readonly readers: Map<number, readonly Requester[]>;
}

type Out = Effects<ErwinMessage, "synced">;
const RECORDS = "records";
const SERVER = "server";
/** Keys of the `SERVER` table, which holds the server's metadata. */
const [EPOCH, TRIMMED_BELOW] = [0, 1];
const NUMBER_BYTES: Bytes = 8;
/** Initial contents of a server's disk. If they are missing at boot, the disk was lost. */
export const ON_DISK = [
  [SERVER, EPOCH, 0],
  [SERVER, TRIMMED_BELOW, 0],
] as const;

export const shard: Machine<ShardConfig, ShardState, ShardMessage, "synced"> = {
  start(config, out) {
    const isNew = out.now === 0;
    const epoch = out.get(SERVER, EPOCH);
    const trimmedBelow = config.mutation === "trimsInMemory" ? 0 : out.get(SERVER, TRIMMED_BELOW);
    const isIntact =
      typeof epoch === "number" && typeof trimmedBelow === "number" && (isNew || config.durable);
    out.sync("synced");
    return {
      config,
      status: !isIntact ? "dataLost" : isNew ? "serving" : "recovering",
      ...(isIntact
        ? { epoch, trimmedBelow, trimming: trimmedBelow }
        : { epoch: -1, trimmedBelow: 0, trimming: 0 }),
      stable: 0,
      copying: undefined,
      readers: new Map(),
      syncing: [],
      waiting: [],
    };
  },

  receive(state, from, message, out) {
    if (state.status !== "serving") return;
    const requester = requesterOf(from, message);
    switch (message.kind) {
      case "store":
      case "copy":
        store(state, requester, message, out);
        return;
      case "copied":
        onCopied(state, from, message, out);
        return;
      case "sealShard": {
        const isNew = message.epoch > state.epoch;
        if (isNew && !acceptEpoch(state, message.epoch, out)) return;
        replyWhenDurable(
          state,
          { requester, message: { kind: "shardSealed", epoch: state.epoch, isNew }, records: [] },
          out,
        );
        return;
      }
      case "stable":
        state.stable = Math.max(state.stable, message.below);
        for (const [position, requesters] of state.readers) {
          if (position >= state.stable) continue;
          state.readers.delete(position);
          for (const each of requesters) serveRead(state, each, position, out);
        }
        return;
      case "read": {
        const { position } = message;
        const isFinal = position < Math.max(state.stable, state.trimmedBelow);
        if (isFinal || state.config.mutation === "readsUnstable") serveRead(state, requester, position, out);
        else state.readers.set(position, [...(state.readers.get(position) ?? []), requester]);
        return;
      }
      case "trim": {
        const trimsBelow = Math.max(message.below, state.trimming);
        if (!out.put(SERVER, TRIMMED_BELOW, trimsBelow, NUMBER_BYTES)) return;
        state.trimming = trimsBelow;
        const trimmed = { kind: "trimmed", below: trimsBelow } as const;
        replyWhenDurable(state, { requester, message: trimmed, records: [], trimsBelow }, out);
      }
    }
  },

  timeout(state, _timer, out) {
    if (state.status === "recovering") state.status = "serving";
    onSynced(state, out, (pending) => deliver(state, pending, out));
  },
};

/**
 * Fencing: returns whether a write from `epoch` is accepted, and if so rejects earlier epochs from now on.
 */
function acceptEpoch(state: ShardState, epoch: number, out: Out): boolean {
  if (epoch < state.epoch) return state.config.mutation === "takesOldOrders";
  if (epoch === state.epoch) return true;
  state.epoch = epoch;
  return out.put(SERVER, EPOCH, epoch, NUMBER_BYTES);
}

function store(state: ShardState, requester: Requester, message: Message<"store" | "copy">, out: Out): void {
  const { members, recordBytes, mutation } = state.config;
  const { epoch, first, records, bytes } = message;
  if (!acceptEpoch(state, epoch, out)) return;
  out.observe?.({ kind: "order", epoch, newest: state.epoch });
  for (const [record, position] of records) {
    // A recovery replica may resend only the record's ID. Keep the payload that is already stored.
    if (typeof record === "number" && hasContents(out.get(RECORDS, position), record)) continue;
    if (!out.put(RECORDS, position, record, recordBytes)) return;
  }
  const placed = records.map(([record, position]) => [idOf(record), position] as const);
  if (message.kind === "copy") {
    replyWhenDurable(state, { requester, message: { kind: "copied", epoch, first }, records: placed }, out);
    return;
  }
  const others = members.slice(1);
  if (mutation === "answersForCopies") out.send(requester.to, { kind: "stored", epoch, first });
  state.copying = { epoch, first, leader: requester.to, missing: members };
  for (const to of others) out.send(to, { kind: "copy", epoch, first, records, bytes });
  // The primary acknowledges to itself, so that its own write is counted like a backup's.
  replyWhenDurable(
    state,
    {
      requester: { to: out.self, request: undefined },
      records: placed,
      message: { kind: "copied", epoch, first },
    },
    out,
  );
}

/** Returns whether the stored value is the record `id` with its payload. */
const hasContents = (there: unknown, id: number): boolean =>
  typeof there === "object" && idOf(there as LogRecord) === id;

function onCopied(state: ShardState, from: Address, { epoch, first }: Message<"copied">, out: Out): void {
  const { copying } = state;
  if (copying?.epoch !== epoch || copying.first !== first) return;
  const missing = copying.missing.filter((each) => each !== from);
  state.copying = missing.length === 0 ? undefined : { ...copying, missing };
  if (missing.length === 0) out.send(copying.leader, { kind: "stored", epoch, first });
}

function replyWhenDurable(state: ShardState, pending: PendingReply, out: Out): void {
  if (state.config.durable) whenSynced(state, pending, out);
  else deliver(state, pending, out);
}

function deliver(
  state: ShardState,
  { requester, message, records, trimsBelow }: PendingReply,
  out: Out,
): void {
  if (trimsBelow !== undefined) {
    state.trimmedBelow = Math.max(state.trimmedBelow, trimsBelow);
    out.observe?.({ kind: "trimmed", below: trimsBelow });
  }
  if (records.length > 0) out.observe?.({ kind: "stored", records });
  reply(requester, message, out);
}

function serveRead(
  { config, trimmedBelow }: ShardState,
  requester: Requester,
  position: number,
  out: Out,
): void {
  if (position < trimmedBelow) {
    reply(requester, { kind: "trimmed", below: trimmedBelow }, out);
    return;
  }
  const content = out.get(RECORDS, position);
  if (content === undefined || damageOf(content) !== undefined) return;
  out.observe?.({ kind: "shown", position });
  reply(requester, { kind: "content", content: content as LogRecord, bytes: config.recordBytes }, out);
}
