/**
 * Health checks of a process that balances calls over replicas (docs/models/services.md).
 *
 * The balancer probes each replica at a fixed interval. It avoids a replica that has been silent for several
 * intervals, and uses it again after any reply. An overloaded replica replies late but steadily, so it stays in
 * use. Only a fault can therefore remove a replica, and probing need not begin before the first fault.
 */

import type { Address, Effects } from "../../sim/machine.ts";
import type { Nanos } from "../../sim/units.ts";
import type { HealthMessage } from "./messages.ts";

export interface HealthCheckConfig {
  /** A replica is avoided at most this long after it has stopped replying. */
  readonly detectionNanos: Nanos;
  /** When probing begins. */
  readonly fromNanos: Nanos;
}

export interface HealthChecks {
  readonly intervalNanos: Nanos;
  /** For each replica, the probes that were sent since its last reply. */
  readonly unanswered: Map<Address, number>;
}

export const HEALTH_CHECK = "healthCheck";
type HealthEffects = Pick<Effects<HealthMessage, typeof HEALTH_CHECK>, "now" | "send" | "setTimer" | "count">;

const PROBES_PER_DETECTION = 5;

/** `groups` has the replicas of each callee. Returns undefined if there is nothing to check. */
export function startHealthChecks(
  config: HealthCheckConfig,
  groups: readonly (readonly Address[])[],
  out: HealthEffects,
): HealthChecks | undefined {
  const replicas = groups.filter(({ length }) => length > 1).flat();
  if (replicas.length === 0) return undefined;
  const intervalNanos = Math.round(config.detectionNanos / PROBES_PER_DETECTION);
  out.setTimer(HEALTH_CHECK, Math.max(0, config.fromNanos - out.now) + intervalNanos);
  return { intervalNanos, unanswered: new Map(replicas.map((replica) => [replica, 0])) };
}

/** Handles the timer `HEALTH_CHECK`. */
export function probeReplicas({ intervalNanos, unanswered }: HealthChecks, out: HealthEffects): void {
  for (const [replica, probes] of [...unanswered]) {
    unanswered.set(replica, probes + 1);
    if (probes + 1 === PROBES_PER_DETECTION) out.count("healthCheck.replicaRemoved");
    out.send(replica, { kind: "healthProbe" });
  }
  out.setTimer(HEALTH_CHECK, intervalNanos);
}

export function takeHealthReply({ unanswered }: HealthChecks, replica: Address): void {
  unanswered.set(replica, 0);
}

export const isHealthy = (checks: HealthChecks | undefined, replica: Address): boolean =>
  (checks?.unanswered.get(replica) ?? 0) < PROBES_PER_DETECTION;

/**
 * Returns the index of the replica that serves this turn of a round-robin over the healthy replicas. If none is
 * healthy, all are used.
 */
export function replicaFor(
  checks: HealthChecks | undefined,
  turn: number,
  replicas: number,
  addressOf: (index: number) => Address,
): number {
  if (checks === undefined) return turn % replicas;
  const healthy: number[] = [];
  for (let index = 0; index < replicas; index++) if (isHealthy(checks, addressOf(index))) healthy.push(index);
  return healthy.length === 0 ? turn % replicas : healthy[turn % healthy.length]!;
}
