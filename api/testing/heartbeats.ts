/**
 * Suspends ZooKeeper's heartbeats while no node has a fault. They would detect nothing, and without them a long wait
 * costs no events.
 */

import { CHECK, type ZooKeeperState } from "../../models/boki/control/zookeeper.ts";
import { PING, type ZooKeeperSession } from "../../models/boki/protocol/zookeeper-session.ts";
import type { Process } from "../../sim/processes/process.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { Nanos } from "../../sim/units.ts";

/** The places in which the roles keep their session. */
interface RoleState {
  readonly session?: ZooKeeperSession;
  readonly log?: RoleState;
}

const sessionOf = (state: RoleState | undefined): ZooKeeperSession | undefined =>
  state && (state.session ?? sessionOf(state.log));

/** Returns the function that resumes the heartbeats, as if they had never stopped. Returns undefined if none is running. */
export function suspendHeartbeats(simulation: Simulation): (() => void) | undefined {
  const { processes, timers } = simulation;
  const suspended: { process: Process; key: string; leftNanos: Nanos }[] = [];
  for (const process of processes)
    for (const key of process.isLazy ? [] : [PING, CHECK]) {
      const timer = timers.find(process, key);
      if (timer !== undefined)
        suspended.push({ process, key, leftNanos: Math.max(0, timer.atNanos - simulation.nowNanos) });
      timers.cancel(process, key);
    }
  if (suspended.length === 0) return undefined;
  return () => {
    const { nowNanos } = simulation;
    for (const { process, key, leftNanos } of suspended.filter(({ process }) => process.up)) {
      timers.arm(process, key, nowNanos + leftNanos);
      const state = simulation.stateOf(process.address);
      const peers =
        key === CHECK
          ? (state as ZooKeeperState).sessions.values()
          : [sessionOf(state as RoleState)!.connection];
      for (const each of peers) if (each !== undefined) each.heardNanos = nowNanos;
    }
  };
}
