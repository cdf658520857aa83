/** Reads a system's `presentation`, and checks the roles and settings that it names. */

import { systemOf } from "../models/registry.ts";
import type { SettingValues } from "../models/system/scenario.ts";
import { suggestion } from "../models/system/user-code/suggestion.ts";
import type { AnyScenario } from "../scenarios/format/scenario.ts";
import { nameInFile } from "../scenarios/format/setting-fields.ts";

/** Returns undefined for a system that has a scenario syntax of its own. */
function dynamicRolesOf(scenario: AnyScenario): readonly string[] | undefined {
  const { settings } = scenario as { readonly settings?: SettingValues };
  return settings && systemOf(scenario).faultTargets?.(settings).dynamicRoles;
}

/** Returns the dynamic roles whose holders get a badge. */
export function leadersOf(scenario: AnyScenario): readonly string[] {
  const hinted = systemOf(scenario).presentation?.leaders;
  return hinted ?? (dynamicRolesOf(scenario) ?? []).filter((role) => !role.endsWith("s")).slice(0, 1);
}

/** Describes the first error in the hints. A role in `columns` may be absent, because settings can remove it. */
export function hintErrorOf(scenario: AnyScenario): string | undefined {
  const { name, presentation = {}, settings } = systemOf(scenario);
  const subject = `The \`presentation\` of the system "${name}"`;
  const roles = dynamicRolesOf(scenario);
  if (roles === undefined) return undefined;
  const leader = presentation.leaders?.find((each) => !roles.includes(each));
  if (leader !== undefined)
    return `${subject} names the leader "${leader}", but \`build\` adds no such role with \`addDynamicRole\`.`;
  const paths = Object.keys(settings).map((setting) => `settings.${nameInFile(setting)}`);
  const isOwn = (path: string): boolean => path.startsWith("settings.") || !path.includes(".");
  const slider = presentation.sliders?.find((path) => isOwn(path) && !paths.includes(path));
  if (slider !== undefined)
    return `${subject} names the slider "${slider}", which is not a setting${suggestion(slider, paths, "its settings are")}`;
  return undefined;
}
