/** Sizes and intervals that only long runs reach. A fuzz case may lower them. */

import { MILLISECOND, type Nanos } from "../../../sim/units.ts";

export interface Thresholds {
  /** The maximum number of entries or records that a node fetches or retransmits in one batch. */
  readonly batch: number;
  /** The number of positions in one request of an index rebuild. A storage node serves nothing else meanwhile. */
  readonly scan: number;
  /** A list of positions is compacted when at least this many, and at least half of them, can be dropped. */
  readonly compaction: number;
  /** The interval of garbage collection at a storage node. */
  readonly collectNanos: Nanos;
}

/** @internal */
export const THRESHOLDS: Thresholds = {
  batch: 64,
  scan: 256,
  compaction: 4_096,
  collectNanos: 100 * MILLISECOND,
};

/** @internal */
export const thresholdsOf = ({ thresholds = THRESHOLDS }: { readonly thresholds?: Thresholds }): Thresholds =>
  thresholds;
