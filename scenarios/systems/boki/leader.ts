/** `leader` is another name for Boki's `primary`, so that one scenario can compare Boki with other logs. */

import type { FaultFields } from "../../format/faults/resolve.ts";
import { isSelector } from "../../format/faults/rules.ts";
import { FAULT_KIND_NAMES } from "../../format/faults/schema.ts";
import type { ZonesFields } from "../../format/faults/zone-schema.ts";
import { zoneNames } from "../../format/faults/zones.ts";

interface FaultedFields {
  readonly faults: readonly FaultFields[];
  readonly network: { readonly zones?: ZonesFields | undefined };
}

export function withLeaderAsPrimary<Fields extends FaultedFields>(fields: Fields): Fields {
  const { zones } = fields.network;
  if (zones !== undefined && zoneNames(zones).includes("leader")) return fields;
  const translated = (value: unknown): unknown =>
    isSelector(value) && value.written === "leader" ? { ...value, selector: { part: "primary" } } : value;
  const faults = fields.faults.map((fault) => {
    const kind = FAULT_KIND_NAMES.find((each) => fault[each] !== undefined)!;
    const given = fault[kind]!;
    const result = isSelector(given)
      ? translated(given)
      : Object.fromEntries(Object.entries(given).map(([name, value]) => [name, translated(value)]));
    return { ...fault, [kind]: result };
  });
  return { ...fields, faults };
}
