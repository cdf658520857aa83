/** Lists the kinds of fault that the fuzzer knows and an exploration does not cover. */

import { type CampaignFault, FAULT_KINDS, isOptionalFault } from "../../models/system/fuzz/fault-kinds.ts";
import type { Bounds, Model } from "../../sim/explore/model.ts";
import type { ExplorePlan } from "./plan.ts";

export interface FaultsLeftOut {
  readonly leftOut: readonly CampaignFault[];
  /** Those that the system's `faults` declares. */
  readonly leftOutDeclared: readonly CampaignFault[];
}

/** The kinds that a bound enables. */
export const BOUND_OF: Readonly<Partial<Record<CampaignFault, keyof Bounds>>> = {
  crash: "crashes",
  reset: "resets",
  loss: "losses",
  duplicate: "duplicates",
  lateMessage: "lateMessages",
};

/** An execution without time has every delay. A partition is a delay, or a number of losses. */
const DELAYS: readonly CampaignFault[] = ["pause", "partition", "delay", "slowCpu", "slowDisk"];

export function faultsLeftOut({ definition, bounds }: ExplorePlan, model: Model): FaultsLeftOut {
  const { processes } = model;
  const hasOrderedLink = processes.some((one, from) =>
    processes.some((other, to) => one.host !== other.host && model.isOrdered(from, to)),
  );
  const leftOut = FAULT_KINDS.filter((kind) => {
    const bound = BOUND_OF[kind];
    if (bound !== undefined) return !bounds[bound];
    return kind === "reorder" ? hasOrderedLink : !DELAYS.includes(kind);
  });
  const declared = definition.faults ?? {};
  return { leftOut, leftOutDeclared: leftOut.filter((kind) => isOptionalFault(kind) && declared[kind]) };
}
