/**
 * An Erwin storage server. A shard's primary receives the records, and acknowledges them once all its backups
 * have them.
 *
 * A failed leader may leave positions partly written, and the next view may overwrite them. A read therefore
 * waits until its position is stable.
 */

import { damageOf } from "../../../sim/faults/damage.ts";
import type { Address, Effects, Machine } from "../../../sim/machine.ts";
import type { Bytes } from "../../../sim/units.ts";
import { type Syncing, takeSynced, whenSynced } from "../group-commit.ts";
import { type Asker, askerOf, reply } from "../requester.ts";
import { idOf, type LogRecord } from "../records.ts";
import type { ErwinMessage, Message, Placed, ShardMessage } from "./messages.ts";
import type { Mutation } from "./mutations.ts";

export interface ShardConfig {
  /** The servers of the shard, primary first. */
  readonly members: readonly Address[];
  readonly durable: boolean;
  readonly recordBytes: Bytes;
  readonly mutation: Mutation | undefined;
}

/** A reply that waits for a sync. */
interface Due {
  readonly asker: Asker;
  readonly message: ErwinMessage;
  readonly records: Placed;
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

export interface ShardState extends Syncing<Due> {
  readonly config: ShardConfig;
  /**
   * `recovering`: the server has restarted and is syncing the writes that survived in the page cache.
   * `dataLost`: the server has lost acknowledged writes and never replies again.
   */
  status: "recovering" | "serving" | "forgotten";
  /** The highest epoch seen. Writes from earlier epochs are rejected. */
  epoch: number;
  stable: number;
  trimmedBelow: number;
  /** The trim point including trims that are not yet durable. */
  trimming: number;
  copying: Copying | undefined;
  /** For each position, the readers that wait for it to become stable. */
  readonly readers: Map<number, readonly Asker[]>;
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
      status: !isIntact ? "forgotten" : isNew ? "serving" : "recovering",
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
    const asker = askerOf(from, message);
    switch (message.kind) {
      case "store":
      case "copy":
        store(state, asker, message, out);
        return;
      case "copied":
        hearCopy(state, from, message, out);
        return;
      case "sealShard": {
        const isNew = message.epoch > state.epoch;
        if (isNew && !raise(state, message.epoch, out)) return;
        settle(
          state,
          { asker, message: { kind: "shardSealed", epoch: state.epoch, isNew }, records: [] },
          out,
        );
        return;
      }
      case "stable":
        state.stable = Math.max(state.stable, message.below);
        for (const [position, askers] of state.readers) {
          if (position >= state.stable) continue;
          state.readers.delete(position);
          for (const each of askers) show(state, each, position, out);
        }
        return;
      case "read": {
        const { position } = message;
        const isFinal = position < Math.max(state.stable, state.trimmedBelow);
        if (isFinal || state.config.mutation === "readsUnstable") show(state, asker, position, out);
        else state.readers.set(position, [...(state.readers.get(position) ?? []), asker]);
        return;
      }
      case "trim": {
        const trimsBelow = Math.max(message.below, state.trimming);
        if (!out.put(SERVER, TRIMMED_BELOW, trimsBelow, NUMBER_BYTES)) return;
        state.trimming = trimsBelow;
        const trimmed = { kind: "trimmed", below: trimsBelow } as const;
        settle(state, { asker, message: trimmed, records: [], trimsBelow }, out);
      }
    }
  },

  timeout(state, _timer, out) {
    if (state.status === "recovering") state.status = "serving";
    takeSynced(state, out, (due) => deliver(state, due, out));
  },
};

/**
 * Fencing: returns whether a write from `epoch` is accepted, and if so rejects earlier epochs from now on.
 */
function raise(state: ShardState, epoch: number, out: Out): boolean {
  if (epoch < state.epoch) return state.config.mutation === "takesOldOrders";
  if (epoch === state.epoch) return true;
  state.epoch = epoch;
  return out.put(SERVER, EPOCH, epoch, NUMBER_BYTES);
}

function store(state: ShardState, asker: Asker, message: Message<"store" | "copy">, out: Out): void {
  const { members, recordBytes, mutation } = state.config;
  const { epoch, first, records, bytes } = message;
  if (!raise(state, epoch, out)) return;
  out.observe?.({ kind: "order", epoch, newest: state.epoch });
  for (const [record, position] of records) {
    // A recovery replica may resend only the record's ID. Keep the payload that is already stored.
    if (typeof record === "number" && hasContents(out.get(RECORDS, position), record)) continue;
    if (!out.put(RECORDS, position, record, recordBytes)) return;
  }
  const placed = records.map(([record, position]) => [idOf(record), position] as const);
  if (message.kind === "copy") {
    settle(state, { asker, message: { kind: "copied", epoch, first }, records: placed }, out);
    return;
  }
  const others = members.slice(1);
  if (mutation === "answersForCopies") out.send(asker.to, { kind: "stored", epoch, first });
  state.copying = { epoch, first, leader: asker.to, missing: members };
  for (const to of others) out.send(to, { kind: "copy", epoch, first, records, bytes });
  // The primary acknowledges to itself, so that its own write is counted like a backup's.
  settle(
    state,
    {
      asker: { to: out.self, request: undefined },
      records: placed,
      message: { kind: "copied", epoch, first },
    },
    out,
  );
}

/** Returns whether the stored value is the record `id` with its payload. */
const hasContents = (there: unknown, id: number): boolean =>
  typeof there === "object" && idOf(there as LogRecord) === id;

function hearCopy(state: ShardState, from: Address, { epoch, first }: Message<"copied">, out: Out): void {
  const { copying } = state;
  if (copying?.epoch !== epoch || copying.first !== first) return;
  const missing = copying.missing.filter((each) => each !== from);
  state.copying = missing.length === 0 ? undefined : { ...copying, missing };
  if (missing.length === 0) out.send(copying.leader, { kind: "stored", epoch, first });
}

function settle(state: ShardState, due: Due, out: Out): void {
  if (state.config.durable) whenSynced(state, due, out);
  else deliver(state, due, out);
}

function deliver(state: ShardState, { asker, message, records, trimsBelow }: Due, out: Out): void {
  if (trimsBelow !== undefined) {
    state.trimmedBelow = Math.max(state.trimmedBelow, trimsBelow);
    out.observe?.({ kind: "trimmed", below: trimsBelow });
  }
  if (records.length > 0) out.observe?.({ kind: "stored", records });
  reply(asker, message, out);
}

function show({ config, trimmedBelow }: ShardState, asker: Asker, position: number, out: Out): void {
  if (position < trimmedBelow) {
    reply(asker, { kind: "trimmed", below: trimmedBelow }, out);
    return;
  }
  const content = out.get(RECORDS, position);
  if (content === undefined || damageOf(content) !== undefined) return;
  out.observe?.({ kind: "shown", position });
  reply(asker, { kind: "content", content: content as LogRecord, bytes: config.recordBytes }, out);
}
