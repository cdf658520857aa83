/** The state of a server that has copies of state machines, and what it is told. */

import type { Address, Effects, Tagged } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { Asker } from "../../logs/asker.ts";
import { type Coroutines, noCoroutines } from "../../system/coroutines.ts";
import type { Command, Copy, Item, Saved, Snapshot } from "./commands.ts";
import type { Message } from "./messages.ts";
import type { Mutation } from "./mutations.ts";

export interface ServerConfig {
  /** What clients of the log know of it. */
  readonly log: unknown;
  /** When the log has started up. */
  readonly readyNanos: Nanos;
  /** The state machines that this server has copies of. */
  readonly machines: readonly number[];
  /** How many there are on the log. */
  readonly machinesOnLog: number;
  /** Who keeps snapshots, if it is not the log itself; undefined: there are none. */
  readonly snapshots: Address | "log" | undefined;
  readonly snapshotEveryNanos: Nanos;
  readonly snapshotBytes: Bytes;
  readonly patienceNanos: Nanos;
  /** How often it asks where the log ends, so that stale answers are no older. */
  readonly followEveryNanos: Nanos;
  /** Processor time of a command. */
  readonly applyNanos: Nanos;
  readonly recordBytes: Bytes;
  readonly commandBytes: Bytes;
  /** So many fit into a record. */
  readonly commandsPerRecord: number;
  readonly appendsAtOnce: number;
  readonly readsAtOnce: number;
  readonly mutation: Mutation | undefined;
}

export interface Asking {
  readonly asker: Asker;
  readonly query: Message<"query">;
}

/** The log ended there at some moment. Who had asked by then is answered when all before it has been played. */
export interface Check {
  readonly end: number;
  readonly queries: readonly Asking[];
}

/** What the server has begun a program for. */
export type Task =
  | { readonly kind: "append"; readonly items: readonly Item[] }
  /** It appends snapshots, which take so many records more. */
  | { readonly kind: "appendPart"; readonly partsLeft: number; readonly snapshots: readonly Snapshot[] }
  | { readonly kind: "read"; readonly position: number }
  | ({ readonly kind: "tail" } & Omit<Check, "end">)
  | { readonly kind: "restore" }
  /** It looks where the log begins, because of what it lacks something was trimmed. */
  | { readonly kind: "seek" }
  /** It looks what has to be saved. `played`: how far it was when it began to. */
  | { readonly kind: "look"; readonly played: number }
  | { readonly kind: "save" }
  | { readonly kind: "trim" };

/** What a server knows of snapshots that are in the log itself. */
export interface InLog {
  /** By state machine: up to where the newest has it, and since when. */
  readonly saved: Map<number, Saved>;
  isSeeking: boolean;
  /** It lacks what was before this position, and that is gone. */
  first: number;
  /** Of its state machines, what it has found to begin with. */
  readonly found: Map<number, Snapshot>;
}

export interface ServerState extends Coroutines<Task> {
  readonly config: ServerConfig;
  /** By the number of the state machine. */
  readonly copies: Map<number, Copy>;
  readonly inLog: InLog;
  /** It saves snapshots, or trims the log below them. */
  isSaving: boolean;
  /** It has trimmed the log below this position. */
  trimmed: number;
  /** It waits for snapshots, and plays nothing meanwhile. */
  isRestoring: boolean;
  /** Where it last went on from snapshots; -1: it has not. */
  restoredAt: number;
  /** Its copies have all that is below this position, */
  played: number;
  /** the last command that it has played was before this one, */
  changed: number;
  /** it has asked for all that is below this one, */
  read: number;
  /** and knows that the log goes up to here. */
  end: number;
  reading: number;
  /** What has been read by position, where something before it is missing. */
  readonly early: Map<number, readonly Item[]>;
  /** Gaps in the log at or after `played`: maps an unused position to that of the next record. */
  readonly gaps: Map<number, number>;
  /** Commands that wait for a record. */
  commands: Command[];
  appending: number;
  /** By command: who is to be told what became of it. */
  readonly askers: Map<number, Asker>;
  /** Queries that came after it had last asked where the log ends. */
  queries: Asking[];
  isChecking: boolean;
  checks: Check[];
  /** Its copies have been as the log made them at some moment of its life. */
  hasCaughtUp: boolean;
  /** Since when it has been without the copies that it had lost; undefined: it has them. */
  lackingNanos: Nanos | undefined;
}

export type Timer = "follow" | "snapshot" | number;
export type Out = Effects<Tagged, Timer>;

/** A server that knows nothing yet. */
export const newState = (config: ServerConfig, copies: Map<number, Copy>, nowNanos: Nanos): ServerState => ({
  ...noCoroutines(nowNanos),
  config,
  copies,
  played: 0,
  changed: 0,
  read: 0,
  end: 0,
  reading: 0,
  early: new Map(),
  gaps: new Map(),
  isRestoring: false,
  restoredAt: -1,
  isSaving: false,
  trimmed: 0,
  inLog: { saved: new Map(), isSeeking: false, first: 0, found: new Map() },
  commands: [],
  appending: 0,
  askers: new Map(),
  queries: [],
  isChecking: false,
  checks: [],
  hasCaughtUp: false,
  lackingNanos: undefined,
});
