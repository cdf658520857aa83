/** How a `defineSystem` value is fuzzed. Everything follows from its settings, operations and fault model. */

import type { FaultPlan } from "../../../sim/faults/fault.ts";
import type { AnyDefinition } from "../definition.ts";
import { EMPTY } from "../fuzz/case.ts";
import { OPTIONAL_FAULTS } from "../fuzz/fault-kinds.ts";
import type { CaseError, Fuzzing } from "../fuzz/fuzzing.ts";
import { RECOVERY_RULES } from "../fuzz/recovery.ts";
import { situationsOf } from "../invariant-forms.ts";
import type { StandardScenario } from "../scenario.ts";
import { caseDefaultsOf, type Setting, type Settings } from "../settings.ts";
import { oneLine } from "../user-code/user-code-error.ts";
import { allowsCrash, type CrashBudget, withinDownLimit } from "./crash-budget.ts";
import type { DefinedCase } from "./fuzz-case.ts";
import { roleChecker } from "./fuzz-declaration.ts";
import { deploy, MARKS } from "./fuzz-deploy.ts";
import { drawParts } from "./fuzz-draw.ts";
import { drawLost, risksOf } from "./fuzz-faults.ts";
import { buildFailure, faultTargetsIn, rolesAndDisksIn, rolesIn } from "./processes.ts";

/** The fractions of long cases. Short ones find the known bugs of built-in systems at a lower cost. */
const LONG_SHARE = { user: 0.65, builtIn: 0.25 };

const countOf = ({ timed, repeated = [] }: FaultPlan): number => timed.length + repeated.length;

export function fuzzingOf(system: AnyDefinition): Fuzzing<DefinedCase> {
  const settings = system.settings as Settings;
  const all = (of: Pick<DefinedCase, "settings">) => ({ ...caseDefaultsOf(settings), ...of.settings });
  const clientsIn = ({ requests }: DefinedCase) => [
    ...new Set(requests.map(({ client }) => `client-${client}`)),
  ];
  const nodesIn = (of: DefinedCase) => [...rolesIn(system, all(of)).values()].flat();
  const checkRoles = roleChecker(system);
  const budgetOf = (of: DefinedCase): CrashBudget => ({
    roles: rolesIn(system, all(of)),
    mayCrash: system.mayCrash?.(all(of)) ?? {},
    mayBeDown: system.mayBeDown?.(all(of)) ?? {},
  });
  const situations = situationsOf(system.invariants);
  return {
    empty: { ...EMPTY, system: system.name },
    startUpOf: (of) => system.startUpNanos?.(all(of)) ?? 0,
    failures: {
      stuck: "every operation completes after faults and load have stopped",
      ...(system.mustRecover && { recovery: RECOVERY_RULES.recovery }),
      ...(system.recoveryGoals && { reclamation: RECOVERY_RULES.reclamation }),
    },
    endless: { name: "stuck", alone: false },
    marks: {
      ...MARKS,
      ...Object.fromEntries(situations.map(([name, each]) => [name, oneLine(each.description)])),
    },
    sometimes: situations.map(([name]) => name),
    sizeOf: (of) => ({ operations: of.requests.length, clients: clientsIn(of).length }),

    validate(of): CaseError | undefined {
      const [conflict] = system.conflicts?.(all(of)) ?? [];
      if (conflict !== undefined) return { path: ["settings", conflict.field], message: conflict.message };
      try {
        nodesIn(of);
      } catch (error) {
        return { path: ["settings"], message: buildFailure(system.name, error) };
      }
      return undefined;
    },

    scenarioUse: { fields: ["settings"], given: ({ settings }: StandardScenario) => ({ settings }) },
    draw: (drawing) => drawParts(system, drawing),
    faultModel(given) {
      const values = all({ settings: { ...given.settings } });
      const faults = system.faults ?? {};
      // The defaults may conflict with the given settings. No case has such values.
      const isValid = (each: typeof values): boolean => (system.conflicts?.(each) ?? []).length === 0;
      if (isValid(values)) checkRoles(values);
      const allowsCrashes = (each: typeof values): boolean =>
        isValid(each) && Object.values(system.mayCrash?.(each) ?? {}).some((most) => most > 0);
      const crashes = allowsCrashes(values);
      // A role that may crash can exist in only some cases. A short campaign without one is still complete.
      const crashesInSomeCases =
        !crashes &&
        Object.entries<Setting>(system.settings).some(([name, { fuzzValues = [] }]) =>
          fuzzValues.some((value) => allowsCrashes({ ...values, [name]: value, ...given.settings })),
        );
      return {
        byDefault: [
          ...(crashesInSomeCases ? (["crash"] as const) : []),
          "clientCrash",
          "pause",
          "partition",
          "reset",
          "loss",
          "delay",
        ],
        declared: [
          ...(crashes ? (["crash"] as const) : []),
          ...OPTIONAL_FAULTS.filter((kind) => faults[kind]),
        ],
        unavailable: {},
      };
    },
    risks(draw, of, added = []) {
      const values = all(of);
      checkRoles(values);
      const declared = system.faults ?? {};
      return risksOf(draw, {
        ...rolesAndDisksIn(system, values),
        clients: clientsIn(of),
        costs: of.costs,
        mayCrash: system.mayCrash?.(values) ?? {},
        // A kind that is both declared and added keeps its declared roles.
        faults: { ...declared, ...Object.fromEntries(added.map((kind) => [kind, declared[kind] || true])) },
      });
    },
    longRuns: {
      share: system.isUserDefined === true ? LONG_SHARE.user : LONG_SHARE.builtIn,
      hasOpenings: true,
      exposure(of) {
        const budget = budgetOf(of);
        return {
          servers: [...budget.roles.values()].flat(),
          clients: clientsIn(of),
          withDisk: rolesAndDisksIn(system, all(of)).withDisk,
          actions: ["isolate", "cutSome", "delayStep", "dropStep", "pause", "crash"],
          mayCrash: (name, atNanos, faults) => allowsCrash(budget, name, atNanos, faults),
        };
      },
    },
    ...(system.mayBeDown !== undefined && {
      limitFaults: (of) => ({ ...of, faults: withinDownLimit(budgetOf(of), of.faults) }),
      survives: (of) => countOf(withinDownLimit(budgetOf(of), of.faults)) === countOf(of.faults),
    }),
    ...(system.mayStayDown && {
      lose: (draw, of, faults) =>
        drawLost(draw, rolesIn(system, all(of)), system.mayStayDown!(all(of)), faults),
    }),
    deploy: (of, run) => deploy(system, all(of), of, run),

    neverFailingIn: (of) => faultTargetsIn(system, all(of)).neverFailing ?? [],
    population: {},
    namesIn: (of) => [...nodesIn(of), ...clientsIn(of)],
    simpler: { client: (_: number, { requests }) => [requests[0]!.client] },
  };
}
