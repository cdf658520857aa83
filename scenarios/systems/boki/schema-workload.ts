/** The part of the scenario format that describes what clients do. */

import { z } from "zod";
import { OPERATIONS, type OperationName } from "../../../models/workloads/operations.ts";
import { arrivalFields } from "../../format/arrival-fields.ts";
import { SIZES } from "../../format/distribution-fields.ts";
import { choice, count, decimal, quantity, share, text, weight, word } from "../../format/fields.ts";
import { TIME } from "../../format/quantity.ts";

/** Popularity tables are kept in memory. */
const THINGS_MAX = 100_000_000;

const mixFields = z
  .strictObject(
    Object.fromEntries(
      Object.entries(OPERATIONS).map(([name, { description }]) => [
        name,
        weight({ description: description, otherwise: "0%" }).optional(),
      ]),
    ) as Record<OperationName, z.ZodOptional<ReturnType<typeof weight>>>,
  )
  .check(({ value, issues }) => {
    if (issues.length === 0 && !Object.values(value).some((each) => each !== undefined && each > 0)) {
      issues.push({
        code: "custom",
        input: value,
        message: "one operation must have a share of more than 0",
      });
    }
  })
  .meta({ description: "Share of each operation. Shares need not add up to 100%: they are weights." });

const popularity = (things: string, least: number) =>
  z.strictObject({
    count: count({ description: `How many ${things} there are.` }, least, THINGS_MAX).prefault(1),
    zipf: decimal({
      description: "Skew of their popularity: 0 is uniform, about 1 the custom of web loads.",
    }).prefault(0),
  });

const readFields = z
  .union([
    word(
      {
        description:
          "`anywhere`: uniformly over the log; `next`: the client follows the log, record by record.",
      },
      ["anywhere", "next"],
      ["{ recent: 1000 }"],
    ),
    choice(
      {
        recent: count(
          { description: "Uniformly among so many of the newest records the client knows of." },
          1,
        ),
      },
      { description: "Near the tail." },
    ),
  ])
  .meta({ description: "Where in the log reads look: `anywhere`, `next` or `recent: 1000`." });

export const workloadFields = z
  .strictObject({
    name: text(
      { description: "Name, unlike that of any other workload." },
      /^[A-Za-z][\w-]*$/,
      "producers",
      "is not a name of letters, digits, dashes and underscores",
    ),
    arrival: arrivalFields,
    mix: mixFields.prefault({ append: "100%" }),
    logBooks: popularity("LogBooks", 1)
      .meta({ description: "The LogBooks that calls are for." })
      .prefault({}),
    tags: popularity("tags", 0).meta({ description: "The tags of each LogBook." }).prefault({}),
    tagsPerRecord: count(
      { description: "Tags of an appended record.", otherwise: "1, or none where there are no tags" },
      0,
      300,
    ).optional(),
    recordSize: SIZES.meta({ description: "Payload of an appended record." }).prefault("1KiB"),
    auxSize: SIZES.meta({ description: "Size of auxiliary data." }).prefault("256B"),
    read: readFields.prefault({ recent: 1_000 }),
    keepRecords: count(
      {
        description:
          "A trim gives up what lies further than so many places of the log behind the newest record of the LogBook.",
      },
      1,
    ).prefault(1_000),
    nested: share({
      description: "Share of the operations that are carried out in a nested call on the same engine.",
    }).prefault("0%"),
    start: quantity(TIME, { description: "When it begins, counted from the start of the warm-up." }).prefault(
      "0s",
    ),
    stop: quantity(TIME, {
      description: "When it ends, counted from the start of the warm-up.",
      otherwise: "end of the run",
    }).optional(),
  })
  .meta({ description: "Clients that do the same." });
