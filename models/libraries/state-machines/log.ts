/** The interface between replicated state machines and the shared log that they run on. */

import type { Address, CostModel } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { LogRecord } from "../../logs/records.ts";
import type { Correlation } from "../../system/coroutines.ts";
import type { ClientArgs, Conflict, Deployment } from "../../system/definition.ts";
import type { OperationResult, Step } from "../../system/requests.ts";
import type { Settings, ValuesOf } from "../../system/settings.ts";

/**
 * A shared log that state machines can run on. `Topology` is what a server needs to know about it, such as
 * addresses and timeouts.
 */
export interface SharedLog<S extends Settings, Topology> {
  readonly settings: S;
  conflicts?(settings: ValuesOf<S>, servers: number): readonly Conflict<S>[];
  /** Adds the log's nodes. Returns a function that adds one server; `add` creates the server's process. */
  build(deployment: Deployment<ValuesOf<S>>, servers: number): AttachServer<Topology>;
  readonly startUpNanos?: Nanos;
  /** How many processes of each role may lose their memory. The role `server` defaults to all servers. */
  mayCrash?(settings: ValuesOf<S>, servers: number): Readonly<Record<string, number>>;
  readonly client: LogClient<Topology>;
}

export type AttachServer<Topology> = (
  index: number,
  add: (
    topology: Topology,
    placement?: { readonly colocateWith: Address; readonly costs: CostModel },
  ) => Address,
) => Address;

/**
 * The operations that a server runs against the log. Positions grow with the order of the log, but need not
 * be consecutive.
 */
export interface LogClient<Topology> {
  /** Takes `{ value }` and returns `{ position }`. The record may end up in the log more than once. */
  append(client: ClientArgs<Topology>): Step<OperationResult>;
  /** Takes a position, or `"next"` to find the start of a trimmed log. Returns a `ReadResult`. */
  read(client: ClientArgs<Topology>): Step<OperationResult>;
  /**
   * Takes a `TailInput` and returns `{ next }`, a position above every append that was acknowledged before
   * the operation began.
   */
  tail(client: ClientArgs<Topology>): Step<OperationResult>;
  /** Takes a position and discards all records below it. */
  trim(client: ClientArgs<Topology>): Step<OperationResult>;
  readonly correlation?: Correlation;
}

export interface TailInput {
  /** The log may return an older tail if that is cheaper. */
  readonly mayBeStale: boolean;
}

export interface LogReadResult {
  readonly position: number;
  /** Undefined if the log ends before `position`. */
  readonly content?: LogRecord | "junk" | "nothing" | "trimmed";
  /** Where `content` is, if that is after `position`. The positions in between will never hold a record. */
  readonly foundAt?: number;
}
