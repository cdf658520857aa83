/** What servers and the store of snapshots say to each other, as programs of a server. */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { ClientArgs } from "../../system/definition.ts";
import { ask, type Ended, failed, ok, type Step, sleep } from "../../system/requests.ts";
import type { Snapshot } from "./commands.ts";
import type { Message, SnapshotMessage } from "./messages.ts";

interface Store {
  readonly store: Address;
  readonly patienceNanos: Nanos;
}

export interface Restoring extends Store {
  readonly machines: readonly number[];
  readonly afterNanos: Nanos;
}

export interface Saving extends Store {
  readonly snapshots: readonly Snapshot[];
  readonly bytes: Bytes;
}

const LONGER_MAX = 64;

/** The newest snapshots that there are. Without them a server does not know where to begin, so it asks until it has them. */
export function* restore({ input }: ClientArgs<unknown>): Step<Ended> {
  const { store, patienceNanos, machines, afterNanos } = input as Restoring;
  if (afterNanos > 0) yield* sleep(afterNanos);
  for (let longer = 1; ; longer = Math.min(2 * longer, LONGER_MAX)) {
    const message = { kind: "load", machines } satisfies SnapshotMessage;
    const loaded = yield* ask<Message<"loaded">>(store, message, longer * patienceNanos);
    if (loaded !== undefined) return ok(loaded.snapshots);
  }
}

/** What there is of each state machine. */
export function* look({ input }: ClientArgs<unknown>): Step<Ended> {
  const { store, patienceNanos } = input as Store;
  const message = { kind: "askSaved" } satisfies SnapshotMessage;
  const saved = yield* ask<Message<"saved">>(store, message, patienceNanos);
  return saved === undefined ? failed() : ok(saved.saved);
}

/** Gives the position up to which the log is not needed any more. */
export function* save({ input }: ClientArgs<unknown>): Step<Ended> {
  const { store, patienceNanos, snapshots, bytes } = input as Saving;
  const message = { kind: "save", snapshots, bytes } satisfies SnapshotMessage;
  const kept = yield* ask<Message<"kept">>(store, message, LONGER_MAX * patienceNanos);
  return kept === undefined ? failed() : ok(kept.below);
}
