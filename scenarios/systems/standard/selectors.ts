/** Fault targets in the standard scenario syntax: the system's roles and processes, by their names. */

import type { Selector } from "../../../sim/faults/fault.ts";
import type { WrittenSelector } from "../../format/faults/selector-field.ts";
import { suggestion } from "../../format/problems.ts";

export interface Population {
  /** Names of processes by their role. */
  readonly roles: ReadonlyMap<string, readonly string[]>;
  readonly zones: readonly string[];
}

export type SelectorRead =
  | { readonly ok: true; readonly selector: Selector }
  | { readonly ok: false; readonly reason: string };

const GROUP = /^(?:(all|any [1-9]\d*|any) )?(.+)$/;

/**
 * Resolves a target such as `storage-2`, `storages`, `any 2 storages`, `nodes` or a list of names. Fails if a
 * process does not exist.
 */
export function selectorAmong(
  { written, selector }: WrittenSelector,
  { roles, zones }: Population,
): SelectorRead {
  const all = [...roles].flatMap(([role, names]) => (role === "client" ? [] : names));
  const named = [...[...roles.values()].flat(), ...zones];
  // A list has already been parsed as names.
  const list = selector.names ?? [written];
  if (list.every((name) => named.includes(name))) return { ok: true, selector: { names: list } };
  const [, quantifier, word = ""] = GROUP.exec(written) ?? [];
  const role = [...roles.keys()].find((each) => each === word || pluralOf(each) === word);
  const names =
    role === undefined ? (word === "nodes" || word === "node" ? all : undefined) : roles.get(role);
  if (names !== undefined) {
    const count = quantifier?.startsWith("any") ? Number(quantifier.slice("any ".length) || 1) : undefined;
    if (count !== undefined && count > names.length)
      return { ok: false, reason: `there ${names.length === 1 ? "is only 1" : `are only ${names.length}`}` };
    return { ok: true, selector: { names, ...(count !== undefined && { count }) } };
  }
  const unknown = list.find((name) => !named.includes(name))!;
  const words = [...named, "nodes", ...[...roles.keys()].flatMap((each) => [pluralOf(each), `any ${each}`])];
  return { ok: false, reason: `there is no process "${unknown}"${suggestion(unknown, words, "there are")}` };
}

const pluralOf = (role: string): string =>
  /[^aeiou]y$/.test(role) ? `${role.slice(0, -1)}ies` : /(s|x|ch|sh)$/.test(role) ? `${role}es` : `${role}s`;
