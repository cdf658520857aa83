/** Builds the deployment for a fuzz case, with its invariant checkers and coverage marks. */

import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import { type Nanos, SECOND } from "../../../sim/units.ts";
import { CLUSTER_DEFAULTS } from "../../applications/deployment.ts";
import { begunFaults } from "../../system/fuzz/faults.ts";
import type { CaseRun, Deployed } from "../../system/fuzz/fuzzing.ts";
import { pendingIn } from "../../system/fuzz/settling.ts";
import { createNightcore } from "../deployment/cluster.ts";
import { selectProcesses } from "../deployment/role-selectors.ts";
import { QUIET_NANOS } from "../invariants/deadlines.ts";
import { createRuntimeInvariants } from "../invariants/invariants.ts";
import { Mutation, SWITCHED } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { applicationOf, CASE_NETWORK, CASE_SETTINGS, clientsOf, type RuntimeCase } from "./case.ts";
import { createRuntimeMarks } from "./marks.ts";
import { requestGoals } from "./probes.ts";

/** Stops a run in which a bug causes a livelock. */
const EVENTS_MAX = 500_000;
/** Longer than the launch timeout (5 s) plus the longest gateway reconnection backoff (about 3 s). */
const SETTLE_NANOS: Nanos = 15 * SECOND;
/**
 * Requests may take this many times `SETTLE_NANOS`, because a single worker that waits for many callees is
 * slow.
 */
const SLOW_MAX = 8;

export function deploy(subject: RuntimeCase, { quietNanos, history, fail, periods }: CaseRun): Deployed {
  const { seed, shuffleTies, population, costs } = subject;
  const mutation = Mutation[subject.mutation as keyof typeof Mutation];
  const settings = { ...CASE_SETTINGS, ...subject.settings };
  const functions = subject.functions.map(({ name }) => name);
  const invariants = createRuntimeInvariants({
    // The checkers get the settings without `SWITCHED`, so that they detect bugs that are injected as
    // settings.
    settings,
    functions,
    healedFromNanos: quietNanos,
    hasExactTimers:
      !costs &&
      !begunFaults(subject.faults).some(({ fault: { kind } }) => kind === "pause" || kind === "clock"),
    lostNodes: () =>
      subject.staysDown.length === 0
        ? []
        : deployment.nodes.flatMap(({ engine }, i) => (simulation.isUp(engine) ? [] : i + 1)),
    clockOf: (process) => simulation.clockOf(process),
    pending: () => pendingIn(simulation, periods()),
  });
  const marks = createRuntimeMarks();
  const deployment = createNightcore({
    seed,
    mode: "fast",
    free: !costs,
    shuffleTies,
    history,
    eventsMax: EVENTS_MAX,
    application: applicationOf(subject),
    cluster: { ...CLUSTER_DEFAULTS, nodes: population.nodes ?? 1, webServers: 0 },
    nightcore: { ...settings, ...SWITCHED[mutation] },
    network: { ...CASE_NETWORK, ...subject.network },
    costs: {},
    clients: clientsOf(subject),
    mutation,
    observer: (at, observed, nowNanos) => {
      const observation = observed as Observation;
      if (observation.kind === "engineCrashed") {
        fail("abort", nowNanos, `engine ${observation.node} aborted: ${observation.why}`);
      }
      marks.observe(observation);
      invariants.observe(at, observed, nowNanos);
    },
  });
  const { simulation } = deployment;
  return {
    simulation,
    invariants,
    settleNanos: SLOW_MAX * SETTLE_NANOS,
    resolve: (part) => selectProcesses(part, deployment, functions),
    lastNanos: (settledNanos) => Math.max(settledNanos, quietNanos + SETTLE_NANOS) + QUIET_NANOS + SECOND,
    recovery() {
      const lateReplies = (): number => simulation.recorder.counts().get("gateway.lateReply") ?? 0;
      const before = lateReplies();
      const hasConcurrentCalls = subject.functions.some(({ steps }) =>
        steps.some(({ op }) => op === "parallel" || op === "callAsync"),
      );
      // The concurrent calls of one request can queue behind each other, and `queueingLimit` then drops them.
      if (settings.queueingLimit > 0 && hasConcurrentCalls) return undefined;
      return {
        withinNanos: SLOW_MAX * SETTLE_NANOS,
        goals: requestGoals(simulation),
        // A late reply shows that the runtime works, and that the request needs more time than `callTimeout`.
        isPossible: () => lateReplies() === before,
      };
    },
    marks(periods: readonly FaultPeriod[], { failed }) {
      marks.finish(simulation.recorder.counts(), periods, failed);
      return marks.counts;
    },
  };
}
