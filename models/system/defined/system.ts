/** Turns a `defineSystem` value into a `System`. */

import type { Tagged } from "../../../sim/machine.ts";
import { HOST_NETWORK_SETTINGS } from "../constants/hardware.ts";
import type { AnyDefinition } from "../definition.ts";
import { descriptionsOf, predicatesOf } from "../invariant-forms.ts";
import { createPhases } from "../phases.ts";
import { loadOf } from "../run/offered-load.ts";
import { operationsOfClients } from "../run/operation-names.ts";
import type { StandardScenario } from "../scenario.ts";
import type { FuzzTarget } from "../system.ts";
import { onOneLine } from "../user-code/user-code-error.ts";
import { withCrashBudget } from "./crash-budget.ts";
import type { DefinedCase } from "./fuzz-case.ts";
import { fuzzingOf } from "./fuzzing.ts";
import { faultRolesIn, faultTargetsIn, rolesIn } from "./processes.ts";
import { startDefined } from "./start.ts";

export function fromDefinition(given: AnyDefinition): FuzzTarget<DefinedCase, StandardScenario> {
  const definition = withCrashBudget(given);
  const { name, summary, settings, operations, phases = {}, mutations = {} } = definition;
  const isChecked = definition.check !== undefined || predicatesOf(definition.invariants).length > 0;
  return {
    name,
    summary,
    settings,
    conflicts: (values) => definition.conflicts?.(values) ?? [],
    processes: (values) => rolesIn(definition, values),
    faultTargets: (values) => faultTargetsIn(definition, values),
    operations,
    phases: createPhases(phases, requestOf),
    invariants: isChecked ? onOneLine(descriptionsOf(definition.invariants)) : undefined,
    mutations: Object.fromEntries(
      Object.entries(mutations).map(([id, bug]) => [
        id,
        typeof bug === "string" ? { description: bug, breaks: [] } : bug,
      ]),
    ),

    start: (scenario, options) => startDefined(definition, scenario, options),
    measuredOperations: ({ workloads }) => [
      ...new Set(workloads.flatMap(({ mix }) => operationsOfClients("", mix, false))),
    ],
    workloadNames: ({ workloads }) => workloads.map(({ name }) => name),
    offeredLoad: ({ workloads }, operation) =>
      workloads.flatMap((workload) => {
        const total = Object.values(workload.mix).reduce((sum, weight) => sum + weight, 0);
        const fraction = (workload.mix[operation] ?? 0) / total;
        return fraction === 0 ? [] : [loadOf(workload, fraction)];
      }),
    countedOperations: ({ workloads }) => [
      ...new Set(workloads.flatMap(({ mix }) => Object.keys(mix).filter((each) => mix[each]! > 0))),
    ],
    constants: () => ({ costs: {}, sections: { network: HOST_NETWORK_SETTINGS } }),
    faultRoles: (scenario) => faultRolesIn(definition, scenario.settings),
    fuzz: fuzzingOf(definition),
    explored: definition,
    ...(definition.presentation && { presentation: definition.presentation }),
    runsUserCode: () => true,
  };
}

/** A request and its response carry the same request number. */
const requestOf = (message: Tagged): number | undefined =>
  (message as Tagged & { readonly request?: number }).request;
