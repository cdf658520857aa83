/**
 * Builds the deployment for a fuzz case, with the client that sends its calls and the observers that check
 * it.
 */

import type { Address, Observed } from "../../../sim/machine.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { oldestFirst } from "../../../sim/structures/in-flight.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { DISK_DEFAULTS } from "../../system/constants/hardware.ts";
import { hasFaults } from "../../system/fuzz/case.ts";
import type { CaseRun, Deployed } from "../../system/fuzz/fuzzing.ts";
import type { WorkerState } from "../client/worker.ts";
import { createDeployment, type Deployment } from "../deployment/cluster.ts";
import { holdersOf } from "../deployment/role-selectors.ts";
import { createInvariants } from "../invariants/invariants.ts";
import { createReference } from "../invariants/reference.ts";
import { CLUSTER_DEFAULTS } from "../protocol/config.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { type CallerState, caller } from "./caller.ts";
import { CASE_BOKI, CASE_CLUSTER, CASE_NETWORK, type CaseCluster, type LogCase, startUpOf } from "./case.ts";
import { createMarks } from "./marks.ts";
import { BODY, body } from "./program.ts";
import { recoveryOf } from "./recovery.ts";

/**
 * An injected bug can cause a livelock, so the number of events is limited. A typical run has about 3,000.
 */
const EVENTS_MAX = 200_000;
/**
 * With CPU costs, each read, wake-up and write is a separate event. Retransmitting 200 appends for 1 s takes
 * about 230,000.
 */
const EVENTS_WITH_COSTS_MAX = 600_000;
/** The interval between checks of whether all operations have finished. */
const POLL_NANOS: Nanos = 2 * MILLISECOND;
/** The run continues for this long after the last reply, so that messages in flight reach every node. */
const QUIET_NANOS: Nanos = 10 * MILLISECOND;
/** In a run without faults or view changes, a blocking read must return within this time after a match. */
const PROMPT_NANOS: Nanos = 20 * MILLISECOND;

export function deploy(subject: LogCase, { quietNanos, history, isUnchecked, fail }: CaseRun): Deployed {
  const { seed, mutation, defects, costs, shuffleTies, faults, reconfigurations, settleNanos } = subject;
  const cluster = { ...CASE_CLUSTER, ...subject.population };
  const boki = { ...CASE_BOKI, ...subject.settings };
  const startUpNanos = startUpOf(subject);
  const isQuiet = !hasFaults(faults) && reconfigurations.length === 0;
  const marks = createMarks(cluster);
  const reference = createReference();
  const invariants = createInvariants({
    reference,
    inspected: () => deployment,
    blockingReadLimitNanos: boki.blockingReadLimitNanos,
    stuckNanos: settleNanos,
    healedFromNanos: quietNanos,
    promptNanos: isQuiet ? PROMPT_NANOS : settleNanos,
  });
  const observer = (at: Address, observed: Observed, nowNanos: Nanos): void => {
    const observation = observed as unknown as Observation;
    if (observation.kind === "aborted") {
      fail("abort", nowNanos, `${observation.role} ${observation.node} aborted: ${observation.reason}`);
    }
    marks.observe(observation, nowNanos);
    invariants.observe(at, observed, nowNanos);
  };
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
    startUpNanos,
    thresholds: subject.thresholds,
    ...(isUnchecked !== true && { observer }),
  });
  const { simulation, gateway } = deployment;
  const calls = subject.requests.map(({ atNanos, logBook, operations }) => ({
    atNanos,
    logBook,
    input: { program: BODY, args: { operations, known: [] } },
  }));
  const client = simulation.addProcess({
    name: "caller",
    role: "client",
    machine: caller,
    config: { gateway, readyNanos: startUpNanos, calls },
  });
  return {
    simulation,
    invariants,
    settleNanos,
    pollNanos: POLL_NANOS,
    resolve: (part) => holdersOf(part, deployment),
    hasSettled: () => (simulation.stateOf(client) as CallerState).open.size === 0 && !isAwaited(simulation),
    lastNanos: (settledNanos) => settledNanos + QUIET_NANOS,
    recovery: () => recoveryOf(subject, deployment, reference, client),
    marks(periods) {
      marks.finish(simulation.recorder.counts(), periods);
      return marks.counts;
    },
  };
}

/**
 * Whether any worker is waiting for an operation. This includes calls that the gateway has already reported
 * as lost.
 */
function isAwaited(simulation: Simulation): boolean {
  return simulation.recorder.pending().some(({ process, operation }) => {
    const worker = simulation.stateOf(process) as Partial<WorkerState> | undefined;
    return (
      worker?.open !== undefined && oldestFirst(worker.open).some(({ measured }) => measured === operation)
    );
  });
}

/**
 * Returns the number of workers per engine. The gateway dispatches round-robin, so an engine needs workers
 * for its share of the calls, and any excess after a failure can queue. With nested calls, a parent holds its
 * worker while the child needs another, so each engine gets one worker more than there are calls, which
 * prevents deadlock.
 */
function workersFor({ requests }: LogCase, { engines }: CaseCluster): number {
  const invokes = requests.some(({ operations }) => operations.some(({ op }) => op === "invoke"));
  return invokes ? requests.length + 1 : Math.ceil(requests.length / engines) + 1;
}
