/** Validates the names of roles and invariants that a user's invariants and mutations refer to. */

import type { AnyDefinition } from "../definition.ts";
import { predicatesOf, situationsOf } from "../invariant-forms.ts";
import { defaultsOf, type Settings } from "../settings.ts";
import { suggestion } from "../user-code/suggestion.ts";
import { warnOnce } from "../user-code/warn-once.ts";
import { rolesIn } from "./processes.ts";

/** The failures that the fuzzer detects in every system. */
const BUILT_IN = ["stuck", "exception", "determinism"];

/** Returns a message for the first error, if there is one. */
export function invariantErrorIn(system: AnyDefinition): string | undefined {
  const { invariants = {} } = system;
  for (const [name, invariant] of [...predicatesOf(invariants), ...situationsOf(invariants)]) {
    if (invariant.form === "history") continue;
    const read = Object.keys(invariant.roles);
    if (read.length === 0) return `the invariant ${name} reads no role; list its roles as { role: machine }`;
    const roles = rolesOf(system, read);
    const unknown = roles && read.find((each) => !roles.includes(each));
    if (unknown !== undefined)
      return `the invariant ${name} reads the role "${unknown}", which build does not add${suggestion(unknown, roles!, "roles")}`;
  }
  return undefined;
}

/** Warns of each name in a mutation's `breaks` that is not an invariant. No run depends on those names. */
export function warnOfUnknownBreaks({ name: system, invariants = {}, mutations = {} }: AnyDefinition): void {
  const names = [...Object.keys(invariants), ...BUILT_IN];
  for (const [name, bug] of Object.entries(mutations)) {
    const breaks = typeof bug === "string" ? [] : (bug.breaks ?? []);
    for (const unknown of breaks.filter((each) => !names.includes(each))) {
      const fact = `${system}: the mutation ${name} breaks "${unknown}", which is not an invariant`;
      warnOnce(fact, () => fact + suggestion(unknown, names, "invariants"));
    }
  }
}

/**
 * Returns the roles of the default deployment. A role may exist only with other settings, so while one of
 * `wanted` is missing, the settings are varied one at a time. Returns undefined if `build` always throws, which is
 * reported when the system is used.
 */
export function rolesOf(system: AnyDefinition, wanted: readonly string[]): string[] | undefined {
  const settings = system.settings as Settings;
  const changes = Object.entries(settings).flatMap(([name, setting]) => {
    const { fuzzValues = [], words = [], kind } = setting;
    const others = kind === "onOff" ? [true, false] : kind === "count" ? [1] : words;
    return [...fuzzValues, ...others].map((value) => ({ [name]: value }));
  });
  let roles: string[] | undefined;
  for (const change of [{}, ...changes]) {
    try {
      roles = [
        ...new Set([...(roles ?? []), ...rolesIn(system, { ...defaultsOf(settings), ...change }).keys()]),
      ];
    } catch {
      continue;
    }
    if (wanted.every((role) => roles!.includes(role))) break;
  }
  return roles;
}
