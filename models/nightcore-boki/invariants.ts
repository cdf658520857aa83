/** Checks the invariants of Nightcore and of Boki's log together, in scenarios and in fuzz cases. */

import type { Nanos } from "../../sim/units.ts";
import { createLogChecker, type InvariantOptions } from "../boki/invariants/invariants.ts";
import { INVARIANTS } from "../boki/invariants/violations.ts";
import { createRuntimeChecker, type RuntimeInvariantOptions } from "../nightcore/invariants/invariants.ts";
import { RUNTIME_INVARIANTS } from "../nightcore/invariants/violations.ts";
import type { Checker, Reporter } from "../system/invariants.ts";
import { backlogNanosOf } from "../system/run/backlog.ts";
import type { NightcoreBokiDeployment } from "./cluster.ts";
import { byModel, logPart } from "./inspect.ts";

/** Both models have an I1 and an I2, so the log's invariants get a prefix. */
export const ofLog = (invariant: string): string => `log ${invariant}`;

export const COMBINED_INVARIANTS: Readonly<Record<string, string>> = {
  ...RUNTIME_INVARIANTS,
  ...Object.fromEntries(Object.entries(INVARIANTS).map(([name, rule]) => [ofLog(name), rule])),
};

interface CombinedOptions {
  readonly runtime: Omit<RuntimeInvariantOptions, "clockOf" | "backlogNanos" | "lostNodes">;
  readonly log: Omit<InvariantOptions, "inspected" | "backlogNanos">;
}

/** `deployment` is called only after the run has started. */
export function createCombinedChecker(
  violations: Reporter,
  deployment: () => NightcoreBokiDeployment,
  { runtime, log }: CombinedOptions,
): Checker {
  const backlogNanos = (): Nanos => backlogNanosOf(deployment().simulation);
  const runtimeChecker = createRuntimeChecker(violations, {
    ...runtime,
    backlogNanos,
    lostNodes() {
      const { simulation, engines } = deployment();
      return engines.flatMap((engine, i) => (simulation.isUp(engine) ? [] : i + 1));
    },
    clockOf: (process) => deployment().simulation.clockOf(process),
  });
  const logChecker = createLogChecker(
    { report: (name, atNanos, message) => violations.report(ofLog(name), atNanos, message) },
    { ...log, backlogNanos, inspected: () => logPart(deployment()) },
  );
  return {
    observe: byModel(deployment, logChecker.observe, runtimeChecker.observe),
    finish(nowNanos) {
      runtimeChecker.finish(nowNanos);
      logChecker.finish(nowNanos);
    },
  };
}
