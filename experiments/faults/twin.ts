/** The scenario of a twin run, which shows what the same seed does without the faults. */

import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { numbered } from "../../sim/faults/injector.ts";

/**
 * Removes the faults and reconfigurations. A permanent fault that starts in the warm-up stays if other faults
 * follow it, because it then describes the deployment in which those faults are measured.
 */
export function twinOf(scenario: AnyScenario): AnyScenario {
  const { timed, repeated = [], healAtNanos } = numbered(scenario.faults.plan);
  const standing = timed.filter(
    ({ atNanos, forNanos, fault }) =>
      atNanos <= scenario.warmupNanos &&
      forNanos === undefined &&
      healAtNanos === undefined &&
      fault.kind !== "reset",
  );
  const kept = standing.length < timed.length + repeated.length ? standing : [];
  const { operationFaults, ...rest } = scenario;
  return {
    ...rest,
    check: false,
    faults: {
      ...scenario.faults,
      plan: { timed: kept },
      labels: kept.map((each) => scenario.faults.labels[timed.indexOf(each)]!),
    },
    ...("reconfigurations" in scenario && { reconfigurations: [] }),
  };
}
