/** Describes each resource of an imported application, and the evidence for it. */

import {
  type FittedLimit,
  hasEnoughVisits,
  hasSlowed,
  saturationOf,
  serversAtLeast,
} from "../../scenarios/import/resources/limits.ts";
import type { Station } from "../../scenarios/import/resources/stations.ts";
import type { Fit } from "./fit.ts";

/** A number is null if it does not apply, or if the application has no such limit. */
export interface ResourceSummary {
  readonly kind: Station["kind"];
  readonly name: string;
  /**
   * `shared`: the service runs on the fitted node. `bounded`: it did not slow down, so the recordings give only
   * `atLeast`. `unexplained`: it slowed down, but no limit reproduces that.
   */
  readonly basis: "assumed" | "fitted" | "shared" | "bounded" | "unexplained";
  readonly replicas: number | null;
  readonly cores: number | null;
  readonly workers: number | null;
  readonly concurrency: number | null;
  /** The fraction of the self time that is written as CPU time. */
  readonly cpuShare: number | null;
  /** The number of calls that one replica can work on concurrently is at least this. */
  readonly atLeast: number | null;
  /** The growth of the mean time from the lowest load to the highest: 0.1 means 10% slower. */
  readonly slowdown: number | null;
  /** The rate of requests at which a fitted limit is fully used, according to the traces and in the model. */
  readonly saturation: { readonly recordedPerSecond: number; readonly modelPerSecond: number } | null;
}

export function summarizeResources({
  imported: { application, resources },
  limits,
  models,
}: Fit): ResourceSummary[] {
  const shared = limits.find(({ model }) => model.station.kind === "node");
  const none = {
    replicas: null,
    cores: null,
    workers: null,
    concurrency: null,
    cpuShare: null,
    atLeast: null,
    slowdown: null,
    saturation: null,
  };
  function evidence(
    kind: Station["kind"],
    name: string,
  ): Pick<ResourceSummary, "basis"> & Partial<ResourceSummary> {
    const model = models.find(({ station }) => station.kind === kind && station.name === name);
    if (model === undefined) return { basis: "assumed" };
    const slowdown = hasEnoughVisits(model) ? model.slowdown() : null;
    const limit = limits.find((each) => each.model === model);
    if (limit !== undefined) return { ...fitted(limit), slowdown };
    if (shared !== undefined && kind === "service") return { basis: "shared", slowdown };
    if (slowdown === null) return { basis: "assumed" };
    return hasSlowed(model)
      ? { basis: "unexplained", slowdown }
      : { basis: "bounded", slowdown, atLeast: serversAtLeast(model) };
  }
  return [
    {
      kind: "node",
      name: "node",
      ...none,
      basis: "assumed",
      ...(shared && fitted(shared)),
      cores: resources.nodeCores,
    },
    ...application.functions.map(({ name, service }): ResourceSummary => {
      const { replicas, cores = null, workers = null, cpuShare } = resources.services.get(service)!;
      return {
        kind: "service",
        name,
        ...none,
        replicas,
        cores,
        workers,
        cpuShare,
        ...evidence("service", service),
      };
    }),
    ...[...application.stores].map(
      ([store, name]): ResourceSummary => ({
        kind: "store",
        name,
        ...none,
        concurrency: resources.stores.get(store) ?? null,
        ...evidence("store", store),
      }),
    ),
  ];
}

const fitted = (limit: FittedLimit): Pick<ResourceSummary, "basis" | "saturation"> => ({
  basis: "fitted",
  saturation: saturationOf(limit),
});
