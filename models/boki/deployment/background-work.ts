/** The work that Boki does after it has acknowledged an append. */

import type { Simulation } from "../../../sim/simulation.ts";
import { SECOND } from "../../../sim/units.ts";
import type { BackgroundQueue, BackgroundServer, BackgroundWork } from "../../system/run/background-work.ts";
import { orderedCount } from "../storage/shards.ts";
import { type StorageState, unflushedRecords } from "../storage/state.ts";
import { COSTS } from "./costs.ts";

type Costs = Readonly<Partial<Record<string, number>>>;

export const flushWork = (simulation: Simulation, costs: Costs): BackgroundWork[] => [
  ...flushThreads(simulation, costs),
  ...unflushedQueues(simulation),
];

/** Returns the unflushed records of each storage node. They pile up at any load if the disk rejects writes. */
function unflushedQueues(simulation: Simulation): BackgroundQueue[] {
  return simulation.processes
    .filter(({ role }) => role === "storage")
    .map(({ name, address }) => ({
      kind: "queue",
      name: `${name}/flush`,
      onlyAfterFault: true,
      sample() {
        const state = simulation.stateOf(address) as StorageState | undefined;
        return { waiting: state === undefined ? 0 : unflushedRecords(state) };
      },
    }));
}

/**
 * Returns the flush thread of each storage node. The thread takes all unflushed records in one step, so its
 * queue never has more than one job. The demand leaves out the host's noise and contention, and is therefore
 * a lower bound.
 */
function flushThreads(
  simulation: Simulation,
  { flushRecord = COSTS.flushRecord }: Costs,
): BackgroundServer[] {
  if (flushRecord === 0) return [];
  return simulation.processes
    .filter(({ role }) => role === "storage")
    .map(({ name, address }) => ({
      kind: "server",
      name: `${name}/flush`,
      unitsPerSecond: SECOND / flushRecord,
      demandNanos() {
        const state = simulation.stateOf(address) as StorageState | undefined;
        let records = 0;
        for (const log of state?.logs.values() ?? []) records += orderedCount(log);
        return records * flushRecord;
      },
    }));
}
