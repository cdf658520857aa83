/** Runs the body of a test once. The body and the simulation take turns, in one synchronous call. */

import { missingAwaitOf } from "../../models/async/missing-await.ts";
import { Scope } from "../../models/async/scope.ts";
import { COMBINED_INVARIANTS } from "../../models/nightcore-boki/invariants.ts";
import type { OperationMonitor } from "../../models/system/operations/monitor.ts";
import type { Outcome, TracedCall } from "../../models/system/operations/trace.ts";
import { isError } from "../../models/system/user-code/error-details.ts";
import { sourceLineOf } from "../../models/system/user-code/source-line.ts";
import { inSandbox } from "../../scenarios/sandbox/sandbox.ts";
import { streamFor } from "../../sim/random/streams.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { clusterOf } from "./cluster.ts";
import type { TestDeployment } from "./deployment.ts";
import { KEEPS_ORDER, type OrderedRun, withProgramOrder } from "./fakes/call-order.ts";
import { withObjectRemedies } from "./fakes/events/object-remedies.ts";
import { KEEPS_DELAYS, type Remedies, withRemedies } from "./fakes/events/remedies.ts";
import { serviceNames } from "./fakes/external.ts";
import { GIVES_ORIGINALS, withHandedBackOriginals } from "./fakes/handed-back.ts";
import { type Bypass, NO_BYPASS } from "./fakes/identity/callbacks.ts";
import { type RunWithWrappers, withVerifiedWrappers } from "./fakes/identity/verdict.ts";
import type { SynchronousCall } from "./fakes/mocks/awaited-stubs.ts";
import { installedMockWarning } from "./fakes/mocks/installed-mocks.ts";
import { isIgnored, mistakenIn, stuckIn } from "./fakes/node-callbacks.ts";
import { overloadsIn } from "./fakes/overloads.ts";
import { type Services, withServices } from "./fakes/services.ts";
import type { ExpectedErrors } from "./fakes/timeouts/expected-errors.ts";
import { hasAbandoned, noteAbandoned, releaseAbandoned } from "./module-state/abandoned-calls.ts";
import { IdPools, POOL_CONFIRMATIONS, renewsPools } from "./module-state/id-pools.ts";
import { type RacedRun, withLibraryRaces } from "./races/library-races.ts";
import type { Schedule } from "./schedule.ts";
import { SimulatedCluster } from "./simulated-cluster.ts";
import type { Cluster } from "./types.ts";
import type { WaitEnds } from "./waits.ts";

export type Body = (cluster: Cluster) => unknown;

export interface Run extends RunWithWrappers, RacedRun {
  readonly monitor: OperationMonitor;
  /** The time at which the body began. */
  readonly startNanos: Nanos;
  readonly callErrors: SimulatedCluster["callErrors"];
  readonly doubts: readonly string[];
  /** See `SimulatedCluster.wasPeriodic`. */
  readonly wasPeriodic: boolean;
  /** See `Services`. */
  readonly needsV3: boolean;
  readonly needsV4: boolean;
  readonly hasReordered: boolean;
  readonly cautions: readonly string[];
  /** Omits the services that have only synchronous methods, which `doubts` names. */
  readonly synchronousCalls: readonly SynchronousCall[];
  readonly expectedErrors: ExpectedErrors;
  readonly hasConcurrentCalls: boolean;
  /** Whether the body passed before a long fault or a late request had had its effect. */
  readonly passedEarly?: boolean;
  /** Whether an error has ended the run before its body had ended, such as a failed assertion in a function or a fake. */
  readonly isAborted?: boolean;
  /** Whether the body, a function or a fake has used random numbers or waited for two things at once. */
  readonly mayVary: boolean;
  /** Its events, and the times that its body has waited. */
  readonly work: number;
  /** If the run was abandoned, the time for which its long fault would have continued. */
  readonly faultLeftNanos?: Nanos;
  /** Whether the run replaces an abandoned one, and has a shorter fault. See `withShortenedFault`. */
  readonly isShortened?: boolean;
  /**
   * Why an error with a long fault proves nothing: the body did not wait for the fault's end, the run never idled, or the
   * wait alone causes the error.
   */
  readonly inconclusive: "early" | "busy" | "waited" | undefined;
  readonly waits: WaitEnds;
  /** Describes a re-execution of a workflow that has ended without all the steps of another execution. */
  readonly omission: string | undefined;
  readonly remedies: Remedies;
  /** See `CopiedEmitters`. */
  readonly lostSubscriptions: readonly string[];
  /** The warnings of `Fills`, `CallOrder`, `ContextReads`, `LostSetups`, `LostData` and `LeftTimers`. */
  readonly guesses: readonly string[];
  /** The warnings of `ContextReads`, `LostSetups` and `LostData`, and the hints of `TimerHints` and `LeftTimers`, which may explain a failure. */
  readonly hints: readonly string[];
  /** Describes the bugs that have failed only a call, because they were inside an `AggregateError`, and each missing `await` that causes only a warning. */
  readonly hiddenBugs: readonly string[];
  /** Whether the run has used program order. */
  readonly keepsOrder: boolean;
  /** See `CallOrder.reordering`. */
  readonly reordering: string | undefined;
  readonly overtaker: OrderedRun["overtaker"];
  readonly toleratedError: OrderedRun["toleratedError"];
  /** Whether a function has given a method a callback and has ignored its promise. */
  readonly mayHaveNodeStyle: boolean;
  /** See `HandedBack`. */
  readonly hasHandedBack: boolean;
  /** See `overloadsIn`. */
  readonly overloads: readonly string[];
  /** See `stuckIn`. */
  readonly stuckCallbacks: readonly string[];
  /** See `Escapes.hasWatched`. */
  readonly hasWatched: boolean;
  /** See `Escapes.unfoundedWarnings`. */
  readonly unfoundedWarnings: readonly string[];
}

/** These stop a test that never ends, after a few seconds of real time. */
const EVENTS_MAX = 2_000_000;
const TURNS_MAX = 100_000;
/** A turn of the body takes about as long as this many events. */
const EVENTS_PER_TURN = 10;
const REPEATS_MAX = 50;

/**
 * An error of the test is the run's outcome. The run is abandoned if its work exceeds `workMax` during a long fault, unless its work
 * without the body's idle turns will stay below that limit until the fault ends.
 */
export function runBody(
  deployment: TestDeployment,
  body: Body,
  schedule: Schedule,
  workMax = Infinity,
): Promise<Run> {
  async function runProbe(probing: Schedule): Promise<void> {
    // A probe's run is artificial, so the test must learn nothing else from it.
    const copy = { ...deployment, learnt: new Map(deployment.learnt) };
    const { isStuck } = await inSandbox(() => attempt(copy, body, probing, workMax, NO_BYPASS));
    if (isStuck) await releaseAbandoned();
  }
  return withLibraryRaces(
    () => runWithCorrections(deployment, body, schedule, workMax),
    runProbe,
    deployment,
  );
}

function runWithCorrections(
  deployment: TestDeployment,
  body: Body,
  schedule: Schedule,
  workMax: number,
): Promise<Run> {
  const { learnt, options } = deployment;
  const isDisturbed = schedule.faults.length > 0 || schedule.hasDelays;
  if (schedule.keepsOrder) learnt.set(KEEPS_ORDER, []);
  if (schedule.givesOriginals) learnt.set(GIVES_ORIGINALS, []);
  // A replay text states the corrections that its search has needed, and must repeat its run even if another one would make it pass.
  if (options.replay !== undefined) {
    const replay = (): Promise<Run> => runWithRemedies(deployment, body, schedule, workMax);
    return schedule.relaysObjects ? withObjectRemedies(replay, learnt, isDisturbed) : replay();
  }
  return withHandedBackOriginals((watchesEscapes) => {
    const planned = watchesEscapes ? { ...schedule, watchesEscapes } : schedule;
    const run = (): Promise<Run> => runWithConnections(deployment, body, planned, workMax);
    return withObjectRemedies(() => withProgramOrder(run, learnt), learnt, isDisturbed);
  }, learnt);
}

/**
 * A connection is recognised only by its shape or name, so a released test may rightly pass because one request overtakes a stalled
 * one. Connections therefore keep their order only in the repetition of a run that has failed without it.
 */
async function runWithConnections(
  deployment: TestDeployment,
  body: Body,
  schedule: Schedule,
  workMax: number,
): Promise<Run> {
  const run = await runWithRemedies(deployment, body, { ...schedule, isBeforeV4: true }, workMax);
  const hasFailed = "error" in run.outcome && run.inconclusive === undefined;
  if (!hasFailed || !run.hasReordered) return { ...run, schedule };
  return runWithRemedies(deployment, body, schedule, workMax);
}

async function runWithRemedies(
  deployment: TestDeployment,
  body: Body,
  schedule: Schedule,
  workMax: number,
): Promise<Run> {
  const run = (bypass: Bypass): Promise<Run> => runUntilLearnt(deployment, body, schedule, workMax, bypass);
  const result = await withRemedies(
    () => withVerifiedWrappers(run, body, deployment),
    deployment.learnt,
    schedule.faults.length > 0,
  );
  // The remedies come first, because they keep the faults of a call whose promise the function would await later.
  for (const entries of [result.stuckCallbacks, result.overloads]) {
    const untried = entries.filter((entry) => !deployment.learnt.has(entry));
    for (const entry of untried) deployment.learnt.set(entry, []);
    if (untried.length > 0) return runWithRemedies(deployment, body, schedule, workMax);
  }
  const lost = result.lostSubscriptions.map(
    (subscription) =>
      `${subscription} has stored a listener in a copy, which gets no events from the fake. If it needs them, give that object an async method.`,
  );
  return {
    ...result,
    wrapperWarnings: [...(result.wrapperWarnings ?? []), ...lost, ...result.guesses, ...result.hiddenBugs],
  };
}

async function runUntilLearnt(
  deployment: TestDeployment,
  body: Body,
  schedule: Schedule,
  workMax: number,
  bypass: Bypass,
): Promise<Run> {
  let hasRetried = false;
  let confirmations = renewsPools(deployment.learnt) ? 0 : POOL_CONFIRMATIONS;
  for (let repeats = 0; repeats < REPEATS_MAX; repeats++) {
    const known = deployment.learnt.size;
    const mayRetry: boolean = !hasRetried && hasAbandoned();
    const { run, isStuck } = await inSandbox(() => attempt(deployment, body, schedule, workMax, bypass));
    if (isStuck) await releaseAbandoned();
    if (isStuck && mayRetry) hasRetried = true;
    else if (confirmations > 0 && renewsPools(deployment.learnt) && "value" in run.outcome) confirmations--;
    else if (deployment.learnt.size === known) return run;
  }
  throw new Error("the methods of an external service have other names in every run; give it a fixed name");
}

function attempt(
  deployment: TestDeployment,
  body: Body,
  schedule: Schedule,
  workMax: number,
  bypass: Bypass,
): { run: Run; isStuck: boolean } {
  const cluster = new SimulatedCluster(deployment, schedule);
  const { monitor, running, callErrors, doubts, services, faults } = cluster;
  services.isInLongFault = () => running.simulation.nowNanos < faults.longEndNanos;
  services.callbacks.bypass = bypass;
  services.callbacks.prefersOriginals = deployment.runsOnce === true;
  if (deployment.runsOnce && deployment.options.replay === undefined)
    services.returned.mayFail = (service) => faults.outages.has(service);
  const followsSearch = deployment.options.replay !== undefined && !schedule.isBeforeV3;
  services.returned.test = deployment;
  services.stored.locator.begin(body, deployment, followsSearch);
  const scope = new Scope("the test", () => streamFor(schedule.seed, "test"));
  // The body may set up a value for its functions, as a hook of the test runner can.
  scope.sharesContext = true;
  const pools = new IdPools(deployment.learnt);
  let end: Ending;
  let omission: string | undefined;
  let interruptedFake = true;
  try {
    end = withServices(services, () => {
      // The body may wait for a promise before the first use of a fake.
      if (serviceNames.size > 0) {
        services.stored.watchPromises(services.scope);
        services.contextReads.watchStorages();
      }
      const run = (): Ending => pools.watchDuring(() => execute(cluster, scope, body, workMax));
      const mayTimeOut = serviceNames.size > 0 && schedule.faults.length > 0;
      const ending = mayTimeOut ? services.expectedErrors.watchDuring(run, [scope, services.scope]) : run();
      interruptedFake = services.runningMethods > 0;
      return ending;
    });
    omission = omissionIn(monitor.trace!.executions, deployment);
    if (omission !== undefined && !("error" in end.outcome))
      end = failedWith(new Error("a workflow is not deterministic"));
  } catch (error) {
    services.noteAborted(error);
    end = failedWith(error);
  }
  const [violation] = running.invariants?.violations ?? [];
  if (violation !== undefined) {
    const { invariant, message } = violation;
    end = failedWith(
      new Error(
        `the cluster violated its invariant ${invariant} (${COMBINED_INVARIANTS[invariant]}): ${message}`,
      ),
    );
  }
  for (const [name, hasOperations] of services.hasOperations)
    if (!hasOperations) doubts.add(onlySynchronous(name, services.startersOfWork));
  // A fault has no target if, for example, it selects a running worker while none is running.
  if (faults.live.attempts.some(({ hadTarget }) => !hadTarget))
    doubts.add("A fault of cluster.inject(...) had no target when it began, so it had no effect.");
  const isInSearch = !deployment.runsOnce || deployment.options.replay !== undefined;
  if (isInSearch && schedule.faults.length === 0) deployment.awaitedCallbacks ??= new Set();
  if (schedule.faults.length === 0) deployment.awaitedSignatures ??= new Set();
  for (const entry of mistakenIn(services.callsWithCallbacks, deployment, "error" in end.outcome))
    deployment.learnt.set(entry, []);
  if ("error" in end.outcome) for (const each of [services.fills, pools]) each.noteFailure();
  const scopes = monitor.trace!.executions.flatMap((each) => (each.scope as Scope | undefined) ?? []);
  noteAbandoned(scopes);
  const isStuck = scopes.some((each) => each.isStuck);
  services.lists.check();
  services.remedies.isStuck = isStuck;
  // A `runOnce` that passes must not be repeated, because its body may count calls in an outer variable.
  const mayRepeat = isInSearch || "error" in end.outcome;
  const { lostSubscriptions } = services.emitters;
  const hasMissedEvent = (): boolean =>
    services.wakeUps.hasDelayed || (lostSubscriptions.size > 0 && services.usesV3());
  services.remedies.areNeeded =
    isStuck ||
    [scope, services.scope, ...scopes].some((each) => each.hasResumedOther) ||
    // The operation may be that of another function, whose listener a synchronous call has triggered.
    (scopes.length > 1 && scopes.some((each) => each.hasLeftOperation)) ||
    (mayRepeat && !deployment.learnt.has(KEEPS_DELAYS) && hasMissedEvent());
  const mayVary = [scope, services.scope, ...scopes].some((each) => each.mayVary);
  const { wasPeriodic } = cluster;
  const isUndisturbed = !deployment.runsOnce && schedule.faults.length === 0 && !schedule.hasDelays;
  return {
    run: {
      ...end,
      schedule,
      monitor,
      startNanos: running.startUpNanos,
      callErrors,
      doubts: [...doubts],
      waits: cluster.waits.ends,
      wasPeriodic,
      needsV3: services.needsV3,
      needsV4: services.needsV4,
      hasReordered: services.hasReordered,
      wrappers: [...services.callbacks.uses, ...services.returned.uses],
      sawWrapper: services.callbacks.sawWrapper,
      interruptedFake,
      warnings: [...services.warnings],
      cautions: [...services.cautions, ...(isUndisturbed ? bypassedIn(services) : [])],
      synchronousCalls: services.synchronousCalls.all.filter(
        ({ service }) => services.hasOperations.get(service) !== false,
      ),
      expectedErrors: services.expectedErrors,
      hasConcurrentCalls: cluster.hasConcurrentCalls,
      mayVary,
      omission,
      remedies: services.remedies,
      lostSubscriptions: [...lostSubscriptions],
      guesses: [
        services.fills,
        services.order,
        services.contextReads,
        services.lostSetups,
        services.lostData,
        cluster.leftTimers,
      ].flatMap(({ warnings }) => [...warnings.values()]),
      hints: [
        ...services.contextReads.warnings.values(),
        ...services.lostSetups.warnings.values(),
        ...services.lostData.warnings.values(),
        ...services.timerHints.hintsAt(running.simulation.nowNanos, services.inherited),
        ...cluster.leftTimers.hints,
        ...services.threadPoolHints,
      ],
      hiddenBugs: [...new Set(scopes.flatMap((each) => [...hiddenBugOf(each), ...missingAwaitOf(each)]))],
      keepsOrder: services.order.isKept,
      reordering: services.order.reordering,
      overtaker: services.order.overtaker,
      toleratedError: isUndisturbed ? [...callErrors.values()].find(Boolean) : undefined,
      leftover: cluster.referees.leftover,
      hasHandedBack: !services.handedBack.isEmpty,
      hasWatched: services.escapes?.hasWatched ?? false,
      unfoundedWarnings: services.escapes?.unfoundedWarnings ?? [],
      stuckCallbacks: stuckIn(services.callsWithCallbacks),
      mayHaveNodeStyle: services.callsWithCallbacks.some(isIgnored),
      overloads: overloadsIn(services.predictedCalls, deployment, "error" in end.outcome),
    },
    // An earlier run's transaction can hold the lock of a shared database, for which the body then waits.
    isStuck: isStuck || (scope.isStuck && serviceNames.size > 0),
  };
}

type Ending = Pick<Run, "outcome" | "work" | "inconclusive" | "passedEarly" | "faultLeftNanos" | "isAborted">;

const failedWith = (error: unknown): Ending => ({
  outcome: { error },
  work: 0,
  inconclusive: undefined,
  isAborted: true,
});

/** With `strict`, this message is an error that precedes all warnings, so it must name the methods that have started work. */
function onlySynchronous(service: string, startersOfWork: ReadonlyMap<string, string>): string {
  const methods = [...startersOfWork].flatMap(([method, its]) => (its === service ? `${method}(...)` : []));
  const advice =
    methods.length === 0
      ? "Declare the fake's remote methods async, and await them."
      : `These start asynchronous work without returning a promise: ${methods.join(", ")}. Give the fake an async method that makes such a call and waits for its result.`;
  return `The functions called only synchronous methods of external("${service}", ...), which get no faults. ${advice}`;
}

const bypassedIn = ({ created, hasOperations }: Services): string[] =>
  [...created].flatMap(([name, create]) =>
    hasOperations.has(name) ? [] : installedMockWarning(name, create),
  );

function hiddenBugOf({ who, hiddenBug }: Scope): string[] {
  if (!isError(hiddenBug)) return [];
  const line = sourceLineOf(hiddenBug);
  const { name, message } = hiddenBug;
  return [
    `${who} failed with an AggregateError or another wrapper that may hide a bug, because it contains this error${line ? ` from ${line}` : ""}: ${name}: ${message}`,
  ];
}

function omissionIn(executions: readonly TracedCall[], { nameOf }: TestDeployment): string | undefined {
  const workflows = executions.filter(({ steps }) => steps !== undefined);
  const longest = new Map(
    workflows.toSorted((a, b) => a.steps! - b.steps!).map((each) => [each.instance, each]),
  );
  const short = workflows.find(
    ({ status, steps, instance }) => status === "completed" && steps! < longest.get(instance)!.steps!,
  );
  if (short === undefined) return undefined;
  const { method, number, steps } = longest.get(short.instance)!;
  return `${nameOf(method)}#${short.number} ended without step ${short.steps! + 1}, but ${nameOf(method)}#${number} of the same workflow had reached step ${steps}. A workflow may depend only on its input, flow.id and the results of its steps. Read the time or a random number in flow.step(...).`;
}

function execute(cluster: SimulatedCluster, scope: Scope, body: Body, workMax: number): Ending {
  const { simulation, startUpNanos, invariants } = cluster.running;
  const { services } = cluster;
  let end: Outcome | undefined;
  scope.start(
    () => {
      const begin = (): unknown => body(clusterOf(cluster, scope));
      return serviceNames.size > 0 ? services.strays.inBody(begin) : begin();
    },
    (outcome) => {
      end = outcome;
      if ("value" in outcome) scope.expectAwaited("body");
      scope.isOver = true;
    },
  );
  let idleTurns = 0;
  for (let turns = 0; ; turns++) {
    scope.nowNanos = simulation.nowNanos;
    // The body gets a turn in each second that has an event, but such a turn costs almost nothing unless the body has code to run.
    if (!scope.hasCallbacks && (scope.timers.nextNanos ?? Infinity) > scope.nowNanos) idleTurns++;
    services.emitters.forwardSlots();
    services.inBody(() => scope.run());
    const work = simulation.events + EVENTS_PER_TURN * turns;
    const isInLongFault = services.isInLongFault();
    if (end !== undefined) {
      invariants?.finish(simulation.nowNanos);
      const has = (kind: string): boolean =>
        cluster.monitor.injected.some(({ fault }) => fault.kind === kind);
      // An outage has had its whole effect once every function has given up.
      const isEarly = isInLongFault && (!has("outage") || cluster.hasUnfinishedWork());
      if ("error" in end) return { outcome: end, work, inconclusive: isEarly ? "early" : undefined };
      const passedEarly = isEarly || (has("late") && simulation.nowNanos < cluster.faults.consistentNanos);
      return { outcome: end, work, inconclusive: undefined, passedEarly };
    }
    if (isInLongFault && work > workMax) {
      const [{ longEndNanos }, { nowNanos }] = [cluster.faults, simulation];
      const expectedWork = ((work - EVENTS_PER_TURN * idleTurns) * longEndNanos) / nowNanos;
      const faultLeftNanos = longEndNanos - nowNanos;
      if (expectedWork > workMax)
        return { outcome: { value: undefined }, work, inconclusive: "busy", faultLeftNanos };
    }
    // The body may wait for a fake, whose lock a rollback or a late commit is about to release.
    const { awaitedNanos } = services;
    const nextNanos = scope.timers.nextNanos ?? (awaitedNanos === undefined ? undefined : awaitedNanos + 1);
    if (nextNanos === undefined) scope.failAsStuck();
    else if (simulation.events > EVENTS_MAX || turns > TURNS_MAX) {
      const seconds = ((simulation.nowNanos - startUpNanos) / SECOND).toFixed(1);
      scope.misuse(
        `was still running after ${seconds} simulated seconds and ${simulation.events} events; look for a loop that never ends`,
        scope.latest,
      );
    } else cluster.advance(nextNanos);
  }
}
