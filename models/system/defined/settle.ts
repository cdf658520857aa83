/** How long `run` and `fuzz` wait for a `defineSystem` value to settle before they check liveness. */

import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import { type Nanos, SECOND } from "../../../sim/units.ts";
import type { AnyDefinition } from "../definition.ts";
import { describeWait, pendingIn, settle, staysSettled } from "../fuzz/settling.ts";
import { predicatesOf } from "../invariant-forms.ts";
import { type Warning, warning } from "../run/warning.ts";
import { HAS_SETTLED } from "./checker.ts";
import type { SystemDeployment } from "./deployment.ts";

const OPERATIONS_NANOS: Nanos = 30 * SECOND;
/** Background work may need several retries. */
const BACKGROUND_NANOS: Nanos = 1_000 * SECOND;
/** A system that retries forever would make the full wait slow, so a run also limits its number of events. */
const EVENTS_MIN = 500_000;
/** An overloaded system can need several times the events of the run to work off its backlog. */
const BACKLOG_FACTOR = 10;

export const hasEventually = ({ invariants }: AnyDefinition): boolean =>
  predicatesOf(invariants).some(([, { form }]) => form === "eventually");

export const settleNanosOf = (system: AnyDefinition): Nanos =>
  system.hasSettled !== undefined || hasEventually(system) ? BACKGROUND_NANOS : OPERATIONS_NANOS;

/**
 * Returns how long a settled system is watched, so that `eventually` means what it does in an exploration.
 * Built-in systems are explored, and do not pay for this.
 */
export const confirmationOf = (
  system: AnyDefinition,
  isThorough: boolean,
): { readonly confirmEvents?: number } =>
  system.isUserDefined === true && hasEventually(system)
    ? { confirmEvents: isThorough ? 50_000 : 1_000 }
    : {};

/**
 * Stops the load of a measured run and continues until the system has settled. Returns a warning if it did
 * not, unless a violation will say so. `quietNanos` is infinite if a fault never ends.
 */
export function settleRun(
  system: AnyDefinition,
  { simulation, stopLoad, unsettled }: SystemDeployment,
  quietNanos: Nanos,
  periods: readonly FaultPeriod[],
): Warning[] {
  const { nowNanos: endNanos, events } = simulation;
  const heals = Number.isFinite(quietNanos);
  const waitNanos = heals ? Math.max(0, quietNanos - endNanos) : 0;
  const hasSettled = (): boolean =>
    simulation.nowNanos >= endNanos + waitNanos &&
    pendingIn(simulation, periods).length === 0 &&
    unsettled().length === 0;
  stopLoad();
  simulation.periods.endSeries();
  const limits = {
    settleNanos: waitNanos + settleNanosOf(system),
    settleEvents: events + Math.max(EVENTS_MIN, heals ? BACKLOG_FACTOR * events : 0),
    hasSettled,
    ...(heals && confirmationOf(system, true)),
  };
  if (hasSettled() || settle(simulation, endNanos, limits, periods) !== undefined)
    staysSettled(simulation, limits, periods);
  const conditions = unsettled();
  if (simulation.nowNanos >= quietNanos) {
    const wait = describeWait(simulation.nowNanos - quietNanos);
    return conditions.includes(HAS_SETTLED)
      ? [warning("unsettled", "", `${HAS_SETTLED} was still false ${wait}.`)]
      : [];
  }
  if (conditions.length === 0) return [];
  const names = conditions.join(", ");
  const text = `Liveness is undecided, because a fault had not ended. Still false: ${names}.`;
  return [warning("undecidedLiveness", names, text)];
}
