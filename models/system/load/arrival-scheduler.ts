/**
 * The arrival scheduler: decides when a load generator starts its next operation. The generator decides what
 * to send and how. The scheduler sets two kinds of timer:
 *
 * - An open loop has one timer, `ARRIVAL`, which fires whether or not earlier operations have completed.
 * - Every other pattern has *lanes*, each with its own timer and at most one operation in flight. A lane is a
 *   client of a closed or paced loop, a connection of a timetable, or an entry of a script.
 *
 * Hot code, guarded by `npm run bench -- --only boki` and `--only nightcore`.
 */

import type { Effects, Tagged, TimerValue } from "../../../sim/machine.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import { FOREVER, type Nanos, SECOND, toNanos } from "../../../sim/units.ts";
import { createCursor, nextCall, type ReplayCursor } from "../replay/replay.ts";
import type { Arrival, ConnectionArrival, Script } from "./arrivals.ts";
import { momentAfter, type Rate, rateAt } from "./rate.ts";
import {
  dueNanos,
  firstDueNanos,
  newProgress,
  overdue,
  type Progress,
  sendNanos,
  waitNanos,
} from "./timetable.ts";

export const ARRIVAL = "arrival";

type Pattern = Arrival | ConnectionArrival | Script;
type Timetable = Extract<Pattern, { readonly kind: "timetable" }>;
type Paced = Extract<Pattern, { readonly kind: "paced" }>;
type Clock<Timer extends TimerValue> = Pick<
  Effects<Tagged, Timer>,
  "now" | "sample" | "setTimer" | "setTimerAtTick"
>;

interface TimetableLane extends Progress {
  /** When the lane's first request is due. */
  readonly firstNanos: Nanos;
}

/** The scheduler's part of a load generator's state. */
export interface Schedule {
  readonly pattern: Pattern;
  readonly startNanos: Nanos;
  /** No operation starts at or after this time. */
  readonly stopNanos: Nanos;
  /**
   * The gap between arrivals at a fixed rate. It is created once, because samplers are cached by identity.
   */
  readonly gap: Distribution | undefined;
  readonly timetable: TimetableLane[];
  /** How many of the pattern's `moments` have been scheduled or missed. */
  moment: number;
  /** Only for a replay. It describes the call that the `ARRIVAL` timer is set for. */
  readonly cursor?: ReplayCursor;
}

/** The gap between Poisson arrivals, measured in requests. A rate converts it to time. */
const UNIT_GAP: Distribution = { kind: "exponential", mean: 1 };

export function createSchedule(pattern: Pattern, startNanos: Nanos, stopNanos: Nanos): Schedule {
  const schedule = { pattern, startNanos, stopNanos, gap: gapOf(pattern), timetable: [], moment: 0 };
  return pattern.kind === "replay" ? { ...schedule, cursor: createCursor(pattern) } : schedule;
}

function gapOf(pattern: Pattern): Distribution | undefined {
  if (!("perSecond" in pattern) || pattern.kind === "timetable") return undefined;
  const gapNanos = SECOND / pattern.perSecond;
  return pattern.kind === "poisson"
    ? { kind: "exponential", mean: gapNanos }
    : { kind: "constant", value: gapNanos };
}

export function hasStopped({ stopNanos }: Schedule, nowNanos: Nanos): boolean {
  return nowNanos >= stopNanos;
}

// ---- Open loops -------------------------------------------------------------------------------------------

export function isOpenLoop({ pattern: { kind } }: Schedule): boolean {
  return kind === "poisson" || kind === "constantRate" || kind === "moments" || kind === "replay";
}

/** Returns the operation of the replayed call that is due. Call it before `armNextArrival`. */
export function replayedOperation({ pattern, cursor }: Schedule): string | undefined {
  return pattern.kind === "replay" ? pattern.operations[cursor!.operation] : undefined;
}

/** Sets the `ARRIVAL` timer for the start of the load, or for now if the load has already started. */
export function armAtStart({ startNanos }: Schedule, out: Clock<typeof ARRIVAL>): void {
  out.setTimer(ARRIVAL, Math.max(0, startNanos - out.now));
}

/** Sets the `ARRIVAL` timer for the first arrival after `sinceNanos`. */
export function armNextArrival(schedule: Schedule, sinceNanos: Nanos, out: Clock<typeof ARRIVAL>): void {
  const { gap } = schedule;
  if (gap !== undefined) {
    out.setTimer(ARRIVAL, Math.max(0, sinceNanos - out.now) + out.sample(gap));
    return;
  }
  const atNanos = nextArrivalNanos(schedule, sinceNanos, out);
  if (!hasStopped(schedule, atNanos)) out.setTimer(ARRIVAL, Math.max(0, atNanos - out.now));
}

function nextArrivalNanos(schedule: Schedule, sinceNanos: Nanos, out: Clock<never>): Nanos {
  const { pattern, startNanos } = schedule;
  if (pattern.kind === "moments") {
    // A generator that has restarted skips the arrivals that it missed.
    while (startNanos + pattern.atNanos[schedule.moment]! < out.now) schedule.moment++;
    return startNanos + (pattern.atNanos[schedule.moment++] ?? FOREVER);
  }
  if (pattern.kind === "replay") {
    const cursor = schedule.cursor!;
    const hasBooted = cursor.endRow === pattern.firstRow;
    let atNanos: Nanos;
    // A generator that has restarted skips the calls that it missed. A running one sends late calls immediately.
    do atNanos = startNanos + nextCall(pattern, cursor, out);
    while (hasBooted && atNanos < out.now);
    return atNanos;
  }
  if (!("rate" in pattern)) throw new Error(`${pattern.kind} is not an open loop`);
  const requests = pattern.kind === "poisson" ? out.sample(UNIT_GAP) : 1;
  return startNanos + toNanos(momentAfter(pattern.rate, sinceNanos - startNanos, requests));
}

// ---- Lanes ------------------------------------------------------------------------------------------------

/**
 * Sets the first timer of every lane; an open loop has none. `offsetOf` delays the start of a lane of a
 * closed loop or a timetable.
 */
export function startLanes<Timer extends TimerValue>(
  schedule: Schedule,
  timerOf: (lane: number) => Timer,
  out: Clock<Timer>,
  offsetOf: (lane: number) => Nanos = () => 0,
): void {
  const { pattern, startNanos, timetable } = schedule;
  const delayUntil = (atNanos: Nanos): Nanos => Math.max(0, atNanos - out.now);
  switch (pattern.kind) {
    case "closedLoop":
      for (let lane = 0; lane < pattern.clients; lane++)
        out.setTimer(timerOf(lane), delayUntil(startNanos + offsetOf(lane)));
      return;
    case "paced":
      for (let lane = 0; lane < pattern.clients; lane++)
        out.setTimer(timerOf(lane), delayUntil(startNanos) + pacedOffsetNanos(pattern, lane));
      return;
    case "timetable":
      for (let lane = 0; lane < pattern.connections; lane++) {
        const firstNanos =
          firstDueNanos(startNanos, lane, pattern.connections, pattern.threads) + offsetOf(lane);
        timetable.push({ firstNanos, ...newProgress() });
        out.setTimer(timerOf(lane), waitNanos(firstNanos, out));
      }
      return;
    case "script":
      for (const [lane, { atNanos }] of pattern.operations.entries()) {
        // A generator that has restarted does not repeat earlier operations.
        if (startNanos + atNanos >= out.now) out.setTimer(timerOf(lane), delayUntil(startNanos + atNanos));
      }
  }
}

/**
 * Called when a lane's timer fires and the lane starts an operation. For a timetable, returns when the
 * operation was due: its latency counts from then, which avoids coordinated omission.
 */
export function wakeLane(schedule: Schedule, lane: number, nowNanos: Nanos): Nanos | undefined {
  const { pattern } = schedule;
  if (pattern.kind !== "timetable") return undefined;
  const progress = schedule.timetable[lane]!;
  const due = nextDueNanos(schedule, pattern, progress);
  // Records that the lane has fallen behind if the timer fired late.
  sendNanos(progress, due, nowNanos);
  progress.sent++;
  return due;
}

/**
 * Called when a lane's operation has completed. Usually sets the lane's timer and returns undefined. If the
 * lane is behind its timetable, returns when the next operation was due, and the caller starts it
 * immediately. `extraNanos` is added to a closed loop's think time.
 */
export function continueLane<Timer extends TimerValue>(
  schedule: Schedule,
  lane: number,
  timer: Timer,
  out: Clock<Timer>,
  extraNanos: Nanos = 0,
): Nanos | undefined {
  const { pattern, startNanos } = schedule;
  switch (pattern.kind) {
    case "closedLoop":
      out.setTimer(timer, extraNanos + out.sample(pattern.think));
      return undefined;
    case "paced": {
      const { intervalNanos } = pattern;
      out.setTimerAtTick(
        timer,
        intervalNanos,
        (startNanos + pacedOffsetNanos(pattern, lane)) % intervalNanos,
      );
      return undefined;
    }
    case "timetable": {
      const progress = schedule.timetable[lane]!;
      const due = nextDueNanos(schedule, pattern, progress);
      if (due >= FOREVER || hasStopped(schedule, out.now)) return undefined;
      const atNanos = sendNanos(progress, due, out.now);
      // Only a lane that has to wait is delayed by the generator's millisecond timer.
      if (atNanos > out.now) {
        out.setTimer(timer, waitNanos(atNanos, out));
        return undefined;
      }
      progress.sent++;
      return due;
    }
    default:
      return undefined;
  }
}

/** Returns how many requests a lane of a timetable should already have sent; 0 for other patterns. */
export function overdueRequests(schedule: Schedule, lane: number, nowNanos: Nanos): number {
  const { pattern, startNanos, timetable } = schedule;
  if (pattern.kind !== "timetable") return 0;
  const due = nextDueNanos(schedule, pattern, timetable[lane]!);
  const perSecond = rateAt(rateOf(pattern), Math.max(0, due - startNanos));
  if (due >= FOREVER || perSecond === 0) return 0;
  return overdue(due, nowNanos, (pattern.connections * SECOND) / perSecond);
}

function nextDueNanos({ startNanos }: Schedule, pattern: Timetable, lane: TimetableLane): Nanos {
  const { firstNanos, sent } = lane;
  const rate = rateOf(pattern);
  if (typeof rate === "number") return dueNanos(firstNanos, sent, (pattern.connections * SECOND) / rate);
  return startNanos + Math.floor(momentAfter(rate, firstNanos - startNanos, sent * pattern.connections));
}

function rateOf(pattern: Timetable): Rate {
  return "rate" in pattern ? pattern.rate : pattern.perSecond;
}

/** Paced clients are spread evenly over the interval, unless they start together. */
function pacedOffsetNanos({ clients, intervalNanos, together = false }: Paced, lane: number): Nanos {
  return together ? 0 : Math.floor((lane * intervalNanos) / clients);
}
