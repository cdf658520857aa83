/** A server's requests to the snapshot store. */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { ClientArgs } from "../../system/definition.ts";
import { ask, failed, type OperationResult, ok, type Step, sleep } from "../../system/requests.ts";
import type { ReplicaSnapshot } from "./commands.ts";
import type { Message, SnapshotMessage } from "./messages.ts";

interface Store {
  readonly store: Address;
  readonly requestTimeoutNanos: Nanos;
}

export interface RestoreInput extends Store {
  readonly machines: readonly number[];
  readonly afterNanos: Nanos;
}

export interface SaveInput extends Store {
  readonly snapshots: readonly ReplicaSnapshot[];
  readonly bytes: Bytes;
}

const BACKOFF_FACTOR_MAX = 64;

/** Loads the latest snapshots. The server cannot continue without them, so it retries forever. */
export function* restore({ input }: ClientArgs<unknown>): Step<OperationResult> {
  const { store, requestTimeoutNanos, machines, afterNanos } = input as RestoreInput;
  if (afterNanos > 0) yield* sleep(afterNanos);
  for (let factor = 1; ; factor = Math.min(2 * factor, BACKOFF_FACTOR_MAX)) {
    const message = { kind: "load", machines } satisfies SnapshotMessage;
    const loaded = yield* ask<Message<"loaded">>(store, message, factor * requestTimeoutNanos);
    if (loaded !== undefined) return ok(loaded.snapshots);
  }
}

/** Returns the position and the time of each state machine's latest snapshot. */
export function* list({ input }: ClientArgs<unknown>): Step<OperationResult> {
  const { store, requestTimeoutNanos } = input as Store;
  const message = { kind: "listSnapshots" } satisfies SnapshotMessage;
  const saved = yield* ask<Message<"saved">>(store, message, requestTimeoutNanos);
  return saved === undefined ? failed() : ok(saved.saved);
}

/** Saves snapshots, and returns the position below which the log can be trimmed. */
export function* save({ input }: ClientArgs<unknown>): Step<OperationResult> {
  const { store, requestTimeoutNanos, snapshots, bytes } = input as SaveInput;
  const message = { kind: "save", snapshots, bytes } satisfies SnapshotMessage;
  const kept = yield* ask<Message<"kept">>(store, message, BACKOFF_FACTOR_MAX * requestTimeoutNanos);
  return kept === undefined ? failed() : ok(kept.below);
}
