/** A link between two processes, and its endpoints. */

import type { Address } from "../machine.ts";
import type { Sampler } from "../random/sampling.ts";
import type { RandomStream } from "../random/streams.ts";
import type { Nanos } from "../units.ts";
import type { Nic } from "./nic.ts";

/** One direction between two processes; or of a process that sends datagrams, to everyone. @internal */
export interface Link {
  readonly sampler: Sampler;
  readonly stream: RandomStream;
  readonly connections: number;
  readonly pinned: boolean;
  /** Whether a step of another thread than the owner hands over what it sends. */
  readonly handsOver: boolean;
  readonly local: boolean;
  /** Thread of the sender that owns the only pinned connection. */
  readonly owner: number;
  /** Of several pinned connections: the threads of the sender that own them in turn. */
  readonly owners: number;
  readonly shift: number;
  readonly keepAliveNanos: Nanos | undefined;
  /**
   * Per sending thread, side by side: the last step that sent something, the connection it used, and for each connection
   * the latest arrival, which nothing later on it may overtake. Empty for datagrams, which keep no order.
   *
   * Of pinned connections there may be thousands, of which a pair uses one or a few: there are those between the lowest and the highest
   * number that has been used.
   */
  readonly lanes: number[];
}

/** One of two processes whose connection is asked for: to be told apart by its name, or its address. */
export interface Endpoint {
  readonly address: Address;
  readonly name: string;
  /** Threads that share the process's connections among them: those of the first pool. @internal */
  readonly ioThreadCount: number;
  /** Whether the first pool is shared: connections then belong to none of its threads. @internal */
  readonly sharedIo: boolean;
  /** All threads. Those of other pools open connections of their own when they send. @internal */
  readonly threadCount: number;
  /** @internal */
  readonly nic: Nic;
  /** @internal */
  readonly links: Map<Address, Link>;
  /** Set for a process that sends datagrams. @internal */
  readonly datagrams: Link | undefined;
  /** It starts late and has not started: what it has beside its name belongs to all that are like it. @internal */
  readonly asleep: boolean;
}
