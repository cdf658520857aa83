/**
 * Checks a user's definitions (shapes/) and translates them to the internal types, so that the rest of bokisim sees
 * only valid values and standard names. This happens when a definition is used, because a program may spread the
 * result of `defineSystem` into another object.
 *
 * On a first reading, skip the conditions on `bug`, which inject mutations.
 */

import type { Functions } from "../functions/functions.ts";
import type * as bugs from "../system/bugs.ts";
import type * as standard from "../system/definition.ts";
import type * as settings from "../system/settings.ts";
import type { Bug, System } from "./define-system.ts";
import { described, type Members, withDeprecatedMembers, withFormerNames } from "./deprecated.ts";
import type { Conflict, Setting, Settings, ValuesOf } from "./settings.ts";
import { FUNCTIONS } from "./shapes/functions.ts";
import { HOLDERS, PROCESS, ROLE } from "./shapes/process.ts";
import { conform } from "./shapes/shape.ts";
import { SYSTEM } from "./shapes/system.ts";
import { mapValues, type Table } from "./table.ts";

/** Throws `DefinitionError` if the system is invalid. The callbacks of the result check what they return. */
export function standardSystem(given: System, isQuiet = false): standard.AnyDefinition {
  const owner = typeof given.name === "string" ? `the system "${given.name}"` : "a system";
  const system = conform(SYSTEM, given, { owner, path: "", isQuiet });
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
      conflicts: (values) => conflicts(readable(values))?.map((each) => standardConflict(each, declared)),
    }),
    ...(startUpNanos && { startUpNanos: (values) => startUpNanos(readable(values)) }),
    ...(mayCrash && { mayCrash: (values) => mayCrash(readable(values)) }),
    ...(mayBeDown && { mayBeDown: (values) => mayBeDown(readable(values)) }),
    invariants: { ...system.invariants, ...system.promises },
    mutations: standardMutations(system.mutations ?? {}),
    build: (deployment) =>
      system.build({
        ...deployment,
        settings: readable(deployment.settings),
        add(role, spec) {
          conform(ROLE, role, { owner, path: "the first argument of add" });
          const { beside, ...rest } = conform(PROCESS, spec, { owner, path: `add("${role}", ...)`, isQuiet });
          return deployment.add(role, beside === undefined ? rest : { ...rest, colocateWith: beside });
        },
        addDynamicRole(role, holders) {
          conform(ROLE, role, { owner, path: "the first argument of addDynamicRole" });
          const path = `addDynamicRole("${role}", ...).holders`;
          deployment.addDynamicRole(role, conform(HOLDERS, holders, { owner, path }));
        },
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

/** Throws `DefinitionError` if a program is invalid. */
export const standardFunctions = (functions: Functions, isQuiet = false): Functions =>
  mapValues(
    conform(FUNCTIONS, functions, { owner: "the argument of defineFunctions", path: "", isQuiet }),
    described,
  );

export const standardMutations = (mutations: Table<string | Bug>): Table<bugs.Bug> =>
  mapValues(mutations, (bug) => ({
    breaks: [],
    ...described(typeof bug === "string" ? { description: bug } : bug),
  }));

/** A program that extends a built-in system may override one of its settings under the old name. */
function standardSettings(given: Settings): settings.Settings {
  const all = mapValues(given, standardSetting);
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
