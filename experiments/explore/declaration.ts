/** Validates the names and bounds in a system's `explore` field. A misspelt role would be ignored silently. */

import { rolesOf } from "../../models/system/defined/invariant-errors.ts";
import type { AnyDefinition } from "../../models/system/definition.ts";
import { checkChoices, checkNames } from "./choices.ts";

export function checkDeclaration(definition: AnyDefinition): void {
  const { defaults = {}, timers = {}, symmetric = [], obsolete = {} } = definition.explore ?? {};
  const at = (path: string): string => `${definition.name}: explore${path}`;
  const expectRole = (path: string, role: string, allowsClient: boolean): void => {
    if (role === "client" && allowsClient) return;
    const roles = rolesOf(definition, [role]);
    if (roles !== undefined)
      checkNames(at(path), [role], "role", allowsClient ? [...roles, "client"] : roles);
  };

  checkChoices(definition, defaults, (name) => at(`.defaults.${name}`));
  for (const timer of Object.keys(timers))
    if (timer.includes(".")) expectRole(".timers", timer.split(".")[0]!, true);
  for (const role of symmetric) expectRole(".symmetric", role, true);
  for (const role of Object.keys(obsolete)) expectRole(".obsolete", role, false);
}
