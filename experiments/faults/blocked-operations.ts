/**
 * Finds the operations that wait forever because a fault dropped a message (docs/guides/faults.md, "Message loss
 * and packet loss").
 *
 * The age of a pending operation does not show this: a timeout may still end an old one, and a young one may
 * have lost its reply already. The run therefore continues until its pending operations have ended. If some do
 * not, a control run without the dropped messages shows whether they have another cause, such as a crash.
 */

import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { Fault } from "../../sim/faults/fault.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { type EndedRun, type FollowEffort, follow } from "./follow.ts";
import type { Pending } from "./pending-operations.ts";

/** The operations of one replication that dropped messages left waiting. */
export interface BlockedOperations {
  /** The positions in the plan of the faults that dropped messages. */
  readonly faults: readonly number[];
  readonly counts: Readonly<Record<string, number>>;
  /** How long after the end of the run they were still waiting. */
  readonly followedNanos: Nanos;
}

/** Follows operations for longer than the logs' default timeouts, however expensive that is. */
const EFFORT: FollowEffort = { nanosMin: 15 * SECOND, events: 1_000_000 };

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
    const waiting = follow(run, pending, EFFORT);
    if (waiting.length === 0) return undefined;
    const control = runControl(withoutDrops(scenario), endNanos);
    // The two runs differ in timing, so another cause blocks their operations at slightly different times.
    const marginNanos = Math.max(0, ...simulation.recorder.results().map(({ maxNanos }) => maxNanos));
    const anyway = Map.groupBy(follow(control, pendingIn(control), EFFORT), ({ name }) => name);
    const counts = [...Map.groupBy(waiting, ({ name }) => name)].flatMap(([name, own]) => {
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

const pendingIn = ({ running }: EndedRun): Pending => running.simulation.recorder.pending();

/** Keeps every fault in its place, so that the others make the same random choices. */
function withoutDrops(scenario: AnyScenario): AnyScenario {
  const { plan } = scenario.faults;
  const harmless = <Entry extends { readonly fault: Fault }>(entry: Entry): Entry =>
    drops(entry.fault) ? { ...entry, fault: { ...entry.fault, rule: {} } } : entry;
  const timed = plan.timed.map(harmless);
  const repeated = plan.repeated?.map(harmless) ?? [];
  return { ...scenario, check: false, faults: { ...scenario.faults, plan: { ...plan, timed, repeated } } };
}
