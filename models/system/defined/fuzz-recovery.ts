/** The goals of the recovery check for a `defineSystem` value that declares `mustRecover`. */

import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import { type Nanos, SECOND } from "../../../sim/units.ts";
import type { AnyDefinition } from "../definition.ts";
import { kindsInjected } from "../fuzz/fault-kinds.ts";
import type { Goal, Probe, Recovery } from "../fuzz/recovery.ts";
import { pendingIn } from "../fuzz/settling.ts";
import { viewOf } from "./checker.ts";
import { probeTimer } from "./client.ts";
import type { SystemDeployment } from "./deployment.ts";
import type { DefinedCase } from "./fuzz-case.ts";

const WITHIN_NANOS: Nanos = 30 * SECOND;
/** An operation of a library sends hundreds of requests, and one timeout on a slow network makes it start again. */
const LIBRARY_NANOS: Nanos = 300 * SECOND;
/** Without a stated limit, a system may need this many periods of its longest setting, such as a timeout. */
const PERIODS = 6;

type Deployment = Pick<SystemDeployment, "simulation" | "clients" | "topology">;

export function recoveryOf(
  system: AnyDefinition,
  settings: DefinedCase["settings"],
  deployment: Deployment,
  periods: readonly FaultPeriod[],
  meanLatencyNanos: Nanos,
): Recovery | undefined {
  const { simulation, clients, topology } = deployment;
  const client = clients.find((each) => simulation.isUp(each));
  if (client === undefined || !isTolerated(system, settings, deployment, periods)) return undefined;
  const times = Object.keys(settings).filter((name) => system.settings[name]?.kind === "time");
  const {
    withinNanos = Math.max(
      system.recoveryGoals ? LIBRARY_NANOS : WITHIN_NANOS,
      ...times.map((name) => PERIODS * (settings[name] as Nanos)),
    ),
    operations = Object.keys(system.operations),
  } = system.mustRecover!;
  const probeOf = (operation: string): Probe => ({
    operations: [operation],
    send: () =>
      simulation.timers.arm(simulation.processes[client]!, probeTimer(operation), simulation.nowNanos),
    isPending: () => pendingIn(simulation, periods).length > 0,
  });
  const view = viewOf(simulation, settings, topology);
  const { history } = simulation.recorder;
  const goals = [
    ...operations.map((name): Goal => ({ rule: "recovery", probe: probeOf(name) })),
    ...(system.recoveryGoals?.({ ...view, history, probeOf }) ?? []),
  ];
  return { withinNanos, goals, isPossible: () => system.canRecover?.(view, meanLatencyNanos) ?? true };
}

/** Whether the system claims to survive the faults that occurred. A case file can exceed its fault model. */
function isTolerated(
  system: AnyDefinition,
  settings: DefinedCase["settings"],
  { simulation: { processes } }: Deployment,
  periods: readonly FaultPeriod[],
): boolean {
  if (!system.faults?.diskCorruption && [...kindsInjected(periods)].includes("diskCorruption")) return false;
  const crashes = periods.filter(({ fault }) => fault.kind === "crash");
  if (crashes.some(({ fault }) => "disk" in fault && fault.disk === "lost")) return false;
  const crashed = processes.filter(
    ({ name, role }) =>
      role !== "client" && crashes.some(({ fault, struck }) => (fault.of.names ?? struck).includes(name)),
  );
  const fits = (some: typeof crashed, limits: Readonly<Record<string, number>> = {}): boolean =>
    some.every(({ role }) => some.filter((each) => each.role === role).length <= (limits[role] ?? 0));
  return (
    fits(crashed, system.mayCrash?.(settings)) &&
    fits(
      crashed.filter(({ up }) => !up),
      system.mayStayDown?.(settings),
    )
  );
}
