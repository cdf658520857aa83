/** Builds the deployment for a fuzz case, with the checkers of the runtime, the log and the libraries. */

import { sum } from "../../../sim/metrics/sum.ts";
import { fifoLength } from "../../../sim/structures/fifo.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import type { ClientState } from "../../applications/client/state.ts";
import { CLUSTER_DEFAULTS } from "../../applications/deployment.ts";
import { withCollectors } from "../../applications/hosting/collectors.ts";
import { divergenceIn } from "../../boki/fuzz/convergence.ts";
import { recoveryNanosOf, withoutWaived } from "../../boki/fuzz/recovery.ts";
import { createReference } from "../../boki/invariants/reference.ts";
import { CLUSTER_DEFAULTS as LOG_CLUSTER_DEFAULTS } from "../../boki/protocol/config.ts";
import type { Observation as LogObservation } from "../../boki/protocol/observations.ts";
import type { WorkflowSettings } from "../../functions/workflow-settings.ts";
import { fuzzedCollection } from "../../libraries/collection/fuzzing.ts";
import { requestGoals } from "../../nightcore/fuzz/probes.ts";
import { SWITCHED } from "../../nightcore/protocol/mutations.ts";
import type { Observation as RuntimeObservation } from "../../nightcore/protocol/observations.ts";
import type { DynamodbState } from "../../stores/dynamodb.ts";
import { DISK_DEFAULTS } from "../../system/constants/hardware.ts";
import type { CaseRun, Deployed } from "../../system/fuzz/fuzzing.ts";
import { pendingIn } from "../../system/fuzz/settling.ts";
import { monitorInvariants, type Observer, observerOf, UNDECIDED_CHECKS } from "../../system/invariants.ts";
import { createNightcoreBoki, type NightcoreBokiDeployment } from "../cluster.ts";
import type { CombinedEngineState } from "../engine.ts";
import { holdersOf, logPart } from "../inspect.ts";
import { COMBINED_INVARIANTS, createCombinedChecker } from "../invariants.ts";
import { applicationOf } from "./application.ts";
import {
  CASE_CLUSTER,
  CASE_NETWORK,
  CASE_SETTINGS,
  type CombinedCase,
  flattened,
  isWorkflow,
  LIBRARY_OPERATIONS,
  logCaseOf,
  type Operation,
  WORKFLOW_NANOS,
} from "./case.ts";
import { lengthOf } from "./generate.ts";
import { createLibraryChecker, type LibraryChecker } from "./library-checks.ts";
import { LIBRARY_INVARIANTS } from "./library-invariants.ts";
import { createCombinedMarks } from "./marks.ts";
import { injectedBug } from "./mutations.ts";
import { PROBE_INPUT, programsFor } from "./programs.ts";

/** Stops a run in which a bug causes a livelock. A typical run has about 10,000 events. */
const EVENTS_MAX = 3_000_000;
/** The interval between checks of whether the case has settled. */
const POLL_NANOS: Nanos = 2 * MILLISECOND;
/** A case has this long to recover from its faults, and then the time below for each operation. */
const RECOVERY_NANOS: Nanos = 3 * SECOND;
/** Longer than a blocking read, which is the slowest operation besides workflows. */
const OPERATION_NANOS: Nanos = 100 * MILLISECOND;
/** An engine without a cache keeps no aux data, so a library replays its whole stream, one remote read at a time. */
const REPLAY_NANOS: Nanos = SECOND;
/** Allows for the duplicates that the restarter starts. */
const EXECUTIONS_PER_WORKFLOW = 10;
/** Garbage collection outlasts the load by this many of its pauses. A case settles only when no call is running. */
const COLLECTION_PAUSES = 200;
const RECONNECT_NANOS: Nanos = 5 * MILLISECOND;

export function deploy(subject: CombinedCase, run: CaseRun): Deployed {
  const { quietNanos, history, isUnchecked, fail, periods } = run;
  const { seed, shuffleTies, costs, defects, reconfigurations, startUpNanos } = subject;
  const { engines, ...logCluster } = { ...CASE_CLUSTER, ...subject.population };
  const settings = { ...CASE_SETTINGS, ...subject.settings };
  const { zookeeperDelay, ...network } = { ...CASE_NETWORK, ...subject.network };
  const bug = injectedBug(subject.mutation, settings.library);
  const workflows: WorkflowSettings = { ...settings, ...bug.workflows };
  const collection = fuzzedCollection(settings, subject.mutation);
  const loadEndNanos = Math.max(...subject.requests.map((load) => load.atNanos + lengthOf(load)));
  const stopNanos = loadEndNanos + COLLECTION_PAUSES * settings.collectEvery;
  const { application, clients } = withCollectors(applicationOf(subject, workflows), collection, {
    callTimeoutNanos: settings.callTimeoutNanos,
    stopNanos,
  });
  const functions = application.functions.map(({ name }) => name);
  const settleNanos = settleNanosOf(subject, workflows, settings.engineCache);
  const reference = createReference();
  const pending = () => pendingIn(simulation, periods());

  let libraries!: LibraryChecker;
  const invariants = monitorInvariants({ ...COMBINED_INVARIANTS, ...LIBRARY_INVARIANTS }, (violations) => {
    const systems = createCombinedChecker(violations, () => deployment, {
      // The checker gets the settings without `SWITCHED`, so that it detects bugs that are injected as settings.
      runtime: { settings, functions, healedFromNanos: quietNanos },
      log: {
        blockingReadLimitNanos: settings.blockingReadLimitNanos,
        stuckNanos: RECOVERY_NANOS,
        promptNanos: RECOVERY_NANOS,
        healedFromNanos: quietNanos,
        reference,
      },
    });
    libraries = createLibraryChecker(violations, {
      workflows,
      reference,
      tables: () => (simulation.stateOf(deployment.stores[0]!) as DynamodbState).tables,
      reportUndecided: () => simulation.recorder.count(UNDECIDED_CHECKS, 1),
      isBusy: () => hasCalls(deployment),
    });
    return {
      observe(at, observed, nowNanos) {
        systems.observe(at, observed, nowNanos);
        libraries.observe(at, observed, nowNanos);
      },
      finish(nowNanos) {
        systems.finish(nowNanos);
        libraries.finish(nowNanos);
      },
    };
  });
  const marks = createCombinedMarks(subject, () => deployment);
  const noteAborts: Observer = (_, observed, nowNanos) => {
    const seen = observed as unknown as LogObservation | RuntimeObservation;
    if (seen.kind === "aborted") fail("abort", nowNanos, `${seen.role} ${seen.node} aborted: ${seen.reason}`);
    if (seen.kind === "engineCrashed") fail("abort", nowNanos, `engine ${seen.node} aborted: ${seen.why}`);
  };
  const deployment: NightcoreBokiDeployment = createNightcoreBoki({
    seed,
    mode: "fast",
    free: !costs,
    shuffleTies,
    history,
    eventsMax: EVENTS_MAX,
    startUpNanos,
    application,
    clients,
    programs: programsFor(subject, bug, workflows, collection),
    cluster: { ...CLUSTER_DEFAULTS, nodes: engines, webServers: 0, reconnectWaitNanos: RECONNECT_NANOS },
    nightcore: { ...settings, ...SWITCHED[bug.engine] },
    mutation: bug.engine,
    network,
    costs: {},
    boki: settings,
    logCluster: { ...logCluster, coresPerHost: LOG_CLUSTER_DEFAULTS.coresPerHost },
    disk: DISK_DEFAULTS,
    zookeeperDelay,
    defects,
    reconfigurations,
    ...(isUnchecked !== true && observerOf(noteAborts, marks.observe, invariants.observe)),
  });
  const { simulation } = deployment;
  return {
    simulation,
    invariants,
    settleNanos,
    pollNanos: POLL_NANOS,
    resolve: (part) => holdersOf(part, deployment, functions),
    hasSettled: () =>
      !hasCalls(deployment) &&
      !hasUnsent(deployment) &&
      !pending().some(isRequest) &&
      libraries.isQuiescent(),
    recovery() {
      const nodes = { ...logPart(deployment), sequencers: deployment.sequencers };
      return {
        withinNanos: Math.max(RECOVERY_NANOS, recoveryNanosOf(logCaseOf(subject))),
        goals: withoutWaived(subject, [
          { rule: "convergence", obstacle: () => divergenceIn(nodes, reference, settings) },
          ...requestGoals(simulation, PROBE_INPUT),
        ]),
      };
    },
    marks: marks.finish,
  };
}

/** With one worker, all operations run in sequence. */
function settleNanosOf({ requests }: CombinedCase, { library }: WorkflowSettings, hasCache: boolean): Nanos {
  const nanosOf = (operation: Operation): Nanos => {
    if (isWorkflow(operation)) return EXECUTIONS_PER_WORKFLOW * WORKFLOW_NANOS[library];
    const replays = !hasCache && LIBRARY_OPERATIONS.has(operation.op);
    return (replays ? REPLAY_NANOS : OPERATION_NANOS) + ("nanos" in operation ? operation.nanos : 0);
  };
  return (
    RECOVERY_NANOS +
    sum(requests.map(({ count, operations }) => count * sum(flattened(operations).map(nanosOf))))
  );
}

/** A function's log operations are pending too, but end with its call. */
const isRequest = ({ name }: { readonly name: string }): boolean => name === "request" || name === "restart";

/** Every call has a session in the log from its arrival at an engine until it ends. */
const hasCalls = ({ simulation, engines }: NightcoreBokiDeployment): boolean =>
  engines.some(
    (engine) => (simulation.stateOf(engine) as CombinedEngineState | undefined)?.log.contexts.size,
  );

/** Returns whether a client has requests that wait for a connection. */
const hasUnsent = ({ simulation, clients }: NightcoreBokiDeployment): boolean =>
  clients.some((client) => {
    const state = simulation.stateOf(client) as ClientState | undefined;
    return state !== undefined && fifoLength(state.waiting) > 0;
  });
