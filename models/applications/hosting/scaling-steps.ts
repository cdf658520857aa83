/** The resources of single services that `capacity` doubles to remove a bottleneck. */

import type { ScalingStep } from "../../system/system.ts";
import type { ApplicationScenario } from "./scenario.ts";

/** Each step costs one more run. */
const WORKER_STEPS_MAX = 3;

const doubled = (path: string, from: number | undefined): ScalingStep[] =>
  from === undefined ? [] : [{ path, from, to: 2 * from }];

/** Implements `System.scalingSteps`. Only resources that are set can be a service's own limit. */
export function serviceScalingSteps(
  { application: { functions, stores } }: ApplicationScenario,
  station: string | undefined,
): ScalingStep[] {
  if (station === undefined)
    return functions
      .flatMap(({ name, workers }) => doubled(`services.${name}.workers`, workers))
      .slice(0, WORKER_STEPS_MAX);
  const store = stores.find(({ name }) => station.startsWith(`store-${name}/`));
  if (store !== undefined) return doubled(`stores.${store.name}.concurrency`, store.measured?.concurrency);
  const spec = functions.find(({ name }) => station.endsWith(`/${name}`));
  if (spec === undefined) return [];
  return (["replicas", "cores", "workers"] as const).flatMap((resource) =>
    doubled(`services.${spec.name}.${resource}`, spec[resource]),
  );
}
