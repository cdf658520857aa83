/** The part of the scenario format that says where machines are: zones, or racks, between which messages take longer. */

import { z } from "zod";
import { count, type FieldDoc, quantity, text } from "../fields.ts";
import { TIME } from "../quantity.ts";
import { parseSelector, type WrittenSelector } from "./selector-field.ts";

const ZONES_MAX = 100;
const ZONE_NAME = /^[A-Za-z][\w-]*$/;
/** A role or the name of a process; whether there is such a one is a matter of the cluster (rules-zones.ts). */
const MEMBER = /^[A-Za-z][\w. -]*$/;

const apart = (description: string) => quantity(TIME, { description }, { example: "1ms" });

/** One or several, each a role or a process. */
function members(doc: FieldDoc, example: string) {
  const one = text({ ...doc }, MEMBER, example, `is neither a role nor a process, as "${example}" is`);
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
        description: "How many: `zone-1`, `zone-2` and so on.",
        otherwise: "those of `members`",
      },
      2,
      ZONES_MAX,
    ).optional(),
    apart: apart("How much longer a message takes from one zone to another, one way."),
    spread: members(
      {
        description: "With `count`: whose machines take turns over the zones. All others are in the first.",
        otherwise: "all replicas: engines, storage nodes, sequencers, worker servers",
      },
      "sequencers",
    ).optional(),
    members: z
      .record(z.string(), members({ description: "Who is in this zone." }, "storage-2"))
      .meta({
        description:
          "Who is in which zone, by its name: `{ east: [engines, storages], west: sequencer-2 }`. Whoever is not named takes turns, or is in the first.",
      })
      .optional(),
    links: z
      .array(
        z.strictObject({
          between: z
            .array(text({ description: "A zone." }, ZONE_NAME, "zone-1", "is not the name of a zone"))
            .length(2, { error: "must be two zones, such as [zone-1, zone-3]" })
            .meta({ description: "Two zones." }),
          apart: apart("How much longer a message takes between them, one way."),
        }),
      )
      .meta({ description: "Zones that are closer together or further apart than `apart` says." })
      .prefault([]),
  })
  .meta({
    description:
      "Zones or racks, between which messages take longer: `{ count: 3, apart: 1ms }`. Faults strike them by their names.",
    otherwise: "one place",
  });

export type ZonesFields = z.output<typeof zonesFields>;
