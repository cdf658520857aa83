/** Derives the deadlines of L1 and L2 from a scenario's settings (docs/models/boki.md, "Invariants"). */

import type { Distribution } from "../../../sim/random/distribution.ts";
import { meanOf } from "../../../sim/random/sampling.ts";
import { CHECKS_PER_TIMEOUT, retrySleepsOf } from "../client/log-client.ts";
import type { BokiConfig } from "../protocol/config.ts";
import { type LivenessLimits, PROMPT_NANOS, STUCK_NANOS } from "./liveness-checks.ts";

/** More than the sequential messages of any operation, which leaves room for the tail of the latency. */
const HOPS = 20;
/** A session expires at ZooKeeper's next tick, and ticks are at most half a timeout apart. */
const SESSION_FACTOR = 1.5;

export interface LogConditions {
  readonly boki: BokiConfig;
  /** The one-way latency of the network. */
  readonly latency: Distribution;
  readonly hasFaults: boolean;
  /** Whether `operationTimeout` ends operations. It does not in the released worker library. */
  readonly timesOut: boolean;
}

export function livenessLimitsOf({
  boki,
  latency,
  hasFaults,
  timesOut,
}: LogConditions): Omit<LivenessLimits, "healedFromNanos" | "backlogNanos"> {
  const networkNanos = HOPS * meanOf(latency);
  // An append can just miss a round, and a view change makes it wait for another.
  const orderingNanos = 2 * (boki.localCutNanos + boki.globalCutNanos + boki.flushIntervalNanos);
  const retriesNanos = retrySleepsOf(boki).reduce((sum, nanos) => sum + nanos, 0);
  const recoveryNanos =
    SESSION_FACTOR * boki.zookeeperSessionTimeoutNanos +
    boki.restartCutDelayNanos +
    boki.repairIntervalNanos * boki.retransmitBackoffMax +
    boki.readRetryNanos;
  return {
    blockingReadLimitNanos: boki.blockingReadLimitNanos,
    stuckNanos: STUCK_NANOS + networkNanos + orderingNanos + retriesNanos,
    promptNanos: PROMPT_NANOS + networkNanos,
    recoveryNanos: hasFaults ? recoveryNanos : 0,
    timeoutNanos: hasFaults && timesOut ? boki.operationTimeoutNanos * (1 + 1 / CHECKS_PER_TIMEOUT) : 0,
  };
}
