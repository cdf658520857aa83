/**
 * Shortens a long failing case before it is shrunk. Removing an early fault changes the times of all later
 * elections, so the later faults miss their moments. Each attempt therefore makes a random edit to the case's
 * script (script.ts), and records a new case from it. If that stalls at a large case, the nemesis looks for
 * the failure again in short runs, and the search continues from there.
 */

import type { Case } from "../../../models/system/fuzz/case.ts";
import { type Draw, drawFrom } from "../../../models/system/fuzz/draw.ts";
import { begunFaults } from "../../../models/system/fuzz/faults.ts";
import type { CaseVerdict, Failure } from "../../../models/system/fuzz/verdict.ts";
import type { FuzzTarget } from "../../../models/system/system.ts";
import { numbered } from "../../../sim/faults/injector.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { MICROSECOND } from "../../../sim/units.ts";
import { runCase } from "../run-case.ts";
import { drawEdit, type Edit } from "./edits.ts";
import { type Context, contextOf, drawSimilarCase, timeScaleOf } from "./long-case.ts";
import { Performer } from "./performer.ts";
import type { Recorded } from "./recording.ts";
import { type Observed, observe, type Script, scriptOf } from "./script.ts";
import { caseOf, endedAt, recordTrial } from "./trial-case.ts";

/** A case with at most this many faults shrinks well without a script. */
const ORDINARY_FAULTS_MAX = 8;
/** The script of a case with this few faults is not searched further. */
const FAULTS_MIN = 3;
/** The search of a script ends after this many attempts have removed no fault. */
const FRUITLESS_MAX = 250;
/** A case with more faults than this is worth a new start, from a run of this many timeouts. */
const SMALL_FAULTS_MAX = 6;
const SHORT_TIMEOUTS = [4, 6, 8];
/** An edit that removes no fault may make the case this much longer. */
const SLACK_TIMEOUTS = 0.05;
/** Limits the time for a system whose runs are expensive. */
const EVENTS_MAX = 3_000_000;

/** `failureIn` returns the failure that must remain. Uses at most `attempts` runs. */
export function shortenLongCase<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  failureIn: (verdict: CaseVerdict) => Failure | undefined,
  attempts: number,
): { readonly case: Subject; readonly attempts: number } {
  const isLong = sizeOf(subject) > ORDINARY_FAULTS_MAX && subject.staysDown.length === 0;
  if (!isLong || system.fuzz.longRuns === undefined) return { case: subject, attempts: 0 };
  const streamOf = (part: string): Draw => drawFrom(streamFor(subject.seed, `shorter ${part}`));
  const faultFree = withoutFaults(subject);
  const context = contextOf(system, faultFree, streamOf, timeScaleOf(system, faultFree, streamOf).scaleNanos);
  if (context === undefined) return { case: subject, attempts: 0 };
  const search = new Search(context, failureIn, attempts);
  const first = search.confirmed({ ...subject, faults: numbered(subject.faults) });
  let best = first === undefined ? subject : search.reduced(first);
  while (first !== undefined && sizeOf(best) > SMALL_FAULTS_MAX && search.canGoOn) {
    const other = search.attemptSimilar(first);
    const reduced = other && search.reduced(other);
    if (reduced !== undefined && isSmaller(reduced, best)) best = reduced;
  }
  return { case: best, attempts: search.spent };
}

class Search<Subject extends Case> {
  spent = 0;
  private events = 0;
  private readonly tried = new Set<string>();
  private readonly context: Context<Subject>;
  private readonly failureIn: (verdict: CaseVerdict) => Failure | undefined;
  private readonly attempts: number;
  private readonly draw: Draw;

  constructor(
    context: Context<Subject>,
    failureIn: (verdict: CaseVerdict) => Failure | undefined,
    attempts: number,
  ) {
    this.context = context;
    this.failureIn = failureIn;
    this.attempts = attempts;
    this.draw = context.streamOf("attempts");
  }

  get canGoOn(): boolean {
    return this.spent < this.attempts && this.events < EVENTS_MAX;
  }

  /** Returns the case, cut off after its failure if possible, or undefined if it does not fail. */
  confirmed(candidate: Subject): Subject | undefined {
    const failure = this.failureOf(candidate);
    if (failure === undefined) return undefined;
    const cut = endedAt(this.context.system, candidate, failure.atNanos + MICROSECOND);
    return cut !== candidate && this.failureOf(cut) !== undefined ? cut : candidate;
  }

  /** Edits the script of a failing case for as long as that removes faults. */
  reduced(subject: Subject): Subject {
    const { system, scaleNanos } = this.context;
    const slackNanos = SLACK_TIMEOUTS * scaleNanos;
    let best = observe(system, subject);
    for (let improved = this.spent; this.canGoOn && this.spent < improved + FRUITLESS_MAX;) {
      if (sizeOf(best.subject) <= FAULTS_MIN) break;
      const found = this.attemptEdit(best);
      // A case of the same size is accepted too, because other edits may succeed on it.
      if (found === undefined || isSmaller(best.subject, found, slackNanos)) continue;
      if (sizeOf(found) < sizeOf(best.subject)) improved = this.spent;
      best = observe(system, found);
    }
    return best.subject;
  }

  attemptSimilar(like: Subject): Subject | undefined {
    const { context, draw, spent } = this;
    const streamOf = (part: string): Draw => context.streamOf(`${spent} ${part}`);
    // The time scale is a random choice, and a single one may not suit the failure.
    const { scaleNanos = context.scaleNanos } = timeScaleOf(context.system, withoutFaults(like), streamOf);
    const candidate = drawSimilarCase(
      { ...context, scaleNanos, streamOf },
      like,
      draw,
      draw.pick(SHORT_TIMEOUTS),
    );
    const before = this.events;
    const found = this.confirmed(candidate);
    // The trials cost several times as much as the case.
    this.events += 4 * (this.events - before);
    this.spent = Math.max(this.spent, spent + 1);
    return found;
  }

  private attemptEdit(observed: Observed<Subject>): Subject | undefined {
    const { context, draw } = this;
    const { edit, isClose } = this.drawUntried(observed.subject);
    // A trial sees only violations of safety. For other failures, every candidate must be run as a case.
    const isChecked = observed.hasFailed;
    const script = scriptOf(context.system, observed, edit);
    const { planned, recorded } = perform(context, script, draw, isClose, isChecked);
    this.spent++;
    this.events += recorded.events;
    if (isChecked && !recorded.hasFailed) return undefined;
    const candidate = caseOf(context.system, planned, recorded);
    // A checked trial has already stopped at its failure.
    return isChecked ? this.failureOf(candidate) && candidate : this.confirmed(candidate);
  }

  /** A close performance is deterministic, so repeating it would waste a run. */
  private drawUntried(subject: Subject): { readonly edit: Edit; readonly isClose: boolean } {
    const { context, draw, tried } = this;
    tried.add(JSON.stringify([subject.seed, { timed: subject.faults.timed }]));
    for (;;) {
      const edit = drawEdit(draw, subject, context.exposure);
      // After a period has been removed, another server is likely to lead.
      if (!draw.chance(edit.period === undefined ? 0.85 : 0.4)) return { edit, isClose: false };
      const key = JSON.stringify([subject.seed, edit]);
      if (tried.has(key)) continue;
      tried.add(key);
      return { edit, isClose: true };
    }
  }

  private failureOf(candidate: Subject): Failure | undefined {
    if (this.spent >= this.attempts || !keepsCrashBudget(this.context, candidate)) return undefined;
    const verdict = runCase(this.context.system, candidate);
    this.spent++;
    this.events += verdict.events;
    return verdict.withinBudget ? this.failureIn(verdict) : undefined;
  }
}

const withoutFaults = <Subject extends Case>(subject: Subject): Subject => ({
  ...subject,
  faults: { timed: [] },
});
const sizeOf = ({ faults }: Case): number => faults.timed.length;
const isSmaller = (one: Case, other: Case, slackNanos = 0): boolean =>
  (sizeOf(one) - sizeOf(other) || one.healNanos + slackNanos - other.healNanos) < 0;

/** Follows a script, either as closely as possible or with other delays and other servers in its places. */
function perform<Subject extends Case>(
  { system, scaleNanos, exposure }: Context<Subject>,
  { subject, moves, tailNanos }: Script<Subject>,
  draw: Draw,
  isClose: boolean,
  isChecked: boolean,
): { readonly planned: Subject; readonly recorded: Recorded } {
  // The performer stops the run after the last move, which may come later than before.
  const healNanos = 2 * subject.healNanos + Math.round(4 * scaleNanos);
  const planned = {
    ...subject,
    seed: isClose || draw.chance(0.5) ? subject.seed : draw.between(1, 1_000_000_000),
    // The moves bring the requests forward, if the system allows that.
    requests: system.fuzz.longRuns!.hasOpenings
      ? subject.requests.map((request) => ({ ...request, atNanos: healNanos }))
      : subject.requests,
    healNanos,
  };
  // A case may have only one unreliable disk, so its faults must stay on one server.
  const hasDiskFault = [...moves.flatMap(({ faults }) => faults), ...begunFaults(subject.faults)].some(
    ({ fault }) => fault.kind === "disk",
  );
  const performance = {
    moves,
    // A checked run is cut off at its failure, so it can afford to wait for that.
    tailNanos: isChecked ? Math.round(1.5 * tailNanos + scaleNanos) : tailNanos,
    scaleNanos,
    startUpNanos: system.fuzz.startUpOf(subject),
    interchangeable: isClose || hasDiskFault ? [] : exposure.servers,
    isEager: !isClose && draw.chance(0.4),
  };
  const recorded = recordTrial(
    system,
    planned,
    isChecked,
    (deployed, recording, guard) => new Performer(deployed, recording, performance, draw, guard),
  );
  return { planned, recorded };
}

/** At other times and on other servers, the crashes could exceed what the system tolerates. */
function keepsCrashBudget<Subject extends Case>({ exposure }: Context<Subject>, subject: Subject): boolean {
  const { servers, mayCrash = () => true } = exposure;
  const faults = begunFaults(subject.faults);
  return faults.every(
    ({ atNanos, fault: { kind, of } }) =>
      kind !== "crash" ||
      (of.names ?? []).every((name) => !servers.includes(name) || mayCrash(name, atNanos, faults)),
  );
}
