/** Garbage collection in the fuzzed systems. Its times are short, so that trims overtake ordinary operations. */

import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { RequestError } from "../../boki/client/log-api.ts";
import { type CollectionSettings, withCollection } from "../../functions/collection-settings.ts";
import { sequentialRole } from "../../system/coroutines.ts";
import type { Deployment } from "../../system/definition.ts";
import { now, recall, remember, type Step, sleep } from "../../system/requests.ts";
import { count, time, type ValuesOf } from "../../system/settings.ts";
import { onLog } from "../queue/log.ts";
import { type RoleMemory, rolesOf, runRound } from "./round.ts";

export const FUZZED_COLLECTION = {
  collectors: count(0, "Number of garbage collectors. 0 disables collection.", {
    max: 16,
    fuzzValues: [0, 0, 0, 1, 2],
  }),
  collectEvery: time(10 * MILLISECOND, "Shortest pause between two rounds of garbage collection.", {
    min: MILLISECOND,
    fuzzValues: [2 * MILLISECOND, 20 * MILLISECOND],
  }),
};

export function fuzzedCollection(
  { collectors, collectEvery }: ValuesOf<typeof FUZZED_COLLECTION>,
  bug: string | undefined,
): CollectionSettings | undefined {
  if (collectors === 0) return undefined;
  return {
    objects: true,
    workflows: true,
    collectors,
    everyNanos: collectEvery,
    checkpointRecords: 2,
    checkpointAfterNanos: 2 * collectEvery,
    reportEveryNanos: 0,
    snapshotLifetimeNanos: 0,
    executionLifetimeNanos: 0,
    bug,
  };
}

export interface CollectedLog {
  readonly log: number;
  readonly requestTimeoutNanos: Nanos;
  readonly collection: CollectionSettings | undefined;
}

/** Adds the controller and the collectors to a system on the single-process log. */
export function addCollectors(add: Deployment<unknown>["add"], topology: CollectedLog): void {
  for (const initial of topology.collection ? rolesOf(topology.collection) : [])
    add("collector", { machine: sequentialRole(collectOnce), config: { topology, initial } });
}

function* collectOnce({ topology, initial }: { topology: CollectedLog; initial: RoleMemory }): Step<void> {
  // Most operations of a case come early, and its faults can last for a minute.
  yield* sleep(Math.max(topology.collection!.everyNanos, Math.floor((yield* now()) / 50)));
  const round = withCollection(topology.collection, runRound((yield* recall<RoleMemory>()) ?? initial));
  try {
    yield* remember(yield* onLog(topology, round));
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    yield* remember(undefined);
  }
}
