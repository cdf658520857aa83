/** A Scalog storage server's state, and its reports to the ordering leader. */

import type { Address, Effects } from "../../../sim/machine.ts";
import type { InFlight } from "../../../sim/structures/in-flight.ts";
import { type List, last } from "../../../sim/structures/list.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { Syncing } from "../group-commit.ts";
import type { Asker } from "../requester.ts";
import type { LogRecord } from "../records.ts";
import type { Cut } from "./cuts.ts";
import type { ScalogMessage } from "./messages.ts";
import type { Mutation } from "./mutations.ts";

export interface StorageConfig {
  readonly shard: number;
  /** The servers of the shard. This server is `members[slot]`. */
  readonly members: readonly Address[];
  readonly place: number;
  readonly orderers: readonly Address[];
  readonly reportEveryNanos: Nanos;
  readonly heartbeatNanos: Nanos;
  readonly durable: boolean;
  readonly recordBytes: Bytes;
  readonly mutation: Mutation | undefined;
}

/** The local replica of one server's log segment. */
export interface Segment {
  readonly ids: List<LogRecord>;
  /** The number of durable records. */
  durable: number;
  /** The index of the last gap that was reported to the primary, or -1 if there was none. */
  missing: number;
  /** The latest known incarnation of the segment's primary. */
  life: number;
}

export interface StorageState extends Syncing<readonly number[]> {
  readonly config: StorageConfig;
  /**
   * After a restart the server is `recovering` while it syncs the writes that survived in the page cache,
   * then `fetching` while it gets its own segment back from its peers. `dataLost`: it has lost reported
   * records and never replies again.
   */
  status: "recovering" | "asking" | "serving" | "forgotten";
  /** Derived from the boot time, so it increases with every restart. */
  readonly life: number;
  /** The peers that have returned their backup of this server's segment during recovery. */
  asked: Address[];
  /** Indexed by the primary's slot in the shard. */
  readonly segments: Segment[];
  readonly cuts: List<Cut>;
  /** Cuts that arrived out of order and wait for an earlier one. */
  early: Cut[];
  /** For each record ID, the clients that wait for the reply to a `locate`. */
  readonly wanted: Map<number, readonly Asker[]>;
  /**
   * IDs of records whose retry arrived first. The original append may still arrive, and must be deduplicated.
   */
  readonly overtaken: Set<number>;
  /** For each index in this server's own segment, the clients that wait for its position. */
  readonly askers: InFlight<readonly Asker[]>;
  /** The presumed ordering leader. */
  orderer: Address;
  heardNanos: Nanos;
}

export type Timer = "synced" | "report" | "beat";
export type Out = Effects<ScalogMessage, Timer>;

export const segmentOf = ({ shard, members }: StorageConfig, place: number): number =>
  shard * members.length + place;
export const isClosed = ({ config, cuts }: StorageState): boolean =>
  last(cuts)?.closed.includes(config.shard) ?? false;

export const lengths = ({ segments }: StorageState): number[] => segments.map(({ ids }) => ids.length);

/**
 * Schedules a report for the next tick. Each server has a different phase, so that reports are spread over
 * the interval.
 */
export function reportSoon({ config }: StorageState, out: Out): void {
  const { reportEveryNanos } = config;
  const phaseNanos = Math.floor(((out.self * GOLDEN_RATIO) % 1) * reportEveryNanos);
  out.setTimerAtTick("report", reportEveryNanos, phaseNanos);
}
const GOLDEN_RATIO = 0.618;

export function report({ config, segments, cuts, early, orderer }: StorageState, out: Out): void {
  const counts = segments.map(({ ids, durable }) =>
    config.mutation === "reportsBeforeSync" ? ids.length : durable,
  );
  const bytes = COUNT_BYTES * (counts.length + 1);
  out.send(orderer, { kind: "report", counts, cuts: cuts.length, lacksCuts: early.length > 0, bytes });
}

export const COUNT_BYTES: Bytes = 8;
