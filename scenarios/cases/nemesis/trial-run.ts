/** Runs a case while it is still being generated, to see how the system behaves. Its verdict does not count. */

import { withDesign } from "../../../models/system/design/designs.ts";
import type { Case } from "../../../models/system/fuzz/case.ts";
import type { Deployed } from "../../../models/system/fuzz/fuzzing.ts";
import { runIsolated } from "../../../models/system/isolation/isolation.ts";
import type { FuzzTarget } from "../../../models/system/system.ts";
import { ContractError } from "../../../sim/processes/step-errors.ts";
import { FOREVER, type Nanos } from "../../../sim/units.ts";

/** Actions at given times, in ascending order. They are not events, because the case would lack those. */
export interface Timetable {
  readonly atNanos: readonly Nanos[];
  act(): void;
}

/** Collects data during a trial run. `result` returns the data after the run ends. */
export interface Trial<Result> {
  readonly timed?: Timetable;
  /** If the system threw an exception, the generated case must repeat this run, so that it reports the exception. */
  result(hasThrown: boolean): Result;
}

/**
 * Wraps a trial's callback that the simulation calls. An exception from the callback then ends the campaign.
 * Otherwise it would count as the system's, and the case, which runs without the trial, would never report it.
 */
export type Guard = <Args extends unknown[]>(callback: (...args: Args) => void) => (...args: Args) => void;

/** Ends a trial run from inside a step. */
export const STOP: Error = new Error("the trial run is over");

/** `attach` is called before the simulation starts. It is called again if the run has to start again. With `isChecked`, the run checks safety. */
export function trialRun<Subject extends Case, Result>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  { untilNanos, isChecked = false }: { readonly untilNanos: Nanos; readonly isChecked?: boolean },
  attach: (deployed: Deployed, guard: Guard) => Trial<Result>,
): Result {
  const endNanos = system.fuzz.startUpOf(subject) + untilNanos;
  return runIsolated(
    system.explored,
    (isolation) => {
      const run = {
        quietNanos: FOREVER,
        history: false,
        isUnchecked: !isChecked,
        isolation,
        periods: () => [],
        fail() {},
      };
      const deployed = withDesign(subject, () => system.fuzz.deploy(subject, run));
      const { simulation } = deployed;
      simulation.recorder.deferHistograms();
      // The errors are recorded, because a callback can run inside a step that catches them.
      const trialErrors: unknown[] = [];
      const guard: Guard =
        (callback) =>
        (...args) => {
          try {
            callback(...args);
          } catch (error) {
            if (error !== STOP) trialErrors.push(error);
            throw error;
          }
        };
      const trial = attach(deployed, guard);
      let hasThrown = false;
      try {
        simulation.start();
        for (const atNanos of trial.timed?.atNanos.filter((each) => each <= endNanos) ?? []) {
          simulation.run(atNanos);
          trial.timed!.act();
        }
        simulation.run(endNanos);
        if (isChecked) deployed.invariants.finish(endNanos);
      } catch (error) {
        if (error instanceof ContractError) throw error;
        hasThrown = error !== STOP;
      }
      if (trialErrors.length > 0) throw trialErrors[0];
      isolation?.finish();
      return trial.result(hasThrown);
    },
    { isTrial: true },
  );
}
