/**
 * Runs the libraries' own checkers on a case. They compare what the programs saw with the contents of the log,
 * which the reference model of the log's checker supplies, and with DynamoDB's tables.
 */

import type { Observed } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import { type Reference, recordsOf } from "../../boki/invariants/reference.ts";
import { formatSeqnum } from "../../boki/protocol/identifiers.ts";
import type { Observation as LogObservation } from "../../boki/protocol/observations.ts";
import type { WorkflowSettings } from "../../functions/workflow-settings.ts";
import {
  OBJECT_INVARIANTS,
  type ObjectObservation,
  violatedInvariants,
} from "../../libraries/objects/checks.ts";
import type { ObjectsRecord } from "../../libraries/objects/records.ts";
import { checkQueues, type PopOutput, type WorkOutput } from "../../libraries/queue/checks.ts";
import { isQuiescent, type SimulationView, workflowChecks } from "../../libraries/workflows/system-checks.ts";
import type { Tables } from "../../stores/items.ts";
import type { Checker, Reporter } from "../../system/invariants.ts";
import { LIBRARY_LOGBOOK, QUEUE_SHARDS } from "./case.ts";
import { type Library, ofLibrary } from "./library-invariants.ts";
import type { ProgramObservation } from "./programs.ts";
import { createStaleReads } from "./stale-reads.ts";

export interface LibraryView {
  readonly workflows: WorkflowSettings;
  readonly reference: Reference;
  tables(): Tables;
  /** Returns whether any call is queued or running. */
  isBusy(): boolean;
  reportUndecided(): void;
}

export interface LibraryChecker extends Checker {
  /** Returns whether nothing is running, and every workflow that has started has finished. */
  isQuiescent(): boolean;
}

export function createLibraryChecker(
  violations: Reporter,
  { workflows, reference, tables, isBusy, reportUndecided }: LibraryView,
): LibraryChecker {
  const records = () => recordsOf(reference, LIBRARY_LOGBOOK);
  const view: SimulationView = {
    workflows,
    // Plain records and those of queues may have no value.
    records: () => records().filter(({ value }) => value !== undefined),
    tables,
    isBusy,
  };
  let atNanos: Nanos = 0;
  const reporterFor = (library: Library) => (invariant: string, message: string) =>
    violations.report(ofLibrary(library, invariant), atNanos, message);
  const ofWorkflows = workflowChecks(view, reporterFor("workflow"), reportUndecided);
  const staleReads = createStaleReads();
  const ofObjects: ObjectObservation[] = [];
  const pops: PopOutput[] = [];
  const works: NonNullable<WorkOutput>[] = [];

  return {
    isQuiescent: () => isQuiescent(view),
    observe(at, observed, nowNanos) {
      const observation = observed as unknown as
        | ProgramObservation
        | LogObservation
        | { readonly kind: "updated" };
      atNanos = nowNanos;
      switch (observation.kind) {
        case "updated":
          return ofWorkflows.observe!(at, observed, nowNanos);
        case "appendDone":
        case "readReturned":
          return staleReads.observe(observation);
        case "workflowSeen":
          if (staleReads.excuses(observation.seen)) return;
          return ofWorkflows.observe!(at, observation.seen as unknown as Observed, nowNanos);
        case "objectsSeen":
          return void ofObjects.push(...observation.seen);
        case "popSeen":
          return void pops.push(observation.seen);
        case "leaseSeen":
          return void works.push(observation.seen);
        default:
      }
    },
    finish(nowNanos) {
      atNanos = nowNanos;
      ofWorkflows.finish!([], nowNanos);
      const appended = records().map((record) => ({ ...record, value: record.value }));
      const objects = appended.filter(
        ({ value }) => (value as ObjectsRecord | undefined)?.store !== undefined,
      );
      for (const invariant of violatedInvariants(objects, ofObjects))
        reporterFor("objects")(invariant, OBJECT_INVARIANTS[invariant]);
      checkQueues(
        { appended, shards: QUEUE_SHARDS, pops, works, placeOf: formatSeqnum },
        reporterFor("queue"),
      );
    },
  };
}
