/**
 * Tracks the function processes that have outlived their engine. A paused or busy process goes on until it notices
 * the crash, and by then a new engine may use the same IDs for other workers, calls and files.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Observation } from "../protocol/observations.ts";

export interface Orphans {
  observe(observation: Observation): void;
  /** The processes whose observations concern an earlier engine. */
  readonly processes: ReadonlySet<Address>;
}

export function createOrphans(): Orphans {
  /** The processes that have connected to each node's engine. */
  const connected = new Map<number, Set<Address>>();
  const processes = new Set<Address>();
  return {
    processes,
    observe(seen) {
      if (seen.kind === "engineStarted") {
        for (const process of connected.get(seen.node) ?? []) processes.add(process);
        connected.set(seen.node, new Set());
      } else if (seen.kind === "workerConnected") {
        connected.get(seen.node)?.add(seen.process);
        processes.delete(seen.process);
      }
    },
  };
}
