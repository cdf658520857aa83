/** The schema of `network.zones`: zones or racks, with extra latency between them. */

import { z } from "zod";
import { count, type FieldDoc, quantity, text } from "../fields.ts";
import { TIME } from "../quantity.ts";
import { parseSelector, type WrittenSelector } from "./selector-field.ts";

const ZONES_MAX = 100;
const ZONE_NAME = /^[A-Za-z][\w-]*$/;
/** A role or process name. zone-rules.ts checks that it exists. */
const MEMBER = /^[A-Za-z][\w. -]*$/;

const apart = (description: string) => quantity(TIME, { description }, { example: "1ms" });

/** Returns the schema for one role or process, or a list of them. */
function members(doc: FieldDoc, example: string) {
  const one = text({ ...doc }, MEMBER, example, `is not a role or process name, such as "${example}"`);
  const written = (found: string): WrittenSelector => ({ written: found, selector: parseSelector(found) });
  return z
    .union([
      one.transform((found) => [written(found)]),
      z
        .array(one)
        .min(1, { error: "must name a role or a process" })
        .transform((all) => all.map(written)),
    ])
    .meta({ ...doc, kind: "processes" });
}

export const zonesFields = z
  .strictObject({
    count: count(
      {
        description: "Number of zones, named `zone-1`, `zone-2` and so on.",
        otherwise: "the zones named in `members`",
      },
      2,
      ZONES_MAX,
    ).optional(),
    apart: apart("Extra one-way latency between any two zones."),
    spread: members(
      {
        description:
          "With `count`: the roles or processes whose hosts are assigned to the zones round-robin. All other hosts are in the first zone.",
        otherwise: "all replicas: engines, storage nodes, sequencers, worker servers",
      },
      "sequencers",
    ).optional(),
    members: z
      .record(z.string(), members({ description: "The roles or processes in this zone." }, "storage-2"))
      .meta({
        description:
          "The members of each zone: `{ east: [engines, storages], west: sequencer-2 }`. Other hosts follow `spread` or are in the first zone.",
      })
      .optional(),
    links: z
      .array(
        z.strictObject({
          between: z
            .array(text({ description: "A zone." }, ZONE_NAME, "zone-1", "is not the name of a zone"))
            .length(2, { error: "must be two zones, such as [zone-1, zone-3]" })
            .meta({ description: "Two zones." }),
          apart: apart("Extra one-way latency between these two zones."),
        }),
      )
      .meta({ description: "Pairs of zones whose latency differs from `apart`." })
      .prefault([]),
  })
  .meta({
    description:
      "Zones or racks with extra latency between them: `{ count: 3, apart: 1ms }`. Faults can target a zone by name.",
    otherwise: "a single zone",
  });

export type ZonesFields = z.output<typeof zonesFields>;
