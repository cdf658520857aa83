/** Traces the run of a case. Times count from the end of start-up. */

import type { Case } from "../../models/system/fuzz/case.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import type { FaultPeriod } from "../../sim/faults/fault.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { FOREVER } from "../../sim/units.ts";
import { type TraceRequest, traceRecorder } from "../tracing/trace.ts";

/** Call `onBuilt` before the run and `onEnd` after it. `trace` then returns the trace. */
export function traceCase(
  { fuzz: { startUpOf }, phases }: FuzzTarget,
  subject: Case,
  name: string,
  request: TraceRequest,
) {
  const startUpNanos = startUpOf(subject);
  // A case has no warm-up: the events before a fault are part of the failure, so everything is traced.
  const run = {
    name,
    warmupNanos: 0,
    durationNanos: FOREVER - startUpNanos,
    labelOf: ({ fault }: FaultPeriod) => fault.kind,
  };
  const recorder = traceRecorder(run, subject.seed, request);
  const faults: FaultPeriod[] = [];
  return {
    onBuilt: (simulation: Simulation) => recorder.attach({ simulation, startUpNanos, phases }, faults),
    onEnd: (periods: readonly FaultPeriod[]) => void faults.push(...periods),
    trace: recorder.trace,
  };
}
