/**
 * Finds systems by name: the built-in ones, and those that this thread has loaded with `--load`. Scenarios
 * and cases name their system, so that they stay plain data.
 */

import { BUILT_IN, TEACHING } from "./built-in.ts";
import { invariantErrorIn } from "./system/defined/invariant-errors.ts";
import { fromDefinition } from "./system/defined/system.ts";
import type { AnyDefinition } from "./system/definition.ts";
import type { FuzzTarget, System } from "./system/system.ts";
import { checkYields } from "./system/user-code/missing-yield.ts";

const NAME = /^[a-z][a-z0-9-]*$/;
/** Names of operations, settings and bugs appear in paths and expectations. */
const WORD = /^[A-Za-z][\w-]*$/;

const systems = new Map<unknown, System>(BUILT_IN.map((system) => [system.name, system]));

export const allSystems = (): System[] => [...systems.values()];

export const findSystem = (name: unknown): System | undefined => systems.get(name);

export const isBuiltIn = (system: System): boolean => BUILT_IN.includes(system);

/** Returns the system of a validated scenario, case or campaign. */
export function systemOf({ system }: { readonly system: string }): System {
  const found = findSystem(system);
  if (found === undefined) throw new Error(`the system ${system} is not loaded on this thread`);
  return found;
}

export const fuzzTargetNames = (): string[] =>
  allSystems().flatMap(({ name, fuzz }) => (fuzz === undefined ? [] : [name]));

export function findFuzzTarget(name: string): FuzzTarget | undefined {
  const found = findSystem(name);
  return found?.fuzz === undefined ? undefined : (found as FuzzTarget);
}

/** Returns the system of a validated case or campaign. */
export function fuzzTargetOf({ system }: { readonly system: string }): FuzzTarget {
  const found = findFuzzTarget(system);
  if (found === undefined) throw new Error(`no system ${system} with fuzz cases is loaded on this thread`);
  return found;
}

/** Registers a user's system. Throws `TypeError` if the definition is invalid. */
export function useSystem(definition: AnyDefinition, programHash?: () => string | undefined): void {
  const system = userSystem(definition);
  systems.set(system.name, { ...system, ...(programHash && { programHash }) });
}

/** @internal Leaves only the built-in systems. Test files share a process, and must not see each other's systems. */
export function forgetUserSystems(): void {
  systems.clear();
  for (const system of BUILT_IN) systems.set(system.name, system);
}

/** Registers a system only for the duration of a synchronous call. */
export function withSystem<Result>(system: System, call: () => Result): Result {
  const before = systems.get(system.name);
  systems.set(system.name, system);
  try {
    return call();
  } finally {
    if (before === undefined) systems.delete(system.name);
    else systems.set(system.name, before);
  }
}

/** Converts a user's definition without registering it. Throws `TypeError` if the definition is invalid. */
export function userSystem(definition: AnyDefinition): FuzzTarget {
  const error = errorIn(definition);
  if (error !== undefined) throw new TypeError(error);
  const operations = Object.entries(definition.operations).map(([name, operation]) => {
    const who = `the operation ${name}`;
    return [name, { ...operation, run: (args: never) => checkYields(who, () => operation.run(args)) }];
  });
  return fromDefinition({ ...definition, operations: Object.fromEntries(operations) });
}

function errorIn(system: unknown): string | undefined {
  if (typeof system !== "object" || system === null)
    return "the default export is not a system; create one with defineSystem({ ... })";
  const {
    name,
    summary,
    settings,
    build,
    mayBeDown,
    operations,
    invariants = {},
    mutations = {},
  } = system as AnyDefinition;
  if (typeof name !== "string" || !NAME.test(name))
    return `a system needs a name of lower-case letters, digits and hyphens, not ${JSON.stringify(name)}`;
  if (BUILT_IN.some((each) => each.name === name && !TEACHING.includes(each)))
    return `the name ${name} belongs to a built-in system; choose another`;
  if (typeof summary !== "string") return `${name} needs a summary: a description in one line`;
  if (typeof settings !== "object" || settings === null)
    return `${name} needs settings; use {} if it has none`;
  if (typeof build !== "function") return `${name} needs build(deployment), which adds its processes`;
  if (mayBeDown !== undefined && typeof mayBeDown !== "function")
    return `${name}: mayBeDown must be a function of the settings, such as () => ({ replica: 1 })`;
  if (typeof operations !== "object" || operations === null || Object.keys(operations).length === 0)
    return `${name} needs operations: at least one client operation`;
  const odd = [operations, settings, invariants, mutations]
    .flatMap((each) => Object.keys(each))
    .find((each) => !WORD.test(each));
  if (odd !== undefined) return `${name}: invalid name "${odd}"; use letters, digits, dashes and underscores`;
  const error = invariantErrorIn(system as AnyDefinition);
  return error === undefined ? undefined : `${name}: ${error}`;
}
