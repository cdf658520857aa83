/**
 * Resolves the system of a property test. A `defineSystem` value stays out of the registry, because worker
 * threads could not load it, and because one test file may have several versions of a system under one name.
 */

import { fileURLToPath } from "node:url";
import { TEACHING } from "../../models/built-in.ts";
import type { System } from "../../models/public/define-system.ts";
import { standardSystem } from "../../models/public/standardize.ts";
import { findFuzzTarget, fuzzTargetNames, userSystem } from "../../models/registry.ts";
import { warnOfUnknownBreaks } from "../../models/system/defined/invariant-errors.ts";
import type { Case } from "../../models/system/fuzz/case.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import { sourceFileOf } from "../../models/system/user-code/source-file.ts";
import { suggestion } from "../../models/system/user-code/suggestion.ts";
import { formatCase, readCase } from "../../scenarios/cases/case-file.ts";
import { programFile } from "../../scenarios/programs/programs.ts";
import { caseSyntaxOf } from "../../scenarios/systems/syntax.ts";
import type { TestedSystem } from "./types.ts";

/** The `defineSystem` values that tests have used so far. */
const targets = new Map<object, FuzzTarget>();
/** The system of each case that bokisim returned. */
const owners = new WeakMap<object, FuzzTarget>();

/** Throws `TypeError` for an unknown name or an invalid definition. */
export function targetOf(system: TestedSystem): FuzzTarget {
  if (typeof system === "string") {
    const found = findTarget(system);
    if (found !== undefined) return found;
    const hint = suggestion(system, targetNames(), "available systems");
    throw new TypeError(
      `there is no system "${system}" with fuzz cases${hint}${hint.endsWith("?") ? "" : "."} For a custom system, pass the value that defineSystem returned.`,
    );
  }
  if (typeof system !== "object" || system === null || !("build" in system || "operations" in system))
    throw new TypeError("expected the name of a system, or a value that defineSystem returned");
  if (!targets.has(system)) {
    const definition = standardSystem(system as System);
    targets.set(system, userSystem(definition));
    warnOfUnknownBreaks(definition);
  }
  return targets.get(system)!;
}

/** Prefers a built-in or loaded system to the values that tests have used. */
export function findTarget(name: string): FuzzTarget | undefined {
  return registeredTarget(name) ?? onlyOne(name, usedTargets(name));
}

/** Returns a built-in or loaded system, unless it is a teaching system that a test's value replaces. */
function registeredTarget(name: string): FuzzTarget | undefined {
  const found = findFuzzTarget(name);
  return found !== undefined && TEACHING.includes(found) && usedTargets(name).length > 0 ? undefined : found;
}

const usedTargets = (name: string): FuzzTarget[] =>
  [...targets.values()].filter((each) => each.name === name);

function onlyOne(name: string, candidates: readonly FuzzTarget[]): FuzzTarget | undefined {
  if (candidates.length > 1)
    throw new TypeError(`several systems are named "${name}"; choose one with the option { system }`);
  return candidates[0];
}

export const targetNames = (): string[] => [
  ...new Set([...fuzzTargetNames(), ...[...targets.values()].map(({ name }) => name)]),
];

/** Records the system of a case, and returns the case. */
export function ownedBy<Subject extends Case>(target: FuzzTarget, subject: Subject): Subject {
  owners.set(subject, target);
  return subject;
}

/**
 * Returns the system that runs a case: `system` if it is given, or else the one that the case came from. A case
 * that the user wrote or copied is validated like a case file.
 */
export function targetOfCase(subject: Case, system: TestedSystem | undefined): FuzzTarget {
  const owner = owners.get(subject);
  if (system === undefined && owner !== undefined) return owner;
  const loaded = registeredTarget(subject.system);
  // A copy of a case may come from a loaded system or from a value with the same name.
  if (system === undefined && loaded !== undefined)
    onlyOne(subject.system, [loaded, ...usedTargets(subject.system)]);
  const target = targetOf(system ?? String(subject.system));
  if (target.name !== subject.system)
    throw new TypeError(`the case is for the system ${subject.system}, not for ${target.name}`);
  if (target !== owner) {
    const systems = { names: [target.name], find: () => target, syntaxOf: caseSyntaxOf };
    readCase(formatCase(target, subject, undefined, []), "the case", systems);
  }
  return target;
}

/** Returns how a command gets the system: `path` is the module to load, if it is known. */
export function sourceOf(target: { readonly name: string }): {
  readonly isBuiltIn: boolean;
  readonly path?: string | undefined;
} {
  const [definition] = [...targets].find(([, each]) => each === target) ?? [];
  if (definition !== undefined) {
    const file = sourceFileOf(definition);
    return { isBuiltIn: false, path: file?.startsWith("file:") ? fileURLToPath(file) : file };
  }
  const path = programFile(target.name);
  return { isBuiltIn: path === undefined, path };
}
