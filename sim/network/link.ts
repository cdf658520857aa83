/** A link between two processes, and its endpoints. */

import type { Address } from "../machine.ts";
import type { Sampler } from "../random/sampling.ts";
import type { RandomStream } from "../random/streams.ts";
import type { Nanos } from "../units.ts";
import type { Nic } from "./nic.ts";

/**
 * One direction between two processes. A process that sends datagrams has a single link for all destinations.
 * @internal
 */
export interface Link {
  readonly sampler: Sampler;
  readonly stream: RandomStream;
  readonly connections: number;
  readonly pinned: boolean;
  /** Whether a thread that does not own the connection must hand its messages off to the owner. */
  readonly handsOver: boolean;
  readonly local: boolean;
  /** With one pinned connection: the sender's thread that owns it. */
  readonly owner: number;
  /** With several pinned connections: the number of sender threads, which own them round-robin. */
  readonly owners: number;
  readonly shift: number;
  readonly keepAliveNanos: Nanos | undefined;
  readonly resent: readonly string[] | undefined;
  /**
   * The latest arrival time on each connection, which later messages must not overtake. For each sending
   * thread it holds the last step that sent, the connection that step used, and then one arrival time per
   * connection. It is empty for datagrams, which are unordered.
   *
   * A link can have thousands of pinned connections but uses few, so only the range from the lowest to the
   * highest used one is stored.
   */
  readonly lanes: number[];
}

/** A process as the network sees it. A routing function identifies it by name or address. */
export interface Endpoint {
  readonly address: Address;
  readonly name: string;
  /** The number of threads in the first pool, which divide the process's connections among them. @internal */
  readonly ioThreadCount: number;
  /** Whether the first pool is shared, so that no single thread owns a connection. @internal */
  readonly sharedIo: boolean;
  /**
   * The total number of threads. Threads of other pools open their own connections when they send. @internal
   */
  readonly threadCount: number;
  /** @internal */
  readonly nic: Nic;
  /** @internal */
  readonly links: Map<Address, Link>;
  /** Set for a process that sends datagrams. @internal */
  readonly datagrams: Link | undefined;
  /**
   * Whether this is a lazy process that has not started. It shares all fields but its identity with similar
   * processes. @internal
   */
  readonly isLazy: boolean;
}
