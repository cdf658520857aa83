/**
 * Places where work can pile up although no client waits for it, other than resource pools and the queues of
 * stations. Reading one does not change the run or its digest.
 */

/** Items that wait to be processed, such as records that have no position yet. */
export interface BackgroundQueue {
  readonly kind: "queue";
  /** A display name that can follow "the backlog for", such as `ordering at the leader`. */
  readonly name: string;
  /** The unit of its items. Default: their number. */
  readonly unit?: "bytes";
  /** Set if its growth says nothing about the load, so that it is examined only after a fault. */
  readonly onlyAfterFault?: boolean;
  /** `started` is the running total of the items that have left the queue, if the model keeps one. */
  sample(): { readonly waiting: number; readonly started?: number };
}

/**
 * A serial resource that takes its work late or in batches, such as a disk behind a cache. Its queue says
 * little about its load, so it reports the time that all work given to it needs.
 */
export interface BackgroundServer {
  readonly kind: "server";
  /** The name of its station, such as `storage-1/disk`. */
  readonly name: string;
  /** The unit of its work. Default: items. */
  readonly unit?: "bytes";
  readonly unitsPerSecond: number;
  /** Returns the running total of the service time of its work, whether or not that work has begun. */
  demandNanos(): number;
}

export type BackgroundWork = BackgroundQueue | BackgroundServer;
