/** Translates a user's definitions to the internal types, so that the rest of bokisim sees only standard names. */

import type { Functions } from "../functions/functions.ts";
import type * as standard from "../system/definition.ts";
import type * as settings from "../system/settings.ts";
import type { System } from "./define-system.ts";
import { described, type Members, withDeprecatedMembers, withFormerNames } from "./deprecated.ts";
import type { Conflict, Setting, Settings, ValuesOf } from "./settings.ts";
import { mapValues } from "./table.ts";

/**
 * Translates a user's system to the standard names. Invalid parts pass through, for `useSystem` to reject.
 */
export function standardSystem(system: System): standard.AnyDefinition {
  if (typeof system?.build !== "function") return system as standard.AnyDefinition;
  const declared = standardSettings(system.settings);
  const { conflicts, mayCrash, mayBeDown, startUpNanos } = system;
  const readable = (values: ValuesOf<Settings>): ValuesOf<Settings> => withFormerNames(values, declared);
  const runFor = <Run>(run: Members & { readonly settings: ValuesOf<Settings> }): Run =>
    withDeprecatedMembers({ ...run, settings: readable(run.settings) } as Members);
  return {
    ...system,
    isUserDefined: true,
    settings: declared,
    ...(conflicts && {
      conflicts: (values) =>
        conflicts.call(system, readable(values))?.map((each) => standardConflict(each, declared)),
    }),
    ...(startUpNanos && { startUpNanos: (values) => startUpNanos.call(system, readable(values)) }),
    ...(mayCrash && { mayCrash: (values) => mayCrash.call(system, readable(values)) }),
    ...(typeof mayBeDown === "function" && {
      mayBeDown: (values) => mayBeDown.call(system, readable(values)),
    }),
    invariants: { ...system.invariants, ...system.promises },
    mutations: mapValues(system.mutations ?? {}, (bug) => (typeof bug === "string" ? bug : described(bug))),
    build: (deployment) =>
      system.build({
        ...deployment,
        settings: readable(deployment.settings),
        add: (role, { beside, ...spec }) =>
          deployment.add(role, beside === undefined ? spec : { ...spec, colocateWith: beside }),
      }),
    operations: mapValues(system.operations, (operation) => ({
      description: described(operation).description,
      ...(operation.input && { input: (context) => operation.input!(withDeprecatedMembers(context)) }),
      run: (client) => operation.run(withDeprecatedMembers(client)),
    })),
    ...(system.check && { check: (run) => system.check!(runFor(run)) }),
    ...(system.hasSettled && { hasSettled: (run) => system.hasSettled!(runFor(run)) }),
  } as standard.AnyDefinition;
}

/** Translates a user's function code to the standard names. */
export const standardFunctions = (functions: Functions): Functions =>
  mapValues(functions, (each) => (each?.says === undefined ? each : described(each)));

/** A program that extends a built-in system may override one of its settings under the old name. */
function standardSettings(given: Settings): settings.Settings {
  const all = mapValues(given, standardSetting);
  if (typeof all !== "object" || all === null) return all;
  const table: Record<string, settings.Setting> = { ...all };
  for (const [name, { formerName }] of Object.entries(all)) {
    if (formerName === undefined || formerName === name || !Object.hasOwn(all, formerName)) continue;
    table[name] = { ...all[formerName]!, formerName };
    delete table[formerName];
  }
  // A program may also copy a built-in setting under its old name only. That is then the setting's one name.
  for (const [name, { formerName, ...setting }] of Object.entries(table))
    if (formerName === name) table[name] = setting;
  return table;
}

function standardConflict(conflict: Conflict, declared: settings.Settings): Conflict {
  const nameOf = (field: string): string =>
    Object.keys(declared).find((name) => declared[name]!.formerName === field) ?? field;
  const { field, related } = conflict;
  return { ...conflict, field: nameOf(field), ...(related && { related: related.map(nameOf) }) };
}

function standardSetting({ least, most, drawn, ...setting }: Setting): settings.Setting {
  return {
    ...described(setting),
    ...(least !== undefined && { min: least }),
    ...(most !== undefined && { max: most }),
    ...(drawn !== undefined && { fuzzValues: drawn }),
  };
}
