/**
 * Nightcore's coverage marks: the situations that a fuzzing campaign must reach to be meaningful. They are
 * derived from the observations and counters that the roles emit anyway.
 */

import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import type { Observation } from "../protocol/observations.ts";

/** The description of each mark. */
export const RUNTIME_MARKS = {
  queuedAtGateway: "an external call was queued at the gateway because of the admission limit",
  queuedAtEngine: "a call waited in an engine's dispatch queue",
  heldByLimit: "the concurrency limit held back a call while a worker was idle",
  begunFromQueue: "a queued call was dispatched",
  poolGrew: "a pool requested a worker because of load",
  poolRefilled: "a pool replaced a lost worker",
  poolShrank: "a worker was stopped because its pool was too large",
  payloadInFile: "a payload was too large for its message and went through a file",
  waitedTooLong: "a call was dropped because it exceeded the queueing limit",
  timedOut: "a call timed out at the gateway",
  clientGone: "a call ended after its client had disconnected",
  idleWorkerLost: "an idle worker died",
  runningWorkerLost: "a worker died while running a call",
  callerGone: "a queued call was dropped because its caller had died",
  calleeLost: "a caller was notified that its internal call had failed",
  launcherLost: "an engine lost a launcher",
  gatewayLost: "an engine lost its gateway",
  nodeLost: "the gateway lost a node",
  replyDropped: "a result was dropped because its recipient was gone",
  lateReply: "a reply reached the gateway after its call had already ended",
  filesSwept: "a dead worker's payload files were removed",
  wholeHostLost: "a host crashed with its engine, launchers and workers",
  requestFailed: "a request failed",
} as const;

export type RuntimeMark = keyof typeof RUNTIME_MARKS;

/** Maps the model's counters to the marks that they indicate. */
const COUNTERS: Readonly<Record<string, RuntimeMark>> = {
  "gateway.queued": "queuedAtGateway",
  "gateway.timeout": "timedOut",
  "gateway.clientGone": "clientGone",
  "gateway.nodeLost": "nodeLost",
  "gateway.lateReply": "lateReply",
  "engine.replyDropped": "replyDropped",
  "engine.launcherLost": "launcherLost",
  "engine.gatewayLost": "gatewayLost",
  "engine.workerStopped": "poolShrank",
};

export interface RuntimeMarks {
  observe(observation: Observation): void;
  /** Call once at the end of a run, with its counters, its faults and the number of failed requests. */
  finish(counters: ReadonlyMap<string, number>, faults: readonly FaultPeriod[], failed: number): void;
  readonly counts: Partial<Record<RuntimeMark, number>>;
}

export function createRuntimeMarks(): RuntimeMarks {
  const counts: Partial<Record<RuntimeMark, number>> = {};
  const mark = (name: RuntimeMark, times = 1): void => {
    counts[name] = (counts[name] ?? 0) + times;
  };
  return {
    counts,
    observe(observation) {
      switch (observation.kind) {
        case "callQueued":
          return mark("queuedAtEngine");
        case "callDispatched":
          return observation.at === "queue" ? mark("begunFromQueue") : undefined;
        case "callDropped":
          if (observation.reason === "queueingLimit") mark("waitedTooLong");
          else if (observation.reason === "callerGone") mark("callerGone");
          return;
        case "dispatcherSettled": {
          const { pending, running, idle, limit } = observation;
          return pending > 0 && idle > 0 && running >= limit ? mark("heldByLimit") : undefined;
        }
        case "resultForwarded":
          return observation.ok ? undefined : mark("calleeLost");
        case "workerRequested":
          if (observation.why === "growth") mark("poolGrew");
          else if (observation.why === "refill") mark("poolRefilled");
          return;
        case "workerDisconnected":
          if (observation.how === "died")
            mark(observation.running === 0 ? "idleWorkerLost" : "runningWorkerLost");
          return;
        case "fileCreated":
          return mark("payloadInFile");
        case "filesSwept":
          return mark("filesSwept");
        default:
      }
    },
    finish(counters, faults, failed) {
      for (const [counter, name] of Object.entries(COUNTERS)) {
        const times = counters.get(counter) ?? 0;
        if (times > 0) mark(name, times);
      }
      for (const { fault } of faults)
        if (fault.kind === "crash" && fault.wholeHost === true) mark("wholeHostLost");
      if (failed > 0) mark("requestFailed", failed);
    },
  };
}
