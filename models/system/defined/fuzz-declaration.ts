/** Validates the roles in the fault model of a `defineSystem` value, because a misspelt name would disable faults. */

import { streamFor } from "../../../sim/random/streams.ts";
import type { AnyDefinition } from "../definition.ts";
import { drawFrom } from "../fuzz/draw.ts";
import { defaultsOf, type Setting, type Settings } from "../settings.ts";
import { guess } from "../user-code/suggestion.ts";
import { userCodeError } from "../user-code/user-code-error.ts";
import { rolesIn } from "./processes.ts";

type Values = Readonly<Record<string, unknown>>;

/** The number of random combinations of settings that are searched for a role. */
const COMBINATIONS = 100;

/**
 * Returns a function that throws if the fault model names an unknown role under the given settings. A role
 * that exists only under other settings is valid, so those are searched before a name is rejected.
 */
export function roleChecker(system: AnyDefinition): (values: Values) => void {
  const known = new Set<string>();
  const learn = (values: Values): void => {
    try {
      if ((system.conflicts?.(values) ?? []).length > 0) return;
      for (const role of rolesIn(system, values).keys()) known.add(role);
    } catch {
      // These settings are only a guess. If a case has them, its run reports the error.
    }
  };
  const expectRole = (field: string, role: string, values: Values): void => {
    for (const each of variationsOf(system.settings, values)) {
      if (known.has(role)) return;
      learn(each);
    }
    if (known.has(role) || known.size === 0) return;
    throw userCodeError(
      `${field} of ${system.name} names the unknown role "${role}"${guess(role, [...known]) || "."} The roles are ${[...known].join(", ")}.`,
    );
  };
  return (values) => {
    // Clients crash in any case, so naming them is harmless.
    for (const [role, most] of Object.entries(system.mayCrash?.(values) ?? {}))
      if (most > 0 && role !== "client") expectRole("mayCrash", role, values);
    for (const [kind, roles] of Object.entries(system.faults ?? {}))
      for (const role of Array.isArray(roles) ? roles : []) expectRole(`faults.${kind}`, role, values);
  };
}

/** Yields the values, the defaults, each change of one setting, and then random combinations. */
function* variationsOf(settings: Settings, values: Values): Generator<Values> {
  yield values;
  const entries = Object.entries(settings);
  for (const base of [values, defaultsOf(settings)]) {
    yield base;
    for (const [name, setting] of entries)
      for (const value of optionsOf(setting)) if (value !== base[name]) yield { ...base, [name]: value };
  }
  const draw = drawFrom(streamFor(0, "roles"));
  for (let left = COMBINATIONS; left > 0; left--)
    yield Object.fromEntries(entries.map(([name, setting]) => [name, draw.pick(optionsOf(setting))]));
}

function optionsOf({ byDefault, fuzzValues = [], words = [] }: Setting): readonly unknown[] {
  const next =
    typeof byDefault === "boolean" ? [!byDefault] : typeof byDefault === "number" ? [byDefault + 1] : [];
  return [...new Set([byDefault, ...fuzzValues, ...words, ...next])];
}
