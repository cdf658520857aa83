/** The schema of a Boki workload. */

import { z } from "zod";
import { OPERATIONS, type OperationName } from "../../../models/boki/workload/operations.ts";
import { arrivalFields } from "../../format/arrival-fields.ts";
import { SIZES } from "../../format/distribution-fields.ts";
import { choice, count, decimal, quantity, share, text, weight, word } from "../../format/fields.ts";
import { TIME } from "../../format/quantity.ts";

/** Limits the memory used by popularity tables. */
const THINGS_MAX = 100_000_000;

const mixFields = z
  .strictObject(
    Object.fromEntries(
      Object.entries(OPERATIONS).map(([name, { description }]) => [
        name,
        weight({ description, otherwise: "0%" }).optional(),
      ]),
    ) as Record<OperationName, z.ZodOptional<ReturnType<typeof weight>>>,
  )
  .check(({ value, issues }) => {
    if (issues.length === 0 && !Object.values(value).some((each) => each !== undefined && each > 0)) {
      issues.push({
        code: "custom",
        input: value,
        message: "at least one operation must have a weight greater than 0",
      });
    }
  })
  .meta({ description: "Relative weight of each operation. The weights need not add up to 100%." });

const popularity = (things: string, least: number) =>
  z.strictObject({
    count: count({ description: `Number of ${things}.` }, least, THINGS_MAX).prefault(1),
    zipf: decimal({
      description:
        "Zipf exponent of their popularity: 0 is uniform, and about 1 is typical of web workloads.",
    }).prefault(0),
  });

const readFields = z
  .union([
    word(
      {
        description: "`anywhere` reads uniformly over the log. `next` follows the log record by record.",
      },
      ["anywhere", "next"],
      ["{ recent: 1000 }"],
    ),
    choice(
      {
        recent: count(
          { description: "Reads uniformly among this many of the newest records that the client knows of." },
          1,
        ),
      },
      { description: "Reads near the tail." },
    ),
  ])
  .meta({ description: "The positions that reads target: `anywhere`, `next` or `recent: 1000`." });

export const workloadFields = z
  .strictObject({
    name: text(
      { description: "Unique name of the workload." },
      /^[A-Za-z][\w-]*$/,
      "producers",
      "is not a valid name; use letters, digits, dashes and underscores",
    ),
    arrival: arrivalFields,
    mix: mixFields.prefault({ append: "100%" }),
    logBooks: popularity("LogBooks", 1).meta({ description: "The LogBooks that calls use." }).prefault({}),
    tags: popularity("tags", 0).meta({ description: "The tags of each LogBook." }).prefault({}),
    tagsPerRecord: count(
      { description: "Number of tags on an appended record.", otherwise: "1, or 0 if `tags.count` is 0" },
      0,
      300,
    ).optional(),
    recordSize: SIZES.meta({ description: "Payload size of an appended record." }).prefault("1KiB"),
    auxSize: SIZES.meta({ description: "Size of auxiliary data." }).prefault("256B"),
    read: readFields.prefault({ recent: 1_000 }),
    keepRecords: count(
      {
        description:
          "A trim discards the records that are more than this many log positions before the LogBook's newest record.",
      },
      1,
    ).prefault(1_000),
    nested: share({
      description: "Fraction of operations that run in a nested call on the same engine.",
    }).prefault("0%"),
    start: quantity(TIME, {
      description: "When the workload starts, counted from the start of the warm-up.",
    }).prefault("0s"),
    stop: quantity(TIME, {
      description: "When the workload stops, counted from the start of the warm-up.",
      otherwise: "end of the run",
    }).optional(),
  })
  .meta({ description: "A group of clients with the same behaviour." });
