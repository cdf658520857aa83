/** Builds the deployment of a case of the log, with a client that makes its calls, and all that watches it. */

import type { Simulation } from "../../../sim/simulation.ts";
import { oldestFirst } from "../../../sim/structures/in-flight.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { hasFaults } from "../../system/fuzz/case.ts";
import type { Deployed, RunOfCase } from "../../system/fuzz/fuzzing.ts";
import { DISK_DEFAULTS } from "../../system/hardware.ts";
import type { WorkerState } from "../client/worker.ts";
import { createDeployment, type Deployment, START_UP_NANOS } from "../deployment/cluster.ts";
import { playersOf } from "../deployment/role-selectors.ts";
import { createInvariants } from "../invariants/invariants.ts";
import { CLUSTER_DEFAULTS } from "../protocol/config.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { BODY, body } from "./body.ts";
import { type CallerState, caller } from "./caller.ts";
import { CASE_BOKI, CASE_CLUSTER, CASE_NETWORK, type CaseCluster, type LogCase } from "./case.ts";
import { createMarks } from "./marks.ts";

/** A slip may keep a deployment busy with itself for ever; a run takes some five thousand events. */
const EVENTS_MAX = 200_000;
/** Threads read, wake and write in events of their own: 200 appends that are sent again for a second have taken 230,000. */
const EVENTS_WITH_COSTS_MAX = 600_000;
/** How often is looked whether everything has finished. */
const LOOK_NANOS: Nanos = 2 * MILLISECOND;
/** What has been answered still has to reach everybody. */
const QUIET_NANOS: Nanos = 10 * MILLISECOND;
/** How soon a blocking read with a match returns when nothing is wrong with nodes, links and views. */
const PROMPT_NANOS: Nanos = 20 * MILLISECOND;

export function deploy(subject: LogCase, { wholeNanos, history, fail }: RunOfCase): Deployed {
  const { seed, mutation, defects, costs, shuffleTies, faults, reconfigurations, settleNanos } = subject;
  const cluster = { ...CASE_CLUSTER, ...subject.population };
  const boki = { ...CASE_BOKI, ...subject.settings };
  const isQuiet = !hasFaults(faults) && reconfigurations.length === 0;
  const marks = createMarks(cluster);
  const invariants = createInvariants({
    inspected: () => deployment,
    blockingReadLimitNanos: boki.blockingReadLimitNanos,
    stuckNanos: settleNanos,
    calmFromNanos: wholeNanos,
    promptNanos: isQuiet ? PROMPT_NANOS : settleNanos,
  });
  const deployment: Deployment = createDeployment({
    seed,
    mode: "fast",
    free: !costs,
    shuffleTies,
    history,
    eventsMax: costs ? EVENTS_WITH_COSTS_MAX : EVENTS_MAX,
    cluster: { ...CLUSTER_DEFAULTS, ...cluster, workersPerEngine: workersFor(subject, cluster) },
    boki,
    network: { ...CASE_NETWORK, ...subject.network },
    disk: DISK_DEFAULTS,
    costs: {},
    workloads: [],
    programs: { [BODY]: body },
    mutation: Mutation[mutation as keyof typeof Mutation],
    defects,
    reconfigurations,
    observer: (at, observed, nowNanos) => {
      const observation = observed as unknown as Observation;
      if (observation.kind === "aborted") {
        fail("abort", nowNanos, `${observation.role} ${observation.node} gives up: ${observation.reason}`);
      }
      marks.observe(observation, nowNanos);
      invariants.observe(at, observed, nowNanos);
    },
  });
  const { simulation, gateway } = deployment;
  const calls = subject.requests.map(({ atNanos, logBook, operations }) => ({
    atNanos,
    logBook,
    input: { program: BODY, args: { operations, known: [] } },
  }));
  const asking = simulation.addProcess({
    name: "caller",
    role: "client",
    machine: caller,
    config: { gateway, readyNanos: START_UP_NANOS, calls },
  });
  return {
    simulation,
    invariants,
    settleNanos,
    lookNanos: LOOK_NANOS,
    resolve: (part) => playersOf(part, deployment),
    hasSettled: () => (simulation.stateOf(asking) as CallerState).open.size === 0 && !isAwaited(simulation),
    lastNanos: (settledNanos) => settledNanos + QUIET_NANOS,
    marks(periods) {
      marks.finish(simulation.recorder.counts(), periods);
      return marks.counts;
    },
  };
}

/** Whether some worker waits for an operation, in a call whose client may long have given it up for lost. */
function isAwaited(simulation: Simulation): boolean {
  return simulation.recorder.pending().some(({ process, operation }) => {
    const worker = simulation.stateOf(process) as Partial<WorkerState> | undefined;
    return (
      worker?.open !== undefined && oldestFirst(worker.open).some(({ measured }) => measured === operation)
    );
  });
}

/**
 * The gateway deals calls out in turn, so that each engine gets its share of them, and more if others fail; these may wait. But
 * a call occupies its worker while its nested call needs another: then the calls of an engine must take all of them but one.
 */
function workersFor({ requests }: LogCase, { engines }: CaseCluster): number {
  const invokes = requests.some(({ operations }) => operations.some(({ op }) => op === "invoke"));
  return invokes ? requests.length + 1 : Math.ceil(requests.length / engines) + 1;
}
