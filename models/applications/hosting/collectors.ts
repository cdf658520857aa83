/** Adds the log's garbage collectors and their controller to an application, and reports what blocks them. */

import type { Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";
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
  stopNanos?: Nanos,
): CalledApplication {
  if (settings === undefined) return called;
  const callers = rolesOf(settings).map(
    (initialMemory, i): ClientsConfig => ({
      name: COLLECTOR_CLIENT + i,
      load: { kind: "closedLoop", clients: 1, think: { kind: "constant", value: settings.everyNanos } },
      initialMemory,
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

/** Returns a warning for each kind of record that keeps the log from being trimmed, and that no collector can replace. */
export function blockedTrims(simulation: Simulation): Warning[] {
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
  return warnings;
}
