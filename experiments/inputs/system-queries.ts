/** Facts about a scenario that experiments derive from its `System`. */

import { systemOf } from "../../models/registry.ts";
import { injectsFaults } from "../../models/system/scenario.ts";
import type { ScalingStep, StationKind } from "../../models/system/system.ts";
import { suggestion } from "../../scenarios/format/problems.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";

export const reconfigurationsOf = (scenario: AnyScenario) =>
  systemOf(scenario).reconfigurations?.(scenario) ?? [];

/** Whether a run has faults or reconfigurations. */
export const hasFaults = (scenario: AnyScenario): boolean =>
  injectsFaults(scenario) || reconfigurationsOf(scenario).length > 0;

/** Whether a workload replays a recording, whose load is not expected to be steady. */
export const replaysRecording = ({ written: { workload } }: AnyScenario): boolean =>
  Array.isArray(workload) && workload.some((each) => each?.arrival?.file !== undefined);

/** Whether the scenario runs an application, whose function code can record its own latencies. */
export const runsApplication = (scenario: AnyScenario): boolean => "application" in scenario;

/** Returns the operations that an application's programs declare in `measures`, in their order. */
export const declaredOperations = (scenario: AnyScenario): readonly string[] =>
  systemOf(scenario).declaredMeasures?.(scenario) ?? [];

/** Whether `check: on` has anything to check. */
export const hasInvariants = (scenario: AnyScenario): boolean => systemOf(scenario).invariants !== undefined;

/** Whether the scenario, or any of its variants, can depend on programs loaded with `--load`. */
export const runsUserCode = (scenario: AnyScenario): boolean =>
  scenario.design !== undefined ||
  systemOf(scenario).runsUserCode?.(scenario) === true ||
  scenario.variants.some((variant) => runsUserCode(variant.scenario));

/** Returns the operations that a run measures, or undefined if only the run can tell. */
export const knownOperations = (scenario: AnyScenario): readonly string[] | undefined =>
  systemOf(scenario).measuredOperations(scenario);

/** Returns an error message if it is certain that none of the scenarios measures the operation. */
export function operationMissing(scenarios: readonly AnyScenario[], operation: string): string | undefined {
  const known = scenarios.map(knownOperations);
  if (known.some((each) => each === undefined || each.includes(operation))) return undefined;
  const names = [...new Set(known.flatMap((each) => each ?? []))];
  return `there is no operation "${operation}"${suggestion(operation, names, "operations")}`;
}

/**
 * Returns the changes that may relieve a saturated station, the most direct first. `null` means that none is
 * saturated. A latency target can then still fail at the `busiest` station.
 */
export function scalingStepsFor(
  station: { readonly station: string; readonly role: string; readonly kind: StationKind } | null,
  scenario: AnyScenario,
  busiest?: string,
): ScalingStep[] {
  const { scaling } = systemOf(scenario);
  const paths =
    (station === null ? scaling?.otherwise : scaling?.stations[station.kind]?.[station.role]) ?? [];
  const general = paths.flatMap((path) => {
    const from = path
      .split(".")
      .reduce<unknown>((at, step) => (at as Partial<Record<string, unknown>>)?.[step], scenario.written);
    return typeof from === "number" ? [{ path, from, to: 2 * from }] : [];
  });
  const candidates = station === null ? [busiest, undefined] : [station.station];
  const own = candidates.flatMap((each) => systemOf(scenario).scalingSteps?.(scenario, each) ?? []);
  return [...new Map([...own, ...general].map((step) => [step.path, step])).values()];
}

/** Returns the distinct sentences about the designs of some variants. */
export const designCaveatsOf = (variants: readonly { readonly scenario: AnyScenario }[]): string[] => [
  ...new Set(variants.flatMap(({ scenario }) => scenario.designCaveats ?? [])),
];
