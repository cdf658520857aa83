import type { Simulation } from "../../../sim/simulation.ts";
import type { Bytes } from "../../../sim/units.ts";
import type { StorageState } from "../storage/state.ts";

/** See `ResultSections.logSize`. A storage node that has crashed no longer knows what its disk holds. */
export function logSizeOf(simulation: Simulation, replicas: number): () => Bytes | null {
  const storages = simulation.processes.filter(({ role }) => role === "storage");
  return () => {
    if (storages.some(({ up, boots }) => !up || boots > 1)) return null;
    let bytes = 0;
    for (const { address } of storages)
      for (const log of (simulation.stateOf(address) as StorageState).logs.values())
        bytes += log.flushedBytes - (log.reclaimedBytes ?? 0);
    return Math.round(bytes / replicas);
  };
}
