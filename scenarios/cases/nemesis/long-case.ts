/**
 * Generates long fuzz cases (docs/guides/fuzzing.md, "Long runs"). A long case lasts 10 to 90 times the system's
 * timeout, so that the leader can fail over several times. Clients send requests throughout the run.
 */

import type { Case } from "../../../models/system/fuzz/case.ts";
import type { Draw } from "../../../models/system/fuzz/draw.ts";
import { drawFaults } from "../../../models/system/fuzz/draw-faults.ts";
import type { OptionalFault } from "../../../models/system/fuzz/fault-kinds.ts";
import { holdOf, planWith, restrictFaults } from "../../../models/system/fuzz/faults.ts";
import type { LongRunExposure } from "../../../models/system/fuzz/fuzzing.ts";
import type { FuzzTarget } from "../../../models/system/system.ts";
import type { TimedFault } from "../../../sim/faults/fault.ts";
import { installLiveFaults, numbered } from "../../../sim/faults/injector.ts";
import { MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { planOf } from "../run-case.ts";
import { type Injected, Nemesis } from "./nemesis.ts";
import { drawFailoverTactics, drawOpeningTactics, type Tactics } from "./tactics.ts";
import { drawTimeScale, type TimeScale } from "./time-scale.ts";
import { trialRun } from "./trial-run.ts";

/** The fraction of the long cases that are openings, if the system allows them. */
const OPENINGS = 0.2;
/** An opening tries schedules until one fails, or until it has cost about as much as a run with failovers. */
const OPENING_EVENTS = 2_000;
/** The fraction of the other cases that also have the system's ordinary faults, stretched to the time scale. */
const WITH_ORDINARY_FAULTS = 0.25;
/** An ordinary fault lasts up to four times this. */
const ORDINARY_SCALE_NANOS: Nanos = 25 * MILLISECOND;

export interface Context<Subject extends Case> {
  readonly system: FuzzTarget<Subject>;
  readonly scaleNanos: Nanos;
  readonly exposure: LongRunExposure;
  streamOf(part: string): Draw;
}

/** `subject` has no faults. Returns undefined if the system has no time scale. */
export function drawLongCase<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  streamOf: (part: string) => Draw,
  added: readonly OptionalFault[],
): Subject | undefined {
  const { hasOpenings = false, timeouts = [30, 60, 90] } = system.fuzz.longRuns!;
  const { scaleNanos, throwingCase } = timeScaleOf(system, subject, streamOf);
  if (throwingCase !== undefined) return throwingCase;
  const context = contextOf(system, subject, streamOf, scaleNanos);
  if (context === undefined) return undefined;
  const draw = streamOf("long run");
  return hasOpenings && draw.chance(OPENINGS)
    ? drawOpening(context, subject, draw)
    : drawFailovers(context, subject, draw, added, draw.pick(timeouts));
}

/** Returns the time scale that the system declares, or else learns it in a trial run. */
export function timeScaleOf<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  streamOf: (part: string) => Draw,
): TimeScale<Subject> {
  const scaleNanos = system.fuzz.longRuns!.timeScaleOf?.(subject);
  return scaleNanos === undefined ? drawTimeScale(system, subject, streamOf("time scale")) : { scaleNanos };
}

/** Returns undefined if the system has no time scale. */
export function contextOf<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  streamOf: (part: string) => Draw,
  scaleNanos: Nanos | undefined,
): Context<Subject> | undefined {
  const exposure = system.fuzz.longRuns!.exposure(subject);
  return scaleNanos === undefined || exposure.servers.length === 0
    ? undefined
    : { system, scaleNanos, exposure, streamOf };
}

/** Returns a case that lasts this many timeouts. */
export function drawFailovers<Subject extends Case>(
  context: Context<Subject>,
  subject: Subject,
  draw: Draw,
  added: readonly OptionalFault[],
  timeouts: number,
): Subject {
  const { system, scaleNanos } = context;
  const { hasOpenings } = system.fuzz.longRuns!;
  const spanNanos = Math.round(timeouts * scaleNanos);
  const stretch = Math.max(1, Math.round(scaleNanos / ORDINARY_SCALE_NANOS));
  const { timed, repeated = [] } = numbered(
    draw.chance(WITH_ORDINARY_FAULTS)
      ? drawFaults(draw, system.fuzz.risks(draw, subject, added), spanNanos, { stretch })
      : { timed: [] },
  );
  // A leader that gets no request during its term leaves no trace.
  const count = hasOpenings ? Math.ceil(timeouts * draw.pick([0.5, 1, 1, 2])) : subject.requests.length;
  const requests = spreadRequests(draw, subject.requests, count, spanNanos);
  const planned = {
    ...subject,
    requests,
    faults: planWith({ timed }, timed, repeated),
    healNanos: spanNanos,
  };
  return finished(context, planned, runNemesis(context, planned, "nemesis", drawFailoverTactics, false));
}

/**
 * Many protocols decide something only once, so a run has one chance to meet a bug, in its first operations.
 * Those take few events, and an opening can afford many schedules of them.
 */
function drawOpening<Subject extends Case>(context: Context<Subject>, subject: Subject, draw: Draw): Subject {
  const { scaleNanos } = context;
  for (let [attempt, events] = [0, 0]; ; attempt++) {
    const [count, gapNanos] = [draw.between(4, 5), draw.spread(scaleNanos, 2 * scaleNanos)];
    const isOneClient = draw.chance(0.5);
    const requests = Array.from({ length: count }, (_, index) => ({
      ...(isOneClient ? subject.requests[0]! : draw.pick(subject.requests)),
      atNanos: MICROSECOND + index * gapNanos,
    }));
    const planned = { ...subject, requests, healNanos: count * gapNanos };
    const tacticsOf = (own: Draw): Tactics => drawOpeningTactics(own, scaleNanos, own.chance(0.6));
    const injected = runNemesis(context, planned, `opening ${attempt}`, tacticsOf, true);
    events += Math.max(50, injected.events);
    if (injected.hasFailed || events >= OPENING_EVENTS) return finished(context, planned, injected);
  }
}

function runNemesis<Subject extends Case>(
  { system, scaleNanos, exposure, streamOf }: Context<Subject>,
  planned: Subject,
  stream: string,
  tacticsOf: (draw: Draw, scaleNanos: Nanos, exposure: LongRunExposure) => Tactics,
  isChecked: boolean,
): Injected {
  const { timed, repeated = [] } = planned.faults;
  const startUpNanos = system.fuzz.startUpOf(planned);
  return trialRun(system, planned, { untilNanos: planned.healNanos, isChecked }, (deployed, guard) => {
    const { simulation, resolve } = deployed;
    const draw = streamOf(stream);
    const present = new Set(simulation.processes.map(({ name }) => name));
    const plan = {
      startUpNanos,
      scaleNanos,
      spanNanos: planned.healNanos,
      exposure: { ...exposure, clients: exposure.clients.filter((name) => present.has(name)) },
      tactics: tacticsOf(draw, scaleNanos, exposure),
      planned: [...timed, ...repeated.map(({ fromNanos, fault }) => ({ atNanos: fromNanos, fault }))],
      firstNumber: timed.length + repeated.length,
      requestNanos: planned.requests.map(({ atNanos }) => atNanos),
    };
    return new Nemesis(
      deployed,
      installLiveFaults(simulation, planOf(planned, startUpNanos), { resolve }),
      plan,
      draw,
      guard,
    );
  });
}

/** Returns `count` requests, and at least all of `requests`. In some runs they come in bursts, and so overlap. */
function spreadRequests<Request extends { readonly atNanos: Nanos }>(
  draw: Draw,
  requests: readonly Request[],
  count: number,
  spanNanos: Nanos,
): Request[] {
  const burstShare = draw.pick([0, 0, 0.5]);
  let shiftNanos = 0;
  return Array.from({ length: Math.max(count, requests.length) }, (_, index) => {
    const request = requests[index % requests.length]!;
    if (index === 0 || !draw.chance(burstShare)) shiftNanos = draw.between(0, spanNanos) - request.atNanos;
    return { ...request, atNanos: Math.min(spanNanos, Math.max(0, request.atNanos + shiftNanos)) };
  }).sort((a, b) => a.atNanos - b.atNanos);
}

/** Adds what the nemesis did, and cuts the case off where the trial run ended. */
function finished<Subject extends Case>(
  { system }: Context<Subject>,
  planned: Subject,
  { faults, requestNanos, endNanos }: Injected,
): Subject {
  const timed = [...planned.faults.timed, ...faults].sort((a, b) => a.atNanos - b.atNanos);
  const requests = planned.requests.map((request, index) => ({ ...request, atNanos: requestNanos[index]! }));
  return endedAt(system, { ...planned, requests, faults: { ...planned.faults, timed } }, endNanos);
}

/** Drops the faults and requests that begin after a time, and heals the other faults then. */
export function endedAt<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  endNanos: Nanos,
): Subject {
  const { timed, repeated = [] } = subject.faults;
  const faults = planWith(
    subject.faults,
    timed
      .filter(({ atNanos }) => atNanos <= endNanos)
      .map((each) => (endNanos < subject.healNanos ? heldAtMost(each, endNanos) : each)),
    repeated.filter(({ fromNanos }) => fromNanos <= endNanos),
  );
  // A case needs one request. At its own time, that could make the case many times longer.
  const requests = subject.requests
    .filter(({ atNanos }, index) => atNanos <= endNanos || index === 0)
    .map((request) => ({ ...request, atNanos: Math.min(request.atNanos, endNanos) }));
  const cut = { ...subject, requests, faults, healNanos: Math.min(subject.healNanos, endNanos) };
  return restrictFaults(cut, system.fuzz.namesIn(cut));
}

/**
 * A busy system uses up its events early, and could not afford to wait for messages that are held many times
 * longer than the case lasts. The messages still arrive after the end, so nothing changes before it.
 */
function heldAtMost(timed: TimedFault, nanos: Nanos): TimedFault {
  const { fault } = timed;
  if (fault.kind !== "link" || holdOf(fault) <= nanos) return timed;
  const rule = { ...fault.rule, extraLatency: { kind: "constant", value: nanos } } as const;
  return { ...timed, fault: { ...fault, rule } };
}
