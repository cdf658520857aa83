/** A trace of a case's run, as of a scenario's; times count from the moment that the deployment is up. */

import type { Case } from "../../models/system/fuzz/case.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import type { FaultPeriod } from "../../sim/faults/fault.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { FOREVER } from "../../sim/units.ts";
import { type TraceRequest, traceRecorder } from "../tracing/trace.ts";

/** `onBuilt` is for before the run, `onEnd` for after it, and then there is a trace. */
export function traceCase(
  { fuzz: { startUpOf }, phases }: FuzzTarget,
  subject: Case,
  name: string,
  request: TraceRequest,
) {
  const startUpNanos = startUpOf(subject);
  // What comes before a fault is in a case for its sake: all of it is traced.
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
