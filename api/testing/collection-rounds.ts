/** Runs a test's garbage collection only while it has work, so that a long wait costs no events. */

import { clientsOf, fire } from "../../models/applications/client/control.ts";
import { type ClientTimer, STOP } from "../../models/applications/client/state.ts";
import type { LogEntry } from "../../models/boki/client/log-api.ts";
import type { Observation } from "../../models/boki/protocol/observations.ts";
import type { CollectionSettings } from "../../models/functions/collection-settings.ts";
import { isCollectable } from "../../models/libraries/collected-log.ts";
import { COLLECT_OPERATION } from "../../models/system/run/operation-names.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { Nanos } from "../../sim/units.ts";

/** The section `collection` for the option `collect`. A stall of the default length outlasts both lifetimes. */
export const TEST_COLLECTION = {
  objects: "on",
  workflows: "on",
  every: "50ms",
  checkpointRecords: 2,
  checkpointAfter: "100ms",
  reportEvery: "0s",
  snapshotLifetime: "200ms",
  executionLifetime: "200ms",
} as const;

const TICK = "round of garbage collection";
/** Each wait can end just after a round. */
const SPARE_ROUNDS = 4;

/** Starts the rounds at each append of a function. Returns a function that keeps them going beyond a given time. */
export function collectOnDemand(
  simulation: Simulation,
  settings: CollectionSettings,
): (nanos: Nanos) => void {
  const { everyNanos, checkpointAfterNanos, reportEveryNanos, snapshotLifetimeNanos } = settings;
  const cycleNanos =
    checkpointAfterNanos + reportEveryNanos + snapshotLifetimeNanos + SPARE_ROUNDS * everyNanos;
  let untilNanos: Nanos | undefined;
  const tickLater = (): void => void simulation.at(simulation.nowNanos + everyNanos, TICK, undefined);
  function fireAll(timer: ClientTimer): void {
    for (const [address, { config }] of clientsOf(simulation))
      if (config.operation === COLLECT_OPERATION) fire(simulation, address, timer);
  }
  function wake(nanos: Nanos): void {
    if (untilNanos === undefined) tickLater();
    // A record may arrive just after a checkpoint, and then needs a second cycle.
    untilNanos = Math.max(untilNanos ?? 0, nanos + settings.executionLifetimeNanos + 2 * cycleNanos);
  }
  simulation.registerControl(TICK, () => {
    fireAll({ kind: "probe", index: 0 });
    if (simulation.nowNanos < untilNanos!) tickLater();
    else untilNanos = undefined;
  });
  simulation.addObserver((_, observed) => {
    const seen = observed as Observation;
    if (seen.kind === "appendIssued" && !isOfCollection(seen.record)) wake(simulation.nowNanos);
  });
  fireAll(STOP);
  return wake;
}

/** Whether a record is a checkpoint, a report, a sighting or the marker of a trim. */
const isOfCollection = (record: LogEntry["record"]): boolean =>
  isCollectable({ record }) &&
  ["reflects", "safe", "sighted", "horizon"].some((name) => name in Object(record.value));
