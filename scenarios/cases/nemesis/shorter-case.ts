/**
 * Shortens a long failing case before it is shrunk. Removing an early fault changes the times of all later
 * elections, so the later faults miss their moments. The nemesis can find those moments again, in shorter runs.
 */

import type { Case } from "../../../models/system/fuzz/case.ts";
import { type Draw, drawFrom } from "../../../models/system/fuzz/draw.ts";
import type { Failure, Verdict } from "../../../models/system/fuzz/verdict.ts";
import type { FuzzTarget } from "../../../models/system/system.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { MICROSECOND } from "../../../sim/units.ts";
import { runCase } from "../run-case.ts";
import { contextOf, drawFailovers, endedAt, timeScaleOf } from "./long-case.ts";

/** An ordinary case has at most this many faults, and shrinks well without the nemesis. */
const ORDINARY_FAULTS_MAX = 12;
/** Each attempt is this much shorter than the best case so far. */
const LENGTH_FACTOR = 0.6;
const TIMEOUTS_MIN = 3;
/** Limits the time for a system whose runs are expensive. */
const EVENTS_MAX = 400_000;

/** `failureIn` returns the failure that must remain. Uses at most `attempts` runs. */
export function shortenLongCase<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  failureIn: (verdict: Verdict) => Failure | undefined,
  attempts: number,
): { readonly case: Subject; readonly attempts: number } {
  const isLong = subject.faults.timed.length > ORDINARY_FAULTS_MAX && subject.staysDown.length === 0;
  if (!isLong || system.fuzz.longRuns === undefined) return { case: subject, attempts: 0 };
  let best = subject;
  let [spent, events] = [0, 0];
  const failureOf = (candidate: Subject): Failure | undefined => {
    const verdict = runCase(system, candidate);
    spent++;
    events += verdict.events;
    return verdict.withinBudget ? failureIn(verdict) : undefined;
  };
  const consider = (candidate: Subject): void => {
    const failure = failureOf(candidate);
    if (failure === undefined) return;
    const cut = endedAt(system, candidate, failure.atNanos + MICROSECOND);
    best = cut.healNanos < candidate.healNanos && failureOf(cut) !== undefined ? cut : candidate;
  };
  consider(subject);
  const faultFree = { ...subject, faults: { timed: [] } };
  const streamOf = (part: string): Draw => drawFrom(streamFor(subject.seed, `shorter ${spent} ${part}`));
  const context = contextOf(system, faultFree, streamOf, timeScaleOf(system, faultFree, streamOf).scaleNanos);
  while (context !== undefined && spent < attempts && events < EVENTS_MAX) {
    const timeouts = (LENGTH_FACTOR * best.healNanos) / context.scaleNanos;
    if (timeouts < TIMEOUTS_MIN) break;
    const draw = context.streamOf("case");
    const requests = draw.some(subject.requests, Math.min(subject.requests.length, Math.ceil(timeouts)));
    const seeded = { ...faultFree, seed: draw.between(1, 1_000_000_000), requests };
    const candidate = drawFailovers(context, seeded, draw, [], timeouts);
    consider(system.fuzz.limitFaults?.(candidate) ?? candidate);
  }
  return { case: best, attempts: spent };
}
