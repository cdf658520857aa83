/** Finds the rows of a fault matrix: one representative of each role of a deployment. */

import { systemOf } from "../../models/registry.ts";
import type { FaultRole } from "../../models/system/fault-roles.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import type { Nanos } from "../../sim/units.ts";
import { isClient } from "../faults/callers.ts";
import { buildReplication } from "./build.ts";

export interface FaultRow extends FaultRole {
  readonly hasDisk: boolean;
  readonly canCrash: boolean;
}

export interface RowsTask {
  /** The scenario without faults. */
  readonly scenario: AnyScenario;
  readonly seed: number;
  readonly atNanos: Nanos;
}

/** Runs the scenario until the fault would begin, to see which processes hold each role and which are idle. */
export function faultRows({ scenario, seed, atNanos }: RowsTask): FaultRow[] {
  const { rowsOf, dynamic = [], neverCrashing = [] } = systemOf(scenario).faultRoles?.(scenario) ?? {};
  const { running } = buildReplication({ scenario, seed, replication: 0, mode: "fast" });
  const { simulation, startUpNanos } = running;
  const steps = simulation.processes.map(() => 0);
  simulation.followAllSteps({
    step({ address }, _, out, run) {
      if (simulation.nowNanos > startUpNanos + scenario.warmupNanos) steps[address]!++;
      run(out);
    },
    crash: (_, run) => run(),
  });
  simulation.start();
  simulation.run(startUpNanos + atNanos);
  // A process counts for its most specific role, so that the leader does not also represent the voters.
  const holders = dynamic
    .map((role) => ({ role, addresses: running.holdersOf(role) }))
    .sort((a, b) => a.addresses.length - b.addresses.length);
  const divided = new Set(
    holders.flatMap(({ addresses }) => addresses.map((each) => simulation.processes[each]!.role)),
  );
  const rows = simulation.processes.flatMap(({ name, role, address, host }) => {
    if (role === "client" || isClient(name)) return [];
    const held = holders.find(({ addresses }) => addresses.includes(address))?.role;
    const own = (held === undefined && rowsOf?.({ name, role })) || [
      { role: held ?? (divided.has(role) ? `other ${role}` : role), target: name },
    ];
    return own.map((row) => ({
      ...row,
      steps: steps[address]!,
      hasDisk: host.disk !== undefined,
      canCrash: !neverCrashing.includes(name),
    }));
  });
  const rank = ({ role }: FaultRow): number =>
    dynamic.includes(role) ? dynamic.indexOf(role) : dynamic.length;
  return [...Map.groupBy(rows, ({ role }) => role).values()].map(firstBusy).sort((a, b) => rank(a) - rank(b));
}

/** A fault of a spare or of an idle worker would make its whole role look harmless. */
function firstBusy(rows: readonly (FaultRow & { readonly steps: number })[]): FaultRow {
  const most = rows.reduce((count, { steps }) => Math.max(count, steps), 0);
  return rows.find(({ steps }) => 2 * steps >= most)!;
}
