/** Selects the scaling policy of a function. */

import { FOREVER } from "../../sim/units.ts";
import type { Decision, Demand } from "./policies/decision.ts";
import { createHistogram, decideByHistogram, type HistogramState } from "./policies/histogram.ts";
import { keepAlive } from "./policies/keep-alive.ts";
import { decideByKnative, type KnativeState } from "./policies/knative.ts";
import type { InstanceSpec } from "./spec.ts";

/** The state of the function's policy, which is created on first use. */
export interface ScalingState {
  histogram?: HistogramState;
  knative?: KnativeState;
}

/** Whether a call that finds no free instance starts one. Under Knative, only the autoscaler does. */
export const startsOnDemand = ({ scaling }: InstanceSpec): boolean => scaling.kind !== "knative";

export function decide(state: ScalingState, spec: InstanceSpec, demand: Demand): Decision {
  const { scaling } = spec;
  switch (scaling.kind) {
    case "keepAlive":
      return keepAlive(scaling.idleNanos);
    case "histogram":
      state.histogram ??= createHistogram(scaling);
      return decideByHistogram(state.histogram, scaling, demand);
    case "knative":
      state.knative ??= { active: undefined };
      return decideByKnative(state.knative, scaling, spec, demand);
    case "evict":
      return keepAlive(FOREVER);
  }
}
