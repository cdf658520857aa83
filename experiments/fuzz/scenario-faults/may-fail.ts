/**
 * What may go wrong in a scenario that says nothing of it: whatever its system is over in less than a second. Lost nodes of the log take ZooKeeper's
 * time-outs of seconds, so a scenario that is long enough for them names them itself.
 */

import { BASELINE_ROLES } from "../../../models/baselines/parts.ts";
import { isNightcore, type RuntimeScenario } from "../../../scenarios/format/scenario.ts";
import type { Happening } from "./sought.ts";

export function mayFail({ system, cluster, application }: RuntimeScenario): readonly Happening[] {
  const stores: readonly Happening[] = application.stores.length === 0 ? [] : [{ pause: "any store" }];
  if (!isNightcore(system)) {
    // There is one gateway.
    const roles = BASELINE_ROLES[system].map((role) => (role === "gateway" ? role : `any ${role}`));
    return [...roles.flatMap((role) => [{ crash: role }, { pause: role }, { reset: role }]), ...stores];
  }
  const hasLog = system === "nightcore-boki";
  return [
    { crash: "any running worker" },
    { crash: "any idle worker" },
    { pause: "any engine" },
    { reset: "any engine" },
    { partition: "any engine" },
    { delay: { of: "any engine", by: "5ms" } },
    { slowCpu: { of: "any engine", factor: "10x" } },
    { pause: "gateway" },
    ...stores,
    ...(hasLog
      ? [{ pause: "any storage" }, { pause: "any sequencer" }, { disk: { of: "any storage", slow: "20x" } }]
      : cluster.nodes > 1
        ? [{ crash: "any engine" }]
        : []),
  ];
}
