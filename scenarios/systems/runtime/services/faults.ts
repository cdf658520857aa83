/** Adapts network faults to services and stores (docs/models/services.md, "Faults"). */

import { serviceNamedBy } from "../../../../models/applications/hosting/service-selector.ts";
import type { ScenarioFaults } from "../../../../models/system/scenario.ts";
import type { Fault, Selector } from "../../../../sim/faults/fault.ts";
import { selectorsOf } from "../../../../sim/faults/selector.ts";
import { targetsOf } from "../../../format/faults/rules.ts";
import type { FieldFinding } from "../../../format/findings.ts";
import { isNightcore, type Runtime } from "../scenario.ts";
import type { RuntimeFields } from "../schema-runtime.ts";

/** The messages by which a function's process returns a result, on any runtime. */
const RESPONSES = ["httpResponse", "done", "returned"];

export function withServiceFaults({ plan, ...rest }: ScenarioFaults, system: Runtime): ScenarioFaults {
  const adapt = <Entry extends { readonly fault: Fault }>(entry: Entry): Entry => ({
    ...entry,
    fault: adapted(entry.fault, system),
  });
  return {
    ...rest,
    plan: { ...plan, timed: plan.timed.map(adapt), repeated: plan.repeated?.map(adapt) ?? [] },
  };
}

function adapted(fault: Fault, system: Runtime): Fault {
  const local = selectorsOf(fault).some((selector) => selectsServices(selector, system));
  // Services rely on TCP. If a partition dropped their messages, calls without a timeout would never end.
  if (fault.kind === "partition")
    return local || !isNightcore(system) ? { ...fault, local, holds: true } : fault;
  if (fault.kind !== "link" || !local) return fault;
  const isDelay = fault.rule.extraLatency !== undefined;
  // Nightcore's pipes cannot lose, duplicate or reorder messages.
  if (!isDelay && isNightcore(system) && selectorsOf(fault).some(isService)) return fault;
  // Delaying the service's own requests too would add the delay several times to one call.
  const delaysResponses = isDelay && isService(fault.of) && fault.to === undefined && !fault.bothWays;
  return { ...fault, local, ...(delaysResponses && { kinds: RESPONSES }) };
}

const isService = ({ part }: Selector): boolean => serviceNamedBy(part) !== undefined;

/** Whether a selector names services, their replicas, stores or queues, as opposed to hosts or the runtime. */
function selectsServices(selector: Selector, system: Runtime): boolean {
  const roles = ["store", "queue", ...(isNightcore(system) ? [] : ["server", "worker"])];
  const { names, role } = selector;
  if (names !== undefined) return names.every((name) => roles.some((each) => name.startsWith(`${each}-`)));
  return role === undefined ? isService(selector) : roles.includes(role);
}

export function serviceFaultWarnings({ system, faults }: RuntimeFields): FieldFinding[] {
  return faults.flatMap((fault, i): FieldFinding[] => {
    const path = ["faults", i];
    const services = targetsOf(fault, path).filter(({ target }) => isService(target.selector));
    if (services.length !== 2 || system === "rpc") return [];
    const message = `has no effect: on ${system}, calls pass through the runtime, so two services have no link; name only the callee`;
    return [{ path, related: [["system"]], message }];
  });
}
