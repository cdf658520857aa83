/** Decides when a cluster is quiet. */

import { COLLECTOR } from "../../models/applications/hosting/collectors.ts";
import { hasRestarter, RESTART_OPERATION, RESTARTER } from "../../models/applications/hosting/restarter.ts";
import { successesOf } from "../../models/applications/progress/stopped-run.ts";
import type { DynamodbState } from "../../models/stores/dynamodb.ts";
import type { ResourcePool } from "../../models/system/resource-pools.ts";
import type { Running } from "../../models/system/run/running.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../sim/units.ts";
import type { ClusterFaults } from "./cluster-faults.ts";
import type { TestDeployment } from "./deployment.ts";
import type { Restarts } from "./restarts.ts";

/** Long enough for the requests of a crashed call to take effect, and for every index to catch up. */
const QUIET_NANOS: Nanos = 20 * MILLISECOND;
const POLL_NANOS_MIN: Nanos = 10 * MILLISECOND;

/** The activity that only the test's cluster knows about. */
export interface Activity {
  /** The executions of functions so far. It reveals a call that began and ended between two polls. */
  executions(): number;
  /** False if there has been no fault, failed call or re-execution. Every workflow then ends by itself. */
  mayHaveLostCalls(): boolean;
  openCalls(): number;
  readonly faults: ClusterFaults;
  readonly restarts: Restarts;
  store(): DynamodbState | undefined;
}

/** Yields the times to wait. Returns undefined when the cluster is quiet, or else what it is still doing. */
export function* settling(
  { simulation, resourcePools, programs }: Running,
  { scenario, nameOf }: TestDeployment,
  activity: Activity,
  withinNanos: Nanos,
): Generator<Nanos, string | undefined> {
  // A run with a real restarter counts its connection as other work, which keeps the timing of earlier replay strings.
  const isOfRestarter = ({ fn, name }: ResourcePool): boolean =>
    fn === RESTARTER || (name === "connections of restarter" && activity.restarts.hasInterfered);
  const isCollector = (fn?: string): boolean => fn === COLLECTOR && scenario.collection !== undefined;
  const isOccupied = (ofRestarter: boolean): boolean =>
    resourcePools!().some(
      (pool) => !isCollector(pool.fn) && isOfRestarter(pool) === ofRestarter && pool.busy + pool.waiting > 0,
    );
  let fromNanos = Math.max(simulation.nowNanos, activity.faults.endNanos);
  let busyNanos = fromNanos;
  let executions = activity.executions();
  let roundsNeeded: number | undefined;
  let idleSinceNanos: Nanos | undefined;
  for (;;) {
    const { nowNanos } = simulation;
    // A fault at an operation can begin while the test waits.
    if (activity.faults.endNanos > fromNanos) {
      fromNanos = activity.faults.endNanos;
      busyNanos = Math.max(busyNanos, fromNanos);
      roundsNeeded = undefined;
    }
    if (fromNanos - nowNanos > SECOND) {
      yield fromNanos - nowNanos;
      continue;
    }
    // Only a round of the restarter that begins when every lost workflow is old enough shows that none is left.
    const needsRound = hasRestarter(scenario) && activity.mayHaveLostCalls();
    const idleNanos = Math.max(QUIET_NANOS, needsRound ? scenario.workflows.restartAfterNanos : 0);
    const isBusy =
      isOccupied(false) ||
      activity.openCalls() > 0 ||
      ((activity.store()?.waiting.size ?? 0) > 0 && !isOccupied(true));
    if (isBusy || activity.executions() !== executions) {
      executions = activity.executions();
      busyNanos = Math.max(busyNanos, isBusy ? nowNanos + POLL_NANOS_MIN : nowNanos);
      roundsNeeded = undefined;
    } else if (nowNanos >= busyNanos + idleNanos) {
      if (!needsRound) return undefined;
      activity.restarts.wake();
      const rounds = successesOf(simulation, RESTART_OPERATION);
      roundsNeeded ??= rounds + (isOccupied(true) ? 2 : 1);
      if (rounds >= roundsNeeded) return undefined;
    }
    const restartNanos = needsRound && !isBusy ? idleNanos + 2 * scenario.workflows.restartEveryNanos : 0;
    const limitNanos = Math.max(fromNanos, activity.faults.graceEndNanos) + withinNanos;
    // A long pause between two polls must not use up the time that the restarter needs.
    idleSinceNanos = isBusy ? undefined : (idleSinceNanos ?? nowNanos);
    if (nowNanos > Math.max(limitNanos, idleSinceNanos ?? 0) + restartNanos + QUIET_NANOS) {
      const running = new Set(programs!().map(({ method }) => nameOf(method)));
      running.delete(`${RESTARTER}.Run`);
      running.delete(`${COLLECTOR}.Run`);
      if (running.size > 0)
        return `${[...running].join(", ")} ${running.size === 1 ? "was" : "were"} still running`;
      if (isBusy) return "a call was still waiting for a worker or a reply";
      return roundsNeeded === undefined
        ? "functions were still being called or restarted"
        : "the restarter of workflows was failing";
    }
    // A call that begins while the cluster seems idle shows in `executions`, so that time needs no polls.
    const idleLeftNanos = isBusy ? 0 : busyNanos + idleNanos - nowNanos;
    const pauseNanos = Math.min(
      isBusy ? Infinity : Math.min(SECOND, limitNanos - nowNanos),
      Math.floor((nowNanos - fromNanos) / 20),
    );
    yield Math.max(POLL_NANOS_MIN, idleLeftNanos, pauseNanos);
  }
}
