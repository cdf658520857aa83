/**
 * Adds the workflow restarter to scenarios that have workflows. It is an extra function that is called
 * periodically and re-executes lost workflows.
 */

import { type Nanos, SECOND } from "../../../sim/units.ts";
import type { WorkflowSettings } from "../../functions/workflow-settings.ts";
import type { Application } from "../application.ts";
import type { ClientsConfig } from "../deployment.ts";
import { hasWorkflows } from "../program-registry.ts";
import { addBackgroundFunction, type CalledApplication } from "./background-function.ts";

/** The name of the restarter function. */
export const RESTARTER = "Restarter";
/** The operation that measures its rounds. */
export const RESTART_OPERATION = "restart";
/** The program that it runs. */
export const RESTART_PROGRAM = "workflow.restart";

export const hasRestarter = ({ clients }: CalledApplication): boolean =>
  clients.some(({ own }) => own?.name === RESTART_OPERATION);

/** Returns the application and its clients, extended by the restarter function and its client if needed. */
export function withRestarter(
  application: Application,
  clients: readonly ClientsConfig[],
  { library, restartEveryNanos }: WorkflowSettings,
): CalledApplication {
  if (library === "unsafe" || restartEveryNanos === 0 || !hasWorkflows(application))
    return { application, clients };
  return addRestarter(application, clients, restartEveryNanos);
}

/** Adds the restarter to an application that has at least one program step. */
export function addRestarter(
  application: Application,
  clients: readonly ClientsConfig[],
  restartEveryNanos: Nanos,
): CalledApplication {
  const load = { kind: "constantRate", rate: SECOND / restartEveryNanos, connections: 1 } as const;
  return addBackgroundFunction(
    { application, clients },
    {
      name: RESTARTER,
      program: RESTART_PROGRAM,
      operation: RESTART_OPERATION,
      callers: [{ name: "restarter", load }],
    },
  );
}
