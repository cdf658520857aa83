/** Checks one run of a `defineSystem` value against its declared invariants and its `check` callback. */

import { violationOfPrefix } from "../../../sim/explore/history-prefix.ts";
import type { Address } from "../../../sim/machine.ts";
import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { AnyDefinition, RunView } from "../definition.ts";
import { describeWait } from "../fuzz/settling.ts";
import {
  descriptionsOf,
  type LiveProcesses,
  predicatesOf,
  type Roles,
  type Situation,
  type StateInvariant,
  situationsOf,
  violationIn,
} from "../invariant-forms.ts";
import { type InvariantMonitor, monitorInvariants, UNDECIDED_CHECKS } from "../invariants.ts";
import { expectNoDates } from "../user-code/user-code-error.ts";

/** Returns the read access that checks have to a deployment. All processes must have been added. */
export function viewOf<Values, Topology>(
  simulation: Pick<Simulation, "processes" | "isUp" | "stateOf">,
  settings: Values,
  topology: Topology,
): RunView<Values, Topology> {
  const members = new Map<string, readonly Address[]>();
  const nameOf = (address: Address): string => simulation.processes[address]?.name ?? `address ${address}`;
  const liveIn = (role: string) => {
    if (!members.has(role)) members.set(role, addressesOf(simulation, [role]));
    return members
      .get(role)!
      .filter((address) => simulation.isUp(address))
      .map((address) => ({ name: nameOf(address), address, state: simulation.stateOf(address) }));
  };
  return {
    settings,
    topology,
    nameOf,
    stateOf: (address) => simulation.stateOf(address),
    processesOf: <R extends Roles>(roles: R) =>
      Object.fromEntries(Object.keys(roles).map((role) => [role, liveIn(role)])) as never as LiveProcesses<R>,
  };
}

type View = RunView<Readonly<Record<string, unknown>>, unknown>;

/**
 * Creates the monitor of a simulation that has not started yet. Faults and load have stopped at `quietNanos`.
 * A run that ends before then cannot violate an `eventually` invariant.
 */
export function monitorDefinition(
  system: AnyDefinition,
  simulation: Simulation,
  view: View,
  quietNanos: Nanos,
): InvariantMonitor {
  const declared = predicatesOf(system.invariants);
  return monitorInvariants(descriptionsOf(system.invariants), ({ report }) => {
    const reportViolation = (name: string, message: string) => report(name, simulation.nowNanos, message);
    for (const [name, invariant] of declared)
      if (invariant.form === "always") watchAlways(name, invariant, simulation, view, reportViolation);
    const crashNanos = new Map<Address, Nanos>();
    simulation.followLifecycle((event, addresses) => {
      if (event === "crash") for (const address of addresses) crashNanos.set(address, simulation.nowNanos);
    });
    const hasCrashedSince = ({ process, timeNanos }: HistoryEvent): boolean =>
      (crashNanos.get(process) ?? -1) >= timeNanos;
    const checks = system.check?.({
      ...view,
      reportViolation,
      reportUndecided: () => simulation.recorder.count(UNDECIDED_CHECKS, 1),
    });
    return {
      observe: (at, observation, nowNanos) => checks?.observe?.(at, observation, nowNanos),
      finish(nowNanos) {
        if (system.isUserDefined === true) expectNoDates(simulation);
        const { history } = simulation.recorder;
        for (const [name, invariant] of declared) {
          if (invariant.form === "history") {
            const check = (events: readonly HistoryEvent[]) =>
              violationIn(invariant.holds(events, view.nameOf));
            const message = violationOfPrefix({ check }, history, hasCrashedSince);
            if (message !== undefined) reportViolation(name, message);
          } else if (invariant.form === "eventually" && nowNanos >= quietNanos) {
            const message = evaluate(invariant, view);
            if (message !== undefined)
              reportViolation(name, `${message} (${describeWait(nowNanos - quietNanos)})`);
          }
        }
        checks?.finish?.(history, nowNanos);
      },
    };
  });
}

/** Stands for the `hasSettled` callback in a list of liveness conditions. No invariant can have this name. */
export const HAS_SETTLED = "hasSettled()";

/** Returns the liveness conditions that are false now: `HAS_SETTLED` and the `eventually` invariants. */
export const unsettledIn = (system: AnyDefinition, view: View): string[] => [
  ...((system.hasSettled?.(view) ?? true) ? [] : [HAS_SETTLED]),
  ...predicatesOf(system.invariants)
    .filter(([, each]) => each.form === "eventually" && evaluate(each, view) !== undefined)
    .map(([name]) => name),
];

/** Reports each change from true to false, so that a violation that persists is reported once. */
function watchAlways(
  name: string,
  invariant: StateInvariant,
  simulation: Simulation,
  view: View,
  report: (name: string, message: string) => void,
): void {
  let held = true;
  followRoles(simulation, invariant.roles, (event, address) => {
    const message = evaluate(invariant, view);
    if (held && message !== undefined) report(name, `${message} (after ${event} of ${view.nameOf(address)})`);
    held = message === undefined;
  });
}

/** Returns the names of the `sometimes` situations that the run has reached. The set grows as it continues. */
export function watchSituations(
  system: AnyDefinition,
  simulation: Simulation,
  view: View,
): ReadonlySet<string> {
  const reached = new Set<string>();
  for (const [name, situation] of situationsOf(system.invariants))
    followRoles(simulation, situation.roles, () => {
      if (!reached.has(name) && isReached(situation, view)) reached.add(name);
    });
  return reached;
}

export const isReached = ({ roles, holds }: Situation, view: View): boolean => holds(view.processesOf(roles));

/** Calls `check` whenever a process of the roles steps, starts or crashes. */
function followRoles(
  simulation: Simulation,
  roles: Roles,
  check: (event: string, address: Address) => void,
): void {
  const read = new Set(addressesOf(simulation, Object.keys(roles)));
  for (const address of read)
    simulation.followSteps(address, { before() {}, after: () => check("a step", address) });
  simulation.followLifecycle((event, addresses) => {
    const address = addresses.find((each) => read.has(each));
    if (address !== undefined) check(`the ${event}`, address);
  });
}

const addressesOf = ({ processes }: Pick<Simulation, "processes">, roles: readonly string[]): Address[] =>
  processes.filter(({ role }) => roles.includes(role)).map(({ address }) => address);

/** Returns the message of the violation, or undefined if the invariant holds. */
export const evaluate = ({ roles, holds }: StateInvariant, view: View): string | undefined =>
  violationIn(holds(view.processesOf(roles)));
