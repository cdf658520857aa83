/** Learns the time scale of a system from the timers that it sets in a short run without faults. */

import type { Case } from "../../../models/system/fuzz/case.ts";
import type { Draw } from "../../../models/system/fuzz/draw.ts";
import type { FuzzTarget } from "../../../models/system/system.ts";
import type { Process } from "../../../sim/processes/process.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import { lastRequestAt } from "../run-case.ts";
import { STOP, trialRun } from "./trial-run.ts";

const REQUESTS_MAX = 6;
const STEPS_MAX = 300;
/** Ordinary faults already last longer than the shorter timers, and the longer ones are housekeeping. */
const [SHORTEST_NANOS, LONGEST_NANOS] = [MILLISECOND, 300 * SECOND];

interface Timer {
  readonly nanos: Nanos;
  readonly isClients: boolean;
}

export interface TimeScale<Subject extends Case> {
  /** The length of one timeout for a run, or undefined if the system sets no timer. */
  readonly scaleNanos: Nanos | undefined;
  /** The case that repeats the short run, if the system threw an exception in it. */
  readonly throwingCase?: Subject | undefined;
}

export function drawTimeScale<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  draw: Draw,
): TimeScale<Subject> {
  const brief = { ...subject, costs: false, requests: subject.requests.slice(0, REQUESTS_MAX) };
  const untilNanos = lastRequestAt(system, brief) + 10 * MILLISECOND;
  const { timers, hasThrown } = timersOf(system, brief, untilNanos);
  return {
    scaleNanos: drawTimeout(
      timers.filter(({ nanos }) => nanos <= LONGEST_NANOS),
      draw,
    ),
    // A case runs at least until its `healNanos`.
    throwingCase: hasThrown ? { ...brief, healNanos: untilNanos } : undefined,
  };
}

function drawTimeout(timers: readonly Timer[], draw: Draw): Nanos | undefined {
  if (timers.length === 0) return undefined;
  // The servers' longest timer is usually their failure detector.
  const longest = timers.toSorted(
    (a, b) => Number(a.isClients) - Number(b.isClients) || b.nanos - a.nanos,
  )[0]!;
  const { nanos } = draw.chance(0.75) ? longest : draw.pick(timers);
  // A detector may also count the ticks of a shorter timer.
  return Math.max(SHORTEST_NANOS, draw.chance(0.12) ? draw.spread(nanos, 10 * nanos) : nanos);
}

/** Returns the longest delay of each kind of timer. */
function timersOf<Subject extends Case>(
  system: FuzzTarget<Subject>,
  brief: Subject,
  untilNanos: Nanos,
): { readonly timers: readonly Timer[]; readonly hasThrown: boolean } {
  const startUpNanos = system.fuzz.startUpOf(brief);
  return trialRun(system, brief, { untilNanos }, ({ simulation }, guard) => {
    const longest = new Map<string, Timer>();
    let steps = 0;
    const noteTimers = guard(({ role, timers }: Process): void => {
      const isClients = role === "client";
      for (const { name, live, sync, atNanos } of timers.values()) {
        // A client's named timers begin its operations, and its numbered ones belong to them.
        if (!live || sync || (isClients && typeof name !== "number")) continue;
        const kind = `${role} ${typeof name === "number" ? "" : name.replaceAll(/\d+/g, "")}`;
        const nanos = atNanos - simulation.nowNanos;
        if (nanos > (longest.get(kind)?.nanos ?? 0)) longest.set(kind, { nanos, isClients });
      }
    });
    simulation.followAllSteps({
      step(process, _trigger, out, run) {
        run(out);
        noteTimers(process);
        if (simulation.nowNanos >= startUpNanos && ++steps > STEPS_MAX) throw STOP;
      },
      crash: (_, run) => run(),
    });
    return { result: (hasThrown) => ({ timers: [...longest.values()], hasThrown }) };
  });
}
