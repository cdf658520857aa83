/** The coverage marks of the combined system: those of its two models, and the situations that need both. */

import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import { RESTARTS_COUNTER } from "../../applications/program-requests.ts";
import { statsOf } from "../../applications/progress/stopped-run.ts";
import { createMarks, MARKS } from "../../boki/fuzz/marks.ts";
import { viewOfJoined } from "../../boki/protocol/identifiers.ts";
import type { CallId } from "../../boki/protocol/messages.ts";
import type { Observation as LogObservation } from "../../boki/protocol/observations.ts";
import { MARKERS } from "../../libraries/collected-log.ts";
import { type Id, invocationIn, type WorkflowReply } from "../../libraries/workflows/invocation.ts";
import type { WorkerObserved } from "../../libraries/workflows/worker.ts";
import { createRuntimeMarks, RUNTIME_MARKS } from "../../nightcore/fuzz/marks.ts";
import type { Observation as RuntimeObservation } from "../../nightcore/protocol/observations.ts";
import type { OutcomeCounts } from "../../system/fuzz/verdict.ts";
import type { Observer } from "../../system/invariants.ts";
import { COLLECT_OPERATION } from "../../system/run/operation-names.ts";
import type { NightcoreBokiDeployment } from "../cluster.ts";
import { byModel } from "../inspect.ts";
import { CASE_CLUSTER, type CombinedCase } from "./case.ts";
import type { ProgramObservation } from "./programs.ts";

const OWN_MARKS = {
  calleeInherited: "a callee started at the position in the log that its caller had reached",
  callAcrossViews: "a call appended records in two views",
  workflowRestarted: "the restarter re-executed a workflow",
  workflowMoved: "a workflow instance was executed on two nodes",
  workflowDuplicated: "an execution of a workflow ended after another one of the same instance had begun",
  workflowAcrossViews: "a view was sealed while a workflow was running",
  workflowFailed: "an execution of a workflow failed",
  calleeAborted: "a callee aborted the transaction of a workflow",
  objectsConflicted: "a BokiStore transaction aborted because of a conflict",
  objectsCommitted: "a BokiStore transaction committed",
  poppedAcrossViews: "a pop returned a message that was pushed in an earlier view",
  leaseExpired: "a confirmation failed because its message had been returned to the queue",
  queueVacuumed: "a vacuum trimmed a queue",
  logCollected: "garbage collection announced a trim of the libraries' records",
  collectorFailed: "a round of garbage collection failed, so its role lost its memory",
} as const;

export const COMBINED_MARKS: Readonly<Record<string, string>> = { ...OWN_MARKS, ...RUNTIME_MARKS, ...MARKS };

export interface CombinedMarks {
  readonly observe: Observer;
  /** Returns how often each mark was reached. Call it once, at the end of the run. */
  finish(periods: readonly FaultPeriod[], requests: OutcomeCounts): Record<string, number>;
}

export function createCombinedMarks(
  { population }: CombinedCase,
  deployment: () => NightcoreBokiDeployment,
): CombinedMarks {
  const ofLog = createMarks({ ...CASE_CLUSTER, ...population, spareEngines: 0 });
  const ofRuntime = createRuntimeMarks();
  const counts: Partial<Record<keyof typeof OWN_MARKS, number>> = {};
  const mark = (name: keyof typeof OWN_MARKS, isReached = true): void => {
    if (isReached) counts[name] = (counts[name] ?? 0) + 1;
  };
  /** The view of each call's first append. */
  const views = new Map<CallId, number>();
  /** The latest execution of each workflow instance. */
  const latest = new Map<Id, { readonly run: number; readonly host: unknown }>();
  const running = new Map<number, { readonly instance: Id | undefined; readonly seals: number }>();
  let seals = 0;

  function observeWorkflow(seen: WorkerObserved, host: unknown): void {
    if (seen.kind === "began") {
      const instance = invocationIn(seen.value)?.instance;
      running.set(seen.run, { instance, seals });
      if (instance === undefined) return;
      mark("workflowMoved", (latest.get(instance)?.host ?? host) !== host);
      latest.set(instance, { run: seen.run, host });
    } else if (seen.kind === "ended") {
      const began = running.get(seen.run)!;
      mark("workflowFailed", seen.failed === true);
      mark("workflowAcrossViews", seals > began.seals);
      mark(
        "workflowDuplicated",
        began.instance !== undefined && latest.get(began.instance)!.run !== seen.run,
      );
      mark("calleeAborted", (seen.output as Partial<WorkflowReply> | undefined)?.aborted === true);
    }
  }

  const observeLog: Observer = (at, observed, nowNanos) => {
    const observation = observed as unknown as LogObservation | ProgramObservation;
    switch (observation.kind) {
      case "workflowSeen":
        return observeWorkflow(observation.seen, deployment().simulation.processes[at]!.host);
      case "objectsSeen":
        for (const each of observation.seen)
          if (each.kind === "ended") mark(each.committed ? "objectsCommitted" : "objectsConflicted");
        return;
      case "popSeen": {
        const { own = 0, push = own } = observation.seen;
        return mark("poppedAcrossViews", viewOfJoined(push) < viewOfJoined(own));
      }
      case "leaseSeen":
        return mark("leaseExpired", !observation.seen.counts);
      case "vacuumSeen":
        return mark("queueVacuumed", observation.seen > 0);
      case "callStarted":
        mark("calleeInherited", observation.progress > 0);
        break;
      case "appendDone":
        if (observation.outcome !== "ok") break;
        mark("logCollected", observation.record.tags.includes(MARKERS));
        if (!views.has(observation.call)) views.set(observation.call, viewOfJoined(observation.seqnum));
        mark("callAcrossViews", views.get(observation.call) !== viewOfJoined(observation.seqnum));
        break;
      case "sealed":
        seals++;
    }
    ofLog.observe(observation, nowNanos);
  };

  return {
    observe: byModel(deployment, observeLog, (_, observed) =>
      ofRuntime.observe(observed as RuntimeObservation),
    ),
    finish(periods, { failed }) {
      const counters = deployment().simulation.recorder.counts();
      ofLog.finish(counters, periods);
      ofRuntime.finish(counters, periods, failed);
      mark("workflowRestarted", (counters.get(RESTARTS_COUNTER) ?? 0) > 0);
      mark("collectorFailed", (statsOf(deployment().simulation, COLLECT_OPERATION)?.failed ?? 0) > 0);
      return { ...counts, ...ofRuntime.counts, ...ofLog.counts };
    },
  };
}
