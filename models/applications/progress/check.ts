/**
 * Checks that an application still makes progress once its faults have healed (docs/guides/fuzzing.md,
 * "Progress"). It stops the load and continues the run in three phases: the running calls must end, the workflows
 * must finish, and each kind of request must succeed again.
 */

import type { Simulation } from "../../../sim/simulation.ts";
import { type Nanos, SECOND } from "../../../sim/units.ts";
import { describeWait } from "../../system/fuzz/settling.ts";
import type { ProgressReport, RequestKindStatus, Stall } from "../../system/run/progress.ts";
import { warning } from "../../system/run/warning.ts";
import { awaitedRequests, sendProbe } from "../client/control.ts";
import { declaredMeasures, requestKinds } from "../hosting/measured-operations.ts";
import { hasRestarter, RESTART_OPERATION } from "../hosting/restarter.ts";
import { loopingSince } from "../hosting/running-programs.ts";
import type { ApplicationScenario } from "../hosting/scenario.ts";
import { RESTARTS_COUNTER } from "../program-requests.ts";
import { describeHung, waitForCalls } from "./hung-calls.ts";
import {
  ADVICE,
  type Deployed,
  eventLimit,
  type Stopped,
  statsOf,
  stopped,
  successesOf,
  waitUntil,
} from "./stopped-run.ts";

/** A phase sends this many probes, or starts this many rounds of the restarter, in `progressWithin`. */
const ATTEMPTS = 40;
/** Longer than BokiQueue's default lease, which is 30 s. */
const PROGRESS_NANOS: Nanos = 40 * SECOND;
/** The time for a call to end after the timeout of its callee. */
const TIMEOUT_MARGIN_NANOS: Nanos = 10 * SECOND;

/** Returns a time to wait that allows for the scenario's own timeout and restarts. */
export function progressDefault({ workflows, nightcore }: ApplicationScenario): Nanos {
  const restartNanos = 2 * (workflows.restartEveryNanos + workflows.restartAfterNanos);
  return Math.max(PROGRESS_NANOS, nightcore.callTimeoutNanos + TIMEOUT_MARGIN_NANOS, restartNanos);
}

/** See `Running.checkProgress`. */
export function checkProgress(
  scenario: ApplicationScenario,
  running: Deployed,
  healedNanos: Nanos,
  twinAt: ((nanos: Nanos) => Deployed) | undefined,
): ProgressReport {
  const { simulation } = running;
  const open = openRequests(scenario, running);
  const isOn = scenario.progressNanos !== 0;
  const heals = Number.isFinite(healedNanos);
  let stall: Stall | undefined;
  if (isOn && heals) {
    const fromNanos = Math.max(simulation.nowNanos, healedNanos);
    simulation.run(fromNanos);
    let twin: Stopped | undefined;
    const getTwin = twinAt && (() => (twin ??= stopped(scenario, twinAt(fromNanos))));
    stall = findStall(scenario, stopped(scenario, running), getTwin);
  }
  return {
    stall,
    requests: open.map((each) => ({ ...each, hasSucceeded: successesOf(simulation, each.kind) > 0 })),
    warnings:
      isOn && !heals
        ? [
            warning(
              "uncheckedProgress",
              "",
              "Progress was not checked, because a fault never ends. Set `heal`.",
            ),
          ]
        : [],
  };
}

function openRequests(
  { application }: ApplicationScenario,
  { simulation, programs }: Deployed,
): Omit<RequestKindStatus, "hasSucceeded">[] {
  const awaited = awaitedRequests(simulation);
  const looping = new Set(loopingSince(simulation, programs!(), 0));
  const hasMeasured = declaredMeasures(application).some((name) => successesOf(simulation, name) > 0);
  return requestKinds(application).map((kind) => {
    const own = awaited.filter((each) => each.kind === kind);
    const isClosedLoop = own.some((each) => each.isClosedLoop);
    const hasRounds = own.some(({ operations }) => looping.has(operations[0]!));
    const hasFailed = (statsOf(simulation, kind)?.failed ?? 0) > 0;
    const isLooping = hasRounds || (isClosedLoop && hasMeasured && !hasFailed);
    return { kind, isOpen: own.length > 0, isClosedLoop, isLooping };
  });
}

function findStall(
  scenario: ApplicationScenario,
  run: Stopped,
  getTwin: (() => Stopped) | undefined,
): Stall | undefined {
  const hung = waitForCalls(run);
  const stall = hung && describeHung(run, hung, getTwin);
  if (stall !== undefined) return stall;
  const unfinished =
    hasRestarter(scenario) && hung === undefined ? finishWorkflows(run, scenario, getTwin) : undefined;
  return unfinished ?? (getTwin && probeRequests(run, requestKinds(scenario.application), getTwin));
}

// ---- Workflows --------------------------------------------------------------------------------------------

/** Runs the restarter until it finds nothing to restart. */
function finishWorkflows(
  run: Stopped,
  { workflows }: ApplicationScenario,
  getTwin: (() => Stopped) | undefined,
): Stall | undefined {
  const { simulation, withinNanos } = run;
  const restarts = (): number => simulation.recorder.counts().get(RESTARTS_COUNTER) ?? 0;
  const fromNanos = simulation.nowNanos;
  for (let round = 0; ; round++) {
    const before = restarts();
    simulation.run(
      simulation.nowNanos +
        Math.max(workflows.restartAfterNanos, round === 0 ? 0 : Math.ceil(withinNanos / ATTEMPTS)),
    );
    const answered = successesOf(simulation, RESTART_OPERATION);
    sendProbe(simulation, RESTART_OPERATION);
    const hung = waitForCalls(run);
    if (hung !== undefined) return describeHung(run, hung, getTwin);
    const isAnswered = successesOf(simulation, RESTART_OPERATION) > answered;
    if (isAnswered && restarts() === before) return undefined;
    if (round === 0 || simulation.nowNanos - fromNanos < withinNanos) continue;
    const wait = describeWait(simulation.nowNanos - fromNanos);
    return isAnswered
      ? {
          symptom: `a workflow was still unfinished ${wait}, because every re-execution fails`,
          advice: "To end a workflow that cannot succeed, throw a RequestError",
        }
      : { symptom: `the restarter of workflows was still failing ${wait}`, advice: ADVICE };
  }
}

// ---- Requests ---------------------------------------------------------------------------------------------

/** Sends more requests of each kind whose latest request did not succeed, until one does. */
function probeRequests(run: Stopped, kinds: readonly string[], getTwin: () => Stopped): Stall | undefined {
  const { simulation, loopKinds } = run;
  for (const kind of kinds) {
    if (loopKinds.has(kind) || !endsUnsuccessfully(simulation, kind)) continue;
    if (successesOf(simulation, kind) === 0 && successesOf(getTwin().simulation, kind) === 0) continue;
    const fromNanos = simulation.nowNanos;
    if (probe(run, kind, 1)) continue;
    // Requests may be meant to fail by now, for example because the stock is sold out.
    if (!probe(getTwin(), kind, ATTEMPTS / 2)) continue;
    return {
      symptom: `"${kind}" still did not succeed ${describeWait(simulation.nowNanos - fromNanos)}, although it does without the faults`,
      advice: ADVICE,
    };
  }
  return undefined;
}

/** Sends up to `ATTEMPTS` requests over the waiting time. Returns whether `wanted` of them succeeded. */
function probe(run: Stopped, kind: string, wanted: number): boolean {
  const { simulation, withinNanos } = run;
  const goal = successesOf(simulation, kind) + wanted;
  const isReached = (): boolean => successesOf(simulation, kind) >= goal;
  const isExhausted = eventLimit(run);
  for (let attempt = 0; attempt < ATTEMPTS && !isExhausted(); attempt++) {
    sendProbe(simulation, kind);
    if (waitUntil(run, Math.ceil(withinNanos / ATTEMPTS), isReached)) return true;
  }
  return false;
}

function endsUnsuccessfully({ recorder }: Simulation, kind: string): boolean {
  const {
    completedAtNanos = [],
    latenciesNanos = [],
    failures = [],
  } = recorder.results().find(({ name }) => name === kind) ?? {};
  const lastNanos = completedAtNanos.reduce(
    (last, nanos, i) => Math.max(last, nanos - latenciesNanos[i]!),
    -1,
  );
  const pending = recorder.pending().filter(({ name }) => name === kind);
  return [...failures, ...pending].some(({ startNanos }) => startNanos > lastNanos);
}
