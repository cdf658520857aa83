/**
 * Finds the operations that wait forever because a fault dropped a message (docs/guides/faults.md, "Message loss
 * and packet loss").
 *
 * The age of a pending operation does not show this: a timeout may still end an old one, and a young one may
 * have lost its reply already. The run therefore continues until its pending operations have ended. If some do
 * not, a control run without the dropped messages shows whether they have another cause, such as a crash.
 */

import type { Running } from "../../models/system/run/running.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { Fault } from "../../sim/faults/fault.ts";
import type { FaultLog } from "../../sim/faults/injector.ts";
import type { OperationId } from "../../sim/machine.ts";
import { groupBy } from "../../sim/structures/group-by.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../sim/units.ts";

/** The operations of one replication that dropped messages left waiting. */
export interface BlockedOperations {
  /** The positions in the plan of the faults that dropped messages. */
  readonly faults: readonly number[];
  readonly counts: Readonly<Record<string, number>>;
  /** How long after the end of the run they were still waiting. */
  readonly followedNanos: Nanos;
}

/** A run that has reached the end of its measurement. */
export interface EndedRun {
  readonly running: Running;
  readonly faultLog: FaultLog;
  /** Returns the pending operations whose caller a fault has killed. */
  readonly killed: () => ReadonlySet<OperationId>;
}

interface Waiting {
  readonly operation: OperationId;
  readonly name: string;
  readonly startNanos: Nanos;
}

/** An operation that still waits this long after the end has no timeout of any usual length. */
const FOLLOW_NANOS_MAX: Nanos = 120 * SECOND;
/**
 * Loops and heartbeats can make that wait expensive. After this time, which exceeds the logs' default timeouts,
 * it may take only as many events as the run itself, or `FOLLOW_EVENTS` if that is more.
 */
const FOLLOW_NANOS_MIN: Nanos = 15 * SECOND;
const FOLLOW_EVENTS: number = 1_000_000;
/**
 * The load continues at first, because some protocols notice a lost message only when a later one arrives. It
 * then stops, because a blocked system would build up an ever longer backlog.
 */
const LOAD_NANOS: Nanos = 500 * MILLISECOND;
const STEP_NANOS_MAX: Nanos = 5 * SECOND;

const drops = (fault: Fault): boolean =>
  fault.kind === "link" && (fault.rule.lossShare ?? 0) + (fault.rule.corruptShare ?? 0) > 0;

export function dropsMessages({ faults: { plan } }: AnyScenario): boolean {
  return [...plan.timed, ...(plan.repeated ?? [])].some(({ fault }) => drops(fault));
}

/**
 * Call it at the end of the measurement. It returns a function that continues the simulation, and must
 * therefore be called after everything else has been read from the run. `runControl` runs another scenario
 * with the same seed until a simulation time.
 */
export function watchBlocked(
  scenario: AnyScenario,
  run: EndedRun,
  runControl: (control: AnyScenario, untilNanos: Nanos) => EndedRun,
): () => BlockedOperations | undefined {
  const { faultLog, running } = run;
  const { simulation } = running;
  const endNanos = simulation.nowNanos;
  const dropping = faultLog.periods.filter(({ fault }, i) => drops(fault) && !faultLog.isUntouched(i));
  const pending = dropping.length === 0 ? [] : pendingIn(run);
  return () => {
    const waiting = follow(run, pending);
    if (waiting.length === 0) return undefined;
    const control = runControl(withoutDrops(scenario), endNanos);
    // The two runs differ in timing, so another cause blocks their operations at slightly different times.
    const marginNanos = Math.max(0, ...simulation.recorder.results().map(({ maxNanos }) => maxNanos));
    const anyway = groupBy(follow(control, pendingIn(control)), ({ name }) => name);
    const counts = [...groupBy(waiting, ({ name }) => name)].flatMap(([name, own]) => {
      const firstNanos = (anyway.get(name) ?? []).reduce(
        (min, each) => Math.min(min, each.startNanos),
        Infinity,
      );
      const count = own.filter(({ startNanos }) => startNanos + marginNanos < firstNanos).length;
      return count === 0 ? [] : [[name, count] as const];
    });
    if (counts.length === 0) return undefined;
    return {
      faults: [...new Set(dropping.map(({ index }) => index))],
      counts: Object.fromEntries(counts),
      followedNanos: simulation.nowNanos - endNanos,
    };
  };
}

const pendingIn = ({ running }: EndedRun): Waiting[] => running.simulation.recorder.pending();

/** Continues a run until these operations have ended, within limits. Returns those that still wait. */
function follow({ running, killed }: EndedRun, pending: readonly Waiting[]): readonly Waiting[] {
  const { simulation, loopingSince } = running;
  const fromNanos = simulation.nowNanos;
  const eventsMax = simulation.events + Math.max(FOLLOW_EVENTS, simulation.events);
  simulation.endSeries();
  let waiting = pending;
  for (let stepNanos = MILLISECOND; waiting.length > 0; stepNanos = Math.min(STEP_NANOS_MAX, 2 * stepNanos)) {
    const followedNanos = simulation.nowNanos - fromNanos;
    if (followedNanos >= (simulation.events < eventsMax ? FOLLOW_NANOS_MAX : FOLLOW_NANOS_MIN)) break;
    if (followedNanos >= LOAD_NANOS) running.stopLoad?.();
    try {
      simulation.run(Math.min(fromNanos + FOLLOW_NANOS_MAX, simulation.nowNanos + stepNanos));
    } catch {
      // User code that throws after the end of the run must not fail a run that has already succeeded.
      return [];
    }
    const open = new Set(simulation.recorder.pending().map(({ operation }) => operation));
    // A call that loops by design has no end, but it is not waiting if it has begun another round.
    const excused = new Set([...killed(), ...(loopingSince?.(fromNanos) ?? [])]);
    waiting = waiting.filter(({ operation }) => open.has(operation) && !excused.has(operation));
  }
  return waiting;
}

/** Keeps every fault in its place, so that the others make the same random choices. */
function withoutDrops(scenario: AnyScenario): AnyScenario {
  const { plan } = scenario.faults;
  const harmless = <Entry extends { readonly fault: Fault }>(entry: Entry): Entry =>
    drops(entry.fault) ? { ...entry, fault: { ...entry.fault, rule: {} } } : entry;
  const timed = plan.timed.map(harmless);
  const repeated = plan.repeated?.map(harmless) ?? [];
  return { ...scenario, check: false, faults: { ...scenario.faults, plan: { ...plan, timed, repeated } } };
}
