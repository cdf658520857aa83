/**
 * Adds the workflow restarter to scenarios that have workflows. It is an extra function that is called
 * periodically and re-executes lost workflows.
 */

import { type Nanos, SECOND } from "../../../sim/units.ts";
import type { WorkflowSettings } from "../../functions/workflow-settings.ts";
import type { Application, MethodSpec } from "../application.ts";
import type { ClientsConfig } from "../deployment.ts";
import { hasWorkflows } from "../program-registry.ts";

/** The name of the restarter function. */
export const RESTARTER = "Restarter";
/** The operation that measures its rounds. */
export const RESTART_OPERATION = "restart";
/** The program that it runs. */
export const RESTART_PROGRAM = "workflow.restart";
const NO_BYTES = { factor: 0, variables: [] };

/** Returns the application and its clients, extended by the restarter function and its client if needed. */
export function withRestarter(
  application: Application,
  clients: readonly ClientsConfig[],
  { library, restartEveryNanos }: WorkflowSettings,
): { readonly application: Application; readonly clients: readonly ClientsConfig[] } {
  if (library === "unsafe" || restartEveryNanos === 0 || !hasWorkflows(application))
    return { application, clients };
  return addRestarter(application, clients, restartEveryNanos);
}

/** Adds the restarter to an application that has at least one program step. */
export function addRestarter(
  application: Application,
  clients: readonly ClientsConfig[],
  restartEveryNanos: Nanos,
): { readonly application: Application; readonly clients: readonly ClientsConfig[] } {
  const { functions, methods } = application;
  const method: MethodSpec = {
    name: `${RESTARTER}.Run`,
    fn: functions.length,
    code: [
      {
        op: "program",
        program: RESTART_PROGRAM,
        method: `${RESTARTER}.Run`,
        given: [],
        names: namesOf(application),
      },
      { op: "end" },
    ],
    outputBytes: NO_BYTES,
  };
  const request = {
    name: RESTART_OPERATION,
    entry: "direct",
    draws: [],
    code: [],
    inputBytes: NO_BYTES,
  } as const;
  return {
    application: {
      ...application,
      functions: [...functions, { name: RESTARTER, language: "go", minWorkers: 1, maxWorkers: 1 }],
      methods: [...methods, method],
    },
    clients: [
      ...clients,
      {
        name: "restarter",
        load: { kind: "constantRate", rate: SECOND / restartEveryNanos, connections: 1 },
        own: { ...request, method: methods.length },
      },
    ],
  };
}

/** Returns the name table, which all program steps share. */
function namesOf({ methods }: Application) {
  const steps = methods.flatMap(({ code }) =>
    code.flatMap((step) => (step.op === "program" ? [step.names] : [])),
  );
  return steps[0]!;
}
