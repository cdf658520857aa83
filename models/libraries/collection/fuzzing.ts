/** Garbage collection in the fuzzed systems. Its times are short, so that trims overtake ordinary operations. */

import { sum } from "../../../sim/metrics/sum.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { LogError, RequestError } from "../../boki/client/log-api.ts";
import { TAG_ALL } from "../../boki/protocol/identifiers.ts";
import { type CollectionSettings, withCollection } from "../../functions/collection-settings.ts";
import { sequentialRole } from "../../system/coroutines.ts";
import type { Deployment, SettledRun } from "../../system/definition.ts";
import type { Goal } from "../../system/fuzz/recovery.ts";
import { now, recall, remember, type Step, sleep } from "../../system/requests.ts";
import { count, time, type ValuesOf } from "../../system/settings.ts";
import { FIRST, type FuzzLogState, onLog } from "../queue/log.ts";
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
export function addCollectors(
  add: Deployment<unknown>["add"],
  topology: CollectedLog,
  controllers = 1,
): void {
  if (topology.collection === undefined) return;
  const roles = rolesOf(topology.collection);
  for (const initial of [...roles, ...Array<RoleMemory>(controllers - 1).fill(roles[0]!)])
    add("collector", { machine: sequentialRole(collectOnce), config: { topology, initial } });
}

interface Memory {
  /** A failed round loses it. */
  readonly role?: RoleMemory;
  readonly timeouts: number;
}

function* collectOnce({ topology, initial }: { topology: CollectedLog; initial: RoleMemory }): Step<void> {
  // Most operations of a case come early, and its faults can last for a minute.
  yield* sleep(Math.max(topology.collection!.everyNanos, Math.floor((yield* now()) / 50)));
  const { role = initial, timeouts = 0 } = (yield* recall<Memory>()) ?? {};
  try {
    const next = yield* onLog(topology, withCollection(topology.collection, runRound(role)));
    yield* remember({ role: next, timeouts } satisfies Memory);
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    const hasTimedOut = error instanceof LogError && error.outcome === "timedOut";
    const lost: RoleMemory = { ...initial, hasFailed: true };
    yield* remember({ role: lost, timeouts: timeouts + Number(hasTimedOut) } satisfies Memory);
  }
}

/** A few timeouts can come from messages that a fault has delayed. More show that the network is too slow. */
const TIMEOUTS_MAX = 5;

/** Requires that garbage collection trims every record that the log has now, unless its rounds keep timing out. */
export function collectionGoals({
  topology,
  stateOf,
  processesOf,
}: SettledRun<unknown, CollectedLog>): Goal[] {
  if (topology.collection === undefined) return [];
  const { records, trimmed } = stateOf(topology.log) as FuzzLogState;
  const { length } = records;
  const roles = { collector: sequentialRole(collectOnce) };
  const timeouts = (): number =>
    sum(processesOf(roles).collector.map(({ state }) => (state.memory as Memory | undefined)?.timeouts ?? 0));
  const timeoutsMax = timeouts() + TIMEOUTS_MAX;
  const obstacle = (): string | undefined => {
    const done = (trimmed.get(TAG_ALL) ?? FIRST) - FIRST;
    return done >= length || timeouts() > timeoutsMax
      ? undefined
      : `garbage collection has trimmed only ${done} of the first ${length} records`;
  };
  return [{ rule: "reclamation", obstacle }];
}
