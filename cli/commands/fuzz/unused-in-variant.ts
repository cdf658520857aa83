/** Lists the fields and options that `bokisim fuzz SCENARIO` does not use for a variant. */

import { fuzzTargetOf } from "../../../models/registry.ts";
import { bugNamed } from "../../../models/system/bugs.ts";
import { fieldsOutside, isEmpty } from "../../../scenarios/systems/stated-fields.ts";
import { overriddenOptions, routine, type UnusedInput } from "../../unused-input.ts";
import type { FuzzOptions } from "./options.ts";
import type { FuzzedVariant } from "./scenario-variants.ts";
import { SYSTEM_OPTIONS } from "./system-options.ts";

/** These fields describe a scenario and never affect a run. */
const DESCRIPTIVE = ["name", "summary", "measured", "measuredFile", "measuredVariant", "clockError"];
/** Every scenario has a load, and every campaign generates its own. */
const LOAD = ["duration", "warmup", "workload"];

/** `given` are the options on the command line, and `seed` is the one with which the variant is fuzzed. */
export function unusedIn(variant: FuzzedVariant, given: FuzzOptions, seed: number): UnusedInput[] {
  const { stated, scenario, options } = variant;
  const inapplicable = SYSTEM_OPTIONS.filter(
    (name) => given[name] !== undefined && options[name] === undefined,
  );
  const names = [
    ...inapplicable.map((name) => (given[name] === false ? `--no-${name}` : `--${name}`)),
    // Invariants are always checked.
    ...(stated.check !== undefined && !scenario.check ? ["check"] : []),
    // Replacing the seed is the only purpose of --seed.
    ...(stated.seed !== undefined && given.seed === undefined && scenario.seed !== seed ? ["seed"] : []),
  ];
  return [
    ...(variant.isSearched ? unusedInSearch(variant) : unusedInCampaign(variant)),
    ...names.map((name) => ({ name })),
    ...overriddenOptions(variant),
  ];
}

/** A search runs the scenario itself, so it uses every field that it does not replace. */
function unusedInSearch({ stated, scenario }: FuzzedVariant): UnusedInput[] {
  return [
    ...(scenario.replications > 1 ? [routine("replications")] : []),
    ...(isEmpty(stated.faults) ? [] : [routine("the times of faults")]),
    ...(isEmpty(stated.operationFaults) ? [] : [{ name: "operationFaults" }]),
  ];
}

/** A campaign uses only the fields that its system declares, so a new field is reported until it is added there. */
function unusedInCampaign({ stated, scenario, options }: FuzzedVariant): UnusedInput[] {
  const { mutations, fuzz } = fuzzTargetOf(scenario);
  const { mutation = stated.mutation, profile = stated.profile } = options;
  const used = [
    ...DESCRIPTIVE,
    "system",
    "seed",
    "check",
    "defects",
    "design",
    ...(bugNamed(String(mutation), mutations) === stated.mutation ? ["mutation"] : []),
    ...(profile === stated.profile ? ["profile"] : []),
    ...fuzz.scenarioUse!.fields,
  ];
  return fieldsOutside(stated, used).map((name) => {
    if (name === "faults" && options.faults !== false) return routine("the times and targets of faults");
    return LOAD.includes(name) || name === "replications" ? routine(name) : { name };
  });
}
