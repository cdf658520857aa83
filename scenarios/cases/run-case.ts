/**
 * Runs a case under all of its system's checks and returns the verdict. Safety is checked throughout.
 * Liveness is checked at the end: once faults have healed and the last request has started, every operation
 * must finish within the system's settling time. The recovery check follows. Its events and operations are not part of
 * the verdict's digest and counts.
 */

import type { History } from "../../histories/history.ts";
import { HAS_SETTLED } from "../../models/system/defined/checker.ts";
import { withDesign } from "../../models/system/design/designs.ts";
import type { Case } from "../../models/system/fuzz/case.ts";
import type { Deployed } from "../../models/system/fuzz/fuzzing.ts";
import type { CaseWatcher } from "../../models/system/fuzz/happening.ts";
import { describeWait, pendingIn, settle, staysSettled } from "../../models/system/fuzz/settling.ts";
import type { CaseVerdict, Failure, OutcomeCounts } from "../../models/system/fuzz/verdict.ts";
import { type Isolation, runIsolated } from "../../models/system/isolation/isolation.ts";
import { collectHistory, type HistoryCollector } from "../../models/system/run/history.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import type { Fault, FaultPeriod, FaultPlan, TimedFault } from "../../sim/faults/fault.ts";
import { installFaults } from "../../sim/faults/injector.ts";
import { ContractError, StallError } from "../../sim/processes/step-errors.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { Nanos } from "../../sim/units.ts";
import { readable, TIME } from "../format/quantity.ts";
import { checkRecovery } from "./check-recovery.ts";
import { describeError } from "./describe-error.ts";

export function runCase<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  watcher: CaseWatcher = {},
): CaseVerdict {
  return runIsolated(system.explored, (isolation) => execute(system, subject, watcher, isolation), {
    rehearse: watcher.onBuilt && ((isolation) => execute(system, subject, {}, isolation)),
  });
}

function execute<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  { onBuilt, watchFailures, beforeRecovery, onFaults, onEnd, history = onEnd !== undefined }: CaseWatcher,
  isolation: Isolation | undefined,
): CaseVerdict {
  const { clearLoss, endless } = system.fuzz;
  const startUpNanos = system.fuzz.startUpOf(subject);
  const withinBudget = system.fuzz.survives?.(subject) ?? true;
  const isFailure = (name: string): boolean => withinBudget || clearLoss?.has(name) !== true;
  const failures: Failure[] = [];
  const counts: Record<string, number> = {};
  const fail = (name: string, nowNanos: Nanos, message: string): void => {
    if (!isFailure(name)) return;
    counts[name] = (counts[name] ?? 0) + 1;
    failures.push({ name, atNanos: nowNanos - startUpNanos, message });
  };
  const quietNanos = startUpNanos + healedAt(system, subject);
  let periods: readonly FaultPeriod[] = [];
  const deployed = withDesign(subject, () =>
    system.fuzz.deploy(subject, {
      fail,
      quietNanos,
      history,
      isolation,
      periods: () => periods,
    }),
  );
  const { simulation, invariants } = deployed;
  simulation.recorder.deferHistograms();
  ({ periods } = installFaults(simulation, planOf(subject, startUpNanos), {
    resolve: (part) => deployed.resolve(part),
  }));
  let settledNanos: Nanos | undefined;
  const progress = () => ({
    digest: simulation.digest.toString(),
    events: simulation.events,
    simulatedNanos: simulation.nowNanos - startUpNanos,
  });
  /** The events that only confirm a settled state are not part of the run, so they do not change its digest. */
  let settled: ReturnType<typeof progress> | undefined;
  let stuck: Parameters<typeof fail> | undefined;
  onBuilt?.(simulation);
  const failuresSoFar = (): Failure[] => [
    ...failures,
    ...invariants.violations
      .filter(({ invariant }) => isFailure(invariant))
      .map(({ invariant, atNanos, message }) => ({
        name: invariant,
        atNanos: atNanos - startUpNanos,
        message,
      })),
  ];
  watchFailures?.(failuresSoFar);
  const failWith = (error: unknown): void => {
    // An injected bug may cause a livelock, which is then a failure that the campaign should report.
    if (error instanceof ContractError || (error instanceof StallError && subject.mutation === "none"))
      throw error;
    fail("exception", simulation.nowNanos, describeError(error) + whileSettling(deployed, quietNanos));
  };
  try {
    simulation.start();
    simulation.run(quietNanos);
    settledNanos = settle(simulation, quietNanos, deployed, periods);
    if (settledNanos !== undefined && deployed.confirmEvents !== undefined && invariants.counts.size === 0) {
      settled = progress();
      if (!staysSettled(simulation, deployed, periods)) [settled, settledNanos] = [undefined, undefined];
    }
    if (settledNanos === undefined && endless !== undefined && isStuck(simulation, periods, deployed))
      stuck = [endless.name, simulation.nowNanos, describeStuck(simulation, periods, deployed, quietNanos)];
    simulation.run(deployed.lastNanos?.(simulation.nowNanos) ?? simulation.nowNanos);
    const before = new Map(invariants.counts);
    invariants.finish(simulation.nowNanos);
    const atEnd = [...invariants.counts]
      .filter(([name, count]) => count !== before.get(name))
      .map(([name]) => name);
    if (stuck !== undefined && atEnd.length > 0) stuck[2] += `; violated at that time: ${atEnd.join(", ")}`;
  } catch (error) {
    failWith(error);
  }
  const requests = requestsOf(simulation);
  const marks = { ...deployed.marks(periods, requests) };
  const { digest, events, simulatedNanos } = settled ?? progress();
  beforeRecovery?.(simulation);
  const mustRecover =
    deployed.recovery !== undefined &&
    withinBudget &&
    settledNanos !== undefined &&
    failuresSoFar().length === 0;
  // The operations of the recovery check would expose many injected bugs, whose cases would then shrink to nothing.
  const found = mustRecover && subject.mutation !== "none" ? { violations: [], counts: [] } : invariants;
  const hidesRecovery = onBuilt !== undefined && beforeRecovery === undefined;
  if (mustRecover && (!hidesRecovery || runCase(system, subject).failures.length > 0)) {
    try {
      const missed = checkRecovery(system, subject, deployed);
      if (missed !== undefined) fail(missed.goal.rule, simulation.nowNanos, missed.message);
    } catch (error) {
      failWith(error);
    }
  }
  isolation?.finish();
  for (const { invariant, atNanos, message } of found.violations)
    if (isFailure(invariant)) failures.push({ name: invariant, atNanos: atNanos - startUpNanos, message });
  for (const [name, count] of found.counts) if (isFailure(name)) counts[name] = (counts[name] ?? 0) + count;
  if (stuck !== undefined && (endless?.alone === false || failures.length === 0)) fail(...stuck);
  onFaults?.(periods);
  onEnd?.(periods);
  return {
    digest,
    withinBudget,
    failures: failures.sort((a, b) => a.atNanos - b.atNanos),
    counts,
    marks,
    faults: periods.length,
    requests,
    events,
    simulatedNanos,
    settledNanos,
  };
}

/** Like `runCase`, but also returns the client history. Its times count from the end of the start-up. */
export function runCaseWithHistory<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
): CaseVerdict & { readonly history: History } {
  let collector!: HistoryCollector;
  let history!: History;
  const verdict = runCase(system, subject, {
    history: true,
    onBuilt(simulation) {
      collector = collectHistory(system, simulation);
    },
    beforeRecovery() {
      history = collector.history(system.fuzz.startUpOf(subject));
    },
  });
  return { ...verdict, history };
}

/**
 * Returns the time, after start-up, at which all faults have healed and all requests have started. @internal
 */
export const healedAt = <Subject extends Case>(system: FuzzTarget<Subject>, subject: Subject): Nanos =>
  Math.max(
    subject.healNanos,
    lastRequestAt(system, subject),
    ...(system.fuzz.otherEvents?.(subject) ?? []).map(({ fromNanos }) => fromNanos),
  );

/** Returns the time, after start-up, at which the last request starts. @internal */
export const lastRequestAt = <Subject extends Case>(
  { fuzz: { lengthOf } }: FuzzTarget<Subject>,
  { requests }: Subject,
): Nanos => Math.max(0, ...requests.map((each) => each.atNanos + (lengthOf?.(each) ?? 0)));

/**
 * Converts a case's fault plan to simulation time, which includes start-up. Every fault ends by `healNanos`,
 * except for the crashes of processes in `staysDown`. @internal
 */
export function planOf({ faults, healNanos, staysDown }: Case, startUpNanos: Nanos): FaultPlan {
  const isPermanent = ({ fault }: TimedFault): boolean =>
    fault.kind === "crash" && (fault.of.names ?? []).some((name) => staysDown.includes(name));
  const timed = faults.timed.map((each): TimedFault => {
    const { forNanos, ...rest } = { ...each, atNanos: startUpNanos + each.atNanos };
    // Crash the whole host, because other processes on it would wait forever for the one that never restarts.
    if (isPermanent(each)) return { ...rest, fault: { ...rest.fault, wholeHost: true } as Fault };
    const leftNanos = Math.max(0, healNanos - each.atNanos);
    return each.fault.kind === "reset"
      ? rest
      : { ...rest, forNanos: Math.min(forNanos ?? leftNanos, leftNanos) };
  });
  const repeated = (faults.repeated ?? []).map((each) => ({
    ...each,
    fromNanos: startUpNanos + each.fromNanos,
    untilNanos: startUpNanos + Math.min(each.untilNanos ?? healNanos, healNanos),
  }));
  // Recurring faults have random durations, so only `healAtNanos` can end them in time.
  return staysDown.length > 0 && repeated.length === 0
    ? { timed }
    : { timed, repeated, healAtNanos: startUpNanos + healNanos };
}

/** Endless retries can reach the event limit before the time limit. The message then says what was awaited. */
function whileSettling({ simulation, unsettled }: Deployed, quietNanos: Nanos): string {
  const conditions =
    simulation.watchdog.isOutOfEvents && simulation.nowNanos > quietNanos ? (unsettled?.() ?? []) : [];
  if (conditions.length === 0) return "";
  return `; still false ${describeWait(simulation.nowNanos - quietNanos)}: ${conditions.join(", ")}`;
}

/** A case that waits only for `eventually` invariants is not stuck: it violates those invariants. */
const isStuck = (simulation: Simulation, periods: readonly FaultPeriod[], { unsettled }: Deployed): boolean =>
  unsettled === undefined || unsettled().includes(HAS_SETTLED) || pendingIn(simulation, periods).length > 0;

/** Returns the message for a liveness failure: the false conditions and the first pending operations. */
function describeStuck(
  simulation: Simulation,
  periods: readonly FaultPeriod[],
  { unsettled }: Deployed,
  quietNanos: Nanos,
): string {
  const open = pendingIn(simulation, periods);
  const first = open.slice(0, 3).map(({ name, process, startNanos }) => {
    const since = readable(TIME, simulation.nowNanos - startNanos);
    return `${name} of ${simulation.processes[process]!.name} for ${since}`;
  });
  const doing = first.length === 0 ? "no operation is pending" : `pending: ${first.join(", ")}`;
  const more = open.length > first.length ? `, and ${open.length - first.length} more` : "";
  const conditions = unsettled?.() ?? [];
  const unmet = conditions.length === 0 ? "" : `still false: ${conditions.join(", ")}; `;
  return `the system had not settled ${describeWait(simulation.nowNanos - quietNanos)}; ${unmet}${doing}${more}`;
}

/** Counts the outcomes of the client requests. @internal */
export function requestsOf({ recorder }: Simulation): OutcomeCounts {
  const results = recorder.results();
  // Applications record each request twice: as "request" and under its own name.
  const counted = results.filter(({ name }) => name === "request");
  const sum = { ok: 0, failed: 0, unknown: 0 };
  for (const { count, failed, unknown } of counted.length > 0 ? counted : results) {
    sum.ok += count;
    sum.failed += failed;
    sum.unknown += unknown;
  }
  return sum;
}
