/** Validates the settings that a campaign fixes without a scenario: `fuzz --set`, or the library's `settings`. */

import type { FuzzTarget } from "../../models/system/system.ts";
import { suggestion } from "../../models/system/user-code/suggestion.ts";
import { caseSyntaxOf } from "../../scenarios/systems/syntax.ts";

/** A fixed setting, such as a replica count, could contradict a generated number of nodes. */
export const takesFixedSettings = ({ fuzz }: FuzzTarget): boolean =>
  Object.keys(fuzz.population).length === 0;

/** Returns what is wrong with the settings, or undefined. */
export function problemWithSettings(
  target: FuzzTarget,
  settings: Readonly<Record<string, unknown>>,
): string | undefined {
  if (!takesFixedSettings(target)) return `the settings of ${target.name} depend on the generated cluster`;
  const unknown = Object.keys(settings).find((name) => !Object.hasOwn(target.settings, name));
  if (unknown !== undefined) {
    const hint = suggestion(unknown, Object.keys(target.settings), "its settings are");
    return `${target.name} has no setting "${unknown}"${hint}`;
  }
  const [issue] = caseSyntaxOf(target).fields.settings!.safeParse(settings).error?.issues ?? [];
  if (issue !== undefined) {
    const name = String(issue.path[0]);
    return `the setting ${name} is ${JSON.stringify(settings[name])}, ${issue.message}`;
  }
  const conflict = target.fuzz.validate({ ...target.fuzz.empty, settings });
  return conflict && `${conflict.path.join(".")}: ${conflict.message}`;
}
