/** Records the step log of a case. */

import { parse } from "node:path";
import type { Case } from "../../models/system/fuzz/case.ts";
import { type CaseVerdict, rulesOf } from "../../models/system/fuzz/verdict.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import type { FaultPeriod } from "../../sim/faults/fault.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { type Execution, recordSteps, type StepRequest } from "../tracing/record-steps.ts";
import type { StepLog } from "../tracing/step-log.ts";
import { healedAt, runCase } from "./run-case.ts";

interface CaseStepRequest extends StepRequest {
  /** The case's file, after which the log is named. */
  readonly file?: string;
  /** The case's verdict, if known. It supplies a failure of the determinism check, which takes two runs. */
  readonly verdict?: CaseVerdict;
}

/** Runs a case and returns its step log. */
export function caseSteps<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  { file, verdict, ...request }: CaseStepRequest = {},
): StepLog {
  const startUpNanos = system.fuzz.startUpOf(subject);
  const quietNanos = healedAt(system, subject);
  const execution: Execution = {
    title: file === undefined ? `${subject.system} case` : parse(file).name,
    system: subject.system,
    ...(file !== undefined && { file }),
    seed: subject.seed,
    rules: rulesOf(system),
    presentation: system.presentation,
    labelOf: ({ fault }) => (fault.kind === "crash" && fault.wholeHost ? "host crash" : fault.kind),
    run(attach) {
      let simulation!: Simulation;
      let periods: readonly FaultPeriod[] = [];
      const { failures } = runCase(system, subject, {
        onBuilt(built) {
          simulation = built;
        },
        watchFailures: (soFar) => void attach({ simulation, startUpNanos, quietNanos, failures: soFar }),
        onFaults(all) {
          periods = all;
        },
      });
      const nondeterminism = verdict?.failures.filter(({ name }) => name === "determinism") ?? [];
      return { failures: [...failures, ...nondeterminism], periods };
    },
  };
  return recordSteps(execution, request);
}
