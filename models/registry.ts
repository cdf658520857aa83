/**
 * Finds systems by name: the built-in ones, and those that this thread has loaded with `--load`. Scenarios
 * and cases name their system, so that they stay plain data.
 */

import { BUILT_IN, TEACHING } from "./built-in.ts";
import { invariantErrorIn } from "./system/defined/invariant-errors.ts";
import { fromDefinition } from "./system/defined/system.ts";
import type { AnyDefinition } from "./system/definition.ts";
import { forgetDesigns } from "./system/design/designs.ts";
import type { FuzzTarget, System } from "./system/system.ts";
import { checkYields } from "./system/user-code/missing-yield.ts";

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
  forgetDesigns();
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

/** `standardSystem` has checked the types of the fields. This checks the names that they refer to. */
function errorIn(system: AnyDefinition): string | undefined {
  const { name } = system;
  if (BUILT_IN.some((each) => each.name === name && !TEACHING.includes(each)))
    return `the name ${name} belongs to a built-in system; choose another`;
  const error = invariantErrorIn(system);
  return error === undefined ? undefined : `${name}: ${error}`;
}
