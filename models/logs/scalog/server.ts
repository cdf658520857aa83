/**
 * A Scalog storage server's state, and its reports to the ordering leader.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Address, Effects } from "../../../sim/machine.ts";
import type { InFlight } from "../../../sim/structures/in-flight.ts";
import { type List, last } from "../../../sim/structures/list.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { GroupCommit } from "../group-commit.ts";
import type { LogRecord } from "../records.ts";
import type { Requester } from "../requester.ts";
import type { Cut } from "./cuts.ts";
import type { ScalogMessage } from "./messages.ts";
import type { ScalogMutation } from "./mutations.ts";

export interface DataServerConfig {
  readonly shard: number;
  /** The servers of the shard. This server is `members[slot]`. */
  readonly members: readonly Address[];
  readonly slot: number;
  readonly orderers: readonly Address[];
  readonly reportEveryNanos: Nanos;
  readonly heartbeatNanos: Nanos;
  readonly durable: boolean;
  readonly recordBytes: Bytes;
  readonly mutation: ScalogMutation | undefined;
}

/** The local replica of one server's log segment. */
export interface Segment {
  readonly ids: List<LogRecord>;
  /** The number of durable records. */
  durable: number;
  /** The index of the last gap that was reported to the primary, or -1 if there was none. */
  missing: number;
  /** The latest known incarnation of the segment's primary. */
  incarnation: number;
}

export interface DataServerState extends GroupCommit<readonly number[]> {
  readonly config: DataServerConfig;
  /**
   * After a restart the server is `recovering` while it syncs the writes that survived in the page cache,
   * then `fetching` while it gets its own segment back from its peers. `dataLost`: it has lost reported
   * records and never replies again.
   */
  status: "recovering" | "fetching" | "serving" | "dataLost";
  /** Derived from the boot time, so it increases with every restart. */
  readonly incarnation: number;
  /** The peers that have returned their backup of this server's segment during recovery. */
  fetchedFrom: Address[];
  /** Indexed by the primary's slot in the shard. */
  readonly segments: Segment[];
  readonly cuts: List<Cut>;
  /** Cuts that arrived out of order and wait for an earlier one. */
  early: Cut[];
  /** For each record ID, the clients that wait for the reply to a `locate`. */
  readonly locateRequests: Map<number, readonly Requester[]>;
  /**
   * IDs of records whose retry arrived first. The original append may still arrive, and must be deduplicated.
   */
  readonly overtaken: Set<number>;
  /** For each index in this server's own segment, the clients that wait for its position. */
  readonly requesters: InFlight<readonly Requester[]>;
  /** The presumed ordering leader. */
  orderer: Address;
  heardNanos: Nanos;
}

export type Timer = "synced" | "report" | "heartbeat";
export type Out = Effects<ScalogMessage, Timer>;

export const segmentOf = ({ shard, members }: DataServerConfig, slot: number): number =>
  shard * members.length + slot;
export const isFinalized = ({ config, cuts }: DataServerState): boolean =>
  last(cuts)?.finalized.includes(config.shard) ?? false;

export const lengths = ({ segments }: DataServerState): number[] => segments.map(({ ids }) => ids.length);

/**
 * Schedules a report for the next tick. Each server has a different phase, so that reports are spread over
 * the interval.
 */
export function reportSoon({ config }: DataServerState, out: Out): void {
  const { reportEveryNanos } = config;
  const phaseNanos = Math.floor(((out.self * GOLDEN_RATIO) % 1) * reportEveryNanos);
  out.setTimerAtTick("report", reportEveryNanos, phaseNanos);
}
const GOLDEN_RATIO = 0.618;

export function report({ config, segments, cuts, early, orderer }: DataServerState, out: Out): void {
  const counts = segments.map(({ ids, durable }) =>
    config.mutation === "reportsBeforeSync" ? ids.length : durable,
  );
  const bytes = COUNT_BYTES * (counts.length + 1);
  out.send(orderer, { kind: "report", counts, cuts: cuts.length, lacksCuts: early.length > 0, bytes });
}

export const COUNT_BYTES: Bytes = 8;
