/** The configuration and the state of a server. */

import type { Address, Effects, Tagged } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { Requester } from "../../logs/requester.ts";
import { type Coroutines, noCoroutines } from "../../system/coroutines.ts";
import type { Command, RecordItem, Replica, ReplicaSnapshot, Saved } from "./commands.ts";
import type { Message } from "./messages.ts";
import type { Mutation } from "./mutations.ts";

export interface ServerConfig {
  /** The addresses and timeouts that the log's client needs. */
  readonly log: unknown;
  /** When the log has started up. */
  readonly readyNanos: Nanos;
  /** The state machines that this server replicates. */
  readonly machines: readonly number[];
  /** The number of state machines on the log. */
  readonly machinesOnLog: number;
  /** The snapshot store, or `"log"` if snapshots are log records. Undefined if snapshots are off. */
  readonly snapshots: Address | "log" | undefined;
  readonly snapshotEveryNanos: Nanos;
  readonly snapshotBytes: Bytes;
  readonly requestTimeoutNanos: Nanos;
  /** How often the server polls the log's tail. This bounds the age of stale reads. */
  readonly followEveryNanos: Nanos;
  /** The CPU time to apply one command. */
  readonly applyNanos: Nanos;
  readonly recordBytes: Bytes;
  readonly commandBytes: Bytes;
  /** The batch size limit. */
  readonly commandsPerRecord: number;
  readonly maxAppendsInFlight: number;
  readonly maxReadsInFlight: number;
  readonly mutation: Mutation | undefined;
}

export interface PendingQuery {
  readonly requester: Requester;
  readonly query: Message<"query">;
}

/** A tail of the log, and the queries that can be answered once the server has replayed up to it. */
export interface TailCheck {
  readonly end: number;
  readonly queries: readonly PendingQuery[];
}

/** The purpose of one of the server's coroutines. */
export type ServerTask =
  | { readonly kind: "append"; readonly items: readonly RecordItem[] }
  /** Appends snapshots that need `partsLeft` more records. */
  | {
      readonly kind: "appendPart";
      readonly partsLeft: number;
      readonly snapshots: readonly ReplicaSnapshot[];
    }
  | { readonly kind: "read"; readonly position: number }
  | ({ readonly kind: "tail" } & Omit<TailCheck, "end">)
  | { readonly kind: "restore" }
  /** Finds the start of the log, after a read has hit a trimmed position. */
  | { readonly kind: "seek" }
  /** Asks the store which snapshots it has. `applied` is the server's position when it asked. */
  | { readonly kind: "list"; readonly applied: number }
  | { readonly kind: "save" }
  | { readonly kind: "trim" };

/** A server's knowledge of the snapshots that are stored in the log. */
export interface LogSnapshots {
  /** The latest snapshot of each state machine. */
  readonly saved: Map<number, Saved>;
  isSeeking: boolean;
  /** The server needs snapshots that reach this position, because the log is trimmed below it. */
  first: number;
  /** The snapshots that the server has found so far to restore from. */
  readonly found: Map<number, ReplicaSnapshot>;
}

export interface ServerState extends Coroutines<ServerTask> {
  readonly config: ServerConfig;
  /** The replicas, by the number of their state machine. */
  readonly replicas: Map<number, Replica>;
  readonly inLog: LogSnapshots;
  /** Whether the server is saving snapshots or trimming the log below them. */
  isSaving: boolean;
  /** The server has trimmed the log below this position. */
  trimmed: number;
  /** Whether the server is waiting for snapshots. It replays nothing meanwhile. */
  isRestoring: boolean;
  /** The position of the last restore from snapshots, or -1. */
  restoredAt: number;
  /** The replicas include every record below this position. */
  applied: number;
  /** The position after the last record that contained a command. */
  changed: number;
  /** Reads have been issued for all positions below this one. */
  read: number;
  /** The highest known tail of the log. */
  end: number;
  reading: number;
  /** Records that have been read but not yet applied, by position. */
  readonly buffered: Map<number, readonly RecordItem[]>;
  /** Gaps in the log at or after `applied`: maps an unused position to that of the next record. */
  readonly gaps: Map<number, number>;
  /** Commands that wait for a record. */
  commands: Command[];
  appending: number;
  /** The client that waits for each command's result. */
  readonly requesters: Map<number, Requester>;
  /** Queries that arrived after the server last requested the tail. */
  queries: PendingQuery[];
  isChecking: boolean;
  checks: TailCheck[];
  /** Whether this incarnation has replayed up to a linearizable tail. Stale queries wait for that. */
  hasCaughtUp: boolean;
  /** When the server restarted, until it has rebuilt its replicas. */
  restartedNanos: Nanos | undefined;
}

export type Timer = "follow" | "snapshot" | number;
export type Out = Effects<Tagged, Timer>;

/** Returns the state of a server that has just booted. */
export const newState = (
  config: ServerConfig,
  replicas: Map<number, Replica>,
  nowNanos: Nanos,
): ServerState => ({
  ...noCoroutines(nowNanos),
  config,
  replicas,
  applied: 0,
  changed: 0,
  read: 0,
  end: 0,
  reading: 0,
  buffered: new Map(),
  gaps: new Map(),
  isRestoring: false,
  restoredAt: -1,
  isSaving: false,
  trimmed: 0,
  inLog: { saved: new Map(), isSeeking: false, first: 0, found: new Map() },
  commands: [],
  appending: 0,
  requesters: new Map(),
  queries: [],
  isChecking: false,
  checks: [],
  hasCaughtUp: false,
  restartedNanos: undefined,
});
