/** Runs the body of a test once. The body and the simulation take turns, in one synchronous call. */

import { Scope } from "../../models/async/scope.ts";
import { COMBINED_INVARIANTS } from "../../models/nightcore-boki/invariants.ts";
import type { OperationMonitor } from "../../models/system/operations/monitor.ts";
import type { Outcome } from "../../models/system/operations/trace.ts";
import { inSandbox } from "../../scenarios/sandbox/sandbox.ts";
import { streamFor } from "../../sim/random/streams.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { clusterOf } from "./cluster.ts";
import type { TestDeployment } from "./deployment.ts";
import type { Schedule } from "./schedule.ts";
import { SimulatedCluster } from "./simulated-cluster.ts";
import type { CallRecord, Cluster } from "./types.ts";

export type Body = (cluster: Cluster) => unknown;

export interface Run {
  readonly schedule: Schedule;
  readonly outcome: Outcome;
  readonly monitor: OperationMonitor;
  /** The time at which the body began. */
  readonly startNanos: Nanos;
  readonly history: readonly CallRecord[];
  readonly doubts: readonly string[];
}

/** These stop a test that never ends, after a few seconds of real time. */
const EVENTS_MAX = 2_000_000;
const TURNS_MAX = 100_000;
/** The limits are checked at least this often. */
const SLICE_NANOS: Nanos = SECOND;

/** Never rejects because of the test: its error is the run's outcome. */
export const runBody = (deployment: TestDeployment, body: Body, schedule: Schedule): Promise<Run> =>
  inSandbox(() => {
    const cluster = new SimulatedCluster(deployment, schedule);
    let outcome: Outcome;
    try {
      outcome = execute(cluster, body, schedule.seed);
    } catch (error) {
      outcome = { error };
    }
    const [violation] = cluster.running.invariants?.violations ?? [];
    if (violation !== undefined) {
      const { invariant, message } = violation;
      outcome = {
        error: new Error(
          `the cluster violated its invariant ${invariant} (${COMBINED_INVARIANTS[invariant]}): ${message}`,
        ),
      };
    }
    const { monitor, running, history, doubts } = cluster;
    if (cluster.hasMissedTarget())
      doubts.add("A fault of cluster.inject(...) had no target when it began, so it had no effect.");
    return { schedule, outcome, monitor, startNanos: running.startUpNanos, history, doubts: [...doubts] };
  });

function execute(cluster: SimulatedCluster, body: Body, seed: number): Outcome {
  const { simulation, startUpNanos, invariants } = cluster.running;
  const scope = new Scope("the test", () => streamFor(seed, "test"));
  let end: Outcome | undefined;
  scope.start(
    () => body(clusterOf(cluster, scope)),
    (outcome) => {
      end = outcome;
      if ("value" in outcome) scope.expectAwaited();
      scope.isOver = true;
    },
  );
  for (let turns = 0; ; turns++) {
    scope.nowNanos = simulation.nowNanos;
    scope.run();
    if (end !== undefined) break;
    const { nextNanos } = scope.timers;
    if (nextNanos === undefined) scope.failAsStuck();
    else if (simulation.events > EVENTS_MAX || turns > TURNS_MAX) {
      const seconds = ((simulation.nowNanos - startUpNanos) / SECOND).toFixed(1);
      scope.misuse(
        `was still running after ${seconds} simulated seconds and ${simulation.events} events; look for a loop that never ends`,
        scope.latest,
      );
    } else simulation.run(Math.min(nextNanos, simulation.nowNanos + SLICE_NANOS));
  }
  invariants?.finish(simulation.nowNanos);
  return end;
}
