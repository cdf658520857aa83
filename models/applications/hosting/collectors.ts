/** Adds the log's garbage collectors and their controller to an application, and reports what blocks them. */

import type { Simulation } from "../../../sim/simulation.ts";
import { type Nanos, SECOND } from "../../../sim/units.ts";
import { TAG_ALL } from "../../boki/protocol/identifiers.ts";
import type { CollectionSettings } from "../../functions/collection-settings.ts";
import { COLLECT_PROGRAM, type RoleMemory, rolesOf } from "../../libraries/collection/round.ts";
import { COLLECT_OPERATION } from "../../system/run/operation-names.ts";
import { type Warning, warning } from "../../system/run/warning.ts";
import { clientsOf } from "../client/control.ts";
import type { ClientsConfig } from "../deployment.ts";
import { addBackgroundFunction, type CalledApplication } from "./background-function.ts";

/** The function that runs the rounds of all collectors and of the controller. */
export const COLLECTOR = "Collector";
/** The start of the names of its clients. */
export const COLLECTOR_CLIENT = "collector-";

export function withCollectors(
  called: CalledApplication,
  settings: CollectionSettings | undefined,
  { callTimeoutNanos = 0, stopNanos }: { readonly callTimeoutNanos?: Nanos; readonly stopNanos?: Nanos } = {},
): CalledApplication {
  if (settings === undefined) return called;
  const callers = rolesOf(settings).map(
    (memory, i): ClientsConfig => ({
      name: COLLECTOR_CLIENT + i,
      load: { kind: "closedLoop", clients: 1, think: { kind: "constant", value: settings.everyNanos } },
      // The rest of the timeout is for the checkpoints or the trim that follow.
      initialMemory: callTimeoutNanos > 0 ? { ...memory, readNanos: callTimeoutNanos / 2 } : memory,
      ...(stopNanos !== undefined && { stopNanos }),
    }),
  );
  return addBackgroundFunction(called, {
    name: COLLECTOR,
    program: COLLECT_PROGRAM,
    operation: COLLECT_OPERATION,
    callers,
    // The collectors read every record, which would distort the figures of the application's own reads.
    hidesReads: true,
  });
}

/** Returns a warning for each kind of record that blocks the trim, or else one if the trim has stalled anyway. */
export function blockedTrims(simulation: Simulation, settings: CollectionSettings | undefined): Warning[] {
  if (settings === undefined) return [];
  const memories = clientsOf(simulation).flatMap(
    ([, { memory }]) => (memory as RoleMemory | undefined) ?? [],
  );
  const large = memories
    .flatMap(({ streams }) => [...(streams?.values() ?? [])])
    .find((each) => each.isTooLarge);
  const tag = memories.find(({ role }) => role === "controller")?.blockingTag;
  const blocked = "At the end of the run, garbage collection could not trim past";
  const warnings: Warning[] = [];
  if (large !== undefined) {
    const text = `${blocked} the object "${large.name}", whose checkpoint does not fit in a record. Split the object, or raise boki.appendSizeLimit.`;
    warnings.push(warning("oversizedCheckpoint", large.name, text));
  }
  if (tag !== undefined) {
    const text = `${blocked} a record with ${tag === TAG_ALL ? "no tag" : `the tag ${tag}`}, which no collected library wrote. The application must trim its own tags and vacuum its queues, and collection must be on for each library that it uses.`;
    // The tag is only that of the oldest such record, which depends on the seed.
    warnings.push(warning("uncollectedRecord", "", text));
  }
  return warnings.length > 0 ? warnings : stalledTrim(simulation, settings);
}

/** Each wait of a cycle can end just after a round. */
const SPARE_ROUNDS = 4;
/** With shorter settings, the duration of the rounds themselves would look like a stall. */
const STALL_MIN: Nanos = SECOND;

/** A healthy bound moves once in each cycle of a checkpoint, a report and the snapshots' lifetime. */
function stalledTrim(simulation: Simulation, settings: CollectionSettings): Warning[] {
  const [, controller] =
    clientsOf(simulation).find(
      ([, { config }]) => (config.initialMemory as RoleMemory | undefined)?.role === "controller",
    ) ?? [];
  if (controller === undefined || controller.isStopped) return [];
  const { config, progress, bornNanos } = controller;
  const endNanos = Math.min(simulation.nowNanos, config.stopNanos ?? Infinity);
  const stalledNanos = endNanos - (progress?.atNanos ?? Math.max(bornNanos, config.startNanos));
  const { everyNanos, checkpointAfterNanos, reportEveryNanos, snapshotLifetimeNanos, workflows } = settings;
  const cycleNanos =
    checkpointAfterNanos + reportEveryNanos + snapshotLifetimeNanos + SPARE_ROUNDS * everyNanos;
  if (stalledNanos <= Math.max(STALL_MIN, 2 * cycleNanos) + (workflows ? settings.executionLifetimeNanos : 0))
    return [];
  const causes = `The rounds of the function ${COLLECTOR} may be failing or too slow${workflows ? ", or a workflow may be unfinished" : ""}.`;
  const text = `Garbage collection has not trimmed the log in the last ${(stalledNanos / SECOND).toFixed(1)} s of the run. ${causes}`;
  return [warning("stalledTrim", "", text)];
}
