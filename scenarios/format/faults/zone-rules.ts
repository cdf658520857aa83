/** Validation rules for zones: zones and their members must exist, and zone names must be unambiguous. */

import type { Selector } from "../../../sim/faults/fault.ts";
import type { FieldFinding, Path } from "../findings.ts";
import { suggestion } from "../problems.ts";
import { parseSelector, type WrittenSelector } from "./selector-field.ts";
import type { ZonesFields } from "./zone-schema.ts";
import { zoneNames } from "./zones.ts";

const ZONES: Path = ["network", "zones"];
const CLUSTER: readonly Path[] = [["cluster"]];
const NAME = /^[A-Za-z][\w-]*$/;

/** Returns the reason why a selector matches no process of the deployment, or undefined if it is valid. */
export type WhyMissing = (selector: Selector) => string | undefined;

export function zoneErrors(zones: ZonesFields | undefined, whyMissing: WhyMissing): FieldFinding[] {
  if (zones === undefined) return [];
  const names = zoneNames(zones);
  return [
    ...enoughZones(zones, names),
    ...Object.keys(zones.members ?? {}).flatMap((name) => nameFits(zones, names, name, whyMissing)),
    ...Object.entries(zones.members ?? {}).flatMap(([name, of]) =>
      membersExist(of, [...ZONES, "members", name], whyMissing),
    ),
    ...membersExist(zones.spread ?? [], [...ZONES, "spread"], whyMissing),
    ...linksFit(zones, names),
  ];
}

function enoughZones({ count, spread }: ZonesFields, names: readonly string[]): FieldFinding[] {
  if (names.length < 2) {
    const found = names.length === 0 ? "no zones" : `only ${names[0]}`;
    const message = `found ${found}; at least two zones are needed: set count, as in { count: 3, apart: 1ms }, or list them in members`;
    return [{ path: ZONES, related: [[...ZONES, "members"]], message }];
  }
  if (spread === undefined || count !== undefined) return [];
  const message = "needs count, because it assigns hosts round-robin to the numbered zones";
  return [{ path: [...ZONES, "spread"], message }];
}

function nameFits(
  { count }: ZonesFields,
  names: readonly string[],
  name: string,
  whyMissing: WhyMissing,
): FieldFinding[] {
  const path: Path = [...ZONES, "members", name];
  const complain = (message: string): FieldFinding[] => [
    { path, related: [[...ZONES, "count"]], at: "key", message },
  ];
  if (!names.includes(name)) {
    return complain(
      `count is ${count}, and there is no zone "${name}"${suggestion(name, names, "there are")}`,
    );
  }
  if (!NAME.test(name)) return complain("is not a valid name; use letters, digits, dashes and underscores");
  // Faults can target zones by name, so a zone name must not also select processes.
  const selector = parseSelector(name);
  const isTaken = selector.names === undefined || whyMissing(selector) === undefined;
  return isTaken
    ? complain("is already the name of a process or role; choose another name for the zone")
    : [];
}

function membersExist(
  members: readonly WrittenSelector[],
  path: Path,
  whyMissing: WhyMissing,
): FieldFinding[] {
  return members.flatMap(({ written, selector }) => {
    const isGroup = selector.part !== undefined || selector.count !== undefined;
    const wrong = isGroup
      ? "this group can change during a run; name a role, such as storages, or a process, such as storage-2"
      : whyMissing(selector);
    return wrong === undefined ? [] : [{ path, related: CLUSTER, message: `found "${written}"; ${wrong}` }];
  });
}

function linksFit({ links }: ZonesFields, names: readonly string[]): FieldFinding[] {
  return links.flatMap(({ between }, i) => {
    const path: Path = [...ZONES, "links", i, "between"];
    const unknown = between.find((name) => !names.includes(name));
    if (unknown !== undefined) {
      return [{ path, message: `there is no zone "${unknown}"${suggestion(unknown, names, "there are")}` }];
    }
    return between[0] === between[1] ? [{ path, message: `found ${between[0]} twice` }] : [];
  });
}
