/** Fault targets in the standard scenario syntax: the system's roles, processes and hosts, by their names. */

import type { FaultTargets } from "../../../models/system/system.ts";
import type { Selector } from "../../../sim/faults/fault.ts";
import type { WrittenSelector } from "../../format/faults/selector-field.ts";
import { suggestion } from "../../format/problems.ts";

export interface Population extends FaultTargets {
  /** Names of processes by their role. */
  readonly roles: ReadonlyMap<string, readonly string[]>;
  readonly zones: readonly string[];
}

export type SelectorRead =
  { readonly ok: true; readonly selector: Selector } | { readonly ok: false; readonly reason: string };

const GROUP = /^(?:(all|any [1-9]\d*|any) )?(.+)$/;

/**
 * Resolves a target such as `storage-2`, `storages`, `any 2 storages`, `nodes`, `leader` or a list of names.
 * Fails if a process does not exist.
 */
export function selectorAmong(
  { written, selector }: WrittenSelector,
  { roles, zones, hosts, dynamicRoles }: Population,
): SelectorRead {
  const all = [...roles].flatMap(([role, names]) => (role === "client" ? [] : names));
  const named = [...new Set([...[...roles.values()].flat(), ...zones, ...hosts.keys()])];
  // A list has already been parsed as names.
  const list = selector.names ?? [written];
  if (list.every((name) => named.includes(name))) return { ok: true, selector: { names: list } };
  const [, quantifier, word = ""] = GROUP.exec(written) ?? [];
  const isMeant = (role: string): boolean => role === word || pluralOf(role) === word;
  const role = [...roles.keys()].find(isMeant);
  const dynamicRole = role === undefined ? dynamicRoles.find(isMeant) : undefined;
  const count = quantifier?.startsWith("any") ? Number(quantifier.slice("any ".length) || 1) : undefined;
  const counted = count === undefined ? {} : { count };
  if (dynamicRole !== undefined) return { ok: true, selector: { part: dynamicRole, ...counted } };
  const names =
    role === undefined ? (word === "nodes" || word === "node" ? all : undefined) : roles.get(role);
  if (names !== undefined) {
    if (count !== undefined && count > names.length)
      return { ok: false, reason: `there ${names.length === 1 ? "is only 1" : `are only ${names.length}`}` };
    return { ok: true, selector: { names, ...counted } };
  }
  const unknown = list.find((name) => !named.includes(name))!;
  if (dynamicRoles.includes(unknown))
    return {
      ok: false,
      reason: `a list can name only processes and hosts; give "${unknown}" a fault of its own`,
    };
  const groups = [...roles.keys()].flatMap((each) => [pluralOf(each), `any ${each}`]);
  const words = [...dynamicRoles, ...named, "nodes", ...groups];
  return { ok: false, reason: `there is no process "${unknown}"${suggestion(unknown, words, "there are")}` };
}

const pluralOf = (role: string): string =>
  /[^aeiou]y$/.test(role) ? `${role.slice(0, -1)}ies` : /(s|x|ch|sh)$/.test(role) ? `${role}es` : `${role}s`;
