/** Validates the options of a property test and converts them to a campaign. */

import { problemWithSettings } from "../../experiments/fuzz/fixed-settings.ts";
import type { Campaign } from "../../models/system/fuzz/case.ts";
import { isOptionalFault, OPTIONAL_FAULTS } from "../../models/system/fuzz/fault-kinds.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import type { OptionNames } from "../../models/system/user-code/option-names.ts";
import { suggestion } from "../../models/system/user-code/suggestion.ts";
import type { PropertyOptions } from "./types.ts";

export const PROPERTY_OPTIONS: OptionNames<PropertyOptions> = {
  settings: true,
  mutation: true,
  faults: true,
  out: true,
  program: true,
};

/** `caller` is the public function, for error messages. */
export function campaignOf(
  caller: string,
  target: FuzzTarget,
  { settings, mutation = "none", faults }: PropertyOptions,
): Omit<Campaign, "seed"> {
  if (mutation !== "none" && !Object.hasOwn(target.mutations, mutation)) {
    const hint = suggestion(String(mutation), Object.keys(target.mutations), "its mutations are");
    throw new TypeError(`${caller}(): ${target.name} has no mutation "${mutation}"${hint}`);
  }
  const given = settings === undefined ? {} : { settings: validSettings(caller, target, settings) };
  if (faults === false) return { system: target.name, mutation, calm: true, given };
  if (faults !== undefined && !Array.isArray(faults))
    throw new TypeError(`${caller}(): faults must be false, or a list such as ["duplicate", "clock"]`);
  // This also rejects an invalid declaration, such as a misspelt role in `mayCrash`.
  const { unavailable } = target.fuzz.faultModel(given);
  for (const kind of (faults ?? []) as readonly string[]) {
    if (!isOptionalFault(kind))
      throw new TypeError(
        `${caller}(): "${kind}" is not an optional fault kind${suggestion(String(kind), OPTIONAL_FAULTS)}`,
      );
    if (unavailable[kind] !== undefined)
      throw new TypeError(`${caller}(): cannot inject ${kind} faults: ${unavailable[kind]}`);
  }
  return { system: target.name, mutation, calm: false, given, faults };
}

function validSettings(caller: string, target: FuzzTarget, given: object): object {
  const settings = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
  const problem = problemWithSettings(target, settings);
  if (problem !== undefined) throw new TypeError(`${caller}(): ${problem}`);
  return settings;
}
