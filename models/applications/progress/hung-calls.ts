/** Finds the calls that do not end once the load has stopped. */

import type { Nanos } from "../../../sim/units.ts";
import { describeWait } from "../../system/fuzz/settling.ts";
import type { ProgramInProgress, Stall } from "../../system/run/progress.ts";
import { awaitedRequests, sendProbe } from "../client/control.ts";
import { ADVICE, eventLimit, type Stopped, waitUntil } from "./stopped-run.ts";

/** Bounds the requests that a wait sends, in case each one releases a call and then waits itself. */
const NUDGES_MAX = 1_000;
/** A call that waits for requests of its own kind, such as a batch, may need this many. */
const PEERS_MAX = 10;

/** The programs that were still running when no call had ended for `waitedNanos`. */
interface Hung {
  readonly programs: readonly ProgramInProgress[];
  /** The requests whose programs performed operations during the wait, so they were not merely asleep. */
  readonly polling: ReadonlySet<number>;
  readonly waitedNanos: Nanos;
}

/** Waits until all calls have ended and each loop has started a new round, for as long as some do. */
export function waitForCalls(run: Stopped): Hung | undefined {
  const { simulation, loops } = run;
  const beginNanos = simulation.nowNanos;
  const blocked = (): readonly ProgramInProgress[] => {
    const programs = run.programs();
    return programs.filter(
      ({ request, roundNanos = beginNanos }) => !loops.has(request) || roundNanos < beginNanos,
    );
  };
  // A request may be on its way to a worker, or between two attempts.
  const isAwaited = (): boolean =>
    awaitedRequests(simulation).some(({ request, kind }) => !loops.has(request) && !run.loopKinds.has(kind));
  const ended = new Set<number>();
  let nudges = 0;
  for (;;) {
    const before = blocked();
    const fromNanos = simulation.nowNanos;
    let programs = before;
    const hasChanged = waitUntil(run, run.withinNanos, () => {
      programs = blocked();
      const { size } = ended;
      const left = new Set(programs.map(({ request }) => request));
      for (const { request } of before) if (!left.has(request)) ended.add(request);
      const isSlow = programs.length > 0 && simulation.nowNanos - fromNanos >= run.slowNanos;
      if (isSlow && ended.size === size && nudges++ < NUDGES_MAX) sendOtherKinds(run);
      return ended.size > size || (programs.length === 0 && !isAwaited());
    });
    if (programs.length === 0 && !(hasChanged && isAwaited())) return undefined;
    if (hasChanged) continue;
    const [earlier, later] = [before, programs].map(activityOf);
    const polling = new Set(
      [...later!].flatMap(([request, activity]) => (earlier!.get(request) === activity ? [] : request)),
    );
    return { programs, polling, waitedNanos: simulation.nowNanos - fromNanos };
  }
}

/** A call may wait for another request, as a consumer waits for a producer. Stopping the load must not starve it. */
function sendOtherKinds({ simulation, answeredKinds }: Stopped): void {
  const waiting = new Set(awaitedRequests(simulation).map(({ kind }) => kind));
  for (const kind of answeredKinds) if (!waiting.has(kind)) sendProbe(simulation, kind);
}

/** Sends requests of all kinds, and returns the programs of the methods of which still no call ends. */
function despitePeers(run: Stopped, hung: readonly ProgramInProgress[]): readonly ProgramInProgress[] {
  const { simulation, answeredKinds, slowNanos } = run;
  const isExhausted = eventLimit(run);
  for (let i = 0; i < PEERS_MAX && !isExhausted(); i++) {
    for (const kind of answeredKinds) sendProbe(simulation, kind);
    simulation.run(simulation.nowNanos + slowNanos);
  }
  const left = new Set(run.programs().map(({ request }) => request));
  return withoutRequestsOf(
    hung,
    new Set(hung.flatMap(({ request, method }) => (left.has(request) ? [] : method))),
  );
}

/** Removes every request that runs one of the methods. */
function withoutRequestsOf(
  programs: readonly ProgramInProgress[],
  methods: ReadonlySet<string>,
): ProgramInProgress[] {
  const excused = new Set(programs.flatMap(({ request, method }) => (methods.has(method) ? request : [])));
  return programs.filter(({ request }) => !excused.has(request));
}

/** Returns a number for each request that changes whenever one of its programs completes an operation. */
function activityOf(programs: readonly ProgramInProgress[]): Map<number, number> {
  const activity = new Map<number, number>();
  for (const { request, operations, roundNanos = 0 } of programs)
    activity.set(request, (activity.get(request) ?? 0) + operations + roundNanos);
  return activity;
}

/** Returns undefined if the calls may be meant to run this long, because they do so without faults too. */
export function describeHung(
  run: Stopped,
  { programs, polling, waitedNanos }: Hung,
  getTwin: (() => Stopped) | undefined,
): Stall | undefined {
  let suspects = programs.filter(({ request }) => run.overdue.has(request) && polling.has(request));
  if (suspects.length === 0 && getTwin !== undefined)
    suspects = withoutRequestsOf(programs, endlessMethods(getTwin()));
  if (suspects.length === 0) return undefined;
  // Further requests would wait for workers too.
  const advice = starvation(run) ?? ADVICE;
  const stalled = despitePeers(run, suspects);
  if (stalled.length === 0) return undefined;
  const methods = [...new Set(stalled.map(({ method }) => method))].sort().join(", ");
  const calls =
    stalled.length === 1 ? `a call of ${methods} was` : `${stalled.length} calls of ${methods} were`;
  const most = stalled.reduce((max, { operations }) => Math.max(max, operations), 0);
  const doing = stalled.some(({ request }) => polling.has(request))
    ? `, and had made up to ${most} operations`
    : ", waiting for one operation";
  const limit = waitedNanos < run.withinNanos ? ". The wait ended early, at its limit of events" : "";
  return { symptom: `${calls} still running at least ${describeWait(waitedNanos)}${doing}${limit}`, advice };
}

/** Includes the loops without rounds, because a fault can separate such a loop from its client. */
function endlessMethods(twin: Stopped): Set<string> {
  const hung = waitForCalls(twin)?.programs ?? [];
  const loops = twin
    .programs()
    .filter(({ request, roundNanos }) => twin.loops.has(request) && roundNanos === undefined);
  return new Set([...hung, ...loops].map(({ method }) => method));
}

/** Calls that wait for each other can occupy every worker, so that the call that they need never starts. */
function starvation({ resourcePools }: Stopped): string | undefined {
  const full = resourcePools().find(({ fn, waiting }) => fn !== undefined && waiting > 0);
  if (full === undefined) return undefined;
  const calls = full.waiting === 1 ? "Another call was" : `Another ${full.waiting} calls were`;
  return `${calls} waiting for a worker of ${full.fn}. If the running calls depend on a queued one, such as a restarted workflow, limit their retries or add workers`;
}
