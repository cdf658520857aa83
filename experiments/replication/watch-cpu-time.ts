/** Measures the CPU time of one replication by kind of work. */

import type { Running } from "../../models/system/run/running.ts";
import { CPU_KINDS } from "../../sim/cpu-kinds.ts";
import { CpuAccount } from "../../sim/hosts/cpu-account.ts";
import { sum } from "../../sim/metrics/sum.ts";
import type { Nanos } from "../../sim/units.ts";

/** The CPU time of a group of hosts. @internal */
export interface GroupCpuTime {
  readonly hosts: string;
  readonly windowNanos: Nanos;
  /** In the order of `CPU_KINDS`. */
  readonly busyNanos: readonly number[];
}

/**
 * Call it before the simulation starts. Returns a function that reads the CPU time of the measured period, or
 * undefined if the system does not label its costs.
 */
export function watchCpuTime(running: Running): ((windowNanos: Nanos) => GroupCpuTime[]) | undefined {
  const groups = running.hostGroups?.();
  if (groups === undefined) return undefined;
  for (const { hosts } of groups) for (const host of hosts) host.cpuAccount = new CpuAccount(host);
  return (windowNanos) =>
    groups.map(({ name, hosts }) => {
      const splits = hosts.map(({ cpuAccount }) => cpuAccount!.counts(running.simulation.nowNanos));
      // A kind that has only received the rounding of other costs can be slightly negative.
      const busyNanos = CPU_KINDS.map((_, kind) =>
        Math.max(0, Math.round(sum(splits.map((split) => split[kind]!)))),
      );
      return { hosts: name, windowNanos, busyNanos };
    });
}
