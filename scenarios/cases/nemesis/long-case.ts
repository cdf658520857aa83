/**
 * Generates long fuzz cases (docs/guides/fuzzing.md, "Long runs"). A long case lasts 10 to 90 times the system's
 * timeout, so that the leader can fail over several times. Clients send requests throughout the run.
 */

import type { Case } from "../../../models/system/fuzz/case.ts";
import type { Draw } from "../../../models/system/fuzz/draw.ts";
import { drawFaults } from "../../../models/system/fuzz/draw-faults.ts";
import type { OptionalFault } from "../../../models/system/fuzz/fault-kinds.ts";
import { begunFaults, planWith } from "../../../models/system/fuzz/faults.ts";
import type { LongRunExposure } from "../../../models/system/fuzz/fuzzing.ts";
import type { FuzzTarget } from "../../../models/system/system.ts";
import { numbered } from "../../../sim/faults/injector.ts";
import { MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { Nemesis } from "./nemesis.ts";
import {
  drawBroadcastTactics,
  drawChainTactics,
  drawFailoverTactics,
  drawOpeningTactics,
  drawWriteTactics,
  type Tactics,
} from "./tactics.ts";
import { drawTimeScale, type TimeScale } from "./time-scale.ts";
import { caseOf, recordTrial } from "./trial-case.ts";

/** The weight of each style of long case, if the system allows it. */
const STYLES = { failovers: 2, broadcasts: 2, writes: 1, chain: 1, opening: 1 };

/** A case tries schedules until one fails, or until it has reached one of these limits. */
interface Budget {
  readonly schedules: number;
  readonly events: number;
}
const ONE_SCHEDULE: Budget = { schedules: 1, events: 0 };
/** These budgets cost about as much as one schedule with failovers. */
const OPENING: Budget = { schedules: 40, events: 2_000 };
const TARGETED: Budget = { schedules: 8, events: 4_000 };
/** The size of a schedule with targeted tactics. */
const TARGETED_TIMEOUTS_MAX = 25;
const TARGETED_REQUESTS_PER_TIMEOUT = 0.85;

/** The fraction of the cases with failovers that also have the system's ordinary faults, stretched to the time scale. */
const WITH_ORDINARY_FAULTS = 0.25;
/** An ordinary fault lasts up to four times this. */
const ORDINARY_SCALE_NANOS: Nanos = 25 * MILLISECOND;

export interface Context<Subject extends Case> {
  readonly system: FuzzTarget<Subject>;
  readonly scaleNanos: Nanos;
  readonly exposure: LongRunExposure;
  streamOf(part: string): Draw;
}

type DrawTactics = (draw: Draw, scaleNanos: Nanos, exposure: LongRunExposure) => Tactics;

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
  const { servers, withDisk = [], mayCrash } = context.exposure;
  const crashable = servers.filter((name) => mayCrash?.(name, 0, []));
  const style = draw.weighted({
    ...STYLES,
    ...(!hasOpenings && { opening: 0 }),
    ...(crashable.length === 0 && { chain: 0 }),
    ...(!crashable.some((name) => withDisk.includes(name)) && { writes: 0 }),
  });
  switch (style) {
    case "opening":
      return drawOpening(context, subject, draw);
    case "broadcasts":
      return drawTargetedCase(context, subject, draw, draw.pick(timeouts), drawBroadcastTactics);
    case "chain":
      return drawTargetedCase(context, subject, draw, draw.pick(timeouts), drawChainTactics);
    case "writes":
      return drawTargetedCase(context, subject, draw, draw.pick(timeouts), drawWriteTactics);
    case "failovers":
      return drawFailovers(context, subject, draw, draw.pick(timeouts), added);
  }
}

/** Returns a case with the deployment and the style of `like`, but with new faults, that lasts this many timeouts. */
export function drawSimilarCase<Subject extends Case>(
  context: Context<Subject>,
  like: Subject,
  draw: Draw,
  timeouts: number,
): Subject {
  const faults = like.faults.timed.map(({ fault }) => fault);
  const requests = draw.some(like.requests, Math.ceil(timeouts));
  const subject = { ...like, seed: draw.between(1, 1_000_000_000), requests, faults: { timed: [] } };
  const hasCrashes = faults.some(({ kind }) => kind === "crash");
  if (faults.some((fault) => "kinds" in fault))
    return drawTargetedCase(
      context,
      subject,
      draw,
      timeouts,
      hasCrashes ? drawWriteTactics : drawBroadcastTactics,
    );
  // The faults of a chain look like those of failovers.
  return hasCrashes && context.exposure.mayCrash !== undefined && draw.chance(0.5)
    ? drawTargetedCase(context, subject, draw, timeouts, drawChainTactics)
    : drawFailovers(context, subject, draw, timeouts, []);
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
function drawFailovers<Subject extends Case>(
  context: Context<Subject>,
  subject: Subject,
  draw: Draw,
  timeouts: number,
  added: readonly OptionalFault[],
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
  // The trial must not have faults that the case loses afterwards.
  const limited = { ...planned, faults: (system.fuzz.limitFaults?.(planned) ?? planned).faults };
  return trySchedules(context, ONE_SCHEDULE, drawFailoverTactics, () => limited);
}

/**
 * Many protocols decide something only once, so a run has one chance to meet a bug, in its first operations.
 * Those take few events, and an opening can afford many schedules of them.
 */
function drawOpening<Subject extends Case>(context: Context<Subject>, subject: Subject, draw: Draw): Subject {
  const { scaleNanos } = context;
  return trySchedules(context, OPENING, drawOpeningTactics, () => {
    const [count, gapNanos] = [draw.between(4, 5), draw.spread(scaleNanos, 2 * scaleNanos)];
    const isOneClient = draw.chance(0.5);
    const requests = Array.from({ length: count }, (_, index) => ({
      ...(isOneClient ? subject.requests[0]! : draw.pick(subject.requests)),
      atNanos: MICROSECOND + index * gapNanos,
    }));
    return { ...subject, requests, healNanos: count * gapNanos };
  });
}

/** Returns a case for tactics that target one kind of step. Those cause failovers often, so it can be short. */
function drawTargetedCase<Subject extends Case>(
  context: Context<Subject>,
  subject: Subject,
  draw: Draw,
  timeouts: number,
  drawTactics: DrawTactics,
): Subject {
  const { hasOpenings } = context.system.fuzz.longRuns!;
  const length = Math.min(timeouts, TARGETED_TIMEOUTS_MAX);
  const healNanos = Math.round(length * context.scaleNanos);
  const count = hasOpenings ? Math.ceil(TARGETED_REQUESTS_PER_TIMEOUT * length) : subject.requests.length;
  return trySchedules(context, hasOpenings ? TARGETED : ONE_SCHEDULE, drawTactics, () => ({
    ...subject,
    requests: spreadRequests(draw, subject.requests.slice(0, count), count, healNanos),
    healNanos,
  }));
}

/** Lets the nemesis act on one plan after another. Returns the case of the first trial that fails, or of the last. */
function trySchedules<Subject extends Case>(
  { system, scaleNanos, exposure, streamOf }: Context<Subject>,
  budget: Budget,
  drawTactics: DrawTactics,
  drawPlan: () => Subject,
): Subject {
  for (let [schedules, events] = [1, 0]; ; schedules++) {
    const planned = drawPlan();
    // The last schedule becomes the case anyway, so its trial needs no checks.
    const isLast = schedules === budget.schedules;
    const recorded = recordTrial(system, planned, !isLast, (deployed, recording, guard) => {
      const draw = streamOf(`nemesis ${schedules}`);
      const present = new Set(deployed.simulation.processes.map(({ name }) => name));
      const plan = {
        startUpNanos: system.fuzz.startUpOf(planned),
        scaleNanos,
        spanNanos: planned.healNanos,
        exposure: { ...exposure, clients: exposure.clients.filter((name) => present.has(name)) },
        tactics: drawTactics(draw, scaleNanos, exposure),
        planned: begunFaults(planned.faults),
      };
      return new Nemesis(deployed, recording, plan, draw, guard);
    });
    events += recorded.events;
    if (recorded.hasFailed || isLast || events >= budget.events) return caseOf(system, planned, recorded);
  }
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
