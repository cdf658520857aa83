/** The messages between clients, servers and the snapshot store. */

import type { Bytes } from "../../../sim/units.ts";
import type { Command, ReplicaSnapshot, Saved } from "./commands.ts";

export type ServerMessage =
  /** From clients. */
  | { readonly kind: "update"; readonly command: Command; readonly bytes: Bytes }
  | {
      readonly kind: "query";
      readonly machine: number;
      readonly name: string;
      readonly input: unknown;
      /** The server may answer from its current state. */
      readonly mayBeStale: boolean;
      readonly bytes: Bytes;
    }
  /** The result reflects the log below the position `next`. */
  | { readonly kind: "answer"; readonly result: unknown; readonly next: number; readonly bytes: Bytes };

export type SnapshotMessage =
  /** Requests the position of each state machine's latest snapshot. */
  | { readonly kind: "listSnapshots" }
  | { readonly kind: "saved"; readonly saved: readonly Saved[] }
  | { readonly kind: "save"; readonly snapshots: readonly ReplicaSnapshot[]; readonly bytes: Bytes }
  /** Snapshots cover the log below the position `below`. */
  | { readonly kind: "kept"; readonly below: number }
  | { readonly kind: "load"; readonly machines: readonly number[] }
  | { readonly kind: "loaded"; readonly snapshots: readonly ReplicaSnapshot[]; readonly bytes: Bytes };

export type Message<Kind extends (ServerMessage | SnapshotMessage)["kind"]> = Extract<
  ServerMessage | SnapshotMessage,
  { readonly kind: Kind }
>;
