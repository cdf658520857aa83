/**
 * Rolling restarts in fuzz cases. The nodes restart one at a time, and the log has time to change its view
 * in between. Every node may then lose its memory, which the budget for arbitrary faults does not allow.
 */

import type { TimedFault } from "../../../sim/faults/fault.ts";
import { numbered } from "../../../sim/faults/injector.ts";
import { meanOf } from "../../../sim/random/sampling.ts";
import { MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import type { Draw } from "../../system/fuzz/draw.ts";
import { CASE_BOKI, CASE_CLUSTER, CASE_NETWORK, type LogCase } from "./case.ts";

type Deployment = Pick<LogCase, "population" | "settings" | "network" | "defects">;

/** The fraction of the cases with faults that are rolling restarts. */
const ROLLING_PROBABILITY = 0.06;
/** The probability that a rolling restart includes a role. */
const ROLE_PROBABILITY = 0.7;

/** Only the controller's process restarts, because ZooKeeper and the gateway share its host. */
const CONTROLLER = "controller";

/** Returns the case with a rolling restart as its only faults, or undefined for most cases. */
export function drawRollingRestart(draw: Draw, subject: LogCase): LogCase | undefined {
  if (!draw.chance(ROLLING_PROBABILITY)) return undefined;
  const roles = restartableRoles(subject).filter(() => draw.chance(ROLE_PROBABILITY));
  const byRole = draw.some(roles, roles.length).flat();
  if (byRole.length === 0) return undefined;
  const names = draw.chance(0.7) ? byRole : draw.some(byRole, byRole.length);
  const pauseNanos = recoveryNanos(subject);
  let atNanos = pauseNanos;
  const timed = names.map((name): TimedFault => {
    const forNanos = draw.spread(200 * MICROSECOND, 60 * MILLISECOND);
    const wholeHost = draw.chance(0.7) && name !== CONTROLLER;
    const fault = { kind: "crash", of: { names: [name] }, wholeHost } as const;
    const restart = { atNanos, forNanos, fault };
    atNanos += forNanos + pauseNanos;
    return restart;
  });
  // Calls come before the first restart, during the restarts, and after the last one.
  const requests = subject.requests.map((call) => {
    const moment = draw.pick([0, draw.pick(timed).atNanos, atNanos]);
    return { ...call, atNanos: moment + call.atNanos };
  });
  return { ...subject, requests, faults: { timed: numbered({ timed }).timed }, healNanos: atNanos };
}

/** Whether the case's only faults are restarts that leave the log time to recover from each. */
export function isRollingRestart(subject: Deployment & Pick<LogCase, "faults" | "staysDown">): boolean {
  const { timed, repeated = [] } = subject.faults;
  if (repeated.length > 0 || subject.staysDown.length > 0) return false;
  const restartable = restartableRoles(subject).flat();
  let earliestNanos = 0;
  for (const { atNanos, forNanos, fault } of timed.toSorted((a, b) => a.atNanos - b.atNanos)) {
    if (fault.kind !== "crash" || fault.disk === "lost" || forNanos === undefined) return false;
    const { names = [], role, part } = fault.of;
    if (role !== undefined || part !== undefined || names.length !== 1) return false;
    if (names[0] === CONTROLLER && fault.wholeHost === true) return false;
    if (!restartable.includes(names[0]!) || atNanos < earliestNanos) return false;
    earliestNanos = atNanos + forNanos + recoveryNanos(subject);
  }
  return true;
}

/** Returns the nodes of each role that the log is designed to survive a rolling restart of. */
function restartableRoles({ population, settings, defects }: Deployment): string[][] {
  const cluster = { ...CASE_CLUSTER, ...population };
  const boki = { ...CASE_BOKI, ...settings };
  // The release does not support restarts.
  if (defects.includes("P8")) return [];
  const named = (role: string, count: number): string[] =>
    Array.from({ length: count }, (_, i) => `${role}-${i + 1}`);
  const storagesKeepRecords =
    boki.journal || (boki.userlogReplicas > 1 && boki.syncAtViewEnd && boki.restartCutDelayNanos === 0);
  return [
    boki.metalogReplicas > 1 ? named("sequencer", cluster.sequencers + cluster.spareSequencers) : [],
    storagesKeepRecords ? named("storage", cluster.storages + cluster.spareStorages) : [],
    boki.indexRebuild ? named("engine", cluster.engines + cluster.spareEngines) : [],
    [CONTROLLER],
  ];
}

/**
 * Returns a generous bound on the time from a restart until the next view is installed and the previous one
 * is on disk.
 */
function recoveryNanos({ settings, network }: Deployment): Nanos {
  const { latency, zookeeperDelay } = { ...CASE_NETWORK, ...network };
  const { flushIntervalNanos } = { ...CASE_BOKI, ...settings };
  const nanos = 60 * meanOf(zookeeperDelay) + 40 * meanOf(latency) + 2 * flushIntervalNanos;
  return (40 + Math.ceil(nanos / MILLISECOND)) * MILLISECOND;
}
